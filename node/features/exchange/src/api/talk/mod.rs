//! Talk groups and talk calls. A call takes the right to page: at this site, and at a site of each
//! group that it calls or joins.

pub mod answer;

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::numbers::talk_name;
use weir_http::decision::{author, key};
use weir_http::problem::Problem;
use weir_http::rights::may_command;
use weir_model::directory::plain_number;
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{PersonId, RecordId, WallMs};
use weir_model::text;
use weir_rules::talk::{CALL_MEMBERS_MAX, TalkCall, TalkCallKind};

use self::answer::{
    RadioAnswer, TalkAnswer, TalkCallAnswer, TalkCallsAnswer, TalkGroupAnswer, TalkGroupDetail,
    TalkMemberAnswer,
};
use crate::problems;
use crate::state::{ExchangeApi, Shared};
use crate::talk::Talk;
use crate::talk::calls::{NewTalkCall, TalkError};
use crate::talk::view::TalkView;

const CALLS_SHOWN_MAX: usize = 100;
const NAME_CHARS_MAX: usize = 40;
const ROLL_CALL_DURATION_S: std::ops::RangeInclusive<u32> = 10..=600;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TalkCallRequest {
    pub(crate) kind: TalkCallKind,
    /// For group_call and roll_call.
    pub(crate) group: Option<String>,
    pub(crate) name: Option<String>,
    /// Numbers, for temporary and bridge.
    #[serde(default)]
    #[schemars(length(min = 2, max = "CALL_MEMBERS_MAX"))]
    pub(crate) members: Vec<String>,
    /// For roll_call.
    #[schemars(range(min = 10, max = 600))]
    pub(crate) wait_s: Option<u32>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct MembersChange {
    pub(crate) add: Vec<String>,
    pub(crate) remove: Vec<String>,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct TalkCallFilter {
    limit: Option<usize>,
}

impl From<TalkError> for Problem {
    fn from(error: TalkError) -> Self {
        let (status, name, title) = match error {
            TalkError::Record(error) => return error.into(),
            TalkError::NoMember(_) | TalkError::MemberCount => {
                return Self::bad_request(error);
            }
            TalkError::NoGroup(_) | TalkError::NoCall => (
                StatusCode::NOT_FOUND,
                "talk-unknown",
                text!("通话组或对讲呼叫不存在", "no such talk group or talk call"),
            ),
            TalkError::Full | TalkError::Loop(_) => {
                (StatusCode::CONFLICT, "talk-refused", text!("未能建立", "not opened"))
            }
        };
        Self::new(status, name, title, error)
    }
}

pub fn talk(api: &ExchangeApi) -> Result<&Arc<Talk>, Problem> {
    api.telephony.as_ref().map(|own| &own.talk).ok_or_else(problems::no_telephones)
}

fn shown(talk: &Talk, id: RecordId, call: &TalkCall) -> Result<Json<TalkCallAnswer>, Problem> {
    Ok(Json(TalkCallAnswer::of(&talk.view(), id, call).ok_or(TalkError::NoCall)?))
}

fn call_id(text: &str) -> Result<RecordId, TalkError> {
    text.parse().map_err(|_| TalkError::NoCall)
}

/// A temporary group's number has a star.
pub(crate) fn group_number(view: &TalkView, typed: &str) -> String {
    if view.groups.groups.contains_key(typed) { typed.to_owned() } else { plain_number(typed) }
}

/// Whoever asks, if he may page here and in each of these that is a group.
fn commander<'a>(
    api: &ExchangeApi,
    headers: &HeaderMap,
    named: impl IntoIterator<Item = &'a String>,
) -> Result<PersonId, Problem> {
    let (who, view) = (author(api, headers)?.person.ok_or_else(Problem::who)?, talk(api)?.view());
    may_command(&view.directory, &who, &api.config.site)?;
    for name in named {
        if view
            .groups
            .groups
            .get(name)
            .is_some_and(|one| !one.is_commanded_by(&view.directory, &who))
        {
            return Err(Problem::denied(text!(
                "通话组 {name} 不在您管辖的站点，请由其调度员操作",
                "talk group {name} is at none of your sites; ask one of its dispatchers"
            )));
        }
    }
    Ok(who)
}

fn members(talk: &Talk, kind: TalkCallKind, typed: &[String]) -> Result<Vec<String>, TalkError> {
    if typed.len() > CALL_MEMBERS_MAX {
        return Err(TalkError::MemberCount);
    }
    typed.iter().map(|typed| talk.member(&talk.view().directory, kind, typed)).collect()
}

pub(crate) async fn list(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<TalkAnswer>, Problem> {
    let Ok(talk) = talk(&api) else { return Ok(Json(TalkAnswer::default())) };
    let (view, status) = (talk.view(), talk.thread.status().borrow().clone());
    let (who, groups) = (author(&api, &headers)?.person, view.groups.groups.iter());
    let group = |(number, group): (&String, _)| {
        TalkGroupAnswer::of(&view, &status, number, group, who.as_ref())
    };
    let calls = view.groups.calls.iter().rev();
    Ok(Json(TalkAnswer {
        may_command: commander(&api, &headers, []).is_ok(),
        groups: groups.map(group).collect(),
        radios: RadioAnswer::all(talk, &view),
        calls: calls.filter_map(|(id, call)| TalkCallAnswer::of(&view, *id, call)).collect(),
    }))
}

pub(crate) async fn show(
    State(api): Shared,
    Path(number): Path<String>,
    headers: HeaderMap,
) -> Result<Json<TalkGroupDetail>, Problem> {
    let (talk, who) = (talk(&api)?, author(&api, &headers)?.person);
    let view = talk.view();
    let number = group_number(&view, &number);
    let unknown = || TalkError::NoGroup(number.chars().take(32).collect());
    let group = view.groups.groups.get(&number).ok_or_else(unknown)?;
    let rows = talk.members(&number).await.into_iter().map(|(site, member)| TalkMemberAnswer {
        name: talk_name(&view.directory, &member.number),
        bearer: member.bearer(&view.directory).into(),
        number: member.number,
        site,
        state: member.state,
        cost_fen: member.cost_fen,
        late_packets: member.late_packets,
    });
    let status = talk.thread.status().borrow().clone();
    let group = TalkGroupAnswer::of(&view, &status, &number, group, who.as_ref());
    Ok(Json(TalkGroupDetail { group, members: rows.collect() }))
}

pub(crate) async fn calls(
    State(api): Shared,
    Query(filter): Query<TalkCallFilter>,
) -> Result<Json<TalkCallsAnswer>, Problem> {
    let (talk, table) = (talk(&api)?, api.records.table()?);
    let limit = filter.limit.unwrap_or(20).clamp(1, CALLS_SHOWN_MAX);
    let (mut calls, mut seen) = (Vec::new(), BTreeSet::new());
    for (_, id) in table.listed::<TalkCall>(WallMs(u64::MAX), limit).await? {
        if seen.insert(id) {
            calls.extend(TalkCallAnswer::of(&talk.view(), id, &talk.call(id).await?));
        }
    }
    Ok(Json(TalkCallsAnswer { calls }))
}

pub(crate) async fn call(
    State(api): Shared,
    Path(id): Path<String>,
) -> Result<Json<TalkCallAnswer>, Problem> {
    let (talk, id) = (talk(&api)?, call_id(&id)?);
    shown(talk, id, &talk.call(id).await?)
}

fn duration_ms(request: &TalkCallRequest) -> Result<u64, Problem> {
    match (request.kind, request.wait_s.unwrap_or(60)) {
        (TalkCallKind::RollCall, s) if ROLL_CALL_DURATION_S.contains(&s) => {
            Ok(u64::from(s) * 1_000)
        }
        (TalkCallKind::RollCall, _) => Err(Problem::bad_request(text!(
            "点名等待 10 至 600 秒",
            "a roll call waits 10 to 600 seconds"
        ))),
        (kind, _) => Ok(kind.duration_max_ms()),
    }
}

pub(crate) async fn open(
    State(api): Shared,
    headers: HeaderMap,
    Json(request): Json<TalkCallRequest>,
) -> Result<Json<TalkCallAnswer>, Problem> {
    let (talk, kind, duration_ms) = (talk(&api)?, request.kind, duration_ms(&request)?);
    if api.consensus.view().borrow().state.level() < SEALED_LEVEL {
        return Err(Problem::not_upgraded(text!(
            "请先执行 weir upgrade finish",
            "run weir upgrade finish first"
        )));
    }
    let name = request.name.unwrap_or_default().trim().to_owned();
    if name.chars().count() > NAME_CHARS_MAX || name.chars().any(char::is_control) {
        return Err(Problem::bad_request(text!(
            "名称最多 {NAME_CHARS_MAX} 个字，不能换行",
            "a name is one line of {NAME_CHARS_MAX} characters at most"
        )));
    }
    let view = talk.view();
    let group = group_number(&view, &request.group.unwrap_or_default());
    let members: BTreeSet<String> = members(talk, kind, &request.members)?.into_iter().collect();
    let who = commander(&api, &headers, members.iter().chain([&group]))?;
    let in_groups: BTreeSet<_> = view.groups.groups.values().flat_map(|one| one.sites()).collect();
    let is_reached = |site: &&_| {
        kind == TalkCallKind::AllCall && may_command(&view.directory, &who, site).is_ok()
    };
    let sites = in_groups.into_iter().filter(is_reached).cloned().collect();
    let new = NewTalkCall { kind, group, name, members, sites, duration_ms, who: Some(who) };
    let id = RecordId(key(&headers)?.0);
    shown(talk, id, &talk.open_call(id, new).await?)
}

pub(crate) async fn change(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(change): Json<MembersChange>,
) -> Result<Json<TalkCallAnswer>, Problem> {
    let (talk, id) = (talk(&api)?, call_id(&id)?);
    let order = talk.call(id).await?.order.ok_or(TalkError::NoCall)?;
    let (added, removed) =
        (members(talk, order.kind, &change.add)?, members(talk, order.kind, &change.remove)?);
    let who = commander(&api, &headers, added.iter().chain([&order.group]))?;
    shown(talk, id, &talk.change_members(id, [added, removed], Some(who)).await?)
}

pub(crate) async fn close(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<TalkCallAnswer>, Problem> {
    let (talk, id) = (talk(&api)?, call_id(&id)?);
    let order = talk.call(id).await?.order.ok_or(TalkError::NoCall)?;
    let who = commander(&api, &headers, [&order.group])?;
    shown(talk, id, &talk.close_call(id, Some(who)).await?)
}
