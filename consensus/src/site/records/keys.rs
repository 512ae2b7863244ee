//! Where the rows of records lie, beside the journals that they are made from. A kind's name ends
//! in a zero byte, so that none is the beginning of another.

use weir_model::id::{Incarnation, NodeId, RecordId, WallMs};
use weir_model::journal::FactId;

const FACTS: &[u8] = b"rf";
const LISTED: &[u8] = b"rl";
const OPEN: &[u8] = b"ro";
/// Changing this prefix makes the table read all journals again. Do not reuse `rc`: existing
/// disks may hold cursors under it.
const CURSOR: &[u8] = b"rd";
const UNDELIVERED: &[u8] = b"ru";

fn of_kind(table: &[u8], kind: &str) -> Vec<u8> {
    [table, kind.as_bytes(), &[0]].concat()
}

fn fact_id(id: FactId) -> Vec<u8> {
    [&id.node.0.to_be_bytes()[..], &id.incarnation.0.to_be_bytes(), &id.seq.to_be_bytes()].concat()
}

/// The first key that does not begin with `prefix`.
pub(super) fn behind(prefix: &[u8]) -> Vec<u8> {
    let mut key = prefix.to_vec();
    while let Some(last) = key.pop() {
        if let Some(next) = last.checked_add(1) {
            key.push(next);
            break;
        }
    }
    key
}

/// The first row of any record's facts, and the first key behind the last.
pub(super) fn all_facts() -> (Vec<u8>, Vec<u8>) {
    (FACTS.to_vec(), behind(FACTS))
}

pub(super) fn facts_of(kind: &str, record: RecordId) -> Vec<u8> {
    [of_kind(FACTS, kind), record.0.to_vec()].concat()
}

pub(super) fn fact(kind: &str, record: RecordId, id: FactId) -> Vec<u8> {
    [facts_of(kind, record), fact_id(id)].concat()
}

pub(super) fn all_listed(kind: &str) -> Vec<u8> {
    of_kind(LISTED, kind)
}

/// The newest come first.
pub(super) fn listed_at(kind: &str, at: WallMs) -> Vec<u8> {
    [all_listed(kind), (!at.0).to_be_bytes().to_vec()].concat()
}

pub(super) fn listed(kind: &str, at: WallMs, record: RecordId) -> Vec<u8> {
    [listed_at(kind, at), record.0.to_vec()].concat()
}

pub(super) fn read_listed(key: &[u8]) -> Option<(WallMs, RecordId)> {
    let (rest, record) = key.split_last_chunk()?;
    Some((WallMs(!u64::from_be_bytes(*rest.last_chunk()?)), RecordId(*record)))
}

pub(super) fn all_open(kind: &str) -> Vec<u8> {
    of_kind(OPEN, kind)
}

pub(super) fn open(kind: &str, record: RecordId) -> Vec<u8> {
    [all_open(kind), record.0.to_vec()].concat()
}

pub(super) fn cursor(node: NodeId, incarnation: Incarnation) -> Vec<u8> {
    [CURSOR, &node.0.to_be_bytes(), &incarnation.0.to_be_bytes()].concat()
}

pub(super) fn undelivered_to(node: NodeId) -> Vec<u8> {
    [UNDELIVERED, &node.0.to_be_bytes()].concat()
}

pub(super) fn undelivered(to: NodeId, id: FactId) -> Vec<u8> {
    [undelivered_to(to), fact_id(id)].concat()
}

/// Whom a key from `undelivered` names.
pub(super) fn read_undelivered(key: &[u8]) -> Option<NodeId> {
    Some(NodeId(u64::from_be_bytes(*key.strip_prefix(UNDELIVERED)?.first_chunk()?)))
}

pub(super) fn behind_undelivered() -> Vec<u8> {
    behind(UNDELIVERED)
}
