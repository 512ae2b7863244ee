//! Reads from this node's disk what a replay is made of, each part up to its limit.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::spawn_blocking;
use weir_core::fact_text::notes::typed;
use weir_core::records::searched::FactKind;
use weir_core::search::lines::FactFilter;
use weir_dispatch::alarm::Alarm;
use weir_dispatch::water::Day;
use weir_http::problem::Problem;
use weir_model::directory::{Keyword, ResponseHazard};
use weir_model::id::{RecordId, WallMs};
use weir_model::journal::{Fact, FactBody};
use weir_model::record::{RecordEntry, RecordState};
use weir_rules::gate_order::GateOrder;
use weir_rules::incident::{Incident, IncidentEvent};
use weir_rules::public_warning::PublicWarning;
use weir_rules::response::EmergencyResponse;
use weir_rules::shift::Shift;

use super::answer::{ReplayAlarm, ReplayLine, ReplayMatter, ReplayPart, ReplayRun, ReplayStation};
use super::directory::PastDirectory;
use super::scope::{HOUR_DURATION_MS, ReplayScope};
use super::water::PastStation;
use super::{matters, runs};
use crate::state::DutyApi;

/// How many records of a kind are looked through, from the end of the span backwards.
const SCANNED_MAX: usize = 4_000;
/// A scan that stops within so many hours before the span may have missed what still stood.
const STANDING_HOURS: u64 = 31 * 24;
/// A run that was last written so long before the span ends the search for runs.
const RUN_HOURS: u64 = 48;
const ITEMS_MAX: usize = 1_000;
const RUNS_MAX: usize = 200;
const TARGETS_MAX: usize = 5_000;
const STATIONS_MAX: usize = 100;
/// The stations share these steps; one alone gets a reading a minute for twelve hours.
const STEPS_MAX: u64 = 6_000;
const STATION_STEPS_MAX: u64 = 720;
const SEARCH_DURATION: Duration = Duration::from_secs(3);

pub(super) struct ReplayReader<'a> {
    pub(super) api: &'a DutyApi,
    pub(super) scope: &'a ReplayScope,
    pub(super) past: Arc<PastDirectory>,
    pub(super) incomplete: BTreeSet<ReplayPart>,
}

