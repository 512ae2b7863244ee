//! Several numbers, together and one after the other.

use super::*;

#[test]
fn nobody_picks_up_and_the_next_group_rings() {
    let route = ordinary(vec![group(&["5402", "5403"], 20), group(&["5404"], 30)]);
    let mut bench = Bench::calls(route, &plain(1));
    assert_eq!(bench.dialled(), ["5402", "5403"]);
    let (b, c) = (bench.place("5402", 1)[0], bench.place("5403", 1)[0]);
    bench.rings(b);
    let outputs = bench.wait(20 * S);
    assert_eq!(hangs_up(&outputs), [CallSide::Callee(b), CallSide::Callee(c)]);
    assert_eq!(bench.dialled(), ["5402", "5403", "5404"]);
    let d = bench.place("5404", 1)[0];
    assert_eq!(bench.rings(d), [], "the caller's telephone rings already");
    let outputs = bench.wait(30 * S);
    assert_eq!(hangs_up(&outputs), [CallSide::Callee(d)]);
    assert_eq!((bench.refused(), bench.why()), (Some(480), CallEndReason::NoAnswer));
}

#[test]
fn when_all_of_a_group_refused_the_next_does_not_wait() {
    let route = ordinary(vec![group(&["5402", "5403"], 20), group(&["5404"], 30)]);
    let mut bench = Bench::calls(route, &plain(1));
    let b = bench.place("5402", 1)[0];
    bench.refuses(b, 486);
    assert_eq!(bench.dialled().len(), 2, "5403 may still ring");
    bench.not_placed("5403", NotPlaced::NotRegistered);
    assert_eq!(bench.dialled().len(), 3);
    let d = bench.place("5404", 1)[0];
    bench.answers(d, &plain(4));
    assert_eq!(bench.bridge.by(), Some("5404"));
    bench.input(CallInput::HangUp);
}

#[test]
fn a_number_placed_after_its_groups_time_is_hung_up() {
    let route = ordinary(vec![group(&["5402"], 20), group(&["5404"], 30)]);
    let mut bench = Bench::calls(route, &plain(1));
    bench.wait(20 * S);
    let b = bench.place("5402", 2);
    assert_eq!(bench.watch.open.len(), 0, "{b:?}");
    let d = bench.place("5404", 1)[0];
    bench.answers(d, &plain(4));
    bench.hear(CallSide::Caller, LegEvent::Ended);
}

#[test]
fn all_groups_together_ring_three_minutes_at_most() {
    let route = ordinary(vec![group(&["5402"], 170), group(&["5403"], 170)]);
    let mut bench = Bench::calls(route, &plain(1));
    bench.place("5402", 1);
    bench.wait(170 * S);
    let Some(CallOutput::Dial { ring_ms, .. }) = bench.log.last() else { panic!() };
    assert_eq!(*ring_ms, 10 * S);
    bench.place("5403", 1);
    bench.wait(10 * S);
    assert_eq!((bench.refused(), bench.why()), (Some(480), CallEndReason::NoAnswer));
}

#[test]
fn a_number_named_twice_is_rung_once_and_a_trunk_once_for_each_it_dials() {
    let through = |dial: &str| Dial { number: "P290".into(), dial: Some(dial.into()), at: None };
    let numbers = vec![dial("5402"), dial("5402"), through("119"), through("110"), through("119")];
    let mut bench = Bench::calls(ordinary(vec![Group::new(numbers, 9 * S)]), &plain(1));
    assert_eq!(bench.dialled(), ["5402", "P290", "P290"]);
    bench.hear(CallSide::Caller, LegEvent::Ended);
    bench.wait(10 * S);
}

/// Its registration stands for an hour after it lost its power.
#[test]
fn a_dead_gateway_does_not_hold_up_the_next_line() {
    let route = ordinary(through(&["P290", "P291"], "19900000127", 60));
    let mut bench = Bench::calls(route, &plain(1));
    let dead = bench.place("P290", 1)[0];
    assert_eq!(hangs_up(&bench.wait(5 * S)), [CallSide::Callee(dead)]);
    let last = bench.place("P291", 1)[0];
    assert_eq!(bench.wait(59 * S), [], "there is no other to try");
    bench.answers(last, &plain(2));
    assert_eq!(bench.bridge.by(), Some("P291"));
    bench.hear(CallSide::Caller, LegEvent::Ended);
}

