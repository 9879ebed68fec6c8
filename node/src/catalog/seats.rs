//! Reads a table of seats into a catalogue. Its columns are branch, area, seat, label, power, monitor, accessible,
//! amenities, x and y.
//!
//! Only the first three are required. The table replaces all seats of the areas that it names, and changes nothing
//! else.

use std::collections::{BTreeMap, BTreeSet};

use carrel_domain::catalog::{Fault, FaultLocation};
use carrel_proto::v1;

use super::table::{self, NamedRow, RowPlace, TableColumn, TableContent, TableHeader};
use super::values::{self, NameError};
use super::{CatalogUpdate, Faults, LineFault};
use crate::convert::catalog::{ReportedPlaces, shown, to_draft};

const HEADER: TableHeader = TableHeader(&[
    TableColumn {
        name: "branch",
        headings: &["branchid", "branch", "branchname", "library", "bibliothek", "bibliothèque", "图书馆"],
        is_required: true,
    },
    TableColumn {
        name: "area",
        headings: &["areaid", "area", "areaname", "bereich", "espace", "区域"],
        is_required: true,
    },
    TableColumn {
        name: "seat",
        headings: &["seatid", "seat", "id", "platz", "sitzplatz", "place", "座位"],
        is_required: true,
    },
    TableColumn {
        name: "label",
        headings: &["label", "seatlabel", "seatname", "beschriftung", "libellé", "标签"],
        is_required: false,
    },
    TableColumn { name: "power", headings: &["power", "steckdose", "prise", "电源"], is_required: false },
    TableColumn { name: "monitor", headings: &["monitor", "bildschirm", "écran", "显示器"], is_required: false },
    TableColumn { name: "accessible", headings: &["accessible", "barrierefrei", "无障碍"], is_required: false },
    TableColumn {
        name: "amenities",
        headings: &["amenities", "amenity", "ausstattung", "équipements", "设施"],
        is_required: false,
    },
    TableColumn { name: "x", headings: &["x"], is_required: false },
    TableColumn { name: "y", headings: &["y"], is_required: false },
]);

/// Returns `current` with the seats of the table.
///
/// # Errors
/// Returns all faults in the table.
pub fn read(table: TableContent, current: &v1::Catalog) -> Result<CatalogUpdate, Faults> {
    let mut reading = SeatTableReader::new(current);
    let table = table::read(table, HEADER, &mut reading.faults)?;
    table.rows.iter().for_each(|row| reading.row(row));
    Ok(CatalogUpdate { catalog: reading.finish()?, unread: table.unread })
}

/// Indexes of a branch and of one of its areas.
type AreaIndexes = (usize, usize);

struct SeatTableReader {
    catalog: v1::Catalog,
    /// Area that each pair of a branch and an area in the table means, or what is wrong with the pair.
    areas: BTreeMap<(String, String), Result<AreaIndexes, String>>,
    /// Areas that the table names, and the place of each of their seats.
    places: BTreeMap<AreaIndexes, Vec<RowPlace>>,
    faults: Vec<LineFault>,
    told: BTreeSet<FaultLocation>,
}

impl SeatTableReader {
    fn new(current: &v1::Catalog) -> Self {
        Self {
            catalog: current.clone(),
            areas: BTreeMap::new(),
            places: BTreeMap::new(),
            faults: Vec::new(),
            told: BTreeSet::new(),
        }
    }

    fn row(&mut self, row: &NamedRow) {
        let named = (row.get("branch").to_owned(), row.get("area").to_owned());
        let catalog = &self.catalog;
        let found = self.areas.entry(named).or_insert_with_key(|(branch, area)| find_area(catalog, branch, area));
        let (branch, area) = match found {
            Ok(found) => *found,
            Err(problem) => {
                self.faults.push(row.place.fault(problem));
                return;
            }
        };
        let places = self.places.entry((branch, area)).or_default();
        let at = FaultLocation {
            branch: Some(branch),
            area: Some(area),
            seat: Some(places.len()),
            ..FaultLocation::default()
        };
        places.push(row.place.clone());
        let seat = self.seat(row, &at);
        let seats = &mut self.catalog.branches[branch].areas[area].seats;
        if at.seat == Some(0) {
            seats.clear();
        }
        seats.push(seat);
    }

