//! Measures how long the disk takes to make 4 KiB durable. It runs a few hundred syncs before a measurement. During a
//! failover measurement it runs all the time, because a gap may be the disk's fault.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

const BLOCK_BYTES: usize = 4096;
/// Number of blocks that [`Probe::sync`] writes to in turn.
const BLOCKS: u64 = 500;
/// Pause between two syncs: long enough to use almost none of the disk's capacity.
const LOOK_EVERY: Duration = Duration::from_millis(5);
/// Duration from which a sync counts as a stall: many times the usual duration on a disk that suits a log.
const STALL_MIN: Duration = Duration::from_millis(10);

/// A test file that is synced like the log: its space is allocated already, so that a sync writes only data.
pub struct Probe {
    file: File,
    path: PathBuf,
    next: u64,
}

impl Probe {
    /// Creates the file in this directory, which is created if it is missing.
    pub fn new(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        // The file keeps its name until the end, because some file systems do not sync a file without a name.
        let path = dir.join(format!("sync-{}", std::process::id()));
        let probe = Self { file: File::create(&path)?, path, next: 0 };
        probe.file.write_all_at(&vec![0x5a; BLOCK_BYTES * BLOCKS as usize], 0)?;
        probe.file.sync_all()?;
        Ok(probe)
    }

    /// Writes and syncs one block. Returns how long it took.
    pub fn sync(&mut self) -> io::Result<Duration> {
        let begun = Instant::now();
        self.file.write_all_at(&[0x5a; BLOCK_BYTES], self.next % BLOCKS * BLOCK_BYTES as u64)?;
        self.file.sync_data()?;
        self.next += 1;
        Ok(begun.elapsed())
    }

    /// Syncs every few milliseconds until `over` is set. Returns the times at which the disk stalled.
    pub fn stalls_until(mut self, over: &AtomicBool) -> io::Result<Vec<Stall>> {
        let mut stalls = Vec::new();
        while !over.load(Ordering::Relaxed) {
            let from = Instant::now();
            let took = self.sync()?;
            if took >= STALL_MIN {
                stalls.push(Stall { from, to: from + took });
            }
            std::thread::sleep(LOOK_EVERY);
        }
        Ok(stalls)
    }
}

impl Drop for Probe {
    fn drop(&mut self) {
        // This is a temporary file. It does no harm if it stays.
        let _ = fs::remove_file(&self.path);
    }
}

/// One sync that took long.
#[derive(Clone, Copy, Debug)]
pub struct Stall {
    pub from: Instant,
    pub to: Instant,
}

impl Stall {
    /// Returns how much of the stall lies between these two times.
    pub fn within(&self, from: Instant, to: Instant) -> Duration {
        self.to.min(to).saturating_duration_since(self.from.max(from))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stall_counts_as_far_as_it_reaches_into_a_gap() {
        let origin = Instant::now();
        let at = |ms| origin + Duration::from_millis(ms);
        let stall = Stall { from: at(100), to: at(200) };
        for (from, to, within) in
            [(0, 300, 100), (150, 300, 50), (0, 120, 20), (110, 120, 10), (0, 90, 0), (210, 300, 0)]
        {
            assert_eq!(stall.within(at(from), at(to)), Duration::from_millis(within), "{from} to {to}");
        }
    }

    #[test]
    fn a_probe_leaves_nothing_behind() {
        let dir = tempfile::tempdir().expect("a directory");
        let mut probe = Probe::new(dir.path()).expect("room");
        assert!(probe.sync().expect("a sync") > Duration::ZERO);
        assert!(probe.stalls_until(&AtomicBool::new(true)).expect("no sync").is_empty());
        assert_eq!(fs::read_dir(dir.path()).expect("it is there").count(), 0);
    }
}
