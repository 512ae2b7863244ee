//! Refuses a call, or what its telephones offer. A telephone of this site hears why.

use weir_media_rules::call::CallSide;
use weir_media_rules::sip::sdp::SdpError;
use weir_model::both;
use weir_model::directory::StarCode;

use super::CallTask;
use crate::leg::Leg;

/// Only the status of a refusal reaches the caller's side, and for a supervision code it means
/// something else than for a number.
fn supervision_reason(dialled: &str, code: u16) -> Option<&'static str> {
    if !matches!(StarCode::read(dialled), Some(StarCode::Supervise(..))) {
        return None;
    }
    match code {
        403 => Some(both!(
            "您无权介入此通话，如有需要请联系管理员",
            "you may not supervise this call; ask the administrator"
        )),
        404 => Some(both!(
            "该号码现在没有通话，请直接拨打",
            "nobody talks at this number now; call it directly"
        )),
        486 => Some(both!(
            "这是您自己的通话，或已有人介入",
            "this is your own call, or somebody supervises it already"
        )),
        _ => None,
    }
}

impl CallTask {
    /// The call is over; its caller may still be told why.
    pub(super) async fn refuse(&mut self, caller: Leg, (code, reason): (u16, &'static str)) {
        let reason = supervision_reason(&self.dialled, code).unwrap_or(reason);
        let offer = std::mem::take(&mut self.refusal_offer);
        if offer.is_empty() {
            return caller.refuse(code, reason).await;
        }
        let (parts, from) = (self.parts.clone(), self.from.clone());
        self.parts.tasks.spawn(async move {
            parts.refuse_aloud(&from, caller, offer, code, reason).await;
        });
    }

    pub(super) async fn refuse_media(&mut self, leg: CallSide, error: SdpError) {
        let Some(call) = self.legs.get(leg) else { return };
        call.refuse_media(error).await;
        let (from, dialled) = (&self.from, &self.dialled);
        tracing::info!(call = %self.id, from, dialled, %error, "a session was refused");
        if self.bridge.by().is_none() {
            if leg == CallSide::Caller {
                self.unacceptable = Some(error);
            }
            // It lives on until its refusal was acknowledged.
            drop(self.legs.remove(leg));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::supervision_reason;

    #[test]
    fn who_supervises_an_idle_telephone_is_told_that_nobody_talks() {
        assert!(supervision_reason("*315104", 404).is_some_and(|why| why.contains("nobody talks")));
        assert_eq!(supervision_reason("5104", 404), None);
    }
}
