//! Settings of the institution: what must be the same on all nodes. They change through the log, so each change has an
//! author, and an earlier revision can be restored.

use std::collections::BTreeMap;
use std::sync::Arc;

use imbl::OrdMap;
use serde::{Deserialize, Serialize};

use crate::account::Role;
use crate::appearance::Appearance;
use crate::effects::Effects;
use crate::event::{Actor, Change};
use crate::id::UserId;
use crate::profile::{ExternalIdentity, GROUPS_PER_PERSON_MAX, PersonField};
use crate::public_access::PublicAccess;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::At;
use crate::retention::{PERIOD_DAYS_MAX, RetentionPeriods};
use crate::state::State;
use crate::text::{ExternalKey, FileName, MailAddress, MailDomain, PageAddress, SLUG_BYTES_MAX, Slug, Title};

/// Number of revisions that can be restored.
pub const REVISIONS_KEPT_MAX: usize = 50;
pub const PROVIDERS_MAX: usize = 16;
/// Limit of allowed origins. A header of each widget lists all of them.
const ORIGINS_MAX: usize = 100;
/// Highest rate that a flag allows.
const RATE_MAX: u32 = 60_000_000;
/// Limit of rules of one provider, for groups and for roles, and of trusted domains.
pub const RULES_MAX: usize = 500;
pub const IDLE_MINUTES_MIN: u32 = 5;
/// Every session ends after a week, whether it is used or not.
pub const IDLE_MINUTES_MAX: u32 = 7 * 24 * 60;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstitutionSettings {
    /// Name of the library, for the page and for mails.
    pub library_name: Option<Title>,
    /// Public address of the web page.
    pub page_address: Option<PageAddress>,
    /// Time after which an unused session ends. `None` means that only its age counts.
    pub idle_minutes: Option<u32>,
    /// Domains whose addresses count as verified, even if the provider does not say so.
    pub trusted_domains: Vec<MailDomain>,
    /// Sign-in providers, in the order in which the page shows them.
    pub providers: Vec<SignInProvider>,
    /// People who may list the accounts. Everybody finds their own.
    pub accounts_shown_to: Circle,
    /// People to whom patrons may write.
    pub patrons_write_to: Circle,
    pub retention: RetentionPeriods,
    pub access: PublicAccess,
    /// Day on which weekly quotas begin again.
    pub first_weekday: FirstWeekday,
    pub appearance: Appearance,
}

/// The first day of a week. Its value is the number of days after Monday.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FirstWeekday {
    #[default]
    Monday = 0,
    Saturday = 5,
    Sunday = 6,
}

/// A part of the people of the library.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Circle {
    #[default]
    Everybody,
    Staff,
}

impl Circle {
    /// Name in settings files and in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Everybody => "everybody",
            Self::Staff => "staff",
        }
    }

    /// Returns whether a person with this role belongs to it.
    #[must_use]
    pub const fn has(self, role: &Role) -> bool {
        match self {
            Self::Everybody => true,
            Self::Staff => matches!(role, Role::Librarian(_) | Role::Admin),
        }
    }
}

/// A place where people sign in with the account that they have already.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignInProvider {
    pub name: Slug,
    /// Text on the button, for example "Campus account".
    pub title: Title,
    pub kind: ProviderKind,
    /// The issuer for OpenID Connect, otherwise the address of the server.
    pub address: Option<ExternalKey>,
    pub client_id: Option<ExternalKey>,
    /// Name of the file with the secret, in the directory for secrets of each node.
    pub secret_file: Option<FileName>,
    /// The provider's names of the fields. Missing ones have the usual name of the protocol.
    pub claims: BTreeMap<PersonField, ExternalKey>,
    /// Further options that only this kind of provider has, such as the search base of a directory.
    pub options: BTreeMap<Slug, ExternalKey>,
    /// Names of the provider's groups here. If there are none, groups keep their own names.
    pub groups: Vec<GroupRule>,
    /// Groups that may sign in. If there are none, everybody may.
    pub admits: Vec<Slug>,
    /// Roles by group. The first rule that fits decides.
    pub roles: Vec<RoleRule>,
    /// A verified address is enough to link an account that exists already.
    pub links_by_email: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProviderKind {
    OpenIdConnect,
    /// A proxy that has verified the person, for SAML, Shibboleth and CAS.
    Proxy,
    Ldap,
    /// A library system, with card number and PIN.
    Sip2,
}

