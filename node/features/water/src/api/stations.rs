//! Stations with their newest readings, where they stand against their limits, and what Weir
//! estimates from that.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_dispatch::water::{Mark, Rainfall, Reading, ReadingSource, Series, estimate};
use weir_http::decision::author;
use weir_http::problem::{Problem, conflict};
use weir_http::rights::may_command;
use weir_http::signed_by::SignedBy;
use weir_model::directory::{
    Amount, Directory, Element, Keyword, Level, Measure, Station, Threshold,
};
use weir_model::id::{CameraId, PersonId, PlanId, StationId, WallMs};
use weir_model::text;
use weir_model::vocabulary;

use super::station_terms::{LimitTerms, StationHeading};
use crate::service::alarm_values::AlarmValue;
use crate::service::entering::JudgedUnstored;
use crate::service::listing::StationRow;
use crate::service::status::{LimitStatus, Sparkline, StationStatus};
use crate::state::{Shared, WaterApi};

const USUAL_RAIN_MINUTES: [u32; 4] = [60, 180, 360, 1_440];

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ElementAnswer {
    element: Element,
    name_zh: String,
    name_en: String,
    unit: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Reading")]
pub(crate) struct ReadingAnswer {
    pub(crate) element: Element,
    pub(crate) at_ms: u64,
    pub(crate) value: f64,
    pub(crate) source: ReadingSource,
    pub(crate) mark: Mark,
    pub(crate) by: Option<SignedBy>,
    pub(crate) span_min: u16,
    pub(crate) is_replaced: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Station")]
pub(crate) struct StationAnswer {
    #[serde(flatten)]
    pub(crate) heading: StationHeading,
    datum: String,
    pub(crate) stale_after_s: u32,
    pub(crate) latest: Vec<ReadingAnswer>,
    pub(crate) suspect: Vec<ReadingAnswer>,
    #[schemars(with = "Option<AlarmColour>")]
    pub(crate) alarm: Option<Level>,
    pub(crate) rise_m_per_h: Option<f64>,
    may_write: bool,
    /// No site that receives its readings is in reach, so they may be newer there.
    pub(crate) is_cut_off: bool,
    /// The limits that hold today. A list has them only for stations whose readings are held.
    pub(crate) limits: Vec<LimitAnswer>,
    /// Its level or else its flow, its rain, and each measured element that has a limit.
    sparklines: Vec<Sparkline>,
}

vocabulary!(pub AlarmColour: "blue" "yellow" "orange" "red");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct StationsAnswer {
    pub(crate) now_ms: u64,
    elements: Vec<ElementAnswer>,
    pub(crate) stations: Vec<StationAnswer>,
    /// What to send as `since` with the next request for the same stations.
    cursor: String,
    /// `stations` holds only those that have changed, and `elements` is empty.
    is_partial: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct StationsQuery {
    /// The `cursor` of an earlier answer. One that no longer holds gives the whole list.
    since: Option<String>,
    /// Separated by commas; unknown ones are left out. `None`: all.
    stations: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct LimitAnswer {
    #[serde(flatten)]
    pub(crate) terms: LimitTerms,
    plan: Option<PlanId>,
    pub(crate) current: Option<f64>,
    /// Set if `current` is known only from an alarm whose reading has not come: when that was read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "u64")]
    from_alarm_ms: Option<u64>,
    /// How far `current` is short of the limit. It is negative beyond it.
    pub(crate) margin: Option<f64>,
    pub(crate) is_exceeded: bool,
    pub(crate) reached_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct RainAnswer {
    pub(crate) period_min: u32,
    pub(crate) mm: Option<f64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct EstimatesAnswer {
    pub(crate) freeboard_m: Option<f64>,
    pub(crate) storage: Option<f64>,
    pub(crate) inflow: Option<f64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct StationDetail {
    #[serde(flatten)]
    pub(crate) station: StationAnswer,
    pub(crate) now_ms: u64,
    elements: Vec<ElementAnswer>,
    cameras: Vec<CameraId>,
    pub(crate) rain: Vec<RainAnswer>,
    pub(crate) estimates: EstimatesAnswer,
    pub(crate) forecasts: Vec<ReadingAnswer>,
}

impl ReadingAnswer {
    pub(crate) fn new(directory: &Directory, reading: &Reading) -> Self {
        let Reading { element, at, span_min, source, value, mark, .. } = *reading;
        let by = reading.by.as_ref().map(|who| SignedBy::new(directory, at, Some(who)));
        Self {
            element,
            at_ms: at.0,
            value: value.to_f64(),
            source,
            mark,
            by,
            span_min,
            is_replaced: false,
        }
    }
}

/// To a thousandth, as readings are.
pub(crate) fn rounded(value: f64) -> f64 {
    Amount::from_f64(value).to_f64()
}

fn elements() -> Vec<ElementAnswer> {
    let answer = |one: &Element| ElementAnswer {
        element: *one,
        name_zh: one.zh().into(),
        name_en: one.en().into(),
        unit: one.unit().into(),
    };
    Element::ALL.iter().filter(|one| **one != Element::Status).map(answer).collect()
}

pub(crate) fn unreadable(error: std::io::Error) -> Problem {
    match error.kind() {
        std::io::ErrorKind::QuotaExceeded => conflict(error),
        _ if error.get_ref().is_some_and(|cause| cause.is::<JudgedUnstored>()) => Problem::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "internal",
            text!("磁盘故障", "the disk has failed"),
            error,
        ),
        _ => weir_consensus::site::RecordError::Disk(error).into(),
    }
}

pub(crate) fn known(api: &WaterApi, id: &str) -> Result<(StationId, Station), Problem> {
    let book = api.water.book();
    book.get_key_value(id).map(|(id, station)| (id.clone(), station.clone())).ok_or_else(|| {
        let detail = text!(
            "目录中没有测站 {id:?}；见 weir station list",
            "there is no station {id:?}; see weir station list"
        );
        Problem::new(
            StatusCode::NOT_FOUND,
            "station-unknown",
            text!("测站不存在", "no such station"),
            detail,
        )
    })
}

/// Whoever commands at one of its sites enters its readings.
pub(crate) fn may_write(
    directory: &Directory,
    who: &PersonId,
    station: &Station,
) -> Result<(), Problem> {
    station
        .sites()
        .map(|site| may_command(directory, who, site))
        .reduce(Result::or)
        .unwrap_or(Ok(()))
}

struct StationViewer<'a> {
    api: &'a WaterApi,
    directory: Arc<Directory>,
    who: Option<PersonId>,
    levels: BTreeMap<StationId, Level>,
    alarm_values: BTreeMap<StationId, Vec<AlarmValue>>,
}

impl<'a> StationViewer<'a> {
    fn new(api: &'a WaterApi, headers: &HeaderMap) -> Result<Self, Problem> {
        let (mut levels, mut alarm_values) = (BTreeMap::new(), BTreeMap::<_, Vec<_>>::new());
        let open = api.records.alarms();
        for (id, raised) in open.iter().filter_map(|(id, alarm)| Some((*id, alarm.active()?))) {
            if let Some((station, level)) = raised.cause.station.clone().zip(raised.cause.level) {
                alarm_values.entry(station.clone()).or_default().extend(AlarmValue::of(id, raised));
                levels
                    .entry(station)
                    .and_modify(|known| *known = level.max(*known))
                    .or_insert(level);
            }
        }
        let (directory, who) = (api.directory(), author(api, headers)?.person);
        Ok(Self { api, directory, who, levels, alarm_values })
    }

    fn row(
        &self,
        id: &StationId,
        station: &Station,
        status: Arc<StationStatus>,
        now: WallMs,
    ) -> StationRow {
        let mut limits = status.limits_at(station, now);
        let is_cut_off = self.api.water.is_cut_off(station);
        for one in self.alarm_values.get(id).into_iter().flatten() {
            one.apply(&mut limits, is_cut_off);
        }
        StationRow { limits, status, alarm: self.levels.get(id).copied(), is_cut_off }
    }

    fn station(&self, id: &StationId, station: &Station, row: &StationRow) -> StationAnswer {
        let status = &row.status;
        let answers = |all: &[Reading]| {
            all.iter().map(|one| ReadingAnswer::new(&self.directory, one)).collect()
        };
        let is_held = self.api.water.holds(station);
        StationAnswer {
            heading: StationHeading::new(id, station, is_held),
            datum: station.datum().unwrap_or_default().to_owned(),
            stale_after_s: station.stale_after_s,
            latest: answers(&status.latest),
            suspect: answers(&status.suspect),
            alarm: row.alarm,
            is_cut_off: row.is_cut_off,
            limits: row.limits.iter().map(|(threshold, status)| limit(threshold, status)).collect(),
            sparklines: status.sparklines.clone(),
            rise_m_per_h: status.rise.map(rounded),
            may_write: is_held
                && self
                    .who
                    .as_ref()
                    .is_some_and(|who| may_write(&self.directory, who, station).is_ok()),
        }
    }
}

pub(crate) async fn list(
    State(api): Shared,
    Query(query): Query<StationsQuery>,
    headers: HeaderMap,
) -> Result<Json<StationsAnswer>, Problem> {
    // The lock comes first, so that an older view of a row never gets a newer revision.
    let mut listing = api.water.listing();
    let (viewer, book) = (StationViewer::new(&api, &headers)?, api.water.book());
    listing.follow_directory(viewer.directory.version);
    let since = query.since.and_then(|cursor| listing.revision_of(&cursor));
    let named: Option<BTreeSet<&str>> = query.stations.as_ref().map(|ids| ids.split(',').collect());
    let is_asked = |id: &StationId| named.as_ref().is_none_or(|ids| ids.contains(id.as_str()));
    let (now, mut stations) = (clock_and_random::wall(), Vec::new());
    for (id, station) in book.iter().filter(|(id, _)| is_asked(id)) {
        let status = api.water.state().statuses.get(id).cloned().unwrap_or_default();
        let row = viewer.row(id, station, status, now);
        if Some(listing.note(id, &row)) > since {
            stations.push(viewer.station(id, station, &row));
        }
    }
    Ok(Json(StationsAnswer {
        now_ms: now.0,
        elements: if since.is_some() { Vec::new() } else { elements() },
        stations,
        cursor: listing.cursor(),
        is_partial: since.is_some(),
    }))
}

fn limit(threshold: &Threshold, standing: &LimitStatus) -> LimitAnswer {
    let margin = |value: Amount| match threshold.below {
        true => value - threshold.value,
        false => threshold.value - value,
    };
    LimitAnswer {
        terms: threshold.into(),
        plan: threshold.plan.clone(),
        current: standing.current.map(|(_, value)| value.to_f64()),
        from_alarm_ms: standing.current.filter(|_| standing.is_from_alarm).map(|(at, _)| at.0),
        margin: standing.current.map(|(_, value)| margin(value).to_f64()),
        is_exceeded: standing.is_exceeded,
        reached_ms: standing.reached.map(|at| at.0),
    }
}

/// Up to its newest report of rain.
fn rain(station: &Station, series: &Series) -> Vec<RainAnswer> {
    let (rain, mut periods) = (Rainfall::new(series), USUAL_RAIN_MINUTES.to_vec());
    let Some(until) = rain.times().pop() else { return Vec::new() };
    periods.extend(
        station
            .thresholds
            .iter()
            .filter(|one| one.measure() == Measure::Sum)
            .map(Threshold::period_minutes),
    );
    periods.sort_unstable();
    periods.dedup();
    let sum = |period_min| RainAnswer {
        period_min,
        mm: rain.within(period_min, until).map(Amount::to_f64),
    };
    periods.into_iter().map(sum).collect()
}

pub(crate) async fn show(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<StationDetail>, Problem> {
    let (viewer, (id, station), now) =
        (StationViewer::new(&api, &headers)?, known(&api, &id)?, clock_and_random::wall());
    let series = api.water.recent(&id, now).await.map_err(unreadable)?;
    let forecasts =
        series.elements().filter(|one| one.is_forecast()).flat_map(|one| series.counted(one));
    let level = series.latest(Element::Level);
    let row = viewer.row(&id, &station, Arc::new(StationStatus::new(&station, &series, now)), now);
    Ok(Json(StationDetail {
        station: viewer.station(&id, &station, &row),
        now_ms: now.0,
        elements: elements(),
        cameras: station.cameras.clone(),
        rain: rain(&station, &series),
        estimates: EstimatesAnswer {
            freeboard_m: estimate::freeboard(&station, &series).map(Amount::to_f64),
            storage: level.and_then(|level| estimate::storage(&station, level.value)).map(rounded),
            inflow: estimate::inflow(&station, &series).map(rounded),
        },
        forecasts: forecasts
            .filter(|one| one.at >= now)
            .map(|one| ReadingAnswer::new(&viewer.directory, one))
            .collect(),
    }))
}

pub(crate) fn amount(text: &str) -> Result<Amount, Problem> {
    let shown: String = text.chars().take(24).collect();
    text.parse().map_err(|error| Problem::bad_request(format!("{shown:?} {error}")))
}
