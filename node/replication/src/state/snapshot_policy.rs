//! Decides when a snapshot is written and how much of the log is purged. Every node decides by itself, by the bytes of
//! its log. After a round of forgetting it replaces all its files, because they still contain what was forgotten.

use std::sync::Arc;
use std::time::Duration;

use openraft::type_config::TypeConfigExt;

use crate::platform::Platform;
use crate::settings::Settings;
use crate::snapshots::Snapshots;
use crate::types::{RaftHandle, RaftLogId, Types};
use crate::views::Views;
use crate::wal::Log;

/// Longest time that a caller waits for a snapshot. It is far longer than writing the largest state takes.
const WRITING_LIMIT: Duration = Duration::from_secs(300);

/// Longest time for a node that has just started to report what it has applied.
const BEGINNING_LIMIT: Duration = Duration::from_secs(5);

/// Pause between two triggers while a caller waits. A trigger costs nothing beside writing a snapshot.
const TRIGGER_AGAIN: Duration = Duration::from_millis(500);

pub struct SnapshotTrigger<P: Platform> {
    pub raft: RaftHandle<P>,
    pub log: Log<P>,
    pub snapshots: Snapshots<P>,
    pub views: Arc<Views<P::Runtime>>,
    pub settings: Settings,
}

impl<P: Platform> SnapshotTrigger<P> {
    /// Runs for as long as the node does.
    pub async fn run(self) {
        let mut outdated_through = None;
        loop {
            Types::<P::Runtime>::sleep(self.settings.snapshot_check).await;
            if self.has_outdated_files(&mut outdated_through).await || self.is_due().await {
                // A snapshot that fails stops the node by itself.
                let _ = write_snapshot(&self.raft, None).await;
            }
            self.purge().await;
        }
    }

    /// Returns true until both snapshots are newer than all segments from before the last round of forgetting.
    /// `through` is the last entry of these segments. A node that starts does not know it, and replaces its files once.
    async fn has_outdated_files(&self, through: &mut Option<u64>) -> bool {
        let Some(round) = self.views.newest().library.last_forgetting() else { return false };
        // A full disk needs its last segment for votes.
        if self.log.room().is_full() {
            return false;
        }
        if *through < Some(round.at.index) && self.log.close_segment().await.is_ok() {
            *through = self.log.reach().last.map(|last| last.index).max(Some(round.at.index));
        }
        self.snapshots.purgeable_through().await.map(|previous| previous.index) < *through
    }

    /// Returns true if the log since the last snapshot is long enough. It must have half the last one's size, so that
    /// writing snapshots costs at most three times what writing the log costs.
    async fn is_due(&self) -> bool {
        let latest = self.snapshots.latest().await;
        let (through, bytes) = match &latest {
            Some(snapshot) => (snapshot.meta().last_log_id.map(|last| last.index), snapshot.body_sum().bytes),
            None => (None, 0),
        };
        self.log.bytes_after(through) > self.settings.snapshot_log_bytes.max(bytes / 2)
    }

    /// Purges the log up to the snapshot before the last. Should the last one be damaged, the log continues from that
    /// one.
    async fn purge(&self) {
        let Some(through) = self.snapshots.purgeable_through().await else { return };
        if self.log.reach().purged.is_none_or(|purged| purged.index < through.index) {
            // A node that stops purges another time.
            let _ = self.raft.trigger().purge_log(through.index).await;
        }
    }
}

/// Writes a snapshot of at least `at_least` and what is applied now, unless there is one. Returns the last entry that
/// it contains. Returns `None` if it was not written in time, the node stopped, or nothing is applied yet.
pub async fn write_snapshot<P: Platform>(raft: &RaftHandle<P>, at_least: Option<RaftLogId>) -> Option<RaftLogId> {
    // A node that has just started does not report yet what it has applied. One that has just joined has applied
    // nothing.
    let beginning = raft.wait(Some(BEGINNING_LIMIT));
    let begun = beginning.metrics(|seen| seen.last_applied.is_some(), "something is applied").await;
    let (applied, snapshot) = begun.map(|seen| (seen.last_applied, seen.snapshot)).ok()?;
    let wanted = applied.max(at_least);
    if snapshot >= wanted { snapshot } else { write_until(raft, wanted).await }
}

/// Triggers snapshots until one contains `wanted`. Returns the last entry that it contains.
pub async fn write_until<P: Platform>(raft: &RaftHandle<P>, wanted: Option<RaftLogId>) -> Option<RaftLogId> {
    use openraft::async_runtime::WatchReceiver;
    let metrics = raft.metrics();
    let mut progress = raft.watch_snapshot_progress();
    let written = async {
        loop {
            // A snapshot of an empty state cannot be written, and the attempt would stop the node.
            if metrics.borrow_watched().last_applied.is_some() {
                raft.trigger().snapshot().await.ok()?;
            }
            // A trigger is ignored while a snapshot is being written, and that one may be older.
            if let Ok(written) = Types::<P::Runtime>::timeout(TRIGGER_AGAIN, progress.wait_until_ge(&wanted)).await {
                return written.ok()?;
            }
        }
    };
    Types::<P::Runtime>::timeout(WRITING_LIMIT, written).await.ok()?
}

impl<P: Platform> std::fmt::Debug for SnapshotTrigger<P> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SnapshotTrigger").finish_non_exhaustive()
    }
}
