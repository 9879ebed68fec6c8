//! A library for tests: a state behind a lock, a clock that the test sets, and users who call the real port.

use std::fmt::Debug;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use carrel_domain::account::PasswordHash;
use carrel_domain::public_access::{PublicAccess, Rates};
use carrel_domain::reply::Answer;
use carrel_domain::request::{Action, At, Request};
use carrel_domain::state::State;
use carrel_domain::text::UserName;
use carrel_domain::time::{DAY_US, Date, MINUTE_US, Timestamp};
use carrel_domain::upgrade::RulesVersion;
use carrel_node::connections::bounded;
use carrel_node::convert;
use carrel_node::directory::DirectoryClient;
use carrel_node::grpc::rate_limit::RateLimiter;
use carrel_node::grpc::request_metrics::RequestMetrics;
use carrel_node::grpc::scopes::SessionUses;
use carrel_node::grpc::server::{self, ClientPort};
use carrel_node::grpc::service_context::ServiceContext;
use carrel_node::grpc::watch::StreamTimeouts;
use carrel_node::grpc::wrong_passwords::WrongPasswords;
use carrel_node::notifications::networks::Networks;
use carrel_node::page::{ClusterOverview, NodeOverview};
use carrel_node::passwords::Passwords;
use carrel_node::proxies::TrustedProxies;
use carrel_node::secrets::SecretFiles;
use carrel_node::sign_in::http_client::ProviderHttp;
use carrel_node::sign_in::provider::Providers;
use carrel_projection::opening_hours;
use carrel_proto::v1;
use carrel_proto::v1::auth_service_client::AuthServiceClient;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::{Freshness, LibraryView, ReadError, WriteError};
use carrel_replication::transport::Listener;
use carrel_tls::ExternalTlsClient;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::Status;
use tonic::transport::{Channel, Endpoint};
use tonic_types::StatusExt;

pub const PASSWORD: &str = "correct horse";
/// The site whose pages may call the service.
pub const PORTAL: &str = "https://portal.example.org";
/// Monday, 2027-01-11, 09:05 in Berlin.
const MORNING_US: i64 = 1_799_654_700_000_000;
const LINEAGE: u32 = 1;
/// Rate limits that no test reaches by accident.
pub const GENEROUS: Rates =
    Rates { requests_per_second: 1_000_000, log_ins_per_second: 1_000_000, letters_per_minute: 60_000_000 };

/// A single state that takes the place of a replica.
#[derive(Debug)]
pub struct Desk {
    inner: Mutex<Inner>,
    index: watch::Sender<u64>,
}

#[derive(Debug)]
struct Inner {
    state: State,
    now: Timestamp,
    trouble: Option<WriteError>,
    /// Time that the last writer was willing to wait.
    within: Option<Duration>,
}

impl Desk {
    fn new() -> Self {
        let inner = Inner { state: State::default(), now: Timestamp(MORNING_US), trouble: None, within: None };
        let desk = Self { inner: Mutex::new(inner), index: watch::Sender::new(0) };
        let draft = Box::new(convert::catalog::to_draft(&catalogue()).expect("a sound catalogue"));
        desk.commit(&Request::system(Action::ImportCatalog { draft, expected_revision: None }));
        desk
    }

    /// Does what a cluster does: applies the request, and keeps the calendar filled.
    pub fn commit(&self, request: &Request) -> Answer {
        let mut inner = self.inner();
        let answer = inner.apply(request);
        inner.fill_calendars();
        self.index.send_replace(inner.state.at().index);
        answer
    }

    /// Restores an earlier state.
    #[allow(dead_code, reason = "only fuzzing goes back")]
    pub fn put(&self, state: State) {
        self.index.send_replace(state.at().index);
        self.inner().state = state;
    }

    /// Lets time pass.
    pub fn pass_minutes(&self, minutes: i64) {
        let mut inner = self.inner();
        // The time passes in small steps, like a leader's ticks. A longer step would count as an outage and extend
        // deadlines.
        for _ in 0..minutes * 30 {
            inner.now = inner.now.plus_us(2_000_000);
            inner.apply(&Request::system(Action::Tick));
        }
        self.index.send_replace(inner.state.at().index);
    }

