//! Profiles of people: names to show, addresses, groups, and identities at sign-in providers.
//!
//! On a campus nearly everybody has a profile, and there may be 600,000 people. So a profile is kept packed, as
//! postcard, which takes a quarter of the memory. One index finds people by all keys that lead to them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{Accounts, User};
use crate::deletions::AccountKey;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::UserId;
use crate::refusal::Refusal;
use crate::state::State;
use crate::text::{ExternalKey, MailAddress, Slug, Title, UserName};
use crate::time::{DAY_US, Timestamp};

/// Limit of groups of one person, from all sources together.
pub const GROUPS_PER_PERSON_MAX: usize = 100;
/// Limit of e-mail addresses of one person.
pub const EMAILS_PER_PERSON_MAX: usize = 8;
/// Limit of identities of one person. One more replaces the oldest.
pub const IDENTITIES_PER_PERSON_MAX: usize = 8;
/// Days for which a former name still refers to the renamed person and cannot be taken by others.
pub const FORMER_NAME_DAYS: i64 = 180;

/// The origin of a piece of data. One source does not change what another has set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Source {
    Staff,
    /// A regular import from the institution's own directory.
    Sync,
    /// The sign-in provider of this name.
    Provider(Slug),
    /// An identity provider that sends each change by SCIM.
    Scim,
}

/// A person's account at a sign-in provider.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ExternalIdentity {
    pub issuer: ExternalKey,
    pub subject: ExternalKey,
}

/// A group that a person belongs to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct GroupMembership {
    pub group: Slug,
    pub source: Source,
    /// Time from which the person is no longer in the group. `None` means no end.
    pub until: Option<Timestamp>,
}

impl GroupMembership {
    #[must_use]
    pub fn is_in_force(&self, now: Timestamp) -> bool {
        self.until.is_none_or(|until| now < until)
    }
}

/// Data about a person that the rules of booking can do without, except the groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    /// The key that the institution uses for the person.
    pub external_id: Option<(ExternalKey, Source)>,
    pub display_name: Option<Title>,
    /// Addresses that a source vouches for.
    pub emails: Vec<(MailAddress, Source)>,
    pub card_number: Option<ExternalKey>,
    /// Language tag in lower case, for example "de" or "pt-br".
    pub language: Option<Slug>,
    pub groups: Vec<GroupMembership>,
    /// Identities, newest last.
    pub identities: Vec<ExternalIdentity>,
    /// The source that chose the login. Only this source renames the person.
    pub named_by: Option<Source>,
    /// The source whose groups gave the person their role. `None` if staff did, or nobody.
    pub role_from: Option<Source>,
    /// Time from which the person cannot log in.
    pub ends_at: Option<Timestamp>,
    /// The source that set the end. A sync reopens only accounts that a sync has ended.
    pub end_from: Option<Source>,
    /// The account belongs to a program. It has tokens instead of a password.
    pub is_service: bool,
    /// Accounts that were merged into this one. Older backups still have them.
    pub merged: Vec<AccountKey>,
}

/// The fields that refusals and the audit name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PersonField {
    Login,
    ExternalId,
    DisplayName,
    Email,
    CardNumber,
    Language,
    Groups,
    Identity,
    EndTime,
}

impl PersonField {
    pub const ALL: [Self; 9] = [
        Self::Login,
        Self::ExternalId,
        Self::DisplayName,
        Self::Email,
        Self::CardNumber,
        Self::Language,
        Self::Groups,
        Self::Identity,
        Self::EndTime,
    ];

    /// Name of the field in the API and in settings. Programs compare it, so it never changes.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Login => "login",
            Self::ExternalId => "external_id",
            Self::DisplayName => "display_name",
            Self::Email => "email",
            Self::CardNumber => "card_number",
            Self::Language => "language",
            Self::Groups => "groups",
            Self::Identity => "identity",
            Self::EndTime => "end_time",
        }
    }
}

