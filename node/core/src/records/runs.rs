//! Runs as the record table has them: of any age, and of every site whose journal is at this node.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Deserialize;
use weir_consensus::site::RecordError;
use weir_dispatch::plan::ActivationStatus;
use weir_model::id::{ActivationId, SiteId, WallMs};
use weir_model::journal::StepState;

use crate::state::Core;

/// A run that calls 600 people has thousands of facts.
const PAGE_RUNS: usize = 20;

/// Which runs are asked for. Without any key, those that are in memory.
#[derive(Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(default)]
pub struct StoredRunsQuery {
    /// Only this one.
    pub run: Option<ActivationId>,
    /// Alone: the site's newest runs, and all that are open.
    pub site: Option<SiteId>,
    /// The newest that began by then.
    pub until_ms: Option<u64>,
}

impl StoredRunsQuery {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// With their sites, the oldest first.
    pub async fn read(&self, core: &Core) -> Result<Vec<(SiteId, ActivationStatus)>, RecordError> {
        let (table, site) = (core.records.table()?, self.site.as_ref());
        let mut ids: BTreeSet<ActivationId> = self.run.into_iter().collect();
        if self.run.is_none() {
            let until = WallMs(self.until_ms.unwrap_or(u64::MAX));
            ids.extend(table.runs_until(site, until, PAGE_RUNS).await?);
            if let (Some(site), None) = (site, self.until_ms) {
                ids.extend(table.open_runs(site).await?);
            }
        }
        let mut runs = Vec::new();
        for id in ids {
            let Some(run) = table.run(id).await? else { continue };
            let then = core.sounds.versions.plan(&run.plan, run.version);
            let mut status = run.status(&then.unwrap_or_else(|| core.directory()));
            if run.facts.first().is_some_and(|fact| core.sites.site_of(fact.id.node).is_none()) {
                status.iter_mut().for_each(mark_unknown);
            }
            runs.extend(status.map(|status| (run.site, status)));
        }
        runs.sort_by_key(|(_, run)| (run.started, run.id));
        Ok(runs)
    }
}

/// Nobody will ever say what became of the steps of a removed node.
fn mark_unknown(run: &mut ActivationStatus) {
    for step in run.steps.iter_mut().filter(|step| !step.state.is_over()) {
        step.state = StepState::Unknown;
        for target in step.targets.iter_mut().filter(|target| !target.state.is_over()) {
            target.state = StepState::Unknown;
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn zones_that_a_lost_node_was_paging_are_unknown_and_finished_ones_stay() {
        let zone = |id, state| json!({ "target": { "Zone": id }, "state": state, "attempts": [] });
        let mut run: ActivationStatus = serde_json::from_value(json!({
            "id": "a7".repeat(16), "plan": "P-38", "version": "00".repeat(32), "level": "red",
            "mode": "real", "launches": [], "started": 1, "ended": null,
            "steps": [{
                "id": "s1", "kind": "pa.play", "state": "running", "elsewhere": [],
                "targets": [zone("5401", "done"), zone("5402", "running")],
            }],
        }))
        .unwrap();
        mark_unknown(&mut run);
        let zones: Vec<_> = run.steps[0].targets.iter().map(|zone| zone.state).collect();
        assert_eq!(run.steps[0].state, StepState::Unknown);
        assert_eq!(zones, [StepState::Done, StepState::Unknown]);
    }
}
