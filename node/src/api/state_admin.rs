//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use tokio::sync::Semaphore;
use weir_transport::ShaperControl;

use super::state_exchange::ExchangeApi;
use crate::rehearsal::Rehearsals;
use crate::state::Core;

/// Clients that may follow at a time. Each holds at most half a MiB.
pub(crate) const FOLLOWERS_MAX: usize = 64;

pub(crate) type Shared = State<Arc<AdminApi>>;

pub(crate) struct AdminApi {
    pub(crate) core: Arc<Core>,
    pub(crate) exchange: Arc<ExchangeApi>,
    pub(crate) rehearsals: Arc<Rehearsals>,
    pub(crate) shaper: Option<ShaperControl>,
    /// Places for clients that follow what is decided.
    pub(crate) followers: Arc<Semaphore>,
}

crate::extends!(AdminApi, core: Core);
