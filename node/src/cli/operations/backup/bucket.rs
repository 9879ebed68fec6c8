//! Backups in S3, Azure Blob Storage and Google Cloud Storage. This is the only user of their library.
//!
//! The server and the credentials come from the usual environment variables of each cloud. On its
//! machines, the credentials of the machine also work.
//!
//! An object is uploaded in parts and appears when all parts are there. An interrupted upload leaves no object.

use std::fmt;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt};
use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey};
use object_store::azure::{AzureConfigKey, MicrosoftAzureBuilder};
use object_store::gcp::{GoogleCloudStorageBuilder, GoogleConfigKey};
use object_store::path::Path;
use object_store::{BackoffConfig, ClientConfigKey, Error, ObjectStore, ObjectStoreExt, RetryConfig, WriteMultipart};
use tokio::sync::Mutex;
use tonic::Code;

use super::encryption::BackupKey;
use super::place::BackupReader;
use crate::cli::errors::CliError;
use crate::cli::recover::failed;
use carrel_replication::disk::ReadFile;
use carrel_replication::offline;

/// Bytes of one uploaded part. An object has at most 10,000 parts, so at most 160 GB.
const PIECE_BYTES: usize = 16 << 20;
/// Number of parts uploaded at the same time. This also limits the memory that an upload needs.
const PIECES_MAX: usize = 2;
/// Bytes to read at a time from an object that is read from beginning to end.
const AHEAD_BYTES: u64 = 8 << 20;
/// Most objects of one folder that are listed to find old backups.
const LISTED_MAX: usize = 100_000;

/// Time limit of one call: enough for one part over a slow connection.
const CALL_LIMIT: Duration = Duration::from_secs(300);
const CONNECT_LIMIT: Duration = Duration::from_secs(5);
/// Number of retries of a call after an error that may be temporary.
const RETRIES: usize = 5;
const RETRY_LIMIT: Duration = Duration::from_secs(60);

/// `s3://bucket/key`, `az://container/key` or `gs://bucket/key`
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::cli) struct ObjectUrl {
    scheme: String,
    bucket: String,
    key: Path,
}

impl ObjectUrl {
    /// Parses the texts before and after `://`.
    pub(super) fn of(scheme: &str, rest: &str) -> Result<Self, String> {
        if !["s3", "az", "gs"].contains(&scheme) {
            return Err(format!(
                "{scheme}:// is not known: name a file, s3://bucket/name, az://container/name or gs://bucket/name"
            ));
        }
        let wanted = || format!("{scheme}://{rest} is not complete: write {scheme}://bucket/name");
        let (bucket, key) = rest.split_once('/').ok_or_else(wanted)?;
        if bucket.is_empty() || key.is_empty() || key.ends_with('/') {
            return Err(wanted());
        }
        let key = Path::parse(key).map_err(|error| format!("{scheme}://{rest}: {error}"))?;
        Ok(Self { scheme: scheme.to_owned(), bucket: bucket.to_owned(), key })
    }

    /// Returns the object with this name in the same folder.
    pub(super) fn beside(&self, name: &str) -> Self {
        let folder = self.key.parts().take(self.key.parts_count().saturating_sub(1));
        Self { key: folder.chain([name.into()]).collect(), ..self.clone() }
    }

    pub(super) fn ending(&self) -> Option<&str> {
        self.key.extension()
    }
}

impl fmt::Display for ObjectUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://{}/{}", self.scheme, self.bucket, self.key)
    }
}

pub(super) struct Bucket {
    store: Arc<dyn ObjectStore>,
    told: BucketEndpoint,
}

