//! A call whose caller, or callee too, is on the line already: the bridge sees an INVITE and a 200
//! where there are re-INVITEs. It refuses what they ask meanwhile, until both are connected.

use tokio::sync::mpsc;
use weir_media_rules::call::{CallInput, CallOutput, CallSide, LegEvent, LegId, StayingParty};

use super::CallTask;
use super::connecting::SavedTransfer;
use crate::leg::Leg;

/// What becomes of it, as whoever wanted it is told.
#[derive(Debug)]
pub(super) enum TransferReport {
    Ringing,
    Answered,
    /// With who is still on the line.
    Failed {
        leg: Box<Leg>,
        code: u16,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RejoinStage {
    /// Nobody has answered.
    Waits,
    /// The caller was told of the other's sound.
    Asked,
    Connected,
}

/// See the module.
#[derive(Debug)]
pub(in crate::call) struct Rejoin {
    caller: StayingParty,
    /// Who is to be connected at once; then, by which leg.
    callee: Option<(Leg, StayingParty)>,
    asked: Option<LegId>,
    /// The line that the callee is reached by.
    callee_line: Option<String>,
    /// The last numbers of packets that caller and callee heard. Some telephones take no lower
    /// ones.
    pub(in crate::call) heard: [Option<u16>; 2],
    news: mpsc::Sender<TransferReport>,
    stage: RejoinStage,
    /// The caller has its answer to what the bridge takes for its wish.
    is_answered: bool,
    /// Somebody ended the call: nobody is to be connected any more.
    pub(super) is_ended: bool,
    /// Where somebody is rung for the caller: how another node goes on with that.
    pub(super) transfer: Option<SavedTransfer>,
}

impl Rejoin {
    pub(super) fn new(
        caller: StayingParty,
        callee: Option<(Leg, StayingParty)>,
        (callee_line, heard): (Option<String>, [Option<u16>; 2]),
        news: mpsc::Sender<TransferReport>,
    ) -> Self {
        let stage = RejoinStage::Waits;
        Self {
            caller,
            callee,
            callee_line,
            heard,
            asked: None,
            news,
            stage,
            is_answered: false,
            is_ended: false,
            transfer: None,
        }
    }

    /// The line that the callee is reached by.
    pub(super) fn callee_line(&self) -> Option<String> {
        self.callee_line.clone()
    }

    /// As they were spoken to until now.
    pub(super) fn parties(&self) -> (StayingParty, Option<StayingParty>) {
        let callee = self.callee.as_ref().map(|(_, staying)| staying.clone());
        (self.caller.clone(), callee)
    }

    /// `None`: it cannot be gone on with as it stands.
    pub(super) fn saved(&self) -> Option<SavedTransfer> {
        self.transfer.clone().filter(|_| self.stage == RejoinStage::Waits)
    }

    fn tell(&self, news: TransferReport) {
        // What finds no room, or nobody, is hung up with its leg.
        let _ = self.news.try_send(news);
    }

    fn is_over(&self) -> bool {
        self.stage == RejoinStage::Connected && self.asked.is_none() && !self.is_answered
    }
}

impl CallTask {
    /// Does it the way that those want who are on the line already. The error: nothing is
    /// special about it.
    pub(super) async fn carry_out_rejoined(
        &mut self,
        output: CallOutput,
    ) -> Result<Option<CallInput>, CallOutput> {
        let Some(rejoin) = &mut self.rejoin else { return Err(output) };
        let waits = rejoin.stage == RejoinStage::Waits;
        match output {
            CallOutput::Dial { id, dial, offer, .. } if rejoin.callee.is_some() => {
                let Some((leg, _)) = rejoin.callee.take() else { return Ok(None) };
                leg.reinvite(offer).await;
                let leg = self.legs.add(leg, &dial.number);
                rejoin.asked = Some(leg);
                return Ok(Some(CallInput::Placed { dial: id, legs: vec![leg] }));
            }
            CallOutput::Ring { .. } => rejoin.tell(TransferReport::Ringing),
            CallOutput::Answer { sdp } => {
                rejoin.stage = RejoinStage::Asked;
                rejoin.tell(TransferReport::Answered);
                // It is saved anew once both are connected.
                self.save_at = None;
                if let Some(caller) = self.legs.caller() {
                    caller.reinvite(sdp).await;
                }
            }
            CallOutput::Refuse { code, .. } if waits => self.give_back(code),
            CallOutput::RefuseMedia { leg: CallSide::Caller, error } if waits => {
                self.give_back(error.code());
            }
            CallOutput::AcceptReinvite { leg: CallSide::Caller, .. }
            | CallOutput::RejectReinvite { leg: CallSide::Caller, .. }
                if rejoin.is_answered =>
            {
                rejoin.is_answered = false;
            }
            usual => return Err(usual),
        }
        Ok(None)
    }

    fn give_back(&mut self, code: u16) {
        // Dropped, it is hung up.
        let leg = self.legs.remove(CallSide::Caller);
        if let (Some(leg), Some(rejoin)) = (leg, self.rejoin.as_ref().filter(|one| !one.is_ended)) {
            rejoin.tell(TransferReport::Failed { leg: Box::new(leg), code });
        }
    }

    /// What the bridge is told of it.
    pub(super) async fn hear_rejoined(
        &mut self,
        leg: CallSide,
        event: LegEvent,
    ) -> Option<LegEvent> {
        let Some(rejoin) = &mut self.rejoin else { return Some(event) };
        let is_callee = matches!(leg, CallSide::Callee(id) if rejoin.asked == Some(id));
        let is_caller = leg == CallSide::Caller && rejoin.stage == RejoinStage::Asked;
        let waits = leg == CallSide::Caller && rejoin.stage == RejoinStage::Waits;
        let event = match event {
            LegEvent::ReinviteAccepted { sdp } if is_callee => {
                rejoin.asked = None;
                Some(LegEvent::Answered { sdp })
            }
            LegEvent::ReinviteRejected { code } if is_callee => {
                rejoin.asked = None;
                Some(LegEvent::Refused { code })
            }
            LegEvent::ReinviteAccepted { sdp } if is_caller => {
                rejoin.stage = RejoinStage::Connected;
                rejoin.is_answered = !rejoin.caller.is_unchanged(&sdp);
                rejoin.is_answered.then_some(LegEvent::Reinvite { sdp })
            }
            LegEvent::ReinviteRejected { .. } if is_caller => Some(LegEvent::Ended),
            // To a refresh of before.
            LegEvent::ReinviteAccepted { .. } | LegEvent::ReinviteRejected { .. } if waits => None,
            LegEvent::Reinvite { .. } if waits || is_caller || is_callee => {
                if let Some(call) = self.legs.get(leg) {
                    call.refuse(491, "").await;
                }
                None
            }
            event => Some(event),
        };
        if self.rejoin.as_ref().is_some_and(|rejoin| rejoin.is_over()) {
            self.rejoin = None;
        }
        event
    }
}
