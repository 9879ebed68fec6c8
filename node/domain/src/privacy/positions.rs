//! Blurs the log positions that are stored with a person, such as the read cursor.
//!
//! The audit says which reservation an entry has changed. So a position would tell whose reservation that was, after
//! the reservation itself has lost its holder.

use crate::effects::Effects;
use crate::id::{Position, UserId};
use crate::inbox::Stream;
use crate::state::State;

/// Entries whose positions become one. An idle library writes them in a day and a half.
const BLOCK_ENTRIES: u64 = 1 << 17;

impl State {
    pub(crate) fn blur_positions(&mut self, id: UserId, fx: &mut Effects) {
        // A deleted account is refused, and has no positions.
        if self.advance_read_cursor(id, self.blurred(id, self.read_up_to(id)), fx).is_err() {
            return;
        }
        if let Some(dropped) = self.inbox.let_go.get(&Stream::User(id)).map(|&dropped| self.blurred(id, dropped)) {
            self.inbox.let_go.insert(Stream::User(id), dropped);
        }
        if let Some(through) = self.mails.all.get(&id).map(|mail| self.blurred(id, mail.through)) {
            self.mails.change(id, |mail| mail.through = through);
        }
        // People follow a branch from their first reservation there.
        let known = self.reach(id).map_or(&[][..], |reach| &reach.follows);
        let mut follows = known.to_vec();
        for follow in &mut follows {
            follow.since = self.blurred(id, Position::end_of(follow.since)).index;
        }
        if follows != known {
            self.change_reach(id, fx, |reach| reach.follows = follows);
        }
    }

    /// Returns the end of a position's block. It stops before the next item of the inbox, so its meaning stays.
    fn blurred(&self, id: UserId, position: Position) -> Position {
        let next = self.inbox_items(id, position).next().map_or(self.at.index, |(next, _)| next.index);
        let end_of_block = position.index | (BLOCK_ENTRIES - 1);
        position.max(Position::end_of(end_of_block.min(next.saturating_sub(1))))
    }
}
