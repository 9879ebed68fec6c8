//! Sign-in through a provider: OpenID Connect, a trusted proxy, LDAP or a library system. The node has verified the
//! person before the request enters the log.
//!
//! A person is found by issuer and subject, never by a name. An account that exists already is linked only if staff or
//! a sync have stored the person's key, or if the settings allow a verified address to do it.

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, Role};
use crate::effects::Effects;
use crate::id::{TokenDigest, UserId};
use crate::mail::AddressProof;
use crate::profile::{
    ExternalIdentity, GROUPS_PER_PERSON_MAX, GroupMembership, IDENTITIES_PER_PERSON_MAX, PersonField, PersonKey,
    Profile, Source, is_same_address,
};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::session::SessionOrigin;
use crate::settings::SignInProvider;
use crate::state::State;
use crate::text::{ExternalKey, MailAddress, Slug, Title, UserName};

/// A person whom a provider has verified, and the session that begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignIn {
    /// Name of the provider in the settings.
    pub provider: Slug,
    /// Key of the person at the provider's issuer.
    pub subject: ExternalKey,
    pub person: AssertedPerson,
    /// Digest of the session's token, which was drawn at random before the request entered the log.
    pub token: TokenDigest,
    /// The provider's own name of its session, for a log-out that begins at the provider.
    pub provider_session: Option<ExternalKey>,
}

/// A person as a provider describes them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AssertedPerson {
    /// Needed only for the first sign-in, which makes the account.
    pub login: Option<UserName>,
    pub external_id: Option<ExternalKey>,
    pub display_name: Option<Title>,
    pub email: Option<AssertedEmail>,
    pub card_number: Option<ExternalKey>,
    pub language: Option<Slug>,
    /// Groups as the library calls them; see [`SignInProvider::groups_of`].
    pub groups: Vec<Slug>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AssertedEmail {
    pub address: MailAddress,
    /// The provider says that the address belongs to the person.
    pub is_verified: bool,
}

impl State {
    /// Returns the groups that a provider has given a person before, for a log-in that does not say them.
    #[must_use]
    pub fn groups_from(&self, provider: &SignInProvider, subject: &ExternalKey) -> Vec<Slug> {
        let identity = provider.identity(subject);
        let user = self.accounts.find_by(PersonKey::Identity(&identity)).and_then(|id| self.accounts.user(id));
        let groups = user.map(|user| user.profile().groups).unwrap_or_default();
        let source = Source::Provider(provider.name.clone());
        groups.into_iter().filter(|membership| membership.source == source).map(|own| own.group).collect()
    }

    /// Finds or creates the account, brings it up to date, and opens a session.
    pub(crate) fn sign_in(&mut self, sign_in: &SignIn, fx: &mut Effects) -> Result<Reply, Refusal> {
        let provider = self.settings().provider(&sign_in.provider).cloned().ok_or(Refusal::ProviderNotFound)?;
        let found = self.find_signed_in(&provider, sign_in)?;
        let profile = found.and_then(|id| self.accounts.user(id)).map(|user| user.profile()).unwrap_or_default();
        if profile.ends_at.is_some_and(|end| end <= fx.now()) {
            return Err(Refusal::PersonEnded);
        }
        if !is_admitted(&provider, &profile, sign_in, fx) {
            return Err(Refusal::NoGroupMaySignIn);
        }
        let id = match found {
            Some(id) => id,
            None => self.create_signed_in(&provider, sign_in, fx)?,
        };
        self.follow_provider(id, &provider, sign_in, fx);
        self.follow_role_rules(id, &provider, &sign_in.person.groups, fx);
        let origin = SessionOrigin { provider: provider.name, provider_session: sign_in.provider_session.clone() };
        self.open_session(id, sign_in.token, Some(origin), fx)
    }

