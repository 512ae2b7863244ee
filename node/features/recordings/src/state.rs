//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_core::state::Core;

use crate::service::Recordings;

pub(crate) type Shared = State<Arc<RecordingsApi>>;

pub struct RecordingsApi {
    pub core: Arc<Core>,
    pub recordings: Arc<Recordings>,
}

weir_core::extends!(RecordingsApi, core: Core);
