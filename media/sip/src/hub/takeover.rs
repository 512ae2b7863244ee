//! How the hub goes on with calls of the site's other node, or of its own earlier life.

use std::sync::atomic::AtomicBool;

use tokio::sync::mpsc;
use weir_media_rules::sip::registrar::{Source, Transport as Over};

use crate::call::SipCall;
use crate::dialog::Dialog;
use crate::dialog::incoming_leg::IncomingLeg;
use crate::dialog::outgoing_leg::OutgoingLeg;
use crate::dialog::sip_leg::SipLeg;
use crate::dialog::takeover::{SavedSipCall, SavedStage};
use crate::event::DialogNote;
use crate::hub::{EVENTS_MAX, Hub};
use crate::outgoing::CallError;
use crate::transaction::output::RequestOrigin;
use crate::transaction::output::SipOutput;
use crate::transaction::response_cache::TransactionKey;
use crate::transport::hop::{Hop, Transport};
use crate::transport::outbound::SipTransport;

/// How far CSeq advances per takeover: the previous node may have sent more than it saved.
const CSEQ_STEP: u32 = 100_000;

/// §8.1.1.5: below 2^31.
const EPOCHS_MAX: u64 = (1 << 31) / 100_000 - 1;

/// A connection that there never is: the one of the node before.
const NO_FLOW: u64 = 0;

/// What it is from now on, what would end it, and what is to be said.
type ResumedLeg = (SipLeg, Option<DialogNote>, Vec<SipOutput>);

impl Hub {
    /// `early`: though nobody has answered yet.
    pub(crate) fn saved(&self, call: u64, early: bool) -> Option<SavedSipCall> {
        let live = self.legs.get(call)?;
        let stage = SavedStage::of(&live.leg, self.parts.clock.now_ms())?;
        let fits = early || matches!(stage, SavedStage::Established { .. });
        // Who waits over a connection can be answered on no other.
        let lasts = stage.writer().transport == Transport::Udp || stage.is_established();
        (fits && lasts).then(|| SavedSipCall { stage, caller: live.caller.clone() })
    }

    /// Goes on with a call of the node before. Its far side notices nothing.
    pub(crate) fn adopt(&mut self, saved: SavedSipCall, epoch: u64) -> Result<SipCall, CallError> {
        let SavedSipCall { mut stage, caller } = saved;
        let line = caller.as_ref().map_or(&stage.writer().number, |caller| &caller.number).clone();
        stage.writer_mut().digest = self.line_digest(&line);
        stage.writer_mut().is_to_line = self.carriers.by_number.contains_key(&line);
        let script = stage.writer();
        let (address, facts) = (script.address, (script.call_id.clone(), script.from_tag.clone()));
        let over_tcp = script.transport == Transport::Tcp;
        if over_tcp && !stage.is_established() {
            return Err(CallError::Unreachable(script.number.clone()));
        }
        let most = self.parts.config.limits.calls;
        if self.legs.active() >= most {
            return Err(CallError::TooMany(most));
        }
        let commands = self.parts.commands.upgrade().ok_or(CallError::Stopped)?;
        let (id, is_up) = (self.next_id(), stage.is_established());
        let (line, dialog, out) = self.resume(id, stage, epoch);
        let (sender, events) = mpsc::channel(EVENTS_MAX);
        let hop = if over_tcp { Hop::Tcp(NO_FLOW) } else { Hop::Udp(address) };
        let peer = self.legs.insert(id, facts, line, (hop, address.ip()), sender, caller);
        if over_tcp {
            self.hop_lost(self.parts.clock.now_ms(), hop);
        }
        self.carry_out(id, out);
        Ok(SipCall { id, events, commands, dialog, answered: AtomicBool::new(is_up), peer })
    }

    fn resume(&mut self, id: u64, stage: SavedStage, epoch: u64) -> ResumedLeg {
        let (now_ms, branch_prefix) = (self.parts.clock.now_ms(), self.branch_prefix(id));
        match stage {
            SavedStage::Established { script, peer, mut terms } => {
                let step = u32::try_from(epoch % EPOCHS_MAX).unwrap_or_default();
                let step = step.saturating_mul(CSEQ_STEP);
                terms.cseq = terms.cseq.saturating_add(step).min((1 << 31) - 1);
                terms.session.resume(now_ms, terms.seed);
                let local = self.parts.transport.local_towards(script.address);
                let script = script.with_branch_prefix(branch_prefix).with_local(local);
                let note = peer.dialog_note(&script, terms.cseq);
                let dialog = Dialog::new(&script, peer, *terms);
                (SipLeg::Resumed(Box::new(dialog)), Some(note), Vec::new())
            }
            SavedStage::Outgoing(called) => {
                self.legs.inherit_branch(called.branch.clone(), id);
                let (leg, out) = OutgoingLeg::resume(now_ms, *called, branch_prefix);
                (SipLeg::Outgoing(Box::new(leg)), None, out)
            }
            SavedStage::Incoming(saved) => {
                let address = saved.source;
                let source = Source { address, transport: Over::Udp, flow: None };
                let key = TransactionKey::of(&saved.invite, address);
                let back = SipTransport::response_hop(source, &saved.invite);
                let origin = RequestOrigin::new(&saved.invite, key, address, back);
                let (leg, out) = IncomingLeg::resume(now_ms, *saved, branch_prefix, origin);
                let note = leg.dialog_note();
                (SipLeg::Incoming(Box::new(leg)), Some(note), out)
            }
        }
    }
}