    /// Returns the account that the person may use, or `None` if they have none yet.
    fn find_signed_in(&self, provider: &SignInProvider, sign_in: &SignIn) -> Result<Option<UserId>, Refusal> {
        let identity = provider.identity(&sign_in.subject);
        if let Some(id) = self.accounts.find_by(PersonKey::Identity(&identity)) {
            return Ok(Some(id));
        }
        if let Some(key) = &sign_in.person.external_id
            && let Some(id) = self.accounts.find_by(PersonKey::ExternalId(key))
        {
            let stored = self.accounts.user(id).and_then(|user| user.profile().external_id);
            return match stored {
                Some((_, Source::Staff | Source::Sync | Source::Scim)) => Ok(Some(id)),
                // Another provider said so, or this one gives the same key to two people.
                _ => Err(Refusal::BelongsToAnother { field: PersonField::ExternalId }),
            };
        }
        if let Some(address) = self.trusted_address(&sign_in.person)
            && let Some(id) = self.owner_of_address(address)
        {
            return if provider.links_by_email && self.may_be_linked(id, &identity) {
                Ok(Some(id))
            } else {
                Err(Refusal::BelongsToAnother { field: PersonField::Email })
            };
        }
        Ok(None)
    }

    /// Returns the person's address if the provider vouches for it, or if the library trusts its domain.
    fn trusted_address<'a>(&self, person: &'a AssertedPerson) -> Option<&'a MailAddress> {
        let AssertedEmail { address, is_verified } = person.email.as_ref()?;
        (*is_verified || self.settings().trusts(address)).then_some(address)
    }

    /// Returns the person who has this address in the profile, or has proven it for notifications.
    fn owner_of_address(&self, address: &MailAddress) -> Option<UserId> {
        let proven = || {
            self.mails.all.iter().find_map(|(user, mail)| {
                let delivery = mail.delivery.as_ref().filter(|delivery| delivery.proof == AddressProof::Given)?;
                is_same_address(&delivery.address, address).then_some(*user)
            })
        };
        self.accounts.find_by(PersonKey::Email(address)).or_else(proven)
    }

    /// Returns whether an address is enough to take over an account. It is not for admins, and not if somebody else at
    /// the same issuer has used the account: institutions give the address of a leaver to a newcomer.
    fn may_be_linked(&self, id: UserId, identity: &ExternalIdentity) -> bool {
        self.accounts.user(id).is_some_and(|user| {
            let profile = user.profile();
            let has_another = profile.identities.iter().any(|known| known.issuer == identity.issuer);
            user.role != Role::Admin && !profile.is_service && !has_another
        })
    }

    fn create_signed_in(
        &mut self,
        provider: &SignInProvider,
        sign_in: &SignIn,
        fx: &mut Effects,
    ) -> Result<UserId, Refusal> {
        let login = sign_in.person.login.as_ref().ok_or(Refusal::ClaimMissing { field: PersonField::Login })?;
        let taken = |_| Refusal::BelongsToAnother { field: PersonField::Login };
        let id = self.add_user(login, &PasswordHash::none(), Role::Patron, fx).map_err(taken)?;
        let source = Source::Provider(provider.name.clone());
        self.change_profile(id, fx, |profile| profile.named_by = Some(source));
        Ok(id)
    }

    /// Replaces what this provider has said before. Keys that belong to somebody else are left out: the person may sign
    /// in all the same.
    fn follow_provider(&mut self, id: UserId, provider: &SignInProvider, sign_in: &SignIn, fx: &mut Effects) {
        let source = Source::Provider(provider.name.clone());
        let person = &sign_in.person;
        let is_free = |key: PersonKey<'_>| self.is_free_for(Some(id), key).is_ok();
        let email = self.trusted_address(person).filter(|address| {
            self.owner_of_address(address).is_none_or(|owner| owner == id) && is_free(PersonKey::Email(address))
        });
        let external_id = person.external_id.as_ref().filter(|key| is_free(PersonKey::ExternalId(key)));
        let card_number = person.card_number.as_ref().filter(|key| is_free(PersonKey::CardNumber(key)));
        let identity = provider.identity(&sign_in.subject);
        if let Some(login) = &person.login
            && self.accounts.user(id).is_some_and(|user| user.profile().named_by.as_ref() == Some(&source))
        {
            // A person whose new name is taken keeps the old one.
            let _ = self.rename(id, login, fx);
        }
        self.change_profile(id, fx, |profile| {
            profile.add_identity(identity);
            let may_set_id = profile.external_id.as_ref().is_none_or(|(_, set_by)| *set_by == source);
            if let Some(key) = external_id.filter(|_| may_set_id) {
                profile.external_id = Some((key.clone(), source.clone()));
            }
            profile.display_name = person.display_name.clone().or_else(|| profile.display_name.take());
            profile.language = person.language.clone().or_else(|| profile.language.take());
            profile.card_number = card_number.cloned().or_else(|| profile.card_number.take());
            profile.set_emails(&source, email.into_iter().cloned());
            profile.set_groups(&source, person.groups.iter().map(|group| (group.clone(), None)));
        });
    }

    /// Gives the role that the first fitting rule of the provider names. A role that staff have given stays.
    fn follow_role_rules(&mut self, id: UserId, provider: &SignInProvider, groups: &[Slug], fx: &mut Effects) {
        let Some(user) = self.accounts.user(id) else { return };
        let (current, source) = (user.role.clone(), Some(Source::Provider(provider.name.clone())));
        let was_mapped = user.profile().role_from == source;
        if !was_mapped && (provider.roles.is_empty() || current != Role::Patron) {
            return;
        }
        let rule = provider.roles.iter().find(|rule| groups.contains(&rule.group));
        // A branch may have left the catalogue since the rule was written.
        let Ok(role) = rule.map_or(Ok(Role::Patron), |rule| self.find_role(&rule.role)) else { return };
        let role_from = source.filter(|_| role != Role::Patron);
        if role != current && self.change_role(id, role, fx).is_err() {
            return;
        }
        self.change_profile(id, fx, |profile| profile.role_from = role_from);
    }
}

