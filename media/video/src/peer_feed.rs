//! One picture on its way to one node: paced, protected, as good as the way there
//! allows, and only as long as the other side goes on asking.

use weir_media_rules::video::{
    Ladder, Rung, Sender, SenderConfig, UNIT_MAX, UnitKind, VideoReport, VideoUnit,
};
use weir_model::id::{NodeId, SiteId};

use super::message::{LEASE_DURATION_MS, SendMode};
use super::outputs::DirectorOutputs;

/// More than any camera sends.
const RATE_MAX_BPS: u64 = 50_000_000;
/// A still is not begun while the one before needs so much longer.
const STILL_BACKLOG_MAX_MS: u64 = 3_000;
/// A still may take so long to send.
const STILL_SEND_DURATION_MAX_MS: u64 = 60_000;
/// A late viewer gets only as much backlog as can be sent in this time, because the receiver gives
/// up a block after 900 ms.
const CATCH_UP_DURATION_MAX_MS: u64 = 500;
/// So a key frame may take no longer either, beside what its block began with: that is
/// more over a dish.
const KEY_FRAME_DURATION_MAX_MS: u64 = 600;
const SATELLITE_KEY_FRAME_DURATION_MAX_MS: u64 = 500;
/// A source may have lowered its rate, but its key frames are seen only while they pass unchanged.
/// So they are tried again, ever more rarely: a try that fails costs a moment of the picture.
const KEY_RETRY_DELAY_MIN_MS: u64 = 30_000;
const KEY_RETRY_DELAY_MAX_MS: u64 = 3_600_000;
/// When they have passed for so long, earlier tries no longer count.
const KEY_PROVEN_DURATION_MS: u64 = 300_000;
/// A stream whose turn has come steps up without delay for so long, while the one before leaves.
const TURN_SETTLING_DURATION_MS: u64 = 3_000;

/// The sources of one meeting take turns at a dish.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DishShare {
    NotNeeded,
    Waiting,
    Since(u64),
}

/// Who asked.
#[derive(Debug, Clone)]
pub(super) struct Asker {
    pub(super) peer: NodeId,
    pub(super) stream: u16,
    /// Whose dish the way there crosses.
    pub(super) dish: Option<SiteId>,
    /// Its own way out is that dish.
    pub(super) behind_satellite: bool,
    /// It takes H.265, B-frames, sound and units in pieces; older nodes do not.
    pub(super) takes_all: bool,
}

#[derive(Debug)]
pub(super) struct PeerFeed {
    pub(super) asker: Asker,
    pub(super) rung: Rung,
    pub(super) began_ms: u64,
    turn: DishShare,
    until_ms: u64,
    rate_bps: u64,
    sender: Sender,
    ladder: Ladder,
    stills: bool,
    /// The longest key frame that the camera itself made since the last try.
    key_bytes: usize,
    key_retry_delay_ms: u64,
    /// When its key frames were last not known to be too long.
    fitted_ms: u64,
    /// When it was last not sent unchanged.
    converted_ms: u64,
    /// The camera makes pictures that the asking node cannot read.
    is_unreadable: bool,
}

/// Not worth turning the encoder for.
fn is_close(now: Rung, wanted: Rung) -> bool {
    match (now, wanted) {
        (Rung::Medium { bps: now }, Rung::Medium { bps }) => near(now, bps, 95),
        (Rung::Small { bps: now }, Rung::Small { bps }) => near(now, bps, 95),
        (Rung::Still { every_ms: now, bytes: had }, Rung::Still { every_ms, bytes }) => {
            near(now, every_ms, 80) && near(had, bytes, 80)
        }
        (now, wanted) => now == wanted,
    }
}

fn near(now: u64, wanted: u64, least: u64) -> bool {
    (now * least..=now * 120).contains(&(wanted * 100))
}

impl PeerFeed {
    pub(super) fn new(now_ms: u64, asker: Asker, rate_bps: u64) -> Self {
        let rate_bps = rate_bps.min(RATE_MAX_BPS);
        let config = config(rate_bps, false, asker.dish.is_some());
        Self {
            sender: Sender::new(asker.stream, config, now_ms),
            asker,
            rung: Rung::Nothing,
            began_ms: now_ms,
            turn: DishShare::NotNeeded,
            until_ms: now_ms + LEASE_DURATION_MS,
            rate_bps,
            ladder: Ladder::default(),
            stills: false,
            key_bytes: 0,
            key_retry_delay_ms: KEY_RETRY_DELAY_MIN_MS,
            fitted_ms: now_ms,
            converted_ms: now_ms,
            is_unreadable: false,
        }
    }

    pub(super) fn renew(&mut self, now_ms: u64) {
        self.until_ms = now_ms + LEASE_DURATION_MS;
    }

    pub(super) fn is_over(&self, now_ms: u64) -> bool {
        now_ms >= self.until_ms
    }

