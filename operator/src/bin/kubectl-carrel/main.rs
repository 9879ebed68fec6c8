//! `kubectl carrel`: shows clusters, predicts what the operator would do, and forwards the nodes' ports to this
//! computer.
//!
//! Only `recover` can lose data, after a person has approved that.

mod failure;
mod text;
mod access;
mod forward;
mod nodes;
mod connect;
mod status;
mod explain;
mod plan;
mod recover;
mod report;
mod logs;
mod operate;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, CommandFactory, Parser, Subcommand, ValueEnum};

use access::Access;
use failure::PluginError;

/// Inspect Carrel clusters on Kubernetes, and connect to them from this computer
#[derive(Parser, Debug)]
#[command(name = "kubectl carrel", bin_name = "kubectl carrel", version, propagate_version = true)]
#[command(max_term_width = 100, arg_required_else_help = true)]
#[command(after_help = "\
The name of the cluster is optional if the namespace has only one.

  kubectl carrel status                          what happens now, what comes next, and each node
  kubectl carrel explain                         what the operator does, and why
  kubectl carrel plan --replicas 5               dry run: every step of a change
  kubectl carrel connect                         open the web page at http://127.0.0.1:7400
  kubectl carrel report                          objects, events and logs in one file

Exit codes: 0 success, 1 refused or failed, 2 wrong usage, 3 cluster not reachable.")]
struct Cli {
    #[command(flatten)]
    globals: PluginOptions,
    #[command(subcommand)]
    command: PluginCommand,
}

/// Options of all commands.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Global options")]
struct PluginOptions {
    /// Namespace of the cluster [default: the namespace of the context]
    #[arg(short, long, value_name = "NAMESPACE", global = true)]
    namespace: Option<String>,
    /// Context of the kubeconfig [default: its current context]
    #[arg(long, value_name = "CONTEXT", global = true)]
    context: Option<String>,
    /// Path of the kubeconfig [default: $KUBECONFIG, or ~/.kube/config]
    #[arg(long, value_name = "FILE", global = true)]
    kubeconfig: Option<PathBuf>,
    /// Output format: text, or one line of JSON
    #[arg(short, long, value_name = "FORMAT", value_enum, default_value_t = PluginOutput::Text, global = true)]
    output: PluginOutput,
    /// Folder with ca.crt, tls.crt and tls.key for the admin ports, if the cluster has tls.mode Secret
    #[arg(long, env = "CARREL_ADMIN_TLS_DIR", value_name = "DIR", hide_env_values = true, global = true)]
    tls_dir: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum PluginOutput {
    Text,
    Json,
}

#[derive(Subcommand, Debug)]
enum PluginCommand {
    Connect(connect::ConnectArgs),
    Status(status::StatusArgs),
    Explain(explain::ExplainArgs),
    Plan(plan::PlanArgs),
    Recover(recover::RecoverArgs),
    Report(report::ReportArgs),
    Logs(logs::LogsArgs),
    #[command(flatten)]
    Operate(operate::ClusterOperation),
}

/// Name under which kubectl runs this program to complete a command line. It is a symbolic link.
const COMPLETER: &str = "kubectl_complete-carrel";

/// Returns the commands or options that fit the last word, one on each line. `:4` tells kubectl to offer no files.
fn completions(words: &[String]) -> String {
    let mut all = Cli::command();
    all.build();
    let (begun, before) = words.split_last().map_or(("", words), |(last, before)| (last, before));
    let command = before.iter().find_map(|word| all.find_subcommand(word)).unwrap_or(&all);
    let commands = command.get_subcommands().map(|inner| inner.get_name().to_owned());
    let options = command.get_arguments().filter_map(|option| Some(format!("--{}", option.get_long()?)));
    let fitting = commands.chain(options).filter(|word| word.starts_with(begun));
    fitting.chain([":4".to_owned()]).collect::<Vec<_>>().join("\n")
}

#[tokio::main]
async fn main() -> ExitCode {
    let words: Vec<String> = std::env::args_os().map(|word| word.to_string_lossy().into_owned()).collect();
    if words.first().is_some_and(|program| program.ends_with(COMPLETER)) {
        return text::say(&completions(&words[1..])).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS);
    }
    let Cli { globals, command } = Cli::parse();
    let output = globals.output;
    match run(globals, command).await {
        Ok(code) => code,
        Err(failure) => failure.report(output),
    }
}

async fn run(globals: PluginOptions, command: PluginCommand) -> Result<ExitCode, PluginError> {
    let access = Access::open(globals).await?;
    match command {
        PluginCommand::Connect(command) => command.run(&access).await,
        PluginCommand::Status(command) => command.run(&access).await,
        PluginCommand::Explain(command) => command.run(&access).await,
        PluginCommand::Plan(command) => command.run(&access).await,
        PluginCommand::Recover(command) => command.run(&access).await,
        PluginCommand::Report(command) => command.run(&access).await,
        PluginCommand::Logs(command) => command.run(&access).await,
        PluginCommand::Operate(command) => command.run(&access).await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_and_their_options_are_completed() {
        let completed = |line: &str| completions(&line.split(' ').map(str::to_owned).collect::<Vec<_>>());
        assert_eq!(completed("-n campus re"), "recover\nreport\nrestart\n:4");
        assert_eq!(completed("logs --f"), "--follow\n:4");
    }

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }
}
