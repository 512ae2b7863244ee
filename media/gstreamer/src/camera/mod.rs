//! One camera: its packets become H.264 or JPEG, as much of it as the node asks for.
//! Everything that happens arrives in one bounded queue and is dealt with by one thread. It
//! opens no connection and no file; who calls the camera is the node.

mod downscaler;
mod event;
mod inlet;
mod order;
mod outlet;
mod reencoder;
pub(crate) mod snapshot;
mod source;
mod still;
mod units;

use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use std::{io, thread};

use gstreamer as gst;
use gstreamer::prelude::*;

use downscaler::Downscaler;
use event::{Event, TICK_INTERVAL};
pub(crate) use order::{Job, Opening};
use order::{Order, Rung};
use outlet::{FrameKind, FrameOutput, FrameTime, Report};
use reencoder::Reencoder;
use units::{Group, ParameterSets, Unit};

use crate::failure::RenderFailure;

/// Pictures and orders that wait for the one thread.
const EVENTS_MAX: usize = 64;
const REPORT_INTERVAL: Duration = Duration::from_secs(1);
/// How long the camera's own key frame is waited for before the old one and all
/// that followed is sent at once.
const KEY_FRAME_TIMEOUT: Duration = Duration::from_secs(1);
/// Before a rung is tried again whose pipeline broke.
const PIPELINE_RETRY_DELAY: Duration = Duration::from_secs(1);
/// Farther back than this no picture in a queue can lie.
const PICTURE_MAX_AGE_NS: u64 = 60_000_000_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Waiting,
    Playing,
    /// This machine cannot make what was asked for.
    Broken,
}

impl State {
    fn word(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Playing => "playing",
            Self::Broken => "broken",
        }
    }
}

/// What is made at the moment.
enum EncodingState {
    Original,
    Smaller(Box<Downscaler>),
    /// Its pipeline broke.
    Nothing {
        again: Instant,
    },
}

struct Camera {
    outlet: FrameOutput,
    events: SyncSender<Event>,
    clock: gst::Clock,
    /// Which connection the pictures are of; 0: none.
    session: u32,
    work: EncodingState,
    reencoder: Reencoder,
    /// Which order the pictures follow that are sent as they came.
    order: u32,
    /// When the picture was taken that was sent last.
    sent_ns: u64,
    rung: Rung,
    /// Until then something smaller goes on, for the camera's key frame.
    until_key: Option<Instant>,
    sets: ParameterSets,
    group: Group,
    state: State,
    why: String,
    reported: Instant,
    /// What came since the last report, and what came before it.
    bytes: u64,
    source_bps: u64,
}

/// Whoever waits for a picture does not wait for these as well.
fn load() {
    for name in ["avdec_h264", "x264enc", "videoconvert", "videoscale"] {
        if let Some(factory) = gst::ElementFactory::find(name) {
            // What lacks is said when it is needed.
            let _ = factory.load();
        }
    }
}

/// Serves until the node closes the pipe.
pub(crate) fn run(job: &Job) -> Result<(), RenderFailure> {
    job.rung.check()?;
    let (events, queue) = sync_channel(EVENTS_MAX);
    let inputs = events.clone();
    let threads = |error: io::Error| RenderFailure::Pipeline(error.to_string());
    thread::Builder::new()
        .name("inputs".into())
        .spawn(move || inlet::listen(&inputs))
        .map_err(threads)?;
    thread::Builder::new().name("plug-ins".into()).spawn(load).map_err(threads)?;
    let now = Instant::now();
    let mut camera = Camera {
        outlet: FrameOutput::open().map_err(threads)?,
        events,
        clock: gst::SystemClock::obtain(),
        session: 0,
        work: EncodingState::Original,
        reencoder: Reencoder::default(),
        order: job.order,
        sent_ns: 0,
        rung: job.rung,
        until_key: None,
        sets: ParameterSets::default(),
        group: Group::default(),
        state: State::Waiting,
        why: String::new(),
        reported: now,
        bytes: 0,
        source_bps: 0,
    };
    camera.begin(now);
    camera.report(now);
    camera.serve(&queue);
    Ok(())
}

