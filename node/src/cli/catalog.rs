//! Commands for the catalogue: branches, areas, seats, opening hours and policies.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use carrel_proto::client::{ClientRefusal, Options, new_request_id};
use carrel_proto::v1;
use clap::Subcommand;
use tonic::Code;

use super::context::{Context, print};
use super::effect;
use super::errors::CliError;
use super::table::plain;
use crate::catalog::{self, CatalogReadError, campus};
use crate::moving_in::libcal;

/// Time limits of an import. A whole campus is megabytes to send, to check and to replicate.
const PATIENT: Options = Options {
    connect_timeout: Duration::from_secs(1),
    attempt_timeout: Duration::from_secs(20),
    deadline: Duration::from_secs(60),
};

#[derive(Debug, Subcommand)]
pub(super) enum CatalogCommands {
    /// Import or export the catalogue: branches, areas, seats, opening hours and policies
    #[command(subcommand)]
    Catalog(CatalogAction),
}

#[derive(Debug, Subcommand)]
pub(super) enum CatalogAction {
    /// Replace the whole catalogue with a file: all or nothing
    ///
    /// A YAML or JSON file describes everything. A table has a row for each seat and replaces the seats of the areas it
    /// names; it is a CSV file or a workbook of a spreadsheet program. If the file has errors, the command lists them
    /// with their lines and changes nothing. Users who lose their seat get an equivalent free one
    /// of the branch, or a notification.
    Import {
        /// File with the catalogue: FILE.yaml, FILE.json, FILE.csv, FILE.xlsx or FILE.ods
        file: PathBuf,
        /// Dry run: check the file, list the seats that would come and go and the people who would lose or change
        /// theirs, and change nothing
        #[arg(long)]
        dry_run: bool,
        /// Import only if the effect on reservations is still the one with this digest, which a dry run has shown
        #[arg(long, value_name = "DIGEST")]
        expect: Option<String>,
    },
    /// Print the current catalogue as YAML, which can be imported again
    Export,
    /// Print a catalogue as YAML, made of LibCal's tables of spaces and seats. Edit its hours and rules, then import it
    FromLibcal {
        /// Table with the columns Location, Category, Space Name and Type
        spaces: PathBuf,
        /// Table with the columns Space Name and Seat Name
        seats: Option<PathBuf>,
        /// Time zone of the locations, for example Europe/London
        #[arg(long, value_name = "ZONE")]
        time_zone: String,
    },
    /// Print a generated sample catalogue as YAML
    Generate {
        /// Seed of the generator: the same number gives the same catalogue
        #[arg(long, value_name = "NUMBER", default_value_t = campus::SEED)]
        seed: u64,
    },
}

pub(super) async fn run(context: &Context, CatalogCommands::Catalog(command): CatalogCommands) -> Result<(), CliError> {
    match command {
        CatalogAction::Import { file, dry_run, expect } => import(context, &file, dry_run, expect).await,
        CatalogAction::Export => export(context).await,
        CatalogAction::FromLibcal { spaces, seats, time_zone } => {
            jiff::tz::TimeZone::get(&time_zone)
                .map_err(|_| CliError::Usage(format!("there is no time zone '{time_zone}'")))?;
            print(&catalog::write_yaml(
                &libcal::read(&spaces, seats.as_deref(), &time_zone).map_err(anyhow::Error::new)?,
            ))
        }
        CatalogAction::Generate { seed } => print(&catalog::write_yaml(&campus::generate(seed))),
    }
}

