//! The way out when most voters are lost for good: what this node holds becomes what the
//! cluster agrees on, and the lost voters are no members any more. It needs the disk to
//! itself, and refuses where those that are left can still decide.

use std::collections::BTreeSet;
use std::io;

use openraft::storage::{RaftLogReader, RaftLogStorage, RaftStateMachine};
use weir_model::cluster::decision::{Author, Decision, Member, MemberRole, Proposal};
use weir_model::cluster::refusal::Refusal;
use weir_model::id::{Hash, NodeId, RequestKey};
use weir_model::text;

use super::wire::{Ballot, SnapshotHead, Voters};
use super::{LogStore, Machine, snapshot};
use crate::disk::{Batch, Disk, Family};
use crate::runtime::TokioRuntime;
use crate::types::{SnapshotMeta, StoredMembership, Types, Vote, log_id};

/// How far the log leaps: beyond anything that was decided and never came here. Whoever
/// holds such entries then takes this state whole, instead of a mixture.
pub(super) const LEAP: u64 = 1 << 32;
/// Likewise for elections.
const TERMS: u64 = 1_000;
/// In the family of what the node itself must know: why it takes no part.
pub(super) const DAMAGED: &[u8] = b"damaged";

/// Why nothing was changed.
#[derive(Debug, thiserror::Error)]
pub enum RecoverError {
    #[error("{}", text!(
        [("数据无法读写", "the disk cannot be read or written"), ": {error}"],
        error = .0
    ))]
    Disk(#[from] io::Error),
    #[error("{}", text!(
        "本节点不投票，不能由它恢复；请在剩下的投票节点上执行；若一个也不剩，请用 weir init \
         重建集群，再 weir apply 目录",
        "this node does not vote; run this on a voter that is left; if there is none, found the \
         cluster anew with weir init and weir apply its directory"
    ))]
    Learner,
    #[error("{}", text!(
        "没有投票节点 {what}；请核对名字",
        "there is no voter {what}; check the name",
        what = .0
    ))]
    Unknown(String),
    #[error("{}", text!(
        "{left} / {all} 个投票节点仍在，已是多数，无需恢复；请启动它们。\
         数据库曾损坏的节点算作丢失，不要写入 --keep",
        "{left} of {all} voters are left, a majority: nothing to recover, start them. One whose \
         database was damaged counts as lost: leave it out of --keep"
    ))]
    Majority { left: usize, all: usize },
    #[error("{}", text!(
        "本节点的数据库曾损坏，缺少一些决定；请改在 {what} 上执行",
        "this node's database was damaged and lacks some decisions; run this on {what} instead",
        what = .0
    ))]
    Damaged(String),
    #[error(transparent)]
    Refused(#[from] Refusal),
}

/// Who stays and who goes, and up to where everything is kept.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recovery {
    pub stay: Vec<Member>,
    pub gone: Vec<Member>,
    pub last: u64,
}

