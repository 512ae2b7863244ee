//! The satellite is cut: R5 goes on alone at once, both sides know it, contradictory
//! orders fail towards warning, and afterwards everything is merged and nothing done
//! again.

use std::collections::BTreeMap;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::wait::eventually_every;

use super::Told;
use super::red::heads;
use crate::acts::{Click, Run};
use crate::api::{Overview, wall_ms};
use crate::basin::{COMMANDER, DUTY_R5, LOCAL, R5, Site, TRUNK_R5};
use crate::cast::{Cast, Pair, call_over_the_dish, local_call};
use crate::heard::{made, went_on};
use crate::stage::{LOOK, Night, PATIENCE};
use crate::watch::{Watch, health};

const SUSPECT_MS: u64 = 3_000;
const SUSPECT_IDLE_MS: u64 = 8_000;
const LOCAL_MODE_MS: u64 = 15_000;
/// A call is more; what keeps a connection alive is less.
const FLOWING_BPS: u64 = 6_000;
/// So often the link is looked at before the cut, each time for so long.
const LOOKS: usize = 4;
const LOOKED_MS: u64 = 500;
/// From behind the dish to anywhere on the ground, with room to spare.
const UNDER_WAY_MS: u64 = 50;
/// What looking takes.
const LOOKING_MS: u64 = 300;
const FIRST_AUDIO_MS: u64 = 500;
const ANSWERED_MS: u64 = 2_000;

/// The dam's screen and each centre's.
struct Screens {
    centres: Vec<(Site, Watch)>,
    dam: Watch,
}

/// Who, how long after the cut they had doubts, and were sure; None: not in time.
type Knows = (Site, Option<u64>, Option<u64>);

impl Screens {
    async fn at(night: &Night, centres: &[Site]) -> Result<Self> {
        let mut seen = Vec::new();
        for site in centres {
            seen.push((*site, Watch::at(night, site).await?));
        }
        Ok(Self { centres: seen, dam: Watch::at(night, &R5).await? })
    }

    /// All together get one patience: what one of them never learns, the others have not.
    async fn certain(&self, cut_ms: u64) -> Vec<Knows> {
        let end = Instant::now() + PATIENCE;
        let after = |at: Result<u64>| at.ok().map(|at| at - cut_ms);
        let left = || end.saturating_duration_since(Instant::now()).max(LOOK);
        let doubts = self.dam.since(cut_ms, "R5 has doubts", left(), |seen| {
            seen.local_mode.suspect || seen.local_mode.on
        });
        let doubts = after(doubts.await);
        let sure = self.dam.since(cut_ms, "R5 is alone", left(), |seen| seen.local_mode.on);
        let mut known = vec![(R5, doubts, after(sure.await))];
        for (site, watch) in &self.centres {
            let doubts = watch.since(cut_ms, "R5 is in doubt", left(), |seen| {
                matches!(health(seen, &R5), "suspect" | "cut")
            });
            let doubts = after(doubts.await);
            let sure = |seen: &Overview| health(seen, &R5) == "cut";
            let sure = watch.since(cut_ms, "R5 is shown as cut off", left(), sure);
            known.push((*site, doubts, after(sure.await)));
        }
        known
    }
}

/// Bytes between R5 and each other site so far, by node, both ways.
fn traffic(night: &Night) -> Result<BTreeMap<String, u64>> {
    let mut all = BTreeMap::new();
    for (pair, bytes) in night.wan.seen()?.pairs {
        let (from, to) = pair.split_once('>').context("no pair")?;
        let other = if from == R5.node { to } else { from };
        if [from, to].contains(&R5.node) {
            *all.entry(other.to_owned()).or_default() += bytes;
        }
    }
    Ok(all)
}

/// What flowed between R5 and each site all the time until the cut, bit/s. What comes in
/// bursts, like journals after a heal, tells nobody at once that the link is gone.
struct Flows(BTreeMap<String, u64>);

