//! Converts the settings of the institution between the API and the rules.

use std::collections::BTreeMap;

use carrel_domain::account::Role;
use carrel_domain::event::Actor;
use carrel_domain::profile::PersonField;
use carrel_domain::public_access::{PublicAccess, Rates};
use carrel_domain::retention::RetentionPeriods;
use carrel_domain::settings::{
    Circle, FirstWeekday, GroupRule, InstitutionSettings, ProviderKind, RoleRule, SettingChange, SettingsRevision,
    SignInProvider,
};
use carrel_domain::state::State;
use carrel_domain::text::{ExternalKey, Slug, TextError};
use carrel_proto::v1;
use carrel_proto::v1::sign_in_provider::Kind;

use crate::convert::catalog::shown;
use crate::convert::invalid::{Fields, Invalid};
use crate::convert::time::to_timestamp;
use crate::convert::{appearance, names, reply, request};
use crate::origins::AllowedOrigins;

/// Fields that a provider can send. The others are the library's own.
pub const CLAIMS: [PersonField; 7] = [
    PersonField::Login,
    PersonField::ExternalId,
    PersonField::DisplayName,
    PersonField::Email,
    PersonField::CardNumber,
    PersonField::Language,
    PersonField::Groups,
];

/// Reads settings and checks them as a whole.
///
/// # Errors
/// Names every field that is wrong.
pub fn read(settings: &v1::Settings) -> Result<InstitutionSettings, Invalid> {
    let v1::Settings { library_name, page_address, idle_minutes, trusted_domains, providers, .. } = settings;
    let mut fields = Fields::default();
    let library_name = fields.take(optional("library_name", library_name));
    let page_address = fields.take(optional("page_address", page_address.trim_end_matches('/')));
    let idle_minutes = fields.take(match u32::try_from(*idle_minutes) {
        Ok(0) => Ok(None),
        Ok(minutes) => Ok(Some(minutes)),
        Err(_) => Err(Invalid::field("idle_minutes", "it is less than nothing")),
    });
    let trusted_domains = fields.take(each("trusted_domains", trusted_domains, |field, domain| text(field, domain)));
    let providers = fields.take(each("providers", providers, provider));
    let accounts_shown_to = fields.take(circle("accounts_shown_to", settings.accounts_shown_to));
    let patrons_write_to = fields.take(circle("patrons_write_to", settings.patrons_write_to));
    let origins = AllowedOrigins::new(&settings.allowed_origins);
    let origins = fields.take(origins.map_err(|problem| Invalid::field("allowed_origins", problem)));
    let first_weekday = fields.take(first_weekday(settings.first_weekday));
    let appearance = fields.take(settings.appearance.as_ref().map(appearance::read).transpose());
    let whole = (|| {
        Some(InstitutionSettings {
            library_name: library_name?,
            page_address: page_address?,
            idle_minutes: idle_minutes?,
            trusted_domains: trusted_domains?,
            providers: providers?,
            accounts_shown_to: accounts_shown_to?,
            patrons_write_to: patrons_write_to?,
            retention: retention(settings.retention.unwrap_or_default()),
            access: PublicAccess {
                allowed_origins: origins?.0,
                is_registration_closed: settings.closed_registration,
                rates: rates(settings.limits.unwrap_or_default()),
            },
            appearance: appearance?.unwrap_or_default(),
            first_weekday: first_weekday?,
        })
    })();
    let Some(settings) = whole else { return Err(fields.into_invalid()) };
    for (field, problem) in settings.faults() {
        fields.take::<()>(Err(Invalid::field(field, problem)));
    }
    if settings.faults().is_empty() { Ok(settings) } else { Err(fields.into_invalid()) }
}

fn first_weekday(day: i32) -> Result<FirstWeekday, Invalid> {
    use v1::settings::FirstWeekday as Wire;
    match Wire::try_from(day) {
        Ok(Wire::Unspecified | Wire::Monday) => Ok(FirstWeekday::Monday),
        Ok(Wire::Saturday) => Ok(FirstWeekday::Saturday),
        Ok(Wire::Sunday) => Ok(FirstWeekday::Sunday),
        Err(_) => Err(Invalid::field("first_weekday", "it must be Monday, Saturday or Sunday")),
    }
}