/// Makes `me`, and those it names in `keep`, the voters that are left. Unless `sure`, it
/// only says what it would do. A node that took no part any more, because its database had
/// been damaged, does again: nobody else remembers what it promised.
///
/// # Errors
/// See [`RecoverError`]; nothing was changed then.
pub async fn recover<D: Disk>(
    disk: D,
    me: NodeId,
    keep: &[String],
    sure: bool,
) -> Result<Recovery, RecoverError> {
    let (mut machine, _) = Machine::open(disk.clone()).await?;
    let mut log = LogStore::<TokioRuntime, D>::new(disk.clone());
    let term = apply_all(&mut machine, &mut log).await?;
    let last = machine.applied.as_ref().map_or(0, |id| id.index());
    let damaged = disk.get(Family::Meta, DAMAGED.to_vec()).await?.is_some();
    let recovery = judge(&machine, me, keep, last, damaged)?;
    if let Some(whole) = recovery.stay.iter().find(|one| damaged && one.id != me) {
        return Err(RecoverError::Damaged(whole.name.to_string()));
    }
    if !sure {
        return Ok(recovery);
    }
    let mut index = last;
    for lost in &recovery.gone {
        index += 1;
        remove(&mut machine, me, lost.id, index)?;
    }
    let at = log_id(term + TERMS, index + LEAP);
    let nodes = machine.state.members.keys().copied().collect();
    let voters = Voters { configs: vec![BTreeSet::from([me])], nodes };
    let membership = voters.membership().map_err(io::Error::from)?;
    let meta = SnapshotMeta {
        last_log_id: Some(at),
        last_membership: StoredMembership::new(Some(at), membership),
    };
    let head = SnapshotHead::from(&meta);
    let bytes = snapshot::write(&head, &machine.state, &machine.answers)?;
    // The vote first: no term may lie below that of the log.
    let ballot = Ballot { term: term + TERMS, candidate: me, committed: false };
    log.save_vote(&Vote::from(ballot)).await?;
    RaftStateMachine::<Types<TokioRuntime>>::install_snapshot(&mut machine, &meta, bytes).await?;
    log.purge(at).await?;
    // Last: cut off before, the node still takes no part, and this is run again.
    let mut forgiven = Batch::default();
    forgiven.delete(Family::Meta, DAMAGED);
    disk.write_synced(forgiven).await?;
    Ok(recovery)
}

/// Everything that came here counts: some of it may have been acknowledged. Returns the
/// newest term that this node knows of.
async fn apply_all<D: Disk>(
    machine: &mut Machine<D>,
    log: &mut LogStore<TokioRuntime, D>,
) -> io::Result<u64> {
    let mut term = log.read_vote().await?.map_or(0, |vote| vote.leader_id.term);
    loop {
        let next = machine.applied.as_ref().map_or(0, |id| id.index() + 1);
        let entries = log.limited_get_log_entries(next, u64::MAX).await?;
        if entries.is_empty() {
            let applied = machine.applied.as_ref();
            term = term.max(applied.map_or(0, |id| id.committed_leader_id().term));
            return Ok(term);
        }
        for entry in entries {
            machine.apply_one(entry)?;
        }
    }
}

fn judge<D: Disk>(
    machine: &Machine<D>,
    me: NodeId,
    keep: &[String],
    last: u64,
    damaged: bool,
) -> Result<Recovery, RecoverError> {
    let members = &machine.state.members;
    let voters: Vec<&Member> =
        members.values().filter(|one| one.role == MemberRole::Voter).collect();
    if voters.iter().all(|one| one.id != me) {
        return Err(RecoverError::Learner);
    }
    let known = |name: &&String| voters.iter().any(|one| one.name.as_str() == name.as_str());
    if let Some(name) = keep.iter().find(|name| !known(name)) {
        return Err(RecoverError::Unknown(name.clone()));
    }
    let stays = |one: &Member| one.id == me || keep.iter().any(|name| name == one.name.as_str());
    let (stay, gone): (Vec<&Member>, Vec<&Member>) =
        voters.iter().copied().partition(|one| stays(one));
    if stay.len() * 2 > voters.len() && !damaged {
        return Err(RecoverError::Majority { left: stay.len(), all: voters.len() });
    }
    let owned = |all: Vec<&Member>| all.into_iter().cloned().collect();
    Ok(Recovery { stay: owned(stay), gone: owned(gone), last })
}

/// As the cluster would have decided it, at its place in the log.
fn remove<D: Disk>(
    machine: &mut Machine<D>,
    me: NodeId,
    lost: NodeId,
    index: u64,
) -> Result<(), RecoverError> {
    let mut key = [0; 16];
    let said = [lost.0, index].map(u64::to_be_bytes).concat();
    key.copy_from_slice(&Hash::of(&[b"recover", &said]).0[..16]);
    let proposal = Proposal {
        key: RequestKey(key),
        since: index,
        at: machine.state.now,
        author: Author { node: me, person: None },
        decision: Decision::RemoveMember { node: lost },
    };
    let applied = machine.state.apply(&mut machine.answers, index, &proposal);
    applied.answer.result?;
    Ok(())
}
