//! Changes of people by staff and by imports from the institution's directory.

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, Role};
use crate::effects::Effects;
use crate::id::UserId;
use crate::profile::{
    EMAILS_PER_PERSON_MAX, ExternalIdentity, GROUPS_PER_PERSON_MAX, IDENTITIES_PER_PERSON_MAX, PersonKey, Source,
};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::state::State;
use crate::text::{ExternalKey, MailAddress, Slug, Title, UserName};
use crate::time::Timestamp;

/// Limit of people in one entry.
pub const PEOPLE_PER_REQUEST_MAX: u32 = 1_000;

/// A change of one value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Edit<T> {
    #[default]
    Keep,
    Clear,
    Set(T),
}

impl<T: Clone> Edit<T> {
    fn apply(&self, value: &mut Option<T>) {
        match self {
            Self::Keep => {}
            Self::Clear => *value = None,
            Self::Set(new) => *value = Some(new.clone()),
        }
    }

    const fn as_set(&self) -> Option<&T> {
        match self {
            Self::Set(value) => Some(value),
            Self::Keep | Self::Clear => None,
        }
    }
}

/// Changes of one person. Lists replace what the same source has set before; `None` leaves them as they are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PersonUpdate {
    /// The person's login. Somebody who is found by `external_id` is renamed to it.
    pub name: UserName,
    pub external_id: Edit<ExternalKey>,
    pub display_name: Edit<Title>,
    pub emails: Option<Vec<MailAddress>>,
    pub card_number: Edit<ExternalKey>,
    pub language: Edit<Slug>,
    /// Groups, each with the time from which the person is no longer in it.
    pub groups: Option<Vec<(Slug, Option<Timestamp>)>>,
    pub identities: Option<Vec<ExternalIdentity>>,
    pub role: Option<Role<Slug>>,
    /// Time from which the person cannot log in.
    pub ends_at: Edit<Timestamp>,
    /// Hash for a new account, made by another system. Existing accounts keep their password.
    pub password: Option<PasswordHash>,
    /// Another login for the person.
    pub new_name: Option<UserName>,
}

impl PersonUpdate {
    /// Returns an update that changes nothing.
    #[must_use]
    pub const fn of(name: UserName) -> Self {
        Self {
            name,
            external_id: Edit::Keep,
            display_name: Edit::Keep,
            emails: None,
            card_number: Edit::Keep,
            language: Edit::Keep,
            groups: None,
            identities: None,
            role: None,
            ends_at: Edit::Keep,
            password: None,
            new_name: None,
        }
    }

