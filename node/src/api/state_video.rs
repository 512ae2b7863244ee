//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use crate::state::Core;
use crate::telephony::video::NodeVideo;

pub(crate) type Shared = State<Arc<VideoApi>>;

pub(crate) struct VideoApi {
    pub(crate) core: Arc<Core>,
    pub(crate) video: NodeVideo,
}

crate::extends!(VideoApi, core: Core);
