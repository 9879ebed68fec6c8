//! Commands that import many accounts: users import, users hash.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use carrel_domain::user_import::USERS_PER_REQUEST_MAX;
use carrel_proto::client::{Options, new_request_id};
use carrel_proto::v1;
use prost::Message;
use tonic::Code;

use crate::catalog::{self, CatalogReadError, FileContent};
use crate::cli::context::{Context, print};
use crate::cli::errors::CliError;
use crate::cli::names::short;
use crate::cli::table::{counted, plain};
use crate::convert::request::{PASSWORD_BYTES_MAX, PASSWORD_BYTES_MIN};
use crate::people_file::PeopleList;
use crate::user_import::UserList;
use crate::{passwords, people_file, user_import};

pub(in crate::cli) const HELP: &str = "\
If the file has errors, the command lists them with their lines and imports nothing. Existing accounts keep their \
password and role, so you can import the same file again.

A table is a CSV file or a workbook (.xlsx, .ods) and needs a header. Other columns are passed over. Without a role, \
the account is a patron. Separate the branches of a librarian by ';':
  user_id,role,branches,password_hash
  amy,,,\"$argon2id$v=19$m=19456,t=2,p=1$...\"
  ben,librarian,lindenhof;ried,\"$argon2id$v=19$m=19456,t=2,p=1$...\"

