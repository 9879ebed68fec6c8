//! The context of a client command: the client, the session and the output.

use std::cell::OnceCell;
use std::io::{self, Write};
use std::path::Path;
use std::time::Duration;

use carrel_proto::client::{Client, ClientError, ClientTls, InvalidEndpoint, Options};
use carrel_proto::v1;
use indicatif::ProgressBar;
use jiff::tz::TimeZone;
use prost::{Message, Name};

use super::errors::CliError;
use super::pages::ListPage;
use super::session::Store;
use crate::cli::{Globals, Output, json};
use crate::text_file;
use carrel_telemetry::traces;

/// Time after which a command shows that it is waiting.
const PATIENCE: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(in crate::cli) struct Context {
    client: Client,
    /// First configured endpoint.
    endpoint: String,
    output: Output,
    tls: Option<ClientTls>,
    pub(in crate::cli) store: Store,
    zones: OnceCell<Zones>,
    /// Name of the branch, seat or reservation that the command concerns.
    subject: OnceCell<String>,
}

/// Time zones of the branches, by resource name.
#[derive(Clone, Debug, Default)]
pub struct Zones {
    branches: Vec<(String, TimeZone)>,
}

impl Context {
    pub(in crate::cli) fn new(globals: Globals) -> Result<Context, CliError> {
        let deadline = Duration::from_secs(globals.timeout.into());
        let client = client(&globals, Options { deadline, ..Options::default() })?;
        let tls = tls(&globals)?;
        let endpoint = globals.endpoints().into_iter().next().unwrap_or_default();
        let store = Store::new(globals.config)?;
        Ok(Context {
            client,
            endpoint,
            output: globals.output,
            tls,
            store,
            zones: OnceCell::new(),
            subject: OnceCell::new(),
        })
    }

    /// Returns a client without a session.
    pub(in crate::cli) fn anonymous(&self) -> Client {
        self.client.clone()
    }

    /// Returns a client with the stored session. Without a session, the server decides what the client may do.
    pub(in crate::cli) fn client(&self) -> Result<Client, CliError> {
        match self.store.load()? {
            Some(session) => self
                .client
                .clone()
                .with_session(&session.token)
                .map_err(|_| self.store.unreadable("contains no valid token")),
            None => Ok(self.client.clone()),
        }
    }

    /// Returns the URL of a node, for use in other programs.
    pub(in crate::cli) fn endpoint(&self) -> &str {
        &self.endpoint
    }

    pub(in crate::cli) fn tls(&self) -> Option<&ClientTls> {
        self.tls.as_ref()
    }

    pub(in crate::cli) fn is_json(&self) -> bool {
        self.output == Output::Json
    }

    /// Waits for a call and shows this if it takes long.
    pub(in crate::cli) async fn wait<T>(
        &self,
        call: impl Future<Output = Result<T, ClientError>>,
    ) -> Result<T, CliError> {
        let mut call = std::pin::pin!(call);
        let result = match tokio::time::timeout(PATIENCE, &mut call).await {
            Ok(result) => result,
            Err(_) => {
                // Draws on standard error, and only if that is a terminal.
                let spinner = ProgressBar::new_spinner().with_message("waiting for an answer");
                spinner.enable_steady_tick(Duration::from_millis(100));
                let result = call.await;
                spinner.finish_and_clear();
                result
            }
        };
        let numbered = |failure: CliError| match self.subject.get() {
            Some(name) if name.starts_with("reservations/") => failure.with_number(super::names::id(name)),
            _ => failure,
        };
        match result.map_err(CliError::from).map_err(numbered) {
            // Times in errors are shown in the time zone of the branch, as everywhere else.
            Err(failure) if failure.has_times() && !self.is_json() => {
                let zones = self.zones_if_known().await;
                let place = self.place().await;
                let named: Vec<&str> = failure.seats().into_iter().chain(place.as_deref()).collect();
                let clock = zones.shared_by(named.into_iter());
                Err(failure.on_the_clock(clock))
            }
            result => result,
        }
    }

    /// Sets the subject of the command, so that errors show times in the time zone of its branch.
    pub(in crate::cli) fn is_about(&self, name: &str) {
        // Only the first subject counts. Other names in the same command are in the same branch.
        let _ = self.subject.set(name.to_owned());
    }

