//! Connection to a webhook or a push service: looks up its address, checks it, connects and sends, each with a time
//! limit. Only the beginning of the answer is read, and redirects are not followed.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use http::header::{HOST, RETRY_AFTER, USER_AGENT};
use http::uri::Scheme;
use http::{Method, Request, Uri};
use http_body_util::{BodyExt, Full, Limited};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use thiserror::Error;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::notifications::networks::Networks;
use carrel_tls::ExternalTlsClient;

/// Time limit for the lookup, the connection and the TLS handshake.
const CONNECT_LIMIT: Duration = Duration::from_secs(10);
/// Time limit from the request to the end of the answer.
const ANSWER_LIMIT: Duration = Duration::from_secs(15);
/// Bytes of an answer that are read. After a longer answer the connection is closed.
const ANSWER_BYTES_MAX: usize = 16 << 10;

#[derive(Debug, Error)]
pub(super) enum DeliveryError {
    #[error("the receiver's URL is not valid")]
    Address,
    #[error("the receiver's address is not in an allowed network (--webhook-networks)")]
    NotAllowed,
    #[error("cannot connect to the receiver")]
    Connect(#[source] io::Error),
    #[error("the connection was lost")]
    Broken(#[from] hyper::Error),
    #[error("the receiver did not answer in time")]
    TooSlow,
    #[error("the receiver answered {status}")]
    Refused { status: u16, retry_after: Option<Duration> },
}

/// A request to a receiver.
#[derive(Debug)]
pub(super) struct Posting {
    pub headers: Vec<(&'static str, String)>,
    pub body: Bytes,
}

/// Connects to receivers. Cheap to clone.
#[derive(Clone, Debug)]
pub(super) struct ReceiverClient {
    networks: Networks,
    outside: ExternalTlsClient,
}

impl ReceiverClient {
    pub fn new(networks: Networks, outside: ExternalTlsClient) -> Self {
        Self { networks, outside }
    }

    async fn connect(&self, url: &Uri) -> Result<OpenConnection, DeliveryError> {
        let host = url.host().ok_or(DeliveryError::Address)?.trim_start_matches('[').trim_end_matches(']');
        let is_secure = url.scheme() == Some(&Scheme::HTTPS);
        let port = url.port_u16().unwrap_or(if is_secure { 443 } else { 80 });
        let found: Vec<_> = lookup_host((host, port)).await.map_err(DeliveryError::Connect)?.collect();
        let mut trouble = DeliveryError::NotAllowed;
        // The connection goes to the address that was checked. The name is not looked up again.
        for address in found.into_iter().filter(|address| self.networks.allow(address.ip())) {
            let connected = TcpStream::connect(address).await;
            let stream = match connected {
                Ok(stream) => stream,
                Err(error) => {
                    trouble = DeliveryError::Connect(error);
                    continue;
                }
            };
            return if is_secure {
                OpenConnection::over(self.outside.shake_hands(host, stream).await.map_err(DeliveryError::Connect)?)
                    .await
            } else {
                OpenConnection::over(stream).await
            };
        }
        Err(trouble)
    }
}

#[derive(Debug)]
struct OpenConnection {
    sender: SendRequest<Full<Bytes>>,
    driver: JoinHandle<()>,
}

impl OpenConnection {
    async fn over(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static) -> Result<Self, DeliveryError> {
        let (sender, connection) = handshake(TokioIo::new(stream)).await?;
        // Errors of the connection also reach the sender, so they are ignored here.
        let driver = tokio::spawn(async { drop(connection.await) });
        Ok(Self { sender, driver })
    }
}

impl Drop for OpenConnection {
    fn drop(&mut self) {
        self.driver.abort();
    }
}

/// The connection to one receiver, reused for the next request.
#[derive(Debug, Default)]
pub(super) struct ReceiverConnection {
    open: Option<OpenConnection>,
}

impl ReceiverConnection {
    pub async fn post(&mut self, caller: &ReceiverClient, url: &str, posting: &Posting) -> Result<(), DeliveryError> {
        let url: Uri = url.parse().map_err(|_| DeliveryError::Address)?;
        if let Some(open) = self.open.take().filter(|open| !open.sender.is_closed()) {
            // A reused connection may have just been closed. That is no failure of the receiver, so a new one is
            // opened.
            match self.ask(open, &url, posting).await {
                Err(DeliveryError::Broken(_)) => {}
                answered => return answered,
            }
        }
        let connecting = timeout(CONNECT_LIMIT, caller.connect(&url)).await;
        let open = connecting.map_err(|_| DeliveryError::TooSlow)??;
        self.ask(open, &url, posting).await
    }

    async fn ask(&mut self, mut open: OpenConnection, url: &Uri, posting: &Posting) -> Result<(), DeliveryError> {
        let authority = url.authority().ok_or(DeliveryError::Address)?.as_str();
        let path = url.path_and_query().map_or("/", |path| path.as_str());
        let request = posting
            .headers
            .iter()
            .fold(Request::builder(), |request, (name, value)| request.header(*name, value))
            .method(Method::POST)
            .uri(path)
            .header(HOST, authority)
            .header(USER_AGENT, concat!("carrel/", env!("CARGO_PKG_VERSION")))
            .body(Full::new(posting.body.clone()))
            .map_err(|_| DeliveryError::Address)?;
        let asking = async {
            open.sender.ready().await?;
            let answer = open.sender.send_request(request).await?;
            let status = answer.status();
            let retry_after = answer.headers().get(RETRY_AFTER).and_then(|value| wait_of(value.to_str().ok()?));
            let is_read = Limited::new(answer.into_body(), ANSWER_BYTES_MAX).collect().await.is_ok();
            Ok::<_, DeliveryError>((status, retry_after, is_read))
        };
        let (status, retry_after, is_read) =
            timeout(ANSWER_LIMIT, asking).await.map_err(|_| DeliveryError::TooSlow)??;
        if is_read {
            self.open = Some(open);
        }
        if status.is_success() { Ok(()) } else { Err(DeliveryError::Refused { status: status.as_u16(), retry_after }) }
    }
}

/// Reads the header Retry-After, which has seconds or a date.
fn wait_of(text: &str) -> Option<Duration> {
    let until_date =
        || jiff::Timestamp::now().duration_until(jiff::fmt::rfc2822::parse(text).ok()?.timestamp()).try_into().ok();
    text.parse().ok().map(Duration::from_secs).or_else(until_date)
}
