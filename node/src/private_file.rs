//! Writes small files with secrets.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, fchown};
use std::path::Path;

use anyhow::Context;

/// Replaces a file so that a crash leaves the old content or the new one. Only the owner of its folder can read it,
/// also if root writes it for a service.
pub fn replace(path: &Path, text: &str) -> anyhow::Result<()> {
    let write = || -> io::Result<()> {
        let folder = File::open(path.parent().unwrap_or(path))?;
        let unfinished = path.with_extension(format!("{}.part", uuid::Uuid::new_v4()));
        let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&unfinished)?;
        if rustix::process::geteuid().is_root() {
            fchown(&file, Some(folder.metadata()?.uid()), None)?;
        }
        let written = file.write_all(text.as_bytes()).and_then(|()| file.sync_all());
        written.inspect_err(|_| drop(fs::remove_file(&unfinished)))?;
        fs::rename(&unfinished, path)?;
        folder.sync_all()
    };
    write().with_context(|| format!("cannot write {}", path.display()))
}
