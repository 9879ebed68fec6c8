//! Finds the header of a table and gives the rows below it named columns. The meaning of the columns is defined
//! elsewhere.
//!
//! A table is a text file with commas, semicolons or tabs, or the sheets of a workbook. People add titles above the
//! header, empty rows and columns of their own, so all of these are passed over.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::values::{self, truth};
use super::{Faults, LineFault};
use crate::convert::catalog::shown;

/// Rows among which the header is looked for.
const HEADER_ROWS_MAX: usize = 50;
/// Largest number of rows with content. The largest list has some ten thousand seats or accounts.
const ROWS_MAX: usize = 200_000;
/// Largest size of a cell.
const CELL_BYTES_MAX: usize = 10_000;
/// Largest size of a table in memory, in bytes.
const TABLE_BYTES_MAX: usize = 128 << 20;
/// Separators of text files, and their names in messages.
const SEPARATORS: [(u8, &str); 3] = [(b',', "commas"), (b';', "semicolons"), (b'\t', "tabs")];

/// Columns that a table may have.
#[derive(Clone, Copy, Debug)]
pub struct TableHeader(pub &'static [TableColumn]);

#[derive(Clone, Copy, Debug)]
pub struct TableColumn {
    pub name: &'static str,
    /// Headings that people write for this column, as [`key`] returns them. The first one in the table counts.
    pub headings: &'static [&'static str],
    pub is_required: bool,
}

/// A table as it was saved, before its header is known.
#[derive(Debug)]
pub enum TableContent {
    Text(String),
    Workbook(Vec<Sheet>),
}

#[derive(Debug, Default)]
pub struct Sheet {
    /// Name in the workbook; empty for a text file.
    pub name: String,
    /// Rows that have any content.
    pub rows: Vec<SheetRow>,
    /// Separator of a text file, which must have all fields in each row.
    separator: Option<usize>,
    /// Size of this sheet and of those before it, in bytes.
    size: usize,
}

#[derive(Debug)]
pub struct SheetRow {
    pub line: u64,
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cell {
    Text(String),
    /// A date of a workbook, such as "2027-09-30". Only columns whose name ends in "_date" accept it.
    Date(String),
    /// Content whose text is unknown, with the reason. It matters only in a column that is read.
    Unreadable(String),
}

/// The place of a row, for messages.
#[derive(Clone, Debug)]
pub struct RowPlace {
    line: u64,
    /// Name of the sheet, if the table has several.
    sheet: Option<Rc<str>>,
}

#[derive(Debug)]
pub struct NamedRow {
    pub place: RowPlace,
    /// Decimal sign of the program that saved the table.
    pub decimal: char,
    columns: Rc<Columns>,
    cells: Vec<Cell>,
}

/// Rows below the headers of a table.
#[derive(Debug, Default)]
pub struct TableRows {
    pub rows: Vec<NamedRow>,
    /// Names of columns and sheets that were not read, such as "'Notes'".
    pub unread: Vec<String>,
}

/// Index of each known column that the table has.
type Columns = BTreeMap<&'static str, usize>;

impl Cell {
    /// Returns a cell with this text in its usual spelling, without the space around it.
    ///
    /// # Errors
    /// If the text is too long.
    pub fn of(text: &str) -> Result<Self, String> {
        match text.len() {
            0..=CELL_BYTES_MAX => Ok(Self::Text(values::usual_spelling(text).trim().to_owned())),
            size => Err(format!("a cell has {size} bytes, and at most {CELL_BYTES_MAX} are allowed")),
        }
    }

    #[must_use]
    pub fn error(text: &str) -> Self {
        Self::Unreadable(format!("its formula gives the error {}", shown(text)))
    }

    /// Returns why a column cannot use this cell.
    fn problem_in(&self, column: &str) -> Option<&str> {
        match self {
            Self::Date(_) if !column.ends_with("_date") => {
                Some("the spreadsheet has made a date of it: format the cell as text, and write it again")
            }
            Self::Unreadable(why) => Some(why),
            Self::Text(_) | Self::Date(_) => None,
        }
    }

    fn text(&self) -> &str {
        match self {
            Self::Text(text) | Self::Date(text) => text,
            Self::Unreadable(_) => "",
        }
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        matches!(self, Self::Text(text) if text.is_empty())
    }
}

impl RowPlace {
    #[must_use]
    pub fn fault(&self, problem: &str) -> LineFault {
        let problem = match &self.sheet {
            Some(sheet) => format!("sheet {}: {problem}", shown(sheet)),
            None => problem.to_owned(),
        };
        LineFault { line: self.line, problem }
    }

    #[must_use]
    pub fn line(&self) -> u64 {
        self.line
    }
}

impl NamedRow {
    /// Returns the text in this column; empty if the table has no such column.
    #[must_use]
    pub fn get(&self, column: &str) -> &str {
        self.columns.get(column).and_then(|&index| self.cells.get(index)).map(Cell::text).unwrap_or_default()
    }

    /// Returns whether the table has this column.
    #[must_use]
    pub fn has(&self, column: &str) -> bool {
        self.columns.contains_key(column)
    }

