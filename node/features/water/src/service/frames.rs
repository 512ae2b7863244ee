//! What is done with a valid frame. A station is answered only once its readings are durable; one
//! that is unknown, has a wrong password or sends too often is not answered at all.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use weir_core::clock_and_random;
use weir_gauges::civil_time::CivilTime;
use weir_gauges::sl651::{
    Address, Assembled, Assembly, ClockVerdict, Frame, Function, HourHabit, LevelBase, Report,
    StationClock,
};
use weir_model::directory::Station;
use weir_model::id::StationId;

use super::passwords::StationPasswords;
use super::remarks::FrameFate;
use super::{StationBook, Water};

/// A station that does not obey is told the time no more often.
const SET_CLOCK_INTERVAL: Duration = Duration::from_secs(600);
/// So many minutes of its allowance a station may send at once.
const BURST_MINUTES: f64 = 5.0;
/// After so long a packet belongs to another message than those before it.
const PACKET_TIMEOUT: Duration = Duration::from_secs(60);

struct StationLink {
    allowance: f64,
    counted_at: Instant,
    assembly: Assembly,
    packet_at: Instant,
}

/// What a station's frames have shown since this node started.
#[derive(Default)]
pub(crate) struct StationMemory {
    habit: HourHabit,
    clock: StationClock,
    clock_set_at: Option<Instant>,
    pub(crate) base: LevelBase,
}

#[derive(Default)]
pub(crate) struct ReceiverState {
    pub(crate) memories: BTreeMap<StationId, StationMemory>,
    links: BTreeMap<StationId, StationLink>,
    /// `None`: they are not checked.
    pub(crate) passwords: Option<StationPasswords>,
}

pub(crate) struct FrameReceiver {
    pub(crate) water: Arc<Water>,
    pub(crate) frames_per_minute: f64,
    pub(crate) state: Mutex<ReceiverState>,
}

/// A frame of a station that may send it.
pub(crate) struct AdmittedFrame {
    frame: Frame,
    station: StationId,
    message: Assembled,
    pub(crate) from: SocketAddr,
    raw: Vec<u8>,
}