impl ReplayReader<'_> {
    fn bounded<T>(&mut self, mut all: Vec<T>, max: usize, part: ReplayPart) -> Vec<T> {
        self.incomplete.extend((all.len() > max).then_some(part));
        all.truncate(max);
        all
    }

    /// The newest records that are listed by `until`, and those of any age that are still open.
    async fn candidates<R: RecordState + Send>(
        &mut self,
        until: WallMs,
        part: ReplayPart,
    ) -> Result<BTreeSet<RecordId>, Problem> {
        let api = self.api;
        let table = api.records.table()?;
        let listed = table.listed::<R>(until, SCANNED_MAX).await?;
        let open = table.open::<R>(None, ITEMS_MAX).await?;
        let horizon = self.scope.hours_before(STANDING_HOURS);
        self.incomplete
            .extend(listed.get(SCANNED_MAX - 1).filter(|one| one.0 > horizon).map(|_| part));
        Ok(listed.iter().map(|one| one.1).chain(open.iter().map(|one| one.0)).collect())
    }

    /// The gravest come first.
    pub(super) async fn alarms(&mut self) -> Result<Vec<ReplayAlarm>, Problem> {
        let mut all: Vec<ReplayAlarm> = Vec::new();
        for id in self.candidates::<Alarm>(self.scope.until, ReplayPart::Alarms).await? {
            let alarm: Alarm = self.api.records.get(id).await?;
            all.extend(matters::alarm(id, &alarm, self.scope, &self.past.last));
        }
        all.sort_by_key(|one| Reverse((one.level.or(one.at_stake), one.raised_ms)));
        Ok(self.bounded(all, ITEMS_MAX, ReplayPart::Alarms))
    }

    pub(super) async fn matters(&mut self) -> Result<Vec<ReplayMatter>, Problem> {
        let (api, scope, past) = (self.api, self.scope, self.past.clone());
        let mut all: Vec<ReplayMatter> = Vec::new();
        for site in past.last.sites.keys() {
            for hazard in ResponseHazard::ALL {
                let id = EmergencyResponse::id(site, *hazard);
                let response: EmergencyResponse = api.records.get(id).await?;
                all.extend(matters::response(&response, scope, &past.last));
            }
        }
        // A warning is listed under its end.
        let latest_end = scope.until.plus_ms(STANDING_HOURS * HOUR_DURATION_MS);
        for id in self.candidates::<PublicWarning>(latest_end, ReplayPart::Matters).await? {
            let warning: PublicWarning = api.records.get(id).await?;
            all.extend(matters::warning(&warning, scope));
        }
        for id in self.candidates::<GateOrder>(scope.until, ReplayPart::Matters).await? {
            let order: GateOrder = api.records.get(id).await?;
            if order.is_open() || order.entries.last().is_some_and(|one| one.at >= scope.from) {
                all.extend(matters::order(&order, scope, &past.last));
            }
        }
        all.retain(|one| scope.overlaps(one.from_ms, one.until_ms));
        Ok(self.bounded(all, ITEMS_MAX, ReplayPart::Matters))
    }

    /// The newest come first.
    pub(super) async fn runs(&mut self) -> Result<Vec<ReplayRun>, Problem> {
        let (api, scope, until) = (self.api, self.scope, self.scope.until);
        let (table, mut all, mut targets) = (api.records.table()?, Vec::new(), 0);
        let only_site = scope.sites.first().filter(|_| scope.sites.len() == 1);
        let ids = table.runs_until(only_site, until, ITEMS_MAX + 1).await?;
        for (nth, id) in ids.into_iter().enumerate() {
            let Some(record) = table.run(id).await? else { continue };
            let written = record.facts.last().map(|fact| fact.at).unwrap_or_default();
            if written < scope.hours_before(RUN_HOURS) {
                break;
            }
            if nth >= ITEMS_MAX || all.len() >= RUNS_MAX || targets >= TARGETS_MAX {
                self.incomplete.insert(ReplayPart::Runs);
                break;
            }
            if !scope.has(&record.site) || (written < scope.from && !record.is_open()) {
                continue;
            }
            let (search, past) = (api.search.clone(), self.past.clone());
            let then = api.sounds.versions.plan(&record.plan, record.version);
            let run = spawn_blocking(move || {
                let names = search.names(&past.last);
                runs::replay(&record, until, then.as_deref().unwrap_or(&past.last), &names)
            });
            if let Some(run) = run.await.map_err(Problem::internal)? {
                targets += run.targets.len();
                all.push(run);
            }
        }
        Ok(all)
    }

    /// Where there are too many, those with the gravest alarms are kept.
    fn chosen_stations(&mut self, alarms: &[ReplayAlarm]) -> Vec<PastStation> {
        let count = self.past.stations.len().clamp(1, STATIONS_MAX) as u64;
        let all = self.past.stations.iter().map(|(id, history)| {
            let own = alarms.iter().filter(|one| one.station.as_ref() == Some(id));
            let times = own.flat_map(|one| one.cleared_ms.into_iter().chain([one.raised_ms]));
            PastStation {
                id: id.clone(),
                is_held: self.api.water.holds(&history.newest),
                history: history.clone(),
                alarm_times: times.map(WallMs).collect(),
                scope: self.scope.clone(),
                steps: STATION_STEPS_MAX.min(STEPS_MAX / count),
            }
        });
        let mut all: Vec<_> = all.collect();
        all.sort_by_cached_key(|one| {
            let gravest = alarms.iter().position(|alarm| alarm.station.as_ref() == Some(&one.id));
            (gravest.unwrap_or(usize::MAX), !one.is_held)
        });
        self.bounded(all, STATIONS_MAX, ReplayPart::Stations)
    }

    pub(super) async fn stations(
        &mut self,
        alarms: &[ReplayAlarm],
    ) -> Result<Vec<ReplayStation>, Problem> {
        let (api, mut all) = (self.api, Vec::new());
        let (store, first) = (&api.water.store, Day::of(self.scope.from));
        for station in self.chosen_stations(alarms) {
            // A station that had long been silent shows its last reading, with its age.
            let heard = store.last_day(&station.id, first).await.map_err(Problem::internal)?;
            let days = heard.unwrap_or(first).plus(-2)..=Day::of(self.scope.until);
            let stored = store.series(&station.id, days).await.map_err(Problem::internal)?;
            let replayed = spawn_blocking(move || station.replay(&stored));
            all.push(replayed.await.map_err(Problem::internal)?);
        }
        Ok(all)
    }

    pub(super) async fn lines(&mut self) -> Result<Vec<ReplayLine>, Problem> {
        use FactKind::{Duty, Incident, Note, Order, Response};
        let (from, until, mut all) = (self.scope.from, self.scope.until, Vec::new());
        for (written, kinds) in [
            (from..=until, vec![Note, Duty, Incident, Order, Response]),
            (until.plus_ms(1)..=until.plus_ms(Shift::LATE_ENTRY_WINDOW_MS), vec![Duty]),
        ] {
            let sites = self.scope.sites.clone();
            let filter = FactFilter { sites, kinds, ..FactFilter::between(written) };
            let (lines, more) =
                self.api.search.lines(&filter, None, (ITEMS_MAX, SEARCH_DURATION)).await?;
            self.incomplete.extend(more.map(|_| ReplayPart::Lines));
            all.extend(lines.into_iter().filter_map(|line| {
                let at = time_in_log(&line.found.fact).filter(|at| *at <= until)?;
                Some(ReplayLine { at_ms: at.0, text: line.found.line })
            }));
        }
        let mut all = self.bounded(all, ITEMS_MAX, ReplayPart::Lines);
        all.sort_by_key(|line| line.at_ms);
        Ok(all)
    }
}

/// An entry stands at the time that it states. The node's own notes and exports are left out.
fn time_in_log(fact: &Fact) -> Option<WallMs> {
    if let FactBody::DutyNote { who, text } = &fact.body {
        return typed(text, who.is_some()).map(|_| fact.at);
    }
    match RecordEntry::read::<Incident>(fact).map(|one| one.event) {
        Some(IncidentEvent::Exported { .. }) => None,
        _ => Some(Shift::stated_time(fact).unwrap_or(fact.at)),
    }
}
