//! Commands for backups: save, verify, copy and restore.

mod bucket;
mod encryption;
mod place;

use std::path::PathBuf;

use carrel_domain::deletions::Deletions;
use carrel_proto::admin::v1 as admin;
use carrel_proto::admin::v1::cluster_service_client::ClusterServiceClient;
use carrel_proto::admin::v1::create_backup_response::{Header, Part, Trailer};
use carrel_proto::client::{Client, ClientError};
use clap::{Args, Subcommand};
use indicatif::{ProgressBar, ProgressStyle};
use serde_json::json;
use sha2::{Digest, Sha256};
use tonic::{Code, Streaming};
use uuid::Uuid;

use self::encryption::BackupKey;
use self::place::{BackupLocation, BackupWriter};
use super::admin::{Admin, LOOK};
use super::recover::{census, failed, instant};
use crate::cli::context::{client, print, tls};
use crate::cli::errors::CliError;
use crate::cli::table::facts;
use crate::cli::{Globals, Output};
use carrel_replication::disk::ReadFile;
use carrel_replication::offline::{self, RestoreSettings};
use carrel_replication::platform::Server;

/// Largest message to receive, in bytes. It is larger than any part of a backup that a node sends.
const PIECE_BYTES_MAX: usize = 4 << 20;
/// Bytes of a backup that are copied at a time.
const COPIED_BYTES: u64 = 4 << 20;

const BUCKETS: &str = "\
For S3 and compatible storage, write s3://bucket/name. These environment variables set the server and the credentials:
  AWS_ENDPOINT_URL                         URL of the server, if it is not AWS; https:// or http://
  AWS_REGION                               region [default: us-east-1]
  AWS_ACCESS_KEY_ID                        credentials; for temporary ones, also set AWS_SESSION_TOKEN
  AWS_SECRET_ACCESS_KEY
  AWS_CHECKSUM_ALGORITHM                   sha256 for a bucket with Object Lock
  SSL_CERT_FILE                            certificate authorities to trust, instead of those of the system
AWS_PROFILE and ~/.aws/credentials are not read.
For Azure Blob Storage, write az://container/name, and set AZURE_STORAGE_ACCOUNT_NAME and AZURE_STORAGE_ACCOUNT_KEY.
For Google Cloud Storage, write gs://bucket/name, and name a key file in GOOGLE_APPLICATION_CREDENTIALS.";

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum BackupAction {
    /// Save a backup of all data from any node of a running cluster
    ///
    /// The backup contains every change that was confirmed before the command began. The command reads it back and
    /// checks it. A file appears under its name only when it is complete.
    #[command(after_help = format!("{BUCKETS}\n\nExamples:\n  \
        carrel backup save library.backup --admin http://127.0.0.1:7420\n  \
        carrel backup save s3://backups/campus/$(date +%F).backup --keep 30"))]
    Save {
        /// Destination: a file or s3://bucket/name; must not exist yet
        #[arg(value_name = "PLACE")]
        place: BackupLocation,
        /// After the backup, keep only the newest N backups in the same folder. Other files with the same ending count
        /// as backups
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
        keep: Option<u32>,
        #[command(flatten)]
        key: BackupKey,
        #[command(flatten)]
        admin: Admin,
    },
    /// Update the list of deleted accounts beside a backup, without making a new one
    ///
    /// A restore deletes the accounts in this list again. `backup save` updates it, too.
    #[command(after_help = BUCKETS)]
    Deletions {
        /// Any backup in the folder, which need not exist: a file or s3://bucket/name
        #[arg(value_name = "PLACE")]
        place: BackupLocation,
        #[command(flatten)]
        admin: Admin,
    },
    /// Check every checksum of a backup and show what it contains; needs no cluster
    #[command(after_help = BUCKETS)]
    Verify {
        /// Backup to read: a file or s3://bucket/name
        #[arg(value_name = "PLACE")]
        place: BackupLocation,
        #[command(flatten)]
        key: BackupKey,
    },
    /// Copy a backup to another place, from or to a bucket, and check it. The copy is encrypted if its name ends in
    /// .age
    #[command(after_help = BUCKETS)]
    Copy {
        /// Backup to read: a file or s3://bucket/name
        from: BackupLocation,
        /// Destination: a file or s3://bucket/name; must not exist yet
        to: BackupLocation,
        #[command(flatten)]
        key: BackupKey,
    },
}

