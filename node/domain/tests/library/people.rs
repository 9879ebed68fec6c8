//! People who sign in with the account of their campus.

use std::collections::BTreeMap;

use carrel_domain::account::Role;
use carrel_domain::catalog::{GroupLimits, GroupRules};
use carrel_domain::id::TokenDigest;
use carrel_domain::profile::PersonField;
use carrel_domain::retention::RetentionPeriods;
use carrel_domain::settings::{Circle, GroupRule, InstitutionSettings, ProviderKind, RoleRule, SignInProvider};
use carrel_domain::sign_in::{AssertedEmail, AssertedPerson, SignIn};
use carrel_domain::text::{ExternalKey, MailAddress, MailDomain, PageAddress, Slug, UserName};

use crate::library::{self, slug, title};

/// The campus. The group "desk" makes a librarian of the main library.
pub fn campus() -> SignInProvider {
    SignInProvider {
        name: slug("campus"),
        title: title("Campus account"),
        kind: ProviderKind::OpenIdConnect,
        address: Some(key("https://sso.uni.example")),
        client_id: Some(key("carrel")),
        secret_file: None,
        claims: BTreeMap::from([(PersonField::Login, key("preferred_username"))]),
        options: BTreeMap::from([(slug("scope"), key("openid profile"))]),
        groups: vec![GroupRule { value: key("cn=law"), group: slug("law") }],
        admits: Vec::new(),
        roles: vec![RoleRule { group: slug("desk"), role: Role::Librarian(vec![slug("main")]) }],
        links_by_email: false,
    }
}

pub fn settings(providers: Vec<SignInProvider>) -> InstitutionSettings {
    InstitutionSettings {
        library_name: Some(title("University Library")),
        page_address: Some(PageAddress::new("https://seats.uni.example").expect("an address")),
        idle_minutes: Some(30),
        trusted_domains: vec![MailDomain::new("uni.example").expect("a domain")],
        providers,
        accounts_shown_to: Circle::Staff,
        patrons_write_to: Circle::Everybody,
        ..InstitutionSettings::default()
    }
}

/// A person at the campus, whose subject and address follow from their name there.
pub fn sign_in(login: &str, groups: Vec<Slug>, token: TokenDigest) -> SignIn {
    let short = login.split('@').next().expect("a first part");
    let address = MailAddress::new(&format!("{short}@uni.example")).expect("an address");
    SignIn {
        provider: slug("campus"),
        subject: key(&format!("subject-of-{short}")),
        person: AssertedPerson {
            login: Some(UserName::new(login).expect("a name")),
            display_name: Some(title(&short.to_uppercase())),
            email: Some(AssertedEmail { address, is_verified: true }),
            groups,
            ..AssertedPerson::default()
        },
        token,
        provider_session: Some(key("session-1")),
    }
}

pub fn key(text: &str) -> ExternalKey {
    ExternalKey::new(text).expect("written here")
}

/// Only law students and staff may book, and staff further ahead until the end of March 2026.
pub fn group_rules() -> GroupRules {
    let staff = GroupLimits {
        groups: vec![slug("staff")],
        until: Some(library::date(2026, 3, 31)),
        window_days: Some(60),
        max_minutes: Some(480),
        ..GroupLimits::default()
    };
    GroupRules { only: vec![slug("law"), slug("staff")], only_until: None, limits: vec![staff] }
}

/// Everything is forgotten after so many days.
pub fn periods(days: u32) -> RetentionPeriods {
    let days = Some(days);
    RetentionPeriods {
        reservation_days: days,
        message_days: days,
        audit_days: days,
        address_days: days,
        account_days: days,
    }
}
