//! The applied state on a [`Disk`]. Applying a run of entries is one batch: the
//! records they touched, last-applied, membership. What others read is a view
//! published after the run, never the state in the making. Nobody waits for the disk
//! meanwhile: a batch that a crash takes is made anew out of the log.

use std::collections::BTreeSet;
use std::io;
use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, PoisonError};

use bytes::Bytes;
use futures_util::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend};
use tokio::sync::watch;
use weir_model::cluster::decision::Proposal;
use weir_model::cluster::{Answers, RecordKey, State, StateRecord};
use weir_model::codec::{self, DecodeError};
use weir_model::format;
use weir_model::id::NodeId;

use super::events::RetainedEvents;
use super::snapshot::{self, Builder, UnsavedSnapshot};
use super::wire::{self, LogPosition, StoredVoters, WireError, decode, encode};
use crate::crash;
use crate::disk::{Batch, Disk, Family, Limit};
use crate::types::{
    Entry, LogId, Reply, Runtime, Snapshot, SnapshotBytes, SnapshotMeta, StoredMembership, Types,
};

pub(super) const APPLIED: &[u8] = b"applied";
const VOTERS: &[u8] = b"voters";
/// Records read at once when the node starts.
const LOAD: Limit = Limit { count: 4096, bytes: 4 << 20 };
/// Most entries applied in one batch.
const RUN: usize = 256;

/// The state as it was after some entry.
#[derive(Debug, Clone, Default)]
pub struct AppliedView {
    pub state: State,
    /// Index of the last entry applied; 0 before any.
    pub applied: u64,
    /// Revision of the newest event; 0: there is none.
    pub told: u64,
    pub voters: BTreeSet<NodeId>,
    pub learners: BTreeSet<NodeId>,
}

impl AppliedView {
    /// Whether the cluster has let go of a node, which is then to be turned away.
    /// Who is unheard of has joined since, perhaps to lead: the CA's word is all
    /// there is. Who still votes is needed until Raft has counted it out.
    pub fn has_removed(&self, node: NodeId) -> bool {
        let issued = self.state.cluster.as_ref().is_some_and(|known| node.0 < known.next_node);
        issued && !self.state.members.contains_key(&node) && !self.voters.contains(&node)
    }
}

/// The format level that the cluster went on in, if this program does not read it: what is here
/// stays as it is, and the node takes no part until it is upgraded. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct OutdatedBy(Arc<AtomicU8>);

impl OutdatedBy {
    fn set(&self, level: Option<u8>) {
        self.0.store(level.unwrap_or(0), Ordering::Relaxed);
    }

    pub(crate) fn level(&self) -> Option<u8> {
        Some(self.0.load(Ordering::Relaxed)).filter(|level| *level > 0)
    }
}

/// The Raft state machine: it applies entries, stores the state and publishes a view of it.
pub struct Machine<D> {
    disk: D,
    pub(super) state: State,
    pub(super) answers: Answers,
    pub(super) applied: Option<LogId>,
    membership: StoredMembership,
    events: RetainedEvents,
    unkept: UnsavedSnapshot,
    outdated: OutdatedBy,
    published: watch::Sender<Arc<AppliedView>>,
}

impl<D: Disk> Machine<D> {
    /// Reads the state back from the disk.
    ///
    /// # Errors
    /// When the disk cannot be read or holds what is not a state.
    pub async fn open(disk: D) -> io::Result<(Self, watch::Receiver<Arc<AppliedView>>)> {
        let (family, mut from, to) = snapshot::all_of_state();
        let mut pairs = Vec::new();
        loop {
            let batch = disk.scan(family, from.clone(), to.clone(), LOAD).await?;
            let Some((last, _)) = batch.last() else { break };
            from = last.iter().copied().chain([0]).collect();
            pairs.extend(batch);
        }
        let (state, answers, newer) = State::decode_known(pairs).map_err(invalid)?;
        let outdated = OutdatedBy::default();
        outdated.set(newer.as_ref().and_then(level_of));
        let applied = disk.get(Family::Meta, APPLIED.to_vec()).await?;
        let applied = applied.map(|b| decode::<LogPosition>(&b).map(LogId::from)).transpose()?;
        let membership = match disk.get(Family::Meta, VOTERS.to_vec()).await? {
            Some(bytes) => decode::<StoredVoters>(&bytes)?.membership()?,
            None => StoredMembership::default(),
        };
        let events = RetainedEvents::open(&disk, applied.as_ref().map_or(0, LogId::index)).await?;
        let (published, view) = watch::channel(Arc::default());
        let unkept = UnsavedSnapshot::default();
        let machine =
            Self { disk, state, answers, applied, membership, events, unkept, outdated, published };
        machine.publish();
        Ok((machine, view))
    }

