//! Sends mail: finds the next mail for each user and delivers it to the mail server. If the server is unreachable,
//! everything is retried later. Only a mail to a wrong address is dropped. Other rejected mails wait, and the rest are
//! sent first.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use carrel_domain::id::UserId;
use carrel_domain::mail::{MailDue, MailSent};
use carrel_domain::state::State;
use futures_util::future::join_all;
use lettre::message::Mailbox;
use lettre::transport::smtp;
use lettre::transport::smtp::extension::ClientId;
use lettre::{AsyncSmtpTransport, AsyncTransport, Tokio1Executor};
use tokio::time::{Instant, sleep, timeout};

use crate::notifications::letters::letter;
use crate::notifications::{Backoff, BeginError, Channel, DeliveryResult, LOOK_SOON, MailSettings, Notifier};
use crate::text_file;

/// Connections to the mail server at the same time. Microsoft 365 refuses more than three.
const AT_ONCE: usize = 2;
/// Time limit for a connection, its handshake and one mail.
const SEND_LIMIT: Duration = Duration::from_secs(60);
/// Delays between attempts while the server is unreachable.
const AWAY: Backoff = Backoff { first: Duration::from_secs(1), last: Duration::from_secs(60) };
/// Delays between attempts for a mail that was rejected temporarily. Greylisting ends after some minutes.
const REFUSED: Backoff = Backoff { first: Duration::from_secs(30), last: Duration::from_secs(3600) };
/// Longest time between two looks for new mail. Changes of the state trigger a look at once.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Connection settings for the mail server.
#[derive(Debug)]
pub(super) struct MailSender {
    settings: MailSettings,
    from: Mailbox,
}

/// Result of an attempt to send a mail.
#[derive(Debug)]
enum MailResult {
    Sent,
    /// The mail can never be delivered.
    Refused(String),
    RefusedForNow(String),
    /// The server is unreachable or refuses this node, so the mail is not the cause.
    Away(String),
}

impl MailSender {
    pub fn new(settings: MailSettings) -> Result<Self, BeginError> {
        let from = settings.from.parse().map_err(BeginError::Sender)?;
        Ok(Self { settings, from })
    }

    /// Returns a connection with the URL that the file holds now.
    async fn transport(&self) -> Result<AsyncSmtpTransport<Tokio1Executor>, String> {
        let file = &self.settings.url_file;
        let bytes = tokio::fs::read(file).await.map_err(|error| format!("{}: {error}", file.display()))?;
        let url = text_file::decode(&bytes).map_err(|error| format!("{}: {error}", file.display()))?;
        // The URL is not logged, because it contains a password.
        let builder = AsyncSmtpTransport::<Tokio1Executor>::from_url(url.trim());
        let builder = builder.map_err(|_| format!("{} does not contain the URL of a mail server", file.display()))?;
        let hello = ClientId::Domain(self.from.email.domain().to_owned());
        Ok(builder.hello_name(hello).timeout(Some(SEND_LIMIT)).build())
    }

    async fn send(&self, outward: &Notifier, view: &State, user: UserId, due: &MailDue) -> MailResult {
        let transport = match self.transport().await {
            Ok(transport) => transport,
            Err(trouble) => return MailResult::Away(trouble),
        };
        let id = format!("{}.{}.{}@{}.carrel.dev", id_of(due), user.0, outward.lineage, outward.cluster);
        let message = match letter(view, user, due, &self.from, &id) {
            Ok(message) => message,
            Err(error) => return MailResult::Refused(error.to_string()),
        };
        match timeout(SEND_LIMIT, transport.send(message)).await {
            Ok(Ok(_)) => MailResult::Sent,
            Ok(Err(error)) => judged(&transport, error).await,
            Err(_) => MailResult::Away("the mail server did not answer in time".to_owned()),
        }
    }
}

/// Connects to the mail server and logs in, without a mail.
///
/// # Errors
/// Returns the reason why no mail could be sent.
pub async fn try_mail_server(settings: MailSettings) -> anyhow::Result<()> {
    let transport = MailSender::new(settings)?.transport().await.map_err(anyhow::Error::msg)?;
    anyhow::ensure!(transport.test_connection().await?, "the mail server has closed the connection");
    Ok(())
}

/// Finds out whether the mail caused the failure, or the connection between this node and the server.
async fn judged(transport: &AsyncSmtpTransport<Tokio1Executor>, error: smtp::Error) -> MailResult {
    if !error.is_permanent() && !error.is_transient() {
        return MailResult::Away(told(&error));
    }
    // A server that refuses the connection or the password has not rejected the mail.
    match timeout(SEND_LIMIT, transport.test_connection()).await {
        Ok(Ok(true)) if error.is_permanent() && is_wrong_address(&told(&error)) => MailResult::Refused(told(&error)),
        Ok(Ok(true)) => MailResult::RefusedForNow(told(&error)),
        Ok(Ok(false) | Err(_)) | Err(_) => MailResult::Away(told(&error)),
    }
}

/// Returns whether an answer blames the recipient's address, by its status code of RFC 3463. Servers also answer 5xx
/// for limits of the sender and for their own settings, and those pass.
fn is_wrong_address(answer: &str) -> bool {
    let is_code = |word: &&str| word.starts_with("5.") && word.split('.').count() == 3;
    let code = answer.split(|c: char| !c.is_ascii_digit() && c != '.').find(is_code);
    matches!(code, Some("5.1.1" | "5.1.2" | "5.1.3" | "5.1.4" | "5.1.6" | "5.1.10"))
}

/// Returns the error with all its causes.
fn told(error: &smtp::Error) -> String {
    let mut text = error.to_string();
    let mut source = std::error::Error::source(error);
    while let Some(deeper) = source {
        text = format!("{text}: {deeper}");
        source = deeper.source();
    }
    text
}

