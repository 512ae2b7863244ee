//! The telephones of one conference at this site, and the next thing that any of
//! them says. Contacts of one number are offered the same seat; the first that
//! answers has it.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;

use tokio::sync::oneshot;
use weir_media_rules::conference::LegId;
use weir_media_rules::dtmf::{Collector, DtmfMethod};
use weir_media_rules::leg::LegEvent;
use weir_media_rules::sip::sdp::{Audio, SdpWriter, Session};

use crate::leg::{Leg, RoomCall};
use crate::rtp::is_own_address;
use crate::rtp::mixer::{MixerInput, negotiation};

/// A place in the room that telephones are told of.
#[derive(Debug, Clone)]
pub(super) struct OfferedInput {
    pub(super) mixer_input: Arc<MixerInput>,
    /// What the mixer calls it.
    pub(super) tag: u64,
    pub(super) writer: SdpWriter,
    /// What was offered for it.
    pub(super) offered: Audio,
}

/// A number that is being called.
#[derive(Debug)]
pub(super) struct Placing {
    pub(super) input: OfferedInput,
    pub(super) who: String,
    pub(super) number: String,
}

/// Why a conference has ended a seat's line. For any other reason nothing is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LineEnd {
    Replaced,
    Removed,
    Ended,
}

/// What a leg has in addition when it is a seat's line.
#[derive(Debug)]
pub(super) struct BrowserMember {
    pub(super) name: String,
    pub(super) end: oneshot::Sender<LineEnd>,
}

/// A seat's line that wants to join. The caller is the member's name.
#[derive(Debug)]
pub(super) struct BrowserCall {
    pub(super) call: RoomCall,
    pub(super) member: BrowserMember,
}

/// One dialog.
#[derive(Debug)]
pub(super) struct ConferenceLeg {
    pub(super) call: Leg,
    /// Where its signalling comes from.
    pub(super) at: IpAddr,
    pub(super) number: String,
    pub(super) input: OfferedInput,
    /// What it offered when it called in, until it is answered.
    pub(super) offer: Option<Session>,
    /// We have offered, and not heard the answer.
    pub(super) waits: bool,
    /// What it wants to hear and says, once it has its seat, and no other leg has.
    pub(super) theirs: Option<Audio>,
    /// It listens to nobody, and nobody to it, as it asked.
    pub(super) is_on_hold: bool,
    /// It is being moved in from a call, to which it returns if that fails.
    pub(super) give_back: Option<oneshot::Sender<Leg>>,
    pub(super) seat: Option<BrowserMember>,
    keys: Collector,
    /// It has sent a key as an event (RFC 4733).
    has_dtmf_events: bool,
}

impl ConferenceLeg {
    pub(super) fn new(call: Leg, at: IpAddr, number: &str, input: OfferedInput) -> Self {
        Self {
            call,
            at,
            number: number.to_owned(),
            input,
            offer: None,
            waits: false,
            theirs: None,
            is_on_hold: false,
            give_back: None,
            seat: None,
            keys: Collector::default(),
            has_dtmf_events: false,
        }
    }

    pub(super) fn sits(&self) -> bool {
        self.theirs.is_some()
    }

    /// `false`: nothing that it wants is mixed.
    pub(super) fn set_target(&mut self, theirs: &Audio) -> bool {
        // It may have moved.
        self.at = self.call.peer();
        let Some(target) = negotiation::set_target(theirs, self.at) else { return false };
        self.is_on_hold = !target.is_receiving;
        (self.theirs, self.give_back) = (Some(theirs.clone()), None);
        let ours = self.input.mixer_input.address().map(|address| address.ip());
        let lies = ours.is_some_and(|ours| is_own_address(target.rtp.ip(), ours, Some(self.at)));
        self.input.mixer_input.set_target((!lies).then_some(target));
        true
    }

    /// A key, if it is a new one.
    pub(super) fn pressed(
        &mut self,
        now_ms: u64,
        digit: char,
        audio_link: DtmfMethod,
        held_ms: u64,
    ) -> Option<char> {
        // Who has told a key as an event needs no tones, which speech may feign.
        if audio_link == DtmfMethod::Tone && self.has_dtmf_events {
            return None;
        }
        self.has_dtmf_events |= audio_link == DtmfMethod::Event;
        self.keys.record(now_ms, digit, audio_link, held_ms)
    }
}

/// A conference's legs at this site.
#[derive(Debug, Default)]
pub(super) struct ConferenceLegs {
    by_id: BTreeMap<LegId, ConferenceLeg>,
    last: u32,
}

impl ConferenceLegs {
    pub(super) fn add(&mut self, leg: ConferenceLeg) -> LegId {
        self.last = self.last.wrapping_add(1);
        let id = LegId(self.last);
        self.by_id.insert(id, leg);
        id
    }

    /// One that had this name in another life.
    pub(super) fn resume(&mut self, id: LegId, leg: ConferenceLeg) {
        self.last = self.last.max(id.0);
        self.by_id.insert(id, leg);
    }

    pub(super) fn get(&self, leg: LegId) -> Option<&ConferenceLeg> {
        self.by_id.get(&leg)
    }

    pub(super) fn get_mut(&mut self, leg: LegId) -> Option<&mut ConferenceLeg> {
        self.by_id.get_mut(&leg)
    }

    pub(super) fn all(&self) -> Vec<LegId> {
        self.by_id.keys().copied().collect()
    }

    /// Takes a leg out: it is over, or is to be hung up. It falls silent.
    pub(super) fn remove(&mut self, leg: LegId) -> Option<ConferenceLeg> {
        let leg = self.by_id.remove(&leg)?;
        if leg.sits() {
            leg.input.mixer_input.prompt(None);
            leg.input.mixer_input.deafen(true);
            leg.input.mixer_input.mute(true);
            leg.input.mixer_input.set_target(None);
        }
        Some(leg)
    }

    /// Who sits at the place that the mixer calls so.
    pub(super) fn at(&self, tag: u64) -> Option<LegId> {
        let found = self.by_id.iter().find(|(_, leg)| leg.sits() && leg.input.tag == tag);
        found.map(|(id, _)| *id)
    }

    /// What a leg says next. Never comes back when there is none. Dropping an unfinished wait
    /// loses nothing: a leg's queue keeps its order.
    pub(super) async fn next(&mut self) -> (LegId, LegEvent) {
        poll_fn(|context| {
            for (id, leg) in &mut self.by_id {
                if let Poll::Ready(event) = pin!(leg.call.next()).poll(context) {
                    return Poll::Ready((*id, event));
                }
            }
            Poll::Pending
        })
        .await
    }
}
