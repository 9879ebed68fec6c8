//! Secrets in files. The settings name a file, and each node reads it from its own directory, for example from a
//! mounted Kubernetes Secret.

use std::path::PathBuf;
use std::sync::Arc;

use carrel_domain::text::FileName;
use thiserror::Error;

/// Largest secret in bytes. Keys and passwords are shorter.
const SECRET_BYTES_MAX: usize = 64 * 1024;

/// The directory with secrets. Files are read again for each use, so a new secret needs no restart.
#[derive(Clone, Debug, Default)]
pub struct SecretFiles {
    directory: Option<Arc<PathBuf>>,
}

/// Reason why there is no secret. Its text names the file and never the content.
#[derive(Debug, Error)]
pub enum SecretError {
    #[error("the settings name the secret file {0}, but this node has no --secrets-dir")]
    NoDirectory(FileName),
    #[error("cannot read the secret file {}", .0.display())]
    Unreadable(PathBuf, #[source] std::io::Error),
    #[error("the secret file {} is empty or larger than 64 KiB", .0.display())]
    WrongSize(PathBuf),
}

impl SecretFiles {
    #[must_use]
    pub fn new(directory: Option<PathBuf>) -> Self {
        Self { directory: directory.map(Arc::new) }
    }

    /// Returns the secret without the line feed at its end.
    ///
    /// # Errors
    /// If the file cannot be read, or contains no secret.
    pub async fn read(&self, name: &FileName) -> Result<String, SecretError> {
        let directory = self.directory.as_ref().ok_or_else(|| SecretError::NoDirectory(name.clone()))?;
        let path = directory.join(name.as_str());
        let bytes = tokio::fs::read(&path).await.map_err(|error| SecretError::Unreadable(path.clone(), error))?;
        let text = crate::text_file::decode(&bytes)
            .map_err(|error| SecretError::Unreadable(path.clone(), std::io::Error::other(error)))?;
        let secret = text.trim_end_matches(['\r', '\n']);
        if secret.is_empty() || SECRET_BYTES_MAX < secret.len() {
            return Err(SecretError::WrongSize(path));
        }
        Ok(secret.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_secret_is_read_again_when_its_file_changes() {
        let directory = tempfile::tempdir().expect("a directory");
        let (name, file) = (FileName::new("campus").expect("a name"), directory.path().join("campus"));
        let secrets = SecretFiles::new(Some(directory.path().to_owned()));
        assert!(matches!(secrets.read(&name).await, Err(SecretError::Unreadable(..))));
        for secret in ["first", "second"] {
            std::fs::write(&file, format!("{secret}\n")).expect("the file can be written");
            assert_eq!(secrets.read(&name).await.expect("a secret"), secret);
        }
        std::fs::write(&file, "\n").expect("the file can be written");
        assert!(matches!(secrets.read(&name).await, Err(SecretError::WrongSize(_))));
        assert!(matches!(SecretFiles::default().read(&name).await, Err(SecretError::NoDirectory(_))));
    }

    #[tokio::test]
    async fn a_secret_from_notepad_is_the_same_secret() {
        let dir = tempfile::tempdir().expect("a directory");
        let (secrets, name) = (SecretFiles::new(Some(dir.path().to_owned())), FileName::new("campus").expect("a name"));
        for saved in [&b"\xEF\xBB\xBFok\r\n"[..], b"\xFF\xFEo\0k\0\r\0\n\0"] {
            std::fs::write(dir.path().join("campus"), saved).expect("a small file");
            assert_eq!(secrets.read(&name).await.expect("a secret"), "ok");
        }
    }
}
