//! The chat line by line: for files, pipes, programs and screen readers.

use std::io::{BufRead, IsTerminal, Write};

use carrel_proto::v1;
use jiff::tz::TimeZone;
use tokio::sync::mpsc;

use super::rows::ChatEntry;
use super::{ChatAnswer, ChatInterface, ConversationSummary, Input};
use crate::cli::Output;
use crate::cli::context::print;
use crate::cli::errors::CliError;
use crate::cli::json;
use crate::cli::table::{counted, plain};

/// Most lines of input that wait to be handled.
const LINES_MAX: usize = 16;

pub(super) struct LineInterface {
    typed: mpsc::Receiver<String>,
    output: Output,
    here: TimeZone,
    /// Date of the latest printed line.
    date: String,
    status: String,
}

impl LineInterface {
    /// Starts a separate thread that reads the input, because reading from a terminal cannot be cancelled. No code
    /// waits for the thread.
    pub(super) fn open(output: Output, here: TimeZone) -> Self {
        let (lines, typed) = mpsc::channel(LINES_MAX);
        std::thread::spawn(move || {
            for line in std::io::stdin().lock().lines() {
                let line = match line {
                    Ok(line) => line.trim_start_matches('\u{FEFF}').to_owned(),
                    Err(error) => return eprintln!("Cannot read the rest of the input, so it was not sent: {error}"),
                };
                if lines.blocking_send(line).is_err() {
                    return;
                }
            }
        });
        Self { typed, output, here, date: String::new(), status: String::new() }
    }

    fn is_json(&self) -> bool {
        self.output == Output::Json
    }

    fn tell(&mut self, entry: &ChatEntry) -> Result<(), CliError> {
        let date = entry.date(&self.here);
        if date != self.date {
            print(&format!("– {date} –"))?;
            self.date = date;
        }
        // Lines after the first are indented, so that no message can look like another one.
        print(&plain(&format!("{} {}", entry.clock(&self.here), entry.text.replace('\n', "\n      "))))
    }
}

impl ChatInterface for LineInterface {
    fn greet(&mut self, title: &str) -> Result<(), CliError> {
        if self.is_json() { Ok(()) } else { print(title) }
    }

    fn arrived(&mut self, response: &v1::WatchInboxResponse, entry: ChatEntry, _: bool) -> Result<(), CliError> {
        if self.is_json() { print(&json::document(response).to_string()) } else { self.tell(&entry) }
    }

    fn answered(&mut self, answer: &ChatAnswer) -> Result<(), CliError> {
        match &answer.document {
            Some(document) if self.is_json() => print(&document.to_string()),
            None if self.is_json() => Ok(()),
            _ if answer.text.is_empty() => Ok(()),
            _ => print(&plain(&answer.text)),
        }
    }

    fn refused(&mut self, failure: &CliError) -> Result<(), CliError> {
        failure.report(self.output);
        Ok(())
    }

    fn status(&mut self, status: &str) -> Result<(), CliError> {
        if self.status != status {
            status.clone_into(&mut self.status);
            if !status.is_empty() && !self.is_json() {
                // A failure to print a remark is ignored.
                let _ = writeln!(anstream::stderr(), "{}", plain(status));
            }
        }
        Ok(())
    }

    fn talks(&mut self, talks: &[ConversationSummary], was_asked_for: bool) -> Result<(), CliError> {
        for ConversationSummary { with, last, unread, .. } in talks.iter().filter(|_| was_asked_for && !self.is_json())
        {
            let unread = match unread {
                0 => String::new(),
                count => format!("  [{}]", counted((*count).into(), "unread", "unread")),
            };
            print(&plain(&format!("  {with}: {last}{unread}")))?;
        }
        Ok(())
    }

    fn opened(&mut self, with: Option<&str>, history: Vec<ChatEntry>, is_new: bool) -> Result<(), CliError> {
        if let Some(with) = with.filter(|_| is_new && !self.is_json()) {
            print(&plain(&format!("With {with}; what you type goes there, until /close:")))?;
            history.iter().try_for_each(|entry| self.tell(entry))?;
        }
        Ok(())
    }

    fn keep(&mut self, _: &str) {}

    fn draw(&mut self) -> Result<(), CliError> {
        Ok(())
    }

    async fn typed(&mut self) -> Result<Input, CliError> {
        Ok(self.typed.recv().await.map_or(Input::End, Input::Line))
    }
}

/// Returns true if the input is a terminal, so that the user can answer questions.
pub(super) fn can_be_asked() -> bool {
    std::io::stdin().is_terminal()
}
