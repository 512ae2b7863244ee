//! Calls under way at this site: who talks with whom, and ending one of them.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::input::SwitchChange;
use weir_http::intents::{self, SentIntent};
use weir_http::problem::Problem;
use weir_model::id::{CallId, SiteId};
use weir_model::intent::{IntentBody, Mode, Priority, SEEN_WINDOW_MS};
use weir_model::vocabulary;
use weir_recordings::api::recordings::CallRecorded;

use crate::state::{ExchangeApi, Shared};
use crate::telephony::release::CallRelease;

/// One call, as `weir call list` prints it.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "NodeCall")]
pub struct CallAnswer {
    pub id: String,
    /// The number that digest accepted.
    pub from: String,
    pub dialled: String,
    /// Who answered.
    pub by: Option<String>,
    /// Who is rung, until somebody answers.
    pub rings: Vec<String>,
    /// `ringing`, `talked` or `held`.
    #[schemars(with = "NodeCallState")]
    pub state: String,
    /// Since 1970, when it began.
    pub since_ms: u64,
    pub emergency: bool,
    /// The other site, when it leads there or comes from there.
    #[serde(default)]
    pub at: Option<String>,
    /// Keys pressed by both sides together, counted once however they came.
    pub keys: u32,
    #[serde(default)]
    pub recorded: bool,
}

vocabulary!(NodeCallState: "ringing" "talked" "held");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct CallOver {
    pub(crate) id: String,
}

/// What the call's site made of it, or that it is still on its way there.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct CallNoted {
    pub id: String,
    #[serde(flatten)]
    pub sent: SentIntent,
}

pub fn shown(api: &ExchangeApi) -> Vec<CallAnswer> {
    let Some(telephony) = &api.telephony else { return Vec::new() };
    let calls = telephony.exchange.calls().into_iter();
    calls
        .map(|call| CallAnswer {
            id: call.id.to_string(),
            from: call.from,
            dialled: call.dialled,
            by: call.by,
            rings: call.rings,
            state: call.state.word().into(),
            since_ms: call.since_unix_ms,
            emergency: call.emergency,
            at: call.at.map(|site| site.to_string()),
            keys: call.keys,
            recorded: call.recorded,
        })
        .collect()
}

/// Tells the call's own site that a person has seen a missed emergency call; every
/// node that shows the call then shows it so.
///
/// # Errors
/// When nobody is named, or too many requests are on their way.
pub async fn seen(
    core: &Core,
    headers: &HeaderMap,
    site: SiteId,
    call: CallId,
) -> Result<CallNoted, Problem> {
    let what = (IntentBody::CallSeen { call }, Mode::Real, Priority::Routine);
    let Json(sent) = intents::send(core, headers, site, what, SEEN_WINDOW_MS, 1).await?;
    Ok(CallNoted { id: call.to_string(), sent })
}

pub(crate) async fn list(State(api): Shared) -> Json<Vec<CallAnswer>> {
    Json(shown(&api))
}

pub(crate) async fn end(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<CallOver>, Problem> {
    let who = author(&api, &headers)?.person;
    let exchange = &api.telephony.as_ref().ok_or_else(|| Problem::call_unknown(&id))?.exchange;
    let call = id.parse().ok().and_then(|call| exchange.call(call));
    let call = call.ok_or_else(|| Problem::call_unknown(&id))?;
    let release = CallRelease {
        exchange: exchange.clone(),
        records: api.records.clone(),
        sites: api.sites.clone(),
        sounds: api.sounds.clone(),
    };
    release.end(call, who).await.map_err(Problem::denied)?;
    Ok(Json(CallOver { id }))
}

/// Starts or stops a recording that no rule asks for.
pub(crate) async fn record(
    State(api): Shared,
    Path(id): Path<String>,
    Json(SwitchChange { on }): Json<SwitchChange>,
) -> Result<Json<CallRecorded>, Problem> {
    let exchange = &api.telephony.as_ref().ok_or_else(|| Problem::call_unknown(&id))?.exchange;
    let call = id.parse().ok().filter(|call| exchange.call(*call).is_some());
    let asked = exchange.record(call.ok_or_else(|| Problem::call_unknown(&id))?, on).await;
    asked.map_err(|declined| Problem::phone(declined.reason))?;
    Ok(Json(CallRecorded { id, recorded: on }))
}
