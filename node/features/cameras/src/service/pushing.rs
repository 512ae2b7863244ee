//! Devices and field units that send their stream to this node by WebRTC.

use std::collections::BTreeMap;

use tokio::sync::watch;
use weir_model::directory::Camera;
use weir_model::id::CameraId;
use weir_video::FeedDemand;
use weir_video::camera::Pusher;
use weir_video::webrtc::{ViewerAnswer, ViewerId};

use super::{CameraUnavailable, FieldDemand, FieldSource, NodeVideo};

impl NodeVideo {
    /// A device's wish to push by WHIP.
    pub(crate) async fn publish(
        &self,
        pusher: Pusher,
        sdp: String,
    ) -> Result<ViewerAnswer, CameraUnavailable> {
        self.webrtc()?.publish(pusher, sdp).await.map_err(CameraUnavailable::Offer)
    }

    /// A browser's test of whether WebRTC passes.
    pub(crate) async fn probe(&self, sdp: String) -> Result<ViewerAnswer, CameraUnavailable> {
        self.webrtc()?.probe(sdp).await.map_err(CameraUnavailable::Offer)
    }

    pub(crate) fn end_publisher(&self, publisher: ViewerId) -> bool {
        self.viewers.as_ref().is_some_and(|viewers| viewers.end_publisher(publisher))
    }

    /// Replaces all field units. The stream of one that is no longer open here ends.
    pub fn set_field_sources(&self, sources: Vec<FieldSource>) {
        let sources: BTreeMap<_, _> =
            sources.into_iter().map(|one| (one.id.clone(), one)).collect();
        self.field.known.send_if_modified(|known| std::mem::replace(known, sources) != *known);
        self.field.publishers().retain(|id, publisher| {
            let stays = self.field.open_at(id).is_some_and(|site| site == self.sites.own);
            if !stays {
                self.end_publisher(*publisher);
            }
            stays
        });
    }

    /// Open and closed ones, but none whose id a camera of the directory has.
    pub fn field_sources(&self) -> Vec<FieldSource> {
        let state = self.sites.agreed.borrow().state.clone();
        let known = self.field.known.borrow();
        known
            .values()
            .filter(|one| !state.directory.cameras.contains_key(&one.id))
            .cloned()
            .collect()
    }

    pub fn field_changes(&self) -> watch::Receiver<BTreeMap<CameraId, FieldSource>> {
        self.field.known.subscribe()
    }

    /// A camera of the directory, or a field unit, open or closed.
    pub fn camera(&self, id: &CameraId) -> Option<Camera> {
        let listed = self.sites.agreed.borrow().state.directory.cameras.get(id).cloned();
        listed.or_else(|| self.field.known.borrow().get(id).map(FieldSource::camera))
    }

    /// The offer of a field unit that the caller has admitted. It displaces the one before.
    pub(crate) async fn publish_field(
        &self,
        id: &CameraId,
        sdp: String,
    ) -> Result<ViewerAnswer, CameraUnavailable> {
        // At any other node its stream would be neither recorded nor found.
        if !self.sites.has_devices() {
            return Err(CameraUnavailable::OtherNode);
        }
        let pusher = self.videos.sources.admit(id.as_str(), &self.field.key);
        let answer = self.publish(pusher.ok_or(CameraUnavailable::NoCamera)?, sdp).await?;
        let before = self.field.publishers().insert(id.clone(), answer.id);
        if let Some(before) = before {
            self.end_publisher(before);
        }
        Ok(answer)
    }

    /// Returns whether it had a session.
    pub fn end_field(&self, id: &CameraId) -> bool {
        let publisher = self.field.publishers().remove(id);
        publisher.is_some_and(|publisher| self.end_publisher(publisher))
    }

    /// Only the node that takes the unit's stream knows it.
    pub fn field_demand(&self, id: &CameraId) -> FieldDemand {
        let FeedDemand { is_watched, kbit_s, .. } = self.videos.demand(id);
        FieldDemand { kbit_s, is_watched, is_sending: self.videos.sources.is_pushing(id) }
    }
}