    /// Returns the branch of the command's subject, or a name in it. It is needed for an error message, so further
    /// errors are ignored.
    async fn place(&self) -> Option<String> {
        let subject = self.subject.get()?;
        if !subject.starts_with("reservations/") {
            return Some(subject.clone());
        }
        let request = v1::GetReservationRequest { name: subject.clone(), read: None };
        let response = self.client().ok()?.get_reservation(request).await.ok()?;
        response.reservation.map(|reservation| reservation.seat)
    }

    /// Prints the answer of the command as text or JSON.
    pub(in crate::cli) fn answer<M: Message + Name>(
        &self,
        response: &M,
        text: impl FnOnce() -> String,
    ) -> Result<(), CliError> {
        match self.output {
            Output::Table => print(&text()),
            Output::Json => print(&json::document(response).to_string()),
        }
    }

    /// Prints a remark for people to standard error.
    pub(in crate::cli) fn remark(&self, text: &str) {
        if !self.is_json() {
            // A failure to print a remark is ignored.
            let _ = writeln!(anstream::stderr(), "{text}");
        }
    }

    /// Prints a remark if the list was too long to be shown in full.
    pub(in crate::cli) fn remark_if_cut(&self, list: &impl ListPage) {
        if !list.next_page_token().is_empty() {
            self.remark(&format!("Only the first {} are shown.", list.row_count()));
        }
    }

    /// Returns the time zone of a branch, or an error if the branch does not exist.
    pub(in crate::cli) async fn zone_of(&self, branch: &str) -> Result<TimeZone, CliError> {
        let zones = self.zones().await?;
        zones.of(branch).cloned().ok_or_else(|| {
            let known: Vec<&str> = zones.branches.iter().map(|(name, _)| super::names::id(name)).collect();
            let known = if known.is_empty() {
                "there are no branches yet".into()
            } else {
                format!("known: {}", known.join(", "))
            };
            CliError::refused(
                tonic::Code::NotFound,
                "BRANCH_NOT_FOUND",
                format!("there is no branch {}; {known}", super::names::short(branch)),
            )
        })
    }

    /// Returns the time zones for text output. They are empty, which means UTC, for JSON or if they cannot be read.
    pub(in crate::cli) async fn zones_for_text(&self) -> &Zones {
        const NONE: &Zones = &Zones { branches: Vec::new() };
        if self.is_json() { NONE } else { self.zones().await.unwrap_or(NONE) }
    }

    /// Returns the time zones for an error message, so further errors are ignored.
    async fn zones_if_known(&self) -> Zones {
        if let Some(zones) = self.zones.get() {
            return zones.clone();
        }
        let branches = self.client.list_branches(v1::ListBranchesRequest::default()).await;
        branches.map(|response| Zones::new(&response.branches)).unwrap_or_default()
    }

    async fn zones(&self) -> Result<&Zones, CliError> {
        if let Some(zones) = self.zones.get() {
            return Ok(zones);
        }
        let branches = self.wait(self.client.list_branches(v1::ListBranchesRequest::default())).await?.branches;
        Ok(self.zones.get_or_init(|| Zones::new(&branches)))
    }
}

/// Returns a client for the configured endpoints. It uses TLS if they begin with https://.
pub(in crate::cli) fn client(globals: &Globals, options: Options) -> Result<Client, CliError> {
    let client = connect(globals.endpoints(), options, tls(globals)?.as_ref(), "--endpoints")?;
    Ok(match traces::outgoing_of_command() {
        Some(trace) => client.with_trace(trace),
        None => client,
    })
}

/// Reads the files of --ca, --cert and --key.
pub(in crate::cli) fn tls(globals: &Globals) -> Result<Option<ClientTls>, CliError> {
    let read = |file: &Path| -> Result<Vec<u8>, CliError> {
        let bytes = std::fs::read(file);
        let bytes = bytes.map_err(|source| CliError::Local { doing: format!("reading {}", file.display()), source })?;
        // PEM is text. With a byte-order mark, its first certificate would be passed over.
        Ok(text_file::read(&bytes).map(String::into_bytes).unwrap_or(bytes))
    };
    let Some(ca) = &globals.ca else { return Ok(None) };
    let tls = ClientTls::trusting(read(ca)?);
    Ok(Some(match (&globals.cert, &globals.key) {
        (Some(certificate), Some(key)) => tls.showing(read(certificate)?, read(key)?),
        _ => tls,
    }))
}

fn system_authorities() -> Option<ClientTls> {
    std::fs::read(openssl_probe::probe().cert_file?).ok().map(ClientTls::trusting)
}

