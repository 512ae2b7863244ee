//! A camera, a lossy road with delay, a viewer; ten milliseconds a step.

use std::collections::VecDeque;

use super::super::{Receiver, ReceiverConfig, Sender, SenderConfig};
use crate::video::unit::{UnitKind, VideoUnit};

/// Numbers that look random (xorshift64).
struct Dice(u64);

impl Dice {
    fn next(&mut self) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0
    }

    fn of(&mut self, per_million: u64) -> bool {
        self.next() % 1_000_000 < per_million
    }
}

/// One in three hundred begins a burst of three: two per cent in all with the rest.
struct Road {
    dice: Dice,
    loss_ppm: u64,
    burst: u32,
    under_way: VecDeque<(u64, Vec<u8>)>,
    back: VecDeque<(u64, super::super::VideoReport)>,
    cut: bool,
    carried: usize,
}

impl Road {
    fn new(seed: u64, loss_ppm: u64) -> Self {
        let dice = Dice(seed | 1);
        let (under_way, back) = (VecDeque::new(), VecDeque::new());
        Self { dice, loss_ppm, burst: 0, under_way, back, cut: false, carried: 0 }
    }

    fn send(&mut self, now_ms: u64, datagram: Vec<u8>) {
        self.carried += datagram.len() + 70;
        if self.burst == 0 && self.dice.of(self.loss_ppm / 2) {
            self.burst = 3;
        }
        let lost = self.burst > 0 || self.dice.of(self.loss_ppm / 4) || self.cut;
        self.burst = self.burst.saturating_sub(1);
        if !lost {
            self.under_way.push_back((now_ms + 300, datagram));
        }
    }
}

struct Seen {
    sent: u64,
    shown: u64,
    delays: Vec<u64>,
    carried: usize,
    repaired: u64,
}

struct Scene {
    rate_bps: u64,
    picture_bps: u64,
    fps: u64,
    loss_ppm: u64,
    seconds: u64,
}

/// A frame of so many bytes; what is in it says when it was taken.
fn frame(nth: u64, now_ms: u64, scene: &Scene) -> VideoUnit {
    let key = nth.is_multiple_of(scene.fps * 10);
    let plain = usize::try_from(scene.picture_bps / 8 / scene.fps).unwrap();
    let bytes = vec![0x65; if key { plain * 6 } else { plain * 9 / 10 }];
    let kind = if key { UnitKind::Key } else { UnitKind::Delta };
    VideoUnit::picture(kind, u32::try_from(now_ms).unwrap(), bytes)
}

fn play(seed: u64, scene: &Scene, mut each_ms: impl FnMut(u64, &mut Road)) -> Seen {
    let mut sender = Sender::new(7, SenderConfig::at(scene.rate_bps), 0);
    let mut receiver = Receiver::new(7, ReceiverConfig::default());
    let mut road = Road::new(seed, scene.loss_ppm);
    let mut seen = Seen { sent: 0, shown: 0, delays: Vec::new(), carried: 0, repaired: 0 };
    let mut since_key = 0;
    for now_ms in (0..scene.seconds * 1_000 + 3_000).step_by(10) {
        each_ms(now_ms, &mut road);
        let every = 1_000 / scene.fps;
        if now_ms % every < 10 && now_ms < scene.seconds * 1_000 {
            // The worker gives a key frame when it is asked for one.
            if sender.needs_key() {
                since_key = 0;
            }
            let unit = frame(since_key, now_ms, scene);
            since_key += 1;
            sender.unit(now_ms, &unit);
            seen.sent += 1;
        }
        sender.poll(now_ms).into_iter().for_each(|datagram| road.send(now_ms, datagram));
        while road.under_way.front().is_some_and(|(due, _)| *due <= now_ms) {
            let (_, datagram) = road.under_way.pop_front().unwrap();
            receiver.take(now_ms, &datagram).unwrap();
        }
        for unit in receiver.poll(now_ms) {
            seen.shown += 1;
            seen.delays.push(now_ms - u64::from(unit.at_ms));
        }
        if let Some(report) = receiver.report(now_ms).filter(|_| !road.cut) {
            road.back.push_back((now_ms + 300, report));
        }
        while road.back.front().is_some_and(|(due, _)| *due <= now_ms) {
            let (_, report) = road.back.pop_front().unwrap();
            sender.handle_report(&report);
        }
    }
    seen.delays.sort_unstable();
    seen.carried = road.carried;
    seen.repaired = receiver.counters().blocks_repaired;
    seen
}

fn at(seen: &Seen, percent: usize) -> u64 {
    seen.delays[seen.delays.len() * percent / 100]
}

fn medium(loss_ppm: u64, seconds: u64) -> Scene {
    let rate_bps = 800_000;
    let picture_bps = Sender::new(7, SenderConfig::at(rate_bps), 0).picture_bps();
    Scene { rate_bps, picture_bps: picture_bps * 9 / 10, fps: 15, loss_ppm, seconds }
}

#[test]
fn a_clean_road_adds_nothing_but_its_own_delay() {
    let seen = play(1, &medium(0, 20), |_, _| {});
    assert_eq!(seen.shown, seen.sent);
    // A unit waits for the symbol that it shares with the next one.
    assert!(at(&seen, 50) <= 300 + 110, "{}", at(&seen, 50));
}