impl Camera {
    fn serve(&mut self, queue: &Receiver<Event>) {
        let mut tick = Instant::now() + TICK_INTERVAL;
        loop {
            let patience = tick.saturating_duration_since(Instant::now());
            match queue.recv_timeout(patience) {
                Ok(Event::Camera { at_ns, bytes, after_loss }) => {
                    self.camera(at_ns, &bytes, after_loss);
                }
                Ok(Event::Made { kind, order, at_ns, bytes, after_loss }) => {
                    if let Some(order) = self.numbered(order, kind, at_ns) {
                        if after_loss {
                            self.outlet.gap();
                        }
                        self.send(kind, order, at_ns, &bytes);
                    }
                }
                Ok(Event::Order(order)) => self.obey(order),
                Ok(Event::Begun(session)) => self.session = session,
                Ok(Event::Lost) => self.lose(),
                Ok(Event::Unable(why)) => self.become_state(State::Broken, why),
                Ok(Event::End) | Err(RecvTimeoutError::Disconnected) => return,
                Err(RecvTimeoutError::Timeout) => {}
            }
            let now = Instant::now();
            if now >= tick {
                tick = now + TICK_INTERVAL;
                self.tick(now);
            }
        }
    }

    /// Under which number that goes on. What an old pipeline still had is not wanted any
    /// more; what this one made before its bit rate changed is followed by the next.
    fn numbered(&mut self, order: u32, kind: FrameKind, at_ns: u64) -> Option<u32> {
        match &self.work {
            EncodingState::Smaller(smaller) if smaller.has_made(order) => Some(smaller.order()),
            EncodingState::Original if self.reencoder.made(order, kind, at_ns, self.sent_ns) => {
                Some(self.order)
            }
            _ => None,
        }
    }

    fn camera(&mut self, at_ns: u64, raw: &[u8], after_loss: bool) {
        if self.session == 0 {
            return;
        }
        self.bytes += raw.len() as u64;
        if after_loss {
            self.group.lose();
        }
        let Some(unit) = self.sets.unit(at_ns, raw) else { return };
        if !self.group.push(&unit) {
            return;
        }
        if self.state != State::Broken {
            self.become_state(State::Playing, String::new());
        }
        self.reencoder.see(Instant::now(), &unit);
        if unit.key && self.until_key.take().is_some() {
            self.work = EncodingState::Original;
        }
        match &mut self.work {
            EncodingState::Original => {
                if self.reencoder.passes(&unit, self.group.units(), &self.events) {
                    self.pass_on(&unit);
                }
            }
            EncodingState::Smaller(smaller) => {
                if let Err(wrong) = smaller.feed(&unit) {
                    self.broke(wrong.message().en);
                }
            }
            EncodingState::Nothing { .. } => {}
        }
    }

    /// As it came.
    fn pass_on(&mut self, unit: &Unit) {
        let kind = if unit.key { FrameKind::Key } else { FrameKind::Delta };
        self.send(kind, self.order, unit.at_ns, &unit.bytes);
    }

    fn send(&mut self, kind: FrameKind, order: u32, at_ns: u64, bytes: &[u8]) {
        let now = self.moment();
        let past_ns = now.at_ns.saturating_sub(at_ns).min(PICTURE_MAX_AGE_NS);
        let taken = FrameTime { at_ns, wall_ms: now.wall_ms.saturating_sub(past_ns / 1_000_000) };
        if self.outlet.picture(kind, order, taken, bytes) {
            self.sent_ns = at_ns;
        } else {
            match &self.work {
                EncodingState::Smaller(smaller) => smaller.ask_key(),
                EncodingState::Original => self.reencoder.need(Instant::now()),
                EncodingState::Nothing { .. } => {}
            }
        }
    }

    fn moment(&self) -> FrameTime {
        let wall = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        FrameTime { at_ns: self.clock.time().nseconds(), wall_ms: wall.as_millis() as u64 }
    }

