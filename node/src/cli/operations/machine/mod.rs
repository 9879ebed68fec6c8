//! Commands for a cluster on machines without Kubernetes.

mod members;
mod running;
mod setting_up;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Subcommand};

use crate::cli::context::print;
use crate::cli::errors::CliError;
use crate::cli::{Output, one_thread};
use crate::machine::ThisMachine;
use crate::machine::keys::{ClusterKey, Invitation};
use setting_up::NewMachine;

/// Run a library on one to seven machines, without Kubernetes
#[derive(Args, Debug)]
#[command(after_help = "\
Examples:
  carrel machine found --host seats.example.org --https
  ssh root@seats.example.org carrel machine invite | carrel machine join --host seats2.example.org
  carrel machine list")]
pub(in crate::cli) struct MachineCommand {
    /// Directory for the keys and the data of this machine
    #[arg(long, env = "CARREL_MACHINE_DIR", value_name = "DIR", default_value = "/var/lib/carrel", global = true)]
    dir: PathBuf,
    #[command(subcommand)]
    action: MachineAction,
}

#[derive(Debug, Subcommand)]
enum MachineAction {
    /// Found a library on this machine, and print the password of its first admin
    Found(NewMachine),
    /// Print the invitation with which other machines join. It opens all data, so keep it secret
    Invite,
    /// Add this machine to a library. Reads the invitation from standard input
    Join {
        #[command(flatten)]
        new: NewMachine,
        /// Vote, but serve no clients: for a third place beside two server rooms
        #[arg(long, conflicts_with = "https")]
        witness: bool,
    },
    /// List the machines, and say how many of them may fail
    List,
    /// Remove a machine for good, whether it still runs or not
    Remove {
        /// Its host, or HOST:PORT, as `carrel machine list` shows it
        host: String,
    },
    /// Run the node of this machine; waits for `found` or `join`. The variables of `carrel start` apply
    Run,
    /// Run another command with the addresses and the certificate of the admin ports
    #[command(
        after_help = "Examples:\n  carrel machine admin doctor\n  carrel machine admin backup save library.backup"
    )]
    Admin {
        /// The command, without the word carrel
        #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true)]
        command: Vec<OsString>,
    },
}

pub(in crate::cli) fn run(
    output: Output,
    MachineCommand { dir, action }: MachineCommand,
) -> Result<ExitCode, CliError> {
    match action {
        MachineAction::Found(new) => one_thread()?.block_on(setting_up::found(output, &dir, &new))?,
        MachineAction::Join { new, witness } => {
            one_thread()?.block_on(setting_up::join(output, &dir, &new, witness))?
        }
        MachineAction::Invite => {
            let admin_urls = ThisMachine::open(&dir)?.admin_urls();
            print(&Invitation { key: ClusterKey::read(&dir)?, admin_urls }.to_text()?)?;
        }
        MachineAction::List => one_thread()?.block_on(members::list(output, &ThisMachine::open(&dir)?))?,
        MachineAction::Remove { host } => {
            one_thread()?.block_on(members::remove(output, &ThisMachine::open(&dir)?, &host))?
        }
        MachineAction::Run => return Ok(running::run_node(&dir)?),
        MachineAction::Admin { command } => return Ok(running::as_admin(&ThisMachine::open(&dir)?, &command)?),
    }
    Ok(ExitCode::SUCCESS)
}

fn answer(output: Output, json: &serde_json::Value, text: &str) -> Result<(), CliError> {
    if output == Output::Json { print(&json.to_string()) } else { print(text) }
}
