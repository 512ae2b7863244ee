//! Lines that come and go: who rings, who is replaced, who is lost.

use std::net::UdpSocket;

use proptest::prelude::*;
use proptest::strategy::ValueTree;
use str0m::media::Direction;
use weir_media_rules::intersite::CloseReason;

use super::*;

const PERSON: &str = "li.na";

fn quick() -> SoftphoneLimits {
    let waits = Duration::from_millis(400);
    let shown = Duration::from_millis(300);
    SoftphoneLimits { silence: Duration::from_secs(2), waits, shown, ..SoftphoneLimits::default() }
}

#[test]
fn a_refused_call_is_declined_and_a_busy_console_takes_no_more() {
    let bench = Bench::new();
    let (_browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let sdp = telephone.sdp("8 101", "sendrecv");
    let mut call = bench.ring(1, &sdp).pop().unwrap();
    assert!(matches!(bench.next(&mut call), CallEvent::Ringing { .. }));
    bench.act(PERSON, line, Act::HangUp(CallId([1; 16]))).unwrap();
    assert!(matches!(bench.next(&mut call), CallEvent::Refused { code: 603, .. }));
    assert!(bench.is_over(&mut call));
    let mut calls: Vec<RemoteCall> = (10..18).flat_map(|n| bench.ring(n, &sdp)).collect();
    assert_eq!(calls.len(), 8);
    assert!(matches!(bench.next(calls.last_mut().unwrap()), CallEvent::Ringing { .. }));
    let mut ninth = bench.ring(18, &sdp).pop().unwrap();
    assert!(matches!(bench.next(&mut ninth), CallEvent::Refused { code: 486, .. }));
    let full = bench.act(PERSON, line, Act::Call { to: "5103".into() });
    assert!(matches!(full, Err(ActError::Full)), "{full:?}");
    // The caller gives up: whoever is in the line is let go.
    bench.runtime.block_on(calls.pop().unwrap().hang_up());
    drop(calls);
    until("all are over", || {
        bench.view(PERSON).calls.iter().all(|one| one.state == ConsoleCallState::Ended)
    });
    assert_eq!(bench.phones.stats().calls, 0);
}

#[test]
fn a_call_is_cancelled_before_anybody_answers() {
    let mut bench = Bench::new();
    let (_browser, line) = bench.console(PERSON, 660.0);
    let id = bench.act(PERSON, line, Act::Call { to: "+8613900000000".into() }).unwrap();
    let mut incoming = bench.incoming();
    bench.act(PERSON, line, Act::HangUp(id)).unwrap();
    assert!(matches!(bench.next(&mut incoming.call), CallEvent::Ended { .. }));
    assert!(bench.is_over(&mut incoming.call));
    let again = bench.act(PERSON, line, Act::HangUp(id));
    assert!(matches!(again, Err(ActError::NotNow)), "{again:?}");
    let wrong = |act| bench.act(PERSON, line, act).unwrap_err();
    assert!(matches!(wrong(Act::Call { to: "sip:x@y".into() }), ActError::Number));
    assert!(matches!(wrong(Act::Call { to: "1".repeat(33) }), ActError::Number));
    assert!(matches!(wrong(Act::Press(id, "A".into())), ActError::Keys));
    assert!(matches!(wrong(Act::Press(id, "1".into())), ActError::NotNow));
    assert!(matches!(wrong(Act::Answer(CallId([7; 16]))), ActError::NoCall));
}

#[test]
fn a_console_that_is_not_connected_does_not_ring_and_is_no_line() {
    let bench = Bench::new();
    let sdp = Telephone::new(false, 440.0).sdp("8 101", "sendrecv");
    assert!(bench.ring(1, &sdp).is_empty());
    let answer = bench.offer(PERSON, &Offering::new().offer).unwrap();
    until("it is on its way", || bench.view(PERSON).line == Some(answer.id));
    assert!(bench.ring(1, &sdp).is_empty());
    let early = bench.act(PERSON, answer.id, Act::Call { to: "5103".into() });
    assert!(matches!(early, Err(ActError::NotConnected)), "{early:?}");
    let other = bench.act("wang", answer.id, Act::Call { to: "5103".into() });
    assert!(matches!(other, Err(ActError::NoLine)), "{other:?}");
    bench.runtime.block_on(bench.phones.end(PERSON, answer.id));
    until("it is gone", || bench.phones.stats().lines == 0);
    assert_eq!(bench.view(PERSON), ConsoleView::default());
}

#[test]
fn offers_without_sound_both_ways_or_without_opus_are_refused_in_words() {
    let bench = Bench::new();
    let refused = |offer: &str| bench.offer(PERSON, offer).unwrap_err();
    let listens = refused(&Offering::with(Direction::RecvOnly).offer);
    assert!(matches!(listens, LineError::Offer(OfferError::NoAudio)), "{listens}");
    let offer = Offering::new().offer.replace("opus/48000/2", "speex/8000");
    let other = refused(&offer);
    assert!(matches!(other, LineError::Offer(OfferError::NoOpus)), "{other}");
    assert!(matches!(refused(&" ".repeat(70_000)), LineError::Offer(OfferError::TooLong)));
    assert!(matches!(refused("nonsense"), LineError::Offer(OfferError::Broken(_))));
    assert_eq!(bench.phones.stats().refused, 4);
    assert_eq!(bench.phones.stats().lines, 0);
}

#[test]
fn calls_go_on_at_a_new_line_of_the_same_person() {
    let bench = Bench::new();
    let (mut old, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    until("it is heard", || telephone.hears(660.0));
    let (new, newer) = bench.console(PERSON, 770.0);
    until("the new one talks", || telephone.hears(770.0) && new.hears(440.0));
    until("the old one is told", || old.seen(|seen| seen.closed));
    old.close();
    assert_eq!(bench.state(PERSON, CallId([1; 16])), Some(ConsoleCallState::Talking));
    let stale = bench.act(PERSON, line, Act::HangUp(CallId([1; 16])));
    assert!(matches!(stale, Err(ActError::NoLine)), "{stale:?}");
    bench.runtime.block_on(bench.phones.end(PERSON, line));
    bench.act(PERSON, newer, Act::HangUp(CallId([1; 16]))).unwrap();
    assert_eq!(bench.phones.stats().lines, 1);
}

/// The second window's network lets no UDP through. The first one talks on, and is
/// still the person's telephone; a third window that does connect takes over.
#[test]
fn a_second_window_that_never_connects_takes_nothing_away() {
    let connect = Duration::from_secs(4);
    let bench = Bench::with(SoftphoneLimits { connect, ..SoftphoneLimits::default() });
    let (old, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    until("it is heard", || telephone.hears(660.0));
    let blocked = bench.offer(PERSON, &Offering::new().offer).unwrap();
    until("it is on its way", || bench.view(PERSON).coming == Some(blocked.id));
    let early = bench.act(PERSON, blocked.id, Act::Call { to: "5103".into() });
    assert!(matches!(early, Err(ActError::NotConnected)), "{early:?}");
    assert_eq!(bench.ring(2, &telephone.sdp("8 101", "sendrecv")).len(), 1);
    until("it is given up", || bench.phones.stats().expired == 1);
    until("it is not waited for", || bench.view(PERSON).coming.is_none());
    let view = bench.view(PERSON);
    assert_eq!((view.line, view.connected), (Some(line), true));
    assert_eq!(bench.state(PERSON, CallId([1; 16])), Some(ConsoleCallState::Talking));
    telephone.forget();
    old.forget();
    until("both still hear each other", || telephone.hears(660.0) && old.hears(440.0));
    assert!(!old.seen(|seen| seen.closed));
    let late = bench.act(PERSON, blocked.id, Act::HangUp(CallId([1; 16])));
    assert!(matches!(late, Err(ActError::NoLine)), "{late:?}");
    let (_third, newest) = bench.console(PERSON, 770.0);
    until("the third one talks", || telephone.hears(770.0));
    until("the first is told", || old.seen(|seen| seen.closed));
    assert_eq!(bench.view(PERSON).line, Some(newest));
}

/// The first window closes while the second is still on its way.
#[test]
fn who_turns_off_one_window_talks_on_at_the_one_that_was_coming() {
    let bench = Bench::new();
    let (_old, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    let offering = Offering::new();
    let answer = bench.offer(PERSON, &offering.offer).unwrap();
    until("it is on its way", || bench.view(PERSON).coming == Some(answer.id));
    bench.runtime.block_on(bench.phones.end(PERSON, line));
    until("the old one is gone", || bench.view(PERSON).line == Some(answer.id));
    let _new = offering.accept(&answer.sdp, 770.0);
    until("the new one talks", || telephone.hears(770.0));
    assert_eq!(bench.state(PERSON, CallId([1; 16])), Some(ConsoleCallState::Talking));
}

#[test]
fn who_leaves_in_a_call_and_does_not_come_back_ends_it() {
    let bench = Bench::with(quick());
    let (mut browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let mut call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    browser.close();
    until("it is no line any more", || bench.view(PERSON).line.is_none());
    let event = bench.next(&mut call);
    assert!(matches!(event, CallEvent::Ended { why: CloseReason::Lost }));
    until("nothing is left", || bench.phones.stats().lines == 0);
}

#[test]
fn who_falls_silent_is_removed() {
    let bench = Bench::with(quick());
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let mut call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    browser.die();
    let event = bench.next(&mut call);
    assert!(matches!(event, CallEvent::Ended { why: CloseReason::Lost }));
    until("it is no line any more", || bench.view(PERSON).line.is_none());
    assert_eq!(bench.phones.stats().expired, 1);
}

/// Its NAT, its many networks: what it proved to be at last is where it is heard from.
#[test]
fn a_console_at_its_twentieth_address_is_still_heard() {
    let bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    until("it is heard", || telephone.hears(660.0));
    browser.roam();
    until("it has moved", || browser.seen(|seen| seen.moved));
    telephone.forget();
    browser.forget();
    until("both hear each other", || telephone.hears(660.0) && browser.hears(440.0));
}

/// Both sides tell in RTCP how their way is; whoever leaves is not counted any more.
#[test]
fn the_way_to_a_console_is_measured_while_it_is_there() {
    let bench = Bench::new();
    let (mut browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    until("it is measured", || bench.phones.stats().rtt_us > 0);
    let stats = bench.phones.stats();
    assert!(stats.rtt_us < 5_000_000 && stats.lost_to_ppm <= 1_000_000, "{stats:?}");
    browser.close();
    until("nothing is left of it", || bench.phones.stats().rtt_us == 0);
}

/// The thread fails: the browser is told, the call ends in words, and the next line
/// and its calls work as ever.
#[test]
fn a_thread_that_fails_ends_its_calls_and_takes_the_next_line() {
    let bench = Bench::new();
    let (old, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let mut call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    until("it is heard", || telephone.hears(660.0));
    bench.phones.shared.queue.restarts.trip();
    let event = bench.next(&mut call);
    assert!(matches!(event, CallEvent::Ended { why: CloseReason::Fault }), "{event:?}");
    until("the browser is told", || old.seen(|seen| seen.closed));
    until("it is no line any more", || bench.view(PERSON).line.is_none());
    let view = bench.view(PERSON);
    assert!(view.calls.iter().all(|one| one.state == ConsoleCallState::Ended && one.why.is_some()));
    until("it is counted", || {
        let stats = bench.phones.stats();
        (stats.deaths, stats.failed, stats.calls) == (1, 1, 0)
    });
    let (browser, line) = bench.console(PERSON, 770.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 2, &telephone, "8 101");
    until("both hear each other", || telephone.hears(770.0) && browser.hears(440.0));
}

/// Whatever is sent to the port, who talks goes on talking.
#[test]
fn garbage_on_the_port_disturbs_nobody() {
    let bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    until("it is heard", || telephone.hears(660.0));
    let stranger = UdpSocket::bind((HERE, 0)).unwrap();
    let port = bench.phones.local();
    let mut runner = proptest::test_runner::TestRunner::deterministic();
    let datagram = (prop::sample::select(vec![0_u8, 1, 20, 22, 63, 128, 129, 200]), 0..1_500_usize);
    for _ in 0..400 {
        let (first, length) = datagram.new_tree(&mut runner).unwrap().current();
        let mut bytes: Vec<u8> = (0..length).map(|_| runner.rng().random()).collect();
        if let Some(byte) = bytes.first_mut() {
            *byte = first;
        }
        stranger.send_to(&bytes, port).unwrap();
    }
    telephone.forget();
    browser.forget();
    until("both still hear each other", || telephone.hears(660.0) && browser.hears(440.0));
    let stats = bench.phones.stats();
    assert_eq!((stats.lines, stats.failed), (1, 0), "{stats:?}");
    assert!(stats.strangers + stats.broken > 0, "{stats:?}");
    let mut nothing = [0; 64];
    stranger.set_nonblocking(true).unwrap();
    assert!(stranger.recv_from(&mut nothing).is_err(), "strangers get no answer");
}
