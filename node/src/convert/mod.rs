//! Converts between the messages of the API and the types of the rules, in both directions.

pub mod catalog;
pub mod policy;
pub mod groups;
mod errors;
pub mod names;
pub mod presence_code;
pub mod mail_code;
pub mod reply;
pub mod seat_pages;
pub mod reports;
pub mod settings;
mod appearance;
pub mod people;
pub mod audit;
pub mod request;
pub mod time;
pub mod token;

pub use errors::{invalid, reasons, refusal};
