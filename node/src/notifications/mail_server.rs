//! The connection to the mail server, and the meaning of its answers.

use std::time::Duration;

use anyhow::{Context, ensure};
use lettre::message::Mailbox;
use lettre::transport::smtp;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::extension::ClientId;
use lettre::{AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor};
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::notifications::{BeginError, MailSettings};
use crate::text_file;

/// Time limit for a connection, its handshake and one mail.
const SEND_LIMIT: Duration = Duration::from_secs(60);
/// Statuses of RFC 3463 that blame the recipient's address. Servers also answer 5xx for limits of the sender and for
/// their own settings, and those pass.
const WRONG_ADDRESS: [&str; 6] = ["5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.6", "5.1.10"];
const MICROSOFT_SCOPE: &str = "https://outlook.office365.com/.default";
/// Time for which an OAuth token is used again. Microsoft's last for an hour at least.
const TOKEN_KEPT: Duration = Duration::from_secs(10 * 60);

type SmtpTransport = AsyncSmtpTransport<Tokio1Executor>;

pub(super) struct MailSender {
    settings: MailSettings,
    pub from: Mailbox,
    /// The OAuth token, with the time at which it came.
    token: Mutex<Option<(String, Instant)>>,
}

/// Result of an attempt. A refusal has only the status, because the server's text may contain the address.
#[derive(Debug)]
pub(super) enum MailResult {
    Sent,
    /// The mail can never be delivered. The status is empty if no server has said so.
    Refused(String),
    RefusedForNow(String),
    /// The server is unreachable or refuses this node, so the mail is not the cause.
    Away(anyhow::Error),
}

impl MailSender {
    pub fn new(settings: MailSettings) -> Result<Self, BeginError> {
        let from = settings.from.parse().map_err(BeginError::Sender)?;
        Ok(Self { settings, from, token: Mutex::default() })
    }

    pub async fn send(&self, message: Message) -> MailResult {
        let attempt = async {
            let transport = self.transport().await?;
            match transport.send(message).await {
                Ok(_) => Ok(MailResult::Sent),
                Err(error) => judged(&transport, error).await,
            }
        };
        match timeout(SEND_LIMIT, attempt).await.context("the mail server did not answer in time").flatten() {
            Ok(result) => result,
            Err(problem) => {
                *self.token.lock().await = None;
                MailResult::Away(problem)
            }
        }
    }

    /// Returns a connection with the settings that the file holds now.
    async fn transport(&self) -> anyhow::Result<SmtpTransport> {
        let file = &self.settings.url_file;
        let text = async { anyhow::Ok(text_file::decode(&tokio::fs::read(file).await?)?.to_string()) };
        let text = text.await.with_context(|| format!("cannot read {}", file.display()))?;
        let url = text.trim().lines().next().unwrap_or_default().trim();
        // The URL is not logged, because it contains a password.
        let builder = SmtpTransport::from_url(url).ok();
        let mut builder =
            builder.with_context(|| format!("{} does not contain the URL of a mail server", file.display()))?;
        if let Some(token_url) = line_of(&text, "token_url") {
            let token = self.oauth_token(token_url, &text).await.context("cannot get an OAuth token")?;
            let credentials = Credentials::new(self.from.email.to_string(), token);
            builder = builder.credentials(credentials).authentication(vec![Mechanism::Xoauth2]);
        }
        let hello = ClientId::Domain(self.from.email.domain().to_owned());
        Ok(builder.hello_name(hello).timeout(Some(SEND_LIMIT)).build())
    }

    /// Returns a token by the client credentials grant of OAuth 2.
    async fn oauth_token(&self, url: &str, file: &str) -> anyhow::Result<String> {
        let mut kept = self.token.lock().await;
        if let Some((token, _)) = kept.as_ref().filter(|(_, since)| since.elapsed() < TOKEN_KEPT) {
            return Ok(token.clone());
        }
        let form = form_urlencoded::Serializer::new(String::new())
            .append_pair("grant_type", "client_credentials")
            .append_pair("client_id", line_of(file, "client_id").context("the line client_id is missing")?)
            .append_pair("client_secret", line_of(file, "client_secret").context("the line client_secret is missing")?)
            .append_pair("scope", line_of(file, "scope").unwrap_or(MICROSOFT_SCOPE))
            .finish();
        carrel_tls::choose_cryptography();
        let request =
            reqwest::Client::builder().build()?.post(url).header("content-type", "application/x-www-form-urlencoded");
        let answer: serde_json::Value = serde_json::from_slice(&request.body(form).send().await?.bytes().await?)?;
        let token =
            answer["access_token"].as_str().with_context(|| format!("the server answered {}", answer["error"]))?;
        Ok(kept.insert((token.to_owned(), Instant::now())).0.clone())
    }
}

/// Returns the value of a line `name=value`.
fn line_of<'a>(file: &'a str, name: &str) -> Option<&'a str> {
    file.lines()
        .filter_map(|line| line.split_once('='))
        .find(|(key, _)| key.trim() == name)
        .map(|(_, value)| value.trim())
}

/// Connects to the mail server and logs in, without a mail.
///
/// # Errors
/// Returns the reason why no mail could be sent.
pub async fn try_mail_server(settings: MailSettings) -> anyhow::Result<()> {
    try_connection(&MailSender::new(settings)?.transport().await?).await
}

async fn try_connection(transport: &SmtpTransport) -> anyhow::Result<()> {
    ensure!(transport.test_connection().await?, "the mail server has closed the connection");
    Ok(())
}

/// Returns the refusal of a mail, or an error if the connection between this node and the server is the cause.
async fn judged(transport: &SmtpTransport, error: smtp::Error) -> anyhow::Result<MailResult> {
    let (Some(code), is_permanent) = (error.status(), error.is_permanent()) else { return Err(error.into()) };
    // A server that refuses the connection or the password has not rejected the mail.
    try_connection(transport).await?;
    Ok(match status_of(&format!("{:#}", anyhow::Error::new(error))) {
        status if is_permanent && WRONG_ADDRESS.contains(&status) => MailResult::Refused(status.to_owned()),
        status => MailResult::RefusedForNow(format!("{code} {status}")),
    })
}

/// Returns the status of RFC 3463 in an answer, or an empty text.
fn status_of(answer: &str) -> &str {
    let is_status = |word: &&str| (word.starts_with("4.") || word.starts_with("5.")) && word.split('.').count() == 3;
    answer.split(|c: char| !c.is_ascii_digit() && c != '.').find(is_status).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_wrong_recipient_is_given_up() {
        for final_answer in
            ["(550): 5.1.1 <a@b.example>: User unknown", "(556): 5.1.10 null MX", "(550): #5.1.2 no host"]
        {
            assert!(WRONG_ADDRESS.contains(&status_of(final_answer)), "{final_answer}");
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
            assert!(!WRONG_ADDRESS.contains(&status_of(passing)), "{passing}");
        }
    }
}
