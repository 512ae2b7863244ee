//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use super::state_exchange::ExchangeApi;
use super::state_messages::MessagesApi;
use crate::duty::RollCallCounters;
use crate::state::Core;
use crate::water::Water;

pub(crate) type Shared = State<Arc<DutyApi>>;

pub(crate) struct DutyApi {
    pub(crate) core: Arc<Core>,
    pub(crate) roll_calls: Arc<RollCallCounters>,
    pub(crate) water: Arc<Water>,
    pub(crate) messages: Arc<MessagesApi>,
    pub(crate) exchange: Arc<ExchangeApi>,
}

crate::extends!(DutyApi, core: Core);
