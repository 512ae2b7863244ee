//! The scheduler above all connections of an uplink: one [`Uplink`] for each
//! satellite path, shared by every class and connection on it. It decides by the
//! rules of `meter`, `admission` and `estimate` and keeps them together under one
//! short lock.

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use super::admission::{AdmissionClass, NotAdmitted, Reservations};
use super::estimate::{Acked, ConnectionKey, Estimate, Modelled};
use super::meter::{Meter, TrafficClass, Verdict};
use crate::config::Satellite;

/// The share of the measured rate that is sent, so that the modem's queue drains.
const METERED_PERCENT: u64 = 97;
/// The largest share of the metered rate that speech may take; control has the rest.
const VOICE_PERCENT: u64 = 85;
/// One call is never throttled, whatever was measured; more than one as far as they
/// may fit.
const CALL_KEPT_BPS: u64 = 26_000;
const VOICE_KEPT_BPS: u64 = 40_000;
/// A packet with an acknowledgement and nothing else is no longer.
const ANSWER_BYTES: u64 = 90;
/// Packets whose wait at the meter is remembered, of one connection.
const WAITS_MAX: usize = 256;
const CONNECTIONS_MAX: usize = 4_096;
/// Shorter waits are the host's.
const WAIT_MIN: Duration = Duration::from_millis(1);

/// What our own meter added to the round trips of a connection.
#[derive(Debug, Default)]
struct MeterDelays {
    /// When QUIC believes to have sent what it last handed over.
    stamped: Option<Instant>,
    by_stamp: BTreeMap<Instant, SendDelay>,
}

/// What became of a packet before it was on its way.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub(crate) struct SendDelay {
    /// Our own meter held it back for so long.
    pub(crate) held: Duration,
    /// And so long it would take to leave, at this rate and that.
    pub(crate) modelled: Option<Modelled>,
}

#[derive(Debug)]
struct UplinkState {
    meter: Meter<SocketAddr>,
    estimate: Estimate,
    book: Reservations,
    waits: HashMap<ConnectionKey, MeterDelays>,
}

/// One satellite path, and what is known of it.
#[derive(Debug)]
pub(crate) struct Uplink {
    state: Mutex<UplinkState>,
}

/// What a path is worth now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PathState {
    /// What it carries towards the peer; of a path on the ground, what QUIC would
    /// have under way in a round trip.
    pub rate_bps: u64,
    /// Round trip, smoothed.
    pub rtt: Duration,
    /// Packets lost of a million.
    pub loss_ppm: u32,
    /// What waits on the way, beyond this node.
    pub queue: Duration,
}

impl Uplink {
    pub(crate) fn new(now: Instant, path: &Satellite) -> Arc<Self> {
        let mut state = UplinkState {
            meter: Meter::new(now, metered(path.rate_bps)),
            estimate: Estimate::new(now, path.rate_bps, path.rtt),
            book: Reservations::default(),
            waits: HashMap::new(),
        };
        state.voice_changed(now);
        Arc::new(Self { state: Mutex::new(state) })
    }

    fn lock(&self) -> MutexGuard<'_, UplinkState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn configure(&self, now: Instant, path: &Satellite) {
        let mut state = self.lock();
        state.estimate.configure(path.rate_bps);
        state.rate_changed(now);
    }

    /// What may be sent now.
    pub(crate) fn rate_bps(&self) -> u64 {
        self.lock().estimate.rate_bps()
    }

    /// Grows when the shortest round trip has to be measured anew.
    pub(crate) fn rtt_era(&self) -> u64 {
        self.lock().estimate.rtt_era()
    }

    /// Rate, loss and queue.
    pub(crate) fn worth(&self, now: Instant) -> (u64, u32, Duration) {
        let state = self.lock();
        let estimate = &state.estimate;
        (estimate.worth_bps(), estimate.lost_ppm(), estimate.queue(now))
    }

    /// QUIC hands a packet of the connection over, and takes it for sent.
    pub(crate) fn stamped(&self, connection: ConnectionKey, now: Instant) {
        let mut state = self.lock();
        if state.waits.len() < CONNECTIONS_MAX || state.waits.contains_key(&connection) {
            state.waits.entry(connection).or_default().stamped = Some(now);
        }
    }

    /// The connection is gone.
    pub(crate) fn forget(&self, connection: ConnectionKey) {
        self.lock().waits.remove(&connection);
    }

    pub(super) fn ask(
        &self,
        now: Instant,
        lane: TrafficClass,
        (connection, to): (ConnectionKey, SocketAddr),
        bytes: u64,
    ) -> Verdict {
        let mut state = self.lock();
        let verdict = state.meter.ask(now, lane, to, bytes);
        // What control greets with, and answers alone, are acknowledged by nobody.
        let told = matches!(lane, TrafficClass::Voice | TrafficClass::Video | TrafficClass::Bulk)
            && bytes > ANSWER_BYTES;
        if verdict != Verdict::Pass {
            return verdict;
        }
        let modelled = state.estimate.enters_modem(now, bytes);
        if told {
            state.estimate.sent(now, bytes);
        }
        if let Some(waits) = state.waits.get_mut(&connection)
            && let Some(stamped) = waits.stamped
        {
            let held = now.saturating_duration_since(stamped);
            let held = if held < WAIT_MIN { Duration::ZERO } else { held };
            waits.by_stamp.insert(stamped, SendDelay { held, modelled: Some(modelled) });
            if waits.by_stamp.len() > WAITS_MAX {
                waits.by_stamp.pop_first();
            }
        }
        verdict
    }

    /// What became here of what was handed over at that time.
    pub(crate) fn waited(&self, connection: ConnectionKey, stamped: Instant) -> SendDelay {
        let state = self.lock();
        let waits = state.waits.get(&connection);
        waits.and_then(|waits| waits.by_stamp.get(&stamped)).copied().unwrap_or_default()
    }

    /// Whether pictures are to leave it alone.
    pub(crate) fn spare(&self, spares: bool) {
        self.lock().book.spares = spares;
    }

    pub(crate) fn acked(&self, now: Instant, acked: Acked) {
        let mut state = self.lock();
        state.estimate.acked(now, acked);
        state.rate_changed(now);
    }

    pub(crate) fn lost(&self, now: Instant, bytes: u64) {
        let mut state = self.lock();
        state.estimate.lost(now, bytes);
        state.rate_changed(now);
    }

    pub(super) fn admit(
        self: Arc<Self>,
        now: Instant,
        kind: AdmissionClass,
        bps: u64,
    ) -> Result<Admission, NotAdmitted> {
        let mut state = self.lock();
        let rate_bps = state.estimate.worth_bps();
        let number = state.book.admit(rate_bps, kind, bps)?;
        state.voice_changed(now);
        drop(state);
        Ok(Admission { held: Some(Reservation { uplink: self, kind, number }) })
    }
}

