//! The parts of a library: the catalogue, opening hours, places and closures, and proof of presence.

pub mod catalog;
pub mod opening_hours;
pub mod local_clock;
pub(crate) mod catalog_import;
pub(crate) mod past_openings;
mod places;
pub mod closure;
pub mod change_effect;
pub mod presence;
pub mod settings;
pub mod public_access;
pub mod appearance;
