//! The command `doctor`: asks every node to check its surroundings.

use carrel_proto::admin::v1 as admin;
use clap::Args;
use futures_util::future::join_all;
use serde_json::json;

use super::admin::{Admin, LOOK};
use crate::cli::context::{Context, print};
use crate::cli::errors::CliError;
use crate::cli::table::plain;

/// Check names, clocks, disks, certificates, the proxy, mail, Postgres and sign-in on every node
///
/// The command changes nothing. It prints a remedy for each problem, and then exits with 1.
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  carrel doctor\n  carrel machine admin doctor")]
pub(in crate::cli) struct Doctor {
    #[command(flatten)]
    admin: Admin,
}

pub(in crate::cli) async fn run(context: &Context, Doctor { admin }: &Doctor) -> Result<(), CliError> {
    let urls = admin.urls(&context.anonymous()).await;
    let results = join_all(urls.iter().map(|url| findings(context, admin, url))).await;
    let (mut lines, mut rows) = (Vec::new(), Vec::new());
    for (url, findings) in urls.iter().zip(&results) {
        lines.push(url.clone());
        for admin::Finding { subject, detail, remedy } in findings {
            let verdict = if remedy.is_empty() { "ok" } else { "PROBLEM" };
            lines.push(format!("  {verdict:<8} {subject:<13} {}", plain(detail)));
            lines.extend((!remedy.is_empty()).then(|| format!("{:25}{remedy}", "")));
            rows.push(json!({ "node": url, "subject": subject, "detail": detail, "remedy": remedy }));
        }
    }
    if rows.is_empty() {
        return Err(CliError::Usage("name the admin ports with --admin".into()));
    }
    print(&if context.is_json() { json!({ "findings": rows }).to_string() } else { lines.join("\n") })?;
    if results.iter().flatten().all(|finding| finding.remedy.is_empty()) { Ok(()) } else { Err(CliError::Told) }
}

async fn findings(context: &Context, admin: &Admin, url: &str) -> Vec<admin::Finding> {
    let asked = async {
        let node = admin.of(context, url)?;
        // A node that is gone must not get the long time limit of the checks.
        node.clone().with_options(LOOK).get_status(admin::GetStatusRequest { local: true }).await?;
        Ok::<_, CliError>(node.diagnose(admin::DiagnoseRequest {}).await?.findings)
    };
    asked.await.unwrap_or_else(|failure| {
        let remedy = "Start the node, check its name in the DNS, and open its admin port.".to_owned();
        vec![admin::Finding { subject: "names".to_owned(), detail: failure.to_string(), remedy }]
    })
}