#[cfg(test)]
impl Uplink {
    /// As when the meter lets a packet pass at that time.
    pub(crate) fn let_through(&self, connection: ConnectionKey, to: SocketAddr, now: Instant) {
        assert_eq!(self.ask(now, TrafficClass::Control, (connection, to), 1_228), Verdict::Pass);
    }
}

impl UplinkState {
    fn rate_changed(&mut self, now: Instant) {
        self.meter.set_rate(now, metered(self.estimate.rate_bps()));
        self.voice_changed(now);
    }

    /// Speech beyond what the path carries would only stand in the modem.
    fn voice_changed(&mut self, now: Instant) {
        // While a queue is drained others wait, and what was admitted is not taken
        // back because a thin link is measured thinner still.
        let most = metered(self.estimate.worth_bps()) * VOICE_PERCENT / 100;
        let kept = metered(self.estimate.worth_bps()).clamp(CALL_KEPT_BPS, VOICE_KEPT_BPS);
        let most = most.max(self.book.reserved_voice_bps().min(kept));
        self.meter.set_voice(now, self.book.voice_bps().min(most));
    }
}

fn metered(rate_bps: u64) -> u64 {
    rate_bps * METERED_PERCENT / 100
}

/// `None`: a path on the ground, where nothing is held.
pub(crate) fn admit(
    uplink: Option<Arc<Uplink>>,
    now: Instant,
    kind: AdmissionClass,
    bps: u64,
) -> Result<Admission, NotAdmitted> {
    match uplink {
        Some(uplink) => uplink.admit(now, kind, bps),
        None => Ok(Admission { held: None }),
    }
}

#[derive(Debug)]
struct Reservation {
    uplink: Arc<Uplink>,
    kind: AdmissionClass,
    number: u64,
}

/// Room on an uplink; dropping it gives the room back.
#[derive(Debug)]
#[must_use = "dropping it gives the room back"]
pub struct Admission {
    held: Option<Reservation>,
}

impl Admission {
    /// The path no longer carries what was promised, and this is what should
    /// become less or end: the least urgent, the newest of them first.
    pub fn over(&self) -> bool {
        self.held.as_ref().is_some_and(|held| {
            let state = held.uplink.lock();
            state.book.is_over(state.estimate.worth_bps(), held.kind, held.number)
        })
    }

    /// What this may take now, in bits a second; `None`: as much as it likes.
    pub fn room_bps(&self) -> Option<u64> {
        let held = self.held.as_ref()?;
        let state = held.uplink.lock();
        Some(state.book.room(state.estimate.worth_bps(), held.kind, Some(held.number)))
    }

    /// A picture steps up or down. Less is always granted.
    ///
    /// # Errors
    /// When there is no room for more; what was held stays held.
    pub fn resize(&self, bps: u64) -> Result<(), NotAdmitted> {
        let Some(held) = &self.held else { return Ok(()) };
        let mut state = held.uplink.lock();
        let rate_bps = state.estimate.worth_bps();
        state.book.resize(rate_bps, held.kind, held.number, bps)?;
        state.voice_changed(Instant::now());
        Ok(())
    }
}

impl Drop for Admission {
    fn drop(&mut self) {
        if let Some(held) = &self.held {
            let mut state = held.uplink.lock();
            state.book.give_back(held.kind, held.number);
            state.voice_changed(Instant::now());
        }
    }
}
