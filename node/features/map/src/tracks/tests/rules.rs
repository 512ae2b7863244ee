//! Clocks, races between sites and the satellite's budget, in virtual time.

use std::collections::BTreeMap;

use weir_model::codec::{decode, encode};
use weir_model::id::{Hash, NodeId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

use crate::tracks::record::{Enrolment, FieldDuty, Tracker, TrackerChange, TrackerRecord};
use crate::tracks::report::{DeviceClock, Fix, FixAge, FixTime};
use crate::tracks::sharing::{Published, SATELLITE, SiteSightings};
use crate::tracks::sighting::Sighting;

/// The age in seconds of each report, given when it arrives and what time it bears.
fn ages<const N: usize>(time: fn(WallMs) -> FixTime, reports: [(i64, i64); N]) -> [Option<u64>; N] {
    let wall = |s: i64| WallMs((1_800_000_000 + s).unsigned_abs() * 1_000);
    let mut clock = DeviceClock::default();
    reports.map(|(now, at)| clock.age(wall(now), time(wall(at))).map(|age| age.ms / 1_000))
}

#[test]
fn a_wrong_clock_is_allowed_for_after_three_reports_and_until_it_is_set() {
    // These are a terminal on UTC, a GPS week that has rolled over, and a clock that is ahead.
    for wrong in [-8 * 3_600_i64, -1_024 * 7 * 86_400, 3_600] {
        let reports =
            [(0, wrong), (20, 20 + wrong), (42, 40 + wrong), (900, 300 + wrong), (910, 905)];
        let first = u64::try_from(-wrong).ok();
        assert_eq!(ages(FixTime::At, reports), [first, first, Some(2), Some(600), Some(5)]);
    }
}

#[test]
fn a_backlog_and_a_repeated_old_fix_are_not_taken_for_a_wrong_clock() {
    assert_eq!(ages(FixTime::At, [(900, 0), (900, 1), (901, 2), (935, 300)])[3], Some(635));
    assert_eq!(ages(FixTime::At, [(900, 0), (920, 0), (940, 0)])[2], Some(940));
    assert_eq!(ages(FixTime::Saved, [(900, 0), (920, 20), (940, 40)])[2], Some(900));
}

fn sighting(now_ms: i64) -> Sighting {
    let fix = Fix::new(114.3, 30.5, Some(12.0)).unwrap();
    Sighting::of(now_ms, Ok((fix, FixAge { ms: 2_000, is_clock_wrong: false })))
}

#[test]
fn an_age_is_the_same_at_a_node_with_another_clock() {
    let there = sighting(900_000).sent(903_000).received(-500);
    assert_eq!(there.position(500).unwrap().age_ms, 6_000);
}

#[test]
fn sixty_trackers_take_turns_within_half_of_the_satellites_budget() {
    let (mut published, mut bytes, mut sent) = (Published::default(), 0, BTreeMap::new());
    for now_ms in (0..60_000).step_by(1_000) {
        let own = (0..60).map(|one| (format!("{one:012}"), sighting(now_ms))).collect();
        let due = published.due(SATELLITE, now_ms, &own);
        // A request and its answer, and each value, have the overhead that live values count.
        bytes += if due.is_empty() { 0 } else { 2 * 150 };
        for (key, one) in due {
            bytes += SATELLITE.prefix.len() + key.len() + 12;
            bytes += encode(&one.sent(now_ms)).unwrap().len();
            *sent.entry(key).or_insert(0) += 1;
        }
    }
    assert!(8 * bytes / 60 <= 1_000, "{bytes} bytes in a minute");
    assert!(sent.len() == 60 && sent.values().all(|count| *count <= 2), "{sent:?}");
}

#[test]
fn stopping_wins_against_what_another_site_does_meanwhile_in_either_order() {
    let (site, at) = ("HQ".parse().unwrap(), WallMs(0));
    let of = Enrolment { person: None, is_self_managed: false, site, at, directory_version: 1 };
    let tracker = Tracker::new(of, Default::default());
    let race = |stop: TrackerChange, start: TrackerChange| {
        let [one, other] = [[(1, &stop), (2, &start)], [(2, &start), (1, &stop)]].map(|order| {
            let mut record = TrackerRecord::default();
            for (node, change) in order {
                let (site, event) = (tracker.of.site.clone(), tracker.event(change.clone()));
                let (node, texts) = (NodeId(node), Vec::new());
                record.fold(RecordEntry { node, site, at, who: None, event, texts });
            }
            record
        });
        assert_eq!(one, other);
        one
    };
    let duty = FieldDuty { from: at, until: WallMs(9), node: NodeId(2) };
    let begun = TrackerChange::DutyBegun { duty, camera: None };
    let issued = TrackerChange::KeyIssued { hash: Hash([1; 32]) };
    assert_eq!(race(TrackerChange::DutyEnded, begun.clone()).tracker.unwrap().duty.value, None);
    assert_eq!(race(TrackerChange::KeyRevoked, issued).tracker.unwrap().key.value, None);
    assert!(!race(TrackerChange::Withdrawn, begun).is_open());
}

#[test]
fn positions_read_as_they_were_written() {
    record_samples::check("sighting", encode::<Sighting>, decode);
    record_samples::check("site-sightings", encode::<SiteSightings>, decode);
}
