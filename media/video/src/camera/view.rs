//! The task of one view: hands a source's units on as they are, or through a converter where a
//! smaller picture is wanted or a newcomer would wait long for a key frame.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, OwnedSemaphorePermit, watch};
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;
use weir_media_rules::camera::nal::KeyStart;
use weir_media_rules::camera::pipe::{ConversionTarget, ConvertOrder};
use weir_media_rules::video::{UnitCodec, UnitKind};

use super::converter::Converter;
use super::key_frames::KeyFrameWatch;
use super::rung::CameraRung;
use super::sound_share::SoundShare;
use super::source::now_ns;
use super::sources::{OpenSource, Sources};
use super::stage::{CameraStage, PictureGroup, Unit};
use super::state::{CameraState, Status};

/// Before a converter is started again that has failed.
const CONVERTER_RETRY_DELAY: Duration = Duration::from_secs(1);
const REVIEW_INTERVAL: Duration = Duration::from_millis(200);
/// More pictures than that are not sent at once to a view that begins.
const BURST_UNITS_MAX: usize = 75;
/// What stands in for the original: as good as one processor can make at any time.
const STAND_IN: ConversionTarget = ConversionTarget::Video { height: 720, kbit_s: 2_500, fps: 30 };

/// A rung that is wanted, and the number that its units carry.
#[derive(Debug, Clone, Copy)]
pub(super) struct RungRequest {
    pub(super) order: u32,
    pub(super) rung: CameraRung,
}

/// What a view's handles and its task share.
#[derive(Debug)]
pub(super) struct ViewShared {
    pub(super) stage: CameraStage,
    pub(super) status: watch::Sender<Status>,
    pub(super) request: watch::Sender<RungRequest>,
    pub(super) key: Notify,
}

/// How far a stand-in for the original has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum StandIn {
    Starting,
    /// The original has stopped, and a key frame newer than its last unit is awaited.
    Made,
    Shown,
}

pub(super) struct ViewTask {
    sources: Arc<Sources>,
    open: Arc<OpenSource>,
    shared: Arc<ViewShared>,
    request: RungRequest,
    sound: SoundShare,
    /// What the sound leaves of the rung that is wanted.
    picture_rung: CameraRung,
    group: PictureGroup,
    key_frames: KeyFrameWatch,
    converter: Option<Converter>,
    stand_in: StandIn,
    /// A stand-in counts against the node's budget for transcodes.
    place: Option<OwnedSemaphorePermit>,
    /// Why the converter has failed, and when another may be started.
    failure: Option<(String, Instant)>,
    /// When the picture was taken that was handed on last.
    sent_ns: u64,
}

