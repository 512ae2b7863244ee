//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use crate::backup::daily::DailyBackup;
use crate::copies::Copies;
use crate::recovery::faults::FailedDisks;
use crate::state::Core;

pub(crate) type Shared = State<Arc<BackupApi>>;

pub(crate) struct BackupApi {
    pub(crate) core: Arc<Core>,
    pub(crate) copies: Arc<Copies>,
    pub(crate) backup: Arc<DailyBackup>,
    pub(crate) failed_disks: FailedDisks,
}

crate::extends!(BackupApi, core: Core);
