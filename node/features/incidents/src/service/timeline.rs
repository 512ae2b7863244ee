//! Lines of the journal and the timeline of an incident, as answers and reports show them.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::records::searched::FactKind;
use weir_core::search::description::DescribedFact;
use weir_core::search::lines::JournalLine;
pub(crate) use weir_http::coverage::SearchCoverage;
use weir_http::signed_by::SignedBy;
use weir_model::directory::IncidentKind;
use weir_model::id::{PlanId, SiteId};
use weir_model::record::RecordEntry;
use weir_rules::incident::{Incident, IncidentEvent};
use weir_rules::shift::Shift;

/// People state a time to the minute.
const BACKDATED_MIN_MS: u64 = 60_000;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "SearchFact")]
pub(crate) struct FactLine {
    pub(crate) id: String,
    pub(crate) at_ms: u64,
    pub(crate) site: SiteId,
    pub(crate) kind: FactKind,
    pub(crate) line_zh: String,
    pub(crate) line_en: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "SearchLine")]
pub(crate) struct LineAnswer {
    #[serde(flatten)]
    pub(crate) heading: FactLine,
    /// In an incident's timeline, the earlier time that an entry of the duty log states. People
    /// read it there; `at_ms` is when it was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "u64")]
    pub(crate) stated_ms: Option<u64>,
    /// Set for an order, a call or an alarm; it leads to the details.
    pub(crate) group: Option<String>,
    pub(crate) outcomes: Vec<FactLine>,
    /// The detail that was searched for, where the heading is not it.
    pub(crate) found: Option<FactLine>,
    pub(crate) recording: Option<String>,
    /// Where its JPEG is.
    pub(crate) picture: Option<String>,
}

impl From<&DescribedFact> for FactLine {
    fn from(DescribedFact { fact, line, kinds, .. }: &DescribedFact) -> Self {
        Self {
            id: fact.id.to_string(),
            at_ms: fact.at.0,
            site: fact.site.clone(),
            kind: kinds.first().copied().unwrap_or(FactKind::System),
            line_zh: line.zh.clone(),
            line_en: line.en.clone(),
        }
    }
}

impl LineAnswer {
    /// `readable`: as [`readable_sites`] gives them. A call's other end may lie beyond them.
    pub(crate) fn new(line: &JournalLine, shows_found: bool, readable: &[SiteId]) -> Self {
        let may_read =
            |one: &&DescribedFact| readable.is_empty() || readable.contains(&one.fact.site);
        let heading = Some(&line.heading).filter(may_read).unwrap_or(&line.found);
        let outcomes: Vec<_> = line.outcomes.iter().filter(may_read).collect();
        let is_shown = outcomes.iter().chain([&heading]).any(|one| one.line == line.found.line);
        let picture = RecordEntry::read::<Incident>(&heading.fact).and_then(|entry| {
            match (entry.event, heading.fact.about?) {
                (
                    IncidentEvent::Picture { sha256, .. },
                    weir_model::journal::About::Incident(id),
                ) => Some(format!("/api/v1/incidents/{id}/pictures/{sha256}")),
                _ => None,
            }
        });
        let group = heading.group.map(|group| group.to_string());
        Self {
            heading: heading.into(),
            stated_ms: None,
            outcomes: outcomes.into_iter().map(FactLine::from).collect(),
            found: (shows_found && !is_shown).then(|| (&line.found).into()),
            recording: group.clone().filter(|_| line.is_recorded),
            group,
            picture,
        }
    }

    pub(crate) fn of_timeline(line: &JournalLine, readable: &[SiteId]) -> Self {
        let fact = &line.heading.fact;
        let stated = Shift::stated_time(fact).filter(|at| fact.at.since(*at) >= BACKDATED_MIN_MS);
        Self { stated_ms: stated.map(|at| at.0), ..Self::new(line, false, readable) }
    }

    /// When it happened, as far as is known.
    pub(crate) fn own_ms(&self) -> u64 {
        self.stated_ms.unwrap_or(self.heading.at_ms)
    }
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Incident")]
pub(crate) struct IncidentAnswer {
    pub(crate) id: String,
    pub(crate) title: String,
    pub(crate) sites: Vec<SiteId>,
    pub(crate) from_ms: u64,
    pub(crate) until_ms: Option<u64>,
    pub(crate) revision: u64,
    pub(crate) kind: Option<IncidentKind>,
    /// Those that go with its kind at any of its sites.
    pub(crate) plans: BTreeSet<PlanId>,
    pub(crate) opened: Option<SignedBy>,
    pub(crate) may_write: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct TimelineAnswer {
    #[serde(flatten)]
    pub(crate) incident: IncidentAnswer,
    /// By `at_ms`, the oldest first.
    pub(crate) lines: Vec<LineAnswer>,
    /// Older lines are left out.
    pub(crate) is_cut: bool,
    #[serde(flatten)]
    pub(crate) coverage: SearchCoverage,
}

impl TimelineAnswer {
    /// Its lines as people read them: each at its own time.
    pub(crate) fn lines_as_they_happened(&self) -> Vec<&LineAnswer> {
        let mut lines = Vec::from_iter(&self.lines);
        lines.sort_by_key(|line| line.own_ms());
        lines
    }
}
