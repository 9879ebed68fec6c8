//! Runs the daily round of forgetting, and searches files for what should be gone.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::time::Duration;

use carrel_replication::live::LiveReplica;
use memchr::memmem::Finder;

const LOOK_EVERY: Duration = Duration::from_secs(60);

/// Runs as long as the node does, and acts only while it is the leader. An interrupted round begins again.
pub async fn forget_daily(replica: LiveReplica) {
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        if replica.leadership().get().is_some() && replica.view().is_forgetting_due() {
            match forget(&replica).await {
                Ok(()) => tracing::info!("personal data whose period has passed was forgotten"),
                Err(error) => tracing::warn!(%error, "cannot forget old personal data now; will retry in a minute"),
            }
        }
    }
}

async fn forget(replica: &LiveReplica) -> anyhow::Result<()> {
    let view = replica.view();
    for step in tokio::task::spawn_blocking(move || view.forgetting_round()).await? {
        replica.propose_system(step).await?.result.map_err(|refusal| anyhow::anyhow!("{refusal:?}"))?;
    }
    Ok(())
}

/// Counts a text in data that arrives in pieces. Upper and lower case of ASCII letters are the same.
#[derive(Debug)]
pub struct TextCounter {
    text: Finder<'static>,
    /// The end of the data so far, in which the text may begin.
    window: Vec<u8>,
    pub count: u64,
}

impl TextCounter {
    #[must_use]
    pub fn new(text: &str) -> Self {
        Self { text: Finder::new(&text.to_ascii_lowercase()).into_owned(), window: Vec::new(), count: 0 }
    }

    pub fn add(&mut self, piece: &[u8]) {
        // Most of a new log segment is zeroes.
        let first = self.text.needle().first().copied().unwrap_or_default();
        self.window.extend_from_slice(piece);
        if memchr::memchr2(first, first.to_ascii_uppercase(), &self.window).is_some() {
            self.window.make_ascii_lowercase();
            self.count += self.text.find_iter(&self.window).count() as u64;
        }
        self.window.drain(..self.window.len().saturating_sub(self.text.needle().len().saturating_sub(1)));
    }
}

/// Returns each file at or below a path, with the number of times that it contains the text.
///
/// # Errors
/// If a file cannot be read. Files that disappear during the search are left out.
pub fn search_files(path: &Path, text: &str) -> io::Result<Vec<(PathBuf, u64)>> {
    if !fs::metadata(path)?.is_dir() {
        return Ok(vec![(path.to_owned(), count_in_file(path, text)?)]);
    }
    let mut found = Vec::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        // The folder of the file system itself belongs to root.
        if entry.file_name() == "lost+found" || !entry.file_type().is_ok_and(|kind| kind.is_file() || kind.is_dir()) {
            continue;
        }
        match search_files(&entry.path(), text) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            below => found.extend(below?),
        }
    }
    found.sort();
    Ok(found)
}

fn count_in_file(path: &Path, text: &str) -> io::Result<u64> {
    let (mut file, mut counter) = (BufReader::with_capacity(1 << 20, File::open(path)?), TextCounter::new(text));
    while let piece @ [_, ..] = file.fill_buf()? {
        counter.add(piece);
        let length = piece.len();
        file.consume(length);
    }
    Ok(counter.count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_found_wherever_the_data_is_cut() {
        for size in 1..20 {
            let mut counter = TextCounter::new("Amy.Bell");
            b"amy.bell\0\0\0\0\0\0\0\0\0AMY.BELLamy.bel".chunks(size).for_each(|piece| counter.add(piece));
            assert_eq!(counter.count, 2, "pieces of {size} bytes");
        }
    }
}
