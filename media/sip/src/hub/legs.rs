//! All legs of a node, found by what a message says of itself: branch, dialog,
//! caller, transaction, and by when they are next due. Refuses to look at every
//! leg because one message came.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use tokio::sync::{mpsc, oneshot, watch};
use weir_media_rules::sip::registrar::Source;

use crate::carrier::attempt::LineAttempt;
use crate::dialog::sip_leg::SipLeg;
use crate::dialog::takeover::RemoteCaller;
use crate::event::CallEvent;
use crate::message::{Response, SipRequest};
use crate::transaction::response_cache::TransactionKey;
use crate::transport::hop::Hop;

/// A leg as the hub holds it.
#[derive(Debug)]
pub(crate) struct LiveLeg {
    pub(crate) leg: SipLeg,
    pub(crate) hop: Hop,
    /// Where its far side is; its owner sees the same.
    pub(crate) peer: watch::Sender<IpAddr>,
    /// Since when its connection is lost.
    pub(crate) lost_ms: Option<u64>,
    /// Until the last event.
    pub(crate) events: Option<mpsc::Sender<CallEvent>>,
    /// Who waits for its end.
    pub(crate) end_waiters: Vec<oneshot::Sender<()>>,
    /// Who calls, on incoming ones.
    pub(crate) caller: Option<RemoteCaller>,
    /// While it is an unanswered call through a line.
    pub(crate) attempt: Option<Box<LineAttempt>>,
    call_id: String,
    tag: String,
    /// When it is due, as the list has it.
    due_ms: u64,
    limit_class: LimitClass,
    /// Its far side has more to hear.
    is_unfinished: bool,
}

/// How a leg counts towards the call limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LimitClass {
    Ordinary,
    /// No other call keeps it out, and it keeps out no other.
    Emergency,
    Ended,
}

impl LiveLeg {
    /// The number that its telephone registers with.
    pub(crate) fn number(&self) -> &str {
        match &self.caller {
            Some(caller) => &caller.number,
            None => self.leg.called_number(),
        }
    }
}

/// An INVITE that has no final answer.
#[derive(Debug)]
pub(crate) struct OpenInvite {
    pub(crate) leg: u64,
    /// The way its answers take.
    pub(crate) response_hop: Hop,
    /// The last provisional answer.
    pub(crate) bytes: Vec<u8>,
}

#[derive(Debug, Default)]
pub(crate) struct SipLegs {
    live: BTreeMap<u64, LiveLeg>,
    due: BTreeSet<(u64, u64)>,
    /// By Call-ID and our tag.
    dialogs: BTreeMap<(String, String), u64>,
    /// Incoming ones, by Call-ID and the caller's tag.
    callers: BTreeMap<(String, String), u64>,
    /// Incoming ones under way, by number.
    by_number: BTreeMap<String, usize>,
    pub(crate) open: BTreeMap<TransactionKey, OpenInvite>,
    /// INVITEs whose branch names another leg, or one of the node before.
    inherited_branches: BTreeMap<String, u64>,
    /// Not over.
    open_legs: usize,
    active: usize,
    emergencies: usize,
    /// Emergency calls under way, by whom they are counted for.
    emergency_callers: BTreeMap<u64, String>,
}

impl SipLegs {
    /// Takes a leg in. `facts`: its Call-ID and our tag.
    pub(crate) fn insert(
        &mut self,
        id: u64,
        facts: (String, String),
        leg: SipLeg,
        peer_hop: (Hop, IpAddr),
        events: mpsc::Sender<CallEvent>,
        caller: Option<RemoteCaller>,
    ) -> watch::Receiver<IpAddr> {
        let (call_id, tag) = facts;
        self.dialogs.insert((call_id.clone(), tag.clone()), id);
        if let Some(RemoteCaller { number, tag }) = &caller {
            self.callers.insert((call_id.clone(), tag.clone()), id);
            *self.by_number.entry(number.clone()).or_default() += 1;
        }
        self.open_legs += 1;
        self.active += 1;
        let (hop, peer) = peer_hop;
        let (peer, seen) = watch::channel(peer.to_canonical());
        let live = LiveLeg {
            leg,
            hop,
            peer,
            lost_ms: None,
            events: Some(events),
            end_waiters: Vec::new(),
            caller,
            attempt: None,
            call_id,
            tag,
            due_ms: u64::MAX,
            limit_class: LimitClass::Ordinary,
            is_unfinished: true,
        };
        self.live.insert(id, live);
        seen
    }

