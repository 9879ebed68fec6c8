//! Options that select seats by what they offer.

use clap::Args;

/// Properties that a seat must have. Options that name one seat conflict with the group `filter`.
#[derive(Args, Clone, Debug)]
#[group(id = "filter", multiple = true)]
pub(in crate::cli) struct SeatFilter {
    /// Only seats with a power socket
    #[arg(long)]
    power: bool,
    /// Only seats with a monitor
    #[arg(long)]
    monitor: bool,
    /// Only seats with this amenity; may be repeated
    #[arg(long = "amenity", value_name = "TEXT")]
    amenities: Vec<String>,
    /// Only accessible seats
    #[arg(long)]
    pub(in crate::cli) accessible: bool,
}

impl SeatFilter {
    /// Returns all wanted amenities, as the API names them.
    pub(in crate::cli) fn amenities(&self) -> Vec<String> {
        let mut amenities = self.amenities.clone();
        amenities.extend(self.power.then(|| "power".to_owned()));
        amenities.extend(self.monitor.then(|| "monitor".to_owned()));
        amenities
    }
}
