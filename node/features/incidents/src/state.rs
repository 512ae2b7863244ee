//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_cameras::service::NodeVideo;
use weir_core::state::Core;
use weir_water::service::Water;

pub(crate) type Shared = State<Arc<IncidentsApi>>;

pub struct IncidentsApi {
    pub core: Arc<Core>,
    pub video: NodeVideo,
    pub water: Arc<Water>,
}

weir_core::extends!(IncidentsApi, core: Core);
