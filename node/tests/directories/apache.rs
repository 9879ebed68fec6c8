//! Apache as the proxy in front of the nodes, with the configuration from the guide for administrators.

use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carrel_domain::account::PasswordHash;
use carrel_domain::public_access::Rates;
use carrel_domain::request::{Action, Caller, Request};
use carrel_domain::settings::{InstitutionSettings, ProviderKind};
use carrel_domain::text::{PageAddress, UserName};
use carrel_proto::v1;
use prost::Message;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpSocket;
use tokio::task::JoinSet;

use crate::desk::{GENEROUS, House, PASSWORD, Surroundings};
use crate::directory::{provider, with_account};
use crate::server::{Server, free_port, is_installed};

const PROGRAM: &str = "/usr/sbin/apache2";
const SECRET: &str = "only Apache knows this";
/// Log-ins at the same time. One node checks about forty passwords a second.
const AT_ONCE: usize = 16;

struct Apache {
    _server: Server,
    _dir: TempDir,
    port: u16,
}

impl Apache {
    /// Starts Apache with the first configuration of the guide, in front of this node.
    fn start(node: SocketAddr) -> Self {
        let (dir, port) = (tempfile::tempdir().expect("a directory"), free_port());
        let at = |name: &str| dir.path().join(name).display().to_string();
        let people = Command::new("htpasswd").args(["-bc", &at("people"), "amy", "amy's secret"]).output();
        assert!(people.expect("htpasswd starts").status.success());
        let modules = ["mpm_event", "authn_core", "authn_file", "authz_core", "authz_user", "auth_basic", "headers"];
        let modules = modules.iter().chain(&["proxy", "proxy_http"]);
        let load = modules.map(|name| format!("LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n"));
        let configuration = format!(
            "ServerRoot {}\nPidFile {}\nErrorLog {}\nUser www-data\nGroup www-data\nListen 127.0.0.1:{port}\n{}{}",
            dir.path().display(),
            at("pid"),
            at("error.log"),
            load.collect::<String>(),
            site(node, port, &at("people")),
        );
        fs::write(dir.path().join("apache2.conf"), configuration).expect("a file");
        open_to_all(dir.path());
        let mut command = Command::new(PROGRAM);
        command.args(["-D", "FOREGROUND", "-f", &at("apache2.conf")]);
        Self { _server: Server::start(&mut command, port), _dir: dir, port }
    }

    fn address(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, self.port).into()
    }
}

/// Lets the processes of Apache read the file with the people.
fn open_to_all(dir: &Path) {
    use std::os::unix::fs::PermissionsExt;
    fs::set_permissions(dir, fs::Permissions::from_mode(0o755)).expect("the directory is ours");
}

/// Returns the site from the guide, with the addresses of this test and without TLS.
fn site(node: SocketAddr, port: u16, people: &str) -> String {
    let guide = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/directories.md");
    let guide = fs::read_to_string(guide).expect("the guide is there");
    let site =
        guide.split("```apache\n").nth(1).and_then(|rest| rest.split("```").next()).expect("a site in the guide");
    let mut site: String =
        site.lines().filter(|line| !line.trim().starts_with("SSL")).map(|l| format!("{l}\n")).collect();
    for (theirs, ours) in [
        ("*:443", format!("*:{port}")),
        ("carrel.example.org:7400", node.to_string()),
        ("/etc/apache2/people", people.to_owned()),
        ("SECRET", SECRET.to_owned()),
    ] {
        assert!(site.contains(theirs), "the guide has no {theirs}");
        site = site.replace(theirs, &ours);
    }
    site
}

/// Sends one request from this address over HTTP/1.1, and returns the whole answer.
async fn send(from: Ipv4Addr, to: SocketAddr, head: &str, body: &[u8]) -> String {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind((from, 0).into()).expect("every address of 127.0.0.0/8 is this machine");
    let mut connection = socket.connect(to).await.expect("a connection");
    let length = body.len();
    let head = format!("{head}\r\nhost: seats.example.org\r\nconnection: close\r\ncontent-length: {length}\r\n\r\n");
    connection.write_all(&[head.as_bytes(), body].concat()).await.expect("sent");
    let mut answer = Vec::new();
    connection.read_to_end(&mut answer).await.expect("an answer");
    String::from_utf8_lossy(&answer).into_owned()
}

/// Calls a method as the web page does.
async fn call(from: Ipv4Addr, to: SocketAddr, method: &str, headers: &str, message: impl Message) -> String {
    let message = message.encode_to_vec();
    let frame = [&[0], (message.len() as u32).to_be_bytes().as_slice(), &message].concat();
    let head = format!(
        "POST /carrel.v1.AuthService/{method} HTTP/1.1\r\ncontent-type: application/grpc-web+proto\r\nx-grpc-web: 1{headers}"
    );
    send(from, to, &head, &frame).await
}

fn is_installed_here() -> bool {
    is_installed(Path::new(PROGRAM), "Apache")
}

/// Returns the address of a person's computer.
fn computer(number: usize) -> Ipv4Addr {
    Ipv4Addr::new(127, 1, (number / 250) as u8, (number % 250) as u8 + 1)
}