    /// What the log must know of.
    pub(crate) fn unkept(&self) -> UnsavedSnapshot {
        self.unkept.clone()
    }

    pub(crate) fn outdated(&self) -> OutdatedBy {
        self.outdated.clone()
    }

    fn publish(&self) {
        let membership = self.membership.membership();
        self.published.send_replace(Arc::new(AppliedView {
            state: self.state.clone(),
            applied: self.applied.as_ref().map_or(0, LogId::index),
            told: self.events.newest(),
            voters: membership.voter_ids().collect(),
            learners: membership.learner_ids().collect(),
        }));
    }

    /// Ends the node's part when `error` is about something that only a newer program reads.
    /// Nothing of it is damage.
    fn end_if_newer(&self, error: &DecodeError) -> Option<io::Error> {
        self.outdated.set(Some(level_of(error)?));
        self.is_current().err()
    }

    fn is_current(&self) -> io::Result<()> {
        let error =
            |level| io::Error::new(io::ErrorKind::Unsupported, format::upgrade_needed(level));
        self.outdated.level().map_or(Ok(()), |level| Err(error(level)))
    }

    /// Applies one entry and says which records it touched.
    pub(super) fn apply_one(&mut self, entry: Entry) -> io::Result<(Reply, BTreeSet<RecordKey>)> {
        let index = entry.log_id.index();
        let mut done = (None, BTreeSet::new());
        match entry.payload {
            EntryPayload::Blank => {}
            EntryPayload::Membership(membership) => {
                self.membership = StoredMembership::new(Some(entry.log_id), membership);
            }
            EntryPayload::Normal(command) => {
                let proposal = codec::decode::<Proposal>(&command.0).map_err(|error| {
                    self.end_if_newer(&error).unwrap_or_else(|| unreadable(error))
                })?;
                let applied = self.state.apply(&mut self.answers, index, &proposal);
                if let Some(event) = self.state.event(&proposal, &applied) {
                    self.events.happened(event);
                }
                done = (Some(applied.answer), applied.touched);
            }
        }
        self.applied = Some(entry.log_id);
        Ok(done)
    }

    /// Everything the batch needs to bring the disk to the state in memory.
    fn batch(&mut self, touched: BTreeSet<RecordKey>) -> io::Result<Batch> {
        let mut batch = Batch::default();
        self.events.write(&mut batch)?;
        for key in touched {
            put_record(&mut batch, &key, self.state.record(&self.answers, &key))?;
        }
        self.put_position(&mut batch)?;
        Ok(batch)
    }

    fn put_position(&self, batch: &mut Batch) -> io::Result<()> {
        if let Some(applied) = wire::place(self.applied.as_ref()) {
            batch.put(Family::Meta, APPLIED, encode(&applied)?);
        }
        batch.put(Family::Meta, VOTERS, encode(&StoredVoters::from(&self.membership))?);
        Ok(())
    }
}

/// The format level that a record needs, when it is too new for this program.
fn level_of(error: &DecodeError) -> Option<u8> {
    match error {
        DecodeError::Version { found, .. } if error.is_newer() => Some(*found),
        _ => None,
    }
}

fn unreadable(error: DecodeError) -> io::Error {
    WireError::from(error).into()
}

fn invalid(error: weir_model::cluster::RecordError) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

fn put_record(batch: &mut Batch, key: &RecordKey, record: Option<StateRecord>) -> io::Result<()> {
    let key = codec::encode(key).map_err(WireError::from)?;
    match record {
        Some(record) => {
            batch.put(Family::State, key, codec::encode(&record).map_err(WireError::from)?);
        }
        None => batch.delete(Family::State, key),
    }
    Ok(())
}

