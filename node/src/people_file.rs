//! Reads tables with people from the institution's directory: names, cards, groups and more.
//!
//! ```csv
//! user_id,external_id,display_name,email,card_number,groups,end_date
//! maria.garcia@uni.example,4711,Maria García,maria.garcia@uni.example,0815,law;doctoral,2027-09-30
//! ```
//!
//! A table without any of these columns is a list of accounts with passwords; see `user_import`. A column that is
//! missing changes nothing, and an empty cell removes the value.

use std::collections::BTreeMap;
use std::path::Path;

use carrel_proto::v1;
use carrel_proto::v1::update_users_request::{Emails, Groups, Update};

use crate::catalog::dates::DateOrder;
use crate::catalog::table::{self, NamedRow, TableColumn, TableContent, TableHeader};
use crate::catalog::{CatalogReadError, Faults, FileContent, LineFault};
use crate::convert::catalog::shown;
use crate::convert::invalid::InvalidField;
use crate::convert::people;

const PROFILE: &[TableColumn] = &[
    TableColumn {
        name: "external_id",
        headings: &["externalid", "matriculation", "employeenumber", "matrikelnummer", "matricule", "学号"],
        is_required: false,
    },
    TableColumn {
        name: "display_name",
        headings: &["displayname", "fullname", "anzeigename", "nomcomplet", "姓名"],
        is_required: false,
    },
    TableColumn { name: "email", headings: &["email", "emails", "mail", "courriel", "邮箱"], is_required: false },
    TableColumn {
        name: "card_number",
        headings: &["cardnumber", "card", "barcode", "ausweisnummer", "numérodecarte", "卡号"],
        is_required: false,
    },
    TableColumn { name: "language", headings: &["language", "sprache", "langue", "语言"], is_required: false },
    TableColumn {
        name: "groups", headings: &["groups", "group", "gruppen", "groupes", "用户组"], is_required: false
    },
    TableColumn {
        name: "end_date",
        headings: &["enddate", "validuntil", "gültigbis", "datedefin", "有效期至"],
        is_required: false,
    },
];

/// Columns by which a directory is told from a list of accounts. Lists of accounts may have addresses, too.
const TELLING: &[TableColumn] = &[PROFILE[0], PROFILE[1], PROFILE[3], PROFILE[5], PROFILE[6]];

const HEADER: TableHeader = TableHeader(&[
    TableColumn {
        name: "user_id",
        headings: &["userid", "user", "username", "login", "benutzername", "identifiant", "用户名"],
        is_required: true,
    },
    TableColumn { name: "role", headings: &["role", "rolle", "rôle", "角色"], is_required: false },
    TableColumn { name: "branches", headings: &["branches", "branch"], is_required: false },
    TableColumn { name: "password_hash", headings: &["passwordhash", "hash"], is_required: false },
    PROFILE[0],
    PROFILE[1],
    PROFILE[2],
    PROFILE[3],
    PROFILE[4],
    PROFILE[5],
    PROFILE[6],
]);

/// The people of a table, in its order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PeopleList {
    pub updates: Vec<Update>,
    /// Names of columns and sheets that were not read, such as "'Notes'".
    pub unread: Vec<String>,
}

/// Returns whether a table has one of the columns that only people from a directory have.
#[must_use]
pub(crate) fn is_directory(table: &TableContent) -> bool {
    table::has_column(table, TELLING)
}

/// Returns the people in the content of the file `name`, which must be a table.
///
/// # Errors
/// If the content has faults.
pub fn read_bytes(name: &Path, bytes: Vec<u8>) -> Result<PeopleList, CatalogReadError> {
    let faults = |faults| CatalogReadError::Faults { path: name.to_owned(), faults };
    match FileContent::of(name, bytes)? {
        FileContent::Table(table) => read(table).map_err(faults),
        FileContent::Yaml(_) | FileContent::Json(_) => {
            let problem = "a directory is a table: save it as .csv, .xlsx or .ods".to_owned();
            Err(faults(Faults::new(vec![LineFault { line: 1, problem }])))
        }
    }
}

