//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use crate::state::Core;
use crate::telephony::video::NodeVideo;

pub(crate) type Shared = State<Arc<IncidentsApi>>;

pub(crate) struct IncidentsApi {
    pub(crate) core: Arc<Core>,
    pub(crate) video: NodeVideo,
}

crate::extends!(IncidentsApi, core: Core);
