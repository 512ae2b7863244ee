//! Who steers, and that a camera never runs away.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use weir_model::intent::Priority;

use crate::camera::steering::SteerCommand::{Move, Preset, Step, Stop};
use crate::camera::steering::SteerOutcome::{Taken, Waiting};
use crate::camera::steering::SteerRank::{Alarm, Commander, Operator};
use crate::camera::steering::{
    Motion, SteerCommand, SteerOrder, SteerRank, SteerRefusal, Steering,
};

fn right() -> Motion {
    Motion::new(50, 0, 0)
}

fn order(holder: &str, rank: SteerRank, at: u64, command: SteerCommand) -> SteerOrder {
    let holder = holder.to_owned();
    SteerOrder { holder, rank, sequence: at, expires_ms: at + 300, over_satellite: false, command }
}

fn li(at: u64, command: SteerCommand) -> SteerOrder {
    order("li", Operator, at, command)
}

fn gate() -> SteerCommand {
    Preset("1".to_owned())
}

fn alarm(at: u64) -> SteerOrder {
    order("alarm", Alarm(Priority::Alert), at, gate())
}

#[test]
fn a_movement_stops_half_a_second_after_its_last_renewal() {
    let mut camera = Steering::default();
    assert_eq!(camera.order(0, li(0, Move(right()))), Ok(Taken(vec![Move(right())])));
    assert_eq!(camera.order(200, li(200, Move(right()))), Ok(Taken(vec![])));
    assert_eq!((camera.poll(699), camera.deadline_ms()), (vec![], Some(700)));
    assert_eq!((camera.poll(700), camera.deadline_ms()), (vec![Stop], None));
}

#[test]
fn an_unconfirmed_stop_is_repeated_ten_times() {
    let mut camera = Steering::default();
    camera.order(0, li(0, Move(right()))).unwrap();
    let mut stops = 0;
    for second in 1..30 {
        stops += camera.poll(second * 1_000).len();
        camera.stop_failed(second * 1_000);
    }
    assert_eq!(stops, 11);
}

#[test]
fn an_alarm_takes_the_camera_from_an_operator_and_an_equal_does_not() {
    let mut camera = Steering::default();
    camera.order(0, li(0, Move(right()))).unwrap();
    let held = |by: &str| Err(SteerRefusal::Held { by: by.to_owned() });
    assert_eq!(camera.order(1, order("wu", Operator, 1, Stop)), held("li"));
    assert_eq!(camera.order(2, alarm(2)), Ok(Taken(vec![Stop, gate()])));
    assert_eq!(camera.order(3, li(3, Move(right()))), held("alarm"));
    assert_eq!(camera.order(3_002, li(3_002, gate())), Ok(Taken(vec![gate()])));
}

#[test]
fn an_alarm_waits_for_a_commander_but_not_for_ever() {
    for (released, due) in [(5_000, vec![gate()]), (61_000, vec![])] {
        let mut camera = Steering::default();
        camera.order(0, order("he", Commander, 0, Stop)).unwrap();
        assert_eq!(camera.order(1, alarm(1)), Ok(Waiting));
        camera.order(released, order("he", Commander, released, Stop)).unwrap();
        assert!(camera.poll(released).is_empty());
        camera.release(released, "he");
        assert_eq!(camera.poll(released), due);
    }
}

#[test]
fn late_and_overtaken_commands_are_refused_but_not_a_late_stop() {
    let mut camera = Steering::default();
    assert_eq!(camera.order(301, li(0, gate())), Err(SteerRefusal::Late));
    camera.order(400, li(400, Move(right()))).unwrap();
    assert_eq!(camera.order(800, li(410, Stop)), Ok(Taken(vec![Stop])));
    let overtaken = SteerOrder { expires_ms: 9_000, ..li(405, Move(right())) };
    assert_eq!(camera.order(801, overtaken), Err(SteerRefusal::Late));
}

#[test]
fn over_a_satellite_only_steps_and_presets_pass() {
    let far = |at, command| SteerOrder { over_satellite: true, ..li(at, command) };
    let mut camera = Steering::with_timed_steps();
    assert_eq!(camera.order(0, far(0, Move(right()))), Err(SteerRefusal::Satellite));
    assert_eq!(camera.order(1, far(1, Step(right()))), Ok(Taken(vec![Move(right())])));
    assert_eq!(camera.poll(251), [Stop]);
    assert_eq!(camera.order(300, far(300, gate())), Ok(Taken(vec![gate()])));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(500), ..Default::default() })]

    #[test]
    fn a_camera_moves_only_while_its_holder_renews(
        events in prop::collection::vec((1..900_u64, 0..3_usize, 0..4_usize), 1..80),
    ) {
        let (mut camera, mut now) = (Steering::default(), 0_u64);
        let (mut moves, mut renewed) = (false, 0_u64);
        for (pause, who, what) in events {
            now += pause;
            let is_due = camera.deadline_ms().is_some_and(|at| at <= now);
            if is_due && camera.poll(now).contains(&Stop) {
                moves = false;
            }
            prop_assert!(!moves || now < renewed + 500);
            let (name, rank) =
                [("li", Operator), ("he", Commander), ("alarm", Alarm(Priority::Alert))][who];
            let command = [Move(right()), Step(right()), gate(), Stop][what].clone();
            if let Ok(Taken(sent)) = camera.order(now, order(name, rank, now, command)) {
                prop_assert_eq!(camera.holder(now), Some(name));
                renewed = if what == 0 { now } else { renewed };
                for one in sent {
                    moves = one != Stop && (moves || matches!(one, Move(_)));
                }
            }
        }
    }
}
