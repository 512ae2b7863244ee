//! The process of a site dies in the middle of a conference or of a call to another site, and
//! its people stay on the line.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use weir_tests::people::{Dials, Does, Over, People};
use weir_tests::wait::eventually_every;

use super::basin::{NINE, ROOM, Speaker, TENTH, all_hear, directory, each_other};
use super::conference::{joined, order, shown};
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, RC, Site, Sites};

const TOGETHER: Duration = Duration::from_secs(60);
/// Longest time in which those of one site do not hear each other.
const DEAD_MS: u64 = 1_000;
/// They are listened to for so long after a death and the next life: whoever says what they hear
/// goes by the last second.
const LISTENED_MS: u64 = 1_500;
/// Three at headquarters, two at the regional centre.
const FIVE: [Speaker; 5] = [NINE[0], NINE[1], TENTH, NINE[2], NINE[3]];

pub(crate) fn now_ms() -> Result<u64> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).context("before 1970")?;
    Ok(u64::try_from(now.as_millis())?)
}

/// Waits until they were listened to for a while from now on: what they heard before says
/// nothing.
async fn listened(people: &People, numbers: &[&str]) -> Result<()> {
    let since_ms = now_ms()?;
    eventually_every(LOOK, "all were listened to", PATIENCE, async || {
        let talks = people.talks()?;
        for number in numbers {
            let last = talks.get(*number).and_then(|talk| talk.looks.last());
            let until_ms = last.map_or(0, |(t_ms, _)| *t_ms);
            ensure!(until_ms > since_ms + LISTENED_MS, "{number} until {until_ms}");
        }
        Ok(())
    })
    .await
}

/// `kill -9`, and the next life.
async fn dies(
    sites: &mut Sites,
    site: Site,
    two: &[Speaker],
    people: &People,
    expected: &BTreeMap<String, BTreeSet<u32>>,
) -> Result<()> {
    let killed_ms = now_ms()?;
    sites.cluster.node(site.node)?.kill()?;
    sites.cluster.node(site.node)?.start().await?;
    listened(people, &FIVE.map(|one| one.1)).await?;
    let what = format!("all hear each other after {} died", site.id);
    all_hear(people, &what, TOGETHER, expected).await?;
    let (talks, together_ms) = (people.talks()?, now_ms()?);
    for (number, tones) in each_other(two) {
        let talk = talks.get(&number).with_context(|| format!("{number} hears nothing"))?;
        let silences = tones.iter().map(|hz| talk.silence_ms(*hz, killed_ms, together_ms));
        let longest_ms = silences.max().unwrap_or(0);
        let what = format!("{} died: {number} heard nothing, ms", site.id);
        timing::at_most(&what, longest_ms, DEAD_MS);
    }
    Ok(())
}

/// First the site that leads the conference, then the other. Nobody is rung or hung up on,
/// who was mute stays mute, and the journal has one conference.
#[tokio::test(flavor = "multi_thread")]
async fn a_conference_outlives_the_process_that_holds_it() -> Result<()> {
    let mut sites = Sites::open(&[HQ, RC], &directory()?).await?;
    let mut people = Vec::new();
    for (_, number, hz) in FIVE {
        let answers = Does::Answers { after_ms: 300, stays_ms: None };
        people.push(sites.person(number, &[answers])?.speaking(hz));
    }
    let people = sites.gather("five", &people, &[]).await?;
    let names = FIVE.map(|one| one.0);
    let words = [&["conference", "open", "500"][..], &names[..], &["--as", COMMANDER]].concat();
    sites.json(HQ.node, &words).await?;
    let all = each_other(&FIVE);
    all_hear(&people, "all hear all", TOGETHER, &all).await?;
    let (mute, its_tone) = (TENTH.0, TENTH.2);
    order(&mut sites, &["mute", ROOM, mute]).await?;
    let mut but_one = all.clone();
    but_one.values_mut().for_each(|tones| _ = tones.remove(&its_tone));
    all_hear(&people, "one is mute", TOGETHER, &but_one).await?;
    let before = shown(&mut sites).await?;

    dies(&mut sites, HQ, &FIVE[..2], &people, &but_one).await?;
    dies(&mut sites, RC, &FIVE[3..], &people, &but_one).await?;
    joined(&mut sites, &FIVE).await?;
    let after = shown(&mut sites).await?;
    ensure!(after["id"] == before["id"], "it was {before}, and is {after}");
    order(&mut sites, &["unmute", ROOM, mute]).await?;
    all_hear(&people, "all hear all again", TOGETHER, &all).await?;
    for (_, number, _) in FIVE {
        let calls = people.calls_to(number)?;
        ensure!(calls.len() == 1 && calls[0].over.is_none(), "{number} saw {calls:?}");
    }
    order(&mut sites, &["end", ROOM]).await?;
    for (_, number, _) in FIVE {
        people.over(number, PATIENCE).await?;
    }
    sites.writes(&HQ, "ConferenceOpened", 1).await?;
    sites.writes(&HQ, "ConferenceEnded", 1).await?;
    sites.end()
}

/// Longest time in which two at two sites do not hear each other: their node begins anew, and
/// its streams with it.
const APART_MS: u64 = 2_000;

/// First the site that dialled, then the one that was called.
#[tokio::test(flavor = "multi_thread")]
async fn a_call_to_another_site_outlives_the_process_at_either_end() -> Result<()> {
    let mut sites = Sites::open(&[HQ, RC], &directory()?).await?;
    let ((caller, near_hz), (called, far_hz)) = (("1101", 440), ("2101", 1_000));
    let answers = Does::Answers { after_ms: 300, stays_ms: None };
    let people = [
        sites.person(caller, &[])?.speaking(near_hz).dialling(Dials::to(called)),
        sites.person(called, &[answers])?.speaking(far_hz),
    ];
    let people = sites.gather("two", &people, &[]).await?;
    let both = [(caller, far_hz), (called, near_hz)];
    let tones: BTreeMap<String, BTreeSet<u32>> =
        both.map(|(number, hz)| (number.to_owned(), BTreeSet::from([hz]))).into();
    all_hear(&people, "both hear each other", TOGETHER, &tones).await?;
    for site in [HQ, RC] {
        let killed_ms = now_ms()?;
        sites.cluster.node(site.node)?.kill()?;
        sites.cluster.node(site.node)?.start().await?;
        listened(&people, &[caller, called]).await?;
        all_hear(&people, &format!("{} died", site.id), TOGETHER, &tones).await?;
        let (talks, together_ms) = (people.talks()?, now_ms()?);
        for (number, tones) in &tones {
            let talk = talks.get(number).with_context(|| format!("{number} hears nothing"))?;
            let silences = tones.iter().map(|hz| talk.silence_ms(*hz, killed_ms, together_ms));
            let longest_ms = silences.max().unwrap_or(0);
            let what = format!("{} died: {number} heard nothing, ms", site.id);
            timing::at_most(&what, longest_ms, APART_MS);
        }
    }
    people.hang_up().await?;
    let callee = people.over(called, PATIENCE).await?;
    ensure!(callee.over.is_some_and(|(how, _)| how == Over::ByeIn), "{callee:?}");
    let call = people.made_once_by(caller)?;
    ensure!(call.over.is_some_and(|(how, _)| how == Over::ByeOut), "{call:?}");
    for site in [HQ, RC] {
        sites.is_quiet(&site).await?;
        sites.writes(&site, "CallEnded", 1).await?;
    }
    sites.end()
}
