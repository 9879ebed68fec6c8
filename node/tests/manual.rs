//! The page docs/cli.md lists every command with its options, docs/configuration.md every limit for clients, and
//! docs/api.md every reason and event. `UPDATE_DOCS=1` writes them.

use std::fmt::Write;
use std::path::Path;

use carrel_node::convert::reasons::{self, REASONS};
use carrel_node::grpc::{CallLimit, call_limits};
use carrel_node::json::problem;
use carrel_node::notifications::{EventExample, examples};
use carrel_proto::client::code_name;
use clap::builder::StyledStr;
use clap::{Arg, Command};
use tonic::Status;

const LIMITS_HEAD: &str = "| limit for each node | default | error beyond it | flag |\n";
const INTRODUCTION: &str = "# Command line

`carrel` is one program: the commands of users, librarians and operators, and the node itself. `carrel COMMAND --help`
prints the same texts as this page. `UPDATE_DOCS=1 cargo test --package carrel-node --test manual` writes this page.
";

#[test]
fn the_command_line_is_documented() {
    let mut carrel = carrel_node::cli::command().term_width(100);
    carrel.build();
    let page = page(&carrel).expect("text can be written to a string");
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("node/ has a parent").join("docs/cli.md");
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(&path, &page).expect("the page can be written");
    }
    let written = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(written == page, "docs/cli.md is out of date: UPDATE_DOCS=1 writes it");
}

#[test]
fn the_limits_for_clients_are_documented() {
    let path =
        Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("node/ has a parent").join("docs/configuration.md");
    let written = std::fs::read_to_string(&path).expect("the page exists");
    let mut table = format!("{LIMITS_HEAD}|---|--:|---|---|\n");
    for CallLimit { limit, default, reason, flag } in call_limits() {
        let flag = flag.map(|flag| format!("`{flag}`")).unwrap_or_default();
        writeln!(table, "| {limit} | {default} | {reason} | {flag} |").expect("text can be written to a string");
    }
    let (before, rest) = written.split_once(LIMITS_HEAD).expect("the page has the table");
    let (_, after) = rest.split_once("\n\n").expect("text follows the table");
    let page = format!("{before}{table}\n{after}");
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(&path, &page).expect("the page can be written");
    } else {
        assert!(written == page, "the limits in docs/configuration.md are out of date: UPDATE_DOCS=1 writes them");
    }
}

/// Replaces the text between a heading and the next one.
fn with_section(page: &str, heading: &str, text: &str) -> String {
    let (before, rest) = page.split_once(&format!("\n{heading}\n")).unwrap_or_else(|| panic!("{heading} is missing"));
    let after = rest.find("\n## ").map_or("", |next| &rest[next..]);
    format!("{before}\n{heading}\n\n{}\n{after}", text.trim())
}

#[test]
fn reasons_and_events_are_documented() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("node/ has a parent").join("docs/api.md");
    let written = std::fs::read_to_string(&path).expect("the page exists");
    let page = with_section(&written, "## Reasons", &reasons().expect("text can be written to a string"));
    let page = with_section(&page, "## Events", &events().expect("text can be written to a string"));
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(&path, &page).expect("the page can be written");
    } else {
        assert!(written == page, "the reasons or events in docs/api.md are out of date: UPDATE_DOCS=1 writes them");
    }
}

fn reasons() -> Result<String, std::fmt::Error> {
    let mut text = "| reason | HTTP | gRPC | when | what a program does |\n|---|--:|---|---|---|\n".to_owned();
    for entry in REASONS {
        let (http, code) = (problem::http_status(&Status::new(entry.code, "")), code_name(entry.code));
        let http = [("PATH_NOT_FOUND", 404), ("HTTP_METHOD_INVALID", 405), ("CONTENT_TYPE_INVALID", 415)]
            .into_iter()
            .find_map(|(name, http)| (name == entry.name).then_some(http))
            .unwrap_or(http.as_u16());
        writeln!(text, "| `{}` | {http} | {code} | {} | {} |", entry.name, entry.when, entry.advice)?;
    }
    writeln!(text, "\nMetadata has details for programs. Some keys are there only in some of the cases.\n")?;
    writeln!(text, "| reason | key | meaning |\n|---|---|---|")?;
    for entry in REASONS {
        for (key, meaning) in entry.metadata {
            writeln!(text, "| `{}` | `{key}` | {meaning} |", entry.name)?;
        }
    }
    Ok(text)
}

fn events() -> Result<String, std::fmt::Error> {
    let mut text =
        "Webhooks get these events. [Notifications](notifications.md#webhooks) says how to allow and register a \
                    receiver.\n"
            .to_owned();
    for EventExample { when, event } in examples() {
        writeln!(text, "\n{when}:\n\n```json\n{event:#}\n```")?;
    }
    Ok(text)
}