async fn import(context: &Context, file: &Path, dry_run: bool, expect: Option<String>) -> Result<(), CliError> {
    let client = context.client()?.with_options(PATIENT);
    // The current catalogue is needed because a table of seats changes it. Its revision reveals an import by another
    // user meanwhile.
    let current = context.wait(client.export_catalog(v1::ExportCatalogRequest::default())).await?;
    let before = current.catalog.unwrap_or_default();
    let wanted = catalog::read_file(file, Some(&before)).map_err(|error| match error {
        CatalogReadError::Read { path, source } => {
            CliError::Local { doing: format!("reading {}", path.display()), source }
        }
        error => CliError::refused(Code::InvalidArgument, "CATALOG_INVALID", error.to_string()).advise(unchanged),
    })?;
    if !wanted.unread.is_empty() {
        context.remark(&format!("Columns and sheets that were not read: {}", plain(&wanted.unread.join(", "))));
    }
    let changes = seat_changes(&before, &wanted.catalog);
    let zones = context.zones_for_text().await;
    let send = async |validate_only, expected_effect| {
        let request = v1::ImportCatalogRequest {
            request_id: new_request_id(),
            catalog: Some(wanted.catalog.clone()),
            expected_revision: Some(current.revision),
            validate_only,
            expected_effect,
            with_group_rules: true,
        };
        context.wait(client.import_catalog(request)).await
    };
    effect::carry_out(context, dry_run, expect, send, |response, dry_run| {
        let v1::ImportCatalogResponse {
            branch_count,
            area_count,
            seat_count,
            displaced_count,
            moved_count,
            revision,
            effect,
            warnings,
            ..
        } = response;
        let what = format!("{branch_count} branches, {area_count} areas, {seat_count} seats");
        let mut text = if dry_run {
            format!(
                "The catalogue has no errors: {what}. Nothing was changed.{changes}\nReservations that would lose their \
                 seat: {displaced_count}. Reservations that would move to another seat: {moved_count}."
            )
        } else {
            format!(
                "Imported {what}, as revision {revision}. Reservations that lost their seat: {displaced_count}. \
                 Reservations that moved to another seat: {moved_count}."
            )
        };
        for warning in warnings {
            text += &format!("\nWarning: {warning}");
        }
        effect::with_effect(text, effect.as_ref(), dry_run, zones)
    })
    .await
}

/// Returns every seat that an import would remove or add, with a line for each area. A seat that moves to another area
/// of its branch keeps its reservations, so it is neither.
fn seat_changes(before: &v1::Catalog, after: &v1::Catalog) -> String {
    fn seats(catalog: &v1::Catalog) -> impl Iterator<Item = (&str, &str, &str)> {
        let areas = catalog.branches.iter().flat_map(|branch| branch.areas.iter().map(move |area| (branch, area)));
        areas.flat_map(|(branch, area)| area.seats.iter().map(move |seat| (&*branch.id, &*area.id, &*seat.id)))
    }
    let missing = |heading: &str, from: &v1::Catalog, others: &v1::Catalog| {
        let others: BTreeSet<(&str, &str)> = seats(others).map(|(branch, _, seat)| (branch, seat)).collect();
        let mut areas: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
        for (branch, area, seat) in seats(from).filter(|(branch, _, seat)| !others.contains(&(*branch, *seat))) {
            areas.entry((branch, area)).or_default().push(seat);
        }
        let count: usize = areas.values().map(Vec::len).sum();
        let lines = areas.iter().map(|((branch, area), seats)| format!("\n  {branch}/{area}: {}", seats.join(", ")));
        if count == 0 { String::new() } else { format!("\n{heading}: {count}") + &lines.collect::<String>() }
    };
    missing("Seats to remove", before, after) + &missing("Seats to add", after, before)
}

fn unchanged(_: &ClientRefusal) -> Vec<String> {
    vec!["Nothing was changed.".to_owned()]
}

async fn export(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.export_catalog(v1::ExportCatalogRequest::default())).await?;
    context.answer(&response, || catalog::write_yaml(&response.catalog.clone().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seat_that_lost_its_zeros_is_another_seat() {
        let catalog = |areas: [(&str, &[&str]); 2]| {
            let seat = |id: &&str| v1::area::Seat { id: (*id).to_owned(), ..Default::default() };
            let area = |(id, seats): (&str, &[&str])| v1::Area {
                id: id.to_owned(),
                seats: seats.iter().map(seat).collect(),
                ..Default::default()
            };
            let areas = areas.map(area).to_vec();
            v1::Catalog {
                branches: vec![v1::Branch { id: "main".into(), areas, ..Default::default() }],
                policies: vec![],
            }
        };
        let before = catalog([("hall", &["001", "002", "r-1"]), ("loft", &[])]);
        let after = catalog([("hall", &["1", "2"]), ("loft", &["r-1", "3"])]);
        assert_eq!(
            seat_changes(&before, &after),
            "\nSeats to remove: 2\n  main/hall: 001, 002\nSeats to add: 3\n  main/hall: 1, 2\n  main/loft: 3"
        );
        assert_eq!(seat_changes(&before, &before), "");
    }
}
