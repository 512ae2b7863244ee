//! What the routes and the background task of area warnings share.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use tokio::sync::{Mutex, Semaphore};
use weir_core::state::Core;

use super::unrecorded::UnrecordedWarnings;
use crate::places::Places;
use crate::tracks::Tracks;

pub(super) const PATH: &str = "/api/v1/area-warnings";
const PREVIEWS_AT_ONCE_MAX: usize = 2;

pub struct Areas {
    pub(super) core: Arc<Core>,
    pub(super) places: Arc<Places>,
    pub(super) tracks: Arc<Tracks>,
    /// Held from a warning's first fact until the outbox has its parts. Otherwise the background
    /// task could take a new warning for one that a restart has interrupted.
    pub(super) ordering: Mutex<()>,
    /// Held while the answers of sites are recorded, so that each is written once.
    pub(super) answering: Mutex<()>,
    pub(super) unrecorded: UnrecordedWarnings,
    pub(super) previews: Arc<Semaphore>,
    pub(super) ordered: AtomicU64,
}

impl Areas {
    pub fn new(core: &Arc<Core>, places: &Arc<Places>, tracks: &Arc<Tracks>) -> Self {
        Self {
            core: core.clone(),
            places: places.clone(),
            tracks: tracks.clone(),
            ordering: Mutex::default(),
            answering: Mutex::default(),
            unrecorded: UnrecordedWarnings::default(),
            previews: Arc::new(Semaphore::new(PREVIEWS_AT_ONCE_MAX)),
            ordered: AtomicU64::default(),
        }
    }
}
