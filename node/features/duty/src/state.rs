//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use tokio::sync::watch;
use weir_cameras::service::NodeVideo;
use weir_core::state::Core;
use weir_exchange::state::ExchangeApi;
use weir_messages::state::MessagesApi;
use weir_water::service::Water;

use crate::alarms::metrics::OrderAndResponseMetrics;
use crate::replay::metrics::ReplayCounters;
use crate::service::RollCallCounters;
use crate::user_task_state::UserTasks;

pub(crate) type Shared = State<Arc<DutyApi>>;

pub struct DutyApi {
    pub core: Arc<Core>,
    pub roll_calls: Arc<RollCallCounters>,
    pub deadlines: watch::Sender<OrderAndResponseMetrics>,
    pub user_tasks: Arc<UserTasks>,
    pub replays: ReplayCounters,
    pub video: NodeVideo,
    pub water: Arc<Water>,
    pub messages: Arc<MessagesApi>,
    pub exchange: Arc<ExchangeApi>,
}

weir_core::extends!(DutyApi, core: Core);
