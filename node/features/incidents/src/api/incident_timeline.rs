//! Reads an incident's one timeline from the journals on this disk.

use std::time::Duration;

use clap::ValueEnum;
use weir_core::records::searched::FactKind;
use weir_core::search::lines::{FactFilter, JournalLine};
use weir_http::problem::Problem;
use weir_http::rights::readable_sites;
use weir_model::id::{RecordId, WallMs};
use weir_rules::incident::{Incident, IncidentExtent};
use weir_rules::shift::Shift;

use super::incidents::AskedIncident;
use super::journal_search::{coverage, search_turn};
use crate::review::record::IncidentReview;
use crate::service::timeline::{LineAnswer, TimelineAnswer};

const TIMELINE_LINES_MAX: usize = 5_000;
const TIMELINE_DURATION: Duration = Duration::from_secs(5);

impl AskedIncident<'_> {
    /// All that its sites wrote in its time.
    pub(crate) fn filter(&self) -> FactFilter {
        let IncidentExtent { from, until, .. } = self.defined.extent;
        let times = from..=until.unwrap_or(WallMs(u64::MAX));
        FactFilter { sites: self.sites.clone(), ..FactFilter::between(times) }
    }

    /// Entries of the duty log that were written after its end about its time, and whether there
    /// may be more.
    async fn late_entries(&self) -> Result<(Vec<JournalLine>, bool), Problem> {
        let Some(until) = self.defined.extent.until else { return Ok((Vec::new(), false)) };
        let (own, limits) = (self.filter(), (TIMELINE_LINES_MAX, TIMELINE_DURATION));
        let times = until.plus_ms(1)..=until.plus_ms(Shift::LATE_ENTRY_WINDOW_MS);
        let filter = FactFilter { kinds: vec![FactKind::Duty], times, ..own.clone() };
        let (mut lines, next) = self.api.search.lines(&filter, None, limits).await?;
        lines.retain(|line| {
            Shift::stated_time(&line.heading.fact).is_some_and(|at| own.times.contains(&at))
        });
        Ok((lines, next.is_some()))
    }

    pub(crate) async fn timeline(&self) -> Result<TimelineAnswer, Problem> {
        let (search, limits, _turn) =
            (&self.api.search, (TIMELINE_LINES_MAX, TIMELINE_DURATION), search_turn().await?);
        let kinds =
            FactKind::value_variants().iter().copied().filter(|kind| *kind != FactKind::System);
        let filter = FactFilter { kinds: kinds.collect(), ..self.filter() };
        let (mut lines, next) = search.lines(&filter, None, limits).await?;
        // What was added to it may have been written elsewhere, or after its end.
        let added = FactFilter {
            incident: Some(self.id),
            ..FactFilter::between(WallMs(0)..=WallMs(u64::MAX))
        };
        let (added, more) = search.lines(&added, None, limits).await?;
        lines.extend(added);
        let (late, more_late) = self.late_entries().await?;
        lines.extend(late);
        lines.extend(search.lines_of::<Incident>(RecordId(self.id.0)).await?);
        lines.extend(search.lines_of::<IncidentReview>(RecordId(self.id.0)).await?);
        lines.sort_by_key(|line| (line.heading.fact.at, line.heading.fact.id));
        lines.dedup_by_key(|line| line.heading.fact.id);
        let is_whole = self.sites.len() == self.defined.extent.sites.len();
        let restricted_to = if is_whole { Vec::new() } else { self.sites.clone() };
        let readable = readable_sites(self.api, self.who.as_ref())?;
        Ok(TimelineAnswer {
            incident: self.answer(),
            lines: lines.iter().map(|line| LineAnswer::of_timeline(line, &readable)).collect(),
            is_cut: next.or(more).is_some() || more_late,
            coverage: coverage(self.api, &self.sites, restricted_to, filter.times.clone()).await?,
        })
    }
}
