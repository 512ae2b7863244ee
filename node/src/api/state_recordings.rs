//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use crate::recordings::Recordings;
use crate::state::Core;

pub(crate) type Shared = State<Arc<RecordingsApi>>;

pub(crate) struct RecordingsApi {
    pub(crate) core: Arc<Core>,
    pub(crate) recordings: Arc<Recordings>,
}

crate::extends!(RecordingsApi, core: Core);
