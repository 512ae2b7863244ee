//! Where journals and the epoch lie on a [`Disk`]. The site writes these rows; repair and restore
//! carry them over to a new database.

use std::io;

use weir_model::id::{Incarnation, NodeId};
use weir_model::journal::{Fact, FactId};

use crate::disk::{Batch, Disk, Family, Limit, Pair};

/// Facts in the order of their names.
pub(crate) const FACT: u8 = b'f';
/// Other histories under a name that is taken.
pub(crate) const FORK: u8 = b'x';
/// What stood after a spot where a journal was damaged: for whoever wants to look.
const DAMAGED: u8 = b'd';
/// Why the next life of the journal must be another incarnation.
pub(crate) const ANEW: &[u8] = b"anew";
pub(crate) const EPOCH: &[u8] = b"epoch";
/// More than a node goes through before its disk is damaged.
const EPOCHS: u64 = 1 << 32;
/// The length of a fact's key up to and including the incarnation.
pub(crate) const LIFE: usize = 13;
/// How much of its own journal a node reads when it starts, in facts: weeks of it, where no
/// order lives longer than a day.
pub(crate) const NEWEST: u64 = 50_000;
/// How much is read at once.
pub(crate) const READ: Limit = Limit { count: 1024, bytes: 1 << 20 };
/// Marks a disk that joins a restored cluster with all its data, under a new node id.
pub(crate) const SURVIVOR_ROW: &[u8] = b"survivor";

/// The newest that facts name: they were written by nodes up to this one, which had seen
/// the agreed state up to this entry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Newest {
    pub node: NodeId,
    pub seen: u64,
}

impl Newest {
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self { node: self.node.max(other.node), seen: self.seen.max(other.seen) }
    }

    pub(crate) fn of(fact: &Fact) -> Self {
        Self { node: fact.id.node, seen: fact.seen }
    }
}

pub(crate) fn key(kind: u8, id: FactId) -> Vec<u8> {
    let mut key = vec![kind];
    key.extend(id.node.0.to_be_bytes());
    key.extend(id.incarnation.0.to_be_bytes());
    key.extend(id.seq.to_be_bytes());
    key
}

pub(crate) fn after_all(kind: u8, node: NodeId) -> Vec<u8> {
    key(kind, FactId { node, incarnation: Incarnation(u32::MAX), seq: u64::MAX })
}

pub(crate) fn first(node: NodeId) -> FactId {
    FactId { node, incarnation: Incarnation(0), seq: 0 }
}

/// Where a fact lies that was found to be damaged.
pub(crate) fn set_aside_key(id: FactId) -> Vec<u8> {
    set_aside_name(&key(FACT, id))
}

pub(crate) fn set_aside_name(key: &[u8]) -> Vec<u8> {
    [&[DAMAGED], key.get(1..).unwrap_or_default()].concat()
}

/// Reads what the node's start rests on, to see whether it can be read.
pub(crate) async fn readable<D: Disk>(disk: &D, node: NodeId) -> io::Result<()> {
    let (from, _) = newest(disk, node, NEWEST).await?;
    read(disk, node, from, drop).await
}

/// Where the newest `most` of a node's facts begin, and whether that is the beginning of
/// an incarnation.
pub(crate) async fn newest<D: Disk>(
    disk: &D,
    node: NodeId,
    most: u64,
) -> io::Result<(Vec<u8>, bool)> {
    let (begin, mut below) = own_range(node);
    let mut left = most;
    loop {
        let last = disk.last(Family::Journal, below).await?;
        let Some((last, _)) = last.filter(|(last, _)| *last >= begin) else {
            return Ok((begin, true));
        };
        let (life, seq) = last.split_at(LIFE.min(last.len()));
        let seq = seq.try_into().map_or(0, u64::from_be_bytes);
        if seq > left {
            return Ok(([life, &(seq - left + 1).to_be_bytes()].concat(), false));
        }
        (left, below) = (left - seq, life.to_vec());
    }
}

/// Where a node's own facts lie, and how its next life is told why it begins anew.
pub(crate) fn own_range(node: NodeId) -> (Vec<u8>, Vec<u8>) {
    (key(FACT, first(node)), after_all(FACT, node))
}

/// Where the epoch lies.
pub(crate) fn epoch_range() -> (Vec<u8>, Vec<u8>) {
    (EPOCH.to_vec(), [EPOCH, &[0]].concat())
}

/// What was found of the epoch may be older than the last one.
pub(crate) fn leap_epochs(batch: &mut Batch, found: Option<Vec<u8>>) {
    let found = found.and_then(|bytes| bytes.try_into().ok()).map_or(0, u64::from_be_bytes);
    batch.put(Family::Meta, EPOCH, found.saturating_add(EPOCHS).to_be_bytes());
}

pub(crate) fn begins_anew(batch: &mut Batch, why: &str) {
    batch.put(Family::Journal, ANEW, why);
}

/// A node's own facts from `from` on, a page after the other.
pub(crate) async fn read<D: Disk>(
    disk: &D,
    node: NodeId,
    mut from: Vec<u8>,
    mut take: impl FnMut(Vec<Pair>),
) -> io::Result<()> {
    loop {
        let pairs = disk.scan(Family::Journal, from, after_all(FACT, node), READ).await?;
        let Some((last, _)) = pairs.last() else { return Ok(()) };
        from = last.iter().copied().chain([0]).collect();
        take(pairs);
    }
}