    /// Returns the parts of a cell that lists several things.
    pub fn list(&self, column: &str) -> impl Iterator<Item = &str> {
        self.get(column).split([';', ',', '\n']).map(str::trim).filter(|part| !part.is_empty())
    }
}

impl Sheet {
    /// Returns the sheet `name` of a workbook, which follows `before`.
    #[must_use]
    pub fn after(before: Option<&Self>, name: String) -> Self {
        Self { name, size: before.map_or(0, |before| before.size), ..Self::default() }
    }

    /// Adds a row, unless it is empty.
    ///
    /// # Errors
    /// If the table becomes too large.
    pub fn push(&mut self, line: u64, cells: Vec<Cell>) -> Result<(), LineFault> {
        if cells.iter().all(Cell::is_empty) {
            return Ok(());
        }
        self.size += cells.iter().map(|cell| size_of::<Cell>() + cell.text().len()).sum::<usize>();
        if self.rows.len() == ROWS_MAX || self.size > TABLE_BYTES_MAX {
            let rows = self.rows.len();
            return Err(LineFault { line, problem: format!("the table is too large: only {rows} rows could be read") });
        }
        self.rows.push(SheetRow { line, cells });
        Ok(())
    }

    /// Reads text whose line ends are line feeds.
    fn of_text(source: &str, separator: usize, rows_max: usize) -> Result<Self, LineFault> {
        let mut sheet = Self { separator: Some(separator), ..Self::default() };
        let mut reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .trim(csv::Trim::All)
            .delimiter(SEPARATORS[separator].0)
            .from_reader(source.as_bytes());
        let mut record = csv::StringRecord::new();
        let (mut line, mut counted) = (1, 0);
        while sheet.rows.len() < rows_max {
            let is_read = reader.read_record(&mut record);
            // The reader passes over empty lines before a row, so the row begins after them.
            let start = record.position().map_or(0, |position| usize::try_from(position.byte()).unwrap_or_default());
            let passed = source.get(start..).unwrap_or_default().bytes().take_while(|byte| *byte == b'\n').count();
            line += source.get(counted..start + passed).unwrap_or_default().matches('\n').count() as u64;
            counted = start + passed;
            match is_read {
                Ok(true) => {
                    // A very long cell is usually the rest of the file behind a lost quotation mark.
                    let lost =
                        |problem| LineFault { line, problem: format!("{problem}: is a quotation mark missing?") };
                    sheet.push(line, record.iter().map(Cell::of).collect::<Result<_, _>>().map_err(lost)?)?;
                }
                Ok(false) => break,
                Err(error) => return Err(LineFault { line, problem: error.to_string() }),
            }
        }
        Ok(sheet)
    }

    /// Returns the row with the most known columns among the first rows, as its index and their number.
    fn best_header(&self, header: TableHeader) -> (usize, usize) {
        let mut best = (0, 0);
        for (index, row) in self.rows.iter().take(HEADER_ROWS_MAX).enumerate() {
            let found = header.columns(&row.cells);
            let is_complete = header.0.iter().all(|column| !column.is_required || found.contains_key(column.name));
            if is_complete {
                return (index, usize::MAX);
            }
            if found.len() > best.1 {
                best = (index, found.len());
            }
        }
        best
    }
}

impl TableHeader {
    fn columns(self, cells: &[Cell]) -> Columns {
        let keys: Vec<String> = cells.iter().map(|cell| key(cell.text())).collect();
        let place = |column: &TableColumn| {
            let mut headings = column.headings.iter();
            let index = headings.find_map(|heading| keys.iter().position(|key| key == heading))?;
            Some((column.name, index))
        };
        self.0.iter().filter_map(place).collect()
    }

