//! What one picture shows: its RTP clock, and the newest key frame with all that
//! followed it, for whoever comes late. Knows neither sockets nor viewers; time is
//! an argument. It keeps no more than a few megabytes, and forgets rather than
//! hands out what cannot be decoded.

use std::sync::Arc;
use std::time::{Duration, Instant};

use weir_media_rules::camera::{SoundClock, sound_samples};
use weir_media_rules::video::UnitCodec;

use super::pack::PackedFrame;

/// Ticks of video's RTP clock in a millisecond (RFC 6184 §8.1: 90 kHz).
pub(super) const TICKS_PER_MS: u32 = 90;
/// A step of a source's clock beyond this, or so far ahead of what passed here,
/// is another clock's: a browser would wait for the time that it skips.
const STEP_MAX_MS: u64 = 60_000;
const AHEAD_MAX_MS: u64 = 500;
/// Frames that were held up for longer than this do not get their time back.
const LAG_MAX_MS: u64 = 5_000;
/// What is kept for late viewers.
const KEPT_BYTES: usize = 8_000_000;
const FRAMES_MAX: usize = 300;
/// Key frames are asked for no more often.
pub(super) const KEY_FRAME_REQUEST_INTERVAL: Duration = Duration::from_secs(1);

/// Turns a source's clock into one that only goes forward, whoever the source is.
#[derive(Debug)]
struct ForwardClock {
    ticks: u32,
    last: Option<(u32, Instant)>,
    /// How far the source is behind the time that passed here.
    lag_ms: u64,
}

impl ForwardClock {
    fn ticks(&mut self, now: Instant, at_ms: u32) -> u32 {
        if let Some((last_ms, last)) = self.last.replace((at_ms, now)) {
            let passed = now.saturating_duration_since(last).as_millis();
            let passed_ms = u64::try_from(passed).unwrap_or(u64::MAX);
            let mut step_ms = self.step_ms(at_ms.wrapping_sub(last_ms), passed_ms);
            if self.lag_ms > LAG_MAX_MS {
                step_ms = step_ms.saturating_add(std::mem::take(&mut self.lag_ms));
            }
            // A clock that is a little slow is no lag.
            self.lag_ms -= self.lag_ms.min(passed_ms / 100);
            let ticks = step_ms.wrapping_mul(u64::from(TICKS_PER_MS)) & u64::from(u32::MAX);
            self.ticks = self.ticks.wrapping_add(u32::try_from(ticks).unwrap_or(0));
        }
        self.ticks
    }

    fn step_ms(&mut self, source_ms: u32, passed_ms: u64) -> u64 {
        let source_ms = u64::from(source_ms);
        self.lag_ms = self.lag_ms.saturating_add(passed_ms);
        let likely =
            source_ms <= STEP_MAX_MS && source_ms <= self.lag_ms.saturating_add(AHEAD_MAX_MS);
        let step_ms = if source_ms > 0 && likely { source_ms } else { passed_ms.max(1) };
        self.lag_ms = self.lag_ms.saturating_sub(step_ms);
        step_ms
    }
}

/// How far a late viewer has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CatchUpPosition {
    /// Which key frame this follows.
    key: u64,
    frame: usize,
    payload: usize,
    /// What the frame began with.
    ticks: u32,
}

/// What comes next for a late viewer.
#[derive(Debug)]
pub(crate) enum NextPacket<'a> {
    Payload {
        payload: &'a Arc<[u8]>,
        ticks: u32,
        marker: bool,
        then: CatchUpPosition,
    },
    /// It sees what all see.
    Caught,
    /// What it was being shown is not kept any more.
    Gone,
}

/// The newest key frame and all frames since, for viewers who join late.
#[derive(Debug)]
pub(crate) struct PictureBuffer {
    clock: ForwardClock,
    sound: SoundClock,
    /// The source's time of the last sound, and how long there has been sound.
    sound_ms: Option<(u32, u64)>,
    /// Begins with a key frame, or is empty.
    frames: Vec<Arc<PackedFrame>>,
    frame_bytes: usize,
    keys: u64,
    newest_ticks: u32,
    wants_key: bool,
    key_requested_at: Option<Instant>,
}

impl PictureBuffer {
    /// `first_ticks` should be random (RFC 3550 §5.1).
    pub(crate) fn new(first_ticks: u32) -> Self {
        Self {
            clock: ForwardClock { ticks: first_ticks, last: None, lag_ms: 0 },
            sound: SoundClock::default(),
            sound_ms: None,
            frames: Vec::new(),
            frame_bytes: 0,
            keys: 0,
            newest_ticks: first_ticks,
            wants_key: false,
            key_requested_at: None,
        }
    }