    /// Makes every write fail with this error, or work again.
    pub fn trouble(&self, trouble: Option<WriteError>) {
        self.inner().trouble = trouble;
    }

    /// Time that the last writer was willing to wait.
    pub fn within(&self) -> Option<Duration> {
        self.inner().within
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().expect("no test panics with the desk in its hands")
    }
}

impl Inner {
    fn apply(&mut self, request: &Request) -> Answer {
        let at = At { index: self.state.at().index + 1, time: self.now };
        self.state.apply(at, request).reply
    }

    fn fill_calendars(&mut self) {
        let today = Date((self.now.0 / DAY_US) as i32);
        let branches: Vec<_> =
            self.state.catalog().branches().map(|(id, branch)| (id, branch.hours_revision)).collect();
        for (branch, hours_revision) in branches {
            let missing = self.state.missing_days(branch, today);
            if let (Some(&first), Some(&last)) = (missing.first(), missing.last()) {
                let days = opening_hours::expand(self.state.catalog(), branch, first..=last).expect("a zone we know");
                self.apply(&Request::system(Action::FillCalendar { branch, hours_revision, days }));
            }
        }
    }
}

impl LibraryBackend for Desk {
    async fn write(&self, request: Request, within: Duration) -> Result<Answer, WriteError> {
        self.inner().within = Some(within);
        let trouble = self.inner().trouble.clone();
        match trouble {
            Some(trouble) => Err(trouble),
            None => Ok(self.commit(&request)),
        }
    }

    fn takes_writes(&self) -> Result<usize, WriteError> {
        match self.inner().trouble {
            Some(WriteError::Overloaded) => Err(WriteError::Overloaded),
            _ => Ok(2_048),
        }
    }

    async fn read(&self, freshness: Freshness) -> Result<LibraryView, ReadError> {
        match freshness {
            Freshness::Linearizable | Freshness::MaxStaleness(_) => Ok(self.view()),
            Freshness::AtLeast { lineage, index } if lineage == LINEAGE && index <= *self.index.borrow() => {
                Ok(self.view())
            }
            Freshness::AtLeast { .. } => Err(ReadError::ForeignToken),
        }
    }

    fn view(&self) -> LibraryView {
        Arc::new(self.inner().state.clone())
    }

    async fn view_after(&self, index: u64) -> LibraryView {
        let mut changes = self.index.subscribe();
        changes.wait_for(|&now| now > index).await.expect("the desk outlives its streams");
        self.view()
    }

    fn lineage(&self) -> u32 {
        LINEAGE
    }
}

// === The server around the state ===

/// The neighbours of a node that have a part in log-ins.
#[derive(Debug, Default)]
pub struct Surroundings {
    /// Addresses of trusted proxies.
    pub proxies: Vec<String>,
    /// Directory with the files that the settings name.
    pub secrets: Option<PathBuf>,
}

/// An open library whose clients connect through `channel`.
pub struct House {
    pub desk: Arc<Desk>,
    pub front: ServiceContext<Desk>,
    pub channel: Channel,
    pub address: std::net::SocketAddr,
    pub registry: prometheus::Registry,
    pub serving: watch::Sender<bool>,
}

impl House {
    pub async fn open() -> Self {
        Self::with(GENEROUS, StreamTimeouts::default()).await
    }

    pub async fn with(rates: Rates, patience: StreamTimeouts) -> Self {
        Self::furnished(rates, patience, false, Surroundings::default()).await
    }

    /// Creates a library behind proxies, or with directories on this machine.
    #[allow(dead_code, reason = "only stories about log-ins elsewhere have surroundings")]
    pub async fn among(surroundings: Surroundings, rates: Rates) -> Self {
        let house = Self::furnished(rates, StreamTimeouts::default(), false, surroundings).await;
        // Settings and log-ins elsewhere came with these rules.
        house.desk.commit(&Request::system(Action::FinishUpgrade { rules: RulesVersion::NEWEST }));
        house
    }

