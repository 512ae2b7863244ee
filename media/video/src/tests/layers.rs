//! Sources in layers over a dish: one at a time, and with rates that fit.

use weir_media_rules::video::Rung;
use weir_model::id::ConferenceId;

use super::world::World;
use super::*;
use crate::camera::CameraAddress;
use crate::{CameraSource, WatchState};

fn seat(name: &str) -> CameraId {
    CameraId::new(format!("seat-{name}")).unwrap()
}

/// The dam, whose dish leaves pictures 170 kbit/s. Two people there are in one meeting, and the
/// third is in another.
fn meeting(seed: u64) -> World {
    let mut world = World::new(seed);
    for camera in [seat("a"), seat("b"), seat("c")] {
        let address = CameraAddress::Layer { camera: camera.clone(), is_small: false };
        let source = CameraSource { site: site("dam"), receiver: None, address };
        world.facts.lock().unwrap().cameras.insert(camera, source);
    }
    let meetings = [("a", 1), ("b", 1), ("c", 2)].map(|(who, id)| (seat(who), ConferenceId(id)));
    world.machines[&DAM].roster.set_meetings(meetings.into());
    world.budget(DAM, CENTRE, 170_000);
    world
}

#[test]
fn the_new_speaker_has_the_whole_dish_at_once_and_gives_it_back_when_nobody_watches() {
    for seed in 1..=3 {
        let mut world = meeting(seed);
        world.loss_ppm = 0;
        let first = world.watch_camera(CENTRE, &seat("a"));
        world.run(8_000);
        assert_eq!(world.state(first), WatchState::Moving);
        let second = world.watch_camera(CENTRE, &seat("b"));
        world.until(2_000, |world| !world.eyes[second].frames.is_empty());
        let (seen, carried) = (world.eyes[first].frames.len(), world.carried(DAM, CENTRE));
        world.run(8_000);
        let states = [first, second].map(|eyes| world.state(eyes));
        assert_eq!(states, [WatchState::NoRoom, WatchState::Moving]);
        assert_eq!(world.eyes[first].frames.len(), seen);
        assert!(world.carried(DAM, CENTRE) - carried <= 170_000);
        assert!(!world.rung(DAM).iter().any(|rung| matches!(rung, Rung::Still { .. })));

        world.eyes.pop();
        world.until(4_000, |world| world.eyes[first].frames.len() > seen);
    }
}

#[test]
fn a_seat_that_nobody_watches_leaves_the_dish_at_once() {
    let mut world = meeting(1);
    world.watch_camera(CENTRE, &seat("a"));
    world.run(5_000);
    assert_eq!(world.machines[&DAM].director.stats().streams_out, 1);
    world.eyes.clear();
    world.until(600, |world| world.machines[&DAM].director.stats().streams_out == 0);
}

#[test]
fn a_thin_dish_limits_the_small_layer_and_leaves_the_large_to_the_others() {
    let mut world = meeting(1);
    let eyes = world.watch_camera(CENTRE, &seat("a"));
    let mut at = |kbit_s: u64| {
        world.budget(DAM, CENTRE, kbit_s * 1_000);
        world.run(20_000);
        let told = world.machines[&DAM].roster.demand(&seat("a"));
        (told.large_kbit_s, told.small_kbit_s, world.state(eyes))
    };
    assert!(matches!(at(800), (Some(300..=560), _, WatchState::Moving)));
    assert!(matches!(at(170), (None, Some(40..=100), WatchState::Moving)));
    assert!(matches!(at(40), (None, None, WatchState::Still { .. })));
    assert_eq!(at(2), (None, None, WatchState::NoRoom));
}

#[test]
fn two_meetings_share_a_dish_equally_at_each_step() {
    let mut world = meeting(1);
    let earlier = world.watch_camera(CENTRE, &seat("a"));
    world.run(5_000);
    let later = world.watch_camera(CENTRE, &seat("c"));
    let mut at = |kbit_s: u64| {
        world.budget(DAM, CENTRE, kbit_s * 1_000);
        world.run(15_000);
        let seen = |world: &World| [earlier, later].map(|eyes| world.eyes[eyes].frames.len());
        let (before, carried) = (seen(&world), world.carried(DAM, CENTRE));
        world.run(16_000);
        assert!(world.carried(DAM, CENTRE) - carried <= kbit_s * 2_100);
        let go_on = seen(&world).into_iter().zip(before).map(|(now, before)| now > before);
        let states = [earlier, later].map(|eyes| world.state(eyes));
        assert!(go_on.eq(states.iter().map(|state| *state != WatchState::NoRoom)), "{states:?}");
        states
    };
    assert_eq!(at(400), [WatchState::Moving, WatchState::Moving]);
    assert!(matches!(at(170), [WatchState::Still { .. }, WatchState::Still { .. }]));
    assert_eq!(at(4), [WatchState::NoRoom, WatchState::NoRoom]);
}

#[test]
fn a_new_speaker_takes_nothing_from_another_meeting() {
    let mut world = meeting(1);
    world.loss_ppm = 0;
    world.budget(DAM, CENTRE, 400_000);
    let [other, first] = ["c", "a"].map(|who| world.watch_camera(CENTRE, &seat(who)));
    world.run(8_000);
    let (second, seen) = (world.watch_camera(CENTRE, &seat("b")), world.eyes[other].frames.len());
    world.run(8_000);
    let states = [other, first, second].map(|eyes| world.state(eyes));
    assert_eq!(states, [WatchState::Moving, WatchState::NoRoom, WatchState::Moving]);
    // It has five frames a second.
    assert!(world.eyes[other].frames.len() >= seen + 38);
}