    /// The RTP time of `frame`, which is kept as far as that makes sense.
    pub(crate) fn show(&mut self, now: Instant, frame: &Arc<PackedFrame>) -> u32 {
        self.newest_ticks = self.clock.ticks(now, frame.at_ms);
        if frame.key {
            self.forget();
            self.keys += 1;
            self.wants_key = false;
        } else if self.frames.is_empty() {
            return self.newest_ticks;
        }
        let bytes = self.frame_bytes + frame.bytes;
        if bytes > KEPT_BYTES || self.frames.len() >= FRAMES_MAX {
            self.forget();
        } else {
            self.frame_bytes = bytes;
            self.frames.push(frame.clone());
        }
        self.newest_ticks
    }

    /// The RTP time of a packet of sound; `None`: it is left out.
    pub(crate) fn hear(&mut self, frame: &PackedFrame) -> Option<u32> {
        let samples = sound_samples(frame.codec, frame.payloads.first()?)?;
        let (last_ms, total_ms) = self.sound_ms.unwrap_or((frame.at_ms, 0));
        let step_ms = u64::from(frame.at_ms.wrapping_sub(last_ms));
        let total_ms = total_ms + if step_ms <= STEP_MAX_MS { step_ms } else { 0 };
        self.sound_ms = Some((frame.at_ms, total_ms));
        let start = self.sound.place(total_ms, samples)?.end - u64::from(samples);
        // G.711 counts at 8 kHz.
        Some((if frame.codec == UnitCodec::Opus { start } else { start / 6 }) as u32)
    }

    /// The newest key frame and all frames since, or nothing.
    pub(crate) fn kept(&self) -> &[Arc<PackedFrame>] {
        &self.frames
    }

    /// The codec of what is kept.
    pub(crate) fn codec(&self) -> Option<UnitCodec> {
        self.frames.first().map(|frame| frame.codec)
    }

    /// Something is missing: nothing that comes before the next key frame is good.
    pub(crate) fn forget(&mut self) {
        self.frames.clear();
        self.frame_bytes = 0;
    }

    /// Where a viewer begins; `None`: with the next key frame.
    pub(crate) fn begin(&self) -> Option<CatchUpPosition> {
        let position =
            CatchUpPosition { key: self.keys, frame: 0, payload: 0, ticks: self.newest_ticks };
        (!self.frames.is_empty()).then_some(position)
    }

    pub(crate) fn next(&self, position: CatchUpPosition) -> NextPacket<'_> {
        if position.key != self.keys || self.frames.is_empty() {
            return NextPacket::Gone;
        }
        let Some(frame) = self.frames.get(position.frame) else { return NextPacket::Caught };
        let Some(payload) = frame.payloads.get(position.payload) else { return NextPacket::Gone };
        // A browser plays at the pace of these times: with the true ones it would
        // stay as far behind as the key frame was old when it came.
        let behind = u32::try_from(self.frames.len() - 1 - position.frame).unwrap_or(u32::MAX);
        let begins = self.newest_ticks.wrapping_sub(behind.wrapping_mul(TICKS_PER_MS));
        // Newer frames come meanwhile, and to a browser another time is another frame.
        let ticks = if position.payload == 0 { begins } else { position.ticks };
        let marker = position.payload + 1 == frame.payloads.len();
        let then = if marker {
            CatchUpPosition { frame: position.frame + 1, payload: 0, ..position }
        } else {
            CatchUpPosition { payload: position.payload + 1, ticks, ..position }
        };
        NextPacket::Payload { payload, ticks, marker, then }
    }

    pub(crate) fn want_key(&mut self) {
        self.wants_key = true;
    }

    /// Whether its source should be asked for a key frame, now.
    pub(crate) fn ask(&mut self, now: Instant) -> bool {
        let lately =
            |asked: Instant| now.saturating_duration_since(asked) < KEY_FRAME_REQUEST_INTERVAL;
        if !self.wants_key || self.key_requested_at.is_some_and(lately) {
            return false;
        }
        self.key_requested_at = Some(now);
        self.wants_key = false;
        true
    }

    /// When a wish that was put off is due.
    pub(crate) fn asks_at(&self) -> Option<Instant> {
        self.key_requested_at
            .filter(|_| self.wants_key)
            .map(|asked| asked + KEY_FRAME_REQUEST_INTERVAL)
    }
}
