//! Leaders and headquarters fall in the middle of plans: what was begun is finished,
//! every effect takes place once or says that it may have been twice, and calls
//! elsewhere go on.

use std::time::Instant;

use anyhow::{Context, Result};

use super::Told;
use super::orange::{delivered, hang_up, let_go, members, one_each, whole};
use crate::acts::{Click, Run};
use crate::api::wall_ms;
use crate::basin::{CHIEF, COMMANDER, DUTY, DUTY_R5, HQ, R1, R3, R5, RC, Site, VOTERS};
use crate::cast::{Cast, Pair, call_elsewhere, call_on_the_ground};
use crate::handsets::Handsets;
use crate::heard::{all_hear, each_other, went_on};
use crate::stage::{Night, PATIENCE};

const LEADS_MS: u64 = 3_000;

/// A leader that fell, when in the plan, and after how long another one led.
struct Fall {
    at: &'static str,
    leader: Site,
    next_ms: u64,
}

/// Kills whoever leads, waits for the next, starts the dead one again.
async fn kill_the_leader(night: &Night, at: &'static str) -> Result<Fall> {
    let (leader, term) = night.leader(0).await?;
    let fell = Instant::now();
    night.kill(&leader).await?;
    if night.breaks("no-majority") {
        for site in VOTERS.into_iter().filter(|site| *site != leader).take(1) {
            night.wan.cut(site.node, true, true)?;
        }
    }
    night.leader(term).await?;
    let next_ms = u64::try_from(fell.elapsed().as_millis())?;
    night.start(&leader).await?;
    Ok(Fall { at, leader, next_ms })
}

/// Every loudspeaker was started as often as attempts at its zone are recorded, and an
/// attempt after the first says why.
async fn once_or_marked(night: &Night, run: &Run) -> Result<(bool, String)> {
    let shown = night.shown(run).await?;
    let steps = shown["steps"].as_array().context("no steps")?;
    let targets = steps.iter().flat_map(|step| step["targets"].as_array().into_iter().flatten());
    let (mut recorded, mut marked, mut unknown, mut unmarked) = (0, 0, 0, 0);
    for target in targets {
        let horns = match target["target"]["Zone"].as_str() {
            Some("5401" | "5402") => 4,
            Some("5403") => 9,
            _ => 0,
        };
        let attempts = target["attempts"].as_array().map(Vec::as_slice).unwrap_or_default();
        for (at, attempt) in attempts.iter().enumerate() {
            recorded += horns;
            let repeat = attempt["why"] == "AfterUnknown";
            marked += usize::from(repeat);
            unmarked += usize::from(at > 0 && horns > 0 && !repeat);
            unknown += usize::from(attempt["result"].get("Unknown").is_some());
        }
    }
    let calls = night.calls_since(&R3, run.clicked_ms)?;
    let mut started = calls.iter().filter(|call| call.answered_ms.is_some()).count();
    if night.breaks("twice") {
        // As if one had been started again by a node that did not know better.
        started += 1;
    }
    // All of R3's, then the villages' once more.
    let wanted = R3.horns().len() + 9;
    let figure = format!(
        "{started} loudspeaker starts (asked {wanted}), {recorded} recorded; {marked} repeats \
         marked, \
         {unknown} outcomes said to be unknown"
    );
    Ok((started == recorded && started >= wanted && unmarked == 0, figure))
}

pub(super) async fn leader_dies(night: &Night, cast: &Cast, told: &Told<'_>) -> Result<()> {
    let before = delivered(night, 0)?.len();
    let elsewhere = call_elsewhere(night, "elsewhere").await?;
    let run = night.launch(&HQ, Click::real("P-night-steps"), &R3).await?;
    night.all_sound(&run, PATIENCE).await?;
    let first =
        told.seen(kill_the_leader(night, "mid-page").await, "the first one falls", |fall| {
            format!("{}, and after {} ms another one leads", fall.leader.node, fall.next_ms)
        });
    let mut falls = vec![first.context("nobody leads")?];
    for (at, step) in [("before s3", "s2"), ("before s5", "s4"), ("before s7", "s6")] {
        // Done already: the dead one took longer to come back than the step lasts.
        night.step(&run, step, &["running", "waiting", "done"]).await?;
        falls.push(kill_the_leader(night, at).await?);
    }
    for step in ["s3", "s5", "s7"] {
        night.done(&run, step).await?;
    }
    night.quiet(&run).await?;
    let home_fell = falls.iter().any(|fall| fall.leader == R3);
    let slowest = falls.iter().map(|fall| fall.next_ms).max().unwrap_or_default();
    let one = |fall: &Fall| format!("{} {} {} ms", fall.at, fall.leader.node, fall.next_ms);
    let all: Vec<String> = falls.iter().map(one).collect();
    let figure = format!("slowest {slowest} ms (asked {LEADS_MS}): {}", all.join(", "));
    told.timing(slowest <= LEADS_MS, "another one leads", figure);
    let (well, figure) = once_or_marked(night, &run).await?;
    told.judge(well, "every page once or marked", figure);
    let (well, figure) = one_each(&delivered(night, before)?);
    told.judge(well, "every message once", figure);
    let (_, number, _) = DUTY[0];
    let calls = cast.r3.calls_to(number)?.into_iter();
    let calls = calls.filter(|call| call.invited_ms >= run.clicked_ms).count();
    let well = if home_fell { calls >= 1 } else { calls == 1 };
    told.judge(well, "the person rung once", format!("{number} rung {calls} times"));
    let (talk, between) =
        ((&*elsewhere.people(), &elsewhere.speakers[..]), (run.clicked_ms, wall_ms()?));
    went_on(told, "a call within R1 meanwhile", talk, between).await
}

