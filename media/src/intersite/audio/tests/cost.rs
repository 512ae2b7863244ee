//! What calls cost, in bytes on the wire and in work.

use super::*;
use crate::codec::g711::a_encode;

/// Something like speech: a buzz whose pitch and loudness move, with no silence.
fn speech(n: u64, who: u64) -> i16 {
    let t = n as f64 / 8_000.0 + who as f64 * 0.37;
    let pitch = 120.0 + 30.0 * (t * 1.7).sin() + who as f64 * 9.0;
    let loud = 0.15 + 0.85 * (t * 9.0).sin().abs();
    let voice = (1..12_u32).map(|k| {
        let k = f64::from(k);
        let formant = 1.0 / (1.0 + ((pitch * k - 600.0) / 400.0).powi(2));
        formant * (core::f64::consts::TAU * pitch * k * t).sin()
    });
    (voice.sum::<f64>() * loud * 3_000.0) as i16
}

/// A second of it, as packets.
fn spoken(who: u64) -> Vec<Vec<u8>> {
    let packet = |n: u64| (n * 160..(n + 1) * 160).map(|at| a_encode(speech(at, who))).collect();
    (0..50).map(packet).collect()
}

/// Ten people speak for four seconds without a pause.
#[test]
fn ten_calls_over_a_satellite_share_datagrams() {
    let (sites, mut clock) = Sites::new(Road { delay_ms: 300, loss_ppm: 0 }, SATELLITE);
    let mut calls: Vec<Call> = (0..10).map(|_| sites.call([PCMA, PCMA])).collect();
    let sounds: Vec<_> = (0..10).map(spoken).collect();
    let (mut before, mut after) = ((0, 0), (0, 0));
    let [traffic, _] = &sites.traffic;
    let now = || {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        (of(&traffic.datagrams), of(&traffic.bytes))
    };
    clock.every_tick(230, |n| {
        for (call, sound) in calls.iter_mut().zip(&sounds) {
            call.phones[0].send(8, n * 160, &sound[n as usize % 50]);
            call.phones[1].listen();
        }
        match n {
            25 => before = now(),
            225 => after = now(),
            _ => {}
        }
    });
    let (datagrams, bytes) = (after.0 - before.0, after.1 - before.1);
    let kbit = bytes as f64 * 8.0 / 1_000.0 / 4.0 / 10.0;
    println!("{datagrams} datagrams in 4 s; {kbit:.2} kbit/s a call");
    assert!(datagrams <= 145, "two each 60 ms, and a few reports: {datagrams}");
    // Each frame twice, as long as nobody has shown that none is lost.
    assert!(kbit <= 20.0, "{kbit} kbit/s a call");
    assert!(kbit >= 6.0, "they did speak");
}

/// Microseconds that each end of a call takes for 20 ms.
fn work_of(link: SitePath, calls: u64) -> f64 {
    let (sites, mut clock) = Sites::new(Road::default(), link);
    let mut calls: Vec<Call> = (0..calls).map(|_| sites.call([PCMA, PCMA])).collect();
    let sound = spoken(1);
    let mut speak = |n: u64| {
        for call in &mut calls {
            for phone in &mut call.phones {
                phone.send(8, n * 160, &sound[n as usize % 50]);
                phone.listen();
            }
        }
    };
    clock.every_tick(25, &mut speak);
    let before = clock.worked;
    clock.every_tick(50, |n| speak(25 + n));
    let each = (clock.worked - before).as_secs_f64() * 1e6 / 50.0 / (calls.len() * 2) as f64;
    let stats = sites.audio_links[0].stats();
    println!("{link:?}: {each:.1} us an audio link and 20 ms; {stats:?}");
    assert!(calls.iter().all(|call| call.phones.iter().all(|phone| phone.heard.len() > 50)));
    each
}

#[test]
fn the_work_of_a_audio_link_is_small() {
    timing::at_most(
        "us an audio link and 20 ms by cable",
        work_of(SitePath::Terrestrial, 20),
        2_000.0,
    );
    timing::at_most("us an audio link and 20 ms by satellite", work_of(SATELLITE, 20), 4_000.0);
}
