//! A slot that changes its picture, in simulated time.

use super::pack::Packer;
use super::slot::{KEY_FRAME_TIMEOUT, LOOK_DELAY, Slot};
use super::stage::PictureBuffer;
use super::*;

/// A slot, and the picture that it is to show.
struct Desk {
    began: Instant,
    now: Instant,
    slot: Slot,
    picture: PictureBuffer,
    kbit_s: Option<u32>,
}

impl Desk {
    fn new() -> Self {
        let now = Instant::now();
        let slot = Slot::new(vec![UnitCodec::Vp8], u32::MAX - 100_000, now);
        Self { began: now, now, slot, picture: PictureBuffer::new(7), kbit_s: None }
    }

    /// To a picture whose key frame was followed by so many frames.
    fn switch(&mut self, deltas: u32, seed: u8) {
        self.slot.clear();
        self.picture = PictureBuffer::new(u32::from(seed) << 24);
        self.push(&vp8(UnitKind::Key, 0, 3_000, seed));
        (1..=deltas).for_each(|at| self.push(&vp8(UnitKind::Delta, at * 66, 500, seed)));
        self.slot.wait(self.now);
    }

    fn push(&mut self, unit: &VideoUnit) {
        let frame = Arc::new(Packer::default().pack(unit).unwrap());
        let ticks = self.picture.show(self.now, &frame);
        self.slot.show(self.now, &frame, ticks);
    }

    fn pass(&mut self, time: Duration) {
        self.now += time;
        self.slot.look(self.now, &mut self.picture, self.kbit_s);
    }

    /// The frames that leave: whose they are, and their times in milliseconds since the start.
    fn sent(&mut self) -> Vec<(u8, i64)> {
        let ends = std::iter::from_fn(|| self.slot.next_packet()).filter(|packet| packet.marker);
        let ms = |ticks: u32| i64::from(ticks.wrapping_sub(u32::MAX - 100_000) / 90) - 1_000;
        ends.map(|packet| (packet.payload[1], ms(packet.ticks))).collect()
    }

    fn present_ms(&self) -> i64 {
        i64::try_from((self.now - self.began).as_millis()).unwrap()
    }
}

#[test]
fn a_short_past_is_sent_at_once_and_ends_in_the_present() {
    let mut desk = Desk::new();
    desk.switch(3, 1);
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent(), [(1, 17), (1, 18), (1, 19), (1, 20)]);
    assert!(!desk.picture.ask(desk.now), "its source is not troubled");
    // From here on the source's own intervals hold, whatever the way here does to them.
    for (late_ms, at_ms) in [(66, 264), (80, 330), (52, 396)] {
        desk.pass(Duration::from_millis(late_ms));
        desk.push(&vp8(UnitKind::Delta, at_ms, 500, 1));
    }
    assert_eq!(desk.sent(), [(1, 86), (1, 152), (1, 218)]);
}

#[test]
fn a_long_past_is_not_sent_when_the_source_gives_a_key_frame() {
    let mut desk = Desk::new();
    desk.switch(200, 1);
    desk.pass(LOOK_DELAY);
    assert!(desk.picture.ask(desk.now));
    desk.push(&vp8(UnitKind::Delta, 20_000, 500, 1));
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent(), []);
    desk.push(&vp8(UnitKind::Key, 20_066, 3_000, 2));
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent(), [(2, 60)]);
}

#[test]
fn a_camera_that_gives_no_key_frame_is_shown_from_its_past_unless_the_way_is_narrow() {
    for (kbit_s, frames) in [(None, 201), (Some(200), 0)] {
        let mut desk = Desk { kbit_s, ..Desk::new() };
        desk.switch(200, 1);
        desk.pass(LOOK_DELAY);
        assert_eq!(desk.slot.looks_at(), Some(desk.began + KEY_FRAME_TIMEOUT));
        desk.pass(KEY_FRAME_TIMEOUT);
        assert_eq!((desk.sent().len(), desk.slot.looks_at()), (frames, None));
    }
}

#[test]
fn the_past_of_a_picture_that_was_just_opened_is_judged_as_a_whole() {
    let mut desk = Desk::new();
    desk.slot.wait(desk.now);
    desk.pass(LOOK_DELAY);
    desk.push(&vp8(UnitKind::Key, 0, 3_000, 1));
    for at in 1..200 {
        desk.pass(Duration::from_micros(50));
        desk.push(&vp8(UnitKind::Delta, at * 66, 500, 1));
    }
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent(), []);
}

#[test]
fn a_frame_that_is_half_sent_is_finished_and_no_other_of_the_old_picture() {
    let mut desk = Desk::new();
    desk.switch(5, 1);
    desk.pass(LOOK_DELAY);
    assert!(!desk.slot.next_packet().unwrap().marker);
    desk.switch(1, 2);
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent().iter().map(|(whose, _)| *whose).collect::<Vec<_>>(), [1, 2, 2]);
}

#[test]
fn times_go_forward_and_never_far_ahead_whatever_is_shown() {
    let (mut desk, mut last_ms) = (Desk::new(), i64::MIN);
    for seed in 1..40 {
        desk.switch(u32::from(seed % 7), seed);
        desk.pass(LOOK_DELAY);
        // Frames of two seconds come at once.
        (10..40).for_each(|at| desk.push(&vp8(UnitKind::Delta, at * 66, 500, seed)));
        for (_, at_ms) in desk.sent() {
            assert!(last_ms < at_ms && at_ms < desk.present_ms() + 100, "{last_ms} {at_ms}");
            last_ms = at_ms;
        }
        desk.pass(Duration::from_millis(100 * u64::from(seed)));
    }
    assert!(last_ms > 60_000);
}

#[test]
fn a_codec_that_the_browser_lacks_is_neither_sent_nor_asked_for() {
    let mut desk = Desk::new();
    desk.switch(0, 1);
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent().len(), 1);
    desk.push(&key(66, 2_000, 2));
    desk.pass(KEY_FRAME_TIMEOUT);
    assert!(desk.sent().is_empty() && !desk.picture.ask(desk.now));
    desk.push(&vp8(UnitKind::Key, 600, 3_000, 3));
    desk.pass(LOOK_DELAY);
    assert_eq!(desk.sent()[0].0, 3);
}
