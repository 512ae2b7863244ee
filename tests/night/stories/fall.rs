//! Leaders and headquarters fall in the middle of plans: what was begun is finished,
//! every effect takes place once, and calls elsewhere go on.

use std::time::Instant;

use anyhow::{Context, Result};
use serde_json::json;

use super::Told;
use super::orange::{delivered, hang_up, let_go, members, one_each, whole};
use crate::acts::{Click, Run};
use crate::api::wall_ms;
use crate::basin::{CHIEF, COMMANDER, DUTY, DUTY_R3, DUTY_R5, HQ, R1, R3, R5, RC, Site, VOTERS};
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

/// Kills whoever leads, waits for the next, starts the dead one again. `meanwhile` begins as soon
/// as the leader is dead.
async fn kill_the_leader(
    night: &Night,
    at: &'static str,
    meanwhile: impl Future<Output = Result<()>>,
) -> Result<Fall> {
    let (leader, term) = night.leader(0).await?;
    let fell = Instant::now();
    night.kill(&leader).await?;
    if night.breaks("no-majority") {
        for site in VOTERS.into_iter().filter(|site| *site != leader).take(1) {
            night.wan.cut(site.node, true, true)?;
        }
    }
    let replaced = async {
        night.leader(term).await?;
        let next_ms = u64::try_from(fell.elapsed().as_millis())?;
        night.start(&leader).await?;
        anyhow::Ok(Fall { at, leader, next_ms })
    };
    Ok(tokio::try_join!(replaced, meanwhile)?.0)
}

/// A leader falls between every two effects. The next effect does not wait for the dead node,
/// unless that is R3, which runs the plan.
async fn fall_between_effects(night: &Night, run: &Run) -> Result<Vec<Fall>> {
    let mut falls = Vec::new();
    for (delay, question) in [("s2", "before-s3"), ("s4", "before-s5"), ("s6", "before-s7")] {
        night.step(run, delay, &["running", "waiting", "done"]).await?;
        // Once a note is acknowledged, the outcomes before it are on R3's disk too.
        night.door(&R3)?.post("/api/v1/journal", COMMANDER, &json!({ "text": question })).await?;
        falls.push(kill_the_leader(night, question, night.confirm(run, question, DUTY_R3)).await?);
    }
    Ok(falls)
}

/// Every page started each of its loudspeakers once, and is recorded so. The first page may be
/// unknown if R3 itself fell during it; only a red plan would repeat it.
async fn every_page_once(night: &Night, run: &Run, fell_mid_page: Site) -> Result<(bool, String)> {
    let first: &[&str] = if fell_mid_page == R3 { &["done", "unknown"] } else { &["done"] };
    let pages = [night.step(run, "s1", first).await?, night.done(run, "s7").await?];
    let mut recorded = 0;
    for target in pages.iter().flat_map(|step| step["targets"].as_array().into_iter().flatten()) {
        let horns = if target["target"]["Zone"] == "5403" { 9 } else { 4 };
        recorded += horns * target["attempts"].as_array().map_or(0, Vec::len);
    }
    let calls = night.calls_since(&R3, run.clicked_ms)?;
    let mut started = calls.iter().filter(|call| call.answered_ms.is_some()).count();
    if night.breaks("twice") {
        // As if one had been started again by a node that did not know better.
        started += 1;
    }
    // All of R3's, then the villages' once more.
    let wanted = R3.horns().len() + 9;
    let figure = format!("{started} loudspeaker starts, {recorded} recorded (asked {wanted})");
    Ok((started == wanted && recorded == wanted, figure))
}

pub(super) async fn leader_dies(night: &Night, cast: &Cast, told: &Told<'_>) -> Result<()> {
    let before = delivered(night, 0)?.len();
    let elsewhere = call_elsewhere(night, "elsewhere").await?;
    let run = night.launch(&HQ, Click::real("P-night-steps"), &R3).await?;
    night.all_sound(&run, PATIENCE).await?;
    let first = kill_the_leader(night, "mid-page", async { Ok(()) }).await;
    let first = told.seen(first, "the first one falls", |fall| {
        format!("{}, and after {} ms another one leads", fall.leader.node, fall.next_ms)
    });
    let mut falls = vec![first.context("nobody leads")?];
    falls.extend(fall_between_effects(night, &run).await?);
    for step in ["s3", "s5", "s7"] {
        night.done(&run, step).await?;
    }
    night.quiet(&run).await?;
    let slowest = falls.iter().map(|fall| fall.next_ms).max().unwrap_or_default();
    let one = |fall: &Fall| format!("{} {} {} ms", fall.at, fall.leader.node, fall.next_ms);
    let all: Vec<String> = falls.iter().map(one).collect();
    let figure = format!("slowest {slowest} ms (asked {LEADS_MS}): {}", all.join(", "));
    told.timing(slowest <= LEADS_MS, "another one leads", figure);
    let (well, figure) = every_page_once(night, &run, falls[0].leader).await?;
    told.judge(well, "every page once", figure);
    let (well, figure) = one_each(&delivered(night, before)?);
    told.judge(well, "every message once", figure);
    let (_, number, _) = DUTY[0];
    let calls = cast.r3.calls_to(number)?.into_iter();
    let calls = calls.filter(|call| call.invited_ms >= run.clicked_ms).count();
    told.judge(calls == 1, "the person rung once", format!("{number} rung {calls} times"));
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
    for (at, site, who) in [(R3, R3, DUTY_R3), (R3, R1, CHIEF), (R5, R5, DUTY_R5)] {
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
