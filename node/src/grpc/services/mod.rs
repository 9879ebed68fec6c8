//! The services of the library, one in each file.

pub mod users;
pub mod catalog;
pub mod seats;
pub mod reservations;
pub mod waitlist;
pub mod inbox;
pub mod messages;
pub mod reports;
pub mod audit;
pub mod calendars;
pub mod webhooks;
pub mod settings;
pub mod delivery;
