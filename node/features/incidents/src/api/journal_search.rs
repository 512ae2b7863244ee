//! Searching the journals on this disk. Every answer says whose journals are missing from it.

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;
use weir_consensus::site::FactPlace;
use weir_core::records::searched::FactKind;
use weir_core::search::lines::FactFilter;
pub(crate) use weir_http::coverage::coverage;
use weir_http::decision::author;
use weir_http::input::{known_site, limited};
use weir_http::problem::Problem;
use weir_http::rights::readable_sites;
use weir_model::id::{PersonId, RecordId, WallMs};
use weir_model::journal::FactId;
use weir_model::text;

use crate::service::timeline::{FactLine, LineAnswer, SearchCoverage};
use crate::state::Shared;

const WORDS_CHARS_MAX: usize = 200;
const LINES_MAX: usize = 500;
const DETAILS_MAX: usize = 2_000;
/// Then a search answers with what it has, and with where to go on.
const SEARCH_DURATION: Duration = Duration::from_millis(600);
const TURN_TIMEOUT: Duration = Duration::from_secs(10);

/// Searches take turns, so that they leave the processors to calls.
static SEARCHES: Semaphore = Semaphore::const_new(2);

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct SearchRequest {
    #[serde(default)]
    words: String,
    person: Option<PersonId>,
    site: Option<String>,
    kind: Option<FactKind>,
    from_ms: Option<u64>,
    until_ms: Option<u64>,
    /// The `next` of an earlier answer.
    before: Option<String>,
    limit: Option<usize>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SearchAnswer {
    pub(crate) lines: Vec<LineAnswer>,
    pub(crate) next: Option<String>,
    #[serde(flatten)]
    pub(crate) coverage: SearchCoverage,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct GroupTime {
    at_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct DetailsAnswer {
    pub(crate) facts: Vec<FactLine>,
    /// Older ones are left out.
    pub(crate) is_cut: bool,
}

pub(crate) async fn search_turn() -> Result<SemaphorePermit<'static>, Problem> {
    let turn = timeout(TURN_TIMEOUT, SEARCHES.acquire()).await.ok().and_then(Result::ok);
    turn.ok_or_else(|| {
        Problem::busy(text!("检索繁忙，请稍后再试", "too many searches; try again in a moment"))
    })
}

fn place(text: &str) -> Result<FactPlace, Problem> {
    let read = text
        .split_once('-')
        .and_then(|(at, id)| Some((WallMs(at.parse().ok()?), id.parse::<FactId>().ok()?)));
    read.ok_or_else(|| {
        Problem::bad_request(text!(
            "before 应为上一次答复中的 next",
            "before takes the next of an earlier answer"
        ))
    })
}

pub(crate) async fn search(
    State(api): Shared,
    Query(request): Query<SearchRequest>,
    headers: HeaderMap,
) -> Result<Json<SearchAnswer>, Problem> {
    let readable = readable_sites(&api, author(&api, &headers)?.person.as_ref())?;
    let site = request.site.map(|site| known_site(&api.directory(), &site)).transpose()?;
    if let Some(site) =
        site.as_ref().filter(|site| !readable.is_empty() && !readable.contains(site))
    {
        return Err(Problem::denied(text!(
            "您无权检索 {site} 的日志，请由管辖该站的人检索",
            "you may not search the journal of {site}; ask somebody whose roles reach it"
        )));
    }
    let (from, until) =
        (WallMs(request.from_ms.unwrap_or(0)), WallMs(request.until_ms.unwrap_or(u64::MAX)));
    if from > until {
        return Err(Problem::bad_request(text!(
            "开始时间晚于结束时间，请核对",
            "it begins after it ends; check the times"
        )));
    }
    let filter = FactFilter {
        words: limited("words", &request.words, 0, WORDS_CHARS_MAX)?,
        person: request.person,
        sites: site.map_or_else(|| readable.clone(), |site| vec![site]),
        kinds: Vec::from_iter(request.kind),
        ..FactFilter::between(from..=until)
    };
    let before = request.before.as_deref().map(place).transpose()?;
    let (count, _turn) = (request.limit.unwrap_or(50).clamp(1, LINES_MAX), search_turn().await?);
    let (lines, next) = api.search.lines(&filter, before, (count, SEARCH_DURATION)).await?;
    let shows_found = !filter.words.is_empty() || filter.person.is_some();
    let mut coverage = coverage(&api, &filter.sites, readable.clone(), from..=until).await?;
    // A search through all time would warn of every lost disk for ever.
    coverage.lost.retain(|_| request.from_ms.is_some());
    Ok(Json(SearchAnswer {
        lines: lines.iter().map(|line| LineAnswer::new(line, shows_found, &readable)).collect(),
        next: next.map(|(at, id)| format!("{}-{id}", at.0)),
        coverage,
    }))
}

pub(crate) async fn details(
    State(api): Shared,
    Path(group): Path<String>,
    Query(GroupTime { at_ms }): Query<GroupTime>,
    headers: HeaderMap,
) -> Result<Json<DetailsAnswer>, Problem> {
    let readable = readable_sites(&api, author(&api, &headers)?.person.as_ref())?;
    let unknown = text!("请使用检索结果中的 group", "take the group from the answer of a search");
    let group: RecordId = group.parse().map_err(|_| Problem::bad_request(unknown))?;
    let _turn = search_turn().await?;
    let facts = api.search.details(group, WallMs(at_ms), &readable, DETAILS_MAX).await?;
    let is_cut = facts.len() == DETAILS_MAX;
    Ok(Json(DetailsAnswer { facts: facts.iter().map(FactLine::from).collect(), is_cut }))
}
