//! Web push (RFC 8030): sends urgent notices to browsers, encrypted for each of them. Offers go first.
//!
//! The log records no progress. A new leader repeats the last moments, and a browser shows each notice once.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use carrel_domain::dispatch::{DispatchChange, DispatchKey, PushDevice};
use carrel_domain::id::{Position, UserId};
use carrel_domain::query::{ItemSubject, ItemView};
use carrel_domain::request::Action;
use carrel_domain::state::State;
use carrel_domain::time::MINUTE_US;
use carrel_proto::v1;
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use http::Uri;
use p256::ecdsa::signature::Signer;
use p256::ecdsa::{Signature, SigningKey};
use serde_json::json;
use sha2::{Digest, Sha256};
use tokio::time::sleep;

use crate::convert::invalid::Invalid;
use crate::notifications::receiver::{DeliveryError, Posting, ReceiverClient, ReceiverConnection};
use crate::notifications::wording::Phrasebook;
use crate::notifications::{Channel, DeliveryResult, Notifier};

const AT_ONCE: usize = 64;
/// Limit of messages that wait. Beyond it, the newest ones are dropped, and offers last.
const WAITING_MAX: usize = 50_000;
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// Age up to which a new leader sends a notice.
const REPEATED_US: i64 = 2 * MINUTE_US;
/// Seconds for which a push service keeps a message for a phone that is off.
const KEPT_SECONDS: u32 = 30 * 60;
/// Pauses before the attempts, in seconds.
const ATTEMPTS: [u64; 3] = [0, 1, 5];
const ENDPOINT_BYTES_MAX: usize = 1024;

struct PushMessage {
    user: UserId,
    device: PushDevice,
    /// JSON for the service worker.
    text: String,
}

/// Sends push messages until the future is dropped.
pub(super) async fn run(outward: &Notifier, client: &ReceiverClient) {
    let (mut seen, mut waiting, mut under_way) = (0, VecDeque::new(), FuturesUnordered::new());
    loop {
        seen = collect(&outward.replica.view(), seen, &mut waiting);
        while under_way.len() < AT_ONCE
            && let Some(message) = waiting.pop_front()
        {
            under_way.push(send(outward, client, message));
        }
        tokio::select! {
            Some(result) = under_way.next() => outward.count(Channel::Push, result),
            () = sleep(LOOK_EVERY) => {}
        }
    }
}

/// Adds the messages for notices after the entry `seen`. Returns the index up to which it has looked.
fn collect(view: &State, seen: u64, waiting: &mut VecDeque<PushMessage>) -> u64 {
    let people: BTreeSet<UserId> =
        view.told_after(seen).flatten().filter(|user| !view.devices_of(*user).is_empty()).collect();
    for user in people {
        let items = view.inbox(user, Position::end_of(seen).max(view.read_up_to(user)), usize::MAX).items;
        for item in items.iter().filter(|item| is_urgent(&item.subject) && view.up_since(REPEATED_US) < item.at) {
            for device in view.devices_of(user) {
                let message = PushMessage { user, device: device.clone(), text: text_of(view, user, item) };
                match item.subject {
                    ItemSubject::OfferMade { .. } => waiting.push_front(message),
                    _ => waiting.push_back(message),
                }
            }
        }
    }
    waiting.truncate(WAITING_MAX);
    view.at().index
}

/// Returns whether a person who misses the notice may lose a seat, or come for nothing.
fn is_urgent(subject: &ItemSubject) -> bool {
    use ItemSubject::{BookedForYou, CancelledByStaff, Displaced, Moved, OfferMade, Reminder, SeatReported};
    matches!(
        subject,
        OfferMade { .. }
            | Reminder { .. }
            | SeatReported { .. }
            | BookedForYou { .. }
            | Moved { .. }
            | Displaced { .. }
            | CancelledByStaff { .. }
    )
}

fn text_of(view: &State, user: UserId, item: &ItemView) -> String {
    let notice = Phrasebook::of(view, user).item(view, user, item);
    let tag = format!("{}-{}", item.position.index, item.position.ordinal);
    json!({ "title": notice.title, "body": notice.fact_lines(), "path": notice.path, "tag": tag }).to_string()
}

