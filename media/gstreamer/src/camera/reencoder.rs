//! Encodes a camera's own picture again where browsers cannot show it as it is. Some cameras send
//! a key frame only every 20 s: a new viewer gets an encoded copy until the next one. Others send
//! B-frames, which WebRTC does not support: they are encoded again for as long as they come. The
//! picture is never enlarged, and a camera with suitable settings costs nothing.

use std::sync::mpsc::SyncSender;
use std::time::{Duration, Instant};

use super::downscaler::Downscaler;
use super::event::Event;
use super::order::Rung;
use super::outlet::FrameKind;
use super::units::Unit;
use crate::failure::RenderFailure;

/// Less than this is waited for the camera's own key frame; one that makes them so often is
/// always waited for.
const KEY_FRAME_WAIT_MAX: Duration = Duration::from_millis(600);
const FREQUENT_KEY_FRAME_INTERVAL: Duration = Duration::from_secs(2);
/// A camera that sent no B-frame for so long was set right.
const B_FRAME_MEMORY_DURATION: Duration = Duration::from_secs(60);
/// More pictures than that are not sent at once to whoever turns to the camera's own.
const BURST_UNITS_MAX: usize = 75;
/// What is made: as good as one processor can at any time.
const HEIGHT_PIXELS: u16 = 720;
const FPS: u8 = 30;
const RATE_KBIT_PER_S: u32 = 2_500;
/// Its pictures carry numbers that no order has.
const FIRST_UNIT_NUMBER: u32 = 1 << 31;

struct ReencoderRun {
    smaller: Downscaler,
    /// Its first picture has been made: the camera's own are not sent any more.
    made: bool,
    /// Its pictures are sent.
    shown: bool,
}

/// Re-encodes a camera's video while browsers cannot show the original.
#[derive(Default)]
pub(super) struct Reencoder {
    running: Option<ReencoderRun>,
    number: u32,
    /// When a B-frame came last.
    reordered: Option<Instant>,
    /// The camera's last key frame, and the time between the last two.
    key: Option<Instant>,
    apart: Option<Duration>,
    /// Since when somebody needs one.
    needed: Option<Instant>,
}

impl Reencoder {
    /// What comes next follows nothing.
    pub(super) fn clear(&mut self) {
        *self = Self { number: self.number, ..Self::default() };
    }

    /// Another rung is shown.
    pub(super) fn close(&mut self) {
        (self.running, self.needed) = (None, None);
    }

    pub(super) fn is_reordered(&self) -> bool {
        self.reordered.is_some()
    }

    /// A picture came from the camera, whatever is made of it.
    pub(super) fn see(&mut self, now: Instant, unit: &Unit) {
        if unit.reordered {
            self.reordered = Some(now);
        }
        if unit.key {
            self.apart = self.key.replace(now).map(|last| now.duration_since(last));
            self.needed = None;
            let old = |last: &Instant| now.duration_since(*last) > B_FRAME_MEMORY_DURATION;
            self.reordered = self.reordered.filter(|last| !old(last));
        }
    }

    /// Whether it is sent as it came.
    pub(super) fn passes(
        &mut self,
        unit: &Unit,
        group: &[Unit],
        events: &SyncSender<Event>,
    ) -> bool {
        match &mut self.running {
            // The camera's own key frame is the other bank.
            Some(_) if unit.key && self.reordered.is_none() => self.running = None,
            Some(running) => {
                if let Err(wrong) = running.smaller.feed(unit) {
                    eprintln!("{}", wrong.message().en);
                    self.running = None;
                }
            }
            None if self.reordered.is_some() => self.build(group, events),
            None => {}
        }
        let made = self.running.as_ref().is_some_and(|running| running.made);
        !(made || self.running.is_some() && self.reordered.is_some())
    }

    /// Instead of all that followed the last key frame, for who turns to this rung.
    pub(super) fn replaces(&mut self, group: &[Unit], events: &SyncSender<Event>) -> bool {
        if group.len() > BURST_UNITS_MAX || self.reordered.is_some() {
            self.build(group, events);
        }
        self.running.is_some()
    }

    fn build(&mut self, group: &[Unit], events: &SyncSender<Event>) {
        if group.is_empty() {
            return;
        }
        self.number = (self.number + 1) % FIRST_UNIT_NUMBER;
        let rung = Rung::Video { height: HEIGHT_PIXELS, kbit_s: RATE_KBIT_PER_S, fps: FPS };
        let started =
            Downscaler::start(rung, FIRST_UNIT_NUMBER + self.number, group, events.clone());
        let said = |wrong: RenderFailure| eprintln!("{}", wrong.message().en);
        self.running = started.map_err(said).ok().map(|smaller| ReencoderRun {
            smaller,
            made: false,
            shown: false,
        });
    }

    /// Somebody needs a key frame.
    pub(super) fn need(&mut self, now: Instant) {
        match &self.running {
            Some(running) => running.smaller.ask_key(),
            None => self.needed = self.needed.or(Some(now)),
        }
    }

    /// Whether one was needed and the camera's own is too far away.
    pub(super) fn tick(&mut self, now: Instant, group: &[Unit], events: &SyncSender<Event>) {
        if let Some(why) = self.running.as_ref().and_then(|running| running.smaller.trouble()) {
            eprintln!("{why}");
            self.running = None;
        }
        let Some(since) = self.needed else { return };
        let next = self.key.zip(self.apart).map(|(last, apart)| last + apart);
        let often = self.apart.is_some_and(|apart| apart <= FREQUENT_KEY_FRAME_INTERVAL);
        // One that is overdue does not come so often.
        let far = next.is_some_and(|next| {
            next + KEY_FRAME_WAIT_MAX < now || !often && next > now + KEY_FRAME_WAIT_MAX
        });
        if far
            || now.duration_since(since)
                >= if often { FREQUENT_KEY_FRAME_INTERVAL } else { KEY_FRAME_WAIT_MAX }
        {
            self.needed = None;
            self.build(group, events);
        }
    }

    /// Whether this was made here, and follows the picture that was sent last: the camera's own
    /// went on while the first was encoded.
    pub(super) fn made(&mut self, number: u32, kind: FrameKind, at_ns: u64, sent_ns: u64) -> bool {
        let running = self.running.as_mut().filter(|one| one.smaller.order() == number);
        let Some(running) = running else { return false };
        running.made = true;
        if !running.shown && kind == FrameKind::Key {
            running.shown = at_ns > sent_ns;
            if !running.shown {
                running.smaller.ask_key();
            }
        }
        running.shown
    }
}
