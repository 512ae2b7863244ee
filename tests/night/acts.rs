//! What people do in the night: click, look at a run, stop it. Each says what came of
//! it as the node answered; whether it is true, others judge.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};
use weir_tests::wait::eventually_every;

use crate::api::Door;
use crate::basin::{COMMANDER, Site, VOTERS};
use crate::stage::{LOOK, Night, PATIENCE};

/// A click and what came of it.
#[derive(Debug, Clone)]
pub(crate) struct Run {
    pub(crate) site: Site,
    /// Wall clock, just before the request was sent.
    pub(crate) clicked_ms: u64,
    pub(crate) id: String,
    pub(crate) mode: &'static str,
}

/// A click: which plan, who, in which mode, for how long it is meant.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Click {
    pub(crate) plan: &'static str,
    pub(crate) who: &'static str,
    pub(crate) mode: &'static str,
    pub(crate) not_after_s: Option<u64>,
}

impl Click {
    pub(crate) fn real(plan: &'static str) -> Self {
        Self { plan, who: COMMANDER, mode: "real", not_after_s: None }
    }

    pub(crate) fn by(self, who: &'static str) -> Self {
        Self { who, ..self }
    }
}

impl Door {
    /// Launches a plan at a site: when that was sent, and how it was answered.
    pub(crate) async fn launch(&self, click: Click, site: &Site) -> Result<(u64, Value)> {
        let Click { plan, who, mode, not_after_s } = click;
        let body = json!({ "site": site.id, "mode": mode, "not_after_s": not_after_s });
        self.post(&format!("/api/v1/plans/{plan}/launch"), who, &body).await
    }
}

impl Night {
    /// What the home site made of an intent that `at` sent.
    pub(crate) async fn judged(&self, at: &Site, sent: Value, patience: Duration) -> Result<Value> {
        let mut sent = sent;
        let intent = sent["intent"].as_str().context("no intent")?.to_owned();
        if sent["delivery"] != "judged" {
            let (door, path) = (self.door(at)?, format!("/api/v1/intents/{intent}"));
            sent = eventually_every(LOOK, "the click is judged", patience, async || {
                let how = door.get(&path).await?;
                ensure!(how["delivery"] == "judged", "{how}");
                Ok(how)
            })
            .await?;
            sent["intent"] = intent.into();
        }
        Ok(sent)
    }

    /// Launches a plan, from a node, at a site.
    pub(crate) async fn launch(&self, at: &Site, click: Click, site: &Site) -> Result<Run> {
        let (clicked_ms, sent) = self.door(at)?.launch(click, site).await?;
        let how = self.judged(at, sent, PATIENCE).await?;
        ensure!(how["status"] == "started", "the click started nothing: {how}");
        let text = |name: &str| how[name].as_str().unwrap_or_default().to_owned();
        Ok(Run { site: *site, clicked_ms, id: text("activation"), mode: click.mode })
    }

    /// A run as its own site shows it.
    pub(crate) async fn shown(&self, run: &Run) -> Result<Value> {
        let picture = self.door(&run.site)?.get("/api/v1/activations").await?;
        let runs = picture["activations"].as_array().context("no runs")?;
        let shown = runs.iter().find(|one| one["id"] == run.id.as_str());
        Ok(shown.context("no such run")?.clone())
    }

    /// Waits until a step is in one of these states.
    pub(crate) async fn step(&self, run: &Run, id: &str, states: &[&str]) -> Result<Value> {
        let what = format!("{id} of {} is {states:?}", run.site.id);
        eventually_every(LOOK, &what, PATIENCE, async || {
            let shown = self.shown(run).await?;
            let steps = shown["steps"].as_array().context("no steps")?;
            let step = steps.iter().find(|step| step["id"] == id).context("no such step")?;
            let state = step["state"].as_str().unwrap_or_default();
            ensure!(states.contains(&state), "it is {step}");
            Ok(step.clone())
        })
        .await
    }

