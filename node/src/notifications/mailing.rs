//! Sends mail: finds the next mail for each user and delivers it to the mail server. If the server is unreachable,
//! everything is retried later. Only a mail to a wrong address is dropped. Other rejected mails wait, and the rest are
//! sent first.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use carrel_domain::dispatch::{Bounce, DispatchChange};
use carrel_domain::id::UserId;
use carrel_domain::mail::{MailDue, MailSent};
use carrel_domain::request::Action;
use carrel_domain::state::State;
use carrel_domain::text::Title;
use futures_util::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use crate::notifications::letters::letter;
use crate::notifications::mail_server::{MailResult, MailSender};
use crate::notifications::{Backoff, Channel, DeliveryResult, LOOK_SOON, Notifier};

/// Connections to the mail server at the same time. Microsoft 365 refuses more than three.
const AT_ONCE: usize = 2;
/// Delays between attempts while the server is unreachable.
const AWAY: Backoff = Backoff { first: Duration::from_secs(1), last: Duration::from_secs(60) };
/// Delays between attempts for a mail that was rejected temporarily. Greylisting ends after some minutes.
const REFUSED: Backoff = Backoff { first: Duration::from_secs(30), last: Duration::from_secs(3600) };
/// Longest time between two looks for new mail. Changes of the state trigger a look at once.
const LOOK_EVERY: Duration = Duration::from_secs(1);

async fn send(outward: &Notifier, post: &MailSender, view: &State, user: UserId, due: &MailDue) -> MailResult {
    let id = format!("{}.{}.{}@{}.carrel.dev", id_of(due), user.0, outward.lineage, outward.cluster);
    // Nothing could be sent while the cluster was down, so that time does not count.
    let is_in_time = view.up_since(outward.give_up_after_us) < due.at.time;
    match letter(view, user, due, &post.from, &id) {
        Ok(message) if is_in_time => post.send(message).await,
        Ok(_) | Err(_) => MailResult::Refused(String::new()),
    }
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
        let outcomes = join_all(batch.iter().map(|(user, due)| send(outward, post, &view, *user, due))).await;
        let (mut away, mut marks) = (None, Vec::new());
        for ((user, due), outcome) in batch.into_iter().zip(outcomes) {
            match outcome {
                MailResult::Sent => {
                    outward.count(Channel::Mail, DeliveryResult::Sent);
                    marks.push(due.mark(user, false));
                }
                MailResult::Refused(status) => {
                    outward.count(Channel::Mail, DeliveryResult::GivenUp);
                    tracing::warn!(user = user.0, status, "a mail is dropped: its address is wrong, or it is too old");
                    marks.push(due.mark(user, true));
                    let bounce = Bounce { address: due.address, status: Title::new(&status).ok() };
                    outward.record(Action::ChangeDispatch { change: DispatchChange::Bounced(user, bounce) }).await;
                }
                MailResult::RefusedForNow(status) => {
                    outward.count(Channel::Mail, DeliveryResult::Failed);
                    let (count, until) = readers.refused.entry(user).or_insert((0, Instant::now()));
                    *count += 1;
                    *until = Instant::now() + REFUSED.after(*count);
                    tracing::info!(user = user.0, status, "the mail server has refused a mail; will retry");
                }
                MailResult::Away(problem) => {
                    outward.count(Channel::Mail, DeliveryResult::Failed);
                    away = Some(format!("{problem:#}"));
                }
            }
        }
        for mark in &marks {
            readers.sent.insert(mark.user, mark.sent);
            readers.refused.remove(&mark.user);
        }
        // The next mails wait for this, so that a new leader repeats only those in flight.
        if !marks.is_empty() {
            outward.record(Action::Sent { mails: marks, webhooks: Vec::new() }).await;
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