    /// An outgoing leg winds down under the id `to`, without an owner, so that another one can
    /// take its place. Returns how the owner is told of events, and of the far side's address.
    pub(crate) fn retire(
        &mut self,
        id: u64,
        to: u64,
        branch_prefix: String,
    ) -> Option<(mpsc::Sender<CallEvent>, watch::Sender<IpAddr>)> {
        let events = self.live.get_mut(&id)?.events.take()?;
        let mut live = self.live.remove(&id)?;
        self.due.remove(&(live.due_ms, id));
        if let SipLeg::Outgoing(leg) = &mut live.leg {
            self.inherited_branches.insert(leg.rename(branch_prefix), to);
        }
        self.dialogs.insert((live.call_id.clone(), live.tag.clone()), to);
        let address = *live.peer.borrow();
        let peer = std::mem::replace(&mut live.peer, watch::Sender::new(address));
        self.live.insert(to, live);
        Some((events, peer))
    }

    /// It is for an emergency: it takes up no other call's place.
    pub(crate) fn mark_emergency(&mut self, id: u64) {
        let ordinary = |live: &&mut LiveLeg| live.limit_class == LimitClass::Ordinary;
        if let Some(live) = self.live.get_mut(&id).filter(ordinary) {
            live.limit_class = LimitClass::Emergency;
            self.active = self.active.saturating_sub(1);
            self.emergencies += 1;
        }
    }

    /// Answers to this branch, which another node began, are for `id`.
    pub(crate) fn inherit_branch(&mut self, branch: String, id: u64) {
        self.inherited_branches.insert(branch, id);
    }

    pub(crate) fn successor_of(&self, branch: &str) -> Option<u64> {
        self.inherited_branches.get(branch).copied()
    }

    /// Whether a response can be the far side's. `is_of_line`: another server of its line sends it.
    pub(crate) fn accepts_response(
        &self,
        id: u64,
        response: &Response,
        source: Source,
        is_of_line: bool,
    ) -> bool {
        self.live.get(&id).is_some_and(|live| {
            let flow = source.flow.is_some_and(|flow| live.hop == Hop::Tcp(flow));
            let there = source.address.ip().to_canonical() == *live.peer.borrow();
            live.call_id == response.call_id && (there || flow || is_of_line)
        })
    }

    pub(crate) fn get(&self, id: u64) -> Option<&LiveLeg> {
        self.live.get(&id)
    }

    pub(crate) fn get_mut(&mut self, id: u64) -> Option<&mut LiveLeg> {
        self.live.get_mut(&id)
    }

    pub(crate) fn ids(&self) -> Vec<u64> {
        self.live.keys().copied().collect()
    }

    /// Legs on which somebody rings or talks, emergencies apart.
    pub(crate) fn active(&self) -> usize {
        self.active
    }

    pub(crate) fn emergencies(&self) -> usize {
        self.emergencies
    }

    /// Legs that are not over: some have ended, and their far side does not know yet.
    pub(crate) fn open_legs(&self) -> usize {
        self.open_legs
    }

    /// Calls that this number makes now.
    pub(crate) fn active_of_number(&self, number: &str) -> usize {
        self.by_number.get(number).copied().unwrap_or_default()
    }