/// Returns whether one of the person's groups may sign in here. Groups from staff and from other sources count, too.
fn is_admitted(provider: &SignInProvider, profile: &Profile, sign_in: &SignIn, fx: &Effects) -> bool {
    let known = profile.groups_at(fx.now());
    let may = |group: &Slug| provider.admits.contains(group);
    provider.admits.is_empty() || sign_in.person.groups.iter().any(may) || known.iter().any(may)
}

impl Profile {
    /// Adds an identity. The oldest one makes room for it.
    pub(crate) fn add_identity(&mut self, identity: ExternalIdentity) {
        if !self.identities.contains(&identity) {
            self.identities.push(identity);
        }
        if self.identities.len() > IDENTITIES_PER_PERSON_MAX {
            self.identities.remove(0);
        }
    }

    /// Replaces the addresses of one source. An address that another source has set stays with that source.
    pub(crate) fn set_emails(&mut self, source: &Source, emails: impl Iterator<Item = MailAddress>) {
        self.emails.retain(|(_, set_by)| set_by != source);
        for address in emails {
            let is_known = self.emails.iter().any(|(known, _)| is_same_address(known, &address));
            if !is_known && self.emails.len() < crate::profile::EMAILS_PER_PERSON_MAX {
                self.emails.push((address, source.clone()));
            }
        }
    }

    /// Replaces the groups of one source, each with its end.
    pub(crate) fn set_groups(
        &mut self,
        source: &Source,
        groups: impl Iterator<Item = (Slug, Option<crate::time::Timestamp>)>,
    ) {
        self.groups.retain(|membership| membership.source != *source);
        self.groups.extend(groups.map(|(group, until)| GroupMembership { group, source: source.clone(), until }));
        self.groups.sort_unstable();
        self.groups.dedup();
        self.groups.truncate(GROUPS_PER_PERSON_MAX);
    }
}