YAML has the same fields under 'users':
  users:
    - { user_id: amy, password_hash: \"$argon2id$v=19$m=19456,t=2,p=1$...\" }

A table with one of the columns external_id, display_name, card_number, groups and end_date is a list of people who may \
also sign in elsewhere. It needs no passwords, creates who is missing and changes who is there:
  user_id,external_id,display_name,email,card_number,groups,end_date
  maria.garcia@uni.example,4711,Maria García,maria@uni.example,0815,law;doctoral,2027-09-30

Hashes are argon2id in PHC string format. `carrel users hash` prints one.";

/// Largest size of the accounts in one request, with room to spare: a message may have 256 KiB.
const BATCH_BYTES_MAX: usize = 240 * 1024;
/// Number of names that a message lists.
const NAMES_SHOWN_MAX: usize = 10;
/// Time limits of an import. A thousand accounts take milliseconds, unless many requests come at once.
pub(in crate::cli) const PATIENT: Options = Options {
    connect_timeout: Duration::from_secs(1),
    attempt_timeout: Duration::from_secs(10),
    deadline: Duration::from_secs(60),
};

pub(in crate::cli) async fn import(context: &Context, file: &Path, dry_run: bool) -> Result<(), CliError> {
    let refused = |error: CatalogReadError| match error {
        CatalogReadError::Read { path, source } => {
            CliError::Local { doing: format!("reading {}", path.display()), source }
        }
        error => CliError::refused(Code::InvalidArgument, "FIELD_INVALID", error.to_string())
            .advise(|_| vec!["No account was imported.".to_owned()]),
    };
    let content = catalog::load(file).map_err(refused)?;
    if let Ok(FileContent::Table(table)) = FileContent::of(file, content.clone())
        && people_file::is_directory(&table)
    {
        let people = people_file::read(table);
        let people = people.map_err(|faults| refused(CatalogReadError::Faults { path: file.to_owned(), faults }))?;
        return import_people(context, people, dry_run).await;
    }
    let client = context.client()?.with_options(PATIENT);
    let branches = context.wait(client.list_branches(v1::ListBranchesRequest::default())).await?.branches;
    let UserList { users: people, unread } = user_import::read_bytes(file, content, &branches).map_err(refused)?;
    if !unread.is_empty() {
        context.remark(&format!("Columns and sheets that were not read: {}", plain(&unread.join(", "))));
    }
    let names: Vec<String> = people.iter().map(|user| user.user_id.clone()).collect();
    let mut all = v1::ImportUsersResponse::default();
    for users in batches(people) {
        let request = v1::ImportUsersRequest { request_id: new_request_id(), users, validate_only: dry_run };
        let so_far = match all.created_count {
            0 => "No account was imported.".to_owned(),
            made => format!("{} before the error: import the file again to continue.", people_made(made)),
        };
        let response = context.wait(client.import_users(request)).await.map_err(|failure| {
            let again = "Import the file again: accounts that exist by now are kept.";
            failure.advise(|_| vec![so_far]).advise_if_in_doubt(|| again.to_owned())
        })?;
        all.created_count += response.created_count;
        all.existing_users.extend(response.existing_users);
        all.commit = response.commit;
    }
    context.answer(&all, || {
        let mut text = if dry_run {
            let accounts = counted(all.created_count.into(), "account", "accounts");
            format!("The file has no errors: {accounts} to create.")
        } else {
            format!("{}.", people_made(all.created_count))
        };
        if !all.existing_users.is_empty() {
            text += &format!(" Existing accounts, unchanged: {}.", some_of(&all.existing_users));
        }
        if !dry_run {
            return text;
        }
        text += " Nothing was changed.";
        let existing: BTreeSet<String> = all.existing_users.iter().map(|name| short(name).to_lowercase()).collect();
        let new: Vec<&str> =
            names.iter().filter(|name| !existing.contains(&name.to_lowercase())).map(String::as_str).collect();
        if new.is_empty() { text } else { text + "\nAccounts to create: " + &new.join(", ") }
    })
}

/// Creates and changes the people of a directory.
async fn import_people(context: &Context, people: PeopleList, dry_run: bool) -> Result<(), CliError> {
    let PeopleList { updates, unread } = people;
    if !unread.is_empty() {
        context.remark(&format!("Columns and sheets that were not read: {}", plain(&unread.join(", "))));
    }
    let client = context.client()?.with_options(PATIENT);
    let mut all = v1::UpdateUsersResponse::default();
    let mut sent = 0;
    for updates in batches(updates) {
        let names: Vec<String> = updates.iter().map(|update| update.user_id.clone()).collect();
        let request = v1::UpdateUsersRequest {
            request_id: new_request_id(),
            updates,
            create_missing: true,
            sync: true,
            validate_only: dry_run,
        };
        let so_far = format!("{sent} people were done before the error: import the file again to continue.");
        let response = context.wait(client.update_users(request)).await;
        let response = response.map_err(|failure| failure.advise(|_| vec![so_far]))?;
        for refused in response.refused {
            let name = usize::try_from(refused.position).ok().and_then(|position| names.get(position));
            let message = format!("{}: {}", name.map_or("?", String::as_str), refused.message);
            all.refused.push(v1::update_users_response::Refused {
                position: refused.position + sent,
                message,
                ..refused
            });
        }
        all.created_count += response.created_count;
        all.changed_count += response.changed_count;
        all.commit = response.commit;
        sent += i32::try_from(names.len()).unwrap_or(i32::MAX);
    }
    context.answer(&all, || {
        let (created, changed) = (all.created_count, all.changed_count);
        let refused: String = all.refused.iter().map(|refused| format!("\n  {}", refused.message)).collect();
        let refused = if refused.is_empty() { refused } else { format!("\nRefused:{refused}") };
        if dry_run {
            format!("People to create: {created}, to change: {changed}. Nothing was changed.{refused}")
        } else {
            format!("People created: {created}, changed: {changed}.{refused}")
        }
    })
}

fn people_made(count: i32) -> String {
    format!("{} created", counted(count.into(), "account", "accounts"))
}

/// Splits the accounts into as few requests as possible, in their order.
fn batches<M: Message>(people: Vec<M>) -> Vec<Vec<M>> {
    let mut batches: Vec<Vec<M>> = Vec::new();
    let mut bytes = 0;
    for user in people {
        // The field's tag and length take up to 8 bytes.
        let more = user.encoded_len() + 8;
        match batches.last_mut() {
            Some(last) if last.len() < USERS_PER_REQUEST_MAX as usize && bytes + more <= BATCH_BYTES_MAX => {
                last.push(user);
                bytes += more;
            }
            _ => {
                batches.push(vec![user]);
                bytes = more;
            }
        }
    }
    batches
}

fn some_of(names: &[String]) -> String {
    let shown: Vec<String> = names.iter().take(NAMES_SHOWN_MAX).map(|name| short(name)).collect();
    match names.len() - shown.len() {
        0 => shown.join(", "),
        more => format!("{} and {more} more", shown.join(", ")),
    }
}

pub(in crate::cli) fn print_hash(password: &str) -> Result<(), CliError> {
    let length = password.len();
    if !(PASSWORD_BYTES_MIN..=PASSWORD_BYTES_MAX).contains(&length) {
        let problem =
            format!("a password has {PASSWORD_BYTES_MIN} to {PASSWORD_BYTES_MAX} bytes, and this one {length}");
        return Err(CliError::Usage(problem));
    }
    let hash = passwords::hash(password.as_bytes()).map_err(|error| CliError::Failed(error.into()))?;
    print(&hash.0)
}

#[cfg(test)]
mod tests {
    use carrel_proto::v1::import_users_request::User;

    use super::*;

    #[test]
    fn a_file_goes_in_requests_that_are_not_too_large() {
        let user = |number: usize, branches: usize| User {
            user_id: format!("user-{number}"),
            branches: vec!["branches/main".to_owned(); branches],
            password_hash: "$argon2id$v=19$m=19456,t=2,p=1$c29tZXNhbHQ$".to_owned() + &"a".repeat(43),
            ..User::default()
        };
        let few: Vec<User> = (0..2_500).map(|number| user(number, 0)).collect();
        assert_eq!(batches(few.clone()).iter().map(Vec::len).collect::<Vec<_>>(), [1_000, 1_000, 500]);
        assert_eq!(batches(few.clone()).concat(), few);
        let wide = batches((0..1_000).map(|number| user(number, 60)).collect());
        assert!(wide.len() > 3);
        for users in wide {
            let request = v1::ImportUsersRequest { request_id: new_request_id(), users, validate_only: true };
            assert!(request.encoded_len() <= crate::grpc::bounds::MESSAGE_BYTES_MAX);
        }
        assert!(batches(Vec::<User>::new()).is_empty());
    }
}
