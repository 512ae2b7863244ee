//! Reports and patrols as records.

pub(crate) mod patrol;
pub(crate) mod report;

use weir_core::records::kind::RecordKind;
use weir_model::id::{Hash, RecordId};
use weir_model::record::RecordEntry;

pub const RECORDS: &[RecordKind] = &[&report::REPORT, &patrol::PATROL];

/// Two nodes may both take a repeated request. The earlier entry stands, in any order.
fn keep_first<E>(kept: &mut Option<RecordEntry<E>>, entry: RecordEntry<E>) {
    if kept.as_ref().is_none_or(|old| (entry.at, entry.node) < (old.at, old.node)) {
        *kept = Some(entry);
    }
}

pub(crate) fn derived_id(parts: &[&[u8]]) -> RecordId {
    RecordId(Hash::of(parts).0.first_chunk().copied().unwrap_or_default())
}