/// A site's node is dead and the site off the air, if it was not before.
async fn lose(night: &Night, site: &Site) -> Result<()> {
    night.wan.cut(site.node, true, true)?;
    if night.runs(site).await? { night.kill(site).await } else { Ok(()) }
}

pub(super) async fn bring_back(night: &Night, sites: &[Site]) -> Result<()> {
    for site in sites {
        night.wan.heal(site.node)?;
        if !night.runs(site).await? {
            night.start(site).await?;
        }
    }
    night.settled().await
}

/// Calls that were up before headquarters fell.
pub(super) struct Standing {
    pair: Pair,
    handsets: Handsets,
}

impl Standing {
    pub(super) async fn begin(night: &Night) -> Result<Self> {
        let pair = call_on_the_ground(night, "standing").await?;
        Ok(Self { pair, handsets: Handsets::talk(night).await? })
    }
}

/// Headquarters is lost in the middle of R3's orange plan, and stays lost. `others` may
/// hear nothing meanwhile.
pub(super) async fn headquarters_lost(
    night: &Night,
    cast: &Cast,
    told: &Told<'_>,
    Standing { pair, handsets }: Standing,
    others: &[Site],
) -> Result<()> {
    let before = delivered(night, 0)?.len();
    if night.breaks("frozen-camera") {
        night.cameras.get(R3.id).context("no camera")?.freeze()?;
    }
    let run = night.launch(&HQ, Click::real("P-37-core"), &R3).await?;
    night.all_sound(&run, PATIENCE).await?;
    let lost_ms = wall_ms()?;
    lose(night, &HQ).await?;
    if night.breaks("gap") {
        let (up, down) = R3.ways();
        night.wan.set(R3.node, up.losing(100_000), down.losing(100_000))?;
    }
    let expected = each_other(&members());
    let people = [&cast.r3, &cast.rc];
    let together = all_hear(&people, "the conference is complete", PATIENCE, &expected).await;
    let together_ms = wall_ms()?;
    let clicked_ms = run.clicked_ms;
    let together = told.seen(together, "R3's conference is complete without it", |()| {
        format!("{} ms after the click", together_ms - clicked_ms)
    });
    whole(night, cast, told, &run, before, others).await?;
    // The region's chief takes over what headquarters had not come to.
    let next = night.launch(&RC, Click::real("P-37-page").by(CHIEF), &R1).await?;
    let after = night.all_sound(&next, PATIENCE).await;
    told.seen(after, "the next coordinator's click sounds", |after| {
        let last = after.iter().max().copied().unwrap_or_default();
        format!("R1's {} loudspeakers sound, the last {last} ms after", after.len())
    });
    match timing::is_judged() {
        // Long enough for a gap to show.
        true => night.quiet(&next).await?,
        false => night.stop(&R1, &next, COMMANDER).await?,
    }
    let to_ms = wall_ms()?;
    if together.is_some() {
        let talk = (&people[..], &members()[..]);
        went_on(told, "conference legs elsewhere", talk, (together_ms, to_ms)).await?;
    }
    let talk = (&*pair.people(), &pair.speakers[..]);
    went_on(told, "the call between RC and R3", talk, (lost_ms, to_ms)).await?;
    handsets.hang_up(told).await?;
    hang_up(night).await?;
    // Or a camera that comes back would be taken for one that a drill pulls.
    let_go(night, told).await?;
    night.quiet(&run).await?;
    let (up, down) = R3.ways();
    night.wan.set(R3.node, up, down)
}

pub(super) async fn two_voters_lost(night: &Night, told: &Told<'_>) -> Result<()> {
    for site in [HQ, RC] {
        lose(night, &site).await?;
    }
    for (at, site, who) in [(R3, R3, "li.qingsong"), (R3, R1, CHIEF), (R5, R5, DUTY_R5)] {
        let name = format!("a click at {} for {} sounds", at.id, site.id);
        let heard = sounds(night, &at, &site, who).await;
        told.seen(heard, &name, |last| format!("every loudspeaker within {last} ms"));
    }
    bring_back(night, &[HQ, RC]).await
}

async fn sounds(night: &Night, at: &Site, site: &Site, who: &'static str) -> Result<u64> {
    let run = night.launch(at, Click::real("P-37-page").by(who), site).await?;
    let after = night.all_sound(&run, PATIENCE).await?;
    night.stop(site, &run, COMMANDER).await?;
    Ok(after.into_iter().max().unwrap_or_default())
}