    /// Waits until a step is over; it must be done.
    pub(crate) async fn done(&self, run: &Run, id: &str) -> Result<Value> {
        let over = ["done", "failed", "unknown", "unreachable", "expired", "superseded", "skipped"];
        let step = self.step(run, id, &over).await?;
        ensure!(step["state"] == "done", "{id} is {step}");
        Ok(step)
    }

    /// Waits until a step asks its question, and answers yes at the run's own site.
    pub(crate) async fn confirm(&self, run: &Run, id: &str, who: &str) -> Result<()> {
        self.step(run, id, &["waiting", "running"]).await?;
        let yes = json!({ "site": run.site.id, "mode": run.mode, "step": id, "yes": true });
        let path = format!("/api/v1/activations/{}/confirm", run.id);
        let (_, sent) = self.door(&run.site)?.post(&path, who, &yes).await?;
        self.done(run, id).await.map(drop).with_context(|| format!("after {sent}"))
    }

    /// Stops a run and waits until it has ended, and every call of loudspeakers.
    pub(crate) async fn stop(&self, at: &Site, run: &Run, who: &str) -> Result<()> {
        let body = json!({ "site": run.site.id, "mode": "real" });
        let path = format!("/api/v1/activations/{}/abort", run.id);
        let (_, sent) = self.door(at)?.post(&path, who, &body).await?;
        let how = self.judged(at, sent, PATIENCE).await?;
        let status = how["status"].as_str().unwrap_or_default();
        // It may have ended by itself meanwhile.
        ensure!(
            matches!(status, "aborted" | "refused" | "activation-over"),
            "it was not aborted: {how}"
        );
        self.quiet(run).await
    }

    /// Waits until a run has ended, and every loudspeaker's call since its click.
    pub(crate) async fn quiet(&self, run: &Run) -> Result<()> {
        eventually_every(LOOK, "the run has ended, and every call", PATIENCE, async || {
            let shown = self.shown(run).await?;
            ensure!(!shown["ended"].is_null(), "it goes on: {shown}");
            let calls = self.calls_since(&run.site, run.clicked_ms)?;
            let open = calls.iter().filter(|call| call.over.is_none()).count();
            ensure!(open == 0, "{open} calls go on");
            Ok(())
        })
        .await
    }

    /// Waits until every loudspeaker of the run's site sounds; for each, how long after
    /// the click.
    pub(crate) async fn all_sound(&self, run: &Run, patience: Duration) -> Result<Vec<u64>> {
        let what = format!("every loudspeaker of {} sounds", run.site.id);
        eventually_every(LOOK / 5, &what, patience, async || {
            let calls = self.calls_since(&run.site, run.clicked_ms)?;
            let mut after = Vec::new();
            for number in run.site.horns() {
                let sounded = calls.iter().filter(|call| call.number == number);
                let sounded = sounded.filter_map(|call| call.sounded_ms).min();
                let at = sounded.with_context(|| format!("{number} is silent"))?;
                after.push(at.saturating_sub(run.clicked_ms));
            }
            Ok(after)
        })
        .await
    }

    /// Who leads by its own word, of the voters that run, in a term later than that.
    pub(crate) async fn leader(&self, after_term: u64) -> Result<(Site, u64)> {
        let mut doors = Vec::new();
        for site in VOTERS {
            if self.runs(&site).await? {
                doors.push((site, self.door(&site)?));
            }
        }
        eventually_every(LOOK / 5, "somebody leads", PATIENCE, async || {
            for (site, door) in &doors {
                let Ok(status) = door.get("/api/v1/status").await else { continue };
                let term = status["term"].as_u64().unwrap_or_default();
                if status["part"] == "leader" && term > after_term {
                    return Ok((*site, term));
                }
            }
            bail!("nobody does in a term after {after_term}")
        })
        .await
    }
}
