//! Makes one account of two that belong to the same person.

use std::sync::Arc;

use crate::account::User;
use crate::claim::{Claim, StateName, enter, overlapping};
use crate::deletions::AccountKey;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{Position, UserId};
use crate::inbox::{Item, ItemKind, Stream};
use crate::profile::{
    EMAILS_PER_PERSON_MAX, FORMER_NAME_DAYS, GROUPS_PER_PERSON_MAX, IDENTITIES_PER_PERSON_MAX, Profile, Source,
};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::state::State;
use crate::strike::STRIKES_KEPT_MAX;
use crate::text::UserName;
use crate::time::DAY_US;

impl State {
    /// Moves everything from one account to the target, and deletes it. The target keeps its role and its password.
    pub(crate) fn merge_users(
        &mut self,
        by: UserId,
        name: &UserName,
        target: &UserName,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let (from, into) = (self.under_staff(by, name)?, self.under_staff(by, target)?);
        // After a merge both names lead to the target, so a repetition changes nothing.
        if from != into {
            let old = self.mergeable(from, into)?;
            // The end of an account does not move, and only admins may lift it.
            if old.profile().ends_at.is_some() {
                self.is_admin(by)?;
            }
            fx.happened(Change::UsersMerged { from, into });
            self.move_bookings(&old, into, fx);
            self.move_strikes(&old, into, fx);
            self.move_items(from, into, fx);
            self.move_used_time(from, into);
            self.replace_account(&old, into, fx);
            self.follow_person_end(into, fx);
            self.reconsider_waits_of(into, fx);
        }
        Ok(Reply::User(self.user_view_of(into)))
    }

    /// Returns the account that goes, if nothing stands against the merge.
    fn mergeable(&self, from: UserId, into: UserId) -> Result<User, Refusal> {
        let (old, target) = self.accounts.user(from).zip(self.accounts.user(into)).ok_or(Refusal::UserNotFound)?;
        if old.profile().is_service || target.profile().is_service || !target.role.may_reserve() {
            return Err(Refusal::NotPermitted);
        }
        if self.is_last_admin(from) {
            return Err(Refusal::LastAdmin);
        }
        if target.has_ended(self.at.time) {
            return Err(Refusal::PersonEnded);
        }
        // A person has one hold and one offer at most. Both end within minutes.
        let held = |id| self.claims_held_by(id).find(|claim| claim.state.name() == StateName::Held);
        if let Some(claim) = held(from).and(held(into)) {
            return Err(Refusal::HoldExists { claim: claim.id });
        }
        match old.live.iter().find_map(|live| overlapping(&target.live, live.interval, None)) {
            Some(live) => Err(Refusal::OwnOverlap { claim: live.claim }),
            None => Ok(old.clone()),
        }
    }

    fn move_bookings(&mut self, old: &User, into: UserId, fx: &mut Effects) {
        let archived = self.newest_let_go(old.id).max(self.newest_let_go(into));
        // Together, the claims of both accounts may exceed a quota.
        let exempt = |claim: Claim| Claim { exempt: claim.exempt || claim.state.is_blocking(), ..claim };
        let claims = self.claims_held_by(old.id).map(exempt).chain(self.claims_held_by(into)).collect();
        let changed = self.link_claims(into, archived, claims);
        self.reassign_claims(changed, fx);
        for &wait in &old.waits {
            self.change_wait(wait, fx, |wait| wait.user = into);
        }
        self.change_user(old.id, fx, |user| (user.live, user.waits) = Default::default());
        self.change_user(into, fx, |user| {
            old.live.iter().for_each(|live| enter(&mut user.live, *live));
            user.waits.extend(old.waits.iter().copied());
            user.waits.sort_unstable();
            user.needs_accessible |= old.needs_accessible;
        });
    }

    fn move_strikes(&mut self, old: &User, into: UserId, fx: &mut Effects) {
        for &strike in &old.strikes {
            fx.happened(Change::Strike { user: into, before: None, after: strike });
        }
        let before = self.accounts.user(into).and_then(|user| user.suspended_until);
        self.change_user(into, fx, |user| {
            user.strikes.extend(old.strikes.iter().copied());
            user.strikes.sort_by_key(|strike| strike.at);
            user.strikes.drain(..user.strikes.len().saturating_sub(STRIKES_KEPT_MAX));
            user.staff_suspension = user.staff_suspension.max(old.staff_suspension);
        });
        self.update_suspension(into, fx);
        self.notify_suspension_changed(into, before, fx);
    }

