//! Readings over time: each one for up to a month, a range a day for years, and the seals of days.

use std::collections::BTreeSet;

use axum::Json;
use axum::extract::{Path, Query, State};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_dispatch::water::{Day, DaySeal, Rainfall};
use weir_http::problem::Problem;
use weir_model::directory::Element;
use weir_model::id::{Hash, StationId, WallMs};
use weir_model::text;
use weir_model::vocabulary;

use super::stations::{ReadingAnswer, known, unreadable};
use crate::state::Shared;

const HOUR_DURATION_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_DURATION_MS;
const SERIES_DAYS_MAX: u64 = 32;
const SUMMARY_DAYS_MAX: u64 = 3_660;
/// Most summaries in one answer, for all stations together.
const SUMMARIES_MAX: u64 = 1_000_000;

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct SeriesQuery {
    /// `None`: the level.
    element: Option<Element>,
    from_ms: Option<u64>,
    until_ms: Option<u64>,
    /// Separated by commas. `None`: all.
    stations: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SeriesAnswer {
    pub(crate) readings: Vec<ReadingAnswer>,
    /// For rain, the end of each hour and its millimetres.
    pub(crate) hours: Vec<(u64, f64)>,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct StationDays {
    station: StationId,
    /// The start of each, its least and its most.
    days: Vec<(u64, f64, f64)>,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct DaysAnswer {
    stations: Vec<StationDays>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SealAnswer {
    pub(crate) from_ms: u64,
    pub(crate) sha256: Hash,
    /// `intact`; `differs` from every seal that is known here; `unsealed`.
    #[schemars(with = "SealState")]
    pub(crate) state: String,
}

vocabulary!(SealState: "intact" "differs" "unsealed");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SealsAnswer {
    pub(crate) days: Vec<SealAnswer>,
}

impl SeriesQuery {
    /// Without a start it is `usual_days` long.
    fn times(&self, usual_days: u64, days_max: u64) -> Result<(WallMs, WallMs), Problem> {
        let until = self
            .until_ms
            .unwrap_or_else(|| clock_and_random::wall().0 + crate::service::AHEAD_MAX_MS);
        let from = self.from_ms.unwrap_or(until.saturating_sub(usual_days * DAY_MS));
        match until.checked_sub(from).filter(|ms| *ms <= days_max * DAY_MS && until < u64::MAX / 2)
        {
            Some(_) => Ok((WallMs(from), WallMs(until))),
            None => Err(Problem::bad_request(text!(
                "时间范围须从早到晚，最长 {days_max} 天",
                "the time must run forwards, for {days_max} days at most"
            ))),
        }
    }
}

pub(crate) async fn readings(
    State(api): Shared,
    Path(id): Path<String>,
    Query(query): Query<SeriesQuery>,
) -> Result<Json<SeriesAnswer>, Problem> {
    let ((id, _), (from, until)) = (known(&api, &id)?, query.times(1, SERIES_DAYS_MAX)?);
    let series = api
        .water
        .store
        .series(&id, Day::of(from).plus(-1)..=Day::of(until))
        .await
        .map_err(unreadable)?;
    let (element, directory) = (query.element.unwrap_or(Element::Level), api.directory());
    let counted: BTreeSet<_> = series.counted(element).collect();
    let within = series.all().iter().filter(|one| one.element == element);
    let mut within: Vec<_> = within.filter(|one| (from..=until).contains(&one.at)).collect();
    within.sort();
    let readings = within.into_iter().map(|one| ReadingAnswer {
        is_replaced: one.is_good() && !counted.contains(one),
        ..ReadingAnswer::new(&directory, one)
    });
    let rain = if element == Element::Rain { Rainfall::new(&series) } else { Rainfall::default() };
    let ends = (from.0 / HOUR_DURATION_MS + 1..=until.0.div_ceil(HOUR_DURATION_MS))
        .map(|hour| hour * HOUR_DURATION_MS);
    let hours = ends.filter_map(|end| Some((end, rain.within(60, WallMs(end))?.to_f64())));
    Ok(Json(SeriesAnswer { readings: readings.collect(), hours: hours.collect() }))
}

pub(crate) async fn days(
    State(api): Shared,
    Query(query): Query<SeriesQuery>,
) -> Result<Json<DaysAnswer>, Problem> {
    let ids: BTreeSet<StationId> = match &query.stations {
        Some(named) => {
            named.split(',').map(|id| Ok(known(&api, id)?.0)).collect::<Result<_, Problem>>()?
        }
        None => api.water.book().keys().cloned().collect(),
    };
    let days_max = SUMMARY_DAYS_MAX.min(SUMMARIES_MAX / (ids.len() as u64).max(1));
    let ((from, until), element) =
        (query.times(365, days_max)?, query.element.unwrap_or(Element::Level));
    let mut stations = Vec::new();
    for station in ids {
        let all = api
            .water
            .store
            .summaries(&station, Day::of(from)..=Day::of(until))
            .await
            .map_err(unreadable)?;
        let days = all.iter().filter_map(|(day, summary)| {
            summary
                .range(element)
                .map(|(least, most)| (day.start().0, least.to_f64(), most.to_f64()))
        });
        stations.push(StationDays { station, days: days.collect() });
    }
    Ok(Json(DaysAnswer { stations }))
}

pub(crate) async fn seals(
    State(api): Shared,
    Path(id): Path<String>,
    Query(query): Query<SeriesQuery>,
) -> Result<Json<SealsAnswer>, Problem> {
    let ((id, _), (from, until)) = (known(&api, &id)?, query.times(365, SUMMARY_DAYS_MAX)?);
    let (store, mut days) = (&api.water.store, Vec::new());
    for (day, _) in
        store.summaries(&id, Day::of(from)..=Day::of(until)).await.map_err(unreadable)?
    {
        let sha256 = store.hash(&id, day).await.map_err(unreadable)?;
        let sealed = api.records.get::<DaySeal>(DaySeal::id(&id, day)).await?.hashes;
        let state = match (sealed.contains(&sha256), sealed.is_empty()) {
            (true, _) => "intact",
            (false, false) => "differs",
            (false, true) => "unsealed",
        };
        days.push(SealAnswer { from_ms: day.start().0, sha256, state: state.into() });
    }
    Ok(Json(SealsAnswer { days }))
}
