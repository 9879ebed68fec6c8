//! Real disk: the files of this machine. Every function blocks.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use crate::disk::{Disk, DiskFile, ReadFile, network_storage};

#[derive(Clone, Copy, Debug, Default)]
pub struct RealDisk;

#[derive(Debug)]
pub struct RealFile {
    file: File,
    path: PathBuf,
}

/// Advisory lock on the directory itself, so that no lock file is left behind. It ends with the process, however the
/// process ends.
///
/// On a network file system, a lock on a directory is known only to one machine. There, a file beside the directory is
/// locked, too, which the server knows.
#[derive(Debug)]
pub struct RealLock {
    _directory: File,
    _on_server: Option<File>,
}

impl Disk for RealDisk {
    type File = RealFile;
    type Lock = RealLock;

    async fn create_dir_all(&self, dir: &Path) -> io::Result<()> {
        let missing: Vec<&Path> =
            dir.ancestors().take_while(|path| !path.as_os_str().is_empty() && !path.exists()).collect();
        fs::create_dir_all(dir).map_err(|error| told(error, "cannot create directory", dir))?;
        for created in missing {
            let parent = created.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
            sync_directory(parent)?;
        }
        Ok(())
    }

    async fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        let entries = fs::read_dir(dir).map_err(|error| told(error, "cannot list", dir))?;
        let mut names = Vec::new();
        for entry in entries {
            let entry = entry.map_err(|error| told(error, "cannot list", dir))?;
            names.push(entry.file_name().to_string_lossy().into_owned());
        }
        names.sort();
        Ok(names)
    }

    async fn open(&self, path: &Path) -> io::Result<RealFile> {
        let file =
            OpenOptions::new().read(true).write(true).open(path).map_err(|error| told(error, "cannot open", path))?;
        network_storage::fence(&file).map_err(|error| told(error, "cannot lock", path))?;
        Ok(RealFile { file, path: path.to_owned() })
    }

    async fn open_to_read(&self, path: &Path) -> io::Result<RealFile> {
        let file = File::open(path).map_err(|error| told(error, "cannot open", path))?;
        Ok(RealFile { file, path: path.to_owned() })
    }

    async fn create(&self, path: &Path, zeroed_bytes: u64) -> io::Result<RealFile> {
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(true)
            .open(path)
            .map_err(|error| told(error, "cannot create", path))?;
        network_storage::fence(&file).map_err(|error| told(error, "cannot lock", path))?;
        let zero = || -> io::Result<()> {
            // The zeroes are written, not only reserved: with reserved blocks every sync would also change the file's
            // block map.
            let zeroes = vec![0; 1 << 20];
            let mut written = 0;
            while written < zeroed_bytes {
                let step = zeroes.len().min(usize::try_from(zeroed_bytes - written).unwrap_or(usize::MAX));
                file.write_all_at(&zeroes[..step], written)?;
                // Each piece is synced at once. One sync at the end would delay the syncs of all other users of the
                // disk.
                file.sync_data()?;
                written += step as u64;
            }
            file.sync_all()
        };
        zero().map_err(|error| told(error, &format!("cannot reserve {zeroed_bytes} bytes for"), path))?;
        Ok(RealFile { file, path: path.to_owned() })
    }

    async fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::rename(from, to).map_err(|error| told(error, &format!("cannot rename {} to", from.display()), to))
    }

    async fn remove(&self, path: &Path) -> io::Result<()> {
        fs::remove_file(path).map_err(|error| told(error, "cannot remove", path))
    }

    async fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        sync_directory(dir)
    }

    async fn lock(&self, dir: &Path) -> io::Result<RealLock> {
        let directory = locked(File::open(dir).map_err(|error| told(error, "cannot open", dir))?, dir)?;
        let is_remote = network_storage::check(dir).map_err(|error| told(error, "cannot use", dir))?;
        let on_server = is_remote.then(|| lock_on_server(dir)).transpose()?;
        Ok(RealLock { _directory: directory, _on_server: on_server })
    }
}

/// Locks a file beside the directory. It stays afterwards, because a file that is removed can be locked twice.
fn lock_on_server(dir: &Path) -> io::Result<File> {
    let path = dir.with_extension("lock");
    // The server gives an exclusive lock only for a file that is open for writing.
    let file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(&path);
    locked(file.map_err(|error| told(error, "cannot open", &path))?, &path)
}

fn locked(file: File, path: &Path) -> io::Result<File> {
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            Err(io::Error::new(io::ErrorKind::WouldBlock, format!("{} is in use by another process", path.display())))
        }
        Err(TryLockError::Error(error)) => Err(told(error, "cannot lock", path)),
    }
}

impl ReadFile for RealFile {
    async fn length(&self) -> io::Result<u64> {
        let metadata = self.file.metadata().map_err(|error| told(error, "cannot measure", &self.path))?;
        Ok(metadata.len())
    }

    async fn read_at(&self, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; length];
        self.file.read_exact_at(&mut bytes, offset).map_err(|error| told(error, "cannot read", &self.path))?;
        Ok(bytes)
    }
}

impl DiskFile for RealFile {
    async fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all_at(bytes, offset).map_err(|error| told(error, "cannot write", &self.path))
    }

    async fn shorten(&self, length: u64) -> io::Result<()> {
        self.file.set_len(length).map_err(|error| told(error, "cannot shorten", &self.path))
    }

    async fn sync_data(&self) -> io::Result<()> {
        self.file.sync_data().map_err(|error| told(error, "cannot sync", &self.path))
    }
}

fn sync_directory(dir: &Path) -> io::Result<()> {
    File::open(dir)
        .and_then(|directory| directory.sync_all())
        .map_err(|error| told(error, "cannot sync directory", dir))
}

/// Adds the operation and the path to the text of an error, and keeps its kind.
fn told(error: io::Error, doing: &str, path: &Path) -> io::Error {
    let full = if error.kind() == io::ErrorKind::StorageFull { "the disk is full: " } else { "" };
    io::Error::new(error.kind(), format!("{full}{doing} {}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_on_a_server_has_one_user() {
        let mount = tempfile::tempdir().expect("a directory");
        let data = mount.path().join("data");
        let first = lock_on_server(&data).expect("nobody has it");
        let second = lock_on_server(&data).expect_err("another process would write the same log");
        assert_eq!(second.kind(), io::ErrorKind::WouldBlock);
        drop(first);
        lock_on_server(&data).expect("it is free again");
    }
}
