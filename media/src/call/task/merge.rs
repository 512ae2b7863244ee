//! Somebody at a console moves the other party of a call into a conference. That party stays on
//! the line; if the conference does not take it, the two talk on.

use weir_model::both;

use super::CallTask;
use super::connecting::{Transfer, TransferAttempt, say_goodbye};
use super::transfer::{Parting, PartingTarget};
use crate::call::order::Merge;
use crate::call::parted::PartedLeg;
use crate::call::routing::unconnected;
use crate::conference::MovedParty;
use crate::intersite::MERGED_STATUS;
use crate::refusal::Declined;

const NO_PERSON: &str = both!(
    "语音信箱、队列和菜单不能并入会商，请等有人接听",
    "a mailbox, a queue or a menu cannot be merged; wait until somebody answers"
);
const NOT_TAKEN: &str = both!(
    "对方未能并入会商，原通话继续：请解除会商锁定，或检查对方话机是否支持 G.711",
    "the conference did not take this party, and the call goes on; unlock the conference, or \
     check that the telephone has G.711"
);

impl CallTask {
    pub(super) fn judge_merge(&self, by: &str, merge: Merge) -> Option<Parting> {
        let declined = match self.side_of(by) {
            Some(leaves) if !self.legs.is_ivr() => {
                return Some(Parting { leaves, target: PartingTarget::Conference(merge) });
            }
            Some(_) => Declined { code: 488, reason: NO_PERSON.into() },
            None => unconnected(),
        };
        // Who asked may have given up.
        let _ = merge.reply.send(Err(declined));
        None
    }
}

impl Merge {
    pub(super) async fn carry_out(self, transfer: Transfer, stays: PartedLeg, goes: PartedLeg) {
        let PartedLeg { leg, who, port } = stays;
        let (number, staying) = (who.number.clone(), who.staying.clone());
        let party = MovedParty { leg, number, staying, seq: who.seq };
        // Below, too, who asked may have given up.
        let Some(leg) = self.conference.admit(party).await else {
            drop(port);
            goes.leg.tell_referrer(MERGED_STATUS).await;
            let _ = self.reply.send(Ok(()));
            return say_goodbye(goes.leg).await;
        };
        let _ = self.reply.send(Err(Declined { code: 488, reason: NOT_TAKEN.into() }));
        transfer.carry_out(PartedLeg { leg, who, port }, None, TransferAttempt::party(goes)).await;
    }
}
