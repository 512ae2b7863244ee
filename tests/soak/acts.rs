//! Pages every 20 seconds and a conference every minute: launched as a person clicks,
//! over when the loudspeakers and the people say so.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;
use weir_tests::people::{Does, People, Person, Way};
use weir_tests::speakers::{Speaker, Speakers};
use weir_tests::wait::eventually_every;

use crate::directory::{HORNS, PAGE, PEOPLE, PERSON, ROOM, TALK, node_of};
use crate::stage::{Door, LOOK, PATIENCE, Stage};
use crate::tally::SipMetrics;

pub(crate) const PAGES: &str = "pages";
pub(crate) const TALKS: &str = "conferences";
const PAGE_EVERY: Duration = Duration::from_secs(20);
const TALK_EVERY: Duration = Duration::from_secs(60);
/// How long people confer.
const TALK_LASTS: Duration = Duration::from_secs(20);
/// Between two looks at a ledger that grows all the time.
const LEDGER: Duration = Duration::from_secs(1);

/// Launches a page every 20 seconds and a conference every minute.
pub(crate) struct Acts {
    horns: Speakers,
    people: People,
    r3: Door,
    hq: Door,
}

fn wall_ms() -> Result<u64> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).context("a clock before 1970")?;
    Ok(u64::try_from(now.as_millis())?)
}

impl Acts {
    pub(crate) async fn ready(stage: &Stage) -> Result<Arc<Self>> {
        let (r3, hq) = (stage.door("r3")?.clone(), stage.door("hq1")?.clone());
        let mut horns = Vec::new();
        for number in HORNS {
            horns.push(Speaker::new(number, &stage.password(number)?, r3.sip, "horn-rtcp"));
        }
        let folder: &Path = stage.folder();
        let mut horns = Speakers::start(&folder.join("horns"), &horns, 7)?;
        horns.all_registered(PATIENCE).await?;
        let mut people = Vec::new();
        for (_, number, hz) in PEOPLE {
            let sip = stage.door(node_of(number))?.sip;
            let does = [Does::presses("1", Way::Rfc4733)];
            let person = Person::new(number, &stage.password(number)?, sip, &does);
            people.push(person.with_lines(2).speaking(hz));
        }
        let mut people = People::start(&folder.join("people"), &people, &[], 11)?;
        people.all_registered(PATIENCE).await?;
        Ok(Arc::new(Self { horns, people, r3, hq }))
    }

    async fn launch(door: &Door, plan: &str, site: &str) -> Result<String> {
        let words = ["plan", "start", plan, "--site", site, "--mode", "real", "--as", PERSON];
        let sent = door.json(&words).await?;
        ensure!(sent["status"] == "started", "{sent}");
        Ok(sent["activation"].as_str().context("no activation")?.to_owned())
    }

    /// The one step of a run, once it is over.
    async fn over(door: &Door, run: &str) -> Result<Value> {
        eventually_every(LOOK * 4, "the step is over", PATIENCE, async || {
            let picture = door.json(&["plan", "status"]).await?;
            let runs = picture["activations"].as_array().context("no runs")?;
            let found = runs.iter().find(|one| one["id"] == run).context("no such run")?;
            let step = found["steps"].as_array().and_then(|steps| steps.first());
            let step = step.context("no step")?;
            let state = step["state"].as_str().unwrap_or_default();
            ensure!(!matches!(state, "running" | "pending" | "waiting"), "it is {step}");
            Ok(step.clone())
        })
        .await
    }

    /// How many loudspeakers sounded of a page that was launched.
    async fn page(&self) -> Result<u64> {
        let since_ms = wall_ms()?;
        let run = Self::launch(&self.r3, PAGE, "R3").await?;
        let step = Self::over(&self.r3, &run).await?;
        ensure!(step["state"] == "done", "{step}");
        let sounded =
            eventually_every(LEDGER, "every loudspeaker is through", PATIENCE, async || {
                let calls = self.horns.calls()?;
                let ours = calls.iter().filter(|call| call.invited_ms >= since_ms);
                let through = ours.filter(|call| call.over.is_some() && call.sounded_ms.is_some());
                let through = through.count();
                ensure!(through >= HORNS.len(), "{through} are");
                Ok(through)
            })
            .await?;
        Ok(u64::try_from(sounded)?)
    }

    async fn talk(&self) -> Result<u64> {
        let run = Self::launch(&self.hq, TALK, "HQ").await?;
        let step = Self::over(&self.hq, &run).await?;
        ensure!(step["state"] == "done", "{step}");
        crate::pass(TALK_LASTS).await;
        let hears = self.people.talks()?;
        let hears = hears.values().filter_map(|talk| talk.hears()).filter(|all| all.len() == 2);
        let hears = hears.count();
        self.hq.json(&["conference", "end", ROOM, "--as", PERSON]).await?;
        ensure!(hears == PEOPLE.len(), "{hears} of three hear the two others");
        eventually_every(LOOK, "no conference is left", PATIENCE, async || {
            let left = self.hq.json(&["conference", "list"]).await?;
            ensure!(left.as_array().is_some_and(Vec::is_empty), "{left}");
            Ok(())
        })
        .await?;
        Ok(u64::try_from(hears)?)
    }

    pub(crate) fn work(
        self: &Arc<Self>,
        all: &mut JoinSet<()>,
        tally: &SipMetrics,
        stop: &CancellationToken,
    ) {
        let (acts, tallied, stopped) = (self.clone(), tally.clone(), stop.clone());
        all.spawn_local(async move {
            let mut ticks = interval(PAGE_EVERY);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            while stopped.run_until_cancelled(ticks.tick()).await.is_some() {
                tallied.tried(PAGES);
                let came = acts.page().await;
                tallied.units(PAGES, *came.as_ref().unwrap_or(&0));
                tallied.ended(PAGES, came.map(drop));
            }
        });
        let (acts, tallied, stopped) = (self.clone(), tally.clone(), stop.clone());
        all.spawn_local(async move {
            let mut ticks = tokio::time::interval_at(Instant::now() + LOOK * 20, TALK_EVERY);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            while stopped.run_until_cancelled(ticks.tick()).await.is_some() {
                tallied.tried(TALKS);
                let came = acts.talk().await;
                tallied.units(TALKS, *came.as_ref().unwrap_or(&0));
                tallied.ended(TALKS, came.map(drop));
            }
        });
    }
}