    /// Creates a library with this rule for who can create accounts.
    pub async fn with_closed_registration() -> Self {
        Self::furnished(GENEROUS, StreamTimeouts::default(), true, Surroundings::default()).await
    }

    async fn furnished(
        rates: Rates,
        patience: StreamTimeouts,
        is_registration_closed: bool,
        surroundings: Surroundings,
    ) -> Self {
        let desk = Arc::new(Desk::new());
        let passwords = Passwords::new().expect("hashes can be made");
        let password: PasswordHash = passwords.hash(PASSWORD.to_owned()).await.expect("a hash");
        let name = UserName::new("admin").expect("a name");
        desk.commit(&Request::system(Action::CreateFirstAdmin { name, password }));
        let fair_share = RateLimiter::new(move || rates);
        let draining = CancellationToken::new();
        let library = desk.clone();
        let proxies = TrustedProxies::new(&surroundings.proxies).expect("addresses");
        let secrets = SecretFiles::new(surroundings.secrets);
        let networks = Networks::new(&["127.0.0.0/8".to_owned()]).expect("a network");
        let outside = ExternalTlsClient::new().expect("TLS");
        let front = ServiceContext {
            library,
            passwords,
            flags: PublicAccess { allowed_origins: [PORTAL.to_owned()].into(), is_registration_closed, rates },
            sends_mail: true,
            fair_share,
            wrong_passwords: WrongPasswords::default(),
            providers: providers(),
            record: None,
            draining,
            directories: DirectoryClient::new(networks, secrets.clone(), outside),
            secrets,
            uses: SessionUses::default(),
        };
        let registry = prometheus::Registry::new();
        let metrics = RequestMetrics::new(&registry).expect("a fresh registry");
        let (serving, is_serving) = watch::channel(true);
        let node = NodeOverview { id: 1, endpoint: "http://<here>".to_owned(), role: "follower", is_reachable: true };
        let cluster = ClusterOverview { leader: Some(1), nodes: vec![node] };
        let router = ClientPort::with_patience(&front, patience).router(
            &front,
            metrics,
            is_serving,
            Arc::new(move || cluster.clone()),
        );
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let incoming = bounded(carrel_tls::incoming(Listener::new(listener), None), "clients", 100);
        tokio::spawn(server::serve(router, proxies, incoming, front.draining.clone()));
        let channel = Endpoint::from_shared(format!("http://{address}")).expect("an address").connect_lazy();
        Self { desk, front, channel, address, registry, serving }
    }

    pub async fn register(&self, name: &str) -> Result<v1::RegisterResponse, Status> {
        let request =
            v1::RegisterRequest { request_id: fresh_id(), user_id: name.to_owned(), password: PASSWORD.to_owned() };
        AuthServiceClient::new(self.channel.clone()).register(request).await.map(tonic::Response::into_inner)
    }

    pub async fn log_in(&self, name: &str, password: &str) -> Result<v1::LoginResponse, Status> {
        let request = v1::LoginRequest { user_id: name.to_owned(), password: password.to_owned() };
        AuthServiceClient::new(self.channel.clone()).login(request).await.map(tonic::Response::into_inner)
    }

    /// Registers a new user and logs in.
    pub async fn newcomer(&self, name: &str) -> Person {
        self.register(name).await.expect("a free name");
        self.person(name).await
    }

    /// Logs in an existing user.
    pub async fn person(&self, name: &str) -> Person {
        let login = self.log_in(name, PASSWORD).await.expect("the right password");
        Person { channel: self.channel.clone(), token: login.session_token }
    }
}

/// A user with a session.
#[derive(Clone)]
pub struct Person {
    pub channel: Channel,
    pub token: String,
}

impl Person {
    pub fn asks<M>(&self, message: M) -> tonic::Request<M> {
        let mut request = tonic::Request::new(message);
        let value = format!("Bearer {}", self.token).parse().expect("a header");
        request.metadata_mut().insert("authorization", value);
        request
    }
}