/// Reads the people of a table.
///
/// # Errors
/// Returns all faults with their lines.
pub(crate) fn read(table: TableContent) -> Result<PeopleList, Faults> {
    let mut faults = Vec::new();
    let table = table::read(table, HEADER, &mut faults)?;
    let order = DateOrder::of(&table, "end_date");
    let mut lines: BTreeMap<String, u64> = BTreeMap::new();
    let mut updates = Vec::with_capacity(table.rows.len());
    for row in &table.rows {
        let update = update_of(row, order).and_then(|update| match people::update("", &update) {
            Ok(known) => {
                let line = row.place.line();
                match lines.insert(known.name.key().to_string(), line) {
                    Some(first) => Err(vec![format!("user_id: {} is on line {first} already", known.name)]),
                    None => Ok(update),
                }
            }
            Err(invalid) => Err(invalid
                .fields
                .into_iter()
                .map(|InvalidField { field, problem }| format!("{field}: {problem}"))
                .collect()),
        });
        match update {
            Ok(update) => updates.push(update),
            Err(problems) => faults.extend(problems.iter().map(|problem| row.place.fault(problem))),
        }
    }
    if updates.is_empty() && faults.is_empty() {
        faults.push(LineFault { line: 1, problem: "the file contains no people".to_owned() });
    }
    if faults.is_empty() { Ok(PeopleList { updates, unread: table.unread }) } else { Err(Faults::new(faults)) }
}

/// Returns whether a spreadsheet has rewritten a number, as in `1.23457E+11`. Its last digits are then lost.
fn has_exponent(cell: &str) -> bool {
    cell.to_ascii_uppercase().contains("E+") && cell.replace(',', ".").parse::<f64>().is_ok()
}

/// Returns a key without the decimals that a program has added to it: `123.0` and `123,00` are `123`.
fn whole_number(key: &str) -> &str {
    match key.split_once(['.', ',']) {
        Some((digits, "0" | "00")) if digits.parse::<u128>().is_ok() => digits,
        _ => key,
    }
}

fn update_of(row: &NamedRow, order: DateOrder) -> Result<Update, Vec<String>> {
    if let Some(column) =
        ["user_id", "external_id", "card_number"].into_iter().find(|column| has_exponent(row.get(column)))
    {
        let advice = "format the column as text and export the people again";
        return Err(vec![format!(
            "{column}: a spreadsheet has shortened the number to {}: {advice}",
            shown(row.get(column))
        )]);
    }
    let text = |column| row.has(column).then(|| row.get(column).to_owned());
    let key = |column| row.has(column).then(|| whole_number(row.get(column)).to_owned());
    let list = |column| row.list(column).map(str::to_owned).collect::<Vec<_>>();
    let role = match row.get("role") {
        "" => v1::Role::Unspecified,
        role => v1::Role::from_str_name(&format!("ROLE_{}", role.to_uppercase()))
            .ok_or_else(|| vec![format!("role: there is no role {}", shown(role))])?,
    };
    let end_time = match row.get("end_date") {
        "" => None,
        date => Some(order.read(date).and_then(end_of).ok_or_else(|| {
            vec![format!("end_date: {} is not a date like 2027-09-30; day and month must be clear", shown(date))]
        })?),
    };
    let group = |group: String| v1::Membership { group, ..v1::Membership::default() };
    Ok(Update {
        user_id: key("user_id").unwrap_or_default(),
        external_id: key("external_id"),
        display_name: text("display_name"),
        card_number: key("card_number"),
        language: text("language"),
        emails: row.has("email").then(|| Emails { emails: list("email") }),
        groups: row.has("groups").then(|| Groups { groups: list("groups").into_iter().map(group).collect() }),
        role: role.into(),
        branches: list("branches").into_iter().map(|branch| format!("branches/{branch}")).collect(),
        no_end: row.has("end_date") && end_time.is_none(),
        end_time,
        password_hash: row.get("password_hash").to_owned(),
        ..Update::default()
    })
}

