//! Exports all data that is kept about one person, at their request.

use crate::account::{SESSION_DAYS, Session, Strike};
use crate::claim::Claim;
use crate::id::{Position, TokenDigest, UserId};
use crate::mail::Mail;
use crate::profile::Profile;
use crate::query::{AuditSearch, AuditView, ClaimView, ItemView, MessageView, UserView, WaitView};
use crate::refusal::Refusal;
use crate::retention::RetentionPeriods;
use crate::state::State;
use crate::text::{Slug, UserName};
use crate::time::{DAY_US, Timestamp};

#[derive(Clone, Debug, PartialEq)]
pub struct Export {
    pub user: UserView,
    pub profile: Profile,
    pub retention: RetentionPeriods,
    pub needs_accessible: bool,
    pub read_up_to: Position,
    pub sessions: Vec<SessionView>,
    pub strikes: Vec<Strike>,
    /// Claims, oldest first. All following lists have the same order.
    pub claims: Vec<ClaimView>,
    pub waits: Vec<WaitView>,
    pub inbox: Vec<ItemView>,
    /// Messages, including those that the person sent.
    pub messages: Vec<MessageView>,
    pub blocks: Vec<UserName>,
    /// Branches whose announcements the person gets.
    pub follows: Vec<Slug>,
    pub has_calendar_feed: bool,
    pub mail: Option<Mail>,
    pub push_endpoints: Vec<String>,
    /// Audit entries about the person, as far as they may see them: the newest ones that fit on one page.
    pub audit: Vec<AuditView>,
}

/// Limit of audit entries in one export, so that it fits into an answer.
const AUDIT_MAX: usize = 5_000;

/// A login session. It shows the token's digest, which cannot be used to log in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionView {
    pub session: TokenDigest,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
}

impl State {
    /// Returns the viewer's open sessions, oldest first.
    #[must_use]
    pub fn sessions(&self, viewer: UserId) -> Vec<SessionView> {
        let tokens = self.accounts.user(viewer).map_or(&[][..], |user| user.sessions.as_slice());
        let open = tokens.iter().filter_map(|token| Some((*token, self.accounts.sessions.get(token)?)));
        let view = |(session, kept): (TokenDigest, &Session)| SessionView {
            session,
            created_at: match self.accounts.session_details.get(&session) {
                Some(details) => details.created_at,
                None => kept.expires_at.plus_us(-SESSION_DAYS * DAY_US),
            },
            expires_at: kept.expires_at,
        };
        open.map(view).collect()
    }

    /// Exports all data about the viewer.
    ///
    /// # Errors
    /// If the account no longer exists.
    pub fn export(&self, viewer: UserId) -> Result<Export, Refusal> {
        let user = self.accounts.user(viewer).ok_or(Refusal::UserNotFound)?;
        let sessions = self.sessions(viewer);
        let everything = |_: &Claim| true;
        let own_audit = AuditSearch { user: Some(user.name.clone()), limit: AUDIT_MAX, ..AuditSearch::default() };
        let mut claims = self.reservations(viewer, everything, None, usize::MAX).items;
        claims.reverse();
        Ok(Export {
            user: self.user_view(user),
            profile: user.profile(),
            retention: self.settings().retention,
            needs_accessible: user.needs_accessible,
            read_up_to: user.read_up_to,
            sessions,
            strikes: user.strikes.to_vec(),
            claims,
            waits: self.waits(viewer, None, usize::MAX).items,
            inbox: self.inbox(viewer, Position::default(), usize::MAX).items,
            messages: self.messages(viewer, None, Position::default(), usize::MAX).items,
            blocks: self.blocks(viewer),
            follows: self.followed(viewer),
            has_calendar_feed: self.has_calendar_feed(viewer),
            mail: self.mail_of(viewer).cloned(),
            push_endpoints: self.devices_of(viewer).iter().map(|device| device.endpoint.to_string()).collect(),
            audit: self.audit(viewer, &own_audit)?.entries,
        })
    }
}
