//! Reads the sheets of an OpenDocument workbook from its `content.xml`.
//!
//! The format stores equal cells and rows once, with their number. A small file can therefore describe billions of
//! them, so they are counted here before they are made. calamine makes them all.

use std::collections::BTreeSet;
use std::io::BufRead;

use quick_xml::Reader;
use quick_xml::escape::{resolve_predefined_entity, unescape};
use quick_xml::events::{BytesStart, Event};

use super::LineFault;
use super::table::{Cell, Sheet};
use super::workbook::{in_sheet, put};

/// Returns the sheets, or the reason why they cannot be read.
pub fn read(content: impl BufRead) -> Result<Vec<Sheet>, String> {
    let mut xml = Reader::from_reader(content);
    xml.config_mut().expand_empty_elements = true;
    let mut reading = OdsReader::default();
    let mut buffer = Vec::new();
    loop {
        match xml.read_event_into(&mut buffer).map_err(|error| error.to_string())? {
            Event::Start(tag) => reading.start(&tag)?,
            Event::End(tag) => reading.end(tag.name().into_inner())?,
            Event::Text(text) => reading.text(&text.xml10_content()),
            Event::CData(text) => reading.text(&text.xml10_content()),
            Event::GeneralRef(entity) => match entity.resolve_char_ref().map_err(|error| error.to_string())? {
                Some(character) => reading.text(character.encode_utf8(&mut [0; 4])),
                None => reading.text(resolve_predefined_entity(&entity.into_inner()).unwrap_or_default()),
            },
            Event::Eof => return Ok(reading.sheets),
            Event::Empty(_) | Event::Comment(_) | Event::Decl(_) | Event::PI(_) | Event::DocType(_) => {}
        }
        buffer.clear();
    }
}

#[derive(Default)]
struct OdsReader {
    sheets: Vec<Sheet>,
    /// Styles that hide a sheet.
    hidden: BTreeSet<String>,
    style: String,
    /// Sheet that is being read, unless it is hidden.
    sheet: Option<Sheet>,
    line: u64,
    row: Vec<Cell>,
    row_count: u64,
    column: usize,
    cell: Option<OdsCell>,
    /// Number of open comments, whose text is not that of the cell.
    comments: usize,
}

#[derive(Default)]
struct OdsCell {
    count: usize,
    kind: String,
    value: Option<String>,
    text: String,
    has_paragraph: bool,
}

impl OdsReader {
    fn start(&mut self, tag: &BytesStart<'_>) -> Result<(), String> {
        match tag.name().into_inner() {
            "style:style" => self.style = attribute(tag, "style:name")?.unwrap_or_default(),
            "style:table-properties" if attribute(tag, "table:display")?.as_deref() == Some("false") => {
                self.hidden.insert(self.style.clone());
            }
            "table:table" => {
                let is_hidden = attribute(tag, "table:style-name")?.is_some_and(|style| self.hidden.contains(&style));
                let name = attribute(tag, "table:name")?.unwrap_or_default();
                self.sheet = (!is_hidden).then(|| Sheet::after(self.sheets.last(), name));
                self.line = 1;
            }
            "table:table-row" => {
                self.row_count = count(tag, "table:number-rows-repeated")?;
                self.column = 0;
            }
            "table:table-cell" | "table:covered-table-cell" => {
                let kind = attribute(tag, "calcext:value-type")?.filter(|kind| kind == "error");
                let kind = kind.or(attribute(tag, "office:value-type")?).unwrap_or_default();
                let value = match kind.as_str() {
                    "float" | "percentage" | "currency" => attribute(tag, "office:value")?,
                    "date" => attribute(tag, "office:date-value")?,
                    "boolean" => attribute(tag, "office:boolean-value")?,
                    "string" => attribute(tag, "office:string-value")?,
                    _ => None,
                };
                let count = usize::try_from(count(tag, "table:number-columns-repeated")?).unwrap_or(usize::MAX);
                self.cell = Some(OdsCell { count, kind, value, ..OdsCell::default() });
            }
            "office:annotation" => self.comments += 1,
            "text:p" => {
                if let (Some(cell), 0) = (&mut self.cell, self.comments)
                    && std::mem::replace(&mut cell.has_paragraph, true)
                {
                    cell.text.push('\n');
                }
            }
            "text:s" => {
                let spaces = usize::try_from(count(tag, "text:c")?).unwrap_or(usize::MAX);
                self.text(&" ".repeat(spaces.min(100)));
            }
            "text:tab" => self.text("\t"),
            "text:line-break" => self.text("\n"),
            _ => {}
        }
        Ok(())
    }

    fn text(&mut self, text: &str) {
        if let (Some(cell), 0) = (&mut self.cell, self.comments)
            && cell.has_paragraph
        {
            cell.text.push_str(text);
        }
    }

    fn end(&mut self, name: &str) -> Result<(), String> {
        match name {
            "office:annotation" => self.comments = self.comments.saturating_sub(1),
            "table:table-cell" | "table:covered-table-cell" => {
                if let (Some(cell), Some(sheet)) = (self.cell.take(), &self.sheet) {
                    let count = cell.count;
                    let content = cell.content().and_then(|content| put(&mut self.row, self.column, count, content));
                    content.map_err(|problem| in_sheet(&sheet.name, &LineFault { line: self.line, problem }))?;
                    self.column = self.column.saturating_add(count);
                }
            }
            "table:table-row" => {
                let row = std::mem::take(&mut self.row);
                let next = self.line.saturating_add(self.row_count);
                if let (Some(sheet), false) = (&mut self.sheet, row.is_empty()) {
                    for line in self.line..next {
                        sheet.push(line, row.clone()).map_err(|fault| in_sheet(&sheet.name, &fault))?;
                    }
                }
                self.line = next;
            }
            "table:table" => self.sheets.extend(self.sheet.take()),
            _ => {}
        }
        Ok(())
    }
}

impl OdsCell {
    fn content(self) -> Result<Cell, String> {
        match (self.kind.as_str(), self.value) {
            ("error", _) => Ok(Cell::error(self.text.trim())),
            ("date" | "time", value) => Ok(Cell::Date(value.unwrap_or(self.text))),
            ("float" | "percentage" | "currency", Some(value)) => match value.parse::<f64>() {
                Ok(number) => Cell::of(&number.to_string()),
                Err(_) => Cell::of(&value),
            },
            (_, Some(value)) => Cell::of(&value),
            (_, None) => Cell::of(&self.text),
        }
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Result<Option<String>, String> {
    let Some(found) = tag.try_get_attribute(name).map_err(|error| error.to_string())? else { return Ok(None) };
    Ok(Some(unescape(&found.value).map_err(|error| error.to_string())?.into_owned()))
}

/// Returns the number of equal cells or rows that the tag stands for.
fn count(tag: &BytesStart<'_>, name: &str) -> Result<u64, String> {
    Ok(attribute(tag, name)?.and_then(|count| count.parse().ok()).unwrap_or(1))
}
