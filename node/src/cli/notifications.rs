//! Commands for notifications outside Carrel: e-mail and webhooks.

use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use clap::{Args, Subcommand};
use jiff::tz::TimeZone;

use super::context::Context;
use super::errors::CliError;
use super::names::short;
use super::table::table;
use super::time::shown;

#[derive(Debug, Subcommand)]
pub(super) enum NotificationCommands {
    /// Show or change your e-mail notifications
    #[command(after_help = "\
A new address first gets a code. It gets notifications only after you have confirmed this code. Mails do not contain the \
text of messages. The command fails if the library has no mail server.

Examples:
  carrel mail amy@example.org                     # notices and new messages
  carrel mail confirm K7MQ-2QPX-9F3T
  carrel mail amy@example.org --announcements --no-messages
  carrel mail none")]
    Mail(MailArgs),
    /// Manage webhooks (admins only)
    #[command(subcommand)]
    Webhooks(WebhookAction),
}

#[derive(Args, Debug)]
#[command(args_conflicts_with_subcommands = true)]
pub(super) struct MailArgs {
    #[command(subcommand)]
    command: Option<Confirm>,
    /// E-mail address, or none to turn mail off
    #[arg(value_name = "ADDRESS")]
    address: Option<String>,
    /// Do not mail notices about your reservations and waiting list entries
    #[arg(long, requires = "address")]
    no_notices: bool,
    /// Do not mail when you get a message
    #[arg(long, requires = "address")]
    no_messages: bool,
    /// Also mail when there is an announcement
    #[arg(long, requires = "address")]
    announcements: bool,
}

#[derive(Debug, Subcommand)]
pub(super) enum Confirm {
    /// Confirm your address with the code from the mail
    Confirm {
        /// Code from the mail
        #[arg(value_name = "CODE")]
        code: String,
    },
}

#[derive(Debug, Subcommand)]
pub(super) enum WebhookAction {
    /// List webhooks and the age of their oldest undelivered event
    List,
    /// Add a webhook and print its secret, which is shown only once
    #[command(after_help = "\
Events are CloudEvents 1.0 in JSON, signed as in Standard Webhooks. The leader sends them in order and at least once; \
repeated events have the same webhook-id. They contain no names of people. The URL must be in a network that the option \
--webhook-networks of `carrel start` allows.

Example:
  carrel webhooks add https://example.org/carrel")]
    Add {
        /// URL that receives the events by HTTP POST
        #[arg(value_name = "URL")]
        url: String,
    },
    /// Create and print a new secret; the old one is also used for one more day
    Rotate {
        /// Id of the webhook, as listed by `carrel webhooks list`
        #[arg(value_name = "WEBHOOK")]
        webhook: String,
    },
    /// Send a test event; this also starts a webhook again that waits or was gone
    Test {
        /// Id of the webhook, as listed by `carrel webhooks list`
        #[arg(value_name = "WEBHOOK")]
        webhook: String,
    },
    /// Remove a webhook
    Remove {
        /// Id of the webhook, as listed by `carrel webhooks list`
        #[arg(value_name = "WEBHOOK")]
        webhook: String,
    },
}

pub(super) async fn run(context: &Context, command: NotificationCommands) -> Result<(), CliError> {
    match command {
        NotificationCommands::Mail(MailArgs { command: Some(Confirm::Confirm { code }), .. }) => {
            confirm(context, code).await
        }
        NotificationCommands::Mail(MailArgs { address: None, .. }) => mail(context).await,
        NotificationCommands::Mail(MailArgs {
            command: None,
            address: Some(address),
            no_notices,
            no_messages,
            announcements,
        }) => {
            let address = if address == "none" { String::new() } else { address };
            let (notices, messages) = (!no_notices, !no_messages);
            let delivery = v1::MailDelivery { address, notices, messages, announcements, ..Default::default() };
            set_mail(context, delivery).await
        }
        NotificationCommands::Webhooks(WebhookAction::List) => list(context).await,
        NotificationCommands::Webhooks(WebhookAction::Add { url }) => add(context, url).await,
        NotificationCommands::Webhooks(WebhookAction::Rotate { webhook }) => rotate(context, &webhook).await,
        NotificationCommands::Webhooks(WebhookAction::Test { webhook }) => test(context, &webhook).await,
        NotificationCommands::Webhooks(WebhookAction::Remove { webhook }) => remove(context, &webhook).await,
    }
}

