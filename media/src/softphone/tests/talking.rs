//! What is heard: tones both ways, keys, holds.

use super::telephone::first_format;
use super::*;

const PERSON: &str = "li.na";

#[test]
fn a_console_is_rung_answers_and_talks_with_a_plain_telephone() {
    let bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let mut call = bench.ring(1, &telephone.sdp("8 101", "sendrecv")).pop().unwrap();
    assert!(matches!(bench.next(&mut call), CallEvent::Ringing { code: 180, .. }));
    until("it is shown", || !bench.view(PERSON).calls.is_empty());
    let shown = bench.view(PERSON).calls.remove(0);
    assert_eq!(
        (shown.out, shown.state, shown.emergency),
        (false, ConsoleCallState::Ringing, false)
    );
    assert_eq!((shown.with.as_str(), shown.name.as_str()), ("5103", "Wang"));
    bench.act(PERSON, line, Act::Answer(shown.id)).unwrap();
    let CallEvent::Answered { sdp } = bench.next(&mut call) else { panic!("no answer") };
    assert_eq!(first_format(&sdp), 8);
    telephone.aim(&sdp);
    until("both hear each other", || telephone.hears(660.0) && browser.hears(440.0));
    assert_eq!(bench.state(PERSON, shown.id), Some(ConsoleCallState::Talking));
    bench.runtime.block_on(call.hang_up());
    until("it is over", || bench.state(PERSON, shown.id) == Some(ConsoleCallState::Ended));
    let why = bench.view(PERSON).calls.remove(0).why.unwrap();
    assert!(why.zh.contains("对方") && why.en.contains("hung up"), "{why:?}");
    until("its port is closed", || bench.phones.stats().calls == 0);
}

#[test]
fn a_console_calls_a_telephone_that_speaks_opus_and_packets_pass_as_they_are() {
    let mut bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(true, 440.0);
    let id = bench.act(PERSON, line, Act::Call { to: "5103".into() }).unwrap();
    let mut incoming = bench.incoming();
    assert_eq!((incoming.id, incoming.from.as_str(), incoming.to.as_str()), (id, "5101", "5103"));
    assert_eq!(first_format(&incoming.offer), 96, "{}", incoming.offer);
    until("it dials", || bench.state(PERSON, id) == Some(ConsoleCallState::Dialling));
    bench.runtime.block_on(incoming.call.ring(180, None));
    until("it rings there", || bench.state(PERSON, id) == Some(ConsoleCallState::Ringing));
    telephone.aim(&incoming.offer);
    browser.seen(|seen| seen.heard.clear());
    bench.runtime.block_on(incoming.call.answer(telephone.sdp("96 102", "sendrecv")));
    assert_eq!(bench.next(&mut incoming.call), CallEvent::Acked);
    until("both hear each other", || telephone.hears(660.0) && browser.hears(440.0));
    // Both go on talking: what came first, then what was said.
    let heard = browser.seen(|seen| seen.heard.clone());
    let (got, told) = telephone.heard(|heard| (heard.got.clone(), heard.said.clone()));
    let said = browser.seen(|seen| seen.said.clone());
    assert!(got.iter().all(|one| one.payload_type == 96 && one.ssrc == got[0].ssrc));
    assert!(got.windows(2).all(|two| two[1].seq == two[0].seq.wrapping_add(1)));
    assert!(got.windows(2).all(|two| two[1].timestamp == two[0].timestamp.wrapping_add(960)));
    assert!(got.iter().all(|one| said.contains(&one.payload)), "they are the browser's own");
    assert!(heard.iter().all(|one| told.contains(one)), "they are the telephone's own");
    bench.act(PERSON, line, Act::HangUp(id)).unwrap();
    assert!(matches!(bench.next(&mut incoming.call), CallEvent::Ended { .. }));
    assert!(bench.is_over(&mut incoming.call));
}

