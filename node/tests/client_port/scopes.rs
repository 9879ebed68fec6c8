//! Tokens of programs: every method is called with every role and scope.
//!
//! `scopes.txt` has a line for each method. For each role, it has a letter for each scope, in the order read, book,
//! staff, admin: `s` the scope is missing, `p` only people may, and otherwise the letters of `authority.txt`.
//! `UPDATE_GOLDEN=1` writes it again. Check every changed letter, because each is part of the API.

use std::path::PathBuf;

use carrel_domain::presence::PresenceSecret;
use carrel_domain::request::{Action, Request};
use carrel_domain::upgrade::RulesVersion;
use carrel_node::convert::time::to_timestamp;
use carrel_proto::v1;
use carrel_proto::v1::auth_service_client::AuthServiceClient;
use carrel_proto::v1::token_service_client::TokenServiceClient;

use crate::authority::{outcome, questions};
use crate::desk::{House, Person, at, call, fresh_id, reason};

const ROLES: [v1::Role; 5] =
    [v1::Role::Patron, v1::Role::Librarian, v1::Role::Admin, v1::Role::Auditor, v1::Role::Kiosk];
const SCOPES: [v1::Scope; 4] = [v1::Scope::Read, v1::Scope::Book, v1::Scope::Staff, v1::Scope::Admin];

/// Opens a house whose upgrade is finished: until then, the methods of this release are refused for everybody.
pub async fn open() -> (House, Person) {
    let house = House::open().await;
    house.desk.commit(&Request::system(Action::FinishUpgrade { rules: RulesVersion::NEWEST }));
    house.desk.commit(&Request::system(Action::SetPresenceKey { secret: PresenceSecret([7; 32]) }));
    let admin = house.person("admin").await;
    (house, admin)
}

pub async fn program(house: &House, admin: &Person, role: v1::Role, scope: v1::Scope) -> (String, Person) {
    let request = v1::CreateTokenRequest {
        user_id: format!("{:?}-{scope:?}", role).to_lowercase(),
        role: role.into(),
        branches: if role == v1::Role::Librarian { vec!["branches/main".to_owned()] } else { Vec::new() },
        title: "a test".to_owned(),
        scopes: vec![scope.into()],
        expire_time: Some(to_timestamp(at(33, 0))),
    };
    let created = call!(admin, TokenServiceClient, create_token, request).expect("an admin may");
    (created.name, Person { channel: house.channel.clone(), token: created.token })
}

#[tokio::test(flavor = "multi_thread")]
async fn programs_do_what_their_role_and_their_scopes_allow() {
    let (house, admin) = open().await;
    for name in ["amy", "zoe"] {
        house.register(name).await.expect("a free name");
    }
    let mut programs = Vec::new();
    for role in ROLES {
        for scope in SCOPES {
            programs.push(program(&house, &admin, role, scope).await.1);
        }
    }
    let mut written = format!("{:56} patron librarian admin auditor kiosk\n", "");
    for (method, body) in questions() {
        let mut letters = String::new();
        for (index, program) in programs.iter().enumerate() {
            if index > 0 && index.is_multiple_of(SCOPES.len()) {
                letters.push(' ');
            }
            letters.push(outcome(&house.channel, Some(program), method, body.clone()).await);
        }
        written += &format!("{method:56} {letters}\n");
    }
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/client_port/scopes.txt");
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::write(&path, &written).expect("the file can be written");
    }
    let promised = std::fs::read_to_string(&path).expect("scopes.txt");
    for (promised, written) in promised.lines().zip(written.lines()) {
        assert_eq!(promised, written);
    }
    assert_eq!(promised.lines().count(), written.lines().count());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_is_shown_once_and_ends_when_it_is_revoked() {
    let (house, admin) = open().await;
    let (name, gate) = program(&house, &admin, v1::Role::Kiosk, v1::Scope::Book).await;
    let session = v1::GetSessionRequest::default;
    let who = call!(gate, AuthServiceClient, get_session, session()).expect("a valid token").user.expect("the gate");
    assert_eq!((who.name.as_str(), who.role()), ("users/kiosk-book", v1::Role::Kiosk));
    // Without its beginning, the token is no session.
    let stripped = Person { channel: house.channel.clone(), token: gate.token.replace("carrel_", "") };
    assert!(call!(stripped, AuthServiceClient, get_session, session()).is_err());

    let listed = call!(admin, TokenServiceClient, list_tokens, v1::ListTokensRequest::default()).expect("an admin may");
    let [token] = listed.tokens.as_slice() else { panic!("{listed:?}") };
    assert_eq!((&token.name, token.creator.as_str(), token.title.as_str()), (&name, "users/admin", "a test"));
    assert!(!format!("{listed:?}").contains(&gate.token));

    let revoke = v1::RevokeTokenRequest { request_id: fresh_id(), name: name.clone() };
    call!(admin, TokenServiceClient, revoke_token, revoke).expect("an admin may");
    assert_eq!(reason(call!(gate, AuthServiceClient, get_session, session())), "SESSION_EXPIRED");
    // A person's account has no tokens: the program could act as that person.
    house.register("amy").await.expect("a free name");
    let request = v1::CreateTokenRequest {
        user_id: "amy".to_owned(),
        title: "x".to_owned(),
        expire_time: Some(to_timestamp(at(33, 0))),
        ..Default::default()
    };
    assert_eq!(reason(call!(admin, TokenServiceClient, create_token, request)), "USERNAME_TAKEN");
}
