//! Commands for the copy of the data in Postgres: status, verify, rebuild.

use std::time::Duration;

use carrel_proto::admin::v1 as admin;
use carrel_proto::admin::v1::get_projection_response::Phase;
use carrel_proto::client::{LONGEST_DEADLINE, Options};
use clap::Subcommand;
use tonic::Code;

use super::admin::Admin;
use crate::cli::context::{Context, print};
use crate::cli::errors::CliError;
use crate::cli::table::{facts, table, words};

/// Time limits of verify and rebuild. Millions of rows are read in seconds and written in minutes.
pub(super) const LONG: Options =
    Options { connect_timeout: Duration::from_secs(1), attempt_timeout: LONGEST_DEADLINE, deadline: LONGEST_DEADLINE };

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum ProjectionCommands {
    /// Check, verify or rebuild the copy of the data in Postgres (admin port)
    #[command(subcommand)]
    Projection(ProjectionAction),
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum ProjectionAction {
    /// Show how up to date the copy is, and what blocks it
    Status {
        #[command(flatten)]
        admin: Admin,
    },
    /// Compare the rows in Postgres with the state of the cluster and show the differences
    ///
    /// The command compares every row of every table at the same log entry, with a hash for each side. It exits with
    /// code 1 if they differ.
    Verify {
        #[command(flatten)]
        admin: Admin,
    },
    /// Write all rows again from the state of the cluster, in one transaction, and verify them
    ///
    /// Archived rows, which the nodes no longer keep in memory, and all history stay unchanged. Booking continues
    /// meanwhile.
    Rebuild {
        /// Overwrite a database that is newer than this cluster or belongs to another one. Back up the database first
        #[arg(long)]
        adopt: bool,
        #[command(flatten)]
        admin: Admin,
    },
}

pub(in crate::cli) async fn run(
    context: &Context,
    ProjectionCommands::Projection(command): ProjectionCommands,
) -> Result<(), CliError> {
    match command {
        ProjectionAction::Status { admin } => status(context, &admin).await,
        ProjectionAction::Verify { admin } => {
            let response = admin.of_leader(context, async |client| {
                client.with_options(LONG).verify_projection(admin::VerifyProjectionRequest {}).await
            });
            let response = response.await?;
            context.answer(&response, || proof_text(response.proof.as_ref()))?;
            judge(response.proof.as_ref())
        }
        ProjectionAction::Rebuild { adopt, admin } => {
            let response = admin.of_leader(context, async |client| {
                client.with_options(LONG).rebuild_projection(admin::RebuildProjectionRequest { adopt }).await
            });
            let response = response.await?;
            context.answer(&response, || proof_text(response.proof.as_ref()))?;
            judge(response.proof.as_ref())
        }
    }
}

async fn status(context: &Context, admin: &Admin) -> Result<(), CliError> {
    // Only the leader writes to Postgres and knows the status.
    let response = admin.of_leader(context, async |client| client.get_projection(admin::GetProjectionRequest {}).await);
    let status = response.await?;
    if context.is_json() {
        return context.answer(&status, String::new);
    }
    let phase = Phase::try_from(status.phase).unwrap_or_default();
    print(&facts(vec![
        ("Phase", words(phase.as_str_name(), "PHASE_")),
        ("Up to", format!("entry {} of {}", status.applied_index, status.state_index)),
        ("Kept", format!("{} changes, until Postgres has had them for half a minute", status.kept_events)),
        ("Rejected", format!("{} rows, kept in the table parked_rows", status.parked_rows)),
        ("Postgres", status.server_version),
        ("Problem", status.trouble),
    ]))
}

fn judge(proof: Option<&admin::ProjectionProof>) -> Result<(), CliError> {
    if proof.is_some_and(|proof| proof.equal) {
        return Ok(());
    }
    Err(CliError::refused(
        Code::DataLoss,
        "RECORD_DIFFERS",
        "the rows in Postgres differ from the state of the cluster: repair them with `carrel projection rebuild`"
            .to_owned(),
    ))
}

fn proof_text(proof: Option<&admin::ProjectionProof>) -> String {
    let Some(proof) = proof else { return "The node sent no result.".to_owned() };
    let rows = proof.tables.iter().map(|table| {
        let verdict = match (table.difference_count, table.state_hash == table.record_hash) {
            (0, true) => "equal".to_owned(),
            (count, _) => format!("{count} differ"),
        };
        let hash = table.state_hash.get(..16).unwrap_or_default();
        [table.table.clone(), table.rows.to_string(), table.archived_rows.to_string(), verdict, hash.to_owned()]
    });
    let mut text = table(["TABLE", "ROWS", "ARCHIVED", "VERDICT", "HASH"], rows.collect(), "no tables");
    text += &format!(
        "\nAt entry {}: {}. Missing changes of reservations: {}. Gaps in history: {}. Rejected rows: {}.\n",
        proof.applied_index,
        if proof.equal { "rows and state are equal" } else { "rows and state differ" },
        proof.missing_transitions,
        proof.gaps,
        proof.parked_rows
    );
    for difference in proof.tables.iter().flat_map(|table| &table.differences) {
        text += &format!("  {difference}\n");
    }
    text
}
