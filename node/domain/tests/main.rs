//! Tests of the rules. They are one program: a program for each file takes ten times as long to compile.

mod bounds;
mod closing;
mod damaged;
mod effects;
mod golden;
mod history;
mod kept_log;
mod library;
mod log_ins;
mod outside;
mod people_sync;
mod properties;
mod reading;
mod reference;
mod stories;
mod story;
mod waiting;
mod world;
mod privacy;
mod reminders;
mod settings;