async fn mail(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.get_mail_delivery(v1::GetMailDeliveryRequest::default())).await?;
    context.answer(&response, || {
        let delivery = response.delivery.clone().unwrap_or_default();
        if delivery.address.is_empty() {
            return "You get no e-mail notifications.".into();
        }
        let wishes = [
            (delivery.notices, "notices"),
            (delivery.messages, "new messages"),
            (delivery.announcements, "announcements"),
        ];
        let wishes: Vec<&str> = wishes.iter().filter(|(is_wanted, _)| *is_wanted).map(|(_, what)| *what).collect();
        let state = if delivery.confirmed { "" } else { " (address not confirmed yet: carrel mail confirm CODE)" };
        let lost = match delivery.given_up_count {
            0 => String::new(),
            count => format!("\n{count} mails could not be delivered."),
        };
        let wishes = if wishes.is_empty() { "nothing".to_owned() } else { wishes.join(", ") };
        format!("To {}{state}: {wishes}.{lost}", delivery.address)
    })
}

async fn set_mail(context: &Context, delivery: v1::MailDelivery) -> Result<(), CliError> {
    let is_none = delivery.address.is_empty();
    let request = v1::UpdateMailDeliveryRequest { request_id: new_request_id(), delivery: Some(delivery) };
    let client = context.client()?;
    let response = context.wait(client.update_mail_delivery(request)).await?;
    let now = context.wait(client.get_mail_delivery(v1::GetMailDeliveryRequest::default())).await?;
    let is_confirmed = now.delivery.is_some_and(|delivery| delivery.confirmed);
    context.answer(&response, || match (is_none, is_confirmed) {
        (true, _) => "E-mail notifications are off.".into(),
        (false, true) => "Saved.".into(),
        (false, false) => "A code was sent to this address. Confirm it with: carrel mail confirm CODE".into(),
    })
}

async fn confirm(context: &Context, code: String) -> Result<(), CliError> {
    let request = v1::ConfirmMailAddressRequest { request_id: new_request_id(), code };
    let response = context.wait(context.client()?.confirm_mail_address(request)).await?;
    context.answer(&response, || "The address is confirmed. You will get e-mail notifications.".into())
}

async fn list(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.list_webhooks(v1::ListWebhooksRequest::default())).await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let row = |webhook: &v1::Webhook| {
            let behind = match &webhook.oldest_undelivered_time {
                None => "up to date".to_owned(),
                some => format!("since {}", shown(some.as_ref(), &here)),
            };
            let why = match &webhook.retry_time {
                _ if webhook.problem.is_empty() => String::new(),
                None => format!("{}; stopped until `carrel webhooks test`", webhook.problem),
                next => format!("{}; next attempt {}", webhook.problem, shown(next.as_ref(), &here)),
            };
            [short(&webhook.name), webhook.url.clone(), behind, webhook.given_up_count.to_string(), why]
        };
        let rows = response.webhooks.iter().map(row).collect();
        table(["WEBHOOK", "URL", "UNDELIVERED", "GIVEN UP", "WAITS BECAUSE"], rows, "There are no webhooks.")
    })
}

async fn add(context: &Context, url: String) -> Result<(), CliError> {
    let response = context.wait(context.client()?.create_webhook(v1::CreateWebhookRequest { url })).await?;
    context.answer(&response, || {
        format!(
            "Webhook {} gets events from now on.\nIts secret, shown only once: {}",
            short(&response.name),
            response.secret
        )
    })
}

async fn rotate(context: &Context, webhook: &str) -> Result<(), CliError> {
    let request = v1::RotateWebhookSecretRequest { name: named(webhook) };
    let response = context.wait(context.client()?.rotate_webhook_secret(request)).await?;
    context.answer(&response, || format!("New secret, shown only once: {}", response.secret))
}

async fn test(context: &Context, webhook: &str) -> Result<(), CliError> {
    let request = v1::TestWebhookRequest { request_id: new_request_id(), name: named(webhook) };
    let response = context.wait(context.client()?.test_webhook(request)).await?;
    context
        .answer(&response, || "A test event is on its way. `carrel webhooks list` shows whether it has arrived.".into())
}

async fn remove(context: &Context, webhook: &str) -> Result<(), CliError> {
    let request = v1::DeleteWebhookRequest { request_id: new_request_id(), name: named(webhook) };
    let response = context.wait(context.client()?.delete_webhook(request)).await?;
    context.answer(&response, || "The webhook is removed.".into())
}

fn named(webhook: &str) -> String {
    format!("webhooks/{}", webhook.trim_start_matches("webhooks/"))
}