impl<R: Runtime, D: Disk> RaftStateMachine<Types<R>> for Machine<D> {
    type SnapshotData = SnapshotBytes;
    type SnapshotBuilder = Builder<D>;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types<R>>>> + Unpin + OptionalSend,
    {
        self.is_current()?;
        let mut runs = entries.ready_chunks(RUN);
        while let Some(run) = runs.next().await {
            let (mut touched, mut answers) = (BTreeSet::new(), Vec::with_capacity(run.len()));
            for item in run {
                let (entry, responder) = item?;
                let (reply, keys) = self.apply_one(entry)?;
                touched.extend(keys);
                answers.extend(responder.map(|responder| (responder, reply)));
            }
            let batch = self.batch(touched)?;
            self.disk.write_behind(batch).await?;
            self.publish();
            crash::at(crash::CrashPlace::EntryApplied);
            for (responder, reply) in answers {
                responder.send(reply);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder<D> {
        let meta =
            SnapshotMeta { last_log_id: self.applied, last_membership: self.membership.clone() };
        Builder {
            disk: self.disk.clone(),
            meta,
            state: self.state.clone(),
            answers: self.answers.clone(),
            unkept: self.unkept.clone(),
        }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, bytes: Bytes) -> io::Result<()> {
        self.is_current()?;
        let (head, pairs) = snapshot::read(&bytes)?;
        let known = State::decode_known(pairs.iter().map(|(key, record)| (key, record)));
        let (state, answers, newer) = known.map_err(invalid)?;
        if let Some(error) = newer.and_then(|error| self.end_if_newer(&error)) {
            return Err(error);
        }
        (self.state, self.answers) = (state, answers);
        (self.applied, self.membership) = (meta.last_log_id, meta.last_membership.clone());
        let mut batch = Batch::default();
        let (family, from, to) = snapshot::all_of_state();
        batch.delete_range(family, from, to);
        for (key, record) in pairs {
            batch.put(family, key, record);
        }
        self.events.leap(&mut batch, self.applied.as_ref().map_or(0, LogId::index));
        self.put_position(&mut batch)?;
        snapshot::keep(&self.disk, &head, bytes).await?;
        self.disk.write_synced(batch).await?;
        self.publish();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        let kept = snapshot::newest(&self.disk).await?;
        let unkept = self.unkept.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let newer = |one: &Snapshot| {
            kept.as_ref().is_none_or(|kept| kept.meta.last_log_id < one.meta.last_log_id)
        };
        Ok(unkept.filter(newer).or(kept))
    }
}

pub(crate) type Raft<R, D> = openraft::Raft<Types<R>, Machine<D>>;

#[cfg(test)]
mod tests {
    use weir_model::cluster::decision::{Author, Candidate, Decision, MemberRole, Profile};
    use weir_model::id::{ClusterId, NodeName, RequestKey, SiteId, WallMs};

    use super::*;
    use crate::disk::RocksDisk;
    use crate::store::wire::{Content, LogEntry};

    fn founding() -> Vec<u8> {
        let first = Candidate {
            name: NodeName::new("hq1").unwrap(),
            site: SiteId::new("HQ").unwrap(),
            role: MemberRole::Voter,
            addresses: vec![],
            public_key: vec![],
            satellite: false,
        };
        let cluster = ClusterId([1; 16]);
        codec::encode(&Proposal {
            key: RequestKey([1; 16]),
            since: 0,
            at: WallMs(1),
            author: Author { node: NodeId(1), person: None },
            decision: Decision::Found { cluster, profile: Profile::Lan, first },
        })
        .unwrap()
    }

    fn entry(index: u64, command: Vec<u8>) -> Entry {
        let place = LogPosition { term: 1, index };
        LogEntry { place, content: Content::Command(command.into()) }.entry().unwrap()
    }

    /// A decision that only a newer program knows is no damage: what was agreed before it
    /// stays, the node says that it has to be upgraded, and says so again after a restart.
    #[tokio::test]
    async fn a_decision_of_a_newer_program_stops_the_node_where_it_stands() {
        let disk = RocksDisk::in_memory().unwrap();
        let (mut machine, view) = Machine::open(disk.clone()).await.unwrap();
        let (_reply, touched) = machine.apply_one(entry(1, founding())).unwrap();
        let batch = machine.batch(touched).unwrap();
        disk.write(batch).await.unwrap();

        let refused = machine.apply_one(entry(2, vec![1, 9, 77, 77])).unwrap_err();
        assert!(refused.to_string().contains("upgrade this node"), "{refused}");
        machine.publish();
        assert_eq!((view.borrow().applied, machine.outdated.level()), (1, Some(9)));
        assert!(view.borrow().state.cluster.is_some());
        assert!(machine.is_current().is_err(), "it went on behind a decision that it skipped");

        let (machine, again) = Machine::open(disk).await.unwrap();
        assert_eq!((again.borrow().applied, machine.outdated.level()), (1, None));
    }

    /// Bytes that are no decision at all are damage, as before.
    #[tokio::test]
    async fn a_broken_decision_is_not_taken_for_a_newer_one() {
        let (mut machine, _view) = Machine::open(RocksDisk::in_memory().unwrap()).await.unwrap();
        let refused = machine.apply_one(entry(1, vec![1, 1, 250])).unwrap_err();
        assert_eq!(refused.kind(), io::ErrorKind::InvalidData);
        assert_eq!(machine.outdated.level(), None);
    }
}