impl ProviderKind {
    pub const ALL: [Self; 4] = [Self::OpenIdConnect, Self::Proxy, Self::Ldap, Self::Sip2];

    /// Name in settings files and in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::OpenIdConnect => "openid-connect",
            Self::Proxy => "proxy",
            Self::Ldap => "ldap",
            Self::Sip2 => "sip2",
        }
    }

    /// Returns whether people type a name and a password, or a card number and a PIN, into Carrel's own form.
    #[must_use]
    pub const fn takes_password(self) -> bool {
        matches!(self, Self::Ldap | Self::Sip2)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupRule {
    /// The group as the provider sends it, for example "cn=law,ou=groups,dc=uni,dc=example".
    pub value: ExternalKey,
    pub group: Slug,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoleRule {
    pub group: Slug,
    pub role: Role<Slug>,
}

/// The groups that follow from what a provider sends.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MappedGroups {
    pub groups: Vec<Slug>,
    /// Number of values that stand for no group here, or are too many.
    pub left_out: usize,
}

impl SignInProvider {
    /// Returns the person's identity. Providers of one issuer share their identities.
    #[must_use]
    pub fn identity(&self, subject: &ExternalKey) -> ExternalIdentity {
        let own_name = || ExternalKey::new(self.name.as_str()).expect("an id is a valid key");
        let issuer = match self.kind {
            ProviderKind::OpenIdConnect => self.address.clone().unwrap_or_else(own_name),
            // The address of a server may change, and the people stay the same.
            ProviderKind::Proxy | ProviderKind::Ldap | ProviderKind::Sip2 => own_name(),
        };
        ExternalIdentity { issuer, subject: subject.clone() }
    }

    /// Returns the library's names of the provider's groups. Groups that the provider's own rules name come first, so
    /// that a person in thousands of groups keeps those that matter.
    #[must_use]
    pub fn groups_of<'a>(&self, values: impl IntoIterator<Item = &'a str>) -> MappedGroups {
        let (mut groups, mut left_out) = (Vec::new(), 0);
        for value in values {
            let rules = self.groups.iter().filter(|rule| rule.value.as_str().eq_ignore_ascii_case(value));
            let mut found: Vec<Slug> = rules.map(|rule| rule.group.clone()).collect();
            if self.groups.is_empty() {
                found.extend(plain_group(value));
            }
            left_out += usize::from(found.is_empty());
            groups.append(&mut found);
        }
        let is_named = |group: &Slug| self.admits.contains(group) || self.roles.iter().any(|rule| rule.group == *group);
        groups.sort_by_cached_key(|group| (!is_named(group), group.clone()));
        groups.dedup();
        left_out += groups.len().saturating_sub(GROUPS_PER_PERSON_MAX);
        groups.truncate(GROUPS_PER_PERSON_MAX);
        MappedGroups { groups, left_out }
    }
}

/// Returns the name of a group without a rule: "Law Students" and "cn=Law Students,ou=groups" are "law-students".
#[must_use]
pub fn plain_group(value: &str) -> Option<Slug> {
    let first = value.split(',').next().unwrap_or_default();
    let name = first.split_once('=').map_or(value, |(_, name)| name).trim().trim_start_matches('/');
    let letter = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    let slug: String = name.chars().map(letter).collect();
    let is_ascii = name.is_ascii() && slug.len() <= SLUG_BYTES_MAX;
    Slug::new(slug.trim_matches('-')).ok().filter(|_| is_ascii)
}

impl InstitutionSettings {
    #[must_use]
    pub fn provider(&self, name: &Slug) -> Option<&SignInProvider> {
        self.providers.iter().find(|provider| provider.name == *name)
    }

    /// Returns whether the library believes addresses of this domain without a mark of verification.
    #[must_use]
    pub fn trusts(&self, address: &MailAddress) -> bool {
        self.trusted_domains.iter().any(|domain| domain.as_str().eq_ignore_ascii_case(address.domain()))
    }

