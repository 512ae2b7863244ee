//! Alarms of all sites whose facts have come here, acknowledging and shelving one by name, and
//! inputs that raise them from outside.

use std::collections::BTreeMap;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::Mutex;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_core::state::Core;
use weir_dispatch::alarm::{Alarm, AlarmCause, AlarmEvent, AlarmStage};
use weir_dispatch::escalation::floods;
use weir_dispatch::water::UNVERIFIED_KINDS;
use weir_http::decision::author;
use weir_http::input::limited;
use weir_http::problem::Problem;
use weir_http::rights::{may_command, readable_sites};
use weir_http::signed_by::SignedBy;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, Level};
use weir_model::id::{CameraId, PlanId, RecordId, StationId};
use weir_model::text;
use weir_rules::shelving::shelved_until;
use weir_water::api::stations::AlarmColour;

use crate::alarms::inputs::INPUT;
use crate::service::lost_sites::{CUT_OFF, SITE_LOST};
use crate::state::Shared;

const REASON_CHARS_MAX: usize = 200;

/// A contact that bounces raises one alarm.
static INPUTS: Mutex<()> = Mutex::const_new(());

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Alarm")]
pub struct AlarmAnswer {
    pub id: String,
    pub site: String,
    pub kind: String,
    pub(crate) raised_ms: u64,
    pub text_zh: String,
    pub text_en: String,
    pub acknowledged: Option<SignedBy>,
    pub(crate) cleared_ms: Option<u64>,
    #[serde(flatten)]
    pub more: AlarmDetails,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct AlarmDetails {
    #[schemars(with = "Option<AlarmColour>")]
    pub level: Option<Level>,
    /// A person has to find out whether it is true (待核实).
    pub(crate) unverified: bool,
    /// For an alarm without a colour, that of the limit which may have been passed.
    #[schemars(with = "Option<AlarmColour>")]
    pub(crate) at_stake: Option<Level>,
    pub station: Option<StationId>,
    /// The gate order that it is about.
    pub order: Option<RecordId>,
    /// The message that it is about.
    pub message: Option<String>,
    /// That it offers.
    pub plan: Option<PlanId>,
    pub(crate) started_plan: bool,
    pub cameras: Vec<CameraId>,
    /// The same for alarms that have tripped together.
    pub(crate) flood: Option<RecordId>,
    pub shelved: Option<ShelvingAnswer>,
    /// People are rung for it, or were.
    pub called: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ShelvingAnswer {
    #[serde(flatten)]
    pub by: SignedBy,
    pub until_ms: u64,
    pub reason: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ShelveRequest {
    /// 0 brings it back.
    pub(crate) minutes: u32,
    #[serde(default)]
    pub(crate) reason: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct InputState {
    pub(crate) active: bool,
}

/// Those that are not yet both acknowledged and cleared, the newest first; then those that are
/// both, but still shelved.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct AlarmsAnswer {
    pub alarms: Vec<AlarmAnswer>,
}

fn answer(directory: &Directory, id: RecordId, alarm: &Alarm) -> Option<AlarmAnswer> {
    let raised = alarm.raised.as_ref()?;
    let (seen, cause) = (alarm.acknowledged.as_ref(), &raised.cause);
    let began = |is_it: fn(AlarmStage) -> bool| {
        alarm.escalations.iter().any(|one| one.run.is_some() && is_it(one.stage))
    };
    let shelved = alarm.shelved(clock_and_random::wall()).map(|one| ShelvingAnswer {
        by: SignedBy::new(directory, one.at, one.who.as_ref()),
        until_ms: one.until.0,
        reason: one.reason.clone(),
    });
    Some(AlarmAnswer {
        id: id.to_string(),
        site: cause.home.as_ref().unwrap_or(&raised.site).to_string(),
        kind: raised.kind.clone(),
        raised_ms: raised.at.0,
        text_zh: raised.text.zh.clone(),
        text_en: raised.text.en.clone(),
        acknowledged: seen.map(|(at, who)| SignedBy::new(directory, *at, Some(who))),
        cleared_ms: alarm.cleared().map(|at| at.0),
        more: AlarmDetails {
            order: cause.order,
            message: cause
                .key
                .split_once('/')
                .filter(|(kind, _)| *kind == weir_messages::service::courier::NOT_SENT)
                .map(|(_, id)| id.into()),
            level: cause.level,
            unverified: UNVERIFIED_KINDS.contains(&raised.kind.as_str()),
            at_stake: cause.at_stake,
            station: cause.station.clone(),
            plan: cause.plan.clone(),
            started_plan: began(|stage| stage == AlarmStage::Plan),
            cameras: cause.cameras.clone(),
            flood: None,
            shelved,
            called: began(|stage| matches!(stage, AlarmStage::Call(_))),
        },
    })
}

pub fn shown(core: &Core) -> AlarmsAnswer {
    let (directory, open) = (core.directory(), core.records.alarms());
    let floods: BTreeMap<RecordId, RecordId> = floods(&open).into_iter().collect();
    let mut closed = core.records.closed_shelved();
    closed.retain(|(id, _)| open.iter().all(|(other, _)| other != id));
    let all = open.iter().chain(&closed).filter_map(|(id, one)| {
        let mut answer = answer(&directory, *id, one)?;
        answer.more.flood = floods.get(id).copied();
        Some(answer)
    });
    let concerns = |one: &AlarmAnswer| {
        one.site == core.config.site.as_str() || ![SITE_LOST, CUT_OFF].contains(&&*one.kind)
    };
    AlarmsAnswer { alarms: all.filter(concerns).collect() }
}

/// An alarm about a message quotes it, so it is for those who may read that site's journal.
pub(crate) async fn list(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<AlarmsAnswer>, Problem> {
    let (readable, mut all) =
        (readable_sites(&api, author(&api, &headers)?.person.as_ref()), shown(&api));
    let may_read = |site: &str| {
        readable.as_ref().is_ok_and(|sites| {
            sites.is_empty() || sites.iter().any(|readable| readable.as_str() == site)
        })
    };
    all.alarms.retain(|one| one.more.message.is_none() || may_read(&one.site));
    Ok(Json(all))
}

fn unknown() -> Problem {
    let detail = text!(
        "没有这条告警，请刷新；见 weir alarm list",
        "there is no such alarm; see weir alarm list"
    );
    Problem::new(
        StatusCode::NOT_FOUND,
        "alarm-unknown",
        text!("告警不存在", "no such alarm"),
        detail,
    )
}

pub(crate) async fn acknowledge(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<AlarmAnswer>, Problem> {
    let who = author(&api, &headers)?.person.ok_or_else(Problem::who)?;
    let id = id.parse().map_err(|_| unknown())?;
    let alarm = api.records.acknowledge(id, who).await?;
    alarm.and_then(|alarm| answer(&api.directory(), id, &alarm)).map(Json).ok_or_else(unknown)
}

pub(crate) async fn shelve(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(ShelveRequest { minutes, reason }): Json<ShelveRequest>,
) -> Result<Json<AlarmAnswer>, Problem> {
    let (who, id) = (
        author(&api, &headers)?.person.ok_or_else(Problem::who)?,
        id.parse().map_err(|_| unknown())?,
    );
    let (directory, known) = (api.directory(), api.records.alarm(id).await?);
    let raised = known.raised.ok_or_else(unknown)?;
    may_command(&directory, &who, raised.cause.home.as_ref().unwrap_or(&raised.site))?;
    let until = shelved_until(minutes, clock_and_random::wall()).map_err(Problem::against_rule)?;
    let reason = limited("reason", &reason, (minutes > 0).into(), REASON_CHARS_MAX)?;
    let alarm = api.records.shelve(id, who, until, reason).await?;
    alarm.and_then(|alarm| answer(&directory, id, &alarm)).map(Json).ok_or_else(unknown)
}

/// The same state again changes nothing.
pub(crate) async fn set_input(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(state): Json<InputState>,
) -> Result<Json<InputState>, Problem> {
    let (directory, own) = (api.directory(), &api.config.site);
    let Some(input) = directory.alarm_input(&id).filter(|input| input.site.as_ref() == Some(own))
    else {
        let detail = text!(
            "本站点没有告警输入 {id:?}；请核对，或发往其所在站点的节点",
            "this site has no alarm input {id:?}; check it, or send it to a node of its site"
        );
        return Err(Problem::new(
            StatusCode::NOT_FOUND,
            "alarm-input-unknown",
            text!("输入不存在", "no such input"),
            detail,
        ));
    };
    author(&api, &headers)?.person.map_or(Ok(()), |who| may_command(&directory, &who, own))?;
    let (_alone, key, open) = (INPUTS.lock().await, format!("{INPUT}/{id}"), api.records.alarms());
    let active = open.iter().filter(|(_, alarm)| {
        alarm.active().is_some_and(|one| one.cause.key == key && one.site == *own)
    });
    // Two, if it was reported while a new disk had not yet got the first one back.
    let active: Vec<RecordId> = active.map(|(id, _)| *id).collect();
    if !state.active {
        api.records.note_input_off(&key);
    }
    match (active.is_empty(), state.active) {
        (false, false) => {
            for id in active {
                let cleared = |_: &Alarm| Some(AlarmEvent::Cleared);
                api.records.change_alarm(id, Default::default(), cleared).await?;
            }
        }
        (true, true) => {
            let text = BilingualText {
                en: input.name_en.unwrap_or_else(|| input.name.clone()),
                zh: input.name,
            };
            let (level, plan, cameras) = (input.alarm.level(), input.plan, input.cameras);
            let alarm = NewAlarm {
                kind: INPUT,
                text,
                cause: AlarmCause { key, level, plan, cameras, ..AlarmCause::default() },
            };
            if !api.records.raise_with(Records::new_alarm_id(), alarm, &directory).await {
                return Err(RecordError::Deferred.into());
            }
        }
        _ => {}
    }
    Ok(Json(state))
}