impl ViewTask {
    pub(super) fn new(
        sources: Arc<Sources>,
        open: Arc<OpenSource>,
        shared: Arc<ViewShared>,
    ) -> Self {
        let request = *shared.request.borrow();
        let (group, key_frames, converter, failure) = Default::default();
        let (stand_in, sent_ns) = (StandIn::Starting, 0);
        Self {
            sources,
            open,
            shared,
            request,
            sound: SoundShare::default(),
            picture_rung: request.rung,
            group,
            key_frames,
            converter,
            stand_in,
            place: None,
            failure,
            sent_ns,
        }
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        let shared = self.shared.clone();
        let mut units = self.open.source.stage.subscribe();
        let mut status = self.open.source.status.subscribe();
        let mut requests = shared.request.subscribe();
        self.request = *requests.borrow_and_update();
        for unit in units.take_past() {
            self.key_frames.see(&unit);
            self.group.push(&unit);
        }
        self.share_rate();
        self.begin();
        let mut reviews = interval(REVIEW_INTERVAL);
        reviews.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                Some(unit) = units.next() => self.take(&unit),
                made = Converter::next(self.converter.as_mut()) => match made {
                    Ok(unit) => self.made(&unit),
                    Err(why) => self.fail(why),
                },
                Ok(()) = requests.changed() => self.turn(*requests.borrow_and_update()),
                () = shared.key.notified() => self.ask_for_key(),
                Ok(()) = status.changed() => self.report(),
                _ = reviews.tick() => self.review(),
                () = stop.cancelled() => break,
            }
        }
        shared.stage.end();
    }

    fn is_original(&self) -> bool {
        self.request.rung == CameraRung::ORIGINAL
    }

    fn turn(&mut self, request: RungRequest) {
        self.request = request;
        if !self.share_rate() {
            self.begin();
        }
    }

    /// Divides the rung between sound and picture. Returns whether a converter goes on with that.
    fn share_rate(&mut self) -> bool {
        let left = self.sound.divide(self.request.rung, now_ns());
        let before = std::mem::replace(&mut self.picture_rung, left);
        let (Some(converter), Some(kbit_s)) = (&self.converter, left.bit_rate_after(before)) else {
            return false;
        };
        if left != before {
            converter.order(ConvertOrder::BitRate { kbit_s });
        }
        true
    }

    /// Begins the rung that is wanted now, from the last key frame.
    fn begin(&mut self) {
        if let Some(target) = self.picture_rung.target() {
            self.place = None;
            return self.convert(target);
        }
        self.pass_original();
        if self.group.units().len() <= BURST_UNITS_MAX || !self.begin_stand_in() {
            let past = self.group.units().to_vec();
            past.iter().for_each(|unit| self.hand_on(unit));
        }
    }

    fn pass_original(&mut self) {
        (self.converter, self.place, self.failure) = (None, None, None);
        self.stand_in = StandIn::Starting;
    }

    /// Returns whether one has begun. Only H.264 with IDR pictures and without B-frames gets one,
    /// so that no viewer's way of watching changes.
    fn begin_stand_in(&mut self) -> bool {
        let (first, last) = (self.group.units().first(), self.group.units().last());
        if last.is_some_and(|unit| unit.codec == UnitCodec::H264 && !unit.is_reordered)
            && first.is_some_and(|key| KeyStart::of(key.codec, &key.bytes) == KeyStart::Clean)
            && let Some(place) = self.sources.transcode_place()
        {
            self.convert(STAND_IN);
            self.place = self.converter.is_some().then_some(place);
        }
        self.converter.is_some()
    }

    fn convert(&mut self, target: ConversionTarget) {
        if self.failure.as_ref().is_some_and(|(_, again)| Instant::now() < *again) {
            return;
        }
        let started = self.converter.take().map_or_else(|| Converter::start(&self.sources), Ok);
        let mut converter = match started {
            Ok(converter) => converter,
            Err(why) => return self.fail(why),
        };
        let past = self.group.units();
        converter.begin(target, past.len(), past.last().map_or(0, |unit| unit.taken_ns));
        past.iter().for_each(|unit| feed(&converter, unit));
        if past.is_empty() {
            self.open.source.key.notify_one();
        }
        (self.converter, self.stand_in) = (Some(converter), StandIn::Starting);
    }

    fn fail(&mut self, why: String) {
        if self.failure.is_none() {
            tracing::warn!(why, "a camera's converter has failed / 摄像机转码进程出错");
        }
        (self.converter, self.place) = (None, None);
        self.failure = Some((why, Instant::now() + CONVERTER_RETRY_DELAY));
    }

    fn take(&mut self, unit: &Arc<Unit>) {
        if unit.kind == UnitKind::Sound {
            if self.sound.see(unit.taken_ns, unit.bytes.len()) || self.is_original() {
                self.hand_on(unit);
            }
            return;
        }
        self.group.push(unit);
        self.key_frames.see(unit);
        let may_pass = self.is_original();
        if may_pass && unit.kind == UnitKind::Key {
            self.pass_original();
        }
        match &self.converter {
            Some(converter) => feed(converter, unit),
            None if !may_pass => self.begin(),
            None => {}
        }
        if may_pass && self.stand_in == StandIn::Starting {
            self.hand_on(unit);
        }
    }

    fn made(&mut self, unit: &Unit) {
        self.failure = None;
        if self.is_original() && self.stand_in != StandIn::Shown {
            // The original went on while this was encoded, and no picture may go back in time.
            let is_key = unit.kind == UnitKind::Key;
            if !is_key || unit.taken_ns <= self.sent_ns {
                self.stand_in = StandIn::Made;
                return self.converter.iter().filter(|_| is_key).for_each(ask_for_key);
            }
            self.stand_in = StandIn::Shown;
        }
        self.hand_on(unit);
    }

    fn hand_on(&mut self, unit: &Unit) {
        if unit.kind != UnitKind::Sound {
            self.sent_ns = unit.taken_ns;
        }
        let RungRequest { order, rung } = self.request;
        self.shared.stage.publish(Unit { rung, order, ..unit.clone() });
    }

    fn ask_for_key(&mut self) {
        match &self.converter {
            Some(converter) => ask_for_key(converter),
            None => self.key_frames.need(now_ns()),
        }
        if self.is_original() {
            self.open.source.key.notify_one();
        }
    }

    fn review(&mut self) {
        let is_overdue = self.key_frames.is_overdue(now_ns());
        if is_overdue && self.is_original() && self.converter.is_none() {
            self.begin_stand_in();
        }
        self.share_rate();
        self.report();
    }

    fn report(&mut self) {
        let mut status = self.open.source.status.borrow().clone();
        if status.state != CameraState::Playing {
            // What comes next does not follow what was.
            (self.group, self.key_frames) = Default::default();
            self.shared.stage.cut();
            if self.is_original() {
                self.pass_original();
            }
        }
        let is_reordered = self.group.units().last().is_some_and(|unit| unit.is_reordered);
        status.is_reordered = is_reordered && self.is_original();
        let failure = self.failure.as_ref().filter(|_| !self.is_original());
        if let (CameraState::Playing, Some((why, _))) = (status.state, failure) {
            (status.state, status.why) = (CameraState::Broken, why.clone());
        }
        self.shared.status.send_if_modified(|shown| std::mem::replace(shown, status) != *shown);
    }
}

fn feed(converter: &Converter, unit: &Unit) {
    converter.feed(unit.kind, unit.codec, unit.taken_ns, &unit.bytes);
}

fn ask_for_key(converter: &Converter) {
    converter.order(ConvertOrder::Key);
}