    /// Returns what stands against these settings, with the name of the field.
    #[must_use]
    pub fn faults(&self) -> Vec<(String, &'static str)> {
        let mut faults = Vec::new();
        let mut fault = |field: String, problem| faults.push((field, problem));
        if self.idle_minutes.is_some_and(|minutes| !(IDLE_MINUTES_MIN..=IDLE_MINUTES_MAX).contains(&minutes)) {
            fault("idle_minutes".to_owned(), "it must be 5 to 10080 minutes");
        }
        for (field, days) in self.retention.by_name() {
            if days.is_some_and(|days| !(1..=PERIOD_DAYS_MAX).contains(&days)) {
                fault(field.to_owned(), "it must be 1 to 3650 days");
            }
        }
        for (field, problem) in self.appearance.faults() {
            fault(format!("appearance.{field}"), problem);
        }
        for (field, _) in self.access.rates.by_name().into_iter().filter(|(_, rate)| !(1..=RATE_MAX).contains(rate)) {
            fault(field.to_owned(), "it must be 1 to 60000000");
        }
        if self.access.allowed_origins.len() > ORIGINS_MAX {
            fault("allowed_origins".to_owned(), "there may be 100 at most");
        }
        if self.providers.len() > PROVIDERS_MAX {
            fault("providers".to_owned(), "there may be 16 at most");
        }
        if self.trusted_domains.len() > RULES_MAX {
            fault("trusted_domains".to_owned(), "there may be 500 at most");
        }
        for (index, provider) in self.providers.iter().enumerate() {
            let mut fault = |field: &str, problem| fault(format!("providers[{index}].{field}"), problem);
            if self.providers[..index].iter().any(|other| other.name == provider.name) {
                fault("name", "another provider has this name");
            }
            if provider.address.is_none() && provider.kind != ProviderKind::Proxy {
                fault("address", "it is missing");
            }
            if provider.client_id.is_none() && provider.kind == ProviderKind::OpenIdConnect {
                fault("client_id", "it is missing");
            }
            for (field, count) in [
                ("groups", provider.groups.len()),
                ("admits", provider.admits.len()),
                ("roles", provider.roles.len()),
                ("options", provider.options.len()),
            ] {
                if count > RULES_MAX {
                    fault(field, "there may be 500 at most");
                }
            }
        }
        faults
    }

    /// Returns every value under a name like "providers.campus.client_id", to compare two revisions.
    #[must_use]
    pub fn values(&self) -> BTreeMap<String, String> {
        let Self { library_name, page_address, idle_minutes, trusted_domains, providers, .. } = self;
        let order: Vec<&str> = providers.iter().map(|provider| provider.name.as_str()).collect();
        let first_weekday = match self.first_weekday {
            FirstWeekday::Monday => "",
            FirstWeekday::Saturday => "saturday",
            FirstWeekday::Sunday => "sunday",
        };
        let mut values = BTreeMap::from([
            ("library_name".to_owned(), text(library_name.as_ref())),
            ("page_address".to_owned(), text(page_address.as_ref())),
            ("idle_minutes".to_owned(), text(idle_minutes.as_ref())),
            ("trusted_domains".to_owned(), list(trusted_domains)),
            ("providers".to_owned(), order.join(", ")),
            ("allowed_origins".to_owned(), list(&self.access.allowed_origins)),
            ("closed_registration".to_owned(), text(self.access.is_registration_closed.then_some(&true))),
            ("first_weekday".to_owned(), first_weekday.to_owned()),
        ]);
        values.extend(self.retention.by_name().map(|(field, days)| (field.to_owned(), text(days.as_ref()))));
        values.extend(self.access.rates.by_name().map(|(field, rate)| (field.to_owned(), rate.to_string())));
        values
            .extend(self.appearance.values().into_iter().map(|(field, value)| (format!("appearance.{field}"), value)));
        let circles = [("accounts_shown_to", self.accounts_shown_to), ("patrons_write_to", self.patrons_write_to)];
        let limited = circles.into_iter().filter(|(_, circle)| *circle != Circle::default());
        values.extend(limited.map(|(field, circle)| (field.to_owned(), circle.as_str().to_owned())));
        for provider in providers {
            let own = provider.values().into_iter();
            values.extend(own.map(|(field, value)| (format!("providers.{}.{field}", provider.name), value)));
        }
        values.retain(|_, value| !value.is_empty());
        values
    }

