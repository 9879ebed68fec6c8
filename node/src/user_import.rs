//! Reads files with user accounts from another system, with hashed passwords.
//!
//! ```csv
//! user_id,role,branches,password_hash
//! amy,,,"$argon2id$v=19$m=19456,t=2,p=1$..."
//! ben,librarian,main;law,"$argon2id$v=19$m=65536,t=3,p=4$..."
//! ```
//!
//! ```yaml
//! users:
//!   - { user_id: amy, password_hash: "$argon2id$v=19$m=19456,t=2,p=1$..." }
//!   - { user_id: ben, role: librarian, branches: [main, law], password_hash: "$argon2id$v=19$m=65536,t=3,p=4$..." }
//! ```
//!
//! Users without a role are patrons. Everybody needs a password hash: without one a user could not log in, and a common
//! one would let all users log in as each other. All faults of a file are reported at once with their lines, and a file
//! with faults is not used at all. Tables may also be workbooks, and any file may be compressed, as for catalogues.

use std::collections::BTreeMap;
use std::path::Path;

use carrel_proto::v1;
use carrel_proto::v1::import_users_request::User;

use crate::catalog::table::{self, NamedRow, TableColumn, TableContent, TableHeader};
use crate::catalog::tree::{self, YamlNode, YamlValue};
use crate::catalog::values::{self, NameError};
use crate::catalog::{self, CatalogReadError, Faults, FileContent, LineFault};
use crate::convert::catalog::shown;
use crate::convert::invalid::InvalidField;
use crate::convert::request::imported_user;

const HEADER: TableHeader = TableHeader(&[
    TableColumn {
        name: "user_id",
        headings: &["userid", "user", "username", "login", "benutzername", "identifiant", "用户名"],
        is_required: true,
    },
    TableColumn { name: "role", headings: &["role", "rolle", "rôle", "角色"], is_required: false },
    TableColumn { name: "branches", headings: &["branches", "branch"], is_required: false },
    TableColumn { name: "password_hash", headings: &["passwordhash", "hash"], is_required: true },
]);

/// Mark that directories put in front of a hash. Nodes of the first releases do not know it.
const DIRECTORY_MARK: &str = "{ARGON2}";

/// The users of a file, in its order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct UserList {
    pub users: Vec<User>,
    /// Names of columns and sheets that were not read, such as "'Email'".
    pub unread: Vec<String>,
}

/// Returns the users of a file. `branches` are all branches of the library.
///
/// # Errors
/// If the file cannot be read or has faults.
pub fn read_file(path: &Path, branches: &[v1::BranchSummary]) -> Result<UserList, CatalogReadError> {
    read_bytes(path, catalog::load(path)?, branches)
}

/// Returns the users in the content of the file `name`, like [`read_file`].
///
/// # Errors
/// If the content has faults.
pub fn read_bytes(name: &Path, bytes: Vec<u8>, branches: &[v1::BranchSummary]) -> Result<UserList, CatalogReadError> {
    let users = match FileContent::of(name, bytes)? {
        // JSON is also YAML.
        FileContent::Yaml(text) | FileContent::Json(text) => read_yaml(&text, branches),
        FileContent::Table(table) => read_table(table, branches),
    };
    users.map_err(|faults| CatalogReadError::Faults { path: name.to_owned(), faults })
}

fn read_table(table: TableContent, branches: &[v1::BranchSummary]) -> Result<UserList, Faults> {
    let mut reading = UserFileReader::of(branches);
    let table = table::read(table, HEADER, &mut reading.faults)?;
    for row in &table.rows {
        reading.person(|problem| row.place.fault(problem), row.place.line(), person_of_row(row));
    }
    Ok(UserList { users: reading.finish()?, unread: table.unread })
}

fn person_of_row(row: &NamedRow) -> UserEntry {
    let text = |column| row.get(column).to_owned();
    UserEntry {
        user_id: text("user_id"),
        role: text("role"),
        branches: row.list("branches").map(str::to_owned).collect(),
        password_hash: text("password_hash"),
    }
}

fn read_yaml(source: &str, branches: &[v1::BranchSummary]) -> Result<UserList, Faults> {
    let mut reading = UserFileReader::of(branches);
    let root = tree::parse(source, &mut reading.faults).map_err(|fault| Faults::new(vec![fault]))?;
    match root.get("users").map(|users| &users.value) {
        Some(YamlValue::List(users)) => {
            for node in users {
                let line = node.line;
                let fault = |problem: &str| LineFault { line, problem: problem.to_owned() };
                match person_of_node(node) {
                    Ok(person) => reading.person(fault, line, person),
                    Err(fault) => reading.faults.push(fault),
                }
            }
        }
        Some(YamlValue::Nothing | YamlValue::Text(_) | YamlValue::Map(_)) | None => {
            let problem = "users: this is not a list of people".to_owned();
            reading.faults.push(LineFault { line: root.line_of("users").unwrap_or(root.line), problem });
        }
    }
    Ok(UserList { users: reading.finish()?, unread: Vec::new() })
}

