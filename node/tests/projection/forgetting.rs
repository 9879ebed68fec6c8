//! Plants a name, lets its period pass, and looks for it in every file, table and new backup.

use std::path::Path;
use std::process::Command;

use carrel_proto::client::Client;
use carrel_proto::v1;
use serde_json::Value;

use crate::ages::{Ages, cancel, reports, reserve, wish};
use crate::stage::Ran;

const PLANTED: &str = "zebulon";

fn carrel(ages: &Ages, words: &[&str]) -> Ran {
    ages.demo().carrel("admin", words)
}

/// Returns the places in which `carrel privacy check` finds a text.
fn places_of(ages: &Ages, text: &str) -> Vec<String> {
    let printed = carrel(ages, &["privacy", "check", text]).stdout();
    let answer: Value = serde_json::from_str(printed.lines().next().unwrap_or_default()).expect("a search");
    let places = answer["places"]
        .as_array()
        .expect("places")
        .iter()
        .filter(|place| place["count"].as_str().is_some_and(|count| count != "0"));
    places
        .map(|place| place["name"].as_str().and_then(|name| name.split(": ").nth(1)).expect("a name").to_owned())
        .collect()
}

/// Returns the files that contain the name, according to another program than Carrel.
fn grep(path: &Path) -> String {
    let found = Command::new("grep").env("LC_ALL", "C").arg("-ril").arg(PLANTED).arg(path).output();
    String::from_utf8_lossy(&found.expect("grep is everywhere").stdout).into_owned()
}

async fn sync(admin: &Client, people: &str) {
    let content = format!("login,external_id,display_name,email\n{people}").into_bytes();
    let request =
        v1::SyncUsersRequest { file_name: "people.csv".into(), content, max_ended_percent: 100, validate_only: false };
    assert_eq!(admin.sync_users(request).await.expect("a sync").faults, []);
}

/// Lets three people book. Zebulon leaves, and the other two turn out to be the same person.
async fn plant(ages: &Ages) {
    let (admin, seats) = (ages.admin().await, ages.demo().free_seats());
    let staying = "stayer,2,,\ndouble,3,,\n";
    sync(&admin, &format!("{staying}zebulon.q,zebulon-1,Zebulon Quill,zebulon@uni.example\n")).await;
    for person in ["stayer", "double", "zebulon.q"] {
        let wish = v1::Wish { reason: "Zebulon asked".into(), ..wish(&seats[0], ages.slot(2, 2), Some(person)) };
        cancel(&admin, &reserve(&admin, wish).await).await;
    }
    let message = v1::SendMessageRequest {
        recipients: vec!["users/stayer".into()],
        text: "Ask Zebulon".into(),
        ..Default::default()
    };
    admin.send_message(message).await.expect("a message");
    sync(&admin, staying).await;
    ages.demo().login(0, "admin", &ages.demo().password_of("admin")).ok();
    carrel(ages, &["users", "merge", "double", "--into", "stayer", "--yes"]).ok();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_planted_name_is_nowhere_after_its_period() {
    let mut ages = Ages::begin(40).await;
    let place = |name: &str| ages.dir.path().join(name).to_str().expect("a path of ours").to_owned();
    let [old, new, restored, dump, demo] = ["old.backup", "new.backup", "restored", "dump.sql", "demo"].map(place);
    plant(&ages).await;
    for kind in ["reservation", "message", "audit", "address", "account"] {
        carrel(&ages, &["settings", "set", &format!("retention.{kind}_days"), "30"]).ok();
    }
    assert!(carrel(&ages, &["privacy", "record"]).ok().stdout().contains("30 days after their end"));
    carrel(&ages, &["backup", "save", &old]).ok();
    ages.verify();
    let found = places_of(&ages, PLANTED).join("\n");
    for kind in ["state", "data/log", "data/snapshots", "table users", "table claim_transitions"] {
        assert!(found.contains(kind), "{kind} is not among {found}");
    }
    assert_eq!(ages.psql("SELECT count(*) FROM claims JOIN users u ON u.id = holder_id WHERE name = 'stayer'"), "2");
    let scope = v1::ReportScope { interval: Some(ages.slot(-24, 96)), ..Default::default() };
    // The nodes keep events for some seconds after Postgres has them.
    ages.until("acknowledged", || {
        ages.projection(&["status"]).json()["keptEvents"].as_str().is_none_or(|kept| kept == "0")
    });

    ages.go_to(0, true);
    ages.verify();
    let counted = reports(&ages.admin().await, &scope).await;
    carrel(&ages, &["privacy", "forget"]).ok();
    ages.until("forgotten", || places_of(&ages, PLANTED).is_empty());
    ages.verify();
    assert_eq!(reports(&ages.admin().await, &scope).await, counted);
    let of_stayer = places_of(&ages, "stayer");
    assert!(!of_stayer.iter().any(|place| place.contains("claim") || place == "reservations"), "{of_stayer:?}");

    carrel(&ages, &["backup", "save", &new]).ok();
    let dumped = Command::new("pg_dump").args(["--file", &dump, &ages.postgres.url()]).status();
    assert!(dumped.expect("pg_dump comes with Postgres").success());
    assert_eq!([&demo, &new, &dump].map(|path| grep(Path::new(path))), ["", "", ""]);

    // The old backup still has the account, and the list beside it deletes it again.
    let accounts = carrel(&ages, &["backup", "verify", &old]).json()["accounts"].as_u64().expect("a count");
    carrel(&ages, &["restore", "--backup", &old, "--dir", &restored]).ok();
    assert_eq!(carrel(&ages, &["recover", "--dir", &restored, "--survey"]).json()["accounts"], accounts - 1);
}
