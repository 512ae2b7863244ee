//! What office telephones do with calls that ring: forward, pick up, park.

use super::*;

fn answer_to_pickup(outputs: &[CallOutput]) -> sdp::Audio {
    let answer = outputs.iter().find_map(|output| match output {
        CallOutput::AnswerPickup { sdp, .. } => Some(sdp::read(sdp).unwrap().audio),
        _ => None,
    });
    answer.unwrap_or_else(|| panic!("nobody was answered: {outputs:?}"))
}

#[test]
fn who_picks_a_call_up_talks_in_the_codecs_that_both_have() {
    let mut bench = Bench::calls(to_5402(), &said(1, "8 0 101", "sendrecv"));
    let rung = bench.place("5402", 1)[0];
    bench.rings(rung);
    let (leg, outputs) = bench.picks_up("5103", &said(3, "96 0 101", "sendrecv"));
    assert_eq!(numbers(&answer_to_pickup(&outputs)), [0, 101]);
    let told = outputs.iter().find_map(|output| match output {
        CallOutput::Answer { sdp } => Some(sdp::read(sdp).unwrap().audio),
        _ => None,
    });
    assert_eq!(numbers(&told.unwrap()), [0, 101]);
    assert_eq!(hangs_up(&outputs), [CallSide::Callee(rung)]);
    assert_eq!((bench.bridge.by(), bench.bridge.talks_to()), (Some("5103"), Some(leg)));
    assert_eq!(bench.aim(Side::B).unwrap().rtp.to_string(), "10.0.0.3:4000");
    // A second one comes too late.
    let (late, outputs) = bench.picks_up("5104", &plain(4));
    assert_eq!(hangs_up(&outputs), [CallSide::Callee(late)]);
    bench.hear(CallSide::Callee(leg), LegEvent::Ended);
}

#[test]
fn who_has_no_codec_of_the_callers_leaves_the_call_ringing() {
    let mut bench = Bench::calls(to_5402(), &said(1, "8 101", "sendrecv"));
    let rung = bench.place("5402", 1)[0];
    let (leg, outputs) = bench.picks_up("5103", "garbage");
    let refused = |output: &CallOutput| match output {
        CallOutput::RefuseMedia { leg: at, .. } => *at == CallSide::Callee(leg),
        _ => false,
    };
    assert!(outputs.iter().all(refused), "{outputs:?}");
    bench.answers(rung, &plain(2));
    assert_eq!(bench.bridge.by(), Some("5402"));
    bench.input(CallInput::HangUp);
}

#[test]
fn a_parked_caller_waits_for_whoever_takes_the_call_and_then_rings_who_parked_him() {
    let parked = Group { kind: GroupKind::Parked, ..group(&["*75402"], 120) };
    let route = || ordinary(vec![parked.clone(), group(&["5402"], 30)]);
    let mut bench = Bench::calls(route(), &plain(1));
    assert_eq!(bench.wait(119 * S), []);
    let (leg, _) = bench.picks_up("5103", &plain(3));
    assert_eq!(bench.bridge.talks_to(), Some(leg));
    bench.input(CallInput::HangUp);
    let mut bench = Bench::calls(route(), &plain(1));
    bench.wait(120 * S);
    assert_eq!(bench.dialled(), ["5402"]);
    bench.hear(CallSide::Caller, LegEvent::Ended);
    bench.place("5402", 1);
}

#[test]
fn all_telephones_of_a_number_that_is_forwarded_fall_silent() {
    let mut bench = Bench::calls(ordinary(vec![group(&["5402", "5403"], 60)]), &plain(1));
    let both = bench.place("5402", 2);
    let other = bench.place("5403", 1)[0];
    both.iter().for_each(|leg| drop(bench.rings(*leg)));
    let groups = vec![group(&["5101"], 20)];
    let from = RedirectedFrom::Number("5402".into());
    let outputs = bench.input(CallInput::Redirected { from, groups });
    let silent: Vec<CallSide> = both.into_iter().map(CallSide::Callee).collect();
    assert_eq!(hangs_up(&outputs), silent);
    let away = bench.place("5101", 1)[0];
    bench.refuses(other, 486);
    bench.answers(away, &plain(3));
    assert_eq!(bench.bridge.by(), Some("5101"));
    bench.input(CallInput::HangUp);
}

#[test]
fn somebody_else_is_called_though_the_telephone_is_off() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let dial = *bench.places.first_key_value().unwrap().0;
    bench.places.clear();
    let groups = vec![group(&["5101"], 20)];
    bench.input(CallInput::Redirected { from: RedirectedFrom::Dial(dial), groups });
    let away = bench.place("5101", 1)[0];
    bench.answers(away, &plain(3));
    assert_eq!(bench.bridge.by(), Some("5101"));
    bench.input(CallInput::HangUp);
}

#[test]
fn a_number_rings_on_beside_its_mobile_and_either_takes_the_call() {
    for (by, is_mobile_first) in [("5402", false), ("5290", true)] {
        let mut bench = Bench::calls(to_5402(), &plain(1));
        let desk = bench.place("5402", 1)[0];
        bench.rings(desk);
        let (from, groups) = (RedirectedFrom::Beside("5402".into()), vec![group(&["5290"], 60)]);
        assert_eq!(hangs_up(&bench.input(CallInput::Redirected { from, groups })), []);
        let mobile = bench.place("5290", 1)[0];
        let (first, other) = if is_mobile_first { (mobile, desk) } else { (desk, mobile) };
        assert_eq!(hangs_up(&bench.answers(first, &plain(2))), [CallSide::Callee(other)]);
        assert_eq!(bench.bridge.by(), Some(by));
        bench.input(CallInput::HangUp);
    }
}