/// Create a new cluster from a backup, in an empty directory
///
/// The node in DIR becomes the only member of a cluster with a new id. Start it with `carrel start --dir DIR`; other
/// nodes join it with empty directories. Nodes of the old cluster cannot join.
///
/// All sessions end, so everyone must log in again. Calendar addresses and webhooks keep working.
#[derive(Args, Debug)]
#[command(after_help = BUCKETS)]
pub(in crate::cli) struct Restore {
    /// Backup to read: a file or s3://bucket/name
    #[arg(long, value_name = "PLACE")]
    backup: BackupLocation,
    /// Data directory of the new node, as for `carrel start`
    #[arg(long, value_name = "DIR")]
    dir: PathBuf,
    /// Ordinal of the new node, as for `carrel start`
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..100))]
    ordinal: u32,
    /// Number of voters that the cluster must have before it serves clients
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=7))]
    voters: u32,
    /// Id of the new cluster [default: a random one]
    #[arg(long, value_name = "UUID")]
    cluster_id: Option<Uuid>,
    #[command(flatten)]
    key: BackupKey,
}

pub(in crate::cli) async fn run(globals: &Globals, command: BackupAction) -> Result<(), CliError> {
    let output = globals.output;
    match command {
        BackupAction::Save { place, keep, key, admin } => {
            if key.key_file.is_some() && !place.is_encrypted() {
                return Err(CliError::Usage(format!("with --key-file, the name must end in .age: {place}.age")));
            }
            if keep.is_some() && !place.has_ending() {
                return Err(CliError::Usage(
                    "--keep needs a file name with an ending, for example library.backup".into(),
                ));
            }
            let client = admin.client(&client(globals, LOOK)?, tls(globals)?.as_ref()).await?;
            let backup = save(output, place.create(&key).await?, client.clone()).await?;
            place.add_deletions(deletions_of(&client).await?).await?;
            if let Some(keep) = keep {
                place.prune(keep as usize).await?;
            }
            tell(output, &backup)
        }
        BackupAction::Deletions { place, admin } => {
            let client = admin.client(&client(globals, LOOK)?, tls(globals)?.as_ref()).await?;
            let count = place.add_deletions(deletions_of(&client).await?).await?;
            match output {
                Output::Json => print(&json!({ "deletedAccounts": count }).to_string()),
                Output::Table => print(&format!("Deleted accounts in the list: {count}")),
            }
        }
        BackupAction::Verify { place, key } => tell(output, &verified(&place, &key).await?),
        BackupAction::Copy { from, to, key } => tell(output, &copy(&from, &to, &key).await?),
    }
}

pub(in crate::cli) async fn restore(output: Output, restore: Restore) -> Result<(), CliError> {
    let Restore { backup, dir, ordinal, voters, cluster_id, key } = restore;
    let restoring = RestoreSettings {
        cluster_id: cluster_id.unwrap_or_else(Uuid::new_v4),
        incarnation: Uuid::new_v4(),
        ordinal,
        wanted_voters: voters,
    };
    let (source, deletions) = (backup.open(&key).await?, backup.deletions().await?);
    let restored = offline::restore_bytes(&Server::new(), &source, &backup.name(), &dir, restoring, &deletions).await;
    let (backup, begun) = restored.map_err(failed("BACKUP_NOT_RESTORED"))?;
    if output == Output::Json {
        return print(
            &json!({
                "clusterId": begun.me.cluster_id.to_string(), "lineage": begun.me.lineage, "nodeId": begun.me.node_id,
                "ordinal": begun.ordinal, "index": begun.position.index, "restoredThrough": backup.last.index,
            })
            .to_string(),
        );
    }
    let rows = vec![
        ("Cluster", begun.me.cluster_id.to_string()),
        ("Lineage", begun.me.lineage.to_string()),
        ("Node", format!("{} in slot {}", begun.me.node_id, begun.ordinal)),
        ("Restored", format!("everything up to log entry {}", backup.last.index)),
        ("Deletions", format!("{} listed in {} beside the backup", deletions.0.len(), offline::DELETIONS_FILE)),
        ("Sessions", "all ended: everyone must log in again".to_owned()),
    ];
    let next = format!("Start it with: carrel start --dir {} --ordinal {ordinal} ...", dir.display());
    print(&format!("{}\n{next}", facts(rows)))
}

/// Writes a backup that a node sends. Its checksums are verified before the file gets its name.
async fn save(output: Output, mut target: BackupWriter, node: Client) -> Result<offline::Backup, CliError> {
    match fill(output, &mut target, node).await {
        Ok(()) => target.finish().await,
        Err(failure) => {
            target.abandon().await;
            Err(failure)
        }
    }
}

/// Returns the accounts that the cluster has deleted. Nodes of the first release keep no such list.
async fn deletions_of(node: &Client) -> Result<Deletions, CliError> {
    match node.get_deletions(admin::GetDeletionsRequest {}).await {
        Err(ClientError::Refused(refusal)) if refusal.code == Code::Unimplemented => Ok(Deletions::default()),
        answer => read_deletions(&answer?.list),
    }
}

