//! `machine run` and `machine admin`, which give other commands the settings of this machine.

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use clap::{Args, FromArgMatches};

use crate::config::NodeConfig;
use crate::machine::keys::{ClusterKey, NODE_NAME};
use crate::machine::{FIRST_ADMIN_FILE, NODE_DIR, SETUP_FILE, ThisMachine};

/// The running program, also after an upgrade has replaced its file.
const PROGRAM: &str = "/proc/self/exe";
const LOOK_EVERY: Duration = Duration::from_millis(200);

pub(super) fn run_node(dir: &Path) -> anyhow::Result<ExitCode> {
    let is_missing = || dir.join(SETUP_FILE).try_exists().is_ok_and(|exists| !exists);
    if is_missing() {
        anstream::eprintln!("Waiting for `carrel machine found` or `carrel machine join` in {}.", dir.display());
    }
    while is_missing() {
        std::thread::sleep(LOOK_EVERY);
    }
    let machine = Arc::new(ThisMachine::open(dir)?);
    // With a full disk, the node still starts with its last certificates.
    if let Err(error) = ClusterKey::read(dir)?.renew(dir, &machine.own().host) {
        anstream::eprintln!("The certificates are not renewed: {error:#}");
    }
    let flags = NodeConfig::augment_args(clap::Command::new("carrel start")).no_binary_name(true);
    let config = NodeConfig::from_arg_matches(&flags.try_get_matches_from(start_flags(&machine))?)?;
    let code = crate::start::run(NodeConfig { machine: Some(machine.clone()), ..config })?;
    if !machine.restart.is_cancelled() {
        return Ok(code);
    }
    machine.delete_volume()?;
    Err(Command::new(PROGRAM).arg0("carrel").args(std::env::args_os().skip(1)).exec()).context("cannot start again")
}

/// Returns the flags of `carrel start` for this machine.
fn start_flags(machine: &ThisMachine) -> Vec<String> {
    let (own, path) = (machine.own(), |name| machine.dir.join(name).display().to_string());
    // Addresses come from the list of machines. This one only names what certificates of peers contain.
    let any_node = format!("https://{NODE_NAME}/{{ordinal}}");
    let mut flags = vec![
        ("dir", path(NODE_DIR)),
        ("tls-dir", path("peers")),
        ("ordinal", machine.ordinal.to_string()),
        ("peer-urls", any_node.clone()),
        ("client-urls", any_node),
    ];
    flags.extend(machine.dir.join(FIRST_ADMIN_FILE).exists().then(|| ("first-admin-file", path(FIRST_ADMIN_FILE))));
    let is_set = |flag: &str| std::env::var_os(format!("CARREL_{}", flag.to_uppercase().replace('-', "_"))).is_some();
    let is_https = own.client_url.starts_with("https://");
    let anywhere = if own.host.starts_with('[') { "[::]" } else { "0.0.0.0" };
    let mut defaults = vec![
        ("client-listen", format!("{anywhere}:{}", if is_https { 443 } else { own.port })),
        ("peer-listen", format!("{anywhere}:{}", own.port + 10)),
        ("admin-listen", format!("{anywhere}:{}", own.port + 20)),
        ("metrics-listen", format!("127.0.0.1:{}", own.port + 30)),
    ];
    defaults.extend((is_https && !is_set("client-tls-dir")).then_some(("acme-domain", own.host)));
    flags.extend(defaults.into_iter().filter(|(flag, _)| !is_set(flag)));
    flags.into_iter().map(|(flag, value)| format!("--{flag}={value}")).collect()
}

pub(super) fn as_admin(machine: &ThisMachine, command: &[OsString]) -> anyhow::Result<ExitCode> {
    let files = [("CARREL_CA", "ca.crt"), ("CARREL_CERT", "tls.crt"), ("CARREL_KEY", "tls.key")];
    let files = files.map(|(variable, name)| (variable, machine.dir.join("admin").join(name)));
    let urls = ["CARREL_ADMIN", "CARREL_ENDPOINTS"].map(|variable| (variable, machine.admin_urls().join(",")));
    Err(Command::new(PROGRAM).arg0("carrel").args(command).envs(files).envs(urls).exec())
        .context("cannot run the command")
}
