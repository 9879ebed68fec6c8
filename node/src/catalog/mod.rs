//! Catalogue files: YAML or JSON for the whole of a catalogue, and tables for the seats of some of its areas.
//!
//! ```yaml
//! policies:
//!   - id: default
//!     grid_minutes: 30          # and every other field of a policy; the later ones may be left out
//! branches:
//!   - id: main                  # ids: lower-case letters, digits and '-'
//!     display_name: Main Library
//!     time_zone: Europe/Berlin  # IANA name
//!     policy: default
//!     hours:
//!       week: { mon-thu: "08:00-22:00", fri: "08:00-02:00", sat: "10:00-13:00, 14:00-18:00", sun: closed }
//!       periods:                # other weeks, both dates included
//!         - { display_name: Exams, first_date: 2027-01-18, last_date: 2027-02-13, week: { mon-sun: "06:00-24:00" } }
//!       exceptions:             # single dates, before any week
//!         2026-12-25: closed
//!         2026-12-24: { display_name: Christmas Eve, hours: "08:00-12:00" }
//!     meals: "12:00-13:30"      # every day; may be left out
//!     areas:
//!       - id: reading-room      # may have a policy and hours of its own; exceptions and periods of the branch still
//!                               # apply, unless it has `own_holidays: true` or names the dates itself
//!         display_name: Reading Room
//!         seats:
//!           - { id: r-001, label: "1", power: true, monitor: true, accessible: true, amenities: [window], x: 1.5, y: 2
//!             }
//! ```
//!
//! A seat needs only its id, which is then also its label. `power` and `monitor` are short forms for two amenities.
//! All faults in a file are reported at once, with their lines, and a file with faults is not used at all. Any file
//! may be gzipped, under the same name.
//!
//! Tables are text files or workbooks (`table.rs`). JSON is the form of `carrel catalog export --output json`.

pub mod campus;
mod holidays;
mod hours;
mod json;
mod ods;
pub(crate) mod dates;
mod seats;
pub(crate) mod table;
pub(crate) mod tree;
pub(crate) mod values;
mod workbook;
mod write;
mod yaml;

use std::fmt;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use carrel_proto::v1;
use flate2::read::GzDecoder;
use thiserror::Error;

use self::table::TableContent;
pub use self::write::write_yaml;
pub use self::yaml::read_yaml;
use crate::text_file;

/// Maximum size of a file. The largest catalogue has 30,000 seats with lines of 130 bytes; this is four times that.
pub const FILE_BYTES_MAX: u64 = 16 * 1024 * 1024;
/// First bytes of a gzipped file.
const GZIP: [u8; 2] = [0x1f, 0x8b];
/// First bytes of a zip archive, such as a workbook in a format of today.
const ZIP: &[u8] = b"PK\x03\x04";
/// First bytes of old Excel workbooks, and of new ones with a password.
const OLE: [u8; 4] = [0xd0, 0xcf, 0x11, 0xe0];
/// Number of faults that are listed; few people read more before they correct the first.
pub const FAULTS_SHOWN_MAX: usize = 100;

#[derive(Debug, Error)]
pub enum CatalogReadError {
    #[error("cannot read {path}")]
    Read { path: PathBuf, source: io::Error },
    #[error("{path} is larger than {FILE_BYTES_MAX} bytes, which is more than Carrel reads")]
    TooLarge { path: PathBuf },
    #[error(
        "{path} has no known format by its name: Carrel reads YAML (.yaml, .yml), JSON (.json) and tables (.csv, .tsv, \
         .txt, .xlsx, .ods)"
    )]
    UnknownFormat { path: PathBuf },
    #[error("{path} is an old Excel workbook, or has a password: save it as .xlsx without a password")]
    OldWorkbook { path: PathBuf },
    #[error("{path} is not a workbook that Carrel can read: {problem}")]
    Workbook { path: PathBuf, problem: String },
    #[error("{path} has seats only: import a YAML file with their branches and areas first")]
    NothingToPutSeatsIn { path: PathBuf },
    #[error("{path}: {faults}")]
    Faults { path: PathBuf, faults: Faults },
}

/// Faults in a file; there is at least one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Faults {
    /// The first faults, in the order of the file.
    pub first: Vec<LineFault>,
    /// Total number of faults.
    pub count: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LineFault {
    /// Line number; the first line is 1.
    pub line: u64,
    pub problem: String,
}

/// Returns the sample campus that comes with Carrel.
///
/// # Panics
/// Never panics in practice: a test reads the same text.
#[must_use]
pub fn sample() -> v1::Catalog {
    read_yaml(campus::CAMPUS_YAML).expect("the campus is proven fresh and readable by a test")
}

