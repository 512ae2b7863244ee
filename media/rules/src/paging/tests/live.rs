//! Live speech, and loudspeakers that are dialled.

use super::*;

fn live(n: u8, numbers: &[u16]) -> Page {
    let page = Page { is_live: true, repeat: 1, clip_ms: 180_000, ..page(n, numbers) };
    wanting(Grade::Answered, 10, page)
}

/// Ready five seconds after its answer.
fn village() -> Loudspeaker {
    Loudspeaker { dial_up_ms: Some(5_000), ..horn(99) }
}

fn village_says(site: &mut Bench, events: &[PagingEvent]) {
    let call = *site.open.iter().rfind(|(_, (_, who))| *who == village()).unwrap().0;
    events.iter().for_each(|event| site.hear(call, *event));
}

#[test]
fn a_live_page_ends_when_the_last_word_has_been_played() {
    let mut site = Bench::new();
    site.order(live(1, &[11, 12]));
    site.answer(&[11, 12]);
    site.wait(8_000);
    site.input(PagingInput::Spoken { key: key(1), length_ms: 9_500, left_ms: 1_500 });
    site.wait(1_799);
    assert_eq!(site.report(1), None);
    site.wait(1);
    assert_eq!(site.ended(1), (EffectResult::Done, proof(Grade::Answered, 2, 2)));
}

#[test]
fn live_speech_interrupts_a_recording_of_its_priority_and_waits_for_nothing() {
    let mut site = Bench::new();
    site.order(page(1, &[11]));
    site.answer(&[11]);
    site.order(live(2, &[11]));
    assert!(matches!(site.ended(1).0, EffectResult::Failed { .. }));
    site.answer(&[11]);
    site.order(live(3, &[11]));
    assert!(
        matches!(site.ended(3).0, EffectResult::Failed { why } if why.contains("holds the zone"))
    );
    site.wait(1_000);
    site.cease(2);
    assert_eq!(site.ended(2), (EffectResult::Ceased, proof(Grade::Answered, 1, 1)));
}

#[test]
fn an_evacuation_goes_before_any_live_speech() {
    let red = |page| Page { priority: Priority::Evacuation, ..page };
    let mut site = Bench::new();
    site.order(red(live(1, &[11])));
    site.answer(&[11]);
    site.order(red(page(2, &[11])));
    site.answer(&[11]);
    site.order(red(live(3, &[11])));
    assert_eq!([1, 2, 3].map(|n| site.report(n).is_some()), [true, false, true]);
}

#[test]
fn a_village_may_ring_for_long_and_then_hears_all_that_was_said() {
    let mut site = Bench::new();
    site.order(Page { speakers: vec![horn(11), village()], ..live(1, &[]) });
    site.answer(&[11]);
    village_says(&mut site, &[PagingEvent::Sent, PagingEvent::Ringing]);
    site.wait(4_000);
    site.input(PagingInput::Spoken { key: key(1), length_ms: 5_000, left_ms: 1_000 });
    site.wait(16_000);
    assert_eq!(site.state(11), SpeakerState::Played);
    village_says(&mut site, &[PagingEvent::Answered, PagingEvent::Sounding]);
    site.wait(10_299);
    assert_eq!(site.report(1), None);
    site.wait(1);
    assert_eq!(site.ended(1), (EffectResult::Done, proof(Grade::Answered, 2, 2)));
}

#[test]
fn reports_of_a_gateway_are_no_evidence_for_a_village() {
    let mut site = Bench::new();
    site.order(wanting(Grade::Receiving, 10, Page { speakers: vec![village()], ..page(1, &[]) }));
    village_says(&mut site, &[PagingEvent::Sent, PagingEvent::Ringing]);
    site.wait(25_000);
    village_says(
        &mut site,
        &[PagingEvent::Answered, PagingEvent::Sounding, PagingEvent::Receiving],
    );
    site.wait(60_000);
    assert_eq!(site.plays(), [2]);
    let (result, seen) = site.ended(1);
    assert!(matches!(result, EffectResult::Failed { .. }));
    assert_eq!(seen, proof(Grade::Answered, 1, 1));
}

#[test]
fn a_village_without_its_pin_is_played_to_and_does_not_count_as_answered() {
    let mut site = Bench::new();
    let speakers = vec![Loudspeaker { lacks_pin: true, ..village() }];
    site.order(Page { speakers, ..page(1, &[]) });
    let call = *site.open.keys().next().unwrap();
    for event in [PagingEvent::Sent, PagingEvent::Answered, PagingEvent::Sounding] {
        site.hear(call, event);
    }
    site.wait(60_000);
    let (result, seen) = site.ended(1);
    assert!(matches!(result, EffectResult::Failed { why } if why.contains("no PIN")));
    assert_eq!((seen, site.plays()), (proof(Grade::Sent, 1, 1), vec![2]));
}

#[test]
fn a_plan_does_not_wait_behind_a_typed_text_of_its_priority() {
    for priority in [Priority::Notice, Priority::Evacuation] {
        let typed = |n| Page { priority, chime_ms: 1_400, clip_ms: 60_000, ..page(n, &[11]) };
        let mut site = Bench::new();
        site.order(typed(1));
        site.answer(&[11]);
        site.order(Page { priority, ..page(2, &[11]) });
        site.answer(&[11]);
        site.order(typed(3));
        assert_eq!([1, 2, 3].map(|n| site.report(n).is_some()), [true, false, false]);
        assert_eq!(site.plays().len(), 2);
    }
}

#[test]
fn the_next_sentence_is_spoken_while_a_village_still_rings_for_the_first() {
    let mut site = Bench::new();
    site.order(Page { speakers: vec![horn(11), village()], ..live(1, &[]) });
    site.answer(&[11]);
    village_says(&mut site, &[PagingEvent::Sent, PagingEvent::Ringing]);
    site.input(PagingInput::Spoken { key: key(1), length_ms: 5_000, left_ms: 1_000 });
    site.wait(2_000);
    site.order(live(2, &[11]));
    site.answer(&[11]);
    village_says(&mut site, &[PagingEvent::Answered, PagingEvent::Sounding]);
    site.wait(11_000);
    assert_eq!(site.ended(1), (EffectResult::Done, proof(Grade::Answered, 2, 2)));
    assert_eq!((site.report(2).is_some(), site.plays().len()), (false, 3));
}

#[test]
fn an_evacuation_gets_the_only_outside_line_from_a_notice() {
    let other = Loudspeaker { dial_up_ms: Some(5_000), ..horn(98) };
    let mut site = Bench::new();
    let zone = "5409".parse().unwrap();
    let speakers = vec![other.clone()];
    site.order(Page { zone, speakers, priority: Priority::Notice, ..page(1, &[]) });
    site.order(Page { speakers: vec![village()], priority: Priority::Evacuation, ..page(2, &[]) });
    village_says(&mut site, &[PagingEvent::Sent, PagingEvent::Refused { code: 503 }]);
    let called = |site: &Bench| site.open.values().map(|(_, who)| who.clone()).collect::<Vec<_>>();
    assert_eq!(called(&site), []);
    site.wait(2_000);
    assert_eq!(called(&site).first(), Some(&village()));
}