impl Bucket {
    pub(super) fn of(url: &ObjectUrl) -> Result<Self, CliError> {
        carrel_tls::choose_cryptography();
        let retry = RetryConfig { backoff: BackoffConfig::default(), max_retries: RETRIES, retry_timeout: RETRY_LIMIT };
        // The three builders have the same methods, and no trait for them.
        macro_rules! build {
            ($builder:expr, $key:ident: $($endpoint:ident)|+, $cloud:literal, $credentials:literal) => {{
                let mut builder = $builder
                    .with_retry(retry)
                    .with_config($key::Client(ClientConfigKey::Timeout), seconds(CALL_LIMIT))
                    .with_config($key::Client(ClientConfigKey::ConnectTimeout), seconds(CONNECT_LIMIT));
                let endpoint = [$($key::$endpoint),+].iter().find_map(|key| builder.get_config_value(key));
                // An explicit http:// endpoint is allowed.
                if endpoint.as_ref().is_some_and(|endpoint| endpoint.starts_with("http://")) {
                    builder = builder.with_config($key::Client(ClientConfigKey::AllowHttp), "true");
                }
                let endpoint = endpoint.unwrap_or_else(|| $cloud.to_owned());
                let told = BucketEndpoint { endpoint, credentials: $credentials };
                Ok(Self { store: Arc::new(builder.build().map_err(|error| told.failed(url, error))?), told })
            }};
        }
        match url.scheme.as_str() {
            "az" => build!(
                MicrosoftAzureBuilder::from_env().with_container_name(&url.bucket),
                AzureConfigKey: Endpoint,
                "Azure Blob Storage",
                "AZURE_STORAGE_ACCOUNT_NAME and AZURE_STORAGE_ACCOUNT_KEY"
            ),
            "gs" => build!(
                GoogleCloudStorageBuilder::from_env().with_bucket_name(&url.bucket),
                GoogleConfigKey: BaseUrl,
                "Google Cloud Storage",
                "GOOGLE_APPLICATION_CREDENTIALS"
            ),
            _ => build!(
                AmazonS3Builder::from_env().with_bucket_name(&url.bucket),
                AmazonS3ConfigKey: S3Endpoint | Endpoint,
                "AWS S3",
                "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
            ),
        }
    }

    pub(super) async fn open(&self, url: &ObjectUrl) -> Result<ObjectReader, CliError> {
        let meta = self.store.head(&url.key).await.map_err(|error| self.told.failed(url, error))?;
        let ahead = Mutex::new(ReadAhead { offset: 0, bytes: Bytes::new() });
        Ok(ObjectReader { store: self.store.clone(), url: url.clone(), length: meta.size, ahead })
    }

    pub(super) async fn create(self, url: &ObjectUrl) -> Result<Upload, CliError> {
        match self.store.head(&url.key).await {
            Ok(_) => return Err(CliError::Usage(format!("{url} already exists"))),
            Err(Error::NotFound { .. }) => {}
            Err(error) => return Err(self.told.failed(url, error)),
        }
        let begun = self.store.put_multipart(&url.key).await.map_err(|error| self.told.failed(url, error))?;
        let pieces = WriteMultipart::new_with_chunk_size(begun, PIECE_BYTES);
        Ok(Upload { bucket: self, pieces, url: url.clone() })
    }

    /// Reads a small object. A missing one is empty.
    pub(super) async fn read_text(&self, url: &ObjectUrl) -> Result<String, CliError> {
        match async { self.store.get(&url.key).await?.bytes().await }.await {
            Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
            Err(Error::NotFound { .. }) => Ok(String::new()),
            Err(error) => Err(self.told.failed(url, error)),
        }
    }

    pub(super) async fn write_text(&self, url: &ObjectUrl, text: String) -> Result<(), CliError> {
        self.store.put(&url.key, text.into()).await.map(drop).map_err(|error| self.told.failed(url, error))
    }

    pub(super) async fn prune(&self, url: &ObjectUrl, keep: usize) -> Result<(), CliError> {
        let folder: Path = url.key.parts().take(url.key.parts_count().saturating_sub(1)).collect();
        let failed = |error| self.told.failed(url, error);
        let mut backups = Vec::new();
        let mut listed = self.store.list(Some(&folder)).take(LISTED_MAX);
        while let Some(object) = listed.try_next().await.map_err(failed)? {
            // Objects in deeper folders are not touched: they belong to others.
            let is_beside = object.location.parts_count() == url.key.parts_count();
            if is_beside && object.location.extension() == url.ending() {
                backups.push((object.last_modified, object.location));
            }
        }
        // The new backup counts as the newest. Others with the same time are sorted by name.
        backups.sort_by_key(|(modified, key)| (*key == url.key, *modified, key.clone()));
        let surplus = backups.len().saturating_sub(keep);
        for (_, key) in &backups[..surplus] {
            self.store.delete(key).await.map_err(failed)?;
        }
        Ok(())
    }

    /// Reads the uploaded object back and checks it. A damaged object is deleted, but one that cannot be read at the
    /// moment is kept.
    async fn read_back(&self, url: &ObjectUrl, key: &BackupKey) -> Result<offline::Backup, CliError> {
        let name = std::path::PathBuf::from(url.to_string());
        let source = key.unlock(BackupReader::Object(self.open(url).await?), &name).await?;
        let verified = offline::verify_bytes(&source, &name).await;
        if let Err(error) = &verified
            && !error.is_unreadable()
        {
            // The damage is the error to report, not a failure to delete the object.
            let _ = self.store.delete(&url.key).await;
        }
        verified.map_err(failed("BACKUP_DAMAGED"))
    }
}

fn seconds(duration: Duration) -> String {
    format!("{} s", duration.as_secs())
}

