//! Groups and people as an identity provider maintains them by SCIM. Such a group exists also without members.

use serde::{Deserialize, Serialize};

use crate::account::User;
use crate::effects::Effects;
use crate::id::UserId;
use crate::person_update::PEOPLE_PER_REQUEST_MAX;
use crate::profile::{GROUPS_PER_PERSON_MAX, GroupMembership, PersonKey, Source};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::state::State;
use crate::text::{ExternalKey, Slug, Title};

pub const GROUPS_MAX: u32 = 10_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProvisionedGroup {
    pub title: Title,
    pub external_id: Option<ExternalKey>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum GroupChange {
    /// Creates the group, or gives it another title.
    Set(ProvisionedGroup),
    /// Adds members. Deleted accounts are left out.
    Add(Vec<UserId>),
    Remove(Vec<UserId>),
    /// Deletes the group. Its members must have been removed before.
    Delete,
}

/// All people and groups, as an admin reads them.
#[derive(Clone, Copy, Debug)]
pub struct Roster<'a>(&'a State);

impl<'a> Roster<'a> {
    /// Returns all accounts of people, by number.
    pub fn people(self) -> impl Iterator<Item = &'a User> {
        self.0.accounts.users.iter().flatten().map(AsRef::as_ref).filter(|user: &&User| !user.profile().is_service)
    }

    #[must_use]
    pub fn person(self, id: UserId) -> Option<&'a User> {
        self.0.accounts.user(id).filter(|user| !user.profile().is_service)
    }

    #[must_use]
    pub fn person_by(self, key: PersonKey<'_>) -> Option<&'a User> {
        self.person(self.0.accounts.find_by(key)?)
    }

    /// Returns all groups, by the names that policies use.
    pub fn groups(self) -> impl Iterator<Item = (&'a Slug, &'a ProvisionedGroup)> {
        self.0.accounts.groups.iter()
    }

    #[must_use]
    pub fn group(self, name: &Slug) -> Option<&'a ProvisionedGroup> {
        self.0.accounts.groups.get(name)
    }

    /// Returns each membership that the identity provider has set. It reads all profiles.
    pub fn memberships(self) -> impl Iterator<Item = (Slug, UserId)> + 'a {
        self.0.accounts.users.iter().flatten().flat_map(|user| {
            let own = user.profile().groups.into_iter().filter(|membership| membership.source == Source::Scim);
            own.map(|membership| (membership.group, user.id))
        })
    }
}

impl State {
    /// Returns all people and groups.
    ///
    /// # Errors
    /// `NotPermitted` for everybody but admins.
    pub fn roster(&self, viewer: UserId) -> Result<Roster<'_>, Refusal> {
        self.is_admin(viewer).map(|()| Roster(self))
    }

    pub(crate) fn change_group(
        &mut self,
        by: UserId,
        group: &Slug,
        change: &GroupChange,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        let membership = GroupMembership { group: group.clone(), source: Source::Scim, until: None };
        let exists = self.accounts.groups.contains_key(group);
        match change {
            GroupChange::Set(_) if !exists && self.accounts.groups.len() >= GROUPS_MAX as usize => {
                return Err(Refusal::TooManyAtOnce { max: GROUPS_MAX });
            }
            GroupChange::Add(people) | GroupChange::Remove(people)
                if people.len() > PEOPLE_PER_REQUEST_MAX as usize =>
            {
                return Err(Refusal::TooManyAtOnce { max: PEOPLE_PER_REQUEST_MAX });
            }
            GroupChange::Set(details) => drop(self.accounts.groups.insert(group.clone(), details.clone())),
            GroupChange::Add(people) if exists => self.add_members(&membership, people, fx)?,
            // The group was deleted meanwhile.
            GroupChange::Add(_) => {}
            GroupChange::Remove(people) => {
                for &id in people {
                    self.change_profile(id, fx, |profile| profile.groups.retain(|other| *other != membership));
                }
            }
            GroupChange::Delete => drop(self.accounts.groups.remove(group)),
        }
        Ok(Reply::Done)
    }

    fn add_members(
        &mut self,
        membership: &GroupMembership,
        people: &[UserId],
        fx: &mut Effects,
    ) -> Result<(), Refusal> {
        let mut groups = people.iter().filter_map(|id| self.accounts.user(*id)).map(|user| user.profile().groups);
        if groups.any(|groups| groups.len() >= GROUPS_PER_PERSON_MAX && !groups.contains(membership)) {
            return Err(Refusal::TooManyAtOnce { max: GROUPS_PER_PERSON_MAX as u32 });
        }
        for &id in people {
            self.change_profile(id, fx, |profile| {
                if let Err(place) = profile.groups.binary_search(membership) {
                    profile.groups.insert(place, membership.clone());
                }
            });
        }
        Ok(())
    }
}