/// Reads the limits. A negative one becomes too high, so that the check of the settings refuses it.
fn rates(limits: v1::settings::Limits) -> Rates {
    let or = |rate: i32, default| if rate == 0 { default } else { rate.cast_unsigned() };
    Rates {
        requests_per_second: or(limits.requests_per_second, Rates::DEFAULT.requests_per_second),
        log_ins_per_second: or(limits.log_ins_per_second, Rates::DEFAULT.log_ins_per_second),
        letters_per_minute: or(limits.messages_per_minute, Rates::DEFAULT.letters_per_minute),
    }
}

/// Returns the limits, or `None` if they are the defaults.
fn write_rates(rates: Rates) -> Option<v1::settings::Limits> {
    (rates != Rates::DEFAULT).then(|| v1::settings::Limits {
        requests_per_second: reply::count(rates.requests_per_second),
        log_ins_per_second: reply::count(rates.log_ins_per_second),
        messages_per_minute: reply::count(rates.letters_per_minute),
    })
}

/// Reads the periods. A negative one becomes too long, so that the check of the settings refuses it.
fn retention(periods: v1::settings::Retention) -> RetentionPeriods {
    let days = |days: i32| (days != 0).then_some(days.cast_unsigned());
    RetentionPeriods {
        reservation_days: days(periods.reservation_days),
        message_days: days(periods.message_days),
        audit_days: days(periods.audit_days),
        address_days: days(periods.address_days),
        account_days: days(periods.account_days),
    }
}

/// Returns the periods, or `None` if the library has set none.
#[must_use]
pub fn write_retention(periods: RetentionPeriods) -> Option<v1::settings::Retention> {
    let days = |days: Option<u32>| reply::count(days.unwrap_or(0));
    (periods != RetentionPeriods::default()).then(|| v1::settings::Retention {
        reservation_days: days(periods.reservation_days),
        message_days: days(periods.message_days),
        audit_days: days(periods.audit_days),
        address_days: days(periods.address_days),
        account_days: days(periods.account_days),
    })
}

fn circle(field: &str, circle: i32) -> Result<Circle, Invalid> {
    match v1::settings::Circle::try_from(circle) {
        Ok(v1::settings::Circle::Unspecified | v1::settings::Circle::Everybody) => Ok(Circle::Everybody),
        Ok(v1::settings::Circle::Staff) => Ok(Circle::Staff),
        Err(_) => Err(Invalid::field(field, "it is neither everybody nor staff")),
    }
}

/// Everybody is the default, which files leave out.
fn write_circle(circle: Circle) -> i32 {
    match circle {
        Circle::Everybody => v1::settings::Circle::Unspecified.into(),
        Circle::Staff => v1::settings::Circle::Staff.into(),
    }
}

fn provider(at: &str, provider: &v1::SignInProvider) -> Result<SignInProvider, Invalid> {
    let v1::SignInProvider { name, title, kind, address, client_id, secret_file, claims, options, .. } = provider;
    let v1::SignInProvider { groups, admitted_groups, roles, links_by_email, .. } = provider;
    let mut fields = Fields::default();
    let field = |name: &str| format!("{at}.{name}");
    let name = fields.take(text(&field("name"), name));
    let title = fields.take(text(&field("title"), title));
    let kind = fields.take(read_kind(&field("kind"), *kind));
    let address = fields.take(optional(&field("address"), address));
    let client_id = fields.take(optional(&field("client_id"), client_id));
    let secret_file = fields.take(optional(&field("secret_file"), secret_file));
    let claims = fields.take(read_claims(&field("claims"), claims));
    let options = fields.take(read_options(&field("options"), options));
    let groups = fields.take(each(&field("groups"), groups, |at, rule| {
        let value = text::<ExternalKey>(&format!("{at}.value"), &rule.value)?;
        Ok(GroupRule { value, group: text(&format!("{at}.group"), &rule.group)? })
    }));
    let admits = fields.take(each(&field("admitted_groups"), admitted_groups, |field, group| text(field, group)));
    let roles = fields.take(each(&field("roles"), roles, |at, rule| {
        let role = request::role(rule.role, &rule.branches).map_err(|invalid| invalid.within(&format!("{at}.")))?;
        Ok(RoleRule { group: text(&format!("{at}.group"), &rule.group)?, role })
    }));
    let whole = (|| {
        Some(SignInProvider {
            name: name?,
            title: title?,
            kind: kind?,
            address: address?,
            client_id: client_id?,
            secret_file: secret_file?,
            claims: claims?,
            options: options?,
            groups: groups?,
            admits: admits?,
            roles: roles?,
            links_by_email: *links_by_email,
        })
    })();
    whole.ok_or_else(|| fields.into_invalid())
}