/// Returns a client for the URLs that were given with `option`.
pub(in crate::cli) fn connect<E: AsRef<str>>(
    urls: impl IntoIterator<Item = E>,
    options: Options,
    tls: Option<&ClientTls>,
    option: &str,
) -> Result<Client, CliError> {
    let urls: Vec<E> = urls.into_iter().collect();
    // Only client ports have certificates of public authorities.
    let is_public = option == "--endpoints" && urls.iter().all(|url| url.as_ref().starts_with("https://"));
    let client = match &tls.cloned().or_else(|| is_public.then(system_authorities)?) {
        None => Client::new(urls, options),
        Some(tls) => Client::secured(urls, options, tls),
    };
    client.map_err(|error| match error {
        InvalidEndpoint::NoAuthority { .. } => CliError::Usage(format!("{option}: {error}: set it with --ca FILE")),
        // The setting --ca may apply to every command and need not mean this URL.
        InvalidEndpoint::Plain { url } => CliError::Usage(format!(
            "{option}: {url} uses http://, but --ca requires TLS: use https:// addresses with {option}, or remove --ca \
             (CARREL_CA)"
        )),
        InvalidEndpoint::Tls { .. } => CliError::Usage(format!("--ca, --cert, --key: {error}")),
        other => CliError::Usage(format!("{option}: {other}")),
    })
}

impl Zones {
    pub(in crate::cli) fn new(branches: &[v1::BranchSummary]) -> Zones {
        // An unknown time zone is shown as UTC.
        let zone = |name: &str| TimeZone::get(name).unwrap_or(TimeZone::UTC);
        Zones { branches: branches.iter().map(|branch| (branch.name.clone(), zone(&branch.time_zone))).collect() }
    }

    /// Returns the time zone of a branch or of anything in it, for example `branches/main/seats/r-101`.
    pub(in crate::cli) fn of(&self, name: &str) -> Option<&TimeZone> {
        let inside =
            |branch: &str| name.strip_prefix(branch).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        self.branches.iter().find(|(branch, _)| inside(branch)).map(|(_, zone)| zone)
    }

    /// Returns the common time zone of all branches, if they have one.
    pub(in crate::cli) fn only(&self) -> Option<&TimeZone> {
        let (_, first) = self.branches.first()?;
        self.branches.iter().all(|(_, zone)| zone == first).then_some(first)
    }

    /// Returns one time zone for everything that is shown together: that of the given names if they share one, or else
    /// that of all branches, or else that of this computer.
    pub(in crate::cli) fn shared_by<'a>(&self, names: impl Iterator<Item = &'a str>) -> TimeZone {
        let mut known = names.filter_map(|name| self.of(name));
        let shared = known.next().filter(|first| known.all(|other| other == *first));
        shared.or(self.only()).cloned().unwrap_or_else(TimeZone::system)
    }

    pub(in crate::cli) fn of_or_utc(&self, name: &str) -> TimeZone {
        self.of(name).cloned().unwrap_or(TimeZone::UTC)
    }
}

/// Writes text to standard output at once, with a line feed at its end.
pub(in crate::cli) fn print(text: &str) -> Result<(), CliError> {
    let mut out = anstream::stdout().lock();
    let end = if text.ends_with('\n') { "" } else { "\n" };
    write!(out, "{text}{end}").and_then(|()| out.flush()).map_err(|source| {
        if source.kind() == io::ErrorKind::BrokenPipe {
            CliError::NobodyListens
        } else {
            CliError::Local { doing: "writing the answer".into(), source }
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everything_in_a_branch_has_its_zone() {
        let branch = |name: &str, zone: &str| v1::BranchSummary {
            name: name.into(),
            time_zone: zone.into(),
            ..Default::default()
        };
        let zones = Zones::new(&[branch("branches/law", "Europe/Berlin"), branch("branches/law-2", "America/Chicago")]);
        let name = |of: &str| zones.of(of).and_then(TimeZone::iana_name);
        assert_eq!(name("branches/law"), Some("Europe/Berlin"));
        assert_eq!(name("branches/law/seats/a"), Some("Europe/Berlin"));
        assert_eq!(name("branches/law-2/areas/b"), Some("America/Chicago"));
        assert_eq!(name("branches/la"), None);
        let shared = |names: &[&str]| zones.shared_by(names.iter().copied());
        let one = shared(&["branches/law/seats/a", "branches/law", "reservations/1"]);
        assert_eq!(one.iana_name(), Some("Europe/Berlin"));
        assert_eq!(shared(&["branches/law", "branches/law-2"]), TimeZone::system());
    }
}
