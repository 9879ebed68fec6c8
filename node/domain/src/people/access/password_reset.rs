//! New passwords for people who have forgotten theirs. A one-time code proves who they are: staff hand it out, or it
//! comes by mail.

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, User};
use crate::effects::Effects;
use crate::event::Change;
use crate::id::UserId;
use crate::mail::{AddressProof, MailCode, MailContent, MailDue, MailSent};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::At;
use crate::state::State;
use crate::text::{MailAddress, UserName};
use crate::time::{DAY_US, MINUTE_US, Timestamp};

/// Time in which a code from staff is valid.
pub const STAFF_CODE_US: i64 = DAY_US;
/// Time in which a code from a mail is valid.
pub const MAIL_CODE_US: i64 = 60 * MINUTE_US;
/// Least time between two mails to one person, so that nobody can flood a stranger's mailbox.
const ASK_AGAIN_US: i64 = 2 * MINUTE_US;

/// A code with which a person may set a new password once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasswordReset {
    pub code: MailCode,
    /// The entry that drew the code.
    pub asked: At,
    pub expires_at: Timestamp,
    /// Address to which the code must still be sent.
    pub unsent: Option<MailAddress>,
}

/// The steps that the audit shows. No event contains a code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResetStep {
    /// Staff got a code for the person, or the person asked for one by mail.
    CodeDrawn,
    PasswordSet,
}

impl State {
    /// Draws a code for a person whom a member of staff has recognised. Librarians do this for patrons.
    pub(crate) fn offer_password_reset(
        &mut self,
        by: UserId,
        name: &UserName,
        code: MailCode,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let id = self.person(by, Some(name))?.user.id;
        // A session that somebody else has taken over must not be enough for a new password.
        if id == by {
            return Err(Refusal::NotPermitted);
        }
        let expires_at = fx.now().plus_us(STAFF_CODE_US);
        self.draw_reset(id, PasswordReset { code, asked: fx.at(), expires_at, unsent: None }, fx)
    }

    /// Draws a code that the leader sends by mail. The answer is the same for everybody, so that it does not tell who
    /// has an account or an address.
    pub(crate) fn ask_password_reset(&mut self, name: &UserName, code: MailCode, fx: &mut Effects) -> Reply {
        let Some(user) = self.accounts.find(name).filter(|user| !user.password.is_none()) else { return Reply::Done };
        let id = user.id;
        let asked_lately = self.accounts.password_resets.get(&id).is_some_and(|reset| {
            let age_us = fx.now().0 - reset.asked.time.0;
            (0..ASK_AGAIN_US).contains(&age_us)
        });
        let Some(address) = self.reset_address(user).filter(|_| !asked_lately) else { return Reply::Done };
        let expires_at = fx.now().plus_us(MAIL_CODE_US);
        let reset = PasswordReset { code, asked: fx.at(), expires_at, unsent: Some(address) };
        self.draw_reset(id, reset, fx).unwrap_or(Reply::Done)
    }

    /// Sets a new password, and ends all sessions of the person. A second factor stays in force.
    pub(crate) fn reset_password(
        &mut self,
        name: &UserName,
        code: MailCode,
        password: &PasswordHash,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let id = self.reset_code_owner(name, code, fx.now()).ok_or(Refusal::ResetCodeInvalid)?;
        self.accounts.password_resets.remove(&id);
        let user = self.accounts.user_mut(id).ok_or(Refusal::UserNotFound)?;
        user.password = password.clone();
        let sessions = user.sessions.clone();
        sessions.into_iter().for_each(|token| self.end_session(token, fx));
        fx.happened(Change::PasswordReset { user: id, step: ResetStep::PasswordSet });
        Ok(Reply::Done)
    }

    /// Replaces a hash by a stronger one of the same password. Nothing happens if the password was changed meanwhile.
    pub(crate) fn rehash_password(&mut self, id: UserId, old: &PasswordHash, new: &PasswordHash) {
        if let Some(user) = self.accounts.user_mut(id).filter(|user| user.password == *old && !old.is_none()) {
            user.password = new.clone();
        }
    }

    /// Returns the person for whom a code is valid.
    #[must_use]
    pub fn reset_code_owner(&self, name: &UserName, code: MailCode, now: Timestamp) -> Option<UserId> {
        let user = self.accounts.find(name).filter(|user| !user.has_ended(now))?;
        let reset = self.accounts.password_resets.get(&user.id)?;
        (reset.code == code && now < reset.expires_at).then_some(user.id)
    }

    fn draw_reset(&mut self, id: UserId, reset: PasswordReset, fx: &mut Effects) -> Result<Reply, Refusal> {
        if self.accounts.user(id).is_none_or(|user| user.has_ended(fx.now()) || user.profile().is_service) {
            return Err(Refusal::PersonEnded);
        }
        let now = fx.now();
        let expired = self.accounts.password_resets.iter().filter(|(_, reset)| reset.expires_at <= now);
        for id in expired.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.accounts.password_resets.remove(&id);
        }
        self.accounts.password_resets.insert(id, reset);
        fx.happened(Change::PasswordReset { user: id, step: ResetStep::CodeDrawn });
        Ok(Reply::Done)
    }

    /// Returns the address that the person has confirmed, or else one that the institution vouches for.
    fn reset_address(&self, user: &User) -> Option<MailAddress> {
        let delivery = self.mails.all.get(&user.id).and_then(|mail| mail.delivery.as_ref());
        let confirmed = delivery.filter(|delivery| delivery.proof == AddressProof::Given);
        let known = || user.profile().emails.into_iter().next().map(|(address, _)| address);
        confirmed.map(|delivery| delivery.address.clone()).or_else(known)
    }

    /// Returns the people to whom a code for a new password must still be sent.
    pub fn resets_due(&self) -> impl Iterator<Item = UserId> + '_ {
        self.accounts.password_resets.iter().filter(|(_, reset)| reset.unsent.is_some()).map(|(id, _)| *id)
    }

    /// Returns the mail with a person's code, unless it was sent or has expired.
    pub(crate) fn reset_mail_due(&self, user: UserId, sent: Option<MailSent>) -> Option<MailDue> {
        let reset = self.accounts.password_resets.get(&user).filter(|reset| self.at.time < reset.expires_at)?;
        let is_sent = sent == Some(MailSent::Reset { asked: reset.asked.index });
        let address = reset.unsent.clone().filter(|_| !is_sent)?;
        Some(MailDue { address, at: reset.asked, what: MailContent::PasswordReset(reset.code) })
    }

    /// Records that the code drawn by the entry `asked` was sent.
    pub(crate) fn reset_mail_sent(&mut self, user: UserId, asked: u64) {
        if let Some(reset) = self.accounts.password_resets.get_mut(&user).filter(|reset| reset.asked.index == asked) {
            reset.unsent = None;
        }
    }
}