fn read_deletions(list: &str) -> Result<Deletions, CliError> {
    list.parse().map_err(|error| CliError::refused(Code::DataLoss, "BACKUP_DAMAGED", format!("{error}")))
}

async fn fill(output: Output, target: &mut BackupWriter, node: Client) -> Result<(), CliError> {
    let parts: Streaming<admin::CreateBackupResponse> = node
        .call(admin::CreateBackupRequest {}, |channel, request| async move {
            ClusterServiceClient::new(channel).max_decoding_message_size(PIECE_BYTES_MAX).create_backup(request).await
        })
        .await?;
    receive(output, parts, target).await
}

async fn copy(from: &BackupLocation, to: &BackupLocation, key: &BackupKey) -> Result<offline::Backup, CliError> {
    let source = from.open(key).await?;
    let reading = |source| CliError::Local { doing: format!("reading {from}"), source };
    let length = source.length().await.map_err(reading)?;
    let mut target = to.create(key).await?;
    let mut offset = 0;
    while offset < length {
        let piece = (length - offset).min(COPIED_BYTES);
        let copied = match source.read_at(offset, usize::try_from(piece).expect("a piece fits into memory")).await {
            Ok(bytes) => target.write(bytes.into()).await,
            Err(error) => Err(reading(error)),
        };
        if let Err(failure) = copied {
            target.abandon().await;
            return Err(failure);
        }
        offset += piece;
    }
    let backup = target.finish().await?;
    to.add_deletions(from.deletions().await?).await?;
    Ok(backup)
}

async fn verified(place: &BackupLocation, key: &BackupKey) -> Result<offline::Backup, CliError> {
    let source = place.open(key).await?;
    offline::verify_bytes(&source, &place.name()).await.map_err(failed("BACKUP_DAMAGED"))
}

async fn receive(
    output: Output,
    mut parts: Streaming<admin::CreateBackupResponse>,
    target: &mut BackupWriter,
) -> Result<(), CliError> {
    let broken = |what: &str| CliError::refused(Code::DataLoss, "BACKUP_CUT_OFF", what.to_owned());
    let mut next = async || {
        let part = parts
            .message()
            .await
            .map_err(|status| broken(&format!("the node stopped sending the backup: {}", status.message())))?;
        part.and_then(|part| part.part).ok_or_else(|| broken("the backup ended too early"))
    };
    let Part::Header(Header { bytes, .. }) = next().await? else { return Err(broken("the backup has no header")) };
    // Draws on standard error, and only if that is a terminal.
    let bar = if output == Output::Json { ProgressBar::hidden() } else { ProgressBar::new(bytes) };
    let style = "{bytes} of {total_bytes} {wide_bar} {bytes_per_sec}";
    bar.set_style(ProgressStyle::with_template(style).expect("the template is well-formed"));
    let (mut sum, mut offset) = (Sha256::new(), 0);
    loop {
        match next().await? {
            Part::Chunk(chunk) if chunk.offset == offset && crc32c::crc32c(&chunk.data) == chunk.crc32c => {
                sum.update(&chunk.data);
                offset += chunk.data.len() as u64;
                target.write(chunk.data.into()).await?;
                bar.set_position(offset);
            }
            Part::Trailer(Trailer { bytes, sha256 }) if bytes == offset && sha256[..] == sum.finalize()[..] => break,
            Part::Header(_) | Part::Chunk(_) | Part::Trailer(_) => {
                return Err(broken("a part of the backup was damaged on the way"));
            }
        }
    }
    bar.finish_and_clear();
    Ok(())
}

fn tell(output: Output, backup: &offline::Backup) -> Result<(), CliError> {
    let contents = &backup.contents;
    if output == Output::Json {
        return print(
            &json!({
                "clusterId": backup.cluster_id.to_string(), "lineage": backup.lineage, "index": backup.last.index,
                "term": backup.last.term, "time": instant(contents.at), "bytes": backup.bytes,
                "stateHash": contents.digest.to_string(), "accounts": contents.census.accounts,
                "branches": contents.census.branches, "seats": contents.census.seats,
                "claims": contents.census.claims, "liveClaims": contents.census.live_claims,
                "waits": contents.census.waits, "items": contents.census.items,
            })
            .to_string(),
        );
    }
    let rows = vec![
        ("Cluster", backup.cluster_id.to_string()),
        ("Lineage", backup.lineage.to_string()),
        ("Up to", format!("entry {}, term {}", backup.last.index, backup.last.term)),
        ("Time", instant(contents.at)),
        ("Holds", census(&contents.census)),
        ("State", contents.digest.to_string()),
        ("Size", format!("{} bytes, complete", backup.bytes)),
    ];
    print(&facts(rows))
}
