//! Who hears whom, from the ledgers of several processes of people at several sites,
//! and what was missing. It takes nobody's word but the listeners'.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use weir_tests::people::{Made, People, Talk};
use weir_tests::wait::eventually_every;

use crate::basin::Speaker;
use crate::stage::PATIENCE;
use crate::stories::Told;

/// Between two looks at long ledgers.
const LOOK: Duration = Duration::from_millis(150);
/// Longest missing audio that nobody would call a gap.
pub(crate) const GAP_MS: u64 = 60;

pub(crate) fn talks(all: &[&People]) -> Result<BTreeMap<String, Talk>> {
    let mut talks = BTreeMap::new();
    for people in all {
        talks.extend(people.talks()?);
    }
    Ok(talks)
}

/// What each of them should hear when they all talk together: the others.
pub(crate) fn each_other(speakers: &[Speaker]) -> BTreeMap<String, BTreeSet<u32>> {
    let others = |own: u32| speakers.iter().map(|one| one.2).filter(|hz| *hz != own).collect();
    speakers.iter().map(|one| (one.1.to_owned(), others(one.2))).collect()
}

/// Waits until everybody listed hears exactly these tones, steadily.
pub(crate) async fn all_hear(
    people: &[&People],
    what: &str,
    patience: Duration,
    expected: &BTreeMap<String, BTreeSet<u32>>,
) -> Result<()> {
    eventually_every(LOOK, what, patience, async || {
        let talks = talks(people)?;
        for (number, tones) in expected {
            let hears = talks.get(number).and_then(Talk::hears);
            ensure!(hears == Some(tones), "{number} hears {hears:?}, not {tones:?}");
        }
        Ok(())
    })
    .await
}

/// The longest that anybody missed of what they should have heard between two moments
/// of the wall clock; 200 ms for each look that heard nothing of it.
pub(crate) fn longest_gap(
    people: &[&People],
    expected: &BTreeMap<String, BTreeSet<u32>>,
    from_ms: u64,
    to_ms: u64,
) -> Result<u64> {
    let talks = talks(people)?;
    let mut longest = 0;
    for (number, tones) in expected {
        let talk = talks.get(number).with_context(|| format!("{number} hears nothing"))?;
        let holes = talk.holes(tones, from_ms, to_ms);
        longest = holes.iter().map(|hole| hole.ms).max().unwrap_or_default().max(longest);
        let within = |(t_ms, _): &&(u64, _)| (from_ms..to_ms).contains(t_ms);
        let looks: Vec<_> = talk.looks.iter().filter(within).collect();
        let most = (to_ms - from_ms) / 200;
        if (looks.len() as u64) * 2 < most {
            longest = longest.max((most - looks.len() as u64) * 200);
        }
        let deaf = looks.iter().filter(|(_, look)| !look.hz.is_superset(tones)).count() as u64;
        longest = longest.max(deaf * 200);
    }
    Ok(longest)
}

/// Waits until the only call that `number` made `fits`.
pub(crate) async fn made(
    people: &People,
    number: &str,
    what: &str,
    patience: Duration,
    fits: impl Fn(&Made) -> bool,
) -> Result<Made> {
    eventually_every(LOOK / 3, &format!("{number} {what}"), patience, async || {
        let call = people.made_once_by(number)?;
        ensure!(fits(&call), "{call:?}");
        Ok(call)
    })
    .await
}

/// A call went on between two moments of the wall clock: all of them still hear each other, and
/// the longest that anybody missed.
pub(crate) async fn went_on(
    told: &Told<'_>,
    name: &str,
    (people, speakers): (&[&People], &[Speaker]),
    (from_ms, to_ms): (u64, u64),
) -> Result<()> {
    let expected = each_other(speakers);
    let hear = all_hear(people, "they still hear each other", PATIENCE, &expected).await;
    if told.seen(hear, name, |()| "they still hear each other".to_owned()).is_some() {
        let gap = longest_gap(people, &expected, from_ms, to_ms)?;
        let seconds = (to_ms - from_ms) / 1_000;
        let figure = format!("longest gap {gap} ms in {seconds} s (asked {GAP_MS})");
        told.timing(gap <= GAP_MS, &format!("{name} without a gap"), figure);
    }
    Ok(())
}