/// A key that belongs to one person at most.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PersonKey<'a> {
    Identity(&'a ExternalIdentity),
    ExternalId(&'a ExternalKey),
    /// Addresses that differ only in upper and lower case are the same.
    Email(&'a MailAddress),
    CardNumber(&'a ExternalKey),
}

impl PersonKey<'_> {
    #[must_use]
    pub const fn field(&self) -> PersonField {
        match self {
            Self::Identity(_) => PersonField::Identity,
            Self::ExternalId(_) => PersonField::ExternalId,
            Self::Email(_) => PersonField::Email,
            Self::CardNumber(_) => PersonField::CardNumber,
        }
    }

    /// FNV-1a, which is the same on every replica. Two keys may have the same hash.
    fn hash(&self) -> u64 {
        let fold = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        let begin = fold(0xcbf2_9ce4_8422_2325, self.field() as u8);
        match self {
            Self::Identity(ExternalIdentity { issuer, subject }) => {
                let text = issuer.as_str().bytes().chain([0]).chain(subject.as_str().bytes());
                text.fold(begin, fold)
            }
            Self::ExternalId(key) | Self::CardNumber(key) => key.as_str().bytes().fold(begin, fold),
            Self::Email(address) => address.as_str().bytes().map(|byte| byte.to_ascii_lowercase()).fold(begin, fold),
        }
    }

    fn is_of(&self, profile: &Profile) -> bool {
        match self {
            Self::Identity(identity) => profile.identities.contains(identity),
            Self::ExternalId(key) => profile.external_id.as_ref().is_some_and(|(own, _)| own == *key),
            Self::Email(address) => profile.emails.iter().any(|(own, _)| is_same_address(own, address)),
            Self::CardNumber(key) => profile.card_number.as_ref() == Some(*key),
        }
    }
}

pub(crate) fn is_same_address(one: &MailAddress, other: &MailAddress) -> bool {
    one.as_str().eq_ignore_ascii_case(other.as_str())
}

impl Profile {
    /// Returns everything by which the person can be found.
    pub fn keys(&self) -> impl Iterator<Item = PersonKey<'_>> {
        let identities = self.identities.iter().map(PersonKey::Identity);
        let external_id = self.external_id.iter().map(|(key, _)| PersonKey::ExternalId(key));
        let emails = self.emails.iter().map(|(address, _)| PersonKey::Email(address));
        identities.chain(external_id).chain(emails).chain(self.card_number.iter().map(PersonKey::CardNumber))
    }

    /// Returns the groups that the person is in now, each once, in alphabetical order.
    #[must_use]
    pub fn groups_at(&self, now: Timestamp) -> Vec<Slug> {
        let current = self.groups.iter().filter(|membership| membership.is_in_force(now));
        let mut groups: Vec<Slug> = current.map(|membership| membership.group.clone()).collect();
        groups.sort_unstable();
        groups.dedup();
        groups
    }

    /// Returns the fields in which two profiles differ.
    fn differences(&self, other: &Self) -> Vec<PersonField> {
        let Self { external_id, display_name, emails, card_number, language, groups, identities, .. } = self;
        let all = [
            (PersonField::ExternalId, *external_id != other.external_id),
            (PersonField::DisplayName, *display_name != other.display_name),
            (PersonField::Email, *emails != other.emails),
            (PersonField::CardNumber, *card_number != other.card_number),
            (PersonField::Language, *language != other.language),
            (PersonField::Groups, *groups != other.groups),
            (PersonField::Identity, *identities != other.identities),
            (PersonField::EndTime, self.ends_at != other.ends_at),
        ];
        all.into_iter().filter(|(_, is_changed)| *is_changed).map(|(field, _)| field).collect()
    }
}

/// A profile as the state keeps it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PackedProfile(Arc<[u8]>);

impl PackedProfile {
    /// Returns `None` for a profile that says nothing.
    #[must_use]
    pub fn of(profile: &Profile) -> Option<Self> {
        if *profile == Profile::default() {
            return None;
        }
        let packed = postcard::to_extend(profile, Vec::new()).expect("memory is the only thing that encoding needs");
        Some(Self(packed.into()))
    }

    #[must_use]
    pub fn open(&self) -> Profile {
        postcard::from_bytes(&self.0).expect("packed by `of`")
    }
}

impl User {
    /// Returns the profile, which is empty for an account that has only a name and a password.
    #[must_use]
    pub fn profile(&self) -> Profile {
        self.profile.as_ref().map(PackedProfile::open).unwrap_or_default()
    }

    /// Returns whether the person may no longer log in.
    #[must_use]
    pub fn has_ended(&self, now: Timestamp) -> bool {
        self.profile().ends_at.is_some_and(|end| end <= now)
    }
}

impl Accounts {
    /// Returns the person to whom the key belongs.
    pub fn find_by(&self, key: PersonKey<'_>) -> Option<UserId> {
        let hash = key.hash();
        let candidates = self.keys.range((hash, UserId(0))..=(hash, UserId(u64::MAX))).map(|(_, id)| *id);
        candidates.into_iter().find(|id| self.user(*id).is_some_and(|user| key.is_of(&user.profile())))
    }

    /// Replaces a profile, and the keys that lead to it.
    pub fn set_profile(&mut self, id: UserId, profile: &Profile) {
        let Some(before) = self.user(id).map(User::profile) else { return };
        for key in before.keys() {
            self.keys.remove(&(key.hash(), id));
        }
        for key in profile.keys() {
            self.keys.insert((key.hash(), id));
        }
        if let Some(user) = self.user_mut(id) {
            user.profile = PackedProfile::of(profile);
        }
    }

    /// Returns the hash of each key with the person it leads to, worked out anew for the invariants.
    pub fn expected_keys(&self) -> impl Iterator<Item = (u64, UserId)> + '_ {
        self.users.iter().flatten().flat_map(|user| {
            let keys: Vec<_> = user.profile().keys().map(|key| (key.hash(), user.id)).collect();
            keys
        })
    }
}

