//! The running node: the core, and the state of each feature that has one. Only the program's own
//! wiring sees it.

use std::sync::Arc;

use axum::extract::State;

use crate::api::state_admin::AdminApi;
use crate::api::state_backup::BackupApi;
use crate::api::state_duty::DutyApi;
use crate::api::state_exchange::ExchangeApi;
use crate::api::state_incidents::IncidentsApi;
use crate::api::state_messages::MessagesApi;
use crate::api::state_recordings::RecordingsApi;
use crate::api::state_video::VideoApi;
use crate::api::state_water::WaterApi;
use crate::state::Core;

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

crate::extends!(Node, core: Core);
