//! Calls that go out through a line. One that a server does not take goes to the next, one
//! that is refused with another caller's number goes again with the line's own, and one whose line
//! the server does not know waits for a new registration; its owner sees a single call. Part of the
//! hub; refuses to lead a call back where it came from.

use std::net::IpAddr;
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use weir_media_rules::sip::carrier::LineState;

use super::Hub;
use super::carriers::hop;
use super::commands::LegDraft;
use crate::call::SipCall;
use crate::carrier::LineToCarrier;
use crate::carrier::attempt::{LineAttempt, Remedy};
use crate::dialog::request_writer::RequestWriter;
use crate::event::CallEvent;
use crate::outgoing::{CallError, OutgoingCall};

/// How long a call waits for its line to register at a server that has just answered.
const REGISTRATION_TIMEOUT_MS: u64 = 4_000;
const WAITING_CALLS_MAX: usize = 1_024;

/// A call between two INVITEs, with what its owner watches.
#[derive(Debug)]
struct NextTry {
    attempt: Box<LineAttempt>,
    events: mpsc::Sender<CallEvent>,
    peer: watch::Sender<IpAddr>,
}

/// A call that has no leg while its line registers.
#[derive(Debug)]
pub(crate) struct WaitingCall {
    next: NextTry,
    /// What its owner is told if the line does not register.
    failure: CallEvent,
    until_ms: u64,
}

impl Hub {
    /// The line that a call goes through, and what it dials there. A telephone that is registered
    /// here has left the other exchange, unless all went back.
    pub(crate) fn line_of_call(&self, call: &OutgoingCall) -> Option<(String, String)> {
        if self.carriers.by_number.contains_key(&call.to) {
            return Some((call.to.clone(), call.dial.clone()?));
        }
        let (line, carrier) = self.carriers.exchange_of(&call.to)?;
        let now_ms = self.parts.clock.now_ms();
        let bindings = self.parts.server.bindings(now_ms, &call.to);
        let here = bindings.iter().any(|one| {
            let silent = self.pings.is_silent(&call.to, one.source.address);
            !silent && self.parts.transport.hop_to(one).is_some()
        });
        let stays = here && !carrier.config.trunk.back;
        (!stays && *line != call.came_through).then(|| (line.clone(), call.to.clone()))
    }

    /// Calls through a line.
    ///
    /// # Errors
    /// When it has no channel left, or is known not to work.
    pub(crate) fn call_on_line(
        &mut self,
        call: &OutgoingCall,
        number: &str,
        dial: &str,
    ) -> Result<SipCall, CallError> {
        let unreachable = || CallError::Unreachable(number.to_owned());
        if !call.emergency && !self.has_line_channel(number) {
            let most = self.carriers.by_number.get(number).map(LineToCarrier::calls_max);
            return Err(CallError::TooMany(most.unwrap_or_default()));
        }
        let another =
            self.carriers.by_number.iter().any(|(other, one)| {
                other != number && !matches!(one.line.state(), LineState::Down(_))
            });
        let carrier = self.carriers.by_number.get(number).ok_or_else(unreachable)?;
        // Help is called on a line that is down only if there is no other.
        if matches!(carrier.line.state(), LineState::Down(_)) && (another || !call.emergency) {
            return Err(unreachable());
        }
        let attempt = LineAttempt::new(self.parts.clock.now_ms(), carrier, call, number, dial);
        let id = self.next_id();
        let draft = self.line_draft(id, &attempt).ok_or_else(unreachable)?;
        let made = self.start_leg(call, id, draft)?;
        if let Some(carrier) = self.carriers.by_number.get_mut(number) {
            carrier.calls_out += 1;
        }
        if let Some(live) = self.legs.get_mut(id) {
            live.attempt = Some(Box::new(attempt));
        }
        Ok(made)
    }

    fn line_draft(&mut self, id: u64, attempt: &LineAttempt) -> Option<LegDraft> {
        let prefix = format!("{}.a{}", self.branch_prefix(id), attempt.count);
        let secrets = [self.parts.rng.text(), self.parts.rng.text()];
        let random = self.random_u64();
        let carrier = self.carriers.by_number.get(&attempt.line)?;
        let address = carrier.address(attempt.server)?;
        let (hop, local) = hop(&mut self.parts.transport, carrier.transport(), address)?;
        let (names, headers) = carrier.call_names(attempt);
        let mut contact = carrier.contact(address, local, &names);
        contact.route.clone_from(&carrier.service_route);
        let max_forwards = attempt.call.max_forwards;
        let mut writer = RequestWriter::for_line(names, &contact, prefix, secrets, max_forwards);
        writer.digest = carrier.new_digest(random);
        Some(LegDraft { hop, writer, headers })
    }

