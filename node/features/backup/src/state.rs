//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_core::state::Core;

use crate::copies::Copies;
use crate::recovery::faults::FailedDisks;
use crate::service::daily::DailyBackup;

pub(crate) type Shared = State<Arc<BackupApi>>;

pub struct BackupApi {
    pub core: Arc<Core>,
    pub copies: Arc<Copies>,
    pub backup: Arc<DailyBackup>,
    pub failed_disks: FailedDisks,
}

weir_core::extends!(BackupApi, core: Core);
