//! The running node: the core, and the state of each feature that has one. Only the program's own
//! wiring sees it.

use std::sync::Arc;

use axum::extract::State;
use weir_admin::state::AdminApi;
use weir_backup::state::BackupApi;
use weir_cameras::state::VideoApi;
use weir_core::state::Core;
use weir_duty::state::DutyApi;
use weir_exchange::state::ExchangeApi;
use weir_incidents::state::IncidentsApi;
use weir_messages::state::MessagesApi;
use weir_recordings::state::RecordingsApi;
use weir_water::state::WaterApi;

pub(crate) type Shared = State<Arc<Node>>;

pub(crate) struct Node {
    pub(crate) core: Arc<Core>,
    pub(crate) recordings: Arc<RecordingsApi>,
    pub(crate) video: Arc<VideoApi>,
    pub(crate) water: Arc<WaterApi>,
    pub(crate) messages: Arc<MessagesApi>,
    pub(crate) exchange: Arc<ExchangeApi>,
    pub(crate) incidents: Arc<IncidentsApi>,
    pub(crate) duty: Arc<DutyApi>,
    pub(crate) admin: Arc<AdminApi>,
    pub(crate) backup: Arc<BackupApi>,
}

weir_core::extends!(Node, core: Core);
