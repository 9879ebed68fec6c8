//! Places for backups: files and buckets. A backup appears under its name only when it is complete.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::str::FromStr;

use bytes::Bytes;
use carrel_domain::deletions::Deletions;

use super::bucket::{Bucket, ObjectReader, ObjectUrl, Upload};
use super::encryption::BackupKey;
use crate::cli::errors::CliError;
use crate::cli::recover::failed;
use carrel_replication::disk::real::{RealDisk, RealFile};
use carrel_replication::disk::{Disk, ReadFile};
use carrel_replication::offline;
use carrel_replication::platform::Server;

#[derive(Clone, Debug)]
pub(in crate::cli) enum BackupLocation {
    File(PathBuf),
    Object(ObjectUrl),
}

impl FromStr for BackupLocation {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.split_once("://") {
            Some((scheme, rest)) => Ok(Self::Object(ObjectUrl::of(scheme, rest)?)),
            None if text.is_empty() => Err("a file has a name".to_owned()),
            None => Ok(Self::File(PathBuf::from(text))),
        }
    }
}

impl fmt::Display for BackupLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => path.display().fmt(f),
            Self::Object(url) => url.fmt(f),
        }
    }
}

impl BackupLocation {
    /// Returns true if the name has an ending, which distinguishes backups from other files in the folder.
    pub(super) fn has_ending(&self) -> bool {
        match self {
            Self::File(path) => path.extension().is_some(),
            Self::Object(url) => url.ending().is_some(),
        }
    }

    /// Returns the name for error messages.
    pub(super) fn name(&self) -> PathBuf {
        PathBuf::from(self.to_string())
    }

    /// Returns whether the name asks for encryption.
    pub(super) fn is_encrypted(&self) -> bool {
        self.name().extension().is_some_and(|ending| ending == "age")
    }

    pub(super) async fn open(&self, key: &BackupKey) -> Result<BackupReader, CliError> {
        let source = match self {
            Self::File(path) => {
                BackupReader::File(RealDisk.open_to_read(path).await.map_err(local("opening a backup".into()))?)
            }
            Self::Object(url) => BackupReader::Object(Bucket::of(url)?.open(url).await?),
        };
        key.unlock(source, &self.name()).await
    }

    /// Starts a new backup. Fails if the place already exists.
    pub(super) async fn create(&self, key: &BackupKey) -> Result<BackupWriter, CliError> {
        let plain = self.is_encrypted().then(|| key.read().map(|_| Vec::new())).transpose()?;
        let target = match self {
            Self::File(path) => BackupTarget::File(UnfinishedFile::create(path)?),
            Self::Object(url) => BackupTarget::Object(Bucket::of(url)?.create(url).await?),
        };
        Ok(BackupWriter { target, key: key.clone(), plain })
    }

    /// Reads the list of deleted accounts in the same folder. It is empty if there is none.
    pub(super) async fn deletions(&self) -> Result<Deletions, CliError> {
        match self {
            Self::File(path) => offline::deletions_beside(&Server::new(), path).await.map_err(failed("BACKUP_DAMAGED")),
            Self::Object(url) => {
                super::read_deletions(&Bucket::of(url)?.read_text(&url.beside(offline::DELETIONS_FILE)).await?)
            }
        }
    }

    /// Adds accounts to the list in the same folder, and returns its length. The list never shrinks.
    pub(super) async fn add_deletions(&self, new: Deletions) -> Result<usize, CliError> {
        let known = self.deletions().await?;
        let all = Deletions(new.0.union(known.0.clone()));
        match self {
            _ if all == known => {}
            Self::File(path) => {
                let list = path.with_file_name(offline::DELETIONS_FILE);
                replace(&list, &all.to_string()).map_err(local(format!("writing {}", list.display())))?;
            }
            Self::Object(url) => {
                Bucket::of(url)?.write_text(&url.beside(offline::DELETIONS_FILE), all.to_string()).await?
            }
        }
        Ok(all.0.len())
    }

    /// Deletes old backups: keeps the newest `keep` in the same folder with the same ending, including this one.
    pub(super) async fn prune(&self, keep: usize) -> Result<(), CliError> {
        match self {
            Self::File(path) => {
                let pruned = prune(path, keep);
                pruned.map_err(|source| CliError::Local { doing: "deleting old backups".into(), source })
            }
            Self::Object(url) => Bucket::of(url)?.prune(url, keep).await,
        }
    }
}

/// A backup to read.
pub(super) enum BackupReader {
    File(RealFile),
    Object(ObjectReader),
    Decrypted(Vec<u8>),
}

impl ReadFile for BackupReader {
    async fn length(&self) -> io::Result<u64> {
        match self {
            Self::File(file) => file.length().await,
            Self::Object(object) => object.length().await,
            Self::Decrypted(bytes) => Ok(bytes.len() as u64),
        }
    }

    async fn read_at(&self, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        match self {
            Self::File(file) => file.read_at(offset, length).await,
            Self::Object(object) => object.read_at(offset, length).await,
            Self::Decrypted(bytes) => {
                let piece = usize::try_from(offset).ok().and_then(|offset| bytes.get(offset..)?.get(..length));
                Ok(piece.ok_or(io::ErrorKind::UnexpectedEof)?.to_vec())
            }
        }
    }
}

/// A backup to write. If it is dropped before [`BackupWriter::finish`], nothing appears under its name.
pub(super) struct BackupWriter {
    target: BackupTarget,
    key: BackupKey,
    /// The bytes so far, if they have to be encrypted.
    plain: Option<Vec<u8>>,
}

enum BackupTarget {
    File(UnfinishedFile),
    Object(Upload),
}

