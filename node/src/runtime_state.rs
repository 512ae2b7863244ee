//! What a node keeps beside its parts, and begins empty with every life.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::Semaphore;
use weir_model::cluster::refusal::BilingualText;

use crate::backup::DailyBackup;
use crate::host::access_log::AccessLog;
use crate::membership::budget::Budget;
use crate::recovery::faults::FailedDisks;
use crate::rehearsal::Rehearsals;

/// Who may follow at a time: each holds at most half a MiB, a page and what waits for his
/// socket.
const FOLLOWERS_MAX: usize = 64;

/// See the module.
pub(crate) struct RuntimeState {
    /// Places for those who follow what is decided.
    pub(crate) followers: Arc<Semaphore>,
    /// Drafts, imports and exports take turns, so that they leave the processors to calls.
    pub(crate) directory_work: Arc<Semaphore>,
    /// One workbook is opened at a time.
    pub(crate) workbooks: Semaphore,
    pub(crate) rehearsals: Arc<Rehearsals>,
    pub(crate) backup: Arc<DailyBackup>,
    pub(crate) budget: Arc<Budget>,
    pub(crate) closed: UnavailableListeners,
    pub(crate) failed_disks: FailedDisks,
    pub(crate) access: AccessLog,
}

/// What this node has proposed, by how it ended.
#[derive(Debug, Default)]
pub(crate) struct ProposalCounters {
    pub(crate) decided: AtomicU64,
    pub(crate) refused: AtomicU64,
    pub(crate) unknown: AtomicU64,
    pub(crate) no_leader: AtomicU64,
}

/// Keys of the node's file whose address nothing can listen at yet, and what to do.
#[derive(Debug, Default)]
pub(crate) struct UnavailableListeners(Mutex<BTreeMap<&'static str, BilingualText>>);

impl UnavailableListeners {
    /// `None`: it listens.
    pub(crate) fn note(&self, key: &'static str, why: Option<BilingualText>) {
        let mut closed = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match why {
            Some(why) => closed.insert(key, why),
            None => closed.remove(key),
        };
    }

    pub(crate) fn all(&self) -> Vec<BilingualText> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).values().cloned().collect()
    }
}

impl RuntimeState {
    pub(crate) fn new(access: AccessLog, rehearsals: Rehearsals, backup: DailyBackup) -> Self {
        let followers = Arc::new(Semaphore::new(FOLLOWERS_MAX));
        Self {
            followers,
            directory_work: Arc::new(Semaphore::new(1)),
            workbooks: Semaphore::new(1),
            rehearsals: Arc::new(rehearsals),
            backup: Arc::new(backup),
            budget: Arc::default(),
            closed: UnavailableListeners::default(),
            failed_disks: FailedDisks::default(),
            access,
        }
    }
}