    pub(super) fn set_turn(&mut self, now_ms: u64, has_turn: bool) {
        self.turn = match self.turn {
            _ if !has_turn => DishShare::Waiting,
            DishShare::Since(since_ms) => DishShare::Since(since_ms),
            DishShare::NotNeeded | DishShare::Waiting => DishShare::Since(now_ms),
        };
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.turn == DishShare::Waiting
    }

    /// What is left for the picture after headers and repair.
    pub(super) fn carries_bps(&self) -> u64 {
        if self.is_waiting() { 0 } else { self.sender.carries_bps() }
    }

    pub(super) fn set_rate(&mut self, rate_bps: u64) {
        self.rate_bps = rate_bps.min(RATE_MAX_BPS);
        self.sender.set_rate(self.rate_bps);
    }

    /// The camera's key frames are too long to be sent as they are, or would not come
    /// before they are given up.
    fn is_vast(&self) -> bool {
        let most_ms = if self.asker.dish.is_some() {
            SATELLITE_KEY_FRAME_DURATION_MAX_MS
        } else {
            KEY_FRAME_DURATION_MAX_MS
        };
        // Nine to a byte: headers and repair.
        let bits = u64::try_from(self.key_bytes).unwrap_or(u64::MAX).saturating_mul(9);
        self.key_bytes > UNIT_MAX || bits > self.rate_bps * most_ms / 1_000
    }

    /// Forgets key frames that were too long, when another try is due.
    fn age_key_bytes(&mut self, now_ms: u64) {
        if self.rung != Rung::Passthrough {
            self.converted_ms = now_ms;
        } else if now_ms >= self.converted_ms + KEY_PROVEN_DURATION_MS {
            self.key_retry_delay_ms = KEY_RETRY_DELAY_MIN_MS;
        }
        if self.rung == Rung::Passthrough || !self.is_vast() {
            self.fitted_ms = now_ms;
        } else if now_ms >= self.fitted_ms + self.key_retry_delay_ms {
            self.key_bytes = 0;
            self.key_retry_delay_ms = (self.key_retry_delay_ms * 4).min(KEY_RETRY_DELAY_MAX_MS);
        }
    }

    /// Whether another rung was chosen. `camera_bps`: what the camera sends.
    pub(super) fn choose(&mut self, now_ms: u64, camera_bps: Option<u64>) -> bool {
        self.age_key_bytes(now_ms);
        // Where there is room, nothing is made smaller on suspicion.
        let camera_bps = camera_bps.or(self.asker.dish.is_none().then_some(0));
        let camera_bps =
            if self.is_vast() || self.is_unreadable { Some(u64::MAX) } else { camera_bps };
        if matches!(self.turn, DishShare::Since(ms) if now_ms < ms + TURN_SETTLING_DURATION_MS) {
            self.ladder = Ladder::default();
        }
        let carries_bps = self.carries_bps();
        let rung = self.ladder.choose(now_ms, carries_bps, camera_bps);
        if is_close(self.rung, rung) {
            return false;
        }
        if rung.height() != self.rung.height() {
            self.change(now_ms);
        }
        self.rung = rung;
        true
    }

    fn change(&mut self, now_ms: u64) {
        let far = self.asker.dish.is_some();
        self.sender.change(now_ms, config(self.rate_bps, self.stills, far));
    }

    pub(super) fn unit(&mut self, now_ms: u64, unit: &VideoUnit) {
        if unit.kind == UnitKind::Key && self.rung == Rung::Passthrough {
            self.key_bytes = self.key_bytes.max(unit.bytes.len());
        }
        let is_plain = unit.is_for_every_node() && unit.bytes.len() <= self.sender.piece_max();
        if !self.asker.takes_all && !is_plain {
            if unit.kind != UnitKind::Sound {
                self.is_unreadable = true;
                self.change(now_ms);
            }
            return;
        }
        let still = unit.kind == UnitKind::Still;
        if still != self.stills && matches!(unit.kind, UnitKind::Key | UnitKind::Still) {
            self.stills = still;
            self.change(now_ms);
        }
        // The one under way is finished: a newer one would be as late.
        if !still || self.sender.waiting_ms() <= STILL_BACKLOG_MAX_MS {
            self.sender.unit(now_ms, unit);
        }
    }

    /// For who comes late: what was sent since the last key frame, if that is not
    /// too much.
    pub(super) fn catch_up(&mut self, now_ms: u64, past: &[impl AsRef<VideoUnit>]) {
        let bytes: usize = past.iter().map(|unit| unit.as_ref().bytes.len()).sum();
        let bits = u64::try_from(bytes * 8).unwrap_or(u64::MAX);
        if bits <= self.rate_bps * CATCH_UP_DURATION_MAX_MS / 1_000 {
            past.iter().for_each(|unit| self.unit(now_ms, unit.as_ref()));
        }
    }

    pub(super) fn handle_report(&mut self, report: &VideoReport) {
        self.sender.handle_report(report);
    }

    /// Stills come anyway.
    pub(super) fn needs_key(&self) -> bool {
        !self.stills && !matches!(self.rung, Rung::Still { .. }) && self.sender.needs_key()
    }