#[tokio::test(flavor = "multi_thread")]
async fn five_hundred_people_behind_one_proxy_log_in_within_a_minute() {
    if !is_installed_here() {
        return;
    }
    // A class registers at the beginning of the term. Without the proxy's word, the sixth would be refused.
    let rates = Rates { log_ins_per_second: 1, ..GENEROUS };
    let log_ins = async |proxies: &[&str], people: usize| {
        let surroundings =
            Surroundings { proxies: proxies.iter().map(ToString::to_string).collect(), ..Default::default() };
        let house = House::among(surroundings, rates).await;
        let password = cheap_hash();
        for number in 0..people {
            let name = UserName::new(&format!("student-{number}")).expect("a name");
            let action = Action::Register { name, password: password.clone() };
            house.desk.commit(&Request { caller: Caller::Anonymous, retry: None, action });
        }
        let apache = Arc::new(Apache::start(house.address));
        let (mut under_way, mut refused) = (JoinSet::new(), 0);
        for number in 0..people {
            if under_way.len() == AT_ONCE {
                refused += under_way.join_next().await.expect("one is under way").expect("no panic");
            }
            let apache = apache.clone();
            under_way.spawn(async move {
                let request = v1::LoginRequest { user_id: format!("student-{number}"), password: PASSWORD.to_owned() };
                let answer = call(computer(number), apache.address(), "Login", "", request).await;
                usize::from(!answer.contains("grpc-status:0"))
            });
        }
        refused + under_way.join_all().await.into_iter().sum::<usize>()
    };
    let started = Instant::now();
    assert_eq!(log_ins(&["127.0.0.1"], 500).await, 0, "nobody is refused");
    assert!(started.elapsed() < Duration::from_secs(60), "{:?}", started.elapsed());
    assert!(log_ins(&[], 50).await > 0, "a proxy that is not named counts as one person");
}

/// Returns a hash of the password that costs little, so that the test measures the limits and not the hashing.
fn cheap_hash() -> PasswordHash {
    use argon2::password_hash::PasswordHasher;
    let params = argon2::Params::new(8, 1, 1, None).expect("allowed parameters");
    let argon2 = argon2::Argon2::new(argon2::Algorithm::Argon2id, argon2::Version::V0x13, params);
    let hash = argon2.hash_password_with_salt(PASSWORD.as_bytes(), b"sixteen bytes ok").expect("a hash");
    PasswordHash(hash.to_string().into())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_whom_apache_has_verified_gets_a_session() {
    if !is_installed_here() {
        return;
    }
    let secrets = tempfile::tempdir().expect("a directory");
    fs::write(secrets.path().join("apache"), SECRET).expect("a file");
    let (proxies, secrets_dir) = (vec!["127.0.0.1".to_owned()], Some(secrets.path().to_owned()));
    let house = House::among(Surroundings { proxies, secrets: secrets_dir }, GENEROUS).await;
    let campus = with_account(provider(ProviderKind::Proxy, "unused", &[]), "unused", "apache");
    let page_address = Some(PageAddress::new("https://seats.example.org").expect("an address"));
    let settings =
        Box::new(InstitutionSettings { providers: vec![campus], page_address, ..InstitutionSettings::default() });
    house.desk.commit(&Request::system(Action::ChangeSettings { settings, expected_revision: None }));
    let apache = Apache::start(house.address);
    let (home, ours) = (Ipv4Addr::new(127, 1, 0, 1), Ipv4Addr::LOCALHOST);

    let visit = "GET /sign-in/campus?to=/seats/main HTTP/1.1";
    let stranger = send(home, apache.address(), visit, b"").await;
    assert!(stranger.starts_with("HTTP/1.1 401"), "{stranger}");
    let basic = STANDARD.encode("amy:amy's secret");
    // Apache replaces every claim of the browser.
    let claims = "remote-user: admin\r\nremote-groups: staff\r\ncarrel-proxy-secret: guessed";
    let arrived =
        send(home, apache.address(), &format!("{visit}\r\nauthorization: Basic {basic}\r\n{claims}"), b"").await;
    assert!(arrived.starts_with("HTTP/1.1 303") && arrived.contains("location: /seats/main"), "{arrived}");
    let cookie = arrived.lines().find_map(|line| line.strip_prefix("set-cookie: ")).expect("a cookie");
    assert!(cookie.contains("HttpOnly; SameSite=Strict; Secure"), "{cookie}");
    let cookie = format!("\r\ncookie: {}", cookie.split(';').next().expect("a pair"));
    let session = call(home, apache.address(), "GetSession", &cookie, v1::GetSessionRequest::default()).await;
    assert!(session.contains("users/amy") && session.contains("grpc-status:0"), "{session}");

    // A stranger who knows the secret may not name a person, nor may a proxy that does not know it.
    let named = |secret: &str| format!("{visit}\r\nremote-user: admin\r\ncarrel-proxy-secret: {secret}");
    for (from, secret) in [(home, SECRET), (ours, "guessed"), (ours, "")] {
        let answer = send(from, house.address, &named(secret), b"").await;
        assert!(answer.starts_with("HTTP/1.1 403") && !answer.contains("set-cookie"), "{from} {secret}: {answer}");
    }
}
