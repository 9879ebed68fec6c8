//! Messages and notifications, and their ways to people and programs.

pub mod audience;
pub mod inbox;
pub(crate) mod notice;
pub mod mail;
pub mod webhook;
pub mod dispatch;
mod reminder;