/// An object that is read in ranges. Each read fetches some more bytes, because the next read usually follows.
pub(super) struct ObjectReader {
    store: Arc<dyn ObjectStore>,
    url: ObjectUrl,
    length: u64,
    ahead: Mutex<ReadAhead>,
}

struct ReadAhead {
    offset: u64,
    bytes: Bytes,
}

impl ReadAhead {
    fn get(&self, offset: u64, length: usize) -> Option<Vec<u8>> {
        let begin = usize::try_from(offset.checked_sub(self.offset)?).ok()?;
        self.bytes.get(begin..begin.checked_add(length)?).map(<[u8]>::to_vec)
    }
}

impl ReadFile for ObjectReader {
    async fn length(&self) -> io::Result<u64> {
        Ok(self.length)
    }

    async fn read_at(&self, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let ends_before =
            || io::Error::new(io::ErrorKind::UnexpectedEof, format!("{} is shorter than expected", self.url));
        let end = offset.checked_add(length as u64).filter(|end| *end <= self.length).ok_or_else(ends_before)?;
        let mut ahead = self.ahead.lock().await;
        if let Some(bytes) = ahead.get(offset, length) {
            return Ok(bytes);
        }
        let range = offset..end.max(offset + AHEAD_BYTES).min(self.length);
        let read = self.store.get_range(&self.url.key, range).await;
        let bytes = read.map_err(|error| io::Error::other(format!("reading {}: {}", self.url, brief(&error))))?;
        *ahead = ReadAhead { offset, bytes };
        ahead.get(offset, length).ok_or_else(ends_before)
    }
}

pub(super) struct Upload {
    bucket: Bucket,
    pieces: WriteMultipart,
    url: ObjectUrl,
}

impl Upload {
    pub(super) async fn write(&mut self, bytes: Bytes) -> Result<(), CliError> {
        let room = self.pieces.wait_for_capacity(PIECES_MAX).await;
        room.map_err(|error| self.bucket.told.failed(&self.url, error))?;
        self.pieces.put(bytes);
        Ok(())
    }

    pub(super) async fn finish(self, key: &BackupKey) -> Result<offline::Backup, CliError> {
        let Self { bucket, pieces, url } = self;
        pieces.finish().await.map_err(|error| bucket.told.failed(&url, error))?;
        bucket.read_back(&url, key).await
    }

    pub(super) async fn abandon(self) {
        // Without this, the uploaded parts remain, without a name, until the bucket's own rules delete them.
        let _ = self.pieces.abort().await;
    }
}

/// Server and credentials of a bucket, to explain errors to the operator.
struct BucketEndpoint {
    endpoint: String,
    /// Variables with the credentials. Without them, the library asks the machine.
    credentials: &'static str,
}

/// Paths at which machines of the clouds offer credentials to their programs.
const METADATA: [&str; 4] = ["/latest/api/", "/latest/meta-data/", "/metadata/identity/", "/computeMetadata/"];

impl BucketEndpoint {
    fn failed(&self, url: &ObjectUrl, error: Error) -> CliError {
        let Self { endpoint, credentials } = self;
        let ObjectUrl { bucket, .. } = url;
        let said = brief(&error);
        match error {
            Error::NotFound { .. } => {
                let message = format!("{url} does not exist, or there is no bucket {bucket} at {endpoint}: {said}");
                CliError::refused(Code::NotFound, "OBJECT_NOT_FOUND", message)
            }
            Error::PermissionDenied { .. } | Error::Unauthenticated { .. } => {
                let message = format!(
                    "{endpoint} refuses these credentials for {url}: the user of {credentials} \
                     needs permission to list the bucket, and to get, put and delete objects in it: \
                     {said}"
                );
                CliError::refused(Code::PermissionDenied, "CREDENTIALS_REFUSED", message)
            }
            _ if METADATA.iter().any(|path| said.contains(path)) => {
                let message = format!(
                    "{credentials} are not set, and this machine offers no credentials for \
                     {url}: {said}"
                );
                CliError::refused(Code::Unauthenticated, "CREDENTIALS_MISSING", message)
            }
            _ => {
                let message = format!("{endpoint} failed to handle {url}: {said}");
                CliError::refused(Code::Unavailable, "BUCKET_UNAVAILABLE", message)
            }
        }
    }
}

/// Returns an error with its causes on one line, each once. The wrapping error adds nothing.
fn brief(error: &Error) -> String {
    let mut cause: &dyn std::error::Error = error;
    let mut text = error.to_string();
    while let Some(next) = cause.source() {
        let said = next.to_string();
        if !text.contains(&said) {
            text = format!("{text}: {said}");
        }
        cause = next;
    }
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