/// A block that is lost after all costs less than two seconds, and hardly ever is
/// one.
#[test]
fn two_per_cent_of_loss_in_bursts_costs_hardly_a_frame() {
    let mut shares = 0;
    for seed in 1..=10 {
        let seen = play(seed * 7_919, &medium(20_000, 60), |_, _| {});
        assert!(seen.repaired > 0, "nothing was lost: the road is broken");
        let share = seen.shown * 1_000 / seen.sent;
        assert!(share >= 960, "seed {seed}: {} of {}", seen.shown, seen.sent);
        assert!(at(&seen, 95) <= 1_200, "seed {seed}: p95 {}", at(&seen, 95));
        shares += share;
    }
    assert!(shares >= 9_900, "{shares} of 10000");
}

#[test]
fn a_thin_link_carries_a_small_picture_within_its_rate() {
    let rate_bps = 180_000;
    let picture_bps = Sender::new(7, SenderConfig::at(rate_bps), 0).picture_bps();
    assert!(picture_bps >= 70_000, "{picture_bps}");
    let scene = Scene {
        rate_bps,
        picture_bps: picture_bps * 8 / 10,
        fps: 10,
        loss_ppm: 20_000,
        seconds: 60,
    };
    let seen = play(5, &scene, |_, _| {});
    let share = seen.shown * 1_000 / seen.sent;
    assert!(share >= 970, "{} of {}", seen.shown, seen.sent);
    let bps = u64::try_from(seen.carried).unwrap() * 8 / 61;
    assert!(bps <= rate_bps, "{bps}");
}

#[test]
fn after_a_cut_the_picture_is_back_with_a_key_frame_soon() {
    let mut first = None;
    let scene = medium(10_000, 40);
    let seen = play(11, &scene, |now_ms, road| {
        road.cut = (10_000..20_000).contains(&now_ms);
        first = first.or((now_ms >= 20_000).then_some(now_ms));
    });
    // Ten of forty seconds are gone, and at most two more.
    assert!(seen.shown * 40 >= seen.sent * 27, "{} of {}", seen.shown, seen.sent);
    assert!(at(&seen, 99) <= 1_500, "{}", at(&seen, 99));
}

#[test]
fn more_than_the_rate_carries_is_dropped_and_never_sent_late() {
    let mut scene = medium(0, 20);
    scene.picture_bps *= 3;
    let seen = play(3, &scene, |_, _| {});
    let bps = u64::try_from(seen.carried).unwrap() * 8 / 21;
    assert!(bps <= scene.rate_bps * 101 / 100, "{bps}");
    assert!(seen.delays.last().is_none_or(|last| *last <= 300 + 1_500 + 900), "late");
}

#[test]
fn a_still_arrives_whole_though_a_fifth_is_lost() {
    let (mut whole, mut all) = (0, 0);
    for seed in 1..40 {
        let mut sender = Sender::new(7, SenderConfig::stills(60_000, 8_000), 0);
        let mut receiver = Receiver::new(7, ReceiverConfig { buffer_ms: 9_000, report_ms: 500 });
        let mut road = Road::new(seed * 104_729, 150_000);
        for now_ms in (0..40_000_u64).step_by(10) {
            if now_ms % 8_000 == 0 {
                let at_ms = u32::try_from(now_ms).unwrap();
                let bytes = vec![9; 15_000];
                sender.unit(now_ms, &VideoUnit::picture(UnitKind::Still, at_ms, bytes));
                all += 1;
            }
            sender.poll(now_ms).into_iter().for_each(|datagram| road.send(now_ms, datagram));
            while road.under_way.front().is_some_and(|(due, _)| *due <= now_ms) {
                let (_, datagram) = road.under_way.pop_front().unwrap();
                receiver.take(now_ms, &datagram).unwrap();
            }
            whole += receiver.poll(now_ms).len();
            if let Some(report) = receiver.report(now_ms) {
                sender.handle_report(&report);
            }
        }
    }
    assert!(whole * 100 >= all * 80, "{whole} of {all}");
}

/// Nobody tells the receiver that stills come now. How old one is says what it was long
/// on its way.
#[test]
fn a_still_that_takes_ten_seconds_on_a_thin_link_is_waited_for() {
    let (mut whole, mut all) = (0, 0);
    for seed in 1..20 {
        let mut sender = Sender::new(7, SenderConfig::stills(20_000, 30_000), 0);
        assert!((10_000..20_000).contains(&sender.still_bps()), "{}", sender.still_bps());
        let mut receiver = Receiver::new(7, ReceiverConfig::default());
        let mut road = Road::new(seed * 104_729, 20_000);
        for now_ms in (0..70_000_u64).step_by(10) {
            if now_ms % 14_000 == 0 && now_ms < 56_000 {
                let at_ms = u32::try_from(now_ms).unwrap();
                let bytes = vec![9; 15_000];
                sender.unit(now_ms, &VideoUnit::picture(UnitKind::Still, at_ms, bytes));
                all += 1;
            }
            sender.poll(now_ms).into_iter().for_each(|datagram| road.send(now_ms, datagram));
            while road.under_way.front().is_some_and(|(due, _)| *due <= now_ms) {
                let (_, datagram) = road.under_way.pop_front().unwrap();
                receiver.take(now_ms, &datagram).unwrap();
            }
            for still in receiver.poll(now_ms) {
                whole += 1;
                let (old_ms, told_ms) =
                    (now_ms - u64::from(still.at_ms), receiver.age_ms(now_ms, &still));
                assert!(old_ms > 5_000, "it came at once");
                assert!((told_ms..told_ms + 2_000).contains(&old_ms), "{old_ms}, told {told_ms}");
            }
        }
    }
    // Only one whose very first datagram is lost is not known for what it is.
    assert!(whole * 100 >= all * 90, "{whole} of {all}");
}
