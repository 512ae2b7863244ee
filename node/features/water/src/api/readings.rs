//! Readings that people type in and that programs send, and how stations and the database deliver
//! theirs. A request is stored whole or not at all.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_consensus::series::whole::Receipt;
use weir_core::clock_and_random;
use weir_dispatch::water::{Reading, ReadingSource};
use weir_gauges::civil_time::CivilTime;
use weir_http::decision::author;
use weir_http::input::SentValue;
use weir_http::problem::{Problem, conflict};
use weir_model::directory::{Action, Amount, Element, Keyword};
use weir_model::id::{PersonId, StationId, WallMs};
use weir_model::{Text, const_text, text};
use weir_rules::water::{datum_mark, has_plausible_time};

use super::stations::{amount, known, may_write, unreadable};
use crate::rules::{TypedRefusal, typed_refusal};
use crate::service::ReadingCounts;
use crate::service::database::DatabaseStatus;
use crate::state::{Shared, WaterApi};

const READINGS_MAX: usize = 5_000;
/// No span is guessed: a sender may leave dry hours out, and a span too long would hide a storm.
const NO_SPAN: Text = const_text!(
    "雨量未写时段，已全部计入每个雨量指标，可能误报；请用 --minutes 或 span_min 写明",
    "the rain has no span, so all of it counts for every limit and an alarm may be false; give \
     --minutes or span_min"
);