async fn send(outward: &Notifier, client: &ReceiverClient, message: PushMessage) -> DeliveryResult {
    let Some(posting) = encrypted(&outward.replica.view(), &message) else { return DeliveryResult::GivenUp };
    let (user, endpoint) = (message.user, message.device.endpoint);
    for pause in ATTEMPTS {
        sleep(Duration::from_secs(pause)).await;
        match ReceiverConnection::default().post(client, &endpoint, &posting).await {
            Ok(()) => return DeliveryResult::Sent,
            Err(DeliveryError::NotAllowed) => return DeliveryResult::GivenUp,
            Err(DeliveryError::Refused { status: 404 | 410, .. }) => {
                outward.record(Action::ChangeDispatch { change: DispatchChange::DeviceGone { user, endpoint } }).await;
                return DeliveryResult::GivenUp;
            }
            Err(error) => tracing::debug!(user = user.0, %error, "a push message was not accepted"),
        }
    }
    DeliveryResult::Failed
}

/// Encrypts a message (RFC 8291), and signs it in the name of the library (RFC 8292).
fn encrypted(view: &State, PushMessage { device, text, .. }: &PushMessage) -> Option<Posting> {
    let (key, url) = (view.dispatch_key()?, device.endpoint.parse::<Uri>().ok()?);
    let claims = json!({
        "aud": format!("{}://{}", url.scheme()?, url.authority()?),
        "exp": jiff::Timestamp::now().as_second() + 12 * 60 * 60,
        // Apple refuses a token without a contact.
        "sub": view.settings().page_address.as_ref().map_or("https://carrel.dev", |page| page.as_str()),
    });
    let parts = [json!({ "typ": "JWT", "alg": "ES256" }), claims];
    let signed = parts.map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    let signature: Signature = signing_key(key).sign(signed.as_bytes());
    let [signature, public] = [signature.to_vec(), public_key(key)].map(|bytes| URL_SAFE_NO_PAD.encode(bytes));
    let reader = p256::PublicKey::from_sec1_bytes(&device.public_key).ok()?;
    let body = web_push_native::encrypt(text.clone().into_bytes(), &reader, &device.secret.into()).ok()?;
    let headers = vec![
        ("authorization", format!("vapid t={signed}.{signature}, k={public}")),
        ("content-encoding", "aes128gcm".to_owned()),
        ("content-type", "application/octet-stream".to_owned()),
        ("ttl", KEPT_SECONDS.to_string()),
        ("urgency", "high".to_owned()),
    ];
    Some(Posting { headers, body: body.into() })
}

fn signing_key(key: DispatchKey) -> SigningKey {
    // One hash in four billion is no key of the curve.
    let mut hashes = std::iter::successors(Some(Sha256::digest(key.0)), |hash| Some(Sha256::digest(hash)));
    hashes.find_map(|hash| SigningKey::from_slice(&hash).ok()).expect("the hashes never end")
}

/// Returns the key with which browsers subscribe, as an uncompressed point.
#[must_use]
pub fn public_key(key: DispatchKey) -> Vec<u8> {
    signing_key(key).verifying_key().to_encoded_point(false).as_bytes().to_vec()
}

pub(crate) fn device(request: &v1::AddPushDeviceRequest) -> Result<PushDevice, Invalid> {
    let endpoint = endpoint(&request.endpoint)?;
    p256::PublicKey::from_sec1_bytes(&request.public_key)
        .map_err(|_| Invalid::field("public_key", "it is no P-256 key"))?;
    let secret = request.auth[..].try_into().map_err(|_| Invalid::field("auth", "it must have 16 bytes"))?;
    Ok(PushDevice { endpoint, public_key: request.public_key[..].into(), secret })
}

pub(crate) fn endpoint(text: &str) -> Result<Arc<str>, Invalid> {
    let is_valid = text.len() <= ENDPOINT_BYTES_MAX && text.starts_with("https://") && text.parse::<Uri>().is_ok();
    is_valid
        .then(|| text.into())
        .ok_or_else(|| Invalid::field("endpoint", "it must be an https URL of at most 1,024 bytes"))
}