    fn seat(&mut self, row: &NamedRow, at: &FaultLocation) -> v1::area::Seat {
        let mut problems: Vec<(&'static str, String)> = Vec::new();
        let mut truth = |column: &'static str| {
            values::truth(row.get(column)).unwrap_or_else(|| {
                problems.push((column, format!("{} is neither true nor false", shown(row.get(column)))));
                false
            })
        };
        let mut amenities: Vec<String> =
            ["power", "monitor"].into_iter().filter(|amenity| truth(amenity)).map(str::to_owned).collect();
        let accessible = truth("accessible");
        // Spreadsheets begin a cell with a capital letter by themselves. Ids and amenities have none.
        amenities.extend(row.list("amenities").map(str::to_lowercase));
        let mut metres = |column: &'static str| match row.get(column) {
            "" => 0.0,
            text => values::number(text, row.decimal).unwrap_or_else(|problem| {
                problems.push((column, problem));
                0.0
            }),
        };
        let (x, y) = (metres("x"), metres("y"));
        let id = row.get("seat").to_lowercase();
        let label = if row.get("label").is_empty() { row.get("seat") } else { row.get("label") }.to_owned();
        for (field, problem) in problems {
            self.told.insert(FaultLocation { field, ..at.clone() });
            self.faults.push(row.place.fault(&format!("{field}: {problem}")));
        }
        v1::area::Seat { id, label, amenities, accessible, x, y }
    }

    fn finish(mut self) -> Result<v1::Catalog, Faults> {
        if self.places.is_empty() && self.faults.is_empty() {
            self.faults.push(LineFault { line: 1, problem: "there are no seats in it".to_owned() });
        }
        self.kept_seats();
        let told = ReportedPlaces(std::mem::take(&mut self.told));
        let mut elsewhere = Vec::new();
        for Fault { place, problem } in to_draft(&self.catalog).err().unwrap_or_default() {
            if told.covers(&place) {
                continue;
            }
            let row = place
                .branch
                .zip(place.area)
                .zip(place.seat)
                .and_then(|(area, seat)| self.places.get(&area).and_then(|places| places.get(seat)));
            // In the table, the column of a seat's id is called `seat`.
            let field = if place.seat.is_some() && place.field == "id" { "seat" } else { place.field };
            let problem = format!("{field}: {problem}");
            match row {
                Some(row) => self.faults.push(row.fault(&problem)),
                None => elsewhere.push(LineFault { line: 1, problem }),
            }
        }
        // Faults outside the table usually follow from those in it, so they are reported only if the table has none.
        if self.faults.is_empty() {
            self.faults = elsewhere;
        }
        if self.faults.is_empty() { Ok(self.catalog) } else { Err(Faults::new(self.faults)) }
    }

    /// Reports seats in the table whose id belongs to another seat of the same branch that is not in the table.
    fn kept_seats(&mut self) {
        for (branch_index, branch) in self.catalog.branches.iter().enumerate() {
            let mut kept: BTreeMap<&str, &str> = BTreeMap::new();
            for (area_index, area) in branch.areas.iter().enumerate() {
                if !self.places.contains_key(&(branch_index, area_index)) {
                    kept.extend(area.seats.iter().map(|seat| (seat.id.as_str(), area.id.as_str())));
                }
            }
            for (&(_, area), places) in self.places.range((branch_index, 0)..(branch_index + 1, 0)) {
                for (index, (seat, place)) in branch.areas[area].seats.iter().zip(places).enumerate() {
                    if let Some(other) = kept.get(seat.id.as_str()) {
                        let problem = format!("seat: area '{other}', which keeps its seats, has '{}' already", seat.id);
                        self.faults.push(place.fault(&problem));
                        self.told.insert(FaultLocation {
                            branch: Some(branch_index),
                            area: Some(area),
                            seat: Some(index),
                            field: "id",
                            ..FaultLocation::default()
                        });
                    }
                }
            }
        }
    }
}

/// Returns the area that the table means.
fn find_area(catalog: &v1::Catalog, branch: &str, area: &str) -> Result<AreaIndexes, String> {
    let ambiguous = |column: &str| format!("{column}: several have this name, so write the id instead");
    let branches = catalog.branches.iter().map(|branch| (branch.id.as_str(), branch.display_name.as_str()));
    let branch_index = values::find(branch, branches).map_err(|error| match error {
        NameError::Unknown if branch.is_empty() => "branch: it is empty, but each seat needs it".to_owned(),
        NameError::Unknown => format!("branch: there is no branch {}", shown(branch)),
        NameError::Ambiguous => ambiguous("branch"),
    })?;
    let found = &catalog.branches[branch_index];
    let areas = found.areas.iter().map(|area| (area.id.as_str(), area.display_name.as_str()));
    let area_index = values::find(area, areas).map_err(|error| match error {
        NameError::Unknown if area.is_empty() => "area: it is empty, but each seat needs it".to_owned(),
        NameError::Unknown => format!("area: there is no area {} in branch '{}'", shown(area), found.id),
        NameError::Ambiguous => ambiguous("area"),
    })?;
    Ok((branch_index, area_index))
}