#[test]
fn a_gateway_that_has_the_call_is_given_its_time() {
    let route = ordinary(through(&["P290", "P291"], "19900000127", 60));
    let mut bench = Bench::calls(route, &plain(1));
    let line = bench.place("P290", 1)[0];
    bench.hear(CallSide::Callee(line), LegEvent::Trying);
    assert_eq!(bench.wait(59 * S), []);
    assert_eq!(hangs_up(&bench.wait(S)), [CallSide::Callee(line)]);
    assert_eq!(bench.dialled(), ["P290", "P291"], "nobody's telephone rang");
    bench.place("P291", 1);
    bench.hear(CallSide::Caller, LegEvent::Ended);
}

#[test]
fn whose_telephone_rang_in_vain_is_not_rung_again_through_the_next_line() {
    for (code, lines) in [(None, 1), (Some(480), 1), (Some(486), 1), (Some(503), 2)] {
        let route = ordinary(through(&["P290", "P291"], "19900000127", 60));
        let mut bench = Bench::calls(route, &plain(1));
        let line = bench.place("P290", 1)[0];
        bench.rings(line);
        bench.wait(10 * S);
        match code {
            Some(code) => bench.refuses(line, code),
            None => bench.wait(60 * S),
        };
        assert_eq!(bench.dialled().len(), lines, "{code:?}");
        assert_eq!(bench.refused(), (lines == 1).then_some(code.unwrap_or(480)));
        bench.hear(CallSide::Caller, LegEvent::Ended);
    }
}

#[test]
fn a_wrong_number_is_not_tried_on_the_next_line_and_its_caller_hears_that_it_is_wrong() {
    for code in [404, 484, 604] {
        let route = ordinary(through(&["P290", "P291", "P292"], "19900000127", 60));
        let mut bench = Bench::calls(route, &plain(1));
        bench.place("P290", 1);
        bench.wait(5 * S);
        let line = bench.place("P291", 1)[0];
        bench.refuses(line, code);
        assert_eq!(bench.dialled(), ["P290", "P291"]);
        assert_eq!(bench.refused(), Some(code));
    }
}

#[test]
fn who_declines_within_seconds_is_not_rung_again_through_the_next_line() {
    let (ring, tone) = (Some((180, String::new())), Some((183, plain(2))));
    for (before, after_ms, code, lines) in [
        (&ring, 2 * S, 486, 1),
        (&ring, 2 * S, 600, 1),
        (&ring, 0, 603, 1),
        (&tone, 2 * S, 486, 1),
        (&tone, 2 * S, 603, 1),
        // These may be the gateway's own refusals.
        (&ring, 0, 486, 2),
        (&ring, 2 * S, 503, 2),
        (&None, 2 * S, 486, 2),
        (&None, 2 * S, 603, 2),
    ] {
        let route = ordinary(through(&["P290", "P291"], "19900000127", 60));
        let mut bench = Bench::calls(route, &plain(1));
        let line = bench.place("P290", 1)[0];
        if let Some((code, sdp)) = before.clone() {
            bench.hear(CallSide::Callee(line), LegEvent::Ringing { code, sdp });
        }
        bench.wait(after_ms);
        bench.refuses(line, code);
        assert_eq!(bench.dialled().len(), lines, "{code} {after_ms} ms after {before:?}");
        assert_eq!(bench.refused(), (lines == 1).then_some(code));
        bench.hear(CallSide::Caller, LegEvent::Ended);
    }
}

/// Gateways say 180 before they have tried.
#[test]
fn a_line_that_fails_soon_after_it_rang_makes_way_for_the_next() {
    let route = ordinary(through(&["P290", "P291"], "19900000127", 60));
    let mut bench = Bench::calls(route, &plain(1));
    let line = bench.place("P290", 1)[0];
    bench.rings(line);
    bench.wait(3 * S);
    bench.refuses(line, 480);
    assert_eq!(bench.dialled(), ["P290", "P291"]);
    bench.hear(CallSide::Caller, LegEvent::Ended);
}
