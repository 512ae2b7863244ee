//! The rules, with seeded inputs.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use weir_model::id::{RecordId, WallMs};

use super::chainage::Chainage;
use super::rounds::PatrolRoundState::{Due, Late, Missed, Walked};
use super::rounds::{ReportTimes, Timetable};

fn read(typed: &str) -> Option<String> {
    Chainage::read(typed).map(|one| one.to_string())
}

fn minute(nth: u64) -> WallMs {
    WallMs(1_000_000_000 + nth * 60_000)
}

fn report(made: u64, received: u64) -> ReportTimes {
    let id = RecordId([1; 16]);
    ReportTimes { id, link: id, made: minute(made), received: minute(received) }
}

fn hourly() -> Timetable {
    Timetable { from: minute(0), until: minute(270), interval_min: 60 }
}

#[test]
fn a_chainage_is_read_as_people_type_it() {
    let same =
        ["K12+300", "12+300", "k 12 + 300", "Ｋ１２＋３００", "桩号：12十300米", "012+300.0处"];
    for typed in same {
        assert_eq!(read(typed).as_deref(), Some("K12+300"), "{typed}");
    }
    assert_eq!(read("zk0+050.50").as_deref(), Some("ZK0+050.5"));
    assert_eq!(read("左岸 3+0").as_deref(), Some("左岸K3+000"));
}

#[test]
fn what_could_mean_two_places_is_no_chainage() {
    let doubtful = ["", "12", "12.3", "12+3", "12+3000", "-0+050", "1 2+300", "12++30", "+300"];
    for typed in doubtful.into_iter().chain(["K12+300~K12+500", "闸下游0+100", "12+300."]) {
        assert_eq!(read(typed), None, "{typed}");
    }
}

#[test]
fn a_round_is_judged_two_minutes_after_its_end_and_a_late_report_mends_it() {
    let state = |reports: &[ReportTimes], now| hourly().state(1, reports, minute(now)).0;
    assert_eq!([state(&[], 61), state(&[], 62)], [Due, Missed]);
    assert_eq!(state(&[report(59, 61)], 90), Walked);
    assert_eq!(state(&[report(59, 80)], 90), Late);
    assert_eq!(state(&[report(60, 60)], 90), Missed);
}

#[test]
fn a_node_that_was_down_raises_only_the_last_round_and_the_rest_is_no_round() {
    assert_eq!(hourly().to_raise(0, &[], minute(200)), Some(3));
    assert_eq!(hourly().to_raise(0, &[report(190, 190)], minute(200)), None);
    assert_eq!(hourly().to_raise(0, &[], minute(9_000)), None);
    assert_eq!([hourly().begun(WallMs(0)), hourly().begun(minute(250))], [0, 4]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]

    #[test]
    fn a_chainage_means_the_same_in_either_width(km in 0..10_000_u32, metres in 0..1_000_u32) {
        let narrow = format!("K{km}+{metres:03}");
        let wide = |one| "０１２３４５６７８９Ｋ＋".chars().nth("0123456789K+".find(one)?);
        let wide: String = narrow.chars().filter_map(wide).collect();
        prop_assert_eq!(Chainage::read(&wide).unwrap().metres(), f64::from(km * 1_000 + metres));
        prop_assert_eq!(read(&wide), Some(narrow));
    }

    #[test]
    fn whatever_is_read_as_a_chainage_is_read_again_as_it_is_written(
        typed in "[KkZ左 桩]{0,4}[0-9１]{0,5}[+＋十][0-9３]{2,3}[.。]?[0-9]{0,2}[m米]?|\\PC{0,20}",
    ) {
        if let Some(chainage) = Chainage::read(&typed) {
            prop_assert_eq!(Chainage::read(&chainage.to_string()), Some(chainage));
        }
    }

    #[test]
    fn each_silent_hour_is_raised_once(made in vec(0..270_u64, 0..6)) {
        let mut raised = Vec::new();
        for now in 0..400 {
            let known: Vec<_> =
                made.iter().filter(|at| **at <= now).map(|at| report(*at, *at)).collect();
            let last = raised.last().copied().unwrap_or(0);
            raised.extend(hourly().to_raise(last, &known, minute(now)));
        }
        let is_outside = |at: u64, hour| at / 60 + 1 < hour || at > hour * 60 + 2;
        let is_silent = |hour: &u64| made.iter().all(|at| is_outside(*at, *hour));
        prop_assert_eq!(raised, (1..=4).filter(is_silent).collect::<Vec<_>>());
    }
}

#[test]
fn a_team_behind_a_cut_link_is_not_said_to_have_missed_its_round() {
    use super::rounds::PatrolRoundState::{Due, Missed, Unknown, Walked};
    assert_eq!([Due, Missed, Walked].map(|one| one.shown(false, true)), [Unknown, Unknown, Walked]);
    assert_eq!([Missed.shown(true, true), Missed.shown(false, false)], [Missed, Missed]);
}