    /// Returns what is wrong with a header.
    fn problems(self, cells: &[Cell]) -> Vec<String> {
        let found = self.columns(cells);
        let names: Vec<&str> = self.0.iter().map(|column| column.name).collect();
        let mut problems = Vec::new();
        for column in self.0 {
            match found.get(column.name) {
                Some(&index) => {
                    let heading = key(cells[index].text());
                    if cells.iter().filter(|cell| key(cell.text()) == heading).count() > 1 {
                        problems.push(format!("the column '{}' is there twice", column.name));
                    }
                }
                None if column.is_required => {
                    problems.push(format!(
                        "the column '{}' is missing: the columns are {}",
                        column.name,
                        names.join(", ")
                    ));
                }
                None => {}
            }
        }
        problems
    }
}

/// Returns a heading in the form in which headings are compared: "X (m)" is "x", and "Seat ID" is "seatid".
fn key(heading: &str) -> String {
    let name = heading.split(['(', '[']).next().unwrap_or_default();
    name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Returns whether one of the first rows has a heading of these columns.
#[must_use]
pub fn has_column(table: &TableContent, columns: &[TableColumn]) -> bool {
    let is_heading = |cell: &str| columns.iter().any(|column| column.headings.contains(&key(cell).as_str()));
    match table {
        TableContent::Text(source) => {
            let mut lines = source.lines().take(HEADER_ROWS_MAX);
            lines.any(|line| line.split([',', ';', '\t']).any(|cell| is_heading(cell.trim_matches('"'))))
        }
        TableContent::Workbook(sheets) => {
            let mut rows = sheets.iter().flat_map(|sheet| sheet.rows.iter().take(HEADER_ROWS_MAX));
            rows.any(|row| row.cells.iter().any(|cell| is_heading(cell.text())))
        }
    }
}

/// Returns the rows that can be read, and adds a fault for each other row.
///
/// # Errors
/// If there is no header, because then the meaning of the rows is unknown, or if the table is too large.
pub fn read(table: TableContent, header: TableHeader, faults: &mut Vec<LineFault>) -> Result<TableRows, Faults> {
    let failed = |fault| Faults::new(vec![fault]);
    let sheets = match table {
        TableContent::Workbook(sheets) => sheets,
        TableContent::Text(source) => {
            let mut best = (0, 0);
            for separator in 0..SEPARATORS.len() {
                // A wrong separator may make a cell of half the file, so that such a fault says nothing yet.
                let Ok(top) = Sheet::of_text(&source, separator, HEADER_ROWS_MAX) else { continue };
                let (_, found) = top.best_header(header);
                if found > best.1 {
                    best = (separator, found);
                }
            }
            vec![Sheet::of_text(&source, best.0, usize::MAX).map_err(failed)?]
        }
    };
    let headers: Vec<(usize, usize)> = sheets.iter().map(|sheet| sheet.best_header(header)).collect();
    let is_table = |(_, found): &(usize, usize)| *found == usize::MAX;
    if !headers.iter().any(is_table) {
        let best = sheets.iter().zip(&headers).rev().max_by_key(|(_, (_, found))| *found);
        let row = best.and_then(|(sheet, (index, _))| sheet.rows.get(*index));
        let (line, cells) = row.map_or((1, [].as_slice()), |row| (row.line, row.cells.as_slice()));
        let problems = header.problems(cells).into_iter();
        return Err(Faults::new(problems.map(|problem| LineFault { line, problem }).collect()));
    }
    let has_several = headers.iter().filter(|found| is_table(found)).count() > 1;
    let mut read = TableRows::default();
    for (sheet, found) in sheets.into_iter().zip(headers) {
        if is_table(&found) {
            let name = has_several.then(|| Rc::from(sheet.name.as_str()));
            read.sheet(sheet, found.0, name, header, faults)?;
        } else if !sheet.rows.is_empty() {
            read.unread.push(shown(&sheet.name));
        }
    }
    Ok(read)
}

impl TableRows {
    fn sheet(
        &mut self,
        sheet: Sheet,
        header_index: usize,
        name: Option<Rc<str>>,
        header: TableHeader,
        faults: &mut Vec<LineFault>,
    ) -> Result<(), Faults> {
        let Sheet { name: _, rows, separator, size: _ } = sheet;
        let mut rows = rows.into_iter().skip(header_index);
        let Some(SheetRow { line, cells: headings }) = rows.next() else { return Ok(()) };
        let place = RowPlace { line, sheet: name.clone() };
        let problems = header.problems(&headings);
        if !problems.is_empty() {
            return Err(Faults::new(problems.iter().map(|problem| place.fault(problem)).collect()));
        }
        let columns = Rc::new(header.columns(&headings));
        let is_unread =
            |index: usize, heading: &Cell| !heading.is_empty() && !columns.values().any(|one| *one == index);
        let unread = headings.iter().enumerate().filter(|(index, heading)| is_unread(*index, heading));
        self.unread.extend(unread.map(|(_, heading)| shown(heading.text())));
        let width = headings.iter().rposition(|heading| !heading.is_empty()).map_or(0, |last| last + 1);
        // Spreadsheets separate by semicolons where the comma stands before decimals.
        let decimal = if separator.is_some_and(|index| SEPARATORS[index].0 == b';') { ',' } else { '.' };
        for SheetRow { line, cells } in rows {
            let place = RowPlace { line, sheet: name.clone() };
            if cells == headings {
                continue;
            }
            if let Some(separator) = separator {
                let count = cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
                if count > width {
                    let separated = SEPARATORS[separator].1;
                    faults.push(place.fault(&format!(
                        "it has {count} fields, and the header has {width}: what has {separated} stands in double quotes"
                    )));
                    continue;
                }
                // A shorter row may be the last one of a file that was cut off.
                if cells.len() < width {
                    faults.push(place.fault(&format!("it has {} fields, and the header has {width}", cells.len())));
                    continue;
                }
            }
            let known = || columns.iter().filter_map(|(name, &index)| Some((*name, cells.get(index)?)));
            // Boxes that nobody has ticked are content only for the spreadsheet.
            if known().all(|(_, cell)| matches!(cell, Cell::Text(text) if truth(text) == Some(false))) {
                continue;
            }
            let mut is_readable = true;
            for (column, cell) in known() {
                if let Some(why) = cell.problem_in(column) {
                    faults.push(place.fault(&format!("{column}: {why}")));
                    is_readable = false;
                }
            }
            if is_readable {
                self.rows.push(NamedRow { place, decimal, columns: columns.clone(), cells });
            }
        }
        Ok(())
    }
}