    /// Calls on a line now, both ways.
    pub(crate) fn active_on(&self, line: &str) -> usize {
        let on_it =
            |live: &&LiveLeg| live.limit_class != LimitClass::Ended && live.number() == line;
        self.live.values().filter(on_it).count()
    }

    /// This one is an emergency call of that caller.
    pub(crate) fn mark_emergency_caller(&mut self, id: u64, caller: String) {
        self.emergency_callers.insert(id, caller);
    }

    /// Whose emergency calls are under way, each with its own entry.
    pub(crate) fn emergency_callers(&mut self) -> Vec<&String> {
        let live = &self.live;
        self.emergency_callers.retain(|id, _| live.get(id).is_some_and(|one| !one.leg.is_over()));
        self.emergency_callers.values().collect()
    }

    /// Those that this connection carries, and callers who wait for their answer on it,
    /// wherever they are once they have it.
    pub(crate) fn using_hop(&self, hop: Hop) -> Vec<u64> {
        let on_it = self.live.iter().filter(|(_, live)| live.hop == hop).map(|(id, _)| *id);
        let waiting =
            self.open.values().filter(|open| open.response_hop == hop).map(|open| open.leg);
        let waits = |id: &u64| {
            let elsewhere = self.live.get(id).filter(|live| live.hop != hop);
            elsewhere.is_some_and(|live| live.leg.unanswered_cseq().is_some())
        };
        on_it.chain(waiting.filter(waits)).collect()
    }

    /// Whether a number's telephone is in a call, or called.
    pub(crate) fn is_busy(&self, number: &str) -> bool {
        self.live.values().any(|live| !live.leg.is_over() && live.number() == number)
    }

    /// Those whose connection is lost, since when, and the numbers they are of.
    pub(crate) fn lost(&self) -> impl Iterator<Item = (u64, u64, &str)> {
        let lost = self.live.iter().filter(|(_, live)| !live.leg.is_over());
        lost.filter_map(|(id, live)| Some((*id, live.lost_ms?, live.number())))
    }

    /// Those whose owner is gone.
    pub(crate) fn dropped(&self) -> Vec<u64> {
        let gone = self.live.iter().filter(|(_, live)| {
            live.events.as_ref().is_some_and(mpsc::Sender::is_closed) && !live.leg.is_over()
        });
        gone.map(|(id, _)| *id).collect()
    }

    /// The leg whose dialog a request is in, and whether it comes from where that
    /// leg's far side is.
    pub(crate) fn dialog_of(&self, request: &SipRequest, source: Source) -> Option<(u64, bool)> {
        let tag = request.to_tag.clone()?;
        let id = *self.dialogs.get(&(request.call_id.clone(), tag))?;
        let live = self.live.get(&id)?;
        let there = source.address.ip().to_canonical() == *live.peer.borrow()
            || source.flow.is_some_and(|flow| live.hop == Hop::Tcp(flow));
        live.leg.has_dialog(request).then_some((id, there))
    }

    /// The leg of a dialog that its far side names with both tags.
    pub(crate) fn of_dialog(&self, call_id: &str, tags: &[String]) -> Option<u64> {
        let with = |tag: &String| self.dialogs.get(&(call_id.to_owned(), tag.clone())).copied();
        tags.iter().find_map(with)
    }

    /// Whether there is a leg of this Call-ID.
    pub(crate) fn has_call(&self, call_id: &str) -> bool {
        let mut after = self.dialogs.range((call_id.to_owned(), String::new())..);
        after.next().is_some_and(|((known, _), _)| known == call_id)
    }

    /// Whether the far side of a leg of this Call-ID is there.
    pub(crate) fn is_from_peer(&self, call_id: &str, source: Source) -> bool {
        let of_it = self.dialogs.range((call_id.to_owned(), String::new())..);
        of_it.take_while(|((known, _), _)| known == call_id).any(|(_, id)| {
            let peer = self.live.get(id).map(|live| *live.peer.borrow());
            peer == Some(source.address.ip().to_canonical())
        })
    }