/// A catalogue as a file wants it.
#[derive(Clone, Debug, PartialEq)]
pub struct CatalogUpdate {
    pub catalog: v1::Catalog,
    /// Names of columns and sheets that were not read, such as "'Notes'".
    pub unread: Vec<String>,
}

/// Reads a catalogue from a file. A table changes `current`, which is the cluster's catalogue.
///
/// # Errors
/// If the file cannot be read, or anything in it is wrong.
pub fn read_file(path: &Path, current: Option<&v1::Catalog>) -> Result<CatalogUpdate, CatalogReadError> {
    read_bytes(path, load(path)?, current)
}

/// Reads a catalogue from the content of the file `name`, like [`read_file`].
///
/// # Errors
/// If anything in it is wrong.
pub fn read_bytes(
    name: &Path,
    bytes: Vec<u8>,
    current: Option<&v1::Catalog>,
) -> Result<CatalogUpdate, CatalogReadError> {
    let faults = |faults| CatalogReadError::Faults { path: name.to_owned(), faults };
    let whole = |catalog| CatalogUpdate { catalog, unread: Vec::new() };
    match FileContent::of(name, bytes)? {
        FileContent::Yaml(text) => read_yaml(&text).map(whole).map_err(faults),
        FileContent::Json(text) => json::read(&text).map(whole).map_err(faults),
        FileContent::Table(table) => {
            let Some(current) = current else {
                return Err(CatalogReadError::NothingToPutSeatsIn { path: name.to_owned() });
            };
            seats::read(table, current).map_err(faults)
        }
    }
}

/// Content of a file, with the format according to its name.
pub(crate) enum FileContent {
    Yaml(String),
    Json(String),
    Table(TableContent),
}

impl FileContent {
    pub(crate) fn of(path: &Path, mut bytes: Vec<u8>) -> Result<Self, CatalogReadError> {
        let extension = path.extension().and_then(|extension| extension.to_str()).map(str::to_ascii_lowercase);
        let format: fn(String) -> Self = match extension.as_deref() {
            Some("yaml" | "yml") => Self::Yaml,
            Some("json") => Self::Json,
            Some("csv" | "tsv" | "txt" | "xlsx" | "xlsm" | "xls" | "ods") => {
                |text| Self::Table(TableContent::Text(text))
            }
            _ => return Err(CatalogReadError::UnknownFormat { path: path.to_owned() }),
        };
        if bytes.starts_with(&GZIP) {
            // Any file may be compressed, whatever its name. A ConfigMap holds a megabyte, and a large campus fits only
            // when compressed.
            let unpacked = read_at_most(GzDecoder::new(&bytes[..]));
            bytes = unpacked.map_err(|source| CatalogReadError::Read { path: path.to_owned(), source })?;
        }
        if bytes.len() as u64 > FILE_BYTES_MAX {
            return Err(CatalogReadError::TooLarge { path: path.to_owned() });
        }
        if bytes.starts_with(&OLE) {
            return Err(CatalogReadError::OldWorkbook { path: path.to_owned() });
        }
        // A workbook may have been renamed to .csv, which does not make it text.
        if bytes.starts_with(ZIP) {
            let sheets = workbook::read(&bytes);
            let sheets = sheets.map_err(|problem| CatalogReadError::Workbook { path: path.to_owned(), problem })?;
            return Ok(Self::Table(TableContent::Workbook(sheets)));
        }
        text_file::read(&bytes).map(format).map_err(|error| {
            let faults = Faults::new(vec![LineFault { line: error.line, problem: error.to_string() }]);
            CatalogReadError::Faults { path: path.to_owned(), faults }
        })
    }
}

/// Returns the content of a file, and at most one byte more than the limit.
pub(crate) fn load(path: &Path) -> Result<Vec<u8>, CatalogReadError> {
    let read = File::open(path).and_then(read_at_most);
    read.map_err(|source| CatalogReadError::Read { path: path.to_owned(), source })
}

/// Reads at most one byte more than the limit, so that a larger file is noticed.
fn read_at_most(from: impl Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    from.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

impl Faults {
    pub(crate) fn new(mut all: Vec<LineFault>) -> Self {
        all.sort();
        all.dedup();
        let count = all.len();
        all.truncate(FAULTS_SHOWN_MAX);
        Self { first: all, count }
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plural = if self.count == 1 { "" } else { "s" };
        write!(f, "{} fault{plural}", self.count)?;
        for LineFault { line, problem } in &self.first {
            write!(f, "\n  line {line}: {problem}")?;
        }
        match self.count - self.first.len() {
            0 => Ok(()),
            more => write!(f, "\n  and {more} more"),
        }
    }
}

impl std::error::Error for Faults {}
