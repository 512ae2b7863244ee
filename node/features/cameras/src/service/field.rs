//! Field units as cameras. They are not in the directory: another feature says which there are and
//! who may send. From there on each is a camera that pushes.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::watch;
use weir_core::clock_and_random::random_bytes;
use weir_model::directory::Camera;
use weir_model::id::{CameraId, SiteId};
use weir_video::webrtc::ViewerId;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldSource {
    pub id: CameraId,
    /// The site whose node takes its stream.
    pub site: SiteId,
    pub name: String,
    /// `false`: it may send no more, and is known only for the sake of its footage.
    pub is_open: bool,
}

impl FieldSource {
    pub fn camera(&self) -> Camera {
        let Self { id, site, name, .. } = self.clone();
        Camera { id, site, name, url: "push".into() }
    }
}

/// What a field unit is told while it sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FieldDemand {
    /// The most that it should send, picture and sound together.
    pub kbit_s: u32,
    pub is_watched: bool,
    pub is_sending: bool,
}

pub(super) struct FieldSources {
    pub(super) known: watch::Sender<BTreeMap<CameraId, FieldSource>>,
    publishers: Mutex<BTreeMap<CameraId, ViewerId>>,
    /// The push key of every open one. It never leaves the process, so no device can show it.
    pub(super) key: String,
}

impl FieldSources {
    pub(super) fn new() -> anyhow::Result<Self> {
        let key = format!("{:032x}", u128::from_be_bytes(random_bytes()?));
        Ok(Self { known: watch::Sender::default(), publishers: Mutex::default(), key })
    }

    pub(super) fn publishers(&self) -> MutexGuard<'_, BTreeMap<CameraId, ViewerId>> {
        self.publishers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The site of one that may send.
    pub(super) fn open_at(&self, id: &CameraId) -> Option<SiteId> {
        self.known.borrow().get(id).filter(|one| one.is_open).map(|one| one.site.clone())
    }
}