    pub(super) fn flow(&mut self, now_ms: u64, out: &mut DirectorOutputs) {
        let due = self.sender.poll(now_ms);
        due.into_iter().for_each(|datagram| out.send(self.asker.peer, datagram));
    }

    pub(super) fn sends(&self) -> SendMode {
        match self.rung {
            Rung::Passthrough | Rung::Medium { .. } | Rung::Small { .. } => SendMode::Moving,
            Rung::Still { every_ms, .. } => SendMode::Still { every_ms },
            Rung::Nothing => SendMode::NoRoom,
        }
    }
}

fn config(rate_bps: u64, stills: bool, far: bool) -> SenderConfig {
    match (stills, far) {
        (true, _) => SenderConfig::stills(rate_bps, STILL_SEND_DURATION_MAX_MS),
        (false, true) => SenderConfig::at(rate_bps),
        (false, false) => SenderConfig::near(rate_bps),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_camera_whose_key_frames_no_block_holds_is_made_smaller() {
        let asker = Asker {
            peer: NodeId(2),
            stream: 1,
            dish: None,
            behind_satellite: false,
            takes_all: true,
        };
        let mut outlet = PeerFeed::new(0, asker, 10_000_000);
        assert!(outlet.choose(0, Some(0)));
        assert_eq!(outlet.rung, Rung::Passthrough);
        let vast = VideoUnit::picture(UnitKind::Key, 40, vec![1; UNIT_MAX + 1]);
        outlet.unit(40, &vast);
        assert!(outlet.choose(1_000, Some(0)));
        assert!(matches!(outlet.rung, Rung::Medium { .. }), "{:?}", outlet.rung);
    }

    #[test]
    fn key_frames_that_were_too_long_are_tried_again_ever_more_rarely() {
        // The seconds of an hour in which it passes unchanged.
        let unchanged = |later_key_bytes: usize| {
            let asker = Asker {
                peer: NodeId(2),
                stream: 1,
                dish: None,
                behind_satellite: false,
                takes_all: true,
            };
            let (mut outlet, mut seconds) = (PeerFeed::new(0, asker, 400_000), Vec::new());
            for second in 0..3_600_u64 {
                outlet.choose(second * 1_000, Some(0));
                if outlet.rung == Rung::Passthrough {
                    let bytes = vec![1; if second == 0 { 40_000 } else { later_key_bytes }];
                    outlet.unit(second * 1_000, &VideoUnit::picture(UnitKind::Key, 0, bytes));
                    seconds.push(second);
                }
            }
            seconds
        };
        assert!(unchanged(100).into_iter().eq([0].into_iter().chain(41..3_600)));
        assert_eq!(unchanged(40_000), [0, 41, 172, 663, 2_594]);
    }

    #[test]
    fn an_older_node_gets_h264_and_no_sound() {
        use weir_media_rules::video::UnitCodec::{Alaw, H264, H265};
        let unit = |kind, codec, length| VideoUnit {
            codec,
            ..VideoUnit::picture(kind, 0, vec![1; length])
        };
        let key = |codec, length| unit(UnitKind::Key, codec, length);
        for (key, takes_all) in [
            (key(H265, 900), false),
            (key(H264, 400_001), false),
            (VideoUnit { is_reordered: true, ..key(H264, 900) }, false),
            (key(H265, 400_001), true),
        ] {
            let asker = Asker {
                peer: NodeId(2),
                stream: 1,
                dish: None,
                behind_satellite: false,
                takes_all,
            };
            let mut outlet = PeerFeed::new(0, asker, 40_000_000);
            outlet.choose(0, Some(0));
            outlet.unit(0, &key);
            outlet.unit(0, &unit(UnitKind::Sound, Alaw, 160));
            assert_eq!(outlet.sender.counters().units, if takes_all { 2 } else { 0 });
            outlet.choose(1_000, Some(0));
            assert_eq!(outlet.rung == Rung::Passthrough, takes_all, "{:?}", outlet.rung);
        }
    }

    /// It would be given up on the other side before all of it is there, and so would each
    /// that follows.
    #[test]
    fn a_camera_whose_key_frames_take_too_long_is_made_smaller() {
        let asker = Asker {
            peer: NodeId(2),
            stream: 1,
            dish: None,
            behind_satellite: false,
            takes_all: true,
        };
        let mut outlet = PeerFeed::new(0, asker, 40_000_000);
        assert!(outlet.choose(0, Some(0)));
        let key = VideoUnit::picture(UnitKind::Key, 40, vec![1; 300_000]);
        outlet.unit(40, &key);
        assert!(!outlet.choose(1_000, Some(0)), "alone it has all of the way");
        // Nine more of the site's cameras are watched.
        outlet.set_rate(4_000_000);
        assert!(outlet.choose(2_000, Some(0)));
        assert!(matches!(outlet.rung, Rung::Medium { .. }), "{:?}", outlet.rung);
    }
}
