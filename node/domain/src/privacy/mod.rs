//! Personal data: how long it is kept, how it is forgotten, and how accounts are deleted for good.

pub mod retention;
pub mod forgetting;
pub mod deletions;
pub mod holdings;
mod positions;