#[test]
fn keys_are_heard_once_each_whatever_the_telephone_speaks() {
    let bench = Bench::new();
    let (_browser, line) = bench.console(PERSON, 660.0);
    for (n, opus, formats, event_type) in [(1, false, "8 101", 101), (2, true, "96 102", 102)] {
        let telephone = Telephone::new(opus, 440.0);
        let mut call = bench.answered(PERSON, line, n, &telephone, formats);
        until("it is heard", || telephone.hears(660.0));
        let id = CallId([n; 16]);
        bench.act(PERSON, line, Act::Press(id, "11#0".into())).unwrap();
        until("all keys came", || telephone.keys(event_type).len() >= 4);
        telephone.heard(|heard| heard.ear = Ear::default());
        until("it is heard again", || telephone.hears(660.0));
        assert_eq!(telephone.keys(event_type), [1, 1, 11, 0]);
        telephone.forget();
        bench.act(PERSON, line, Act::Press(id, "9*".into())).unwrap();
        until("these came, too", || telephone.keys(event_type).len() >= 2);
        assert_eq!(telephone.keys(event_type), [9, 10]);
        let seqs = telephone.heard(|heard| heard.got.iter().map(|got| got.seq).collect::<Vec<_>>());
        let follows = seqs.windows(2).filter(|two| two[1] == two[0].wrapping_add(1)).count();
        assert!(follows + 2 >= seqs.len() - 1, "numbers go on: {seqs:?}");
        bench.act(PERSON, line, Act::HangUp(id)).unwrap();
        assert!(matches!(bench.next(&mut call), CallEvent::Ended { .. }));
    }
    // One that knows no events is told by INFO.
    let telephone = Telephone::new(false, 440.0);
    let mut call = bench.answered(PERSON, line, 3, &telephone, "8");
    bench.act(PERSON, line, Act::Press(CallId([3; 16]), "7".into())).unwrap();
    let CallEvent::Info { content_type, body } = bench.next(&mut call) else { panic!("no INFO") };
    assert_eq!(content_type, "application/dtmf-relay");
    assert!(String::from_utf8(body).unwrap().starts_with("Signal=7\r\n"));
}

#[test]
fn a_held_call_is_told_so_and_says_nothing_until_it_goes_on() {
    let bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let mut call = bench.answered(PERSON, line, 1, &telephone, "8 101");
    let id = CallId([1; 16]);
    until("both hear each other", || telephone.hears(660.0) && browser.hears(440.0));
    let clock = || telephone.heard(|heard| heard.got.last().map(|got| got.timestamp));
    let (began, from) = (Instant::now(), clock().unwrap());
    bench.act(PERSON, line, Act::Hold(id, true)).unwrap();
    let CallEvent::Reinvite { sdp } = bench.next(&mut call) else { panic!("no change") };
    assert!(sdp.contains("a=sendonly"), "{sdp}");
    bench.runtime.block_on(call.accept_reinvite(telephone.sdp("8 101", "recvonly")));
    until("it is held", || bench.state(PERSON, id) == Some(ConsoleCallState::Held));
    // What was on its way has come; then there is nothing more.
    until("nothing comes", || {
        telephone.forget();
        browser.forget();
        let deadline = Instant::now() + Duration::from_millis(200);
        while Instant::now() < deadline {
            std::thread::yield_now();
        }
        telephone.heard(|heard| heard.got.is_empty()) && browser.seen(|seen| seen.heard.is_empty())
    });
    bench.act(PERSON, line, Act::Hold(id, false)).unwrap();
    let CallEvent::Reinvite { sdp } = bench.next(&mut call) else { panic!("no change") };
    assert!(sdp.contains("a=sendrecv"), "{sdp}");
    bench.runtime.block_on(call.accept_reinvite(telephone.sdp("8 101", "sendrecv")));
    until("both hear each other again", || telephone.hears(660.0) && browser.hears(440.0));
    // Nobody takes what is said now for what is long past.
    until("the telephone's clock went on meanwhile", || {
        let told_ms = clock().map(|now| u128::from(now.wrapping_sub(from) / 8));
        told_ms.is_some_and(|told_ms| told_ms.abs_diff(began.elapsed().as_millis()) < 100)
    });
    // The other side holds, too, and is agreed to.
    bench.runtime.block_on(call.reinvite(telephone.sdp("8 101", "sendonly")));
    let CallEvent::ReinviteAccepted { sdp } = bench.next(&mut call) else { panic!("not agreed") };
    assert!(sdp.contains("a=recvonly"), "{sdp}");
    until("it is shown", || bench.view(PERSON).calls[0].held_there);
    assert_eq!(bench.state(PERSON, id), Some(ConsoleCallState::Talking));
}