/// Makes one call as a user: `call!(amy, ReservationServiceClient, check_in, request)`.
macro_rules! call {
    ($person:expr, $client:ident, $method:ident, $request:expr) => {
        $client::new($person.channel.clone()).$method($person.asks($request)).await.map(tonic::Response::into_inner)
    };
}
pub(crate) use call;

pub fn fresh_id() -> String {
    uuid::Uuid::new_v4().to_string()
}

/// Returns a time of the test's day in Berlin.
pub fn at(hour: i64, minute: i64) -> Timestamp {
    Timestamp(MORNING_US - 5 * MINUTE_US).plus_us(((hour - 9) * 60 + minute) * MINUTE_US)
}

pub fn from_to(from: (i64, i64), to: (i64, i64)) -> Option<v1::Interval> {
    let timestamp = |(hour, minute)| Some(convert::time::to_timestamp(at(hour, minute)));
    Some(v1::Interval { start_time: timestamp(from), end_time: timestamp(to) })
}

pub fn reserve(seat: &str, from: (i64, i64), to: (i64, i64)) -> v1::CreateReservationRequest {
    v1::CreateReservationRequest {
        request_id: fresh_id(),
        seat: format!("branches/main/seats/{seat}"),
        interval: from_to(from, to),
        ..Default::default()
    }
}

/// Checks that the error has a sentence for people, and returns its reason code.
pub fn reason<T: Debug>(answer: Result<T, Status>) -> String {
    let status = answer.expect_err("a no");
    assert!(!status.message().is_empty());
    let info = status.get_details_error_info().expect("every no has its reason");
    assert_eq!(info.domain, "carrel.dev");
    info.reason
}

pub fn catalogue() -> v1::Catalog {
    let day = v1::DayHours {
        spans: vec![v1::day_hours::Span { open_minute: 8 * 60, close_minute: 20 * 60, ..Default::default() }],
    };
    let seat = |id: &str, amenities: &[&str], accessible, x| v1::area::Seat {
        id: id.to_owned(),
        label: id.to_uppercase(),
        amenities: amenities.iter().map(|&amenity| amenity.to_owned()).collect(),
        accessible,
        x,
        y: 1.0,
    };
    let area = |id: &str, name: &str, seats| v1::Area {
        id: id.to_owned(),
        display_name: name.to_owned(),
        seats,
        ..Default::default()
    };
    v1::Catalog {
        policies: vec![v1::Policy {
            id: "standard".to_owned(),
            grid_minutes: 30,
            min_minutes: 30,
            max_minutes: 240,
            window_days: 14,
            grace_minutes: 15,
            lead_minutes: 15,
            offer_minutes: 10,
            max_reservations: 3,
            max_minutes_per_day: 480,
            strikes_to_suspend: 3,
            strike_days: 30,
            suspension_days: 7,
            ..convert::policy::usual()
        }],
        branches: vec![v1::Branch {
            id: "main".to_owned(),
            display_name: "Main <Library>".to_owned(),
            time_zone: "Europe/Berlin".to_owned(),
            policy: "standard".to_owned(),
            hours: Some(v1::Hours { week: vec![day; 7], ..Default::default() }),
            areas: vec![
                area(
                    "reading-room",
                    "Reading Room",
                    vec![
                        seat("r-101", &["power"], false, 1.0),
                        seat("r-102", &["power", "monitor"], false, 2.0),
                        seat("r-103", &[], true, 3.0),
                    ],
                ),
                area("west-hall", "West Hall", vec![seat("h-1", &["power"], false, 1.0)]),
            ],
            ..Default::default()
        }],
    }
}

/// Identity providers would run on this machine; these tests have none.
fn providers() -> Providers {
    let here = Networks::new(&["127.0.0.0/8".to_owned()]).expect("a network");
    let outside = carrel_tls::ExternalTlsClient::new().expect("the system's certificates");
    Providers::new(ProviderHttp::new(here, outside), SecretFiles::default())
}
