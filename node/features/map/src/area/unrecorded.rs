//! The events of warnings that the disk did not take. They stay in memory until the next start,
//! which writes them, so that such a warning can still be followed and stopped.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use weir_model::id::RecordId;
use weir_model::record::{RecordEntry, RecordState};

use super::delivery::OPEN_MAX;
use super::record::{AreaEvent, AreaRecord};

/// The oldest warning comes first.
type HeldEvents = VecDeque<(RecordId, Vec<RecordEntry<AreaEvent>>)>;

#[derive(Default)]
pub(super) struct UnrecordedWarnings(Mutex<HeldEvents>);

impl UnrecordedWarnings {
    fn held(&self) -> MutexGuard<'_, HeldEvents> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn keep(&self, id: RecordId, entry: RecordEntry<AreaEvent>) {
        let mut held = self.held();
        match held.iter_mut().find(|(known, _)| *known == id) {
            Some((_, entries)) => entries.push(entry),
            None => held.push_back((id, vec![entry])),
        }
        if held.len() > OPEN_MAX {
            held.pop_front();
        }
    }

    /// The newest first.
    pub(super) fn ids(&self) -> Vec<RecordId> {
        self.held().iter().rev().map(|(id, _)| *id).collect()
    }

    /// Returns whether there were any. An event that the record has already changes nothing.
    pub(super) fn add_to(&self, id: RecordId, record: &mut AreaRecord) -> bool {
        let held = self.held();
        let Some((_, entries)) = held.iter().find(|(known, _)| *known == id) else { return false };
        for entry in entries {
            record.fold(entry.clone());
        }
        true
    }
}
