//! Offline work on a volume that no node uses: reading its contents, and beginning a new lineage with it.
//!
//! Two operations begin a lineage. A recovery continues with the data of one survivor after a majority was lost. A
//! restore makes a new cluster from a backup. Both write the old state as one snapshot. It has a single voter with a
//! new id, and comes one entry and one term after everything before. It is written beside the old log, and takes effect
//! with the identity, by one rename. An interrupted operation can be repeated.
//!
//! A survivor's log is kept to its end, beyond the last entry that is known to be committed. That position is stored
//! only now and then. So entries behind it may have been acknowledged to clients, and dropping them would lose data.
//! The others were proposed and never answered, and such a request may take effect.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use carrel_domain::census::Census;
use carrel_domain::deletions::Deletions;
use carrel_domain::format::DecodeError;
use carrel_domain::state::State;
use carrel_domain::time::Timestamp;
use sha2::{Digest, Sha256};
use thiserror::Error;
use uuid::Uuid;

use crate::cluster_record::{LINEAGE_MAX, node_id};
use crate::disk::{Disk, ReadFile};
use crate::identity::{DataDirectory, IdentityError, MemberOf, VolumeIdentity};
use crate::log_request::FoundingRecord;
use crate::membership::LogPosition;
use crate::platform::Platform;
use crate::replicated_state::{Decoder, ReplicatedState, encode};
use crate::snapshots::{BadSnapshot, FileReader, OpenSnapshotsError, Snapshots};
use crate::state_machine::decode;
use crate::types::{CommittedLeaderId, RaftLogId, RaftMember, RaftMembership, RaftNodeId, StoredMembership, Vote};
use crate::wal::{self, LogOptions, LogReach, OpenLogError};

