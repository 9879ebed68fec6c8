//! Notices about wrong passwords for the owner of an account. The nodes count wrong passwords in memory, because
//! strangers must not write to the log as fast as they can guess.

use crate::effects::Effects;
use crate::id::{Position, UserId};
use crate::inbox::{Item, ItemKind, Stream};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::state::State;
use crate::time::DAY_US;

/// First level that knows this notice.
pub(crate) const LEVEL: u32 = 3;

impl State {
    /// Tells the owner that many wrong passwords were tried, at most once a day.
    pub(crate) fn report_guessing(&mut self, user: UserId, fx: &mut Effects) -> Result<Reply, Refusal> {
        self.accounts.user(user).ok_or(Refusal::UserNotFound)?;
        let now = fx.now();
        let is_recent = |item: &Item| item.kind == ItemKind::WrongPasswords && now < item.at.time.plus_us(DAY_US);
        let is_told = self.inbox.of(Stream::User(user), Position::default()).any(|(_, item)| is_recent(item));
        if !is_told {
            self.notify(user, ItemKind::WrongPasswords, fx);
        }
        Ok(Reply::Done)
    }
}
