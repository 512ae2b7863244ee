//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_core::state::Core;

use crate::service::NodeVideo;

pub(crate) type Shared = State<Arc<VideoApi>>;

pub struct VideoApi {
    pub core: Arc<Core>,
    pub video: NodeVideo,
}

weir_core::extends!(VideoApi, core: Core);
