//! The parts of an area warning at their site.

use super::people::{MINUTE_MS, person_key};
use super::*;

const TEXT: &str = "请转移 {site}";

fn calls(people: &[&str]) -> AreaPart {
    AreaPart {
        zones: Vec::new(),
        people: people.iter().map(|id| PersonId::new(*id).unwrap()).collect(),
        calls: true,
        texts: false,
        text: TEXT.into(),
        level: Level::Red,
        repeat: 2,
        lines: 1,
        window_s: 1_800,
    }
}

fn order(site: &mut Bench, n: u8, who: &str, part: AreaPart) -> &'static str {
    let intent = site.intent(n, who, IntentBody::Area(part));
    site.send(&intent).code()
}

#[test]
fn the_listed_are_paged_called_and_texted_at_once_and_only_once() {
    let mut site = Bench::new();
    let zones = ["5401", "6401"].map(|id| ZoneId::new(id).unwrap()).to_vec();
    let part = AreaPart { zones, texts: true, lines: 8, ..calls(&["jiang", "hu"]) };
    assert_eq!(order(&mut site, 1, "zhao", part.clone()), "denied");
    assert_eq!(order(&mut site, 2, "li", part.clone()), "started");
    assert_eq!(site.zones(), ["5401", "jiang", "hu", "jiang", "hu"]);
    assert!(matches!(&site.sounded[4].action, EffectAction::Message { text, .. } if text == TEXT));
    assert_eq!(site.run(2).steps[0].elsewhere.len(), 1, "6401 is shown as not paged");
    for one in site.sounded.clone() {
        site.report(&one.key, EffectResult::Done, Some(Grade::Heard));
    }
    site.restart_after(1_000);
    assert_eq!(order(&mut site, 2, "li", part), "started");
    assert_eq!((site.sounded.len(), site.run(2).typed.as_deref()), (5, Some(TEXT)));
}

#[test]
fn parts_take_turns_on_the_lines_for_as_long_as_they_need_and_over_a_restart() {
    let mut site = Bench::new();
    order(&mut site, 1, "li", calls(&["jiang", "hu"]));
    order(&mut site, 2, "li", calls(&["deng"]));
    site.wait_ms(6 * MINUTE_MS);
    assert_eq!(site.zones(), ["jiang"]);
    site.report(&person_key(1, AREA_CALL_STEP, "jiang", 1), EffectResult::Done, Some(Grade::Heard));
    assert_eq!(site.zones(), ["jiang", "hu"]);
    site.restart_after(1_000);
    site.wait_ms(MINUTE_MS);
    assert_eq!(site.zones(), ["jiang", "hu", "deng"]);
}

#[test]
fn nobody_is_rung_in_place_of_a_duty_officer_who_does_not_answer() {
    let mut site = Bench::new();
    order(&mut site, 1, "li", calls(&["gao"]));
    for attempt in [1, 2] {
        site.report(&person_key(1, AREA_CALL_STEP, "gao", attempt), failed(), None);
        site.wait_ms(MINUTE_MS);
    }
    assert_eq!((site.sounded.len(), site.step(1, AREA_CALL_STEP)), (2, StepState::Failed));
}

#[test]
fn another_part_does_not_end_the_retries_of_a_message() {
    let mut site = Bench::new();
    let texts = |who| AreaPart { calls: false, texts: true, ..calls(&[who]) };
    order(&mut site, 1, "li", texts("jiang"));
    let down = EffectResult::Unreachable { why: "no gateway".into() };
    site.report(&person_key(1, AREA_MESSAGE_STEP, "jiang", 1), down, None);
    order(&mut site, 2, "li", texts("hu"));
    site.wait_ms(MINUTE_MS);
    assert_eq!(site.zones(), ["jiang", "hu", "jiang"]);
}

#[test]
fn calls_that_find_no_line_use_up_no_attempt_and_are_given_up_after_two_minutes() {
    let no_line = || EffectResult::Unreachable { why: "no_way".into() };
    for (then, end) in
        [(vec![failed(), failed()], StepState::Failed), (vec![no_line()], StepState::Unreachable)]
    {
        let mut site = Bench::new();
        order(&mut site, 1, "li", calls(&["jiang"]));
        let outage = [10_000, 30_000, 90_000].map(|pause_ms| (no_line(), pause_ms));
        let all = outage.into_iter().chain(then.into_iter().map(|result| (result, 5_000)));
        for (attempt, (result, pause_ms)) in (1_u16..).zip(all) {
            site.report(&person_key(1, AREA_CALL_STEP, "jiang", attempt), result, None);
            site.wait_ms(pause_ms - 100);
            assert_eq!(site.sounded.len(), usize::from(attempt));
            site.wait_ms(200);
        }
        assert_eq!(site.run(1).steps[0].targets[0].state, end);
    }
}

#[test]
fn who_is_called_again_may_wait_for_a_line_as_long_as_the_first_time() {
    let mut site = Bench::new();
    order(&mut site, 1, "li", calls(&["jiang"]));
    site.restart_after(1_000);
    site.wait_ms(MINUTE_MS);
    order(&mut site, 2, "li", calls(&["hu"]));
    let key = person_key(1, AREA_CALL_STEP, "jiang", 2);
    let body =
        IntentBody::Repeat { activation: key.activation, step: key.step, target: key.target };
    let again = Intent { attempt: 2, ..site.intent(3, "li", body) };
    assert_eq!(site.send(&again).code(), "repeats");
    site.wait_ms(6 * MINUTE_MS);
    site.report(&person_key(2, AREA_CALL_STEP, "hu", 1), EffectResult::Done, Some(Grade::Heard));
    assert_eq!(site.zones(), ["jiang", "hu", "jiang"]);
}

#[test]
fn a_head_is_missed_as_soon_as_his_calls_are_over_while_messages_and_other_calls_go_on() {
    let mut site = Bench::new();
    order(&mut site, 1, "li", AreaPart { texts: true, lines: 2, ..calls(&["jiang", "hu"]) });
    let down = EffectResult::Unreachable { why: "no gateway".into() };
    site.report(&person_key(1, AREA_MESSAGE_STEP, "jiang", 1), down, None);
    let never_answers = |site: &mut Bench, who| {
        for attempt in [1, 2] {
            site.wait_ms(REDIAL_DELAY_MS);
            assert_eq!(site.run(1).unreached(), []);
            site.report(&person_key(1, AREA_CALL_STEP, who, attempt), failed(), None);
        }
        assert_eq!(site.run(1).tries_again(), [person_key(1, AREA_CALL_STEP, who, 3)]);
        (site.ended(1), site.run(1).unreached()[0].missed, site.run(1).misses())
    };
    assert_eq!(never_answers(&mut site, "jiang"), (None, 1, 1));

    let key = person_key(1, AREA_CALL_STEP, "jiang", 3);
    let EffectKey { activation, step, target, attempt } = key.clone();
    let again = site.intent(2, "li", IntentBody::Repeat { activation, step, target });
    assert_eq!(site.send(&Intent { attempt, ..again }).code(), "repeats");
    site.report(&key, EffectResult::Done, Some(Grade::Heard));
    assert_eq!(never_answers(&mut site, "hu"), (None, 1, 2));
}
