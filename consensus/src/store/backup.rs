//! The applied state as a backup holds it, and how an empty disk becomes that of a
//! cluster's only member. A retry from before the backup is refused as forgotten, because
//! the answers given then are not kept.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, io};

use bytes::Bytes;
use openraft::storage::{RaftLogStorage, RaftStateMachine};
use weir_model::cluster::decision::Candidate;
use weir_model::cluster::{Answers, State};
use weir_model::id::NodeId;

use super::journal_rows::{Newest, SURVIVOR_ROW, epoch_range};
use super::machine::{AppliedView, Machine};
use super::recover::{DAMAGED, LEAP};
use super::wire::{Ballot, LogPosition, SnapshotHead, StoredVoters, Voters};
use super::{LogStore, snapshot};
use crate::disk::{Batch, Disk, Family};
use crate::types::{Runtime, Types, Vote};

/// The copy's file, beside the snapshots.
pub(super) const COPY: &str = "copy";
/// Nodes may have joined after a backup was taken, and their journals outlive the cluster. So a
/// restore skips this many ids.
const NODE_IDS_SKIPPED: u64 = 1_000;

/// The state of a running node as bytes; `term` is the newest that it knows.
///
/// # Errors
/// When it is longer than a snapshot may be.
pub fn pack(view: &AppliedView, term: u64) -> io::Result<Bytes> {
    let mut answers = Answers::default();
    answers.restore_forgotten_to(view.applied);
    let last = Some(LogPosition { term, index: view.applied });
    let voters = StoredVoters { at: None, voters: Voters::default() };
    snapshot::write(&SnapshotHead { last, voters }, &view.state, &answers)
}

/// A state out of a backup.
pub struct PackedState {
    /// After which entry it was so.
    pub index: u64,
    pub state: State,
    term: u64,
    answers: Answers,
}

impl PackedState {
    /// # Errors
    /// When the bytes are not what [`pack`] gave.
    pub fn read(bytes: &[u8]) -> io::Result<Self> {
        let (head, pairs) = snapshot::read(bytes)?;
        let (state, answers) =
            State::decode_all(pairs.iter().map(|(key, record)| (key, record)))
                .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
        let LogPosition { term, index } = head.last.unwrap_or(LogPosition { term: 0, index: 0 });
        Ok(Self { index, state, term, answers })
    }

    /// Lays the state on an empty disk, where journals that know of `newest` lie already;
    /// returns who `only` is from now on. `None`: the backup holds no founded cluster.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn lay<R: Runtime, D: Disk>(
        mut self,
        disk: &D,
        only: Candidate,
        newest: Newest,
    ) -> io::Result<Option<NodeId>> {
        let next = self.state.cluster.as_ref().map_or(0, |cluster| cluster.next_node);
        let above = NodeId(next.max(newest.node.0).saturating_add(NODE_IDS_SKIPPED));
        let Some(me) = self.state.go_on_with(only, above) else { return Ok(None) };
        // Facts are ordered by what their writers had seen: new ones come after the old. Who
        // followed the cluster of before has seen more than a backup knows of.
        let at = Some(LogPosition { term: self.term, index: self.index.max(newest.seen) + LEAP });
        let alone = BTreeSet::from([me]);
        let voters = Voters { configs: vec![alone.clone()], nodes: alone };
        let head = SnapshotHead { last: at, voters: StoredVoters { at, voters } };
        self.install::<R, D>(disk, head).await?;
        // Its first election is for a term above those of the entries before.
        let vote = Vote::from(Ballot { term: self.term, candidate: me, committed: false });
        let mut log = LogStore::<R, D>::new(disk.clone());
        RaftLogStorage::<Types<R>>::save_vote(&mut log, &vote).await?;
        Ok(Some(me))
    }

    /// Lays the state on an empty disk as it is, for a node that only reads it.
    pub(super) async fn show<R: Runtime, D: Disk>(&self, disk: &D) -> io::Result<()> {
        let last = Some(LogPosition { term: self.term, index: self.index });
        let voters = StoredVoters { at: None, voters: Voters::default() };
        self.install::<R, D>(disk, SnapshotHead { last, voters }).await
    }

    async fn install<R: Runtime, D: Disk>(&self, disk: &D, head: SnapshotHead) -> io::Result<()> {
        let bytes = snapshot::write(&head, &self.state, &self.answers)?;
        let (mut machine, _view) = Machine::open(disk.clone()).await?;
        let meta = head.meta()?;
        RaftStateMachine::<Types<R>>::install_snapshot(&mut machine, &meta, bytes).await
    }
}

/// Takes from a disk what Raft keeps, so that its node can join as a new member. Journals, records
/// and readings stay, and so does the epoch, which must never fall. `survived`: the disk was in use
/// until now, and did not come out of a backup.
///
/// # Errors
/// When the disk fails.
pub async fn forget_membership<D: Disk>(disk: &D, survived: bool) -> io::Result<()> {
    let was_damaged = disk.get(Family::Meta, DAMAGED.to_vec()).await?.is_some();
    for name in disk.files(String::new()).await? {
        if name == COPY || snapshot::is_one(&name) {
            disk.delete_file(name).await?;
        }
    }
    let (mut batch, end) = (Batch::default(), vec![0xff; 9]);
    for family in [Family::Log, Family::State, Family::Events] {
        batch.delete_range(family, Vec::new(), end.clone());
    }
    let (epoch, behind_epoch) = epoch_range();
    batch.delete_range(Family::Meta, Vec::new(), epoch);
    batch.delete_range(Family::Meta, behind_epoch, end);
    if survived && !was_damaged {
        batch.put(Family::Meta, SURVIVOR_ROW, []);
    }
    disk.write_synced(batch).await
}

/// The newest state that lies beside the database and is whole.
pub(super) fn copy(files: &Path) -> Option<PackedState> {
    let names =
        fs::read_dir(files).ok()?.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    let states = names.filter(|name| name == COPY || snapshot::is_one(name));
    let read = |name: String| PackedState::read(&fs::read(files.join(name)).ok()?).ok();
    states.filter_map(read).max_by_key(|packed| packed.index)
}
