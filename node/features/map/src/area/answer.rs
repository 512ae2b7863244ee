//! An area warning as the API shows it, and the evidence for each zone and person.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_core::fact_text::plans::why;
use weir_core::records::runs::StoredRunsQuery;
use weir_dispatch::plan::{ActivationStatus, ContactMethod};
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_model::cluster::refusal::BilingualText;
use weir_model::geo::Point;
use weir_model::id::{ActivationId, PersonId, RecordId, SiteId, WallMs};
use weir_model::intent::{AREA_CALL_STEP, AREA_MESSAGE_STEP, AREA_PAGE_STEP};
use weir_model::journal::StepState;
use weir_model::text;

use super::delivery::Warning;
use super::order::AreaTerms;
use super::preview::AreaEntry;
use super::record::{AreaPartState, part_id};

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaWarnings {
    /// The newest first.
    pub(super) warnings: Vec<AreaSummary>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaSummary {
    pub(super) id: RecordId,
    pub(super) ordered: SignedBy,
    pub(super) text: String,
    pub(super) terms: AreaTerms,
    pub(super) zones: usize,
    pub(super) people: usize,
    /// It is real, a part was perhaps not carried out, and nobody sees to that yet.
    pub(super) needs_attention: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaWarning {
    #[serde(flatten)]
    pub(super) summary: AreaSummary,
    outline: Vec<Point>,
    units: Vec<AreaEntry>,
    pub(super) parts: Vec<AreaWarningPart>,
    /// A part that has not reached its site by then is void.
    valid_until_ms: u64,
    stopped: Option<SignedBy>,
    /// Who sees to the parts that were not carried out.
    taken: Option<SignedBy>,
    /// `false`: the request was carried out, but this node's disk did not take it.
    pub(super) is_recorded: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaWarningPart {
    pub(super) site: SiteId,
    /// The id of its intent, and of its run once it has started.
    pub(super) run: ActivationId,
    pub(super) state: AreaPartState,
    pub(super) reason: Option<BilingualText>,
    pub(super) zones: Vec<AreaEntry>,
    pub(super) people: Vec<AreaEntry>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaEvidence {
    pub(super) warning: AreaWarning,
    /// One for each zone, and for each person and means. Those of a drill are simulated.
    pub(super) results: Vec<AreaResult>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaResult {
    pub(super) id: String,
    pub(super) name: BilingualText,
    pub(super) means: ContactMethod,
    run: ActivationId,
    /// `done`: the loudspeakers answered, the key was pressed, or the gateway took the message.
    /// `None`: no journal at this node tells of it.
    pub(super) state: Option<StepState>,
    attempts: usize,
    /// Why the last attempt failed.
    pub(super) reason: Option<BilingualText>,
}

pub(super) fn unknown() -> Problem {
    let detail = text!("本节点没有这次区域预警", "this node knows no such area warning");
    Problem { detail, ..Problem::nothing_here() }
}

impl Warning<'_> {
    pub(super) fn summary(&self) -> Result<AreaSummary, Problem> {
        let ordered = self.record.ordered.as_ref().ok_or_else(unknown)?;
        let targets = || self.record.parts.values().map(|part| &part.targets);
        Ok(AreaSummary {
            id: self.id,
            ordered: SignedBy::new(&self.core.directory(), ordered.at, Some(&ordered.who)),
            text: ordered.text.clone(),
            terms: ordered.terms,
            zones: targets().map(|one| one.zones.len()).sum(),
            people: targets().map(|one| one.people.len()).sum(),
            needs_attention: self.record.missed(wall()).next().is_some(),
        })
    }

    pub(super) fn shown(&self) -> Result<AreaWarning, Problem> {
        let (record, directory) = (&self.record, self.core.directory());
        let signed = |(at, who): &(WallMs, PersonId)| SignedBy::new(&directory, *at, Some(who));
        let parts = record.parts.iter().map(|(&index, part)| AreaWarningPart {
            site: part.targets.site.clone(),
            run: ActivationId(part_id(self.id, index).0),
            state: record.state(index, wall()),
            reason: record.reason(index),
            zones: part.targets.zones.iter().map(|id| AreaEntry::zone(&directory, id)).collect(),
            people: part
                .targets
                .people
                .iter()
                .map(|id| AreaEntry::person(&directory, id))
                .collect(),
        });
        Ok(AreaWarning {
            summary: self.summary()?,
            outline: record.outline.values().flatten().copied().collect(),
            units: record.units.iter().map(|id| AreaEntry::known_unit(&directory, id)).collect(),
            parts: parts.collect(),
            valid_until_ms: record.ordered.as_ref().map_or(0, |one| one.not_after.0),
            stopped: record.stopped.as_ref().map(signed),
            taken: record.taken.as_ref().map(signed),
            is_recorded: self.is_recorded,
        })
    }

    pub(super) async fn evidence(&self) -> Result<AreaEvidence, Problem> {
        let (warning, mut results) = (self.shown()?, Vec::new());
        for part in &warning.parts {
            let query = StoredRunsQuery { run: Some(part.run), ..StoredRunsQuery::default() };
            let run = query.read(self.core).await?.pop().map(|(_, run)| run);
            // A site whose disk has failed has its runs only in memory.
            let run = run.or_else(|| {
                let view = self.core.site.view().borrow().clone();
                view.picture.activations.iter().find(|one| one.id == part.run).cloned()
            });
            results.extend(part.results(warning.summary.terms, run.as_ref()));
        }
        Ok(AreaEvidence { warning, results })
    }
}

impl AreaWarningPart {
    fn results(&self, terms: AreaTerms, run: Option<&ActivationStatus>) -> Vec<AreaResult> {
        let mut results = Vec::new();
        for (is_used, means, step, entries) in [
            (terms.pages, ContactMethod::Page, AREA_PAGE_STEP, &self.zones),
            (terms.calls, ContactMethod::Call, AREA_CALL_STEP, &self.people),
            (terms.texts, ContactMethod::Message, AREA_MESSAGE_STEP, &self.people),
        ] {
            let step = run.and_then(|run| run.steps.iter().find(|one| one.id.as_str() == step));
            let targets = step.iter().flat_map(|step| &step.targets);
            let targets: BTreeMap<_, _> =
                targets.map(|one| (one.target.to_string(), one)).collect();
            for entry in entries.iter().filter(|_| is_used) {
                let found = targets.get(&entry.id);
                results.push(AreaResult {
                    id: entry.id.clone(),
                    name: entry.name.clone(),
                    means,
                    run: self.run,
                    state: found.map(|one| one.state),
                    attempts: found.map_or(0, |one| one.attempts.len()),
                    reason: found
                        .and_then(|one| why(&one.target, one.attempts.last()?.result.as_ref()?)),
                });
            }
        }
        results
    }
}
