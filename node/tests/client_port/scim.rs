//! SCIM in the dialects of identity providers. `node/clients` has the test by `scim2-tester`.

use carrel_proto::v1;
use carrel_proto::v1::user_service_client::UserServiceClient;
use serde_json::{Value, json};

use crate::desk::{House, Person, call};
use crate::http::{HttpAnswer, send};
use crate::scopes;

struct Provider {
    house: House,
    admin: Person,
    token: String,
}

impl Provider {
    async fn open() -> Self {
        let (house, admin) = scopes::open().await;
        let token = scopes::program(&house, &admin, v1::Role::Admin, v1::Scope::Admin).await.1.token;
        Self { house, admin, token }
    }

    async fn send(&self, method: &str, path: &str, body: Value) -> HttpAnswer {
        let token = format!("authorization: Bearer {}", self.token);
        let body = if body.is_null() { String::new() } else { body.to_string() };
        send(&self.house, &format!("{method} /scim/v2/{path}"), &[&token], &body).await
    }

    async fn create(&self, login: &str, key: &str) -> HttpAnswer {
        let name = json!({ "givenName": "Amy", "familyName": "Bell" });
        self.send(
            "POST",
            "Users",
            json!({ "userName": login, "externalId": key, "active": true, "name": name, "title": "Dr" }),
        )
        .await
    }

    async fn patch(&self, path: &str, operations: Value) -> HttpAnswer {
        self.send("PATCH", path, json!({ "Operations": operations })).await
    }

    async fn profile(&self, login: &str) -> v1::UserProfile {
        let request = v1::GetUserRequest { name: format!("users/{login}"), read: None };
        call!(self.admin, UserServiceClient, get_user, request).expect("an account").profile.expect("a profile")
    }
}

fn id(answer: &HttpAnswer) -> String {
    assert_eq!(answer.status, 201, "{}", answer.text());
    answer.json()["id"].as_str().expect("an id").to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_comes_changes_and_leaves() {
    let provider = Provider::open().await;
    let amy = format!("Users/{}", id(&provider.create("amy@uni.example", "1").await));
    for (login, key) in [("AMY@uni.example", "2"), ("eve@uni.example", "1")] {
        assert_eq!(provider.create(login, key).await.json()["scimType"], "uniqueness", "{login}");
    }
    let found = provider.send("GET", "Users?filter=userName+eq+%22Amy@uni.example%22", Value::Null).await.json();
    assert_eq!((&found["totalResults"], &found["Resources"][0]["displayName"]), (&json!(1), &json!("Amy Bell")));

    let of_entra = json!([
        { "op": "Replace", "path": "userName", "value": "bell@uni.example" },
        { "op": "Add", "path": "emails[type eq \"work\"].value", "value": "bell@uni.example" },
        { "op": "Add", "path": "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User:department", "value": "Law" },
        { "op": "Replace", "path": "active", "value": "False" },
    ]);
    assert_eq!(provider.patch(&amy, of_entra).await.json()["active"], false);
    let profile = provider.profile("bell@uni.example").await;
    assert!(profile.end_time.is_some() && profile.emails == ["bell@uni.example"], "{profile:?}");
    for (selection, status) in [("primary eq true", 200), ("type eq \"home\"", 400)] {
        let replace =
            json!([{ "op": "replace", "path": format!("emails[{selection}].value"), "value": "new@uni.example" }]);
        assert_eq!(provider.patch(&amy, replace).await.status, status);
        assert_eq!(provider.profile("bell@uni.example").await.emails, ["new@uni.example"]);
    }
    let of_okta = json!([{ "op": "replace", "value": { "active": true } }]);
    assert_eq!(provider.patch(&amy, of_okta).await.json()["active"], true);
    for status in [204, 404] {
        assert_eq!(provider.send("DELETE", &amy, Value::Null).await.status, status);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn members_of_a_group_have_it_in_their_profiles() {
    let provider = Provider::open().await;
    let (amy, ben) = (id(&provider.create("amy", "1").await), id(&provider.create("ben", "2").await));
    assert_eq!(id(&provider.send("POST", "Groups", json!({ "displayName": "Law Students" })).await), "law-students");
    for (operation, counts) in [
        (json!({ "op": "Add", "path": "members", "value": [{ "value": amy }, { "value": ben }] }), [1, 1]),
        (json!({ "op": "replace", "value": { "id": "law-students", "displayName": "Law" } }), [1, 1]),
        (json!({ "op": "Remove", "path": "members", "value": [{ "$ref": null, "value": amy }] }), [0, 1]),
        (json!({ "op": "remove", "path": format!("members[value eq \"{ben}\"]") }), [0, 0]),
        (json!({ "op": "replace", "path": "members", "value": [{ "value": amy }, { "value": "gone" }] }), [1, 0]),
    ] {
        assert_eq!(provider.patch("Groups/law-students", json!([operation])).await.status, 204);
        assert_eq!([provider.profile("amy").await.groups.len(), provider.profile("ben").await.groups.len()], counts);
    }
    provider.send("DELETE", "Groups/law-students", Value::Null).await;
    assert_eq!(provider.profile("amy").await.groups, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_program_of_an_admin_gets_in() {
    let mut provider = Provider::open().await;
    for (role, scope) in [(v1::Role::Admin, v1::Scope::Read), (v1::Role::Librarian, v1::Scope::Admin)] {
        provider.token = scopes::program(&provider.house, &provider.admin, role, scope).await.1.token;
        assert_eq!(provider.send("GET", "Users", Value::Null).await.json()["status"], "403");
    }
    provider.token = provider.admin.token.clone();
    assert_eq!(provider.create("amy", "1").await.status, 401);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_last_person_who_is_an_admin_stays() {
    let provider = Provider::open().await;
    let found = provider.send("GET", "Users?filter=userName+eq+%22admin%22", Value::Null).await.json();
    let admin = format!("Users/{}", found["Resources"][0]["id"].as_str().expect("an id"));
    assert_eq!(provider.send("DELETE", &admin, Value::Null).await.status, 409);
    assert_eq!(provider.patch(&admin, json!([{ "op": "replace", "value": { "active": false } }])).await.status, 409);
}
