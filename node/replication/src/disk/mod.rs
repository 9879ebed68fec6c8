//! Operations that the log, the snapshots and the identity need from a disk, and what they may rely on.
//!
//! - Written bytes survive a crash only once [`DiskFile::sync_data`] has returned. Before that, any of their 512-byte
//!   sectors may be there or not, in any combination. Writing a sector does not damage a neighbour that was synced.
//! - A name (created, renamed, removed) survives a crash only once [`Disk::sync_dir`] of its directory has returned.
//!   Renaming over a name leaves the old file or the new one, never none.
//! - After a failed sync the contents of the file are unknown, and a later sync that succeeds proves nothing: callers
//!   stop.
//!
//! The functions are async because the simulated disk waits in virtual time. The real disk blocks inside them: call it
//! from storage work or at startup.

mod network_storage;
pub mod real;
pub mod release;
pub mod simulated;

use std::future::Future;
use std::io;
use std::path::Path;

use carrel_domain::planted::{self, Bug};

/// Replaces the contents of a small file. After a crash it has the old contents or the new ones.
///
/// # Errors
/// If the disk fails.
pub async fn replace_file<D: Disk>(disk: &D, path: &Path, contents: &[u8]) -> io::Result<()> {
    let unfinished = path.with_added_extension("tmp");
    let file = disk.create(&unfinished, 0).await?;
    file.write_at(0, contents).await?;
    if !planted::has(Bug::IdentityNotSynced) {
        file.sync_data().await?;
    }
    disk.rename(&unfinished, path).await?;
    disk.sync_dir(path.parent().unwrap_or(path)).await
}

pub trait Disk: Clone + Send + Sync + 'static {
    type File: DiskFile;
    /// Lock on a directory, released when it is dropped.
    type Lock: Send + Sync + 'static;

    /// Creates the directory and its parents; all of them are on disk when it returns.
    fn create_dir_all(&self, dir: &Path) -> impl Future<Output = io::Result<()>> + Send;
    /// Returns the names in a directory, sorted.
    fn list(&self, dir: &Path) -> impl Future<Output = io::Result<Vec<String>>> + Send;
    /// Opens an existing file for reading and writing.
    fn open(&self, path: &Path) -> impl Future<Output = io::Result<Self::File>> + Send;
    /// Opens an existing file for reading only, for example a backup on a read-only volume.
    fn open_to_read(&self, path: &Path) -> impl Future<Output = io::Result<Self::File>> + Send;
    /// Creates a file of `zeroed_bytes` zeroes, and replaces an existing file of that name. When it returns, the zeroes
    /// are durable and the name is not.
    fn create(&self, path: &Path, zeroed_bytes: u64) -> impl Future<Output = io::Result<Self::File>> + Send;
    fn rename(&self, from: &Path, to: &Path) -> impl Future<Output = io::Result<()>> + Send;
    fn remove(&self, path: &Path) -> impl Future<Output = io::Result<()>> + Send;
    fn sync_dir(&self, dir: &Path) -> impl Future<Output = io::Result<()>> + Send;
    /// Locks the directory for this process. Fails with `WouldBlock` if another process holds the lock.
    fn lock(&self, dir: &Path) -> impl Future<Output = io::Result<Self::Lock>> + Send;
}

/// Bytes of known length that can be read at any offset: a file, or an object in a bucket.
pub trait ReadFile: Send + Sync + 'static {
    fn length(&self) -> impl Future<Output = io::Result<u64>> + Send;
    /// Reads exactly `length` bytes. Fails with `UnexpectedEof` if the file ends before.
    fn read_at(&self, offset: u64, length: usize) -> impl Future<Output = io::Result<Vec<u8>>> + Send;
}

pub trait DiskFile: ReadFile {
    /// Writes all of `bytes`. A file that ends before is extended.
    fn write_at(&self, offset: u64, bytes: &[u8]) -> impl Future<Output = io::Result<()>> + Send;
    /// Truncates the file to `length` bytes, which must not exceed its size. This is not durable, so it is only for
    /// files that have lost their name.
    fn shorten(&self, length: u64) -> impl Future<Output = io::Result<()>> + Send;
    /// Makes the written bytes and the length durable.
    fn sync_data(&self) -> impl Future<Output = io::Result<()>> + Send;
}