#[derive(Debug, Error)]
pub enum OfflineError {
    #[error("cannot read {}", .file.display())]
    BadDeletions { file: PathBuf, source: std::io::Error },
    #[error(transparent)]
    Identity(#[from] IdentityError),
    #[error(transparent)]
    Log(#[from] OpenLogError),
    #[error(transparent)]
    Snapshots(#[from] OpenSnapshotsError),
    #[error("the volume in {0} was never part of a cluster: there is nothing to recover")]
    NotAMember(PathBuf),
    #[error("this volume lacks the beginning of its cluster's data: it can only join a cluster")]
    NotFounded,
    #[error("node {0} was removed from the cluster; its data ends at that point")]
    Removed(RaftNodeId),
    #[error("the lineage must be new: this volume is of lineage {is}, so take {} or more, up to {LINEAGE_MAX}", is + 1)]
    LineageNotNew { is: u32 },
    #[error("the log begins at entry {found}, but the snapshot has to be followed by entry {expected}")]
    Gap { expected: u64, found: u64 },
    #[error("a backup is restored into an empty directory; this one is node {} of cluster {}", .0.node_id, .0.cluster_id)]
    NotEmpty(MemberOf),
    #[error("a cluster has at least one voter")]
    NoVoters,
    #[error("{file} is not a complete backup", file = .file.display())]
    BadBackup { file: PathBuf, source: BadSnapshot },
    #[error("{file} cannot be decoded", file = .file.display())]
    Undecodable { file: PathBuf, source: DecodeError },
    #[error("{doing} failed")]
    Io { doing: &'static str, source: io::Error },
}

impl OfflineError {
    /// Returns true if the backup could not be read at all. Then the connection or disk may be at fault, not the
    /// backup.
    #[must_use]
    pub fn is_unreadable(&self) -> bool {
        matches!(self, Self::BadBackup { source: BadSnapshot::Io(_), .. })
    }
}

/// SHA-256 of a whole state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StateDigest(pub [u8; 32]);

/// Contents of a survivor's volume, for a person who chooses among survivors. Of two with the same cluster and lineage,
/// the one with the greater `last` has everything acknowledged that the other has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VolumeSurvey {
    pub me: MemberOf,
    pub incarnation: Uuid,
    pub last: LogPosition,
    /// Highest term in which the node has voted.
    pub term: u64,
    pub known_committed: LogPosition,
    /// Number of entries after `known_committed`. They are kept.
    pub uncommitted_entries: u64,
    pub snapshot: Option<LogPosition>,
    pub contents: VolumeContents,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VolumeContents {
    /// Ids of the voters in order, with the ordinals under which they ran.
    pub voters: Vec<(RaftNodeId, u32)>,
    /// Time of the last entry that has one, by the cluster's clock.
    pub at: Timestamp,
    pub census: Census,
    /// Equal digests are equal states.
    pub digest: StateDigest,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Backup {
    pub cluster_id: Uuid,
    pub lineage: u32,
    pub last: LogPosition,
    pub bytes: u64,
    pub contents: VolumeContents,
}

/// Lineage that was begun.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineageStart {
    pub me: MemberOf,
    pub ordinal: u32,
    /// Position in the log at which the lineage begins.
    pub position: LogPosition,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecoveryResult {
    pub survey: VolumeSurvey,
    pub begun: LineageStart,
    /// Directories that are no longer needed. They are not deleted.
    pub put_aside: Vec<PathBuf>,
}

/// Settings of a restored cluster, whose first node runs under `ordinal`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestoreSettings {
    pub cluster_id: Uuid,
    pub incarnation: Uuid,
    pub ordinal: u32,
    /// Number of voters that the cluster must have before it serves clients.
    pub wanted_voters: u32,
}

/// Reads a volume, and changes nothing that a start of the node would not change.
pub async fn survey<P: Platform>(platform: &P, mount: &Path) -> Result<VolumeSurvey, OfflineError> {
    Ok(SurvivorVolume::open(platform, mount).await?.survey)
}

/// Continues with the data of this volume alone, as another lineage of the same cluster.
pub async fn recover<P: Platform>(
    platform: &P,
    mount: &Path,
    lineage: u32,
    incarnation: Uuid,
) -> Result<RecoveryResult, OfflineError> {
    let SurvivorVolume { mut directory, state, survey } = SurvivorVolume::open(platform, mount).await?;
    let me = survey.me;
    if lineage <= me.lineage || lineage > LINEAGE_MAX {
        return Err(OfflineError::LineageNotNew { is: me.lineage });
    }
    let founding = *state.cluster.founding().ok_or(OfflineError::NotFounded)?;
    if state.cluster.is_retired(me.node_id) {
        return Err(OfflineError::Removed(me.node_id));
    }
    let ordinal = state.cluster.allocated(me.node_id).ok_or(OfflineError::NotFounded)?.ordinal;
    let (log, snapshots) = (directory.log_directory(), directory.snapshot_directory());
    let history = LineagePlan {
        cluster_id: me.cluster_id,
        lineage,
        incarnation,
        ordinal,
        wanted_voters: founding.wanted_voters,
        formed: state.cluster.is_formed(),
        term: survey.term.max(survey.last.term) + 1,
    };
    let begun = history.begin(platform, &mut directory, state).await?;
    Ok(RecoveryResult { survey, begun, put_aside: vec![log, snapshots] })
}

/// Makes a new cluster from a backup, with this node as its only one. Its lineage is the one after the backup's, so
/// that tokens of the old cluster can be told from its own. All sessions end, because some may have been logged out
/// after the backup. Accounts in the list of deletions beside the backup are deleted again.
pub async fn restore<P: Platform>(
    platform: &P,
    file: &Path,
    mount: &Path,
    restoring: RestoreSettings,
) -> Result<(Backup, LineageStart), OfflineError> {
    let deletions = deletions_beside(platform, file).await?;
    restore_bytes(platform, &opened(platform, file).await?, file, mount, restoring, &deletions).await
}

/// Name of the list of deleted accounts, in the folder of the backups. It has no ending, so it counts as no backup.
pub const DELETIONS_FILE: &str = "carrel-deletions";

/// Reads the list of deleted accounts beside a backup. It is empty if there is none.
pub async fn deletions_beside<P: Platform>(platform: &P, backup: &Path) -> Result<Deletions, OfflineError> {
    let path = backup.with_file_name(DELETIONS_FILE);
    let read = async {
        let file = platform.disk().open_to_read(&path).await?;
        let bytes = file.read_at(0, usize::try_from(file.length().await?).map_err(std::io::Error::other)?).await?;
        String::from_utf8_lossy(&bytes).parse().map_err(std::io::Error::other)
    };
    match read.await {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Deletions::default()),
        read => read.map_err(|source| OfflineError::BadDeletions { file: path, source }),
    }
}

/// Does the same as [`restore`] with a backup that need not be on a disk. `name` is its name in errors.
pub async fn restore_bytes<P: Platform, F: ReadFile>(
    platform: &P,
    file: &F,
    name: &Path,
    mount: &Path,
    restoring: RestoreSettings,
    deletions: &Deletions,
) -> Result<(Backup, LineageStart), OfflineError> {
    let RestoreSettings { cluster_id, incarnation, ordinal, wanted_voters } = restoring;
    if wanted_voters == 0 {
        return Err(OfflineError::NoVoters);
    }
    let (backup, mut state) = read(file, name).await?;
    state.library.apply_deletions(deletions);
    state.library.end_all_sessions();
    if backup.lineage >= LINEAGE_MAX {
        return Err(OfflineError::LineageNotNew { is: backup.lineage });
    }
    let mut directory = DataDirectory::open(platform.disk(), mount, incarnation).await?;
    let VolumeIdentity { incarnation, membership } = directory.identity();
    if let Some(is) = membership {
        return Err(OfflineError::NotEmpty(is));
    }
    let history = LineagePlan {
        cluster_id,
        lineage: backup.lineage + 1,
        incarnation,
        ordinal,
        wanted_voters,
        formed: false,
        term: backup.last.term + 1,
    };
    let begun = history.begin(platform, &mut directory, state).await?;
    Ok((backup, begun))
}

/// Reads a backup from beginning to end, and checks every checksum and the state itself.
pub async fn verify<P: Platform>(platform: &P, file: &Path) -> Result<Backup, OfflineError> {
    verify_bytes(&opened(platform, file).await?, file).await
}

/// Does the same as [`verify`] with a backup that need not be on a disk.
pub async fn verify_bytes<F: ReadFile>(file: &F, name: &Path) -> Result<Backup, OfflineError> {
    Ok(read(file, name).await?.0)
}

/// Does the same as [`verify`], and also returns the state of the library.
pub async fn open_backup<P: Platform>(platform: &P, file: &Path) -> Result<(Backup, State), OfflineError> {
    let (backup, replicated) = read(&opened(platform, file).await?, file).await?;
    Ok((backup, replicated.library))
}

async fn opened<P: Platform>(platform: &P, file: &Path) -> Result<<P::Disk as Disk>::File, OfflineError> {
    let bad = |source| OfflineError::BadBackup { file: file.to_owned(), source: BadSnapshot::Io(source) };
    platform.disk().open_to_read(file).await.map_err(bad)
}

async fn read<F: ReadFile>(file: &F, name: &Path) -> Result<(Backup, ReplicatedState), OfflineError> {
    let bad = |source: BadSnapshot| OfflineError::BadBackup { file: name.to_owned(), source };
    let undecodable = |source: DecodeError| OfflineError::Undecodable { file: name.to_owned(), source };
    let (frame, mut reader) = FileReader::begin_of_any(file).await.map_err(bad)?;
    let mut decoder = Decoder::default();
    // A body that cannot be decoded may have been cut. Errors of the checksums are reported first.
    let mut decoded = Ok(());
    while let Some(chunk) = reader.next(file).await.map_err(bad)? {
        if decoded.is_ok() {
            decoded = decoder.read(&chunk);
        }
    }
    decoded.map_err(undecodable)?;
    let state = ReplicatedState::of(decoder.finish().map_err(undecodable)?, &frame.meta);
    let last = frame.meta.last_log_id.ok_or(OfflineError::NotFounded)?;
    if state.cluster.founding().is_none() {
        return Err(OfflineError::NotFounded);
    }
    let backup = Backup {
        cluster_id: Uuid::from_bytes(frame.origin.cluster_id),
        lineage: frame.origin.lineage,
        last: LogPosition::of(&last),
        bytes: reader.file_bytes(),
        contents: VolumeContents::of(&state, reader.hash().expect("a reader that was not told otherwise hashes")),
    };
    Ok((backup, state))
}

/// Volume of a stopped node, replayed to the end of its log.
struct SurvivorVolume<D: Disk> {
    directory: DataDirectory<D>,
    state: ReplicatedState,
    survey: VolumeSurvey,
}

impl<D: Disk> SurvivorVolume<D> {
    async fn open<P: Platform<Disk = D>>(platform: &P, mount: &Path) -> Result<Self, OfflineError> {
        let directory = DataDirectory::open_used(platform.disk(), mount).await?;
        let VolumeIdentity { incarnation, membership } = directory.identity();
        let me = membership.ok_or_else(|| OfflineError::NotAMember(mount.to_owned()))?;
        let log = wal::read(platform.disk(), &directory.log_directory(), me.log_owner()).await?;
        let end = log.entries.last().map(|entry| entry.log_id).or(log.purged);
        let reach = LogReach { purged: log.purged, last: end };
        let snapshots = Snapshots::open(platform, &directory.snapshot_directory(), me.log_owner(), reach).await?;
        let (mut state, snapshot) = match snapshots.latest().await {
            None => (ReplicatedState::default(), None),
            Some(snapshot) => {
                let decoded = decode(snapshot.clone()).await.map_err(replaying)?;
                (ReplicatedState::of(decoded, snapshot.meta()), snapshot.meta().last_log_id)
            }
        };
        let known_committed = log.committed.max(snapshot);
        for entry in log.entries {
            let expected = state.applied.map_or(0, |applied| applied.index + 1);
            if entry.log_id.index < expected {
                continue;
            }
            if entry.log_id.index > expected {
                return Err(OfflineError::Gap { expected, found: entry.log_id.index });
            }
            state.apply(entry.log_id, entry.payload).map_err(replaying)?;
        }
        let last = state.applied.ok_or(OfflineError::NotFounded)?;
        let known_committed = known_committed.ok_or(OfflineError::NotFounded)?;
        let survey = VolumeSurvey {
            me,
            incarnation,
            last: LogPosition::of(&last),
            term: log.vote.map_or(last.leader_id.term, |vote: Vote| vote.leader_id.term),
            known_committed: LogPosition::of(&known_committed),
            uncommitted_entries: last.index.saturating_sub(known_committed.index),
            snapshot: snapshot.as_ref().map(LogPosition::of),
            contents: VolumeContents::of(&state, hash(&state)),
        };
        Ok(Self { directory, state, survey })
    }
}

/// Settings of a lineage that is about to begin.
struct LineagePlan {
    cluster_id: Uuid,
    lineage: u32,
    incarnation: Uuid,
    ordinal: u32,
    wanted_voters: u32,
    formed: bool,
    term: u64,
}

impl LineagePlan {
    async fn begin<P: Platform>(
        self,
        platform: &P,
        directory: &mut DataDirectory<P::Disk>,
        mut state: ReplicatedState,
    ) -> Result<LineageStart, OfflineError> {
        let Self { cluster_id, lineage, incarnation, ordinal, wanted_voters, formed, term } = self;
        let index = state.applied.map_or(0, |applied| applied.index + 1);
        let position = RaftLogId::new(CommittedLeaderId::new(term), index);
        let me = MemberOf { cluster_id, lineage, node_id: node_id(lineage, index) };
        let founding = FoundingRecord {
            cluster_id: *cluster_id.as_bytes(),
            lineage,
            wanted_voters,
            seed: me.node_id,
            seed_incarnation: *incarnation.as_bytes(),
            seed_ordinal: ordinal,
        };
        let (voters, nodes) = (BTreeSet::from([me.node_id]), BTreeMap::from([(me.node_id, RaftMember { ordinal })]));
        let alone = RaftMembership::new(vec![voters], nodes).expect("the one voter is the one node");
        let cluster = Arc::make_mut(&mut state.cluster);
        cluster.begin_anew(founding, formed);
        cluster.observe(&alone);
        state.membership = Arc::new(StoredMembership::new(Some(position), alone));
        state.applied = Some(position);

        let (log, snapshots) = directory.directories_of(lineage);
        let io = |doing: &'static str| move |source: io::Error| OfflineError::Io { doing, source };
        clear(platform.disk(), &snapshots).await.map_err(io("removing the files of an earlier attempt"))?;
        let nothing = LogReach { purged: None, last: None };
        let stored = Snapshots::open(platform, &snapshots, me.log_owner(), nothing).await?;
        let body = encode(&state.cluster, State::clone(&state.library));
        stored.write(&state.meta(), body).await.map_err(io("writing the snapshot"))?;
        let begun = wal::begin_after(platform.disk(), &log, me.log_owner(), LogOptions::default(), position).await;
        begun.map_err(io("beginning the log"))?;
        directory.succeed(VolumeIdentity { incarnation, membership: Some(me) }).await?;
        Ok(LineageStart { me, ordinal, position: LogPosition::of(&position) })
    }
}

impl VolumeContents {
    fn of(state: &ReplicatedState, sha256: [u8; 32]) -> Self {
        let membership = state.membership.membership();
        let slot = |id: RaftNodeId| membership.get_node(&id).map_or(0, |member| member.ordinal);
        Self {
            voters: membership.voter_ids().map(|id| (id, slot(id))).collect(),
            at: state.library.at().time,
            census: state.library.census(),
            digest: StateDigest(sha256),
        }
    }
}

impl fmt::Display for StateDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

fn hash(state: &ReplicatedState) -> [u8; 32] {
    let mut hash = Sha256::new();
    encode(&state.cluster, State::clone(&state.library)).for_each(|chunk| hash.update(&chunk));
    hash.finalize().into()
}

async fn clear<D: Disk>(disk: &D, dir: &Path) -> io::Result<()> {
    disk.create_dir_all(dir).await?;
    for name in disk.list(dir).await? {
        disk.remove(&dir.join(name)).await?;
    }
    disk.sync_dir(dir).await
}

fn replaying(source: io::Error) -> OfflineError {
    OfflineError::Io { doing: "replaying the data on disk", source }
}
