//! Messages and notices. Both are items that the causing log entry appends to a stream, in log order. A person's inbox
//! merges their own stream with the streams of their audiences.

use std::sync::Arc;

use imbl::{OrdMap, OrdSet, Vector};
use serde::{Deserialize, Serialize};

use crate::account::{Role, RoleName};
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{BranchId, ClaimId, Position, UserId, WaitId};
use crate::notice::NoticeDetails;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::At;
use crate::state::State;
use crate::text::{MessageText, Title, UserName};
use crate::time::{DAY_US, MINUTE_US, Timestamp};

/// Limit of items in a stream. When a stream is full, each new item removes an old one.
pub const ITEMS_PER_STREAM_MAX: u32 = 1_000;
/// Limit of one sender's messages in a full inbox. Beyond it, new messages of that sender replace their own old ones.
/// It is a tenth of the inbox, so that one sender cannot remove everything that others have written.
const LETTERS_OF_ONE_SENDER_MAX: usize = 100;
/// Number of messages in a full inbox up to which a notice replaces the oldest item. Beyond it, a notice replaces a
/// message.
const LETTERS_MAX: usize = ITEMS_PER_STREAM_MAX as usize / 2;
pub const RECIPIENTS_MAX: usize = 16;
/// Older items are removed, read or unread.
pub const KEPT_DAYS: i64 = 180;
const KEPT_US: i64 = KEPT_DAYS * DAY_US;
/// Number of old items that one entry removes. An entry adds fewer to any one stream, and removing them does not take
/// long.
const LET_GO_PER_ENTRY: usize = 32;
/// Limit of people whom one person may block.
pub const BLOCKS_MAX: u32 = 200;
/// Limit of staff who get the same notice.
const STAFF_TOLD_MAX: usize = 16;
/// Time in which the sender may delete a message for everyone.
pub const UNSEND_US: i64 = 15 * MINUTE_US;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Stream {
    Everyone,
    User(UserId),
    /// Followers and librarians of the branch.
    Branch(BranchId),
    Role(RoleName),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    pub at: At,
    pub kind: ItemKind,
    /// Place, time and reason of a notice. A snapshot has them beside the item.
    #[serde(skip)]
    pub(crate) details: Option<Box<NoticeDetails>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ItemKind {
    /// The sender's copy is not shown in their inbox.
    Message {
        sender: UserId,
        recipients: Vec<UserId>,
        text: MessageText,
    },
    Announcement {
        sender: UserId,
        text: MessageText,
    },
    OfferMade {
        claim: ClaimId,
    },
    OfferExpired {
        claim: ClaimId,
    },
    NoShow {
        claim: ClaimId,
    },
    Displaced {
        claim: ClaimId,
    },
    CancelledByStaff {
        claim: ClaimId,
    },
    Suspended {
        until: Timestamp,
    },
    WaitExpired {
        wait: WaitId,
    },
    HoldExpired {
        claim: ClaimId,
    },
    /// The holder was away for too long.
    Released {
        claim: ClaimId,
    },
    /// Staff moved it to another seat or time.
    Moved {
        claim: ClaimId,
    },
    /// Another person booked it: staff, or a member of a group. The holder has to confirm a group booking.
    BookedForYou {
        claim: ClaimId,
    },
    /// The seat was reported as empty. The holder has to check in again before `until`.
    SeatReported {
        claim: ClaimId,
        until: Timestamp,
    },
    CancelledLate {
        claim: ClaimId,
    },
    StrikeWaived {
        claim: ClaimId,
    },
    /// The sender deleted the message, and clients stop showing it. This item never counts as unread.
    Unsent {
        message: Position,
    },
    /// A recipient reported a message to the admins.
    Reported {
        reporter: UserId,
        sender: UserId,
        text: MessageText,
        reason: Title,
    },
    /// Many wrong passwords were tried for this account.
    WrongPasswords,
    /// The service was down or its clock was wrong. The reservation, hold or offer ended through no fault of the
    /// holder.
    ServiceFailed {
        claim: ClaimId,
    },
    /// The service was down when the wait ended.
    WaitFailed {
        wait: WaitId,
    },
    /// A wrong clock had ended the reservation. It is valid again.
    Restored {
        claim: ClaimId,
    },
    /// Staff or a repair of the clock ended the suspension early.
    SuspensionEnded,
    /// The clock of a branch has changed. These reservations keep their local time, at other instants. Staff get this.
    ClockChanged {
        branch: BranchId,
        claims: Vec<ClaimId>,
    },
    /// The holder has booked it.
    Booked {
        claim: ClaimId,
    },
    /// The holder has moved or extended it.
    Changed {
        claim: ClaimId,
    },
    /// The holder has cancelled it.
    Cancelled {
        claim: ClaimId,
    },
    /// The time for the check-in ends soon.
    Reminder {
        claim: ClaimId,
    },
}

impl Item {
    /// Creates an item that is not a notice.
    pub(crate) const fn new(at: At, kind: ItemKind) -> Self {
        Self { at, kind, details: None }
    }

    /// Returns whether an inbox shows the item. The sender's copy of a message to others is hidden.
    pub(crate) fn is_shown_in(&self, stream: Stream) -> bool {
        match (&self.kind, stream) {
            (ItemKind::Message { sender, recipients, .. }, Stream::User(owner)) => {
                *sender != owner || recipients.contains(&owner)
            }
            _ => true,
        }
    }

    /// Returns whether the item counts as unread.
    pub(crate) fn is_to_be_read_in(&self, stream: Stream) -> bool {
        self.is_shown_in(stream) && !matches!(self.kind, ItemKind::Unsent { .. })
    }
}

/// Items of all streams. Invariant: everything but `items`, `let_go` and `blocks` follows from the items and the read
/// cursors.
#[derive(Clone, Debug, Default)]
pub(crate) struct Inbox {
    pub items: OrdMap<(Stream, Position), Arc<Item>>,
    /// Positions of each audience's announcements, in order. The number of unread ones follows from an index in this
    /// list. Audiences without announcements are not in the map.
    pub announced: OrdMap<Stream, Vector<Position>>,
    /// Number of unread items in people's own streams. People without unread items are not in the map.
    pub unread: OrdMap<UserId, u32>,
    /// All items by age, oldest first, for the removal of old ones.
    pub by_age: OrdSet<(Position, Stream)>,
    /// People whom each user has blocked.
    pub blocks: OrdMap<UserId, Vec<UserId>>,
    /// Position of the newest item that each stream has dropped because it was full or the item was old. A client that
    /// has read less has missed something. Streams that dropped nothing are not in the map. Invariant: the stream does
    /// not contain this position.
    pub let_go: OrdMap<Stream, Position>,
}

impl Inbox {
    /// Inserts an item and updates everything that follows from it, except the unread count.
    pub fn insert(&mut self, stream: Stream, position: Position, item: Arc<Item>) {
        if !matches!(stream, Stream::User(_)) && matches!(item.kind, ItemKind::Announcement { .. }) {
            self.announced.entry(stream).or_default().push_back(position);
        }
        self.by_age.insert((position, stream));
        self.items.insert((stream, position), item);
    }

    fn take(&mut self, stream: Stream, position: Position) -> Option<Arc<Item>> {
        let item = self.items.remove(&(stream, position))?;
        self.by_age.remove(&(position, stream));
        if let Some(announced) = self.announced.get_mut(&stream) {
            if let Ok(place) = announced.binary_search(&position) {
                announced.remove(place);
            }
            if announced.is_empty() {
                self.announced.remove(&stream);
            }
        }
        Some(item)
    }

    /// Returns the number of announcements to an audience after a position.
    pub fn announced_after(&self, stream: Stream, position: Position) -> usize {
        let Some(announced) = self.announced.get(&stream) else { return 0 };
        let place = match announced.binary_search(&position) {
            Ok(place) => place + 1,
            Err(place) => place,
        };
        announced.len() - place
    }

    pub fn count_unread(&mut self, user: UserId, count: u32) {
        if count == 0 {
            self.unread.remove(&user);
        } else {
            self.unread.insert(user, count);
        }
    }

    pub fn unread_of(&self, user: UserId) -> u32 {
        self.unread.get(&user).copied().unwrap_or(0)
    }

    fn is_blocked(&self, blocker: UserId, other: UserId) -> bool {
        self.blocks.get(&blocker).is_some_and(|blocked| blocked.contains(&other))
    }

    /// Chooses the item that a full inbox removes. `sender` is the author of the newest item if that is a message. A
    /// message never removes a notice. One sender's messages remove only a limited share of other people's.
    fn to_make_room(&self, owner: UserId, sender: Option<UserId>) -> Option<Position> {
        let (mut oldest, mut letter, mut of_sender) = (None, None, None);
        let (mut letters, mut letters_of_sender) = (0, 0);
        for (position, item) in self.of(Stream::User(owner), Position::default()) {
            oldest.get_or_insert(position);
            let by = match item.kind {
                ItemKind::Message { sender: by, .. } => Some(by),
                ItemKind::Unsent { .. } => None,
                _ => continue,
            };
            letters += 1;
            letter.get_or_insert(position);
            if sender.is_some() && by == sender {
                letters_of_sender += 1;
                of_sender.get_or_insert(position);
            }
        }
        match sender {
            Some(_) if letters_of_sender > LETTERS_OF_ONE_SENDER_MAX => of_sender,
            None if letters <= LETTERS_MAX => oldest,
            Some(_) | None => letter.or(oldest),
        }
    }

    pub fn of(&self, stream: Stream, after: Position) -> impl Iterator<Item = (Position, &Arc<Item>)> {
        use std::ops::Bound::{Excluded, Included};
        let end = (stream, Position::end_of(u64::MAX));
        self.items.range((Excluded((stream, after)), Included(end))).map(|((_, position), item)| (*position, item))
    }
}

impl State {
    /// Adds a notice to the inboxes of staff with a role.
    pub(crate) fn tell_staff(&mut self, is_told: impl Fn(&Role) -> bool, kind: ItemKind, fx: &mut Effects) {
        let (position, item) = (fx.next_position(), Arc::new(Item::new(fx.at(), kind)));
        let staff = self.accounts.users.iter().flatten().filter(|user| is_told(&user.role)).map(|user| user.id);
        for user in staff.take(STAFF_TOLD_MAX).collect::<Vec<_>>() {
            self.append(Stream::User(user), position, item.clone(), fx);
        }
    }

    pub(crate) fn send_message(
        &mut self,
        by: UserId,
        recipients: &[UserName],
        text: &MessageText,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let sender = self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        if sender.role == Role::Kiosk || recipients.is_empty() || recipients.len() > RECIPIENTS_MAX {
            return Err(Refusal::NotPermitted);
        }
        let mut ids = Vec::with_capacity(recipients.len());
        for (index, name) in recipients.iter().enumerate() {
            let user = self.accounts.find(name).ok_or(Refusal::RecipientNotFound { position: index as u32 })?;
            if sender.role == Role::Patron && user.id != by && !self.settings().patrons_write_to.has(&user.role) {
                return Err(Refusal::WritesToStaffOnly);
            }
            ids.push(user.id);
        }
        ids.sort_unstable();
        ids.dedup();
        let position = fx.next_position();
        let kind = ItemKind::Message { sender: by, recipients: ids.clone(), text: text.clone() };
        let item = Arc::new(Item::new(fx.at(), kind));
        // People who have blocked the sender get nothing, and the sender does not learn it.
        let reached: Vec<UserId> =
            ids.iter().copied().filter(|&id| id != by && !self.inbox.is_blocked(id, by)).collect();
        for recipient in &reached {
            self.append(Stream::User(*recipient), position, item.clone(), fx);
        }
        self.append(Stream::User(by), position, item.clone(), fx);
        Ok(Reply::Message(self.message_view(Stream::User(by), position, &item)))
    }

    pub(crate) fn broadcast(&mut self, by: UserId, text: &MessageText, fx: &mut Effects) -> Result<Reply, Refusal> {
        match self.accounts.user(by).ok_or(Refusal::SessionExpired)?.role {
            Role::Admin | Role::Librarian(_) => {}
            Role::Patron | Role::Auditor | Role::Kiosk => return Err(Refusal::NotPermitted),
        }
        let position = fx.next_position();
        let kind = ItemKind::Announcement { sender: by, text: text.clone() };
        let item = Arc::new(Item::new(fx.at(), kind));
        self.append(Stream::Everyone, position, item.clone(), fx);
        Ok(Reply::Message(self.message_view(Stream::Everyone, position, &item)))
    }

    pub(crate) fn delete_message(
        &mut self,
        by: UserId,
        position: Position,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let own = self.inbox.items.get(&(Stream::User(by), position)).cloned();
        let Some(item) = own.filter(|item| !matches!(item.kind, ItemKind::Announcement { .. })) else {
            return self.take_back_announcement(by, position, fx);
        };
        let ItemKind::Message { sender, recipients, .. } = &item.kind else { return Err(Refusal::MessageNotFound) };
        if *sender == by && fx.now() < item.at.time.plus_us(UNSEND_US) {
            let tombstone_at = fx.next_position();
            let tombstone = Arc::new(Item::new(fx.at(), ItemKind::Unsent { message: position }));
            for &recipient in recipients.iter().filter(|&&recipient| recipient != by) {
                if self.remove(Stream::User(recipient), position, fx) {
                    self.append(Stream::User(recipient), tombstone_at, tombstone.clone(), fx);
                }
            }
        }
        self.remove(Stream::User(by), position, fx);
        Ok(Reply::Done)
    }

    /// Reports a message to the admins and deletes it from the reporter's inbox.
    pub(crate) fn report_message(
        &mut self,
        by: UserId,
        position: Position,
        reason: &Title,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let item = self.inbox.items.get(&(Stream::User(by), position)).ok_or(Refusal::MessageNotFound)?.clone();
        let ItemKind::Message { sender, text, .. } = &item.kind else { return Err(Refusal::MessageNotFound) };
        if *sender == by {
            return Err(Refusal::NotPermitted);
        }
        let (sender, text, reason) = (*sender, text.clone(), reason.clone());
        self.tell_staff(|role| *role == Role::Admin, ItemKind::Reported { reporter: by, sender, text, reason }, fx);
        self.remove(Stream::User(by), position, fx);
        Ok(Reply::Done)
    }

    pub(crate) fn block(&mut self, by: UserId, name: &UserName, fx: &mut Effects) -> Result<Reply, Refusal> {
        self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        let other = self.accounts.find(name).ok_or(Refusal::UserNotFound)?.id;
        if other == by {
            return Err(Refusal::NotPermitted);
        }
        let mut blocked = self.inbox.blocks.get(&by).cloned().unwrap_or_default();
        if blocked.contains(&other) {
            return Ok(Reply::Done);
        }
        // Deleted accounts cannot send messages, so they leave the list.
        blocked.retain(|&id| self.accounts.user(id).is_some());
        if blocked.len() >= BLOCKS_MAX as usize {
            return Err(Refusal::TooManyBlocks { max: BLOCKS_MAX });
        }
        blocked.push(other);
        self.inbox.blocks.insert(by, blocked);
        fx.happened(Change::Block { user: by, other, is_blocked: true });
        Ok(Reply::Done)
    }

    pub(crate) fn unblock(&mut self, by: UserId, name: &UserName, fx: &mut Effects) -> Result<Reply, Refusal> {
        self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        let other = self.accounts.find(name).ok_or(Refusal::UserNotFound)?.id;
        let mut blocked = self.inbox.blocks.get(&by).cloned().unwrap_or_default();
        let Some(place) = blocked.iter().position(|&id| id == other) else { return Ok(Reply::Done) };
        blocked.remove(place);
        if blocked.is_empty() {
            self.inbox.blocks.remove(&by);
        } else {
            self.inbox.blocks.insert(by, blocked);
        }
        fx.happened(Change::Block { user: by, other, is_blocked: false });
        Ok(Reply::Done)
    }

    /// Removes items that are older than the limit, a few with each entry.
    pub(crate) fn let_go_of_old_items(&mut self, fx: &mut Effects) {
        for _ in 0..LET_GO_PER_ENTRY {
            let Some(&(position, stream)) = self.inbox.by_age.get_min() else { return };
            let Some(item) = self.inbox.items.get(&(stream, position)) else { return };
            if fx.now() < item.at.time.plus_us(KEPT_US) {
                return;
            }
            self.let_go_of(stream, position, fx);
        }
    }

    /// Removes an item to save space. Clients that have not read it learn that they have missed something.
    pub(crate) fn let_go_of(&mut self, stream: Stream, position: Position, fx: &mut Effects) {
        let is_shown = self.inbox.items.get(&(stream, position)).is_some_and(|item| item.is_shown_in(stream));
        self.remove(stream, position, fx);
        if is_shown {
            let newest = self.inbox.let_go.entry(stream).or_insert(position);
            *newest = position.max(*newest);
        }
    }

    pub(crate) fn advance_read_cursor(
        &mut self,
        by: UserId,
        up_to: Position,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        // The cursor stops before the current entry, whatever the client says.
        let up_to = up_to.min(Position::end_of(fx.at().index.saturating_sub(1)));
        let user = self.accounts.user_mut(by).ok_or(Refusal::SessionExpired)?;
        if user.read_up_to < up_to {
            let before = std::mem::replace(&mut user.read_up_to, up_to);
            let stream = Stream::User(by);
            let unread = self.inbox.of(stream, up_to).filter(|(_, item)| item.is_to_be_read_in(stream)).count() as u32;
            self.inbox.count_unread(by, unread);
            fx.happened(Change::ReadUpTo { user: by, before, after: up_to });
        }
        Ok(Reply::Unread { count: self.unread_count(by) })
    }

    pub(crate) fn drop_stream(&mut self, user: UserId) {
        let stream = Stream::User(user);
        let positions: Vec<_> = self.inbox.of(stream, Position::default()).map(|(position, _)| position).collect();
        for position in positions {
            self.inbox.take(stream, position);
        }
        self.inbox.let_go.remove(&stream);
        self.inbox.blocks.remove(&user);
        self.inbox.count_unread(user, 0);
    }

    pub(crate) fn append(&mut self, stream: Stream, position: Position, item: Arc<Item>, fx: &mut Effects) {
        let is_to_be_read = item.is_to_be_read_in(stream);
        let is_full = match stream {
            Stream::Everyone | Stream::Branch(_) | Stream::Role(_) => {
                self.inbox.of(stream, Position::default()).count() >= ITEMS_PER_STREAM_MAX as usize
            }
            Stream::User(id) => {
                let Some(user) = self.accounts.user_mut(id) else { return };
                user.item_count += 1;
                let is_full = user.item_count > ITEMS_PER_STREAM_MAX;
                if is_to_be_read && position > user.read_up_to {
                    let unread = self.inbox.unread_of(id) + 1;
                    self.inbox.count_unread(id, unread);
                }
                is_full
            }
        };
        let sender = match item.kind {
            ItemKind::Message { sender, .. } => Some(sender),
            _ => None,
        };
        self.inbox.insert(stream, position, item);
        fx.happened(Change::ItemAppended { stream, position });
        if is_full {
            let goes = match stream {
                Stream::User(owner) => self.inbox.to_make_room(owner, sender),
                _ => self.inbox.of(stream, Position::default()).next().map(|(oldest, _)| oldest),
            };
            if let Some(goes) = goes {
                self.let_go_of(stream, goes, fx);
            }
        }
    }

    /// Removes an item. Returns whether it was there.
    pub(crate) fn remove(&mut self, stream: Stream, position: Position, fx: &mut Effects) -> bool {
        let Some(item) = self.inbox.take(stream, position) else { return false };
        if let Stream::User(id) = stream
            && let Some(user) = self.accounts.user_mut(id)
        {
            user.item_count -= 1;
            if item.is_to_be_read_in(stream) && position > user.read_up_to {
                let unread = self.inbox.unread_of(id) - 1;
                self.inbox.count_unread(id, unread);
            }
        }
        fx.happened(Change::ItemRemoved { stream, position });
        true
    }
}
