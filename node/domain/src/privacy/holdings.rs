//! Counts what the state holds under the number of a person.

use crate::id::{Position, UserId};
use crate::inbox::Stream;
use crate::state::State;
use crate::time::Timestamp;

/// One kind of data about a person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holding {
    pub kind: String,
    pub count: u64,
    pub oldest: Option<Timestamp>,
}

impl Holding {
    fn of(kind: &str, times: impl Iterator<Item = Timestamp>) -> Self {
        let times: Vec<Timestamp> = times.collect();
        Self { kind: kind.to_owned(), count: times.len() as u64, oldest: times.into_iter().min() }
    }
}

impl State {
    /// Returns each kind of data that has a period. It reads all claims, so that it does not rely on an index.
    #[must_use]
    pub fn holdings(&self, id: UserId) -> Vec<Holding> {
        let claims = self.claims.iter().filter(|claim| claim.holder == Some(id));
        let strikes = self.accounts.user(id).into_iter().flat_map(|user| &user.strikes);
        let items = self.inbox.of(Stream::User(id), Position::default());
        let audit = self.trail.all().filter(|entry| entry.subject == Some(id));
        vec![
            Holding::of("reservations", claims.map(|claim| claim.changed_at)),
            Holding::of("strikes", strikes.map(|strike| strike.at)),
            Holding::of("messages and notifications", items.map(|(_, item)| item.at.time)),
            Holding::of("audit events", audit.map(|entry| entry.at.time)),
        ]
    }
}
