//! A short, wide way: what repair costs there, and what a rare loss does.

use std::collections::VecDeque;
use std::ops::Range;

use super::super::{Receiver, ReceiverConfig, Sender, SenderConfig, VideoReport};
use crate::video::unit::{UnitKind, VideoUnit};

const DELAY_MS: u64 = 20;
const FRAME_INTERVAL_MS: u64 = 40;
/// IP, UDP and QUIC.
const AROUND_BYTES: usize = 70;

/// Ten milliseconds a step. The camera makes no second key frame, so a lost block ends the picture.
struct GroundWay {
    sender: Sender,
    receiver: Receiver,
    frame_bytes: usize,
    now_ms: u64,
    under_way: VecDeque<(u64, Vec<u8>)>,
    back: VecDeque<(u64, VideoReport)>,
    datagrams: u64,
    carried_bytes: usize,
    shown_ms: u64,
    longest_delay_ms: u64,
}

impl GroundWay {
    fn new(kbit_s: usize) -> Self {
        Self {
            sender: Sender::new(7, SenderConfig::near(40_000_000), 0),
            receiver: Receiver::new(7, ReceiverConfig::default()),
            frame_bytes: kbit_s * 5,
            now_ms: 0,
            under_way: VecDeque::new(),
            back: VecDeque::new(),
            datagrams: 0,
            carried_bytes: 0,
            shown_ms: 0,
            longest_delay_ms: 0,
        }
    }

    /// `is_lost` is given the number of each datagram, from 0. Returns the kbit/s that were sent.
    fn run(&mut self, seconds: u64, is_lost: impl Fn(u64) -> bool) -> usize {
        (self.datagrams, self.carried_bytes) = (0, 0);
        for _ in 0..seconds * 100 {
            self.send(&is_lost);
            self.receive();
            self.now_ms += 10;
        }
        assert!(self.shown_ms + 300 > self.now_ms, "the picture ended at {} ms", self.shown_ms);
        self.carried_bytes / 125 / usize::try_from(seconds).unwrap()
    }

    fn send(&mut self, is_lost: impl Fn(u64) -> bool) {
        let now_ms = self.now_ms;
        if now_ms.is_multiple_of(FRAME_INTERVAL_MS) {
            let kind = if now_ms == 0 { UnitKind::Key } else { UnitKind::Delta };
            let (at_ms, bytes) = (u32::try_from(now_ms).unwrap(), vec![5; self.frame_bytes]);
            self.sender.unit(now_ms, &VideoUnit::picture(kind, at_ms, bytes));
        }
        for datagram in self.sender.poll(now_ms) {
            self.carried_bytes += datagram.len() + AROUND_BYTES;
            if !is_lost(self.datagrams) {
                self.under_way.push_back((now_ms + DELAY_MS, datagram));
            }
            self.datagrams += 1;
        }
    }

    fn receive(&mut self) {
        let now_ms = self.now_ms;
        while self.under_way.front().is_some_and(|(due_ms, _)| *due_ms <= now_ms) {
            self.receiver.take(now_ms, &self.under_way.pop_front().unwrap().1).unwrap();
        }
        for unit in self.receiver.poll(now_ms) {
            assert!(unit.bytes == vec![5; self.frame_bytes]);
            self.shown_ms = u64::from(unit.at_ms);
            self.longest_delay_ms = self.longest_delay_ms.max(now_ms - self.shown_ms);
        }
        self.back.extend(self.receiver.report(now_ms).map(|report| (now_ms + DELAY_MS, report)));
        while self.back.front().is_some_and(|(due_ms, _)| *due_ms <= now_ms) {
            self.sender.handle_report(&self.back.pop_front().unwrap().1);
        }
    }

    fn repairs_in(&mut self, seconds: u64) -> u64 {
        let before = self.sender.counters().repair_symbols;
        self.run(seconds, |_| false);
        self.sender.counters().repair_symbols - before
    }
}

#[test]
fn a_way_that_loses_nothing_carries_only_the_picture_and_its_headers() {
    for (kbit_s, most_kbit_s) in [(80, 100), (650, 720)] {
        let mut way = GroundWay::new(kbit_s);
        way.run(3, |_| false);
        let carried = way.run(10, |_| false);
        assert!(carried <= most_kbit_s, "{carried} kbit/s for {kbit_s}");
    }
}

#[test]
fn a_loss_on_a_clean_way_costs_no_frame() {
    let bursts = (0..12).flat_map(|first| [first..first + 1, first..first + 5]);
    for (kbit_s, lost) in bursts.flat_map(|lost: Range<u64>| [(80, lost.clone()), (650, lost)]) {
        let mut way = GroundWay::new(kbit_s);
        way.run(3, |_| false);
        assert_eq!(way.repairs_in(1), 0);
        way.run(2, |nth| lost.contains(&nth));
        assert!(way.longest_delay_ms <= 650, "{} ms without {lost:?}", way.longest_delay_ms);
    }
}

#[test]
fn after_a_loss_blocks_are_repaired_in_advance_until_half_a_minute_was_clean() {
    let mut way = GroundWay::new(80);
    way.run(4, |nth| nth == 0);
    way.run(1, |nth| nth == 0);
    way.run(27, |_| false);
    assert!(way.repairs_in(1) > 0);
    way.run(3, |_| false);
    assert_eq!(way.repairs_in(1), 0);
}
