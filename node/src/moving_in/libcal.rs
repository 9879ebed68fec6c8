//! Makes a catalogue of LibCal's tables of spaces and seats.
//!
//! A location becomes a branch, and a space with seats becomes an area. A space that is booked as a whole becomes one
//! seat, in an area with the name of its category.

use std::collections::BTreeMap;
use std::path::Path;

use carrel_proto::v1;
use unicode_normalization::UnicodeNormalization;

use super::{column, read_table};
use crate::catalog::table::{NamedRow, TableColumn, TableHeader};
use crate::catalog::{self, CatalogReadError, values};
use crate::convert::catalog::shown;

const SPACE: TableColumn = column("Space Name", &["spacename", "space"], true);
const SPACE_ID: TableColumn = column("Space ID", &["spaceid"], false);
const STATUS: TableColumn = column("Active/Inactive", &["activeinactive", "status", "active"], false);
const ACCESSIBLE: TableColumn = column("Accessible", &["accessible", "isaccessible"], false);
const POWER: TableColumn = column("Power", &["power", "poweravailable", "powered", "ispowered"], false);
const SPACES: TableHeader = TableHeader(&[
    column("Location", &["location", "locationname"], true),
    column("Category", &["category", "categoryname"], true),
    column("Type", &["type"], true),
    SPACE,
    SPACE_ID,
    STATUS,
    ACCESSIBLE,
    POWER,
]);
const SEATS: TableHeader = TableHeader(&[
    column("Location", &["location", "locationname"], false),
    column("Seat Name", &["seatname", "seat"], true),
    SPACE,
    SPACE_ID,
    STATUS,
    ACCESSIBLE,
    POWER,
]);
/// Seats in one row of the map. LibCal's tables have no positions.
const ROW_SEATS: usize = 10;

struct Space {
    location: String,
    name: String,
    id: String,
    is_active: bool,
}

/// Returns the catalogue. Its rules and hours are those of the sample campus, because the tables have none.
pub fn read(spaces: &Path, seats: Option<&Path>, time_zone: &str) -> Result<v1::Catalog, CatalogReadError> {
    let (mut found, mut containers) = (Locations::default(), Vec::new());
    read_table(spaces, SPACES, |table, faults| {
        for row in &table.rows {
            let [location, name, id] = ["Location", "Space Name", "Space ID"].map(|column| row.get(column).to_owned());
            let added = is_active(row).and_then(|is_active| {
                match row.get("Type").to_lowercase().chars().next() {
                    Some('c') => containers.push(Space { location, name, id, is_active }),
                    Some('b') if is_active => found.add([&location, row.get("Category"), &name], row)?,
                    Some('b') => {}
                    _ => return Err("Type: it must be B (bookable) or C (container of seats)".to_owned()),
                }
                Ok(())
            });
            faults.extend(added.err().map(|problem| row.place.fault(&problem)));
            if seats.is_none() && containers.pop().is_some_and(|space| space.is_active) {
                faults.push(row.place.fault("this space has seats: name the table of seats, too"));
            }
        }
    })?;
    if let Some(seats) = seats {
        read_table(seats, SEATS, |table, faults| {
            for row in &table.rows {
                faults.extend(found.add_to_space(&containers, row).err().map(|problem| row.place.fault(&problem)));
            }
        })?;
    }
    Ok(found.into_catalog(time_zone))
}

fn is_active(row: &NamedRow) -> Result<bool, String> {
    match row.get("Active/Inactive").to_lowercase().as_str() {
        "" | "a" | "active" => Ok(true),
        "i" | "inactive" => Ok(false),
        other => values::truth(other).ok_or_else(|| "Active/Inactive: it must be A or I".to_owned()),
    }
}

/// Seats by the names of their branch and their area.
#[derive(Default)]
struct Locations(BTreeMap<String, BTreeMap<String, Vec<v1::area::Seat>>>);

impl Locations {
    fn add_to_space(&mut self, spaces: &[Space], row: &NamedRow) -> Result<(), String> {
        let fits = |column, known: &str| known.is_empty() || ["", known].contains(&row.get(column));
        let named = spaces.iter().filter(|space| space.name == row.get("Space Name"));
        match named.filter(|space| fits("Location", &space.location) && fits("Space ID", &space.id)).collect::<Vec<_>>()
            [..]
        {
            [space] if space.is_active && is_active(row)? => {
                self.add([&space.location, &space.name, row.get("Seat Name")], row)
            }
            [_] => Ok(()),
            [] => Err(format!("there is no container {} in the table of spaces", shown(row.get("Space Name")))),
            _ => Err("several spaces have this name: add the column Location or Space ID".to_owned()),
        }
    }

    fn add(&mut self, names @ [branch, area, label]: [&str; 3], row: &NamedRow) -> Result<(), String> {
        if names.contains(&"") {
            return Err("a name is missing".to_owned());
        }
        let has = |column| values::truth(row.get(column)).ok_or_else(|| format!("{column}: it must be yes or no"));
        let seats = self.0.entry(branch.to_owned()).or_default().entry(area.to_owned()).or_default();
        seats.push(v1::area::Seat {
            id: String::new(),
            label: label.to_owned(),
            amenities: has("Power")?.then(|| "power".to_owned()).into_iter().collect(),
            accessible: has("Accessible")?,
            x: (1 + seats.len() % ROW_SEATS) as f64 * 1.5,
            y: (1 + seats.len() / ROW_SEATS) as f64 * 1.5,
        });
        Ok(())
    }

    fn into_catalog(self, time_zone: &str) -> v1::Catalog {
        let v1::Catalog { mut policies, mut branches } = catalog::sample();
        let v1::Branch { policy, hours, .. } = branches.swap_remove(0);
        policies.retain(|other| other.id == policy);
        let hours = hours.map(|hours| v1::Hours { week: hours.week, ..Default::default() });
        let usual = v1::Branch { time_zone: time_zone.to_owned(), policy, hours, ..Default::default() };
        let mut branch_ids = UsedIds::default();
        let branches = self.0.into_iter().map(|(display_name, areas)| {
            let (mut area_ids, mut seat_ids) = (UsedIds::default(), UsedIds::default());
            let areas = areas.into_iter().map(|(display_name, mut seats)| {
                seats.iter_mut().for_each(|seat| seat.id = seat_ids.make(&seat.label));
                v1::Area { id: area_ids.make(&display_name), display_name, seats, ..Default::default() }
            });
            v1::Branch { id: branch_ids.make(&display_name), display_name, areas: areas.collect(), ..usual.clone() }
        });
        v1::Catalog { policies, branches: branches.collect() }
    }
}

/// Number of uses of each id.
#[derive(Default)]
struct UsedIds(BTreeMap<String, u32>);

impl UsedIds {
    /// Returns a new id for a name: "Salle d'étude" is "salle-d-etude", and a second one "salle-d-etude--2".
    fn make(&mut self, name: &str) -> String {
        let letters: String = name.to_lowercase().nfd().filter(char::is_ascii).take(50).collect();
        let words: Vec<&str> = letters.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
        let id = if words.is_empty() { "place".to_owned() } else { words.join("-") };
        match *self.0.entry(id.clone()).and_modify(|uses| *uses += 1).or_insert(1) {
            1 => id,
            uses => format!("{id}--{uses}"),
        }
    }
}