    /// The CSeq of the INVITE without an answer that this one overlaps with.
    pub(crate) fn overlapping(&self, request: &SipRequest) -> Option<u32> {
        let of = (request.call_id.clone(), request.from_tag.clone());
        self.live.get(self.callers.get(&of)?)?.leg.unanswered_cseq()
    }

    /// Notes when it is next due, and whether it is over.
    pub(crate) fn update(&mut self, id: u64, now_ms: u64) {
        let Some(live) = self.live.get_mut(&id) else { return };
        self.due.remove(&(live.due_ms, id));
        // Nothing is ever due at once again, whatever a machine says.
        live.due_ms = live.leg.next_ms().max(now_ms.saturating_add(1));
        if live.due_ms < u64::MAX {
            self.due.insert((live.due_ms, id));
        }
        if live.is_unfinished && live.leg.is_over() {
            live.is_unfinished = false;
            self.open_legs = self.open_legs.saturating_sub(1);
            // Dropping tells who waits, and the owner that nothing more comes.
            live.end_waiters.clear();
            live.events = None;
        }
        if live.limit_class != LimitClass::Ended && live.leg.has_ended() {
            match std::mem::replace(&mut live.limit_class, LimitClass::Ended) {
                LimitClass::Emergency => self.emergencies = self.emergencies.saturating_sub(1),
                LimitClass::Ordinary | LimitClass::Ended => {
                    self.active = self.active.saturating_sub(1);
                }
            }
            let number = live.caller.as_ref().map(|caller| caller.number.clone());
            if let Some(number) = number
                && let Some(count) = self.by_number.get_mut(&number)
            {
                *count -= 1;
                if *count == 0 {
                    self.by_number.remove(&number);
                }
            }
        }
    }

    pub(crate) fn next_ms(&self) -> Option<u64> {
        self.due.first().map(|(at_ms, _)| *at_ms)
    }

    /// The next one that is due.
    pub(crate) fn take_due(&mut self, now_ms: u64) -> Option<u64> {
        let first = self.due.first().copied().filter(|(at_ms, _)| *at_ms <= now_ms)?;
        self.due.remove(&first);
        if let Some(live) = self.live.get_mut(&first.1) {
            live.due_ms = u64::MAX;
        }
        Some(first.1)
    }

    /// Forgets it if it is done.
    pub(crate) fn forget_done(&mut self, id: u64, now_ms: u64) {
        if self.live.get(&id).is_some_and(|live| live.leg.is_done(now_ms)) {
            self.forget(id);
        }
    }

    fn forget(&mut self, id: u64) {
        let Some(live) = self.live.remove(&id) else { return };
        self.open_legs = self.open_legs.saturating_sub(usize::from(live.is_unfinished));
        self.due.remove(&(live.due_ms, id));
        self.inherited_branches.retain(|_, successor| *successor != id);
        let ours = (live.call_id.clone(), live.tag);
        if self.dialogs.get(&ours) == Some(&id) {
            self.dialogs.remove(&ours);
        }
        if let Some(caller) = live.caller {
            let theirs = (live.call_id, caller.tag);
            if self.callers.get(&theirs) == Some(&id) {
                self.callers.remove(&theirs);
            }
        }
    }

    /// Forgets the oldest that have ended, those that are over first, when more than `most`
    /// wait for late answers.
    pub(crate) fn trim(&mut self, most: usize) {
        let late = self.live.len().saturating_sub(self.active + self.emergencies);
        let too_many = late.saturating_sub(most);
        if too_many == 0 {
            return;
        }
        let ended = self.live.iter().filter(|(_, live)| live.limit_class == LimitClass::Ended);
        let mut ended: Vec<(bool, u64)> =
            ended.map(|(id, live)| (live.is_unfinished, *id)).collect();
        ended.sort_unstable();
        ended.into_iter().take(too_many).for_each(|(_, id)| self.forget(id));
    }
}
