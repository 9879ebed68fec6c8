//! Signed links with which a mail program turns off one kind of mail, without a log-in.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use carrel_domain::dispatch::{DispatchChange, MailTopic};
use carrel_domain::id::UserId;
use carrel_domain::mail::MailContent;
use carrel_domain::query::ItemSubject;
use carrel_domain::state::State;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use subtle::ConstantTimeEq;

/// Returns the link for a mail. Mails with a code have none.
pub(super) fn link(view: &State, user: UserId, content: &MailContent) -> Option<String> {
    let MailContent::Item(item) = content else { return None };
    let topic = match item.subject {
        ItemSubject::Message { .. } => MailTopic::Messages,
        ItemSubject::Announcement { .. } => MailTopic::Announcements,
        _ => MailTopic::Notices,
    };
    Some(format!("{}/unsubscribe/{}", view.settings().page_address.as_ref()?, token(view, user, topic)?))
}

/// Returns the change that a token stands for, or `None` if it is false or belongs to an earlier address.
pub fn verified(view: &State, shown: &str) -> Option<DispatchChange> {
    let user = UserId(shown.split_once('.')?.0.parse().ok()?);
    let fits =
        |topic: &MailTopic| token(view, user, *topic).is_some_and(|own| own.as_bytes().ct_eq(shown.as_bytes()).into());
    let topic = [MailTopic::Notices, MailTopic::Messages, MailTopic::Announcements].into_iter().find(fits)?;
    Some(DispatchChange::Unsubscribe(user, topic))
}

fn token(view: &State, user: UserId, topic: MailTopic) -> Option<String> {
    let address = &view.mail_of(user)?.delivery.as_ref()?.address;
    let mut mac = Hmac::<Sha256>::new_from_slice(&view.dispatch_key()?.0).ok()?;
    mac.update(format!("unsubscribe {} {} {address}", user.0, topic as u8).as_bytes());
    Some(format!("{}.{}", user.0, URL_SAFE_NO_PAD.encode(&mac.finalize().into_bytes()[..16])))
}
