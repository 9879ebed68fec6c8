//! I12: inbox items are counted, in order, and belong to an existing stream.

use std::collections::{BTreeMap, BTreeSet};

use crate::id::Position;
use crate::inbox::{ITEMS_PER_STREAM_MAX, Item, ItemKind, Stream};
use crate::state::State;

pub(super) fn streams_are_counted(state: &State, found: &mut Vec<String>) {
    let mut counts: BTreeMap<Stream, u32> = BTreeMap::new();
    for (stream, position) in state.inbox.items.keys() {
        *counts.entry(*stream).or_default() += 1;
        if *position > Position::end_of(state.at.index) {
            found.push(format!("{position:?} of {stream:?} is in the future"));
        }
        if let Stream::User(user) = stream
            && state.accounts.user(*user).is_none()
        {
            found.push(format!("{stream:?} belongs to nobody"));
        }
    }
    let by_age: BTreeSet<_> = state.inbox.items.keys().map(|(stream, position)| (*position, *stream)).collect();
    if !state.inbox.by_age.iter().copied().eq(by_age) {
        found.push("items by age are not the items".to_owned());
    }
    let of = |stream| counts.get(&stream).copied().unwrap_or(0);
    let is_announcement = |item: &Item| matches!(item.kind, ItemKind::Announcement { .. });
    let announcements = state.inbox.items.iter().filter(|(_, item)| is_announcement(item));
    let audiences = announcements.map(|((stream, _), _)| *stream).filter(|stream| !matches!(stream, Stream::User(_)));
    if !state.inbox.announced.keys().copied().eq(audiences.collect::<BTreeSet<_>>()) {
        found.push("audiences are not those to whom something was said".to_owned());
    }
    for (stream, announced) in &state.inbox.announced {
        let items = state.inbox.of(*stream, Position::default()).filter(|(_, item)| is_announcement(item));
        let positions = items.map(|(position, _)| position);
        if !announced.iter().copied().eq(positions) {
            found.push(format!("announcements to {stream:?} in order are not the announcements"));
        }
    }
    let feeds = state.reaches.iter().filter_map(|(user, reach)| Some((*reach.feed.as_deref()?, *user)));
    if state.feeds.iter().map(|(token, user)| (*token, *user)).collect::<BTreeSet<_>>() != feeds.collect() {
        found.push("addresses of calendars do not lead to their owners".to_owned());
    }
    let strangers = state.reaches.keys().filter(|user| state.accounts.user(**user).is_none());
    found.extend(strangers.map(|user| format!("{user:?} is gone and follows something")));
    let reached = state.mails.all.keys().chain(state.dispatch.devices.keys()).chain(state.dispatch.bounces.keys());
    let strangers = reached.filter(|user| state.accounts.user(**user).is_none());
    found.extend(strangers.map(|user| format!("{user:?} is gone and wants mail")));
    let now = Position::end_of(state.at.index);
    let mails = state.mails.all.values().map(|mail| mail.through);
    if mails.chain(state.webhooks.values().map(|webhook| webhook.through)).any(|through| through > now) {
        found.push("somebody was told the future".to_owned());
    }
    for user in state.accounts.users.iter().flatten() {
        if user.item_count != of(Stream::User(user.id)) {
            found.push(format!("{:?} has {} items, not {}", user.id, user.item_count, of(Stream::User(user.id))));
        }
    }
    for (stream, let_go) in &state.inbox.let_go {
        if state.inbox.items.contains_key(&(*stream, *let_go)) {
            found.push(format!("{stream:?} let go of {let_go:?} and kept it"));
        }
        if let Stream::User(user) = stream
            && state.accounts.user(*user).is_none()
        {
            found.push(format!("{stream:?} is remembered and belongs to nobody"));
        }
    }
    found.extend(counts.iter().filter(|(_, n)| **n > ITEMS_PER_STREAM_MAX).map(|(s, n)| format!("{s:?} holds {n}")));
}
