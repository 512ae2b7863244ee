//! Broadcasts, and stopping one zone of a run.

use weir_model::intent::Broadcast;

use super::*;

fn broadcast(zones: &[&str], sound: Sound, level: Level) -> IntentBody {
    let zones = zones.iter().map(|zone| ZoneName::try_from((*zone).to_owned()).unwrap()).collect();
    IntentBody::Broadcast(Broadcast { zones, sound, repeat: 2, level })
}

fn text(words: &str) -> Sound {
    Sound::Text(words.into())
}

fn order(site: &mut Bench, n: u8, who: &str, body: IntentBody) -> &'static str {
    let intent = site.intent(n, who, body);
    site.send(&intent).code()
}

fn stop_zone(run: u8, zone: &str) -> IntentBody {
    IntentBody::StopZone { activation: run_of(run), zone: ZoneId::new(zone).unwrap() }
}

#[test]
fn a_typed_text_sounds_in_its_zones_and_stays_with_its_run() {
    let mut site = Bench::new();
    let body = broadcast(&["5401", "5403"], text("十分钟后开闸"), Level::Clear);
    assert_eq!(order(&mut site, 1, "zhao", body), "started");
    assert_eq!(site.zones(), ["5401", "5403"]);
    site.all_heard();
    site.restart_after(5_000);
    let run = site.run(1);
    assert_eq!((run.typed.as_deref(), run.level), (Some("十分钟后开闸"), Level::Yellow));
    assert_eq!(site.ended(1), Some(ActivationEnd::Completed));
}

#[test]
fn a_broadcast_that_cannot_be_is_refused_by_name() {
    let mut site = Bench::new();
    for (n, body, code) in [
        (1, broadcast(&["5401", "6401"], Sound::Live, Level::Yellow), "zone-unknown"),
        (2, broadcast(&[], Sound::Live, Level::Yellow), "zone-count"),
        (3, broadcast(&["5401"], text(" 。！"), Level::Yellow), "unspeakable"),
        (4, broadcast(&["5401"], text(&"水".repeat(201)), Level::Yellow), "unspeakable"),
        (5, broadcast(&["5401"], Sound::Live, Level::Red), "denied"),
    ] {
        assert_eq!(order(&mut site, n, "zhao", body), code);
    }
    assert!(site.sounded.is_empty());
}

#[test]
fn live_speech_is_never_played_again() {
    let mut site = Bench::new();
    assert_eq!(
        order(&mut site, 1, "wang", broadcast(&["5401"], Sound::Live, Level::Red)),
        "started"
    );
    site.restart_after(1_000);
    site.wait_ms(10_000);
    assert_eq!((site.step(1, "page"), site.sounded.len()), (StepState::Unknown, 1));
    let EffectKey { activation, step, target, .. } = key(1, "page", "5401", 1);
    let again = site.intent(2, "wang", IntentBody::Repeat { activation, step, target });
    assert_eq!(site.send(&Intent { attempt: 2, ..again }).code(), "not-repeatable");
}

#[test]
fn a_stopped_zone_stays_silent_in_later_steps_and_over_a_restart() {
    let mut site = Bench::new();
    site.launch(1, "li", "P-38-page");
    assert_eq!(order(&mut site, 2, "zhao", stop_zone(1, "5403")), "outranked");
    assert_eq!(order(&mut site, 3, "chen", stop_zone(1, "6401")), "zone-not-paged");
    assert_eq!(order(&mut site, 4, "chen", stop_zone(1, "5403")), "zone-stopped");
    let states: Vec<_> = site.run(1).steps[0].targets.iter().map(|one| one.state).collect();
    assert_eq!(states, [StepState::Running, StepState::Running, StepState::Vetoed]);
    site.all_heard();
    site.restart_after(1_000);
    site.wait_ms(100_000);
    assert_eq!(site.step(1, "s4"), StepState::Vetoed);
    assert_eq!(site.zones(), ["5401", "5402", "5403"]);
    assert_eq!(site.run(1).unreached(), []);
}

#[test]
fn launching_the_plan_again_lets_a_stopped_zone_hear_what_follows() {
    let mut site = Bench::new();
    site.launch(1, "li", "P-38-page");
    assert_eq!(order(&mut site, 2, "li", stop_zone(1, "5403")), "zone-stopped");
    assert_eq!(site.launch(3, "wang", "P-38-page").code(), "joined");
    site.all_heard();
    site.wait_ms(100_000);
    assert_eq!(site.zones(), ["5401", "5402", "5403", "5403"]);
}