impl Flows {
    /// Looks for a while, in which nothing else happens.
    async fn look(night: &Night) -> Result<Self> {
        let mut least = Self::moment(night).await?;
        // How soon a cut must be noticed depends on it.
        let looks = if timing::is_judged() { LOOKS } else { 1 };
        for _ in 1..looks {
            for (node, bps) in Self::moment(night).await? {
                let had = least.entry(node).or_default();
                *had = bps.min(*had);
            }
        }
        Ok(Self(least))
    }

    async fn moment(night: &Night) -> Result<BTreeMap<String, u64>> {
        let (before, from_ms) = (traffic(night)?, wall_ms()?);
        eventually_every(LOOK, "the link was looked at", PATIENCE, async || {
            ensure!(wall_ms()? >= from_ms + LOOKED_MS, "not long enough");
            Ok(())
        })
        .await?;
        let ms = wall_ms()? - from_ms;
        let rate = |(node, bytes): (String, u64)| {
            let had = before.get(&node).copied().unwrap_or_default();
            (node, (bytes - had) * 8_000 / ms)
        };
        Ok(traffic(night)?.into_iter().map(rate).collect())
    }

    /// With whom the site talked: the dam with anybody, a centre with the dam.
    fn of(&self, site: &Site) -> u64 {
        let own = self.0.get(site.node).copied().unwrap_or_default();
        if *site == R5 { self.0.values().copied().max().unwrap_or_default() } else { own }
    }
}

fn knows(told: &Told<'_>, seen: Vec<Knows>, flows: &Flows) {
    let judge = |after: Option<u64>, asked: u64, name: String, how: String| {
        told.judge(
            after.is_some(),
            &name,
            if after.is_some() { "it does" } else { "it never does" },
        );
        if let Some(ms) = after {
            let (in_time, name) = (ms <= asked + LOOKING_MS, format!("{name} in time"));
            told.timing(in_time, &name, format!("after {ms} ms (asked {asked}){how}"));
        }
    };
    for (site, doubts, sure) in seen {
        let bps = flows.of(&site);
        let (asked, how) = match bps >= FLOWING_BPS {
            true => (SUSPECT_MS, "traffic flowing"),
            false => (SUSPECT_IDLE_MS, "idle"),
        };
        let side = site.id;
        let flow = format!("; {bps} bit/s crossed between it and R5 before");
        let flow =
            if site == R5 { format!("; {bps} bit/s crossed to one site before") } else { flow };
        judge(doubts, asked, format!("{side} suspects, {how}"), flow);
        judge(sure, LOCAL_MODE_MS, format!("LOCAL MODE shows at {side}, {how}"), String::new());
    }
}

/// A call and a page at R5 while it is alone.
async fn goes_on_alone(night: &Night, cast: &Cast, told: &Told<'_>) -> Result<(Pair, Run)> {
    let run = night.launch(&R5, Click::real("P-38-core").by(DUTY_R5), &R5).await?;
    let after = night.all_sound(&run, PATIENCE).await?;
    let first = after.iter().min().copied().unwrap_or_default();
    let last = after.iter().max().copied().unwrap_or_default();
    let figure =
        format!("first audio {first} ms (asked {FIRST_AUDIO_MS}), last loudspeaker {last}");
    told.judge(
        after.len() == R5.horns().len(),
        "R5's own plan sounds",
        format!("{} sound", after.len()),
    );
    told.timing(first <= FIRST_AUDIO_MS, "R5's own plan at once", figure);
    let pair = local_call(night, "local").await?;
    let call = made(&pair.caller, LOCAL[0].1, "talks", PATIENCE, |call| call.answered_ms.is_some());
    let call = call.await?;
    let took = call.answered_ms.unwrap_or(u64::MAX) - call.dialled_ms;
    let figure = format!("answered {took} ms after it was dialled (asked {ANSWERED_MS})");
    told.timing(took <= ANSWERED_MS, "a call within R5", figure);
    heads(night, told, &run, TRUNK_R5, &cast.r5).await?;
    Ok((pair, run))
}

