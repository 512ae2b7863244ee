//! The seal of a station's day: the hash of its block in the journal, once the day is over. A day
//! that gains readings later is sealed again.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_model::id::{Hash, RecordId, StationId};
use weir_model::record::{RecordEntry, RecordState};

use super::Day;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum DaySealEvent {
    Sealed { station: StationId, day: Day, sha256: Hash },
}

/// The hashes with which one day of a station's readings has been sealed in the journal.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DaySeal {
    pub hashes: BTreeSet<Hash>,
}

impl DaySeal {
    pub fn id(station: &StationId, day: Day) -> RecordId {
        let hash = Hash::of(&[station.as_str().as_bytes(), &day.0.to_be_bytes()]);
        RecordId(hash.0.first_chunk().copied().unwrap_or_default())
    }
}

impl RecordState for DaySeal {
    const KIND: &'static str = "readings";
    type Event = DaySealEvent;

    fn fold(&mut self, entry: RecordEntry<DaySealEvent>) {
        let DaySealEvent::Sealed { sha256, .. } = entry.event;
        self.hashes.insert(sha256);
    }

    fn is_open(&self) -> bool {
        false
    }
}
