//! Audiences of announcements: everyone, the people of a role, or the followers of a branch. An announcement is stored
//! once for each audience. A person's inbox merges their own stream with the streams of their audiences.
//!
//! A person who takes a seat in a branch follows the branch from then on, unless they have muted it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{Role, RoleName, User};
use crate::catalog::BRANCHES_MAX;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{BranchId, Position, TokenDigest, UserId};
use crate::inbox::{ITEMS_PER_STREAM_MAX, Item, ItemKind, Stream};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::Audience;
use crate::state::State;
use crate::text::{MessageText, Slug};

/// A person's subscriptions and calendar address. Most people follow one or two branches.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subscriptions {
    /// The entry that set the person's role. Earlier announcements to that role are not shown. 0 means the entry that
    /// created the account.
    pub role_since: u64,
    /// Subscriptions by branch. Invariant: each branch once.
    pub follows: Vec<Follow>,
    /// Digest of the token in the address of the person's calendar feed.
    pub feed: Option<Box<TokenDigest>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Follow {
    pub branch: BranchId,
    /// The entry from which the person follows the branch. Earlier announcements are not shown.
    pub since: u64,
    /// The person does not want the branch's announcements.
    pub muted: bool,
}

impl State {
    pub(crate) fn reach(&self, user: UserId) -> Option<&Subscriptions> {
        self.reaches.get(&user).map(Arc::as_ref)
    }

    pub(crate) fn change_reach(&mut self, user: UserId, fx: &mut Effects, change: impl FnOnce(&mut Subscriptions)) {
        let mut reach = self.reaches.get(&user).cloned().unwrap_or_default();
        change(Arc::make_mut(&mut reach));
        self.reaches.insert(user, reach);
        fx.happened(Change::ReachChanged { user });
    }

    /// Returns the audiences' streams that a user gets, each with the position after which it begins.
    pub(crate) fn heard_by<'a>(&'a self, user: &'a User) -> impl Iterator<Item = (Stream, Position)> + 'a {
        let reach = self.reach(user.id);
        let created = user.created.index;
        let role_since = reach.map_or(created, |reach| reach.role_since.max(created));
        let follows = reach.map_or(&[][..], |reach| reach.follows.as_slice());
        let runs = match &user.role {
            Role::Librarian(branches) => branches.as_slice(),
            Role::Patron | Role::Admin | Role::Auditor | Role::Kiosk => &[],
        };
        let by_role = runs.iter().filter(move |&&branch| !follows.iter().any(|follow| follow.branch == branch));
        let audible = follows.iter().filter(|follow| !follow.muted);
        [(Stream::Everyone, created), (Stream::Role(user.role.name()), role_since)]
            .into_iter()
            .chain(audible.map(|follow| (Stream::Branch(follow.branch), follow.since)))
            .chain(by_role.map(move |&branch| (Stream::Branch(branch), role_since)))
            .map(|(stream, since)| (stream, Position::end_of(since)))
    }

    /// Hides earlier announcements to a person's new role.
    pub(crate) fn hears_as_of_now(&mut self, user: UserId, fx: &mut Effects) {
        let now = fx.at().index;
        self.change_reach(user, fx, |reach| reach.role_since = now);
    }

    /// Makes a person who takes a seat follow the branch.
    pub(crate) fn follow(&mut self, user: UserId, branch: BranchId, fx: &mut Effects) {
        let follows = self.reach(user).map_or(&[][..], |reach| reach.follows.as_slice());
        if follows.len() >= BRANCHES_MAX || follows.iter().any(|follow| follow.branch == branch) {
            return;
        }
        let since = fx.at().index;
        self.change_reach(user, fx, |reach| reach.follows.push(Follow { branch, since, muted: false }));
    }

    /// Sets the branches that a person follows; the list replaces the old one.
    pub(crate) fn set_followed(&mut self, by: UserId, branches: &[Slug], fx: &mut Effects) -> Result<Reply, Refusal> {
        self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        let find = |slug: &Slug| self.catalog.find_branch(slug.as_str()).ok_or(Refusal::BranchNotFound);
        let mut wanted = branches.iter().map(find).collect::<Result<Vec<_>, _>>()?;
        wanted.sort_unstable();
        wanted.dedup();
        let now = fx.at().index;
        let mut follows = self.reach(by).map(|reach| reach.follows.clone()).unwrap_or_default();
        if self.has_fair_rules() {
            let left = follows.iter().filter(|follow| !follow.muted && !wanted.contains(&follow.branch));
            left.for_each(|follow| self.keep_announcements(by, *follow, fx));
        }
        for follow in &mut follows {
            let is_wanted = wanted.contains(&follow.branch);
            if is_wanted && follow.muted {
                follow.since = now;
            }
            follow.muted = !is_wanted;
        }
        wanted.retain(|branch| !follows.iter().any(|follow| follow.branch == *branch));
        follows.extend(wanted.into_iter().map(|branch| Follow { branch, since: now, muted: false }));
        if self.reach(by).map_or(&[][..], |reach| reach.follows.as_slice()) != follows {
            self.change_reach(by, fx, |reach| reach.follows = follows);
        }
        Ok(Reply::Done)
    }

