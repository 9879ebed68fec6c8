//! Reads the sheets of a workbook: .xlsx of Excel, and .ods of LibreOffice. Hidden sheets are left out.

use std::io::{self, BufReader, Cursor, Read};

use calamine::{DataRef, Reader, SheetType, SheetVisible, Xlsx, XlsxError};
use zip::ZipArchive;

use super::LineFault;
use super::ods;
use super::table::{Cell, Sheet};

/// Largest size of a workbook when it is unpacked.
const UNPACKED_BYTES_MAX: u64 = 128 << 20;
/// Largest number of columns with content.
pub const COLUMNS_MAX: usize = 1_000;
/// Content of an OpenDocument workbook.
const ODS_CONTENT: &str = "content.xml";

/// Returns the sheets, or the reason why they cannot be read.
pub fn read(bytes: &[u8]) -> Result<Vec<Sheet>, String> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|error| error.to_string())?;
    let mut unpacked = 0;
    for index in 0..archive.len() {
        let file = archive.by_index(index).map_err(|error| error.to_string())?;
        let size = io::copy(&mut file.take(UNPACKED_BYTES_MAX + 1), &mut io::sink());
        unpacked += size.map_err(|error| error.to_string())?;
        if unpacked > UNPACKED_BYTES_MAX {
            return Err(format!("it unpacks to more than {} MiB", UNPACKED_BYTES_MAX >> 20));
        }
    }
    if archive.index_for_name(ODS_CONTENT).is_some() {
        let content = archive.by_name(ODS_CONTENT).map_err(|error| error.to_string())?;
        return ods::read(BufReader::new(content));
    }
    let mut book: Xlsx<_> = calamine::open_workbook_from_rs(Cursor::new(bytes)).map_err(told)?;
    let is_shown =
        |sheet: &&calamine::Sheet| sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet;
    let names: Vec<String> = book.sheets_metadata().iter().filter(is_shown).map(|sheet| sheet.name.clone()).collect();
    let mut sheets = Vec::with_capacity(names.len());
    for name in names {
        let sheet = Sheet::after(sheets.last(), name);
        sheets.push(xlsx_sheet(&mut book, sheet)?);
    }
    Ok(sheets)
}

fn told(error: XlsxError) -> String {
    error.to_string()
}

/// Reads cell by cell, because one cell in the last corner of a sheet must not make billions of empty ones.
fn xlsx_sheet(book: &mut Xlsx<Cursor<&[u8]>>, mut sheet: Sheet) -> Result<Sheet, String> {
    let name = sheet.name.clone();
    let mut cells = book.worksheet_cells_reader(&name).map_err(told)?;
    let (mut line, mut row) = (1, Vec::new());
    while let Some(cell) = cells.next_cell().map_err(told)? {
        let (index, column) = cell.get_position();
        let at = u64::from(index) + 1;
        if at != line {
            sheet.push(line, std::mem::take(&mut row)).map_err(|fault| in_sheet(&name, &fault))?;
            line = at;
        }
        let fault = |problem| in_sheet(&name, &LineFault { line, problem });
        let content = content(cell.get_value()).map_err(fault)?;
        put(&mut row, column as usize, 1, content).map_err(fault)?;
    }
    sheet.push(line, row).map_err(|fault| in_sheet(&name, &fault))?;
    Ok(sheet)
}

fn content(value: &DataRef<'_>) -> Result<Cell, String> {
    match value {
        DataRef::Empty => Cell::of(""),
        DataRef::String(text) => Cell::of(text),
        DataRef::SharedString(text) => Cell::of(text),
        DataRef::Int(number) => Cell::of(&number.to_string()),
        DataRef::Float(number) => Cell::of(&number.to_string()),
        DataRef::Bool(truth) => Cell::of(if *truth { "TRUE" } else { "FALSE" }),
        DataRef::Error(error) => Ok(Cell::error(&error.to_string())),
        DataRef::DateTime(time) => {
            let (year, month, day, hour, minute, ..) = time.to_ymd_hms_milli();
            Ok(Cell::Date(format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}")))
        }
        DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => Ok(Cell::Date(text.clone())),
    }
}

/// Puts the content into `count` cells of a row from `column` on.
pub fn put(row: &mut Vec<Cell>, column: usize, count: usize, content: Cell) -> Result<(), String> {
    if content.is_empty() {
        return Ok(());
    }
    let end = column.saturating_add(count);
    if end > COLUMNS_MAX {
        return Err(format!("there are more than {COLUMNS_MAX} columns"));
    }
    if row.len() < end {
        row.resize(end, Cell::Text(String::new()));
    }
    row[column..end].fill(content);
    Ok(())
}

pub fn in_sheet(sheet: &str, LineFault { line, problem }: &LineFault) -> String {
    format!("line {line} of sheet '{sheet}': {problem}")
}
