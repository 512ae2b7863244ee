//! Queues as a wallboard shows them, and what an agent chooses.

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_media::queue::{AgentReport, AgentStatus, QueueOverview};
use weir_model::directory::{AgentChoice, CallQueue, Directory, PauseReason};
use weir_model::id::Extension;
use weir_model::text;
use weir_model::vocabulary;

use crate::state::{ExchangeApi, Shared};
use crate::telephony::hotline::{AgentError, choice_words};
use crate::telephony::softphone::number_of;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct QueuesAnswer {
    pub(crate) queues: Vec<QueueAnswer>,
    /// The asker's own state, if the asker is an agent of this site.
    pub(crate) own: Option<AgentState>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Queue")]
pub(crate) struct QueueAnswer {
    pub(crate) number: String,
    pub(crate) name: String,
    pub(crate) site: String,
    /// Otherwise its site is out of reach, and this is only what this site has.
    pub(crate) is_whole: bool,
    pub(crate) target_s: u32,
    pub(crate) callers: Vec<CallerAnswer>,
    pub(crate) agents: Vec<AgentAnswer>,
    pub(crate) figures: FiguresAnswer,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct CallerAnswer {
    site: String,
    waited_ms: u64,
    skill: Option<String>,
    is_call_back: bool,
    agent: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct AgentState {
    pub(crate) number: String,
    #[schemars(with = "AgentStatusWord")]
    pub(crate) status: String,
    pub(crate) reason: Option<PauseReason>,
    pub(crate) for_ms: u64,
}

vocabulary! {
    AgentStatusWord: "signed_out" "free" "ringing" "talking" "wrap_up" "paused" "busy"
    "unavailable" "unknown"
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct AgentAnswer {
    #[serde(flatten)]
    pub(crate) state: AgentState,
    pub(crate) name: Option<String>,
    pub(crate) site: String,
    pub(crate) calls: u32,
    pub(crate) occupancy: Option<f64>,
}

/// A queue's figures. The first two are current, the others count today.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FiguresAnswer {
    pub(crate) waiting: usize,
    pub(crate) longest_wait_ms: u64,
    entered: u64,
    pub(crate) answered: u64,
    answered_in_time: u64,
    pub(crate) abandoned: u64,
    abandoned_short: u64,
    overflowed: u64,
    call_backs: u64,
    turned_away: u64,
    handled: u64,
    transferred: u64,
    agent_hung_up: u64,
    pub(crate) service_level: Option<f64>,
    abandon_rate: Option<f64>,
    pub(crate) average_wait_ms: Option<u64>,
    average_handle_ms: Option<u64>,
    pub(crate) occupancy: Option<f64>,
}

/// A choice that only a later version knows must not sign anybody out.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "choice", rename_all = "snake_case", deny_unknown_fields)]
pub(crate) enum AgentChange {
    Ready,
    Paused { reason: PauseReason },
    SignedOut,
}

impl From<&AgentReport> for AgentState {
    fn from(agent: &AgentReport) -> Self {
        let reason = match agent.status {
            AgentStatus::Paused(reason) => Some(reason),
            _ => None,
        };
        let (number, status) = (agent.number.clone(), agent.status.word().into());
        Self { number, status, reason, for_ms: agent.for_ms }
    }
}

fn figures(overview: &QueueOverview) -> FiguresAnswer {
    let sums = &overview.figures;
    let on_the_line = || overview.tickets.iter().filter(|(_, ticket)| !ticket.is_call_back);
    FiguresAnswer {
        waiting: on_the_line().count(),
        longest_wait_ms: on_the_line().map(|(_, ticket)| ticket.waited_ms).max().unwrap_or(0),
        entered: sums.callers().saturating_add(on_the_line().count() as u64),
        answered: sums.answered,
        answered_in_time: sums.answered_in_time,
        abandoned: sums.abandoned,
        abandoned_short: sums.abandoned_short,
        overflowed: sums.overflowed,
        call_backs: sums.call_backs,
        turned_away: sums.turned_away,
        handled: sums.handled,
        transferred: sums.transferred,
        agent_hung_up: sums.agent_hung_up,
        service_level: sums.service_level(),
        abandon_rate: sums.abandon_rate(),
        average_wait_ms: sums.average_wait_ms(),
        average_handle_ms: sums.average_handle_ms(),
        occupancy: overview.agent_time().occupancy(),
    }
}

fn agent(directory: &Directory, overview: &QueueOverview, number: &Extension) -> AgentAnswer {
    let report = overview.agents.iter().find(|one| one.number == number.as_str());
    let unknown = || AgentState {
        number: number.to_string(),
        status: "unknown".into(),
        reason: None,
        for_ms: 0,
    };
    AgentAnswer {
        state: report.map_or_else(unknown, AgentState::from),
        name: directory.person_at(number.as_str()).map(|person| person.name.clone()),
        site: directory.extensions.get(number).map(|one| one.site.to_string()).unwrap_or_default(),
        calls: report.map_or(0, |report| report.calls),
        occupancy: report.and_then(|report| report.time.occupancy()),
    }
}

fn queue(
    directory: &Directory,
    (number, queue): (String, CallQueue),
    (overview, is_whole): (QueueOverview, bool),
) -> QueueAnswer {
    let callers = overview.tickets.iter().cloned().map(|(site, ticket)| CallerAnswer {
        site: site.to_string(),
        waited_ms: ticket.waited_ms,
        skill: ticket.skill,
        is_call_back: ticket.is_call_back,
        agent: ticket.agent,
    });
    QueueAnswer {
        number,
        site: queue.site.map(|site| site.to_string()).unwrap_or_default(),
        is_whole,
        target_s: queue.target_s,
        callers: callers.collect(),
        agents: queue.agents.iter().map(|number| agent(directory, &overview, number)).collect(),
        figures: figures(&overview),
        name: queue.name,
    }
}

fn own_state(api: &ExchangeApi, headers: &HeaderMap) -> Result<Option<AgentState>, Problem> {
    let (directory, who) = (api.directory(), author(api, headers)?.person);
    let number = who.and_then(|who| number_of(&directory, &api.config.site, &who));
    let agent =
        number.zip(api.telephony.as_ref()).and_then(|(number, own)| own.hotline.agent(number));
    Ok(agent.as_ref().map(AgentState::from))
}

pub(crate) async fn list(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<QueuesAnswer>, Problem> {
    let (directory, own) = (api.directory(), own_state(&api, &headers)?);
    let mut known = match &api.telephony {
        Some(telephony) => telephony.hotline.overview().await,
        None => Default::default(),
    };
    let queues = directory.queues().into_iter().map(|one| {
        let overview = known.remove(&one.0).unwrap_or_default();
        queue(&directory, one, overview)
    });
    Ok(Json(QueuesAnswer { queues: queues.collect(), own }))
}

pub(crate) async fn own(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<Option<AgentState>>, Problem> {
    own_state(&api, &headers).map(Json)
}

pub(crate) async fn set(
    State(api): Shared,
    Path(number): Path<String>,
    headers: HeaderMap,
    Json(change): Json<AgentChange>,
) -> Result<Json<AgentState>, Problem> {
    let who = author(&api, &headers)?.person;
    let refused = |error: AgentError| Problem::bad_request(error);
    let no_agent = || refused(AgentError::NoAgent(number.clone()));
    let hotline = &api.telephony.as_ref().ok_or_else(no_agent)?.hotline;
    let choice = match change {
        AgentChange::Ready => AgentChoice::Ready,
        AgentChange::Paused { reason } => AgentChoice::Paused { reason },
        AgentChange::SignedOut => AgentChoice::SignedOut,
    };
    hotline.choose(&number, choice, Duration::ZERO).await.map_err(refused)?;
    let (zh, en) = choice_words(choice);
    // The choice holds though the journal is busy.
    if let Err(error) =
        api.site.note(who, text!(["{number}：", ("{zh}", "{en}")]).to_string()).await
    {
        tracing::warn!(%error, "日志繁忙，一次设置未能记录 / a setting found no room in the journal");
    }
    Ok(Json(AgentState::from(&hotline.agent(&number).ok_or_else(no_agent)?)))
}