/// The click from the centre that nobody can hear any more.
async fn expires(night: &Night, told: &Told<'_>, centre: &Site, sent: &Value) -> Result<()> {
    let intent = sent["intent"].as_str().context("no intent")?;
    let (door, path) = (night.door(centre)?, format!("/api/v1/intents/{intent}"));
    let how = eventually_every(LOOK, "the late click is given up", PATIENCE, async || {
        let how = door.get(&path).await?;
        ensure!(how["delivery"] != "trying", "{how}");
        Ok(how)
    });
    let how = match how.await {
        Ok(how) => how,
        Err(error) => {
            told.judge(false, "a click from the centre is given up", format!("{error:#}"));
            return Ok(());
        }
    };
    let void = matches!(how["delivery"].as_str(), Some("not-delivered" | "unknown"))
        || how["status"] == "expired";
    told.judge(void, "a click from the centre is given up", how["said"].to_string());
    Ok(())
}

/// A voter holds what R5 recorded, and it verifies.
async fn merged(night: &Night, told: &Told<'_>, at: &Site) -> Result<()> {
    let healed_ms = wall_ms()?;
    let (dam, centre) = (night.door(&R5)?, night.door(at)?);
    let number = dam.get("/api/v1/status").await?["id"].clone();
    let path = format!("/api/v1/journal/verify?node={number}");
    let seen = eventually_every(LOOK * 4, "R5's record is there", PATIENCE, async || {
        let own = dam.get("/api/v1/kept").await?;
        let (_, there) = centre.post(&path, COMMANDER, &Value::Null).await?;
        ensure!(
            there["head"] == own["head"],
            "R5 is at {}, there it is at {}",
            own["head"],
            there["head"]
        );
        ensure!(there["broken"].is_null(), "{there}");
        ensure!(own["unrecorded"] == false, "{own}");
        Ok(there)
    })
    .await;
    let after = wall_ms()? - healed_ms;
    told.seen(seen, &format!("merged and verified at {}", at.id), |there| {
        format!("{} records verified, {after} ms after the link was back", there["records"])
    });
    Ok(())
}

/// Whatever the centre believes, R5 never ran what came too late.
async fn late_click_undone(night: &Night, told: &Told<'_>) -> Result<()> {
    let picture = night.door(&R5)?.get("/api/v1/activations").await?;
    let runs = picture["activations"].as_array().context("no runs")?;
    let late = |run: &&Value| run["plan"] == "P-37-page" && run["ended"].is_null();
    let count = runs.iter().filter(late).count();
    told.judge(count == 0, "and expires: R5 never runs it", format!("{count} runs (asked 0)"));
    Ok(())
}

/// R5's loudspeakers were started once each since the cut, and by one click.
async fn nothing_twice(night: &Night, told: &Told<'_>, run: &Run) -> Result<()> {
    let mut calls = night.calls_since(&R5, run.clicked_ms)?.len();
    if night.breaks("page-again") {
        // As if the heal had brought one of them to sound once more.
        calls += 1;
    }
    let launches = night.shown(run).await?["launches"].as_array().map_or(0, Vec::len);
    let wanted = R5.horns().len();
    let figure = format!("{calls} starts (asked {wanted}), {launches} clicks in the run (asked 1)");
    told.judge(calls == wanted && launches == 1, "nothing is executed again", figure);
    Ok(())
}

/// The all-clear of the centre reaches R5, whose duty officer even confirms it, while
/// the warning sounds there.
async fn fails_towards_warning(
    night: &Night,
    told: &Told<'_>,
    centre: &Site,
    clear: Value,
    warning: &Run,
) -> Result<()> {
    if night.breaks("warning-stopped") {
        night.stop(&R5, warning, DUTY_R5).await?;
    }
    let how = night.judged(centre, clear, PATIENCE).await?;
    let status = how["status"].as_str().unwrap_or_default().to_owned();
    let mut s2 = Value::Null;
    if status == "started" {
        let id = how["activation"].as_str().context("no activation")?.to_owned();
        let run = Run { site: R5, clicked_ms: wall_ms()?, id, mode: "real" };
        night.confirm(&run, "s1", DUTY_R5).await?;
        let over = ["superseded", "done", "failed", "skipped", "expired", "unreachable"];
        s2 = night.step(&run, "s2", &over).await?["state"].clone();
    }
    let calls = night.calls_since(&R5, warning.clicked_ms)?;
    let sounding = calls.iter().filter(|call| call.over.is_none()).count();
    let wanted = R5.horns().len();
    let well = calls.len() == wanted && sounding == wanted && s2 != "done";
    let figure = format!(
        "the all-clear {status}, its page {s2}; {sounding} of {wanted} loudspeakers go on warning, \
         {} starts",
        calls.len()
    );
    told.judge(well, "contradictory orders fail towards warning", figure);
    Ok(())
}

