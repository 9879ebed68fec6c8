//! Writes the record of processing activities from the settings in force.

use carrel_domain::inbox::KEPT_DAYS;
use carrel_proto::v1;

/// Returns the record as Markdown.
pub(super) fn write(settings: &v1::Settings, revision: i64, webhooks: &[v1::Webhook]) -> String {
    let periods = settings.retention.unwrap_or_default();
    let period = |days: i32, event: &str, otherwise: &str| {
        if days > 0 { format!("{days} days after {event}") } else { otherwise.to_owned() }
    };
    let circle = |circle| if circle == v1::settings::Circle::Staff { "staff" } else { "everybody with an account" };
    // The path of a webhook may contain a secret.
    let hosts = webhooks.iter().filter_map(|webhook| Some(webhook.url.parse::<http::Uri>().ok()?.host()?.to_owned()));
    format!(
        include_str!("processing_record.md"),
        library =
            if settings.library_name.is_empty() { "the library".to_owned() } else { escaped(&settings.library_name) },
        today = jiff::Zoned::now().date(),
        revision = revision,
        accounts = period(periods.account_days, "the account ends", "**no period is set**: only on request"),
        addresses = period(periods.address_days, "the account ends, or with the account", "with the account"),
        reservations = period(periods.reservation_days, "their end", "**no period is set**"),
        message_days = if periods.message_days > 0 { KEPT_DAYS.min(periods.message_days.into()) } else { KEPT_DAYS },
        audit = period(periods.audit_days, "the change", "**no period is set** for Postgres; the nodes keep 180 days"),
        providers = list(settings.providers.iter().map(|provider| provider.title.clone())),
        shown_to = circle(settings.accounts_shown_to()),
        write_to = circle(settings.patrons_write_to()),
        webhooks = list(hosts),
        origins = list(settings.allowed_origins.iter().cloned()),
    )
}

fn list(items: impl Iterator<Item = String>) -> String {
    let items: Vec<String> = items.map(|item| escaped(&item)).collect();
    if items.is_empty() { "none".to_owned() } else { items.join(", ") }
}

/// Returns a text that Markdown shows as it is.
fn escaped(text: &str) -> String {
    text.chars().flat_map(|c| "\\`*_[]<>&|#".contains(c).then_some('\\').into_iter().chain([c])).collect()
}