    /// Puts a new INVITE in the place of one that failed. `None`: the failure stands.
    pub(crate) fn redial(&mut self, id: u64, remedy: Remedy, failure: &CallEvent) -> Option<()> {
        let now_ms = self.parts.clock.now_ms();
        let mut attempt = self.legs.get_mut(id)?.attempt.take()?;
        if attempt.until_ms <= now_ms {
            return None;
        }
        attempt.apply(remedy);
        let draft = if remedy == Remedy::Register {
            let line = &mut self.carriers.by_number.get_mut(&attempt.line)?.line;
            let is_renewed = line.renew(now_ms, attempt.server, attempt.registrations);
            (is_renewed && self.waiting_calls.len() < WAITING_CALLS_MAX).then_some(())?;
            None
        } else {
            Some(self.line_draft(id, &attempt)?)
        };
        let retired = self.next_id();
        let prefix = self.branch_prefix(retired);
        let (events, peer) = self.legs.retire(id, retired, prefix)?;
        self.legs.update(retired, now_ms);
        tracing::info!(line = attempt.line, ?remedy, "a call outside is tried again");
        if remedy == Remedy::NextServer {
            self.carriers.suspect(now_ms, &attempt.line);
        }
        let next = NextTry { attempt, events, peer };
        match draft {
            Some(draft) => self.send_next_try(id, next, draft),
            None => {
                let until_ms = now_ms.saturating_add(REGISTRATION_TIMEOUT_MS);
                let waiting = WaitingCall { next, failure: failure.clone(), until_ms };
                self.waiting_calls.insert(id, waiting);
            }
        }
        Some(())
    }

    fn send_next_try(&mut self, id: u64, next: NextTry, draft: LegDraft) {
        let NextTry { mut attempt, events, peer } = next;
        let left_ms = attempt.until_ms.saturating_sub(self.parts.clock.now_ms());
        attempt.call.answer_within = Duration::from_millis(left_ms);
        if let Some(carrier) = self.carriers.by_number.get(&attempt.line) {
            attempt.registrations = carrier.line.accepted();
        }
        peer.send_replace(draft.writer.address.ip().to_canonical());
        self.send_invite(&attempt.call, id, draft, events);
        if let Some(live) = self.legs.get_mut(id) {
            (live.peer, live.attempt) = (peer, Some(attempt));
        }
    }

    /// Sends the calls whose line has registered, and refuses those that waited in vain. It needs
    /// no timer: the hub wakes twice a second while it has lines.
    pub(crate) fn tick_waiting_calls(&mut self, now_ms: u64) {
        for (id, mut waiting) in std::mem::take(&mut self.waiting_calls) {
            let attempt = &mut waiting.next.attempt;
            let is_wanted = now_ms < waiting.until_ms.min(attempt.until_ms)
                && !waiting.next.events.is_closed()
                && !self.carriers.rest;
            let carrier = self.carriers.by_number.get(&attempt.line).filter(|_| is_wanted);
            if carrier.is_some_and(|one| one.line.is_asking(now_ms)) {
                self.waiting_calls.insert(id, waiting);
                continue;
            }
            let up = carrier.filter(|one| one.line.state() == LineState::Up);
            let draft = up.map(|one| one.line.server()).and_then(|server| {
                attempt.server = server;
                // Another call may have taken its place meanwhile.
                let is_emergency = attempt.call.emergency;
                let has_room = self.has_room(is_emergency)
                    && (is_emergency || self.has_line_channel(&attempt.line));
                has_room.then(|| self.line_draft(id, attempt))?
            });
            match draft {
                Some(draft) => self.send_next_try(id, waiting.next, draft),
                None => {
                    self.metrics.count_event(&waiting.failure, false);
                    let _nobody_waits = waiting.next.events.try_send(waiting.failure);
                }
            }
        }
    }
}