/// `centres`: whose screens and clicks there are; the first one clicks. `keeper`: a voter,
/// for only those keep the journals of others.
pub(super) async fn tell(
    night: &Night,
    cast: &Cast,
    told: &Told<'_>,
    centres: &[Site],
    keeper: &Site,
) -> Result<()> {
    let centre = centres.first().context("no centre")?;
    let screens = Screens::at(night, centres).await?;
    // Whoever talks notices a cut sooner.
    let over_dish = match timing::is_judged() {
        true => Some(call_over_the_dish(night, "before-cut", centre).await?),
        false => None,
    };
    let flows = Flows::look(night).await?;
    let cut_ms = wall_ms()?;
    if !night.breaks("no-cut") {
        night.wan.cut(R5.node, true, true)?;
    }
    // What had passed the dish already arrives.
    eventually_every(LOOK / 5, "the cut is felt", PATIENCE, async || {
        ensure!(wall_ms()? >= cut_ms + UNDER_WAY_MS, "not yet");
        Ok(())
    })
    .await?;
    let before: u64 = traffic(night)?.values().sum();
    let not_after_s = if night.breaks("patient-click") { 90 } else { 3 };
    let late = Click { not_after_s: Some(not_after_s), ..Click::real("P-37-page") };
    let clear = Click { not_after_s: Some(90), ..Click::real("P-39-clear") };
    let door = night.door(centre)?;
    let ((alone, late), clear) = tokio::join!(
        async {
            // Each waits up to five seconds for an answer that cannot come.
            tokio::join!(goes_on_alone(night, cast, told), door.launch(late, &R5))
        },
        door.launch(clear, &R5)
    );
    let ((local, warning), late, clear) = (alone?, late?.1, clear?.1);
    knows(told, screens.certain(cut_ms).await, &flows);
    expires(night, told, centre, &late).await?;
    let bytes = traffic(night)?.values().sum::<u64>() - before;
    told.judge(bytes == 0, "nothing crossed meanwhile", format!("{bytes} bytes (asked 0)"));
    drop(over_dish);
    if !night.breaks("no-heal") {
        night.wan.heal(R5.node)?;
    }
    merged(night, told, keeper).await?;
    nothing_twice(night, told, &warning).await?;
    fails_towards_warning(night, told, centre, clear, &warning).await?;
    late_click_undone(night, told).await?;
    let talked_ms = local.caller.made_once_by(LOCAL[0].1)?.answered_ms.context("no talk")?;
    let (talk, between) = ((&*local.people(), &LOCAL[..]), (talked_ms + 1_500, wall_ms()?));
    went_on(told, "the call within R5 goes on", talk, between).await?;
    night.stop(&R5, &warning, DUTY_R5).await?;
    drop(local);
    if !night.quick {
        idle(night, told, &screens).await?;
    }
    Ok(())
}

/// Once more with nothing to say to each other.
async fn idle(night: &Night, told: &Told<'_>, screens: &Screens) -> Result<()> {
    let back = |seen: &Overview| health(seen, &R5) == "ok" && !seen.local_mode.on;
    for (_, centre) in &screens.centres {
        centre.since(wall_ms()?, "R5 is back", PATIENCE, back).await?;
    }
    let back = |seen: &Overview| !seen.local_mode.on && !seen.local_mode.suspect;
    screens.dam.since(wall_ms()?, "R5 is not alone", PATIENCE, back).await?;
    let flows = Flows::look(night).await?;
    let cut_ms = wall_ms()?;
    night.wan.cut(R5.node, true, true)?;
    let seen = screens.certain(cut_ms).await;
    night.wan.heal(R5.node)?;
    knows(told, seen, &flows);
    Ok(())
}
