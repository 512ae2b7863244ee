//! The estimate of a browser's bandwidth, over a simulated link.

use super::bandwidth::{DeliverySample, ViewerBandwidth};
use super::*;

const PACKET_BITS: u64 = 4_000;
/// What all slots have when nothing limits them.
const FULL_KBIT_S: u64 = 1_300;

/// A bottleneck with a queue, in steps of a second. What is sent follows the estimate.
struct Way {
    kbit_s: u64,
    queue_max_ms: u64,
    loss_percent: u64,
    round_trip_ms: u64,
    /// What the slots send in all changes in steps of this size.
    step_kbit_s: u64,
    queued_kbit: u64,
    now: Instant,
    estimate: ViewerBandwidth,
}

impl Way {
    fn new(kbit_s: u64, queue_max_ms: u64) -> Self {
        let (now, estimate) = (Instant::now(), ViewerBandwidth::default());
        Self {
            kbit_s,
            queue_max_ms,
            loss_percent: 0,
            round_trip_ms: 40,
            step_kbit_s: 1,
            queued_kbit: 0,
            now,
            estimate,
        }
    }

    /// Returns whether more was sent than fits.
    fn second(&mut self) -> bool {
        let sent = self.estimate.kbit_s().map_or(FULL_KBIT_S, u64::from).min(FULL_KBIT_S);
        let sent = (sent - sent % self.step_kbit_s).max(sent.min(80));
        let passed = (self.queued_kbit + sent).min(self.kbit_s);
        let left = self.queued_kbit + sent - passed;
        self.queued_kbit = left.min(self.kbit_s * self.queue_max_ms / 1_000);
        let dropped = left - self.queued_kbit;
        let queue_ms = self.queued_kbit * 1_000 / self.kbit_s;
        let packets = |kbit: u64| kbit * 1_000 / PACKET_BITS;
        let sample = DeliverySample {
            sent_bytes: sent * 125,
            sent_packets: packets(sent),
            reported_packets: packets(passed + dropped),
            lost_packets: packets(dropped + passed * self.loss_percent / 100),
            round_trip: Some(Duration::from_millis(self.round_trip_ms + queue_ms)),
        };
        self.now += Duration::from_secs(1);
        self.estimate.sample(self.now, sample);
        sent > self.kbit_s
    }

    /// In how many of so many seconds more was sent than fits.
    fn overloaded(&mut self, seconds: usize) -> usize {
        (0..seconds).filter(|_| self.second()).count()
    }
}

#[test]
fn a_long_way_with_some_loss_has_no_limit() {
    let mut way = Way { loss_percent: 8, round_trip_ms: 700, ..Way::new(10_000, 200) };
    for _ in 0..100 {
        way.second();
        assert_eq!(way.estimate.kbit_s(), None);
    }
}

/// A short queue overflows. A long one, or TCP through the edge, only delays.
#[test]
fn a_narrow_way_is_found_within_seconds_by_loss_or_by_delay() {
    for queue_max_ms in [100, 60_000] {
        let mut way = Way::new(10_000, queue_max_ms);
        way.overloaded(10);
        way.kbit_s = 400;
        assert!(way.overloaded(10) <= 3);
        let kbit_s = way.estimate.kbit_s().unwrap();
        assert!((200..400).contains(&kbit_s), "{kbit_s} with a queue of {queue_max_ms} ms");
    }
}

#[test]
fn a_way_that_stays_narrow_is_tried_ever_more_rarely() {
    let mut way = Way::new(400, 100);
    way.overloaded(600);
    let overloaded = way.overloaded(1_000);
    assert!((1..50).contains(&overloaded), "{overloaded}");
}

#[test]
fn a_way_that_has_recovered_is_used_again_within_a_minute() {
    let mut way = Way::new(100, 100);
    way.overloaded(5);
    assert!(way.estimate.kbit_s().unwrap() < 100);
    way.kbit_s = 10_000;
    way.overloaded(55);
    assert_eq!(way.estimate.kbit_s(), None);
}

#[test]
fn one_late_report_is_no_limit() {
    let mut way = Way::new(10_000, 200);
    for round_trip_ms in [40, 40, 40, 2_000, 40, 40, 900, 40] {
        way.round_trip_ms = round_trip_ms;
        way.second();
    }
    assert_eq!(way.estimate.kbit_s(), None);
}

/// With steps of 700 kbit/s there is one other person, whose picture is small or large.
#[test]
fn a_raise_that_does_not_fit_is_taken_back_with_the_first_report() {
    for (queue_max_ms, step_kbit_s) in [(100, 80), (100, 700), (60_000, 80), (60_000, 700)] {
        let mut way = Way { step_kbit_s, ..Way::new(10_000, queue_max_ms) };
        way.overloaded(10);
        way.kbit_s = 380;
        way.overloaded(5);
        let seconds: Vec<bool> = (0..1_000).map(|_| way.second()).collect();
        let longest = seconds.split(|is_over| !is_over).map(<[bool]>::len).max();
        assert_eq!(longest, Some(1), "queue of {queue_max_ms} ms, steps of {step_kbit_s}");
    }
}

#[test]
fn a_raise_that_fails_keeps_what_the_way_has_carried_meanwhile() {
    let mut way = Way::new(100, 100);
    way.overloaded(5);
    way.kbit_s = 900;
    assert!((0..60).any(|_| way.second()));
    let kbit_s = way.estimate.kbit_s().unwrap();
    assert!((600..900).contains(&kbit_s), "{kbit_s}");
}

/// The slots have all that they want at 1,300 kbit/s, and the limit goes on rising.
#[test]
fn one_late_report_takes_back_no_raise_that_is_not_used() {
    let mut way = Way::new(100, 100);
    way.overloaded(5);
    way.kbit_s = 10_000;
    while way.estimate.kbit_s().unwrap() < 2_500 {
        way.second();
    }
    let raised = way.estimate.kbit_s();
    way.round_trip_ms = 900;
    way.second();
    assert_eq!(way.estimate.kbit_s(), raised);
}
