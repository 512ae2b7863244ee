//! Sound before the answer: ring-back tones, announcements, "powered off".

use super::*;

#[test]
fn the_first_device_that_makes_a_sound_is_heard() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let legs = bench.place("5402", 2);
    let outputs = bench.early(legs[0], 183, &said(2, "8", "sendrecv"));
    assert!(matches!(outputs.last(), Some(CallOutput::Ring { code: 183, sdp: Some(_) })));
    assert_eq!(numbers(&heard(&outputs)), [8]);
    // Both ways: an announcement may want a key.
    assert_eq!(bench.aim(Side::B).unwrap().leg, CallSide::Callee(legs[0]));
    assert!(bench.aim(Side::A).unwrap().is_receiving && bench.aim(Side::B).unwrap().is_receiving);
    // The other one only rings, and a 180 now would drown the sound.
    assert_eq!(bench.early(legs[1], 183, &plain(3)), []);
    assert_eq!(bench.rings(legs[1]), []);
    // Told again, nothing is new.
    assert_eq!(bench.early(legs[0], 183, &said(2, "8", "sendrecv")), []);

    let outputs = bench.answers(legs[1], &plain(3));
    assert_eq!(numbers(&heard(&outputs)), [8, 0, 101]);
    assert_eq!(hangs_up(&outputs), [CallSide::Callee(legs[0])]);
    assert_eq!(bench.aim(Side::B).unwrap().rtp, "10.0.0.3:4000".parse().unwrap());
    bench.input(CallInput::HangUp);
}

/// A caller keeps to the first description that it gets, which was another telephone's.
#[test]
fn whoever_heard_one_telephone_early_is_told_again_what_the_one_that_answered_takes() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let legs = bench.place("5402", 2);
    bench.early(legs[0], 183, &said(2, "8", "sendrecv"));
    let answered = bench.answers(legs[1], &said(3, "0", "sendrecv"));
    assert_eq!(numbers(&heard(&answered)), [0]);
    let told = bench.confirms(CallSide::Caller, "");
    assert!(
        matches!(told.as_slice(), [CallOutput::Reinvite { leg: CallSide::Caller, .. }]),
        "{told:?}"
    );
    assert_eq!(numbers(&heard(&told)), [0]);
    bench.agrees(CallSide::Caller, &said(1, "0", "sendrecv"));
    bench.input(CallInput::HangUp);
}

/// A carrier plays its ringing tone one way, and changes the session by UPDATE before it answers.
#[test]
fn early_media_that_changed_before_the_answer_is_offered_to_the_caller_again() {
    for (formats, direction) in [("0", "sendonly"), ("0", "inactive"), ("8", "sendrecv")] {
        let mut bench = Bench::calls(to_5402(), &plain(1));
        let leg = bench.place("5402", 1)[0];
        bench.early(leg, 183, &said(2, formats, direction));
        bench.early(leg, 183, &said(2, "0", "sendrecv"));
        bench.answers(leg, "");
        let told = bench.confirms(CallSide::Caller, "");
        let [CallOutput::Reinvite { leg: CallSide::Caller, sdp }] = told.as_slice() else {
            panic!("{formats} {direction}: {told:?}");
        };
        assert!(sdp.contains("a=sendrecv"), "{sdp}");
        assert_eq!(numbers(&heard(&told)), [0]);
        bench.agrees(CallSide::Caller, &said(1, "0", "sendrecv"));
        bench.input(CallInput::HangUp);
    }
}

/// Some send none with it: at a 180 the caller's telephone makes the tone itself until then.
#[test]
fn a_180_with_sound_is_told_as_one_and_its_answer_may_say_nothing_more() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let leg = bench.place("5402", 1)[0];
    let early = bench.early(leg, 180, &plain(2));
    assert!(matches!(early.last(), Some(CallOutput::Ring { code: 180, sdp: Some(_) })));
    let answered = bench.answers(leg, "");
    assert_eq!(sdp_of(&answered), sdp_of(&early));
    assert!(!answered.iter().any(|output| matches!(output, CallOutput::SetTarget { .. })));
    bench.input(CallInput::HangUp);
}

#[test]
fn ringing_after_sound_and_sound_after_ringing_are_told_though_nothing_else_is_new() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let leg = bench.place("5402", 1)[0];
    for code in [183, 180, 183] {
        let told = bench.early(leg, code, &plain(2));
        let Some(CallOutput::Ring { code: as_told, sdp: Some(_) }) = told.last() else { panic!() };
        assert_eq!(*as_told, code);
        assert_eq!(bench.early(leg, code, &plain(2)), []);
    }
    bench.hear(CallSide::Caller, LegEvent::Ended);
}

#[test]
fn when_the_sound_is_refused_the_caller_hears_the_others_ring() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let legs = bench.place("5402", 2);
    bench.early(legs[0], 183, &plain(2));
    bench.rings(legs[1]);
    let outputs = bench.refuses(legs[0], 486);
    assert_eq!(outputs.last(), Some(&CallOutput::Ring { code: 180, sdp: None }));
    assert_eq!((bench.aim(Side::A), bench.aim(Side::B)), (None, None));
    assert!(matches!(
        bench.early(legs[1], 183, &said(3, "0", "sendrecv")).last(),
        Some(CallOutput::Ring { code: 183, sdp: Some(_) })
    ));
    bench.hear(CallSide::Caller, LegEvent::Ended);
}

#[test]
fn sound_that_cannot_be_used_is_only_ringing() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let leg = bench.place("5402", 1)[0];
    assert_eq!(bench.early(leg, 183, "garbage"), []);
    assert_eq!(bench.early(leg, 180, "garbage"), [CallOutput::Ring { code: 180, sdp: None }]);
    assert_eq!(bench.aim(Side::B), None);
    bench.hear(CallSide::Caller, LegEvent::Ended);
}

#[test]
fn ringing_is_told_again_after_sound_that_broke_off() {
    let mut bench = Bench::calls(to_5402(), &plain(1));
    let legs = bench.place("5402", 2);
    assert_eq!(bench.early(legs[1], 180, "garbage"), [CallOutput::Ring { code: 180, sdp: None }]);
    bench.early(legs[0], 183, &plain(2));
    let outputs = bench.refuses(legs[0], 486);
    assert_eq!(outputs.last(), Some(&CallOutput::Ring { code: 180, sdp: None }));
    bench.input(CallInput::HangUp);
}
