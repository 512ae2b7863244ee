//! Seeded floods in virtual time, judged against the true water. A seed names a run.
//! `WATER_FIRST` and `WATER_SEEDS` choose the seeds; a single one is told in full.

mod judge;
mod run;
mod world;

use std::collections::BTreeMap;

use self::judge::{Judgement, judge};
use self::world::World;
use crate::water::planted::WaterBug;

const SEEDS: u64 = 300;

fn judged(seed: u64, planted: Option<WaterBug>) -> Judgement {
    let world = World::new(seed);
    judge(&world, &run::play(&world, planted))
}

fn tell(seed: u64) {
    let mut world = World::new(seed);
    run::play(&world, None).alarms.iter().for_each(|alarm| println!("{alarm:?}"));
    world.reports.drain(..).for_each(|report| println!("{report:?}"));
    (world.level, world.fallen) = Default::default();
    println!("{world:?}");
}

#[test]
fn true_water_rings_and_false_water_starts_no_plan() {
    let number = |name, usual| std::env::var(name).map_or(usual, |text| text.parse().unwrap());
    let (first, seeds) = (number("WATER_FIRST", 1), number("WATER_SEEDS", SEEDS));
    let (mut counts, mut failed) = (BTreeMap::<_, usize>::new(), 0);
    if seeds == 1 {
        tell(first);
    }
    for seed in first..first + seeds {
        let found = judged(seed, None);
        if let Some(breach) = found.breaches.first() {
            println!("WATER_FIRST={seed} WATER_SEEDS=1: {breach}");
            failed += 1;
        }
        for (what, count) in found.counts {
            *counts.entry(what).or_default() += count;
        }
    }
    counts.iter().for_each(|(what, count)| println!("{count:>8}  {what}"));
    println!("water: {failed} of {seeds} seeds failed");
    assert_eq!(failed, 0);
}

/// Each is found within the seeds that are played without a bug, and by the promise that it breaks.
#[test]
fn planted_bugs_are_found() {
    for (bug, promise) in [
        (WaterBug::EveryJumpBelieved, "a plan is for true water"),
        (WaterBug::DoubtedHasColour, "a plan is for true water"),
        (WaterBug::DoubtedNeverRings, "a level over a limit rings"),
        (WaterBug::DoubtNeverEnds, "an alarm ends"),
        (WaterBug::FutureIsNewest, "no reading from the future"),
        (WaterBug::PastCrossingLost, "over a limit rings"),
        (WaterBug::LateAlarmNotRung, "over a limit rings"),
        (WaterBug::FallIgnored, "a sudden fall rings"),
        (WaterBug::ElementSilenceIgnored, "silence rings"),
        (WaterBug::LostRisingIgnored, "a gauge that dies while rising"),
        (WaterBug::RainAlarmNeverEnds, "an alarm ends"),
    ] {
        let finds =
            |seed: &u64| judged(*seed, Some(bug)).breaches.iter().any(|one| one.contains(promise));
        assert!((1..=SEEDS).any(|seed| finds(&seed)), "{bug:?} was not found");
    }
}