impl FrameReceiver {
    pub(crate) fn state(&self) -> MutexGuard<'_, ReceiverState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn note(
        &self,
        fate: FrameFate,
        from: SocketAddr,
        station: Option<&str>,
        raw: &[u8],
    ) {
        let now = clock_and_random::wall();
        self.water.state().remarks.note(vec![(fate, None)], now, from, station, raw);
    }

    pub(crate) fn station<'a>(
        &self,
        book: &'a StationBook,
        address: Address,
        password: u16,
    ) -> Result<(&'a StationId, &'a Station), FrameFate> {
        let known = address.spellings().iter().find_map(|id| book.get_key_value(id.as_str()));
        let (id, station) = known
            .filter(|(_, station)| self.water.holds(station))
            .ok_or(FrameFate::UnknownStation)?;
        let admits = self.state().passwords.as_ref().is_none_or(|all| all.admits(id, password));
        admits.then_some((id, station)).ok_or(FrameFate::Password)
    }

    /// Frames with a wrong password are turned away before, so they use up nobody's allowance.
    fn count(&self, id: &StationId, frame: &Frame) -> Result<Assembled, FrameFate> {
        let (now, burst, mut state) =
            (Instant::now(), self.frames_per_minute * BURST_MINUTES, self.state());
        let fresh = || StationLink {
            allowance: burst,
            counted_at: now,
            assembly: Assembly::default(),
            packet_at: now,
        };
        let link = state.links.entry(id.clone()).or_insert_with(fresh);
        let minutes =
            now.duration_since(std::mem::replace(&mut link.counted_at, now)).as_secs_f64() / 60.0;
        link.allowance = burst.min(link.allowance + minutes * self.frames_per_minute);
        // A long message counts once, and a keep-alive costs nothing.
        let is_free =
            frame.function == Function::KEEP_ALIVE || (frame.packet.is_some() && !frame.is_last);
        if !is_free && link.allowance < 1.0 {
            return Err(FrameFate::Limited);
        }
        link.allowance -= f64::from(u8::from(!is_free));
        if frame.packet.is_some()
            && now.duration_since(std::mem::replace(&mut link.packet_at, now)) > PACKET_TIMEOUT
        {
            link.assembly = Assembly::default();
        }
        Ok(link.assembly.take(frame))
    }

    /// It waits for nothing, so frames that are turned away cost little.
    pub(crate) fn admit(
        &self,
        frame: Frame,
        from: SocketAddr,
        raw: &[u8],
    ) -> Option<AdmittedFrame> {
        let book = self.water.book();
        let known = self.station(&book, frame.station, frame.password);
        match known.and_then(|(id, _)| Ok((id.clone(), self.count(id, &frame)?))) {
            Ok((station, message)) => {
                Some(AdmittedFrame { frame, station, message, from, raw: raw.to_vec() })
            }
            Err(fate) => {
                self.note(fate, from, Some(&frame.station.to_string()), raw);
                None
            }
        }
    }

    /// Returns the frames that answer it.
    pub(crate) async fn take(&self, admitted: AdmittedFrame) -> Vec<Vec<u8>> {
        let (AdmittedFrame { frame, station: id, message, from, raw }, book) =
            (admitted, self.water.book());
        let Some(station) = book.get(&id) else { return Vec::new() };
        let now = || CivilTime::of(clock_and_random::wall(), station.utc_offset_seconds());
        let (report, clock) = match message {
            Assembled::Whole(body) => self.read(&id, station, &frame, &body),
            Assembled::Missing(packet, first) => {
                return vec![frame.ask_again(Report::read(&frame, &first).serial, now(), packet)];
            }
            Assembled::Waiting => return Vec::new(),
        };
        let serial = report.serial;
        let findings = match frame.function {
            Function::KEEP_ALIVE => vec![(FrameFate::KeepAlive, None)],
            Function::TEST => vec![(FrameFate::Test, None)],
            _ => (self.store(&book, frame.password, report, clock).await)
                .unwrap_or_else(|_| vec![(FrameFate::NotStored, None)]),
        };
        let is_unanswered =
            matches!(findings.first(), Some((FrameFate::KeepAlive | FrameFate::NotStored, _)));
        let at = clock_and_random::wall();
        self.water.state().remarks.note(findings, at, from, Some(id.as_str()), &raw);
        let sets_clock = station.set_clock && clock != ClockVerdict::Right && frame.is_last;
        match is_unanswered {
            true => Vec::new(),
            false if sets_clock && self.may_set_clock(&id) => {
                frame.answer_and_set_clock(serial, now()).into()
            }
            false => vec![frame.answer(serial, now())],
        }
    }

    /// Only a frame with values says anything about the station's clock.
    fn read(
        &self,
        id: &StationId,
        station: &Station,
        frame: &Frame,
        body: &[u8],
    ) -> (Report, ClockVerdict) {
        let local = |at| CivilTime::of(at, station.utc_offset_seconds());
        let newest = self.water.state().statuses.get(id).and_then(|status| status.newest);
        let mut state = self.state();
        let memory = state.memories.entry(id.clone()).or_default();
        let report = Report::read_next(frame, body, &mut memory.habit);
        if report.observations.is_empty() && report.relative.is_empty() {
            return (report, ClockVerdict::Right);
        }
        let now = local(clock_and_random::wall());
        let clock = memory.clock.judge(report.sent, now, newest.map(local));
        (report, clock)
    }

    fn may_set_clock(&self, id: &StationId) -> bool {
        let mut state = self.state();
        let set_at = &mut state.memories.entry(id.clone()).or_default().clock_set_at;
        let may = set_at.is_none_or(|at| at.elapsed() >= SET_CLOCK_INTERVAL);
        if may {
            *set_at = Some(Instant::now());
        }
        may
    }
}
