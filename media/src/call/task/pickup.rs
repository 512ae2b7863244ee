//! Somebody who was not rung takes the call. It refuses whoever comes too late.

use weir_media_rules::call::{CallInput, CallSide};
use weir_model::both;

use super::CallTask;
use crate::leg::RoomCall;

impl CallTask {
    pub(super) async fn pick_up(&mut self, call: RoomCall) -> Option<CallInput> {
        let RoomCall { id, from, offer, leg, .. } = call;
        if self.bridge.by().is_some() || self.legs.get(CallSide::Caller).is_none() {
            let reason = both!("来电已被接听或已挂断", "the call was answered already, or is over");
            self.parts.tasks.spawn(async move { leg.refuse(404, reason).await });
            return None;
        }
        leg.show_party(&self.from, &self.from_name).await;
        let leg = self.legs.add(leg, &from);
        self.parts.registry.set_known_as(self.id, id);
        Some(CallInput::PickedUp { leg, number: from, sdp: offer })
    }
}