impl State {
    /// Changes a profile, and notes in the audit which fields are different.
    pub(crate) fn change_profile(&mut self, id: UserId, fx: &mut Effects, change: impl FnOnce(&mut Profile)) {
        let Some(before) = self.accounts.user(id).map(User::profile) else { return };
        let mut after = before.clone();
        change(&mut after);
        if before == after {
            return;
        }
        self.accounts.set_profile(id, &after);
        let fields = before.differences(&after);
        if !fields.is_empty() {
            fx.happened(Change::Profile { user: id, fields });
        }
        if before.groups != after.groups {
            self.reconsider_waits_of(id, fx);
        }
    }

    /// Returns a refusal if the key belongs to somebody else.
    pub(crate) fn is_free_for(&self, id: Option<UserId>, key: PersonKey<'_>) -> Result<(), Refusal> {
        match self.accounts.find_by(key) {
            Some(owner) if Some(owner) != id => Err(Refusal::BelongsToAnother { field: key.field() }),
            _ => Ok(()),
        }
    }

    /// Gives a person another login. The former one refers to them for [`FORMER_NAME_DAYS`].
    pub(crate) fn rename(&mut self, id: UserId, name: &UserName, fx: &mut Effects) -> Result<(), Refusal> {
        let before = self.accounts.user(id).ok_or(Refusal::UserNotFound)?.name.clone();
        if before == *name {
            return Ok(());
        }
        if before.key() != name.key() {
            self.accounts.take_name(name, Some(id), fx.now())?;
            let until = fx.now().plus_us(FORMER_NAME_DAYS * DAY_US);
            self.accounts.former_names.insert(before.key(), (id, until));
            self.accounts.names.insert(name.key(), id);
        }
        self.change_user(id, fx, |user| user.name = name.clone());
        Ok(())
    }
}

impl Accounts {
    /// Makes sure that a name can be given to a person. A former name of somebody else becomes free after a while.
    pub fn take_name(&mut self, name: &UserName, id: Option<UserId>, now: Timestamp) -> Result<(), Refusal> {
        let key = name.key();
        let Some(owner) = self.names.get(&key).copied() else { return Ok(()) };
        match self.former_names.get(&key) {
            Some((_, until)) if Some(owner) == id || *until <= now => {
                self.former_names.remove(&key);
                self.names.remove(&key);
                Ok(())
            }
            _ => Err(Refusal::UserNameTaken),
        }
    }

    /// Removes all names of a deleted person.
    pub fn forget_names(&mut self, id: UserId, name: &UserName) {
        self.names.remove(&name.key());
        self.remove_former_names(|owner, _| owner == id);
    }

    /// Removes former names that others may take by now.
    pub fn forget_former_names(&mut self, now: Timestamp) {
        self.remove_former_names(|_, until| until <= now);
    }

    fn remove_former_names(&mut self, goes: impl Fn(UserId, Timestamp) -> bool) {
        let former =
            self.former_names.iter().filter(|(_, (owner, until))| goes(*owner, *until)).map(|(name, _)| name.clone());
        for name in former.collect::<Vec<_>>() {
            self.former_names.remove(&name);
            self.names.remove(&name);
        }
    }
}
