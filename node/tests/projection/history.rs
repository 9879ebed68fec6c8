//! Years pass: old reservations are archived, and are then read from Postgres.

use std::time::{Duration, Instant};

use carrel_proto::client::Client;
use carrel_proto::v1;
use serde_json::Value;

use crate::ages::{Ages, cancel, reports, reserve, wish};
use crate::stage::PASSWORD;

async fn export(client: &Client, scope: &v1::ReportScope) -> String {
    let request = v1::ExportReservationsRequest { scope: Some(scope.clone()), names: false };
    let pieces = client.call(request, |channel, request| async move {
        v1::report_service_client::ReportServiceClient::new(channel).export_reservations(request).await
    });
    let mut pieces = pieces.await.expect("an export");
    let mut csv = Vec::new();
    while let Some(piece) = pieces.message().await.expect("it is whole") {
        csv.extend(piece.csv);
    }
    String::from_utf8(csv).expect("text")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 3)]
async fn what_is_over_leaves_memory_and_is_told_from_the_record() {
    let mut ages = Ages::begin(250).await;
    for who in ["amy", "ben"] {
        ages.demo().register(0, who).ok();
    }
    let (admin, amy, ben) =
        (ages.admin().await, ages.person("amy", PASSWORD).await, ages.person("ben", PASSWORD).await);
    let seats = ages.demo().free_seats();
    // Some users check in, some do not, some cancel, some wait.
    let came = reserve(&amy, wish(&seats[0], ages.slot(0, 1), None)).await;
    let check_in = |name: &str| v1::CheckInRequest {
        request_id: carrel_proto::client::new_request_id(),
        name: name.to_owned(),
        ..Default::default()
    };
    amy.check_in(check_in(&came)).await.expect("the seat is hers");
    let left = reserve(&ben, wish(&seats[1], ages.slot(0, 1), None)).await;
    ben.check_in(check_in(&left)).await.expect("the seat is his");
    let request_id = carrel_proto::client::new_request_id();
    ben.check_out(v1::CheckOutRequest { request_id, name: left.clone() }).await.expect("he may go");
    for hour in 1..30 {
        let who = if hour % 2 == 0 { "amy" } else { "ben" };
        let slot = ages.slot(2 * hour, 1 + hour % 3);
        let name = reserve(&admin, wish(&seats[2 + hour as usize % 5], slot, Some(who))).await;
        if hour % 4 == 0 {
            cancel(&admin, &name).await;
        }
    }
    let taken = reserve(&admin, wish(&seats[8], ages.slot(70, 2), Some("amy"))).await;
    let join = v1::JoinWaitlistRequest {
        request_id: carrel_proto::client::new_request_id(),
        target: Some(v1::join_waitlist_request::Target::Seat(seats[8].clone())),
        interval: Some(ages.slot(70, 2)),
        ..Default::default()
    };
    ben.join_waitlist(join).await.expect("a place in line");
    cancel(&admin, &taken).await;
    ages.verify();

    // Seven weeks later all reservations have ended.
    ages.go_to(200, true);
    ages.verify();
    let scope = v1::ReportScope { branch: String::new(), interval: Some(ages.slot(-60 * 24, 2 * 24 * 30)) };
    let admin = ages.admin().await;
    let from_record = reports(&admin, &scope).await;
    assert!(!from_record[0].contains("used_minutes: 0,"), "{from_record:#?}");
    let exported = export(&admin, &scope).await;
    assert_eq!(exported.lines().count(), 1 + 2 + 29 + 1, "{exported}");
    assert!(!exported.contains("amy") && exported.contains("p-"), "{exported}");
    // This interval cuts through some of the reservations.
    let narrow = v1::ReportScope { interval: Some(ages.slot(-50 * 24 + 3, 31)), ..scope.clone() };
    let cut = reports(&admin, &narrow).await;
    assert_eq!(ages.metric("carrel_claims_let_go"), 0, "they are held for ninety days");

    // Without Postgres the nodes compute the reports, with the same result.
    ages.go_to(199, false);
    let admin = ages.admin().await;
    // The nodes do not keep waiting list entries that have ended.
    let without_waits =
        |lines: &[String]| -> Vec<String> { lines.iter().filter(|line| !line.starts_with("waits")).cloned().collect() };
    assert_eq!(reports(&admin, &narrow).await, without_waits(&cut));
    assert_eq!(reports(&admin, &scope).await, without_waits(&from_record));
    assert_eq!(export(&admin, &scope).await, exported, "pseudonyms and lines are the same");
    let held = ages.metric("carrel_claims_held");
    let backup = ages.back_up().await;

    // All of them are archived now.
    ages.go_to(0, true);
    ages.until("let go", || ages.metric("carrel_claims_let_go") == held);
    let proof = ages.verify();
    let archived = |proof: &Value| proof["tables"][4]["archivedRows"].as_str().and_then(|rows| rows.parse().ok());
    assert_eq!(archived(&proof), Some(held), "{proof}");
    let told = "SELECT sum((details->>'claims_let_go')::bigint), bool_and(actor = 'SYSTEM' AND reason = 'LET_GO') \
         FROM audit WHERE subject = 'HISTORY'";
    assert_eq!(ages.psql(told), format!("{held}|t"));
    // The key was created for the first export, by the user who requested it.
    assert_eq!(ages.psql("SELECT actor, reason FROM audit WHERE subject = 'PSEUDONYM_KEY'"), "USER|SET_PSEUDONYM_KEY");
    let rows = ages.psql("SELECT count(*), md5(string_agg(c::text, ',' ORDER BY id)) FROM claims c");
    assert_eq!(ages.projection(&["rebuild"]).json()["proof"]["equal"], true);
    assert_eq!(ages.psql("SELECT count(*), md5(string_agg(c::text, ',' ORDER BY id)) FROM claims c"), rows);
    ages.demo()
        .carrel("nobody", &["cluster", "snapshot", "--admin", ages.demo().ready["admin"][0].as_str().expect("a port")])
        .ok();
    ages.go_to(0, true);
    assert_eq!(ages.metric("carrel_claims_let_go"), held, "as a snapshot has it");
    ages.verify();

    let admin = ages.admin().await;
    assert_eq!(reports(&admin, &scope).await, from_record);
    for who in ["amy", "ben"] {
        ages.demo().login(0, who, PASSWORD).ok();
    }
    let demo = ages.demo();
    let shown = demo.carrel("amy", &["reservation", "show", &came]).json();
    assert_eq!(shown["reservation"]["state"], "COMPLETED");
    assert_eq!(demo.carrel("ben", &["reservation", "show", &came]).refused().0, "NOT_PERMITTED");
    let history = demo.carrel("amy", &["history"]).json();
    assert_eq!(history["reservations"].as_array().map(Vec::len), Some(1 + 14 + 1), "{history}");
    let one = demo.carrel("amy", &["history", "--last", "1"]).json();
    assert_eq!(one["reservations"].as_array().map(Vec::len), Some(1));
    let everything = demo.carrel("amy", &["my-data"]).json();
    assert!(everything.to_string().contains(&came), "{everything}");

    // While Postgres is stopped, booking continues, and readers are told what is missing.
    let seats = demo.free_seats();
    ages.postgres.stop().await;
    let demo = ages.demo();
    for words in [vec!["reservation", "show", came.as_str()], vec!["history"], vec!["my-data"]] {
        let began = Instant::now();
        assert_eq!(demo.carrel("amy", &words).refused().0, "HISTORY_UNAVAILABLE", "{words:?}");
        assert!(began.elapsed() < Duration::from_secs(10), "{words:?} took {:?}", began.elapsed());
    }
    demo.login(0, "admin", &demo.password_of("admin")).ok();
    let (reason, error) = demo.carrel("admin", &["report", "utilization"]).refused();
    assert_eq!((reason.as_str(), &error["code"]), ("HISTORY_UNAVAILABLE", &Value::from("UNAVAILABLE")), "{error}");
    let (from, to) = crate::stage::slot(60, 30);
    demo.carrel("amy", &["reserve", &seats[0], "--from", &from, "--to", &to]).ok();
    let listed = demo.carrel("amy", &["reservations"]).json();
    assert_eq!(listed["reservations"].as_array().map(Vec::len), Some(1), "what the cluster holds: {listed}");
    ages.postgres.run().await.expect("Postgres starts again");
    ages.verify();
    let table = ages.demo().carrel("admin", &["report", "no-shows", "--csv", "--by", "branch"]).ok().stdout();
    assert!(table.starts_with("group,due,no_shows,released,cancelled"), "{table}");

    // An old backup of the database has the archived rows, too, because they had ended long before.
    ages.restore(&backup).await;
    assert_eq!(archived(&ages.verify()), Some(held), "nothing is lost that only Postgres had");
    assert_eq!(ages.psql("SELECT count(*) FROM history_gaps WHERE reason = 'MISSED'"), "1");

    // A database without the archived rows is not used, unless an administrator allows it.
    ages.psql("TRUNCATE claims, projection_cursor");
    let trouble = || ages.projection(&["status"]).json()["trouble"].as_str().unwrap_or_default().to_owned();
    ages.until("halted", || trouble().contains("no longer holds them"));
    let rebuilt = ages.projection(&["rebuild", "--adopt"]).json();
    assert_eq!(rebuilt["proof"]["equal"], true, "{rebuilt}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 3)]
async fn pages_of_a_merged_account_skip_no_archived_reservation() {
    let mut ages = Ages::begin(95).await;
    for who in ["amy", "ben"] {
        ages.demo().register(0, who).ok();
    }
    let (admin, seats) = (ages.admin().await, ages.demo().free_seats());
    // The oldest reservation ends last, so it stays in the state while the others are archived.
    let mut names = vec![reserve(&admin, wish(&seats[0], ages.slot(48, 1), Some("amy"))).await];
    for hour in 1..4 {
        names.insert(0, reserve(&admin, wish(&seats[0], ages.slot(hour, 1), Some("ben"))).await);
        cancel(&admin, &names[0]).await;
    }
    ages.verify();
    ages.go_to(0, true);
    ages.until("archived", || ages.metric("carrel_claims_let_go") == 3);
    let (name, target) = ("users/ben".to_owned(), "users/amy".to_owned());
    let merge = v1::MergeUsersRequest { name, target, ..Default::default() };
    ages.admin().await.merge_users(merge).await.expect("an admin may");
    ages.verify();
    let amy = ages.person("amy", PASSWORD).await;
    for page_size in [1, 3, 10] {
        let (mut listed, mut request) = (Vec::new(), v1::ListReservationsRequest { page_size, ..Default::default() });
        while listed.is_empty() || !request.page_token.is_empty() {
            let page = amy.list_reservations(request.clone()).await.expect("a page");
            listed.extend(page.reservations.into_iter().map(|reservation| reservation.name));
            request.page_token = page.next_page_token;
        }
        assert_eq!(listed, names, "pages of {page_size}");
    }
}