fn read_kind(field: &str, kind: i32) -> Result<ProviderKind, Invalid> {
    match Kind::try_from(kind) {
        Ok(Kind::OpenidConnect) => Ok(ProviderKind::OpenIdConnect),
        Ok(Kind::Proxy) => Ok(ProviderKind::Proxy),
        Ok(Kind::Ldap) => Ok(ProviderKind::Ldap),
        Ok(Kind::Sip2) => Ok(ProviderKind::Sip2),
        Ok(Kind::Unspecified) | Err(_) => {
            Err(Invalid::field(field, "it is one of openid-connect, proxy, ldap and sip2"))
        }
    }
}

#[must_use]
pub fn kind(kind: ProviderKind) -> Kind {
    match kind {
        ProviderKind::OpenIdConnect => Kind::OpenidConnect,
        ProviderKind::Proxy => Kind::Proxy,
        ProviderKind::Ldap => Kind::Ldap,
        ProviderKind::Sip2 => Kind::Sip2,
    }
}

fn read_claims(field: &str, claims: &BTreeMap<String, String>) -> Result<BTreeMap<PersonField, ExternalKey>, Invalid> {
    let read = claims.iter().map(|(name, claim)| {
        let known = CLAIMS.into_iter().find(|field| field.as_str() == name);
        let known = known.ok_or_else(|| {
            let names = CLAIMS.map(PersonField::as_str).join(", ");
            Invalid::field(field, format_args!("{} is not a field that a provider sends: {names}", shown(name)))
        })?;
        Ok((known, text(&format!("{field}.{name}"), claim)?))
    });
    read.collect()
}

fn read_options(field: &str, options: &BTreeMap<String, String>) -> Result<BTreeMap<Slug, ExternalKey>, Invalid> {
    let read = options.iter().map(|(name, value)| Ok((text(field, name)?, text(&format!("{field}.{name}"), value)?)));
    read.collect()
}

/// Reads a text that must not be missing.
pub(super) fn text<T: TryFrom<String, Error = TextError>>(field: &str, value: &str) -> Result<T, Invalid> {
    T::try_from(value.to_owned()).map_err(|problem| Invalid::field(field, format_args!("{}: {problem}", shown(value))))
}

/// Reads a text that may be empty, which means that there is none.
pub(super) fn optional<T: TryFrom<String, Error = TextError>>(field: &str, value: &str) -> Result<Option<T>, Invalid> {
    if value.is_empty() { Ok(None) } else { text(field, value).map(Some) }
}

/// Reads a list. Each element gets its own field name, for example "providers[0]".
pub(super) fn each<From, To>(
    field: &str,
    values: &[From],
    read: impl Fn(&str, &From) -> Result<To, Invalid>,
) -> Result<Vec<To>, Invalid> {
    values.iter().enumerate().map(|(index, value)| read(&format!("{field}[{index}]"), value)).collect()
}

