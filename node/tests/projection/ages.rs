//! A library with Postgres in which days pass quickly.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carrel_node::demo::postgres::LocalPostgres;
use carrel_proto::client::Client;
use carrel_proto::v1;
use serde_json::Value;
use tempfile::TempDir;

use crate::shim::{self, Control};
use crate::stage::{Demo, free_port as free_ports};
use crate::world::{PATIENCE, copy_dir, free_port, proof};

pub const DAY_S: i64 = 86_400;

/// A cluster of one node, whose clock the test sets.
pub struct Ages {
    demo: Option<Demo>,
    pub postgres: LocalPostgres,
    clock: Control,
    library: PathBuf,
    url_file: PathBuf,
    port: u16,
    pub days_ago: i64,
    pub dir: TempDir,
}

impl Ages {
    pub async fn begin(days_ago: i64) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        // Postgres may run as somebody else.
        let passable = std::os::unix::fs::PermissionsExt::from_mode(0o711);
        std::fs::set_permissions(dir.path(), passable).expect("a directory of ours");
        let postgres = LocalPostgres::start(dir.path(), free_port(), &["fsync=off"]).await.expect("Postgres starts");
        let url_file = dir.path().join("url");
        std::fs::write(&url_file, postgres.url()).expect("a directory of ours");
        let library = shim::compile(dir.path());
        let clock = Control::new(dir.path().join("clock"));
        let mut ages = Self { demo: None, postgres, clock, library, url_file, port: free_ports(), days_ago, dir };
        ages.go_to(days_ago, true);
        ages
    }

    /// Restarts all processes with a clock that is `days_ago` days behind.
    pub fn go_to(&mut self, days_ago: i64, with_record: bool) {
        if let Some(demo) = self.demo.take() {
            demo.stop();
        }
        self.days_ago = days_ago;
        self.clock.shift_clock(-days_ago * DAY_S * 1_000_000);
        let url_file = self.url_file.to_str().expect("a path of ours");
        let record = ["--postgres-url-file", url_file];
        let args = [&["--replicas", "1"][..], if with_record { &record[..] } else { &[] }].concat();
        let shim = [("LD_PRELOAD", self.library.as_path()), ("CARREL_CHAOS_CONTROL", &self.clock.path)];
        self.demo = Some(Demo::start_in(&shim, &self.dir.path().join("demo"), self.port, &args));
    }

    pub fn demo(&self) -> &Demo {
        self.demo.as_ref().expect("it runs")
    }

    /// Returns an interval relative to the current half hour.
    pub fn slot(&self, hours: i64, half_hours: i64) -> v1::Interval {
        let now = jiff::Timestamp::now().as_second() - self.days_ago * DAY_S;
        let start = now - now.rem_euclid(1_800) + hours * 3_600;
        let at = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        v1::Interval { start_time: at(start), end_time: at(start + half_hours * 1_800) }
    }

    pub async fn person(&self, name: &str, password: &str) -> Client {
        let (user_id, password) = (name.to_owned(), password.to_owned());
        let response = self.demo().client().login(v1::LoginRequest { user_id, password }).await;
        let token = response.expect("a log-in").session_token;
        self.demo().client().with_session(&token).expect("a token is text")
    }

    pub async fn admin(&self) -> Client {
        self.person("admin", &self.demo().password_of("admin")).await
    }

    /// Copies all data of Postgres while it is stopped.
    pub async fn back_up(&mut self) -> PathBuf {
        let copy = self.dir.path().join("backup");
        self.postgres.stop().await;
        copy_dir(self.postgres.data(), &copy);
        self.postgres.run().await.expect("Postgres starts again");
        copy
    }

    pub async fn restore(&mut self, copy: &Path) {
        self.postgres.stop().await;
        std::fs::remove_dir_all(self.postgres.data()).expect("a directory of ours");
        copy_dir(copy, self.postgres.data());
        self.postgres.run().await.expect("Postgres starts again");
    }

    pub fn psql(&self, sql: &str) -> String {
        let ran = std::process::Command::new("psql").arg(self.postgres.url()).args(["-Atqc", sql]).output();
        let ran = ran.expect("psql comes with Postgres");
        assert!(ran.status.success(), "{sql}: {}", String::from_utf8_lossy(&ran.stderr));
        String::from_utf8_lossy(&ran.stdout).trim().to_owned()
    }

    pub fn projection(&self, words: &[&str]) -> crate::stage::Ran {
        let admin = self.demo().ready["admin"][0].as_str().expect("an admin port").to_owned();
        self.demo().carrel("nobody", &[&["projection"], words, &["--admin", &admin]].concat())
    }

    pub fn verify(&self) -> Value {
        proof(|| self.projection(&["verify"]))
    }

    pub fn metric(&self, name: &str) -> u64 {
        let url = self.demo().ready["metrics"][0].as_str().expect("a metrics port").to_owned();
        let text = crate::world::fetch(&url).unwrap_or_default();
        let line = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        line.and_then(|value| value.parse().ok()).unwrap_or_default()
    }

    pub fn until(&self, what: &str, mut is_so: impl FnMut() -> bool) {
        let begun = Instant::now();
        while !is_so() {
            // Nodes check every minute what can be archived. Changes that are not acknowledged yet have to wait for
            // the next time.
            assert!(begun.elapsed() < 2 * PATIENCE, "not {what}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }
}

pub fn wish(seat: &str, interval: v1::Interval, person: Option<&str>) -> v1::Wish {
    v1::Wish {
        target: Some(v1::wish::Target::Seat(seat.to_owned())),
        interval: Some(interval),
        on_behalf_of: person.map(|person| format!("users/{person}")).unwrap_or_default(),
        reason: person.map(|_| "a test".to_owned()).unwrap_or_default(),
        exempt: person.is_some(),
        ..Default::default()
    }
}

pub async fn reserve(client: &Client, wish: v1::Wish) -> String {
    let request = v1::CreateReservationRequest {
        request_id: carrel_proto::client::new_request_id(),
        wish: Some(wish),
        ..Default::default()
    };
    client.create_reservation(request).await.expect("a free seat").reservation.expect("it is there").name
}

pub async fn cancel(client: &Client, name: &str) {
    let (request_id, name) = (carrel_proto::client::new_request_id(), name.to_owned());
    let request = v1::CancelReservationRequest { request_id, name, reason: "a test".to_owned() };
    client.cancel_reservation(request).await.expect("it is live");
}

/// Returns all reports, without their source.
pub async fn reports(client: &Client, scope: &v1::ReportScope) -> Vec<String> {
    let mut found = Vec::new();
    let scope = Some(scope.clone());
    for grouping in 0..4 {
        let said = client.get_utilization(v1::GetUtilizationRequest { scope: scope.clone(), grouping }).await;
        found.extend(said.expect("a report").lines.iter().map(|line| format!("utilization {line:?}")));
        let said = client.get_no_shows(v1::GetNoShowsRequest { scope: scope.clone(), grouping }).await;
        found.extend(said.expect("a report").lines.iter().map(|line| format!("no-shows {line:?}")));
        let said = client.get_waits(v1::GetWaitsRequest { scope: scope.clone(), grouping }).await;
        found.extend(said.expect("a report").lines.iter().map(|line| format!("waits {line:?}")));
        if grouping < 3 {
            let said = client.get_peaks(v1::GetPeaksRequest { scope: scope.clone(), grouping }).await;
            found.extend(said.expect("a report").lines.iter().map(|line| format!("peaks {line:?}")));
        }
    }
    found
}
