//! Reads exported bookings. LibCal names people by address, and has columns for dates and for times. LibreBooking
//! names people by their full names, and has both in one column.

use std::path::Path;

use jiff::civil::{DateTime, Time};

use super::{column, read_table};
use crate::catalog::CatalogReadError;
use crate::catalog::dates::DateOrder;
use crate::catalog::table::{NamedRow, TableHeader};
use crate::convert::catalog::shown;

const HEADER: TableHeader = TableHeader(&[
    column("person", &["email", "username", "user", "benutzer", "utilisateur"], true),
    column("space", &["spacename", "resource", "ressource"], true),
    column("from_date", &["fromdate", "begin", "begindate", "beginn", "début"], true),
    column("to_date", &["todate", "end", "enddate", "ende", "fin"], true),
    column("from_time", &["fromtime"], false),
    column("to_time", &["totime"], false),
    column("location", &["location"], false),
    column("seat", &["seatname"], false),
    column("status", &["status"], false),
]);

/// A booking with the names of the other system. Names that the file lacks are empty.
#[derive(Debug)]
pub struct ForeignBooking {
    pub line: u64,
    pub person: String,
    pub branch: String,
    pub area: String,
    pub seat: String,
    /// Start and end by the clock of the branch.
    pub times: [DateTime; 2],
}

/// Returns the bookings of a file, without cancelled and unconfirmed ones. Without `order`, the file must tell it.
pub fn read(path: &Path, order: Option<DateOrder>) -> Result<Vec<ForeignBooking>, CatalogReadError> {
    read_table(path, HEADER, |table, faults| {
        let order = order.unwrap_or_else(|| DateOrder::of(table, "from_date"));
        let is_valid = |row: &&NamedRow| {
            let status = row.get("status").to_lowercase();
            !["cancel", "denied", "tentative", "pending"].iter().any(|word| status.contains(word))
        };
        let read = |row: &NamedRow| booking(row, order).map_err(|problem| faults.push(row.place.fault(&problem))).ok();
        table.rows.iter().filter(is_valid).filter_map(read).collect()
    })
}

fn booking(row: &NamedRow, order: DateOrder) -> Result<ForeignBooking, String> {
    let at = |date, time| {
        let text = format!("{} {}", row.get(date), row.get(time));
        let advice = "is no clear date and time: write 2027-03-04 14:00, or use --dates";
        date_and_time(&text, order).ok_or_else(|| format!("{} {advice}", shown(text.trim())))
    };
    let (area, seat) =
        if row.get("seat").is_empty() { ("", row.get("space")) } else { (row.get("space"), row.get("seat")) };
    let [person, branch, area, seat] = [row.get("person"), row.get("location"), area, seat].map(str::to_owned);
    let times = [at("from_date", "from_time")?, at("to_date", "to_time")?];
    Ok(ForeignBooking { line: row.place.line(), person, branch, area, seat, times })
}

fn date_and_time(text: &str, order: DateOrder) -> Option<DateTime> {
    let (date, time) = text.split_once([' ', 'T'])?;
    let time = time.replace(' ', "");
    let forms = ["%H:%M", "%H:%M:%S", "%I:%M%p", "%I:%M:%S%p"];
    let at = order.read(date)?.to_datetime(forms.iter().find_map(|form| Time::strptime(form, &time).ok())?);
    // A booking until midnight is written as 23:59.
    if (at.hour(), at.minute()) == (23, 59) { Some(at.tomorrow().ok()?.start_of_day()) } else { Some(at) }
}
