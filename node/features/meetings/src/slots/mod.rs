//! The pictures that seats are sent: each seat's slots follow its layout. Nothing here chooses who
//! is shown, and nothing here touches a packet.

mod held;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use weir_cameras::api::cameras::unseen;
use weir_cameras::service::{CameraUnavailable, NodeVideo, SlotPicture};
use weir_http::problem::Problem;
use weir_video::webrtc::SlotSession;

use crate::rules::scene::{Layer, Layout, ParticipantId};
use held::HeldPictures;

struct ViewerSlots {
    session: SlotSession,
    pictures: HeldPictures<SlotPicture>,
}

/// Clones share it.
#[derive(Clone)]
pub(crate) struct Slots {
    video: NodeVideo,
    seats: Arc<Mutex<BTreeMap<ParticipantId, ViewerSlots>>>,
}

impl Slots {
    pub(crate) fn new(video: &NodeVideo) -> Self {
        Self { video: video.clone(), seats: Arc::default() }
    }

    fn seats(&self) -> MutexGuard<'_, BTreeMap<ParticipantId, ViewerSlots>> {
        // Nothing in here is ever half done.
        self.seats.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Answers the seat's offer. The new session takes the place of the one before.
    pub(crate) async fn connect(
        &self,
        seat: ParticipantId,
        offer: String,
    ) -> Result<String, Problem> {
        let refused = |why| unseen(&seat.to_string(), why);
        let opened = self.video.webrtc().map_err(refused)?.open_slots(offer).await;
        let (session, answer) = opened.map_err(|error| refused(CameraUnavailable::Offer(error)))?;
        let mut seats = self.seats();
        // A seat may have ended while its offer was read.
        seats.retain(|_, slots| slots.session.is_open());
        seats.insert(seat, ViewerSlots { session, pictures: HeldPictures::default() });
        Ok(answer)
    }

    /// Sends the seat the pictures of `layout`, and turns those that it cannot be sent into stills.
    pub(crate) fn follow(&self, seat: ParticipantId, layout: &mut Layout) {
        let mut seats = self.seats();
        if seats.get(&seat).is_some_and(|slots| !slots.session.is_open()) {
            seats.remove(&seat);
        }
        let Some(ViewerSlots { session, pictures }) = seats.get_mut(&seat) else { return };
        let plays_vp8 = session.plays_vp8();
        let has_changed = pictures.follow(layout, |source, layer| {
            self.video.slot_picture(source, layer == Layer::Small, plays_vp8).ok()
        });
        if has_changed {
            session.show(pictures.iter().map(|picture| picture.map(SlotPicture::live)));
        }
        pictures.correct(layout, |slot, picture| session.plays(slot, picture.live().codec()));
    }

    /// What all its slots together may have. `None`: the way to the seat has shown no limit.
    pub(crate) fn kbit_s(&self, seat: ParticipantId) -> Option<u32> {
        self.seats().get(&seat)?.session.kbit_s()
    }

    pub(crate) fn end(&self, seat: ParticipantId) {
        self.seats().remove(&seat);
    }
}