    /// Copies what a person has received from a branch to their own inbox. So it stays when they leave the branch.
    fn keep_announcements(&mut self, by: UserId, follow: Follow, fx: &mut Effects) {
        let held = self.accounts.user(by).map_or(0, |user| user.item_count);
        let room = ITEMS_PER_STREAM_MAX.saturating_sub(held) as usize;
        let heard = self.inbox.of(Stream::Branch(follow.branch), Position::end_of(follow.since));
        let heard = heard.filter(|(_, item)| matches!(item.kind, ItemKind::Announcement { .. }));
        let mut heard: Vec<_> = heard.map(|(position, item)| (position, item.clone())).collect();
        // The newest ones are kept if the inbox has no room for all.
        let kept = heard.split_off(heard.len().saturating_sub(room));
        for (position, item) in kept {
            self.append(Stream::User(by), position, item, fx);
        }
    }

    /// Takes an announcement back, also from people who have left its audience. Its sender and admins may do this.
    pub(crate) fn take_back_announcement(
        &mut self,
        by: UserId,
        position: Position,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if !self.has_fair_rules() {
            return Err(Refusal::MessageNotFound);
        }
        let places = self.inbox.by_age.range((position, Stream::Everyone)..);
        let places = places.take_while(|(at, _)| *at == position).map(|(_, stream)| *stream);
        let streams: Vec<Stream> = places.collect();
        let item = streams.first().and_then(|stream| self.inbox.items.get(&(*stream, position)));
        let Some(ItemKind::Announcement { sender, .. }) = item.map(|item| &item.kind) else {
            return Err(Refusal::MessageNotFound);
        };
        let is_admin = self.accounts.user(by).is_some_and(|user| user.role == Role::Admin);
        if *sender != by && !is_admin {
            if streams.contains(&Stream::User(by)) {
                self.remove(Stream::User(by), position, fx);
                return Ok(Reply::Done);
            }
            // People who did not get it do not learn that it exists.
            let is_theirs = self.inbox_items(by, Position::default()).any(|(other, _)| other == position);
            return Err(if is_theirs { Refusal::NotPermitted } else { Refusal::MessageNotFound });
        }
        let tombstone_at = fx.next_position();
        let tombstone = Arc::new(Item::new(fx.at(), ItemKind::Unsent { message: position }));
        for stream in streams {
            self.remove(stream, position, fx);
            self.append(stream, tombstone_at, tombstone.clone(), fx);
        }
        Ok(Reply::Done)
    }

    /// Returns the branches whose announcements the viewer gets.
    #[must_use]
    pub fn followed(&self, viewer: UserId) -> Vec<Slug> {
        let follows = self.reach(viewer).map_or(&[][..], |reach| reach.follows.as_slice());
        let audible = follows.iter().filter(|follow| !follow.muted);
        audible.map(|follow| self.catalog.branch(follow.branch).slug.clone()).collect()
    }

    pub(crate) fn announce(
        &mut self,
        by: UserId,
        audience: &Audience,
        text: &MessageText,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let role = &self.accounts.user(by).ok_or(Refusal::SessionExpired)?.role;
        let stream = match audience {
            Audience::Branch(slug) => {
                let branch = self.catalog.find_branch(slug.as_str());
                // Other people do not learn whether the branch exists.
                let branch = branch.filter(|&branch| role.runs_branch(branch));
                Stream::Branch(branch.ok_or(if *role == Role::Admin {
                    Refusal::BranchNotFound
                } else {
                    Refusal::NotPermitted
                })?)
            }
            Audience::Role(name) if *role == Role::Admin => Stream::Role(*name),
            Audience::Role(_) => return Err(Refusal::NotPermitted),
        };
        let position = fx.next_position();
        let kind = ItemKind::Announcement { sender: by, text: text.clone() };
        let item = Arc::new(Item::new(fx.at(), kind));
        self.append(stream, position, item.clone(), fx);
        Ok(Reply::Message(self.message_view(stream, position, &item)))
    }

    /// Sets the address of a person's calendar feed, given as the digest of a random token. It invalidates the previous
    /// address.
    pub(crate) fn set_calendar_feed(
        &mut self,
        by: UserId,
        token: Option<TokenDigest>,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        let before = self.reach(by).and_then(|reach| reach.feed.as_deref().copied());
        if before == token {
            return Ok(Reply::Done);
        }
        // Tokens are random, so a token that belongs to another person was not drawn.
        if token.is_some_and(|token| self.feeds.contains_key(&token)) {
            return Err(Refusal::NotPermitted);
        }
        if let Some(before) = before {
            self.feeds.remove(&before);
        }
        if let Some(token) = token {
            self.feeds.insert(token, by);
        }
        self.change_reach(by, fx, |reach| reach.feed = token.map(Box::new));
        Ok(Reply::Done)
    }

    /// Returns the owner of a calendar feed.
    #[must_use]
    pub fn calendar_of(&self, token: TokenDigest) -> Option<UserId> {
        self.feeds.get(&token).copied()
    }

    #[must_use]
    pub fn has_calendar_feed(&self, viewer: UserId) -> bool {
        self.reach(viewer).is_some_and(|reach| reach.feed.is_some())
    }

    pub(crate) fn drop_reach(&mut self, user: UserId) {
        if let Some(feed) = self.reaches.remove(&user).and_then(|reach| reach.feed.as_deref().copied()) {
            self.feeds.remove(&feed);
        }
    }
}

impl Role {
    #[must_use]
    pub const fn name(&self) -> RoleName {
        match self {
            Self::Patron => RoleName::Patron,
            Self::Librarian(_) => RoleName::Librarian,
            Self::Admin => RoleName::Admin,
            Self::Auditor => RoleName::Auditor,
            Self::Kiosk => RoleName::Kiosk,
        }
    }
}