    fn move_items(&mut self, from: UserId, into: UserId, fx: &mut Effects) {
        let own = Stream::User(into);
        let is_new = |position: &Position| {
            !self.inbox.items.contains_key(&(own, *position)) && self.inbox.let_go.get(&own) != Some(position)
        };
        let moved = self.inbox.of(Stream::User(from), Position::default()).filter(|(position, _)| is_new(position));
        for (position, item) in moved.map(|(position, item)| (position, item.clone())).collect::<Vec<_>>() {
            self.append(own, position, item, fx);
        }
        let renamed = self.inbox.items.iter().filter_map(|(key, item)| Some((*key, readdressed(item, from, into)?)));
        let renamed: Vec<_> = renamed.collect();
        self.inbox.items.extend(renamed);
        let unread = self.inbox.of(own, self.read_up_to(into)).filter(|(_, item)| item.is_to_be_read_in(own)).count();
        self.inbox.count_unread(into, unread as u32);

        // A merge must not free anybody from a block.
        let merged = |id: UserId| if id == from { into } else { id };
        for (user, blocked) in std::mem::take(&mut self.inbox.blocks) {
            for other in blocked.into_iter().map(merged).filter(|other| *other != merged(user)) {
                let list = self.inbox.blocks.entry(merged(user)).or_default();
                if !list.contains(&other) {
                    list.push(other);
                }
            }
        }
    }

    /// Deletes the old account, and gives the target its name and the data that the target lacks.
    fn replace_account(&mut self, old: &User, into: UserId, fx: &mut Effects) {
        if let Some(mail) = self.mails.all.get(&old.id).filter(|_| self.mail_of(into).is_none()).cloned() {
            self.mails.insert(into, mail);
        }
        self.remove_account(old.id, fx);
        self.accounts.names.insert(old.name.key(), into);
        self.accounts.former_names.insert(old.name.key(), (into, fx.now().plus_us(FORMER_NAME_DAYS * DAY_US)));
        // The directory would end the target for the key of an ended account. An identity provider cannot remove groups
        // by the id of an account that is gone.
        let (mut other, has_ended) = (old.profile(), old.has_ended(fx.now()));
        other.external_id.take_if(|_| has_ended);
        other.groups.retain(|membership| !has_ended && membership.source != Source::Scim);
        self.change_profile(into, fx, |profile| {
            complete(profile, other);
            profile.merged.push(AccountKey::from(old));
        });
    }
}

/// Returns a message with `into` in the place of `from`, or `None` if it does not name `from`.
fn readdressed(item: &Item, from: UserId, into: UserId) -> Option<Arc<Item>> {
    let ItemKind::Message { sender, recipients, text } = &item.kind else { return None };
    if *sender != from && !recipients.contains(&from) {
        return None;
    }
    let merged = |id: &UserId| if *id == from { into } else { *id };
    let mut recipients: Vec<UserId> = recipients.iter().map(merged).collect();
    recipients.sort_unstable();
    recipients.dedup();
    Some(Arc::new(Item::new(item.at, ItemKind::Message { sender: merged(sender), recipients, text: text.clone() })))
}

fn complete(profile: &mut Profile, other: Profile) {
    profile.external_id = profile.external_id.take().or(other.external_id);
    profile.display_name = profile.display_name.take().or(other.display_name);
    profile.card_number = profile.card_number.take().or(other.card_number);
    profile.language = profile.language.take().or(other.language);
    profile.emails.extend(other.emails);
    profile.emails.truncate(EMAILS_PER_PERSON_MAX);
    profile.identities.extend(other.identities);
    profile.identities.truncate(IDENTITIES_PER_PERSON_MAX);
    profile.groups.extend(other.groups);
    profile.groups.sort_unstable();
    profile.groups.dedup();
    profile.groups.truncate(GROUPS_PER_PERSON_MAX);
    profile.merged.extend(other.merged);
}