    /// Returns each value that is another one in `after`: its name, the value here and the value there.
    #[must_use]
    pub fn changes(&self, after: &Self) -> Vec<SettingChange> {
        let (mut before, after) = (self.values(), after.values());
        let mut changes = Vec::new();
        for (field, after) in after {
            let before = before.remove(&field).unwrap_or_default();
            if before != after {
                changes.push(SettingChange { field, before, after });
            }
        }
        changes.extend(before.into_iter().map(|(field, before)| SettingChange { field, before, after: String::new() }));
        changes.sort_by(|one, other| one.field.cmp(&other.field));
        changes
    }
}

impl SignInProvider {
    fn values(&self) -> Vec<(String, String)> {
        let Self { name: _, title, kind, address, client_id, secret_file, claims, options, .. } = self;
        let group = |rule: &GroupRule| format!("{} is {}", rule.value, rule.group);
        let role = |rule: &RoleRule| format!("{} is {}", rule.group, role_text(&rule.role));
        let mut values = vec![
            ("title".to_owned(), title.to_string()),
            ("kind".to_owned(), kind.as_str().to_owned()),
            ("address".to_owned(), text(address.as_ref())),
            ("client_id".to_owned(), text(client_id.as_ref())),
            ("secret_file".to_owned(), text(secret_file.as_ref())),
            ("groups".to_owned(), self.groups.iter().map(group).collect::<Vec<_>>().join(", ")),
            ("admits".to_owned(), list(&self.admits)),
            ("roles".to_owned(), self.roles.iter().map(role).collect::<Vec<_>>().join(", ")),
            ("links_by_email".to_owned(), self.links_by_email.to_string()),
        ];
        values.extend(claims.iter().map(|(field, claim)| (format!("claims.{}", field.as_str()), claim.to_string())));
        values.extend(options.iter().map(|(option, value)| (format!("options.{option}"), value.to_string())));
        values
    }
}

fn text(value: Option<&impl ToString>) -> String {
    value.map(ToString::to_string).unwrap_or_default()
}

fn list(values: &[impl ToString]) -> String {
    values.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

fn role_text(role: &Role<Slug>) -> String {
    match role {
        Role::Patron => "patron".to_owned(),
        Role::Librarian(branches) => format!("librarian of {}", list(branches)),
        Role::Admin => "admin".to_owned(),
        Role::Auditor => "auditor".to_owned(),
        Role::Kiosk => "kiosk".to_owned(),
    }
}

/// A value that differs between two revisions. An empty text means that there is no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingChange {
    pub field: String,
    pub before: String,
    pub after: String,
}

/// Settings as somebody has written them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SettingsRevision {
    pub settings: InstitutionSettings,
    pub at: At,
    pub author: Actor,
}

/// The newest revisions of the settings by number. The last one is in force.
#[derive(Clone, Debug, Default)]
pub(crate) struct SettingsLog {
    pub revisions: OrdMap<u64, Arc<SettingsRevision>>,
    /// The settings in force. Invariant: those of the last revision.
    pub current: Arc<InstitutionSettings>,
    /// The values of the flags when a leader last wrote them.
    pub configured: Arc<PublicAccess>,
}

impl SettingsLog {
    pub fn push(&mut self, number: u64, revision: Arc<SettingsRevision>) {
        self.current = Arc::new(revision.settings.clone());
        self.revisions.insert(number, revision);
        if self.revisions.len() > REVISIONS_KEPT_MAX
            && let Some(oldest) = self.revisions.get_min().map(|(number, _)| *number)
        {
            self.revisions.remove(&oldest);
        }
    }
}

impl State {
    /// Returns the settings in force.
    #[must_use]
    pub fn settings(&self) -> &Arc<InstitutionSettings> {
        &self.settings.current
    }