#[must_use]
pub fn write(settings: &InstitutionSettings) -> v1::Settings {
    let InstitutionSettings { library_name, page_address, idle_minutes, trusted_domains, providers, .. } = settings;
    v1::Settings {
        library_name: written(library_name.as_ref()),
        page_address: written(page_address.as_ref()),
        idle_minutes: reply::count(idle_minutes.unwrap_or(0)),
        trusted_domains: trusted_domains.iter().map(ToString::to_string).collect(),
        providers: providers.iter().map(write_provider).collect(),
        accounts_shown_to: write_circle(settings.accounts_shown_to),
        patrons_write_to: write_circle(settings.patrons_write_to),
        retention: write_retention(settings.retention),
        appearance: appearance::write(&settings.appearance),
        limits: write_rates(settings.access.rates),
        allowed_origins: settings.access.allowed_origins.to_vec(),
        closed_registration: settings.access.is_registration_closed,
        first_weekday: match settings.first_weekday {
            FirstWeekday::Monday => v1::settings::FirstWeekday::Unspecified.into(),
            FirstWeekday::Saturday => v1::settings::FirstWeekday::Saturday.into(),
            FirstWeekday::Sunday => v1::settings::FirstWeekday::Sunday.into(),
        },
    }
}

fn write_provider(provider: &SignInProvider) -> v1::SignInProvider {
    let SignInProvider { name, title, kind, address, client_id, secret_file, claims, options, .. } = provider;
    let SignInProvider { groups, admits, roles, links_by_email, .. } = provider;
    let group = |rule: &GroupRule| v1::sign_in_provider::GroupRule {
        value: rule.value.to_string(),
        group: rule.group.to_string(),
    };
    let role = |rule: &RoleRule| {
        let (role, branches) = reply::role(&rule.role);
        v1::sign_in_provider::RoleRule { group: rule.group.to_string(), role: role.into(), branches }
    };
    v1::SignInProvider {
        name: name.to_string(),
        title: title.to_string(),
        kind: self::kind(*kind).into(),
        address: written(address.as_ref()),
        client_id: written(client_id.as_ref()),
        secret_file: written(secret_file.as_ref()),
        claims: claims.iter().map(|(field, claim)| (field.as_str().to_owned(), claim.to_string())).collect(),
        options: options.iter().map(|(option, value)| (option.to_string(), value.to_string())).collect(),
        groups: groups.iter().map(group).collect(),
        admitted_groups: admits.iter().map(ToString::to_string).collect(),
        roles: roles.iter().map(role).collect(),
        links_by_email: *links_by_email,
    }
}

pub(super) fn written(value: Option<&impl ToString>) -> String {
    value.map(ToString::to_string).unwrap_or_default()
}

#[must_use]
pub fn change(change: SettingChange) -> v1::SettingChange {
    let SettingChange { field, before, after } = change;
    v1::SettingChange { field, before, after }
}

/// Returns a revision with its changes since `earlier`, the one before it.
#[must_use]
pub fn revision(
    view: &State,
    number: u64,
    revision: &SettingsRevision,
    earlier: Option<&InstitutionSettings>,
) -> v1::list_settings_revisions_response::Revision {
    let author = match revision.author {
        Actor::User(user) => names::user_or_nobody(view.user_name(user)),
        Actor::Time | Actor::System | Actor::Anonymous => "configuration".to_owned(),
    };
    v1::list_settings_revisions_response::Revision {
        revision: number.cast_signed(),
        time: Some(to_timestamp(revision.at.time)),
        author,
        changes: earlier
            .map(|earlier| earlier.changes(&revision.settings).into_iter().map(change).collect())
            .unwrap_or_default(),
    }
}

/// Returns whether the role is one that a program or a rule may have. Used where a role is optional.
#[must_use]
pub fn is_unspecified(role: i32, branches: &[String]) -> bool {
    role == i32::from(v1::Role::Unspecified) && branches.is_empty()
}

/// Reads an optional role.
///
/// # Errors
/// If there is no such role, or if the branches do not fit it.
pub fn optional_role(at: &str, role: i32, branches: &[String]) -> Result<Option<Role<Slug>>, Invalid> {
    if is_unspecified(role, branches) {
        return Ok(None);
    }
    request::role(role, branches).map(Some).map_err(|invalid| invalid.within(at))
}
