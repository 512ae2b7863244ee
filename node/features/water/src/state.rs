//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_core::state::Core;

use crate::service::Water;

pub(crate) type Shared = State<Arc<WaterApi>>;

pub struct WaterApi {
    pub core: Arc<Core>,
    pub water: Arc<Water>,
}

weir_core::extends!(WaterApi, core: Core);