    /// Returns the number of the revision in force, or 0 if the settings were never changed.
    #[must_use]
    pub fn settings_revision(&self) -> u64 {
        self.settings.revisions.get_max().map_or(0, |(number, _)| *number)
    }

    /// Returns the settings of a revision that is kept.
    #[must_use]
    pub fn settings_of(&self, revision: u64) -> Option<&InstitutionSettings> {
        self.settings.revisions.get(&revision).map(|revision| &revision.settings)
    }

    /// Returns the kept revisions with their numbers, newest first, for admins.
    ///
    /// # Errors
    /// `NotPermitted` for everybody else.
    pub fn settings_revisions(
        &self,
        viewer: UserId,
    ) -> Result<impl Iterator<Item = (u64, &SettingsRevision)> + '_, Refusal> {
        self.is_admin(viewer)?;
        Ok(self.settings.revisions.iter().rev().map(|(number, revision)| (*number, revision.as_ref())))
    }

    /// Replaces the settings. `by` is `None` for what a node's configuration says.
    pub(crate) fn change_settings(
        &mut self,
        by: Option<UserId>,
        settings: &InstitutionSettings,
        expected_revision: Option<u64>,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if let Some(by) = by {
            self.is_admin(by)?;
        }
        let current = self.settings_revision();
        if expected_revision.is_some_and(|expected| expected != current) {
            return Err(Refusal::SettingsChanged { revision: current });
        }
        for rule in settings.providers.iter().flat_map(|provider| &provider.roles) {
            self.find_role(&rule.role)?;
        }
        if **self.settings() == *settings {
            return Ok(Reply::Settings { revision: current });
        }
        let has_new_idle_time = self.settings().idle_minutes != settings.idle_minutes;
        let has_new_weeks = self.settings().first_weekday != settings.first_weekday;
        let author = by.map_or(Actor::System, Actor::User);
        let revision = SettingsRevision { settings: settings.clone(), at: fx.at(), author };
        self.settings.push(current + 1, Arc::new(revision));
        fx.happened(Change::SettingsChanged { revision: current + 1 });
        if has_new_weeks {
            self.reconsider_waits(|_, _| true, fx);
        }
        if has_new_idle_time {
            self.follow_idle_time(fx);
        }
        Ok(Reply::Settings { revision: current + 1 })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn provider() -> SignInProvider {
        SignInProvider {
            name: Slug::new("campus").expect("an id"),
            title: Title::new("Campus account").expect("a title"),
            kind: ProviderKind::OpenIdConnect,
            address: None,
            client_id: None,
            secret_file: None,
            claims: BTreeMap::new(),
            options: BTreeMap::new(),
            groups: Vec::new(),
            admits: Vec::new(),
            roles: Vec::new(),
            links_by_email: false,
        }
    }

    #[test]
    fn groups_keep_their_names_or_get_others() {
        let names = |mapped: MappedGroups| mapped.groups.iter().map(ToString::to_string).collect::<Vec<_>>();
        let plain = provider();
        let values = ["Law Students", "cn=staff,ou=groups", "/library/desk", "法学院"];
        assert_eq!(names(plain.groups_of(values)), ["law-students", "library-desk", "staff"]);
        assert_eq!(plain.groups_of(values).left_out, 1);

        let (value, group) = (ExternalKey::new("cn=4711").expect("a key"), Slug::new("law").expect("an id"));
        let renaming = SignInProvider { groups: vec![GroupRule { value, group }], ..provider() };
        assert_eq!(names(renaming.groups_of(["CN=4711", "staff"])), ["law"]);
    }

    #[test]
    fn of_five_thousand_groups_those_stay_that_a_rule_names() {
        let staff = Slug::new("z-staff").expect("an id");
        let choosy = SignInProvider { admits: vec![staff.clone()], ..provider() };
        let mut values: Vec<String> = (0..5_000).map(|number| format!("group-{number}")).collect();
        values.push("z-staff".to_owned());
        let mapped = choosy.groups_of(values.iter().map(String::as_str));
        assert_eq!((mapped.groups.len(), mapped.left_out), (GROUPS_PER_PERSON_MAX, 5_001 - GROUPS_PER_PERSON_MAX));
        assert_eq!(mapped.groups[0], staff);
    }
}
