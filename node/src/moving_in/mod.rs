//! Reads the files of other booking systems: seats from LibCal, and bookings from LibCal and LibreBooking.

pub mod bookings;
pub mod libcal;

use std::path::Path;

use crate::catalog::table::{self, TableColumn, TableHeader, TableRows};
use crate::catalog::{self, CatalogReadError, Faults, FileContent, LineFault};

const fn column(name: &'static str, headings: &'static [&'static str], is_required: bool) -> TableColumn {
    TableColumn { name, headings, is_required }
}

/// Reads a table, and gives it to a function that adds its own faults. Fails with all faults, if there are any.
fn read_table<T>(
    path: &Path,
    header: TableHeader,
    read: impl FnOnce(&TableRows, &mut Vec<LineFault>) -> T,
) -> Result<T, CatalogReadError> {
    let failed = |faults| CatalogReadError::Faults { path: path.to_owned(), faults };
    let FileContent::Table(content) = FileContent::of(path, catalog::load(path)?)? else {
        let problem = "this must be a table: save it as .csv, .xlsx or .ods".to_owned();
        return Err(failed(Faults::new(vec![LineFault { line: 1, problem }])));
    };
    let mut faults = Vec::new();
    let rows = table::read(content, header, &mut faults).map_err(failed)?;
    let value = read(&rows, &mut faults);
    if faults.is_empty() { Ok(value) } else { Err(failed(Faults::new(faults))) }
}