fn person_of_node(node: &YamlNode) -> Result<UserEntry, LineFault> {
    let fields = HEADER.0.iter().map(|column| column.name).collect::<Vec<_>>().join(", ");
    let YamlValue::Map(entries) = &node.value else {
        return Err(LineFault { line: node.line, problem: format!("this is not a person, who is a map of {fields}") });
    };
    let mut person = UserEntry::default();
    for (key, value) in entries {
        let found = |problem: &str| Err(LineFault { line: key.line, problem: format!("{}: {problem}", key.text) });
        let place = match key.text.as_str() {
            "user_id" => &mut person.user_id,
            "role" => &mut person.role,
            "password_hash" => &mut person.password_hash,
            "branches" => {
                person.branches = match &value.value {
                    YamlValue::Nothing => Vec::new(),
                    YamlValue::Text(branch) => vec![branch.clone()],
                    YamlValue::List(branches) => match branches.iter().map(text_of).collect() {
                        Some(branches) => branches,
                        None => return found("it is not a list of ids"),
                    },
                    YamlValue::Map(_) => return found("it is not a list of ids"),
                };
                continue;
            }
            other => {
                let problem = format!("{} is not a field of a person: they are {fields}", shown(other));
                return Err(LineFault { line: key.line, problem });
            }
        };
        let Some(text) = text_of(value) else { return found("it is not text") };
        *place = text;
    }
    Ok(person)
}

fn text_of(node: &YamlNode) -> Option<String> {
    match &node.value {
        YamlValue::Nothing => Some(String::new()),
        YamlValue::Text(text) => Some(text.clone()),
        YamlValue::List(_) | YamlValue::Map(_) => None,
    }
}

/// A user as written in the file, in either format.
#[derive(Default)]
struct UserEntry {
    user_id: String,
    role: String,
    /// Branch ids, for example `main`.
    branches: Vec<String>,
    password_hash: String,
}

struct UserFileReader<'l> {
    /// All branches of the library.
    branches: &'l [v1::BranchSummary],
    people: Vec<User>,
    /// Line of each user name, in the form that is used for comparison.
    lines: BTreeMap<String, u64>,
    faults: Vec<LineFault>,
}

impl<'l> UserFileReader<'l> {
    fn of(branches: &'l [v1::BranchSummary]) -> Self {
        Self { branches, people: Vec::new(), lines: BTreeMap::new(), faults: Vec::new() }
    }

    /// Adds a person from `line`. `fault` adds the place to a problem.
    fn person(&mut self, fault: impl Fn(&str) -> LineFault, line: u64, person: UserEntry) {
        let UserEntry { user_id, role, branches, password_hash } = person;
        let password_hash = password_hash.strip_prefix(DIRECTORY_MARK).unwrap_or(&password_hash).to_owned();
        let role = match role.as_str() {
            "" => v1::Role::Patron,
            role => v1::Role::from_str_name(&format!("ROLE_{}", role.to_uppercase())).unwrap_or_default(),
        };
        let mut found = |problem: String| self.faults.push(fault(&problem));
        let branch = |named: &String| {
            let known = self.branches.iter();
            let id = |branch: &'l v1::BranchSummary| branch.name.strip_prefix("branches/").unwrap_or_default();
            match values::find(named, known.map(|branch| (id(branch), branch.display_name.as_str()))) {
                Ok(index) => return self.branches[index].name.clone(),
                Err(NameError::Unknown) => found(format!("branches: there is no branch {}", shown(named))),
                Err(NameError::Ambiguous) => {
                    found(format!("branches: several have the name {}, so write the id instead", shown(named)));
                }
            }
            // The fault is reported. A sound name stands in, so that there is no second fault.
            "branches/unknown".to_owned()
        };
        let branches = branches.iter().map(branch).collect();
        let user = User { user_id, role: role.into(), branches, password_hash };
        match imported_user("", &user) {
            Ok(known) => {
                if let Some(first) = self.lines.insert(known.name.key().to_string(), line) {
                    found(format!("user_id: {} is on line {first} already", shown(&user.user_id)));
                }
            }
            Err(invalid) => {
                for InvalidField { field, problem } in invalid.fields {
                    found(format!("{field}: {problem}"));
                }
            }
        }
        self.people.push(user);
    }

    fn finish(mut self) -> Result<Vec<User>, Faults> {
        if self.people.is_empty() && self.faults.is_empty() {
            self.faults.push(LineFault { line: 1, problem: "the file contains no users".to_owned() });
        }
        if self.faults.is_empty() { Ok(self.people) } else { Err(Faults::new(self.faults)) }
    }
}