type ByStation = BTreeMap<StationId, Vec<Reading>>;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SentReading {
    pub(crate) station: String,
    pub(crate) element: Element,
    pub(crate) value: SentValue,
    /// `None`: this minute.
    pub(crate) at_ms: Option<u64>,
    #[serde(default)]
    pub(crate) span_min: u16,
    /// What a level is measured from. `None`: the same as its station's levels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) datum: Option<String>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum SentBy {
    /// A program: what is implausible is marked.
    #[default]
    Http,
    /// A person, who is asked about what is implausible.
    Typed,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReadingsRequest {
    #[serde(default)]
    pub(crate) source: SentBy,
    #[serde(default)]
    pub(crate) confirmed: bool,
    pub(crate) readings: Vec<SentReading>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct AddedReadings {
    #[serde(flatten)]
    pub(crate) counts: ReadingCounts,
    /// In Chinese and English.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub(crate) warning: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct RemarkAnswer {
    pub(crate) at_ms: u64,
    pub(crate) from: SocketAddr,
    pub(crate) station: Option<String>,
    reason: String,
    pub(crate) text_zh: String,
    pub(crate) text_en: String,
    /// Empty for those who may not set up devices: it holds the station's password.
    pub(crate) raw: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct IntakeAnswer {
    pub(crate) listen: Option<SocketAddr>,
    pub(crate) database: Option<DatabaseStatus>,
    pub(crate) remarks: Vec<RemarkAnswer>,
}

/// Checks rights and times, and names the author.
pub(crate) fn check(
    api: &WaterApi,
    who: Option<&PersonId>,
    all: &mut ByStation,
) -> Result<(), Problem> {
    let (directory, now) = (api.directory(), clock_and_random::wall());
    for (id, readings) in all {
        let (_, station) = known(api, id.as_str())?;
        who.map_or(Ok(()), |who| may_write(&directory, who, &station))?;
        if !api.water.holds(&station) {
            return Err(conflict(text!(
                "本节点不保存 {id} 的数据；请在其所在站点或中心录入",
                "this node does not keep the readings of {id}; enter them at its site or at a \
                 centre"
            )));
        }
        for reading in readings {
            if !api.water.can_keep(reading.element) {
                let element = reading.element;
                return Err(Problem::not_upgraded(text!(
                    "{element} 须在升级完成后才能保存；请执行 weir upgrade finish",
                    "{element} is kept only once the upgrade is finished; run weir upgrade finish"
                )));
            }
            if !has_plausible_time(reading, now) {
                let at = CivilTime::of(reading.at, station.utc_offset_seconds());
                return Err(Problem::bad_request(text!(
                    "{id} 的时间 {at} 在将来或过早，请核对",
                    "the time {at} of {id} lies ahead or too far back; check it"
                )));
            }
            reading.by = who.cloned();
        }
    }
    Ok(())
}

async fn store(
    api: &WaterApi,
    all: ByStation,
    is_confirmed: bool,
) -> Result<ReadingCounts, Problem> {
    let rehearsal = api.water.rehearse(all, is_confirmed).await.map_err(unreadable)?;
    api.water.enter(&rehearsal, Receipt::None).await.map_err(unreadable)?;
    Ok(ReadingCounts::of(&rehearsal))
}

async fn check_typed(
    api: &WaterApi,
    id: &StationId,
    reading: &Reading,
    is_confirmed: bool,
) -> Result<(), Problem> {
    let ((_, station), Reading { element, value, .. }) = (known(api, id.as_str())?, reading);
    let (zh, en, unit) = (element.zh(), element.en(), element.unit());
    let mark = api.water.mark_of((id, &station), reading).await.map_err(unreadable)?;
    match typed_refusal(mark, is_confirmed) {
        Some(TypedRefusal::Impossible) => Err(Problem::bad_request(text!(
            "{zh}不可能是 {value} {unit}，请核对",
            "no {en} can be {value} {unit}; check it"
        ))),
        Some(TypedRefusal::Unconfirmed) => {
            let detail = text!(
                "{zh} {value} {unit} 与该站的其他数据相差很大；请核对，属实则确认后再提交",
                "{en} {value} {unit} is far from the station's other readings; check it, and \
                 confirm it if it is right"
            );
            Err(Problem::new(
                StatusCode::CONFLICT,
                "implausible",
                text!("未保存", "not stored"),
                detail,
            ))
        }
        None => Ok(()),
    }
}

pub(crate) async fn add(
    State(api): Shared,
    headers: HeaderMap,
    Json(request): Json<ReadingsRequest>,
) -> Result<Json<AddedReadings>, Problem> {
    let (who, is_typed) = (author(&api, &headers)?.person, request.source == SentBy::Typed);
    if is_typed && who.is_none() {
        return Err(Problem::who());
    }
    if request.readings.len() > READINGS_MAX {
        return Err(Problem::bad_request(text!(
            "一次最多 {READINGS_MAX} 个数值",
            "send {READINGS_MAX} values at most at a time"
        )));
    }
    let source = if is_typed { ReadingSource::Typed } else { ReadingSource::Http };
    // So that a request that is sent again is the same reading.
    let (minute, mut all) = (clock_and_random::wall().0 / 60_000 * 60_000, ByStation::new());
    for SentReading { station, element, value, at_ms, span_min, datum } in request.readings {
        let value = match value {
            SentValue::Number(number) => Amount::from_f64(number),
            SentValue::Text(text) => amount(&text)?,
        };
        let reading = Reading::new(element, WallMs(at_ms.unwrap_or(minute)), value, source);
        let span_min = if element == Element::Rain { span_min } else { 0 };
        let (id, station) = known(&api, &station)?;
        let mark = datum_mark(&station, &reading, datum.as_deref(), api.water.format_level())
            .map_err(Problem::against_rule)?;
        all.entry(id).or_default().push(Reading { span_min, mark, ..reading });
    }
    check(&api, who.as_ref(), &mut all)?;
    for (id, readings) in all.iter().filter(|_| is_typed) {
        for reading in readings {
            check_typed(&api, id, reading, request.confirmed).await?;
        }
    }
    let lacks_span = |one: &Reading| one.element == Element::Rain && one.span_min == 0;
    let warning = all.values().flatten().any(lacks_span).then(|| NO_SPAN.into());
    Ok(Json(AddedReadings { counts: store(&api, all, is_typed).await?, warning }))
}

pub(crate) async fn intake(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<IntakeAnswer>, Problem> {
    let may_configure =
        |who: PersonId| api.directory().may_everywhere(&who, Action::Configure).is_ok();
    let (sees_raw, state) =
        (author(&api, &headers)?.person.is_none_or(may_configure), api.water.state());
    let remarks = state.remarks.all().into_iter().map(|one| {
        let [reason, text_zh, text_en] = one.words().map(str::to_owned);
        let raw = if sees_raw { one.raw.clone() } else { String::new() };
        RemarkAnswer {
            at_ms: one.at.0,
            from: one.from,
            station: one.station.clone(),
            reason,
            text_zh,
            text_en,
            raw,
        }
    });
    Ok(Json(IntakeAnswer {
        listen: state.listens,
        database: state.database.clone(),
        remarks: remarks.collect(),
    }))
}