/// It does not mind the hold, and goes on sending for a quarter of an hour.
#[test]
fn who_is_held_for_long_is_heard_again() {
    let bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(true, 440.0);
    let _call = bench.answered(PERSON, line, 1, &telephone, "96 102");
    let id = CallId([1; 16]);
    until("it is heard", || browser.hears(440.0));
    bench.act(PERSON, line, Act::Hold(id, true)).unwrap();
    until("it is held", || bench.state(PERSON, id) == Some(ConsoleCallState::Held));
    telephone.heard(|heard| heard.ahead = 45_000);
    browser.forget();
    bench.act(PERSON, line, Act::Hold(id, false)).unwrap();
    until("it is heard again", || browser.hears(440.0));
    // One that counts anew while it talks.
    telephone.heard(|heard| heard.ahead = heard.ahead.wrapping_add(45_000));
    browser.forget();
    until("it is still heard", || browser.hears(440.0));
}

#[test]
fn who_answers_another_call_holds_the_first() {
    let bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let (first, second) = (Telephone::new(false, 440.0), Telephone::new(true, 880.0));
    let mut held = bench.answered(PERSON, line, 1, &first, "8 101");
    until("the first is heard", || browser.hears(440.0) && first.hears(660.0));
    let _talks = bench.answered(PERSON, line, 2, &second, "96 102");
    let CallEvent::Reinvite { sdp } = bench.next(&mut held) else { panic!("no change") };
    bench.runtime.block_on(held.accept_reinvite(first.sdp("8 101", "recvonly")));
    assert!(sdp.contains("a=sendonly"), "{sdp}");
    until("the second is heard alone", || {
        browser.hears(880.0) && second.hears(660.0) && !browser.hears(440.0)
    });
    let [one, two] = [1, 2].map(|n| bench.state(PERSON, CallId([n; 16])));
    assert_eq!((one, two), (Some(ConsoleCallState::Held), Some(ConsoleCallState::Talking)));
    let numbers = browser.seen(|seen| seen.numbers.clone());
    assert!(numbers.windows(2).all(|two| two[1] == two[0] + 1), "one stream: {numbers:?}");
}

#[test]
fn early_sound_is_heard_and_nothing_is_said_before_the_answer() {
    let mut bench = Bench::new();
    let (browser, line) = bench.console(PERSON, 660.0);
    let telephone = Telephone::new(false, 440.0);
    let id = bench.act(PERSON, line, Act::Call { to: "95598".into() }).unwrap();
    let incoming = bench.incoming();
    telephone.aim(&incoming.offer);
    let sdp = telephone.sdp("8 101", "sendrecv");
    bench.runtime.block_on(incoming.call.ring(183, Some(sdp)));
    until("it hears the announcement", || browser.hears(440.0));
    let shown = bench.view(PERSON).calls.remove(0);
    assert_eq!((shown.state, shown.early), (ConsoleCallState::Dialling, true));
    assert!(telephone.heard(|heard| heard.got.is_empty()));
    bench.runtime.block_on(incoming.call.refuse(486, "Busy Here"));
    until("it is busy", || bench.state(PERSON, id) == Some(ConsoleCallState::Ended));
    let why = bench.view(PERSON).calls.remove(0).why.unwrap();
    assert!(why.zh.contains("忙") && why.en.contains("busy"), "{why:?}");
}