impl BackupWriter {
    pub(super) async fn write(&mut self, bytes: Bytes) -> Result<(), CliError> {
        match (&mut self.plain, &mut self.target) {
            (Some(plain), _) => plain.extend_from_slice(&bytes),
            (None, BackupTarget::File(file)) => file.write(&bytes)?,
            (None, BackupTarget::Object(upload)) => upload.write(bytes).await?,
        }
        Ok(())
    }

    /// Completes the backup, reads it back and checks it.
    pub(super) async fn finish(mut self) -> Result<offline::Backup, CliError> {
        if let Some(plain) = self.plain.take() {
            self.write(self.key.encrypt(&plain)?.into()).await?;
        }
        match self.target {
            BackupTarget::File(file) => file.finish(&self.key).await,
            BackupTarget::Object(upload) => upload.finish(&self.key).await,
        }
    }

    /// Deletes what was written so far. Errors are ignored, because the failure before them matters more.
    pub(super) async fn abandon(self) {
        match self.target {
            BackupTarget::File(file) => drop(file),
            BackupTarget::Object(upload) => upload.abandon().await,
        }
    }
}

/// A file that is being written under a temporary name with the ending `.part`. Dropping it deletes the file.
pub(super) struct UnfinishedFile {
    file: File,
    path: PathBuf,
    wanted: PathBuf,
    is_named: bool,
}

impl UnfinishedFile {
    fn create(wanted: &Path) -> Result<Self, CliError> {
        if wanted.exists() {
            return Err(CliError::Usage(format!("{} already exists", wanted.display())));
        }
        let mut path = wanted.as_os_str().to_owned();
        path.push(".part");
        let path = PathBuf::from(path);
        let file = File::create(&path).map_err(local(format!("writing {}", path.display())))?;
        Ok(Self { file, path, wanted: wanted.to_owned(), is_named: false })
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), CliError> {
        self.file.write_all(bytes).map_err(local(format!("writing {}", self.path.display())))
    }

    async fn finish(mut self, key: &BackupKey) -> Result<offline::Backup, CliError> {
        self.file.sync_all().map_err(local(format!("writing {}", self.path.display())))?;
        let backup = super::verified(&BackupLocation::File(self.path.clone()), key).await?;
        fs::rename(&self.path, &self.wanted).map_err(local(format!("naming {}", self.wanted.display())))?;
        self.is_named = true;
        let parent = folder(&self.wanted);
        let synced = File::open(parent).and_then(|dir| dir.sync_all());
        synced.map_err(local(format!("syncing {}", parent.display())))?;
        Ok(backup)
    }
}

impl Drop for UnfinishedFile {
    fn drop(&mut self) {
        if !self.is_named {
            // An error here is ignored, because the failure before it matters more.
            let _ = fs::remove_file(&self.path);
        }
    }
}

fn local(doing: String) -> impl FnOnce(io::Error) -> CliError {
    move |source| CliError::Local { doing, source }
}

/// Replaces a file so that a crash leaves the old content or the new one.
fn replace(path: &Path, text: &str) -> io::Result<()> {
    let unfinished = path.with_extension(format!("{}.part", uuid::Uuid::new_v4()));
    fs::write(&unfinished, text)?;
    File::open(&unfinished)?.sync_all()?;
    fs::rename(&unfinished, path)?;
    File::open(folder(path))?.sync_all()
}

fn prune(file: &Path, keep: usize) -> io::Result<()> {
    let mut backups = Vec::new();
    for entry in fs::read_dir(folder(file))? {
        let path = entry?.path();
        if path.extension() == file.extension() && path.is_file() {
            backups.push((path.metadata()?.modified()?, path));
        }
    }
    // The new backup counts as the newest. Others with the same time are sorted by name.
    backups.sort_by_key(|(modified, path)| (path == file, *modified, path.clone()));
    let surplus = backups.len().saturating_sub(keep);
    for (_, path) in &backups[..surplus] {
        fs::remove_file(path)?;
    }
    Ok(())
}

fn folder(file: &Path) -> &Path {
    file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_backups_stay_and_so_does_everything_else() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = |name: &str| dir.path().join(name);
        for (name, minute) in
            [("1.backup", 1), ("2.backup", 2), ("3.backup", 3), ("notes.txt", 0), ("4.backup.part", 0)]
        {
            let file = File::create(path(name)).expect("a small file can be written");
            let time = std::time::SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(minute * 60);
            file.set_modified(time).expect("a time can be set");
        }
        prune(&path("3.backup"), 2).expect("files can be deleted");
        let mut left: Vec<String> = fs::read_dir(dir.path())
            .expect("a directory")
            .map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned())
            .collect();
        left.sort();
        assert_eq!(left, ["2.backup", "3.backup", "4.backup.part", "notes.txt"]);
        prune(&path("2.backup"), 1).expect("files can be deleted");
        assert!(path("2.backup").exists() && !path("3.backup").exists(), "never the one that was just written");
    }

    #[test]
    fn a_place_is_a_file_or_in_a_bucket() {
        let place = |text: &str| text.parse::<BackupLocation>().map(|place| place.to_string());
        for fine in
            ["library.backup", "/a/b", "gs://b/x", "az://c/x", "s3://bucket/x.backup", "s3://bucket/campus/x.backup"]
        {
            assert_eq!(place(fine).as_deref(), Ok(fine));
        }
        for wrong in ["", "s3://", "s3://bucket", "s3://bucket/", "s3://bucket/campus/", "s3:///x", "ftp://b/x"] {
            assert!(place(wrong).is_err(), "{wrong:?}");
        }
    }
}
