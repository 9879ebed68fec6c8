//! Commands for personal data: check, forget, record.

use std::path::PathBuf;

use carrel_proto::admin::v1 as admin;
use carrel_proto::admin::v1::find_text_response::Place;
use carrel_proto::v1;
use clap::Subcommand;
use jiff::tz::TimeZone;
use tonic::Code;

use super::admin::Admin;
use super::processing_record;
use super::projection::LONG;
use crate::cli::context::{Context, print};
use crate::cli::errors::CliError;
use crate::cli::table::table;
use crate::cli::time::shown;
use crate::privacy::search_files;

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum PrivacyAction {
    /// Look for a person in the state and the files of every node, and in Postgres (admin port)
    ///
    /// The command exits with code 1 if it finds anything. A short text may also be a part of other words.
    #[command(after_help = "Example:\n  carrel privacy check amy.bell@example.org --path /var/backups/carrel")]
    Check {
        /// Login, name, e-mail address or card number
        text: String,
        /// File or folder on this computer to search as well, such as backups; may be repeated
        #[arg(long = "path", value_name = "PATH")]
        paths: Vec<PathBuf>,
        #[command(flatten)]
        admin: Admin,
    },
    /// Forget everything whose period has passed, without waiting for the daily round (admin port)
    ///
    /// This cannot be undone. The nodes then replace their logs and snapshots, which also removes deleted accounts
    /// from the disks.
    Forget {
        #[command(flatten)]
        admin: Admin,
    },
    /// Print the record of processing activities (GDPR, Article 30) as Markdown, from the settings (admins only)
    Record,
}

pub(in crate::cli) async fn run(context: &Context, command: PrivacyAction) -> Result<(), CliError> {
    match command {
        PrivacyAction::Check { text, paths, admin } => check(context, &text, &paths, &admin).await,
        PrivacyAction::Forget { admin } => {
            let asked = admin
                .of_leader(context, async |client| client.with_options(LONG).forget(admin::ForgetRequest {}).await);
            context.answer(&asked.await?, || {
                "Everything whose period has passed is forgotten. Files and Postgres follow within minutes.".to_owned()
            })
        }
        PrivacyAction::Record => {
            let client = context.client()?;
            let settings = context.wait(client.get_settings(v1::GetSettingsRequest::default())).await?;
            let webhooks = context.wait(client.list_webhooks(v1::ListWebhooksRequest::default())).await?.webhooks;
            let record = processing_record::write(&settings.settings.unwrap_or_default(), settings.revision, &webhooks);
            print(&if context.is_json() { serde_json::json!({ "markdown": record }).to_string() } else { record })
        }
    }
}

async fn check(context: &Context, text: &str, paths: &[PathBuf], admin: &Admin) -> Result<(), CliError> {
    let mut all = admin::FindTextResponse::default();
    for (index, url) in admin.urls(&context.anonymous()).await.iter().enumerate() {
        let (node, request) =
            (admin.of(context, url)?, admin::FindTextRequest { text: text.to_owned(), without_postgres: index > 0 });
        // A node that is down should not take the minutes that a search may take.
        node.clone().with_options(super::admin::LOOK).get_status(admin::GetStatusRequest { local: true }).await?;
        let places = node.with_options(LONG).find_text(request).await?.places;
        all.places.extend(places.into_iter().map(|place| Place { name: format!("{url}: {}", place.name), ..place }));
    }
    for path in paths {
        let files = search_files(path, text)
            .map_err(|source| CliError::Local { doing: format!("reading {}", path.display()), source })?;
        let place = |(file, count): (PathBuf, u64)| Place {
            name: format!("file {}", file.display()),
            count,
            oldest_time: None,
        };
        all.places.extend(files.into_iter().map(place));
    }
    let (found, searched): (Vec<&Place>, _) =
        (all.places.iter().filter(|place| place.count > 0).collect(), all.places.len());
    context.answer(&all, || {
        let row = |place: &&Place| {
            [place.name.clone(), place.count.to_string(), shown(place.oldest_time.as_ref(), &TimeZone::system())]
        };
        table(
            ["PLACE", "FOUND", "OLDEST"],
            found.iter().map(row).collect(),
            &format!("Found in none of {searched} places."),
        )
    })?;
    if found.is_empty() {
        return Ok(());
    }
    Err(CliError::refused(
        Code::FailedPrecondition,
        "STILL_STORED",
        format!("found in {} of {searched} places", found.len()),
    ))
}