/// Returns the id of a mail. It comes from the mail's position in the log, so a mail that is sent again has the same
/// id.
fn id_of(due: &MailDue) -> String {
    match &due.what {
        carrel_domain::mail::MailContent::Code(_) => format!("code.{}", due.at.index),
        carrel_domain::mail::MailContent::PasswordReset(_) => format!("password.{}", due.at.index),
        carrel_domain::mail::MailContent::Item(item) => format!("{}.{}", item.position.index, item.position.ordinal),
    }
}

/// Users who may need a mail, and what was tried for them.
#[derive(Debug, Default)]
struct MailRecipients {
    /// Includes every user with something to send, and possibly others.
    people: BTreeSet<UserId>,
    /// Log index up to which all users with news are in `people`.
    seen: u64,
    /// The last mail that was sent to each user, until the log has its mark.
    sent: BTreeMap<UserId, MailSent>,
    refused: BTreeMap<UserId, (u32, Instant)>,
}

impl MailRecipients {
    fn look(&mut self, view: &State) {
        self.people.extend(view.mail_codes_due());
        for person in view.told_after(self.seen) {
            match person {
                Some(user) if view.mail_of(user).is_some() => {
                    self.people.insert(user);
                }
                Some(_) => {}
                None => self.people.extend(view.mail_readers()),
            }
        }
        self.seen = view.at().index;
    }

    /// Returns the next mails to send, at most one for each user.
    fn batch(&mut self, view: &State) -> Vec<(UserId, MailDue)> {
        let now = Instant::now();
        let mut batch = Vec::new();
        let mut done = Vec::new();
        for &user in &self.people {
            if self.refused.get(&user).is_some_and(|(_, until)| now < *until) {
                continue;
            }
            match view.mail_due(user, self.sent.get(&user).copied()) {
                Some(due) => batch.push((user, due)),
                None => done.push(user),
            }
            if batch.len() == AT_ONCE {
                break;
            }
        }
        for user in done {
            self.people.remove(&user);
            self.refused.remove(&user);
            // Marks that are in the state need not be remembered here.
            let is_noted = |sent: &MailSent| match (sent, view.mail_of(user)) {
                (MailSent::Through { position, .. }, Some(mail)) => mail.through >= *position,
                (MailSent::Code { .. } | MailSent::Reset { .. }, _) | (_, None) => false,
            };
            if self.sent.get(&user).is_some_and(is_noted) {
                self.sent.remove(&user);
            }
        }
        batch
    }
}

/// Sends mail until the future is dropped.
pub(super) async fn run(outward: &Notifier, post: Option<&MailSender>) {
    let Some(post) = post else { return std::future::pending().await };
    let mut changes = outward.replica.changes();
    let first = outward.replica.view();
    let mut readers =
        MailRecipients { people: first.mail_readers().collect(), seen: first.at().index, ..MailRecipients::default() };
    drop(first);
    let mut failures = 0;
    loop {
        let view = outward.replica.view();
        readers.look(&view);
        let batch = readers.batch(&view);
        if batch.is_empty() {
            drop(view);
            let _ = timeout(LOOK_EVERY, changes.changed()).await;
            sleep(LOOK_SOON).await;
            continue;
        }
        // Nothing could be sent while the cluster was down, so that time does not count.
        let limit = view.up_since(outward.give_up_after_us);
        let outcomes = join_all(batch.iter().map(|(user, due)| async {
            if due.at.time <= limit {
                return MailResult::Refused("it waited longer than --give-up-minutes".to_owned());
            }
            post.send(outward, &view, *user, due).await
        }));
        let mut away = None;
        for ((user, due), outcome) in batch.iter().zip(outcomes.await) {
            let is_given_up = matches!(outcome, MailResult::Refused(_));
            match outcome {
                MailResult::Sent | MailResult::Refused(_) => {
                    if let MailResult::Refused(why) = &outcome {
                        tracing::warn!(user = user.0, why, "a mail is dropped and will not be sent again");
                    }
                    outward
                        .count(Channel::Mail, if is_given_up { DeliveryResult::GivenUp } else { DeliveryResult::Sent });
                    let mark = due.mark(*user, is_given_up);
                    readers.sent.insert(*user, mark.sent);
                    readers.refused.remove(user);
                    outward.ledger.mail(mark);
                }
                MailResult::RefusedForNow(why) => {
                    outward.count(Channel::Mail, DeliveryResult::Failed);
                    let (count, until) = readers.refused.entry(*user).or_insert((0, Instant::now()));
                    *count += 1;
                    *until = Instant::now() + REFUSED.after(*count);
                    tracing::debug!(user = user.0, why, "the mail server rejected a mail temporarily; will retry");
                }
                MailResult::Away(why) => {
                    outward.count(Channel::Mail, DeliveryResult::Failed);
                    away = Some(why);
                }
            }
        }
        match away {
            None => failures = 0,
            Some(why) => {
                failures += 1;
                tracing::warn!(why, failures, "cannot send mail; will retry");
                sleep(AWAY.after(failures)).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_wrong_recipient_is_given_up() {
        for final_answer in
            ["(550): 5.1.1 <a@b.example>: User unknown", "(556): 5.1.10 null MX", "(550): #5.1.2 no host"]
        {
            assert!(is_wrong_address(final_answer), "{final_answer}");
        }
        for passing in [
            "5.1.7 bad sender",
            "5.1.8 bad sender",
            "5.2.2 full",
            "5.4.5 daily limit",
            "5.7.1 see 5.1.1",
            "from 5.1.1.9",
            "no",
        ] {
            assert!(!is_wrong_address(passing), "{passing}");
        }
    }
}