    fn obey(&mut self, order: Order) {
        match order {
            Order::Key {} => match &self.work {
                EncodingState::Smaller(smaller) => smaller.ask_key(),
                EncodingState::Original => self.reencoder.need(Instant::now()),
                EncodingState::Nothing { .. } => {}
            },
            Order::Rung { order, rung } => {
                if let Err(wrong) = rung.check() {
                    eprintln!("{}", wrong.message().en);
                    return;
                }
                let before = std::mem::replace(&mut self.order, order);
                self.rung = rung;
                if let EncodingState::Smaller(smaller) = &mut self.work
                    && self.until_key.is_none()
                    && smaller.becomes(rung, order)
                {
                    self.outlet.renumber(before, order);
                    return;
                }
                self.begin(Instant::now());
            }
            // The other thread's.
            Order::Begin { .. } | Order::Lost {} => {}
        }
    }

    /// Turns to the rung that is wanted now.
    fn begin(&mut self, now: Instant) {
        self.until_key = None;
        self.reencoder.close();
        if self.rung == (Rung::Original {}) {
            if matches!(self.work, EncodingState::Smaller(_)) && !self.group.units().is_empty() {
                self.until_key = Some(now + KEY_FRAME_TIMEOUT);
            } else {
                self.original();
            }
            return;
        }
        let units = self.group.units();
        match Downscaler::start(self.rung, self.order, units, self.events.clone()) {
            Ok(smaller) => {
                self.work = EncodingState::Smaller(Box::new(smaller));
                if self.state == State::Broken {
                    self.become_state(State::Waiting, String::new());
                }
            }
            Err(wrong) => self.broke(wrong.message().en),
        }
    }

    /// From the last key frame on, all at once where that is not too much.
    fn original(&mut self) {
        self.until_key = None;
        self.work = EncodingState::Original;
        if !self.reencoder.replaces(self.group.units(), &self.events) {
            for unit in self.group.units().to_vec() {
                self.pass_on(&unit);
            }
        }
    }

    fn broke(&mut self, why: String) {
        self.work = EncodingState::Nothing { again: Instant::now() + PIPELINE_RETRY_DELAY };
        self.become_state(State::Broken, why);
    }

    fn tick(&mut self, now: Instant) {
        if self.until_key.is_some_and(|until| now >= until) {
            self.original();
        }
        match &self.work {
            EncodingState::Smaller(smaller) => {
                if let Some(why) = smaller.trouble() {
                    self.broke(why);
                }
            }
            EncodingState::Original => self.reencoder.tick(now, self.group.units(), &self.events),
            EncodingState::Nothing { again } if now >= *again => self.begin(now),
            EncodingState::Nothing { .. } => {}
        }
        if now.duration_since(self.reported) >= REPORT_INTERVAL {
            self.report(now);
        }
    }

    /// The connection is gone; another follows.
    fn lose(&mut self) {
        self.session = 0;
        self.group.lose();
        self.sets = ParameterSets::default();
        self.reencoder.clear();
        if !matches!(self.work, EncodingState::Original) {
            // A decoder would take the next beginning for more of the same.
            self.work = EncodingState::Original;
            self.begin(Instant::now());
        }
        self.become_state(State::Waiting, String::new());
    }

    fn become_state(&mut self, state: State, why: String) {
        if self.state != state || self.why != why {
            (self.state, self.why) = (state, why);
            self.report(Instant::now());
        }
    }

    fn report(&mut self, now: Instant) {
        let ms = now.duration_since(self.reported).as_millis() as u64;
        if ms >= REPORT_INTERVAL.as_millis() as u64 {
            self.source_bps = self.bytes * 8_000 / ms;
            (self.bytes, self.reported) = (0, now);
        }
        let report = Report {
            state: self.state.word(),
            session: self.session,
            reordered: self.reencoder.is_reordered()
                && matches!(self.work, EncodingState::Original),
            why: &self.why,
            source_bps: self.source_bps,
            lost: self.outlet.lost,
        };
        self.outlet.report(self.moment(), &report);
    }
}
