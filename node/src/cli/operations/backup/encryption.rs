//! Encrypted backups, in the format of the program `age`. They are encrypted and decrypted in memory, so that no plain
//! copy reaches a disk.

use std::io::{Read, Write};
use std::path::{Path, PathBuf};

use anyhow::Context;
use carrel_replication::disk::ReadFile;
use clap::Args;

use super::place::BackupReader;
use crate::cli::errors::CliError;
use crate::text_file;

/// First bytes of an encrypted file.
const MAGIC: &[u8] = b"age-encryption.org/";

#[derive(Args, Clone, Debug)]
pub(in crate::cli) struct BackupKey {
    /// File with a key from `age-keygen`, for encrypted backups. Their names end in .age
    #[arg(long, env = "CARREL_BACKUP_KEY_FILE", value_name = "FILE")]
    pub(super) key_file: Option<PathBuf>,
}

impl BackupKey {
    pub(super) fn read(&self) -> anyhow::Result<age::IdentityFile<age::NoCallbacks>> {
        let file = self.key_file.as_ref().context("an encrypted backup needs --key-file")?;
        let read = || anyhow::Ok(age::IdentityFile::from_buffer(text_file::decode(&std::fs::read(file)?)?.as_bytes())?);
        read().with_context(|| format!("cannot read a key of `age-keygen` from {}", file.display()))
    }

    pub(super) fn encrypt(&self, plain: &[u8]) -> anyhow::Result<Vec<u8>> {
        let keys = self.read()?.to_recipients()?;
        let mut writer =
            age::Encryptor::with_recipients(keys.iter().map(|key| key.as_ref() as _))?.wrap_output(Vec::new())?;
        writer.write_all(plain)?;
        Ok(writer.finish()?)
    }

    /// Returns the plain content of a backup, whether it is encrypted or not.
    pub(super) async fn unlock(&self, source: BackupReader, name: &Path) -> Result<BackupReader, CliError> {
        if !source.read_at(0, MAGIC.len()).await.is_ok_and(|start| start == MAGIC) {
            return Ok(source);
        }
        let decrypted = async {
            let keys = self.read()?.into_identities()?;
            let bytes = source.read_at(0, source.length().await?.try_into()?).await?;
            let mut plain = Vec::new();
            age::Decryptor::new(&bytes[..])?
                .decrypt(keys.iter().map(|key| key.as_ref() as _))?
                .read_to_end(&mut plain)?;
            anyhow::Ok(BackupReader::Decrypted(plain))
        };
        Ok(decrypted.await.with_context(|| format!("cannot decrypt {}", name.display()))?)
    }
}