/// Returns the end of a date in the time zone of this computer.
#[must_use]
pub fn end_of_day(date: &str) -> Option<prost_types::Timestamp> {
    end_of(DateOrder::Unknown.read(date)?)
}

fn end_of(date: jiff::civil::Date) -> Option<prost_types::Timestamp> {
    let instant = date.tomorrow().ok()?.to_zoned(jiff::tz::TimeZone::system()).ok()?.timestamp();
    Some(prost_types::Timestamp { seconds: instant.as_second(), nanos: 0 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rest_of_a_table_tells_the_day_from_the_month() {
        for (text, date) in [
            ("login;end date\namy;03/04/2027\n", "2027-04-03"),
            ("Identifiant;Date de fin\namy;03/04/27\n", "2027-04-03"),
            ("login,end date\namy,03/04/2027\nben,30/09/2027\n", "2027-04-03"),
            ("login;end date\namy;03/04/2027\nben;09/30/2027\n", "2027-03-04"),
        ] {
            assert_eq!(read(table(text)).expect(text).updates[0].end_time, end_of_day(date), "{text}");
        }
        assert!(read(table("Identifiant,Date de fin\namy,03/04/2027\n")).is_err(), "March or April");
        assert!(read(table("login;end date\namy;03/04/2027\nben;09/30/2027\ncem;30/09/2027\n")).is_err());
    }

    #[test]
    fn a_key_loses_the_decimals_that_a_program_has_added() {
        let people = read(table("login;external_id\na;123.0\nb;0124,00\nc;12.000\nd;x.0\n")).expect("a sound table");
        let keys: Vec<_> = people.updates.into_iter().filter_map(|person| person.external_id).collect();
        assert_eq!(keys, ["123", "0124", "12.000", "x.0"]);
    }

    fn table(text: &str) -> TableContent {
        TableContent::Text(text.to_owned())
    }

    #[test]
    fn a_directory_is_read_and_missing_columns_change_nothing() {
        let text = "Login;Full name;Groups;End date\nmaria@uni.example;Maria García;law, staff;2027-09-30\nben;;;\n";
        assert!(is_directory(&table(text)));
        assert!(!is_directory(&table("user_id,password_hash\namy,hash\n")));
        for heading in ["Benutzername;Anzeigename;Gruppen;Gültig bis", "用户名;姓名;用户组;有效期至"] {
            let translated = text.replace("Login;Full name;Groups;End date", heading);
            assert_eq!(read(table(&translated)).expect(heading).updates, read(table(text)).expect("English").updates);
        }
        let read = read(table(text)).expect("a sound table");
        let [maria, ben] = read.updates.as_slice() else { panic!("{read:?}") };
        assert_eq!(
            (maria.user_id.as_str(), maria.display_name.as_deref()),
            ("maria@uni.example", Some("Maria García"))
        );
        assert_eq!(maria.groups.as_ref().map(|groups| groups.groups.len()), Some(2));
        assert_eq!((ben.display_name.as_deref(), ben.no_end, ben.external_id.as_deref()), (Some(""), true, None));
    }

    #[test]
    fn a_number_that_a_spreadsheet_has_shortened_is_refused() {
        let faults = read(table("user_id;external_id;card_number\namy;1.23457E+11;\nben;;4,2e+12\ncem;7;12E34\n"));
        let faults = faults.expect_err("two faults").first;
        assert_eq!(faults.iter().map(|fault| fault.line).collect::<Vec<_>>(), [2, 3], "{faults:?}");
    }

    #[test]
    fn every_fault_has_its_line() {
        let faults = read(table("user_id,groups,end_date\namy,law,soon\nben,Law Students,\nben,law,\nben,,\n"));
        let faults = faults.expect_err("three faults").first;
        assert_eq!(faults.iter().map(|fault| fault.line).collect::<Vec<_>>(), [2, 3, 5], "{faults:?}");
    }
}