    fn is_only_rename(&self) -> bool {
        self.new_name.is_some() && *self == Self { new_name: self.new_name.clone(), ..Self::of(self.name.clone()) }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeopleSummary {
    pub created_count: u32,
    pub changed_count: u32,
    /// Positions in the request, from 0, of people who stay as they are, with the reason.
    pub refused: Vec<(u32, Refusal)>,
}

impl State {
    /// Changes people one by one. A refused change leaves that person as they are, and the others go on.
    pub(crate) fn update_people(
        &mut self,
        by: UserId,
        source: &Source,
        creates: bool,
        people: &[PersonUpdate],
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        match people {
            [update] if update.is_only_rename() && *source == Source::Staff && !creates => {
                self.is_admin(by).or_else(|_| self.under_staff(by, &update.name).map(drop))?;
            }
            _ => self.is_admin(by)?,
        }
        if people.len() > PEOPLE_PER_REQUEST_MAX as usize {
            return Err(Refusal::TooManyAtOnce { max: PEOPLE_PER_REQUEST_MAX });
        }
        let mut summary = PeopleSummary::default();
        for (position, update) in (0..).zip(people) {
            let event_count = fx.events().len();
            match self.update_person(source, creates, update, fx) {
                Ok(true) => summary.created_count += 1,
                Ok(false) => summary.changed_count += u32::from(fx.events().len() > event_count),
                Err(refusal) => summary.refused.push((position, refusal)),
            }
        }
        Ok(Reply::People(summary))
    }

    /// Checks everything before anything changes. Returns whether the account is new.
    fn update_person(
        &mut self,
        source: &Source,
        creates: bool,
        update: &PersonUpdate,
        fx: &mut Effects,
    ) -> Result<bool, Refusal> {
        let (by_key, found) = match source {
            // SCIM says exactly whether it means a new person or one that exists.
            Source::Scim => (None, self.find_user(&update.name).filter(|_| !creates)),
            Source::Sync => (self.person_with_key(update), self.person_in_directory(update)),
            Source::Staff | Source::Provider(_) => {
                let by_key = self.person_with_key(update);
                (by_key, by_key.or_else(|| self.find_user(&update.name)))
            }
        };
        if found.is_none() && !creates {
            return Err(Refusal::UserNotFound);
        }
        // A directory may list people long after they have left. It must not bring back what was forgotten.
        let cutoffs = self.cutoffs(fx.now());
        let is_before = |end: Option<&Timestamp>, cutoff| end.is_some_and(|end| (*end).max(Timestamp(0)) < cutoff);
        if found.is_none() && is_before(update.ends_at.as_set(), cutoffs.accounts) {
            return Ok(false);
        }
        self.check_keys(found, update)?;
        let role = update.role.as_ref().map(|role| self.find_role(role)).transpose()?;
        let name = match (&update.new_name, by_key) {
            (Some(name), _) => Some(name),
            (None, Some(_)) => Some(&update.name),
            (None, None) => None,
        };
        let id = match found {
            Some(id) => {
                let is_demoted = role.as_ref().is_some_and(|role| *role != Role::Admin);
                if (is_demoted || update.ends_at.as_set().is_some()) && self.is_last_admin(id) {
                    return Err(Refusal::LastAdmin);
                }
                if let Some(name) = name {
                    self.rename(id, name, fx)?;
                }
                id
            }
            None => {
                let password = update.password.clone().unwrap_or_else(PasswordHash::none);
                self.add_user(&update.name, &password, Role::Patron, fx)?
            }
        };
        if let Some(role) = role {
            self.change_role(id, role, fx)?;
        }
        self.change_profile(id, fx, |profile| {
            let mut external_id = profile.external_id.take().map(|(key, set_by)| (key, Some(set_by)));
            match &update.external_id {
                Edit::Keep => {}
                Edit::Clear => external_id = None,
                Edit::Set(key) => external_id = Some((key.clone(), None)),
            }
            profile.external_id = external_id.map(|(key, set_by)| (key, set_by.unwrap_or_else(|| source.clone())));
            update.display_name.apply(&mut profile.display_name);
            update.card_number.apply(&mut profile.card_number);
            update.language.apply(&mut profile.language);
            if update.ends_at != Edit::Keep {
                update.ends_at.apply(&mut profile.ends_at);
                // A provider may bring forward an end that staff have set, but not make it its own and remove it.
                let of_staff = profile.end_from.take().filter(|from| *from == Source::Staff && *source == Source::Scim);
                profile.end_from = profile.ends_at.map(|_| of_staff.unwrap_or_else(|| source.clone()));
            }
            if let Some(emails) =
                update.emails.as_ref().filter(|_| !is_before(profile.ends_at.as_ref(), cutoffs.addresses))
            {
                profile.set_emails(source, emails.iter().cloned());
            }
            if let Some(groups) = &update.groups {
                profile.set_groups(source, groups.iter().cloned());
            }
            if let Some(identities) = &update.identities {
                profile.identities.clone_from(identities);
            }
            if name.is_some() || found.is_none() {
                profile.named_by = Some(source.clone());
            }
            if update.role.is_some() {
                profile.role_from = None;
            }
        });
        self.follow_person_end(id, fx);
        Ok(found.is_none())
    }

    fn person_with_key(&self, update: &PersonUpdate) -> Option<UserId> {
        self.accounts.find_by(PersonKey::ExternalId(update.external_id.as_set()?))
    }

    /// Returns the account that a line of the directory means. Institutions give old logins to newcomers, so an account
    /// with the same login and another key is somebody else's.
    pub(crate) fn person_in_directory(&self, update: &PersonUpdate) -> Option<UserId> {
        self.person_with_key(update).or_else(|| {
            let user = self.accounts.find(&update.name)?;
            let is_unclaimed = user.profile().external_id.is_none() && user.name.key() == update.name.key();
            (update.external_id.as_set().is_none() || is_unclaimed).then_some(user.id)
        })
    }

    /// Refuses keys that belong to somebody else, and lists that are too long.
    fn check_keys(&self, id: Option<UserId>, update: &PersonUpdate) -> Result<(), Refusal> {
        let limits = [
            (update.emails.as_ref().map_or(0, Vec::len), EMAILS_PER_PERSON_MAX),
            (update.groups.as_ref().map_or(0, Vec::len), GROUPS_PER_PERSON_MAX),
            (update.identities.as_ref().map_or(0, Vec::len), IDENTITIES_PER_PERSON_MAX),
        ];
        if let Some((_, max)) = limits.into_iter().find(|(count, max)| count > max) {
            return Err(Refusal::TooManyAtOnce { max: u32::try_from(max).unwrap_or(u32::MAX) });
        }
        let external_id = update.external_id.as_set().map(PersonKey::ExternalId);
        let card_number = update.card_number.as_set().map(PersonKey::CardNumber);
        let emails = update.emails.iter().flatten().map(PersonKey::Email);
        let identities = update.identities.iter().flatten().map(PersonKey::Identity);
        let mut keys = external_id.into_iter().chain(card_number).chain(emails).chain(identities);
        keys.try_for_each(|key| self.is_free_for(id, key))
    }
}
