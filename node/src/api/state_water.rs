//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use crate::state::Core;
use crate::water::Water;

pub(crate) type Shared = State<Arc<WaterApi>>;

pub(crate) struct WaterApi {
    pub(crate) core: Arc<Core>,
    pub(crate) water: Arc<Water>,
}

crate::extends!(WaterApi, core: Core);