/// A refusal without an entry would have no explanation in the documentation.
#[test]
fn every_reason_in_the_code_is_in_the_table() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/convert/errors/refusal.rs");
    let code = std::fs::read_to_string(path).expect("a source file");
    let code = code.split("#[cfg(test)]").next().expect("a text has a first part");
    let is_reason = |text: &&str| text.len() > 3 && text.chars().all(|c| c.is_ascii_uppercase() || c == '_');
    let texts = code.split('"').skip(1).step_by(2).filter(is_reason).filter(|text| !text.ends_with('_'));
    let missing: Vec<&str> = texts.filter(|name| reasons::entry(name).is_none()).collect();
    assert!(missing.is_empty(), "add these to node/src/convert/errors/reasons.rs: {missing:?}");
}

fn page(carrel: &Command) -> Result<String, std::fmt::Error> {
    let mut page = format!("{INTRODUCTION}\n{}\n", paragraphs(carrel.get_after_help()));
    writeln!(page, "## Options of every command\n")?;
    options(carrel.get_arguments().filter(|option| option.is_global_set()), &mut page)?;
    writeln!(page, "\n## Commands\n\n| command | purpose |\n|---|---|")?;
    for command in visible(carrel) {
        let name = command.get_name();
        writeln!(page, "| [`carrel {name}`](#carrel-{name}) | {} |", cell(&about(command)))?;
    }
    for command in visible(carrel) {
        section(command, &format!("carrel {}", command.get_name()), 2, &mut page)?;
    }
    Ok(page)
}

fn section(command: &Command, path: &str, depth: usize, page: &mut String) -> std::fmt::Result {
    writeln!(page, "\n{} {path}\n", "#".repeat(depth))?;
    let long = command.get_long_about().or(command.get_about()).map(ToString::to_string).unwrap_or_default();
    writeln!(page, "{}\n", long.trim())?;
    let aliases: Vec<String> = command.get_visible_aliases().map(|alias| format!("`{alias}`")).collect();
    if !aliases.is_empty() {
        writeln!(page, "Also: {}.\n", aliases.join(", "))?;
    }
    if !command.has_subcommands() {
        let usage = command.clone().render_usage().to_string();
        writeln!(page, "```\n{}\n```", usage.trim_start_matches("Usage: ").trim())?;
    }
    let own = command
        .get_arguments()
        .filter(|option| !option.is_global_set() && !["help", "version"].contains(&option.get_id().as_str()));
    let mut table = String::new();
    options(own, &mut table)?;
    if !table.is_empty() {
        writeln!(page, "\n{table}")?;
    }
    let notes = paragraphs(command.get_after_help());
    if !notes.is_empty() {
        writeln!(page, "{notes}")?;
    }
    for inner in visible(command) {
        section(inner, &format!("{path} {}", inner.get_name()), depth + 1, page)?;
    }
    Ok(())
}

fn visible(command: &Command) -> impl Iterator<Item = &Command> {
    command.get_subcommands().filter(|inner| !inner.is_hide_set() && inner.get_name() != "help")
}

fn options<'a>(all: impl Iterator<Item = &'a Arg>, page: &mut String) -> std::fmt::Result {
    let mut rows = all.filter(|option| !option.is_hide_set()).peekable();
    if rows.peek().is_some() {
        writeln!(page, "| option | meaning | default |\n|---|---|---|")?;
    }
    for option in rows {
        let values = option.get_value_names().unwrap_or_default().iter().map(ToString::to_string);
        let values = values.collect::<Vec<_>>().join(" ");
        let name = match option.get_long() {
            Some(long) if option.get_action().takes_values() => format!("--{long} {values}"),
            Some(long) => format!("--{long}"),
            None => values,
        };
        let meaning = option.get_long_help().or(option.get_help()).map(ToString::to_string).unwrap_or_default();
        let variable = option.get_env().map(|name| format!("Variable: `{}`", name.to_string_lossy()));
        let takes_values = option.get_action().takes_values();
        let default = option.get_default_values().iter().filter(|_| takes_values).map(|value| value.to_string_lossy());
        let default = default.collect::<Vec<_>>().join(",");
        let default = if default.is_empty() { default } else { format!("`{default}`") };
        let sentences = meaning.split("\n\n").map(ToOwned::to_owned).chain(variable);
        let sentences = sentences.map(|sentence| sentence.trim().trim_end_matches('.').to_owned());
        let meaning = sentences.collect::<Vec<_>>().join(". ");
        writeln!(page, "| `{}` | {} | {default} |", cell(&name), cell(&meaning))?;
    }
    Ok(())
}

fn about(command: &Command) -> String {
    command.get_about().map(ToString::to_string).unwrap_or_default()
}

/// Renders the text after a help page. Indented lines are examples.
fn paragraphs(text: Option<&StyledStr>) -> String {
    let text = text.map(ToString::to_string).unwrap_or_default();
    let (mut page, mut is_code) = (String::new(), false);
    for line in text.lines() {
        let is_example = line.starts_with("  ");
        if is_example != is_code {
            page.push_str(if is_example { "\n```\n" } else { "```\n\n" });
            is_code = is_example;
        }
        page.push_str(line.strip_prefix("  ").unwrap_or(line));
        page.push('\n');
    }
    if is_code {
        page.push_str("```\n");
    }
    page
}

/// Fits text into a cell of a table.
fn cell(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ").replace('|', "\\|").replace('<', "&lt;")
}
