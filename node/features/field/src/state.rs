//! What this feature's handlers and tasks are given.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::State;
use tokio::sync::Mutex;
use weir_cameras::service::NodeVideo;
use weir_core::state::Core;
use weir_guests::Guests;
use weir_messages::outlets::site::SiteOutlets;
use weir_model::id::{RecordId, WallMs};

use crate::links::{FieldLinks, KnownLinks};

pub(crate) type Shared = State<Arc<FieldUnits>>;

pub struct FieldUnits {
    pub links: Arc<FieldLinks>,
    pub(crate) video: NodeVideo,
    pub(crate) guests: Arc<Guests>,
    pub(crate) outlets: SiteOutlets,
    /// Held while an SMS leaves, so that a repeat finds the first.
    pub(crate) texting: Mutex<()>,
    /// Held during a look, so that none overtakes another.
    pub(crate) looking: Mutex<LastLook>,
}

#[derive(Default)]
pub(crate) struct LastLook {
    pub(crate) known: Arc<KnownLinks>,
    /// When each unit was last seen sending.
    pub(crate) last_sending: BTreeMap<RecordId, WallMs>,
}

weir_core::extends!(FieldUnits, links: FieldLinks);

impl FieldUnits {
    pub fn new(
        core: &Arc<Core>,
        video: NodeVideo,
        guests: Arc<Guests>,
        outlets: SiteOutlets,
    ) -> Self {
        let (links, (texting, looking)) = (Arc::new(FieldLinks::new(core)), Default::default());
        Self { links, video, guests, outlets, texting, looking }
    }
}
