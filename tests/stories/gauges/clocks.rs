//! A station's wrong clock is told from frames that it saved up over an outage.

use weir_dispatch::water::Mark;
use weir_gauges::civil_time::CivilTime;
use weir_gauges::sl651::ClockVerdict::{self, Late, Right, Wrong};
use weir_gauges::sl651::StationClock;

const HOUR: i64 = 60;
const DAY: i64 = 24 * HOUR;

fn at(minute: i64) -> CivilTime {
    CivilTime(1_784_419_200 + minute * 60)
}

/// Each frame as the minute at which it says it was sent, and that at which it arrives.
fn verdicts(frames: &[(i64, i64)]) -> Vec<ClockVerdict> {
    let mut clock = StationClock::default();
    frames.iter().map(|(sent, now)| clock.judge(Some(at(*sent)), at(*now), None)).collect()
}

#[test]
fn a_clock_that_is_days_or_hours_off_is_wrong_from_its_first_frame() {
    for off in [-2 * DAY, -8 * HOUR, 11, 400 * DAY] {
        assert_eq!(verdicts(&[(off, 0), (off + 10, 10)]), [Wrong, Wrong], "{off}");
        assert_eq!(verdicts(&[(0, 0), (off + 5, 5), (10, 10)]), [Right, Wrong, Right], "{off}");
    }
}

#[test]
fn a_clock_that_stood_still_during_a_power_cut_is_wrong() {
    assert_eq!(verdicts(&[(0, 0), (5, 2 * DAY), (65, 2 * DAY + 60)]), [Right, Wrong, Wrong]);
    assert_eq!(verdicts(&[(0, 0), (5, 300), (65, 360)]), [Right, Late, Wrong]);
}

#[test]
fn frames_that_were_saved_up_or_are_sent_again_keep_their_times() {
    let backlog = [(0, 0), (5, 300), (10, 300), (10, 301), (15, 301), (300, 301)];
    assert_eq!(verdicts(&backlog), [Right, Late, Late, Late, Late, Right]);
    assert_eq!(verdicts(&[(0, 0), (60, 3 * DAY), (120, 3 * DAY)]), [Right, Wrong, Late]);
}

#[test]
fn the_values_of_a_wrong_clock_keep_their_distances_and_end_at_their_arrival() {
    let time_of = |observed| Wrong.time_of(at(observed), Some(at(-2 * DAY)), at(0));
    assert_eq!(time_of(-2 * DAY), (at(0), Mark::Clock));
    assert_eq!(time_of(-2 * DAY - 55), (at(-55), Mark::Clock));
    assert_eq!(Right.time_of(at(DAY), Some(at(0)), at(0)), (at(0), Mark::Clock));
    assert_eq!(Late.time_of(at(-90), Some(at(-30)), at(0)), (at(-90), Mark::Good));
}
