//! The replay of a past span on the overview. It is made from what is stored, and stores nothing.

pub(crate) mod answer;
mod directory;
mod matters;
pub(crate) mod metrics;
mod reader;
mod runs;
mod scope;
#[cfg(test)]
mod tests;
mod water;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Json;
use axum::extract::{Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use weir_core::clock_and_random::wall;
use weir_http::coverage::coverage;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::readable_sites;
use weir_model::id::{SiteId, WallMs};
use weir_model::text;

use self::answer::Replay;
use self::directory::PastDirectory;
use self::metrics::ReplayResult;
use self::reader::ReplayReader;
use self::scope::{HOUR_DURATION_MS, ReplayScope};
use crate::state::{DutyApi, Shared};

pub const PATH: &str = "/api/v1/replay";
const SPAN_HOURS_MAX: u64 = 72;
const NAMED_SITES_MAX: usize = 100;
const TURN_TIMEOUT: Duration = Duration::from_secs(10);

/// Replays take turns, so that they leave the processors to calls.
static REPLAYS: Semaphore = Semaphore::const_new(1);

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct ReplayQuery {
    from_ms: u64,
    /// At most 72 hours later. Without it, and if it lies ahead, the span ends now.
    until_ms: Option<u64>,
    /// Separated by commas. Without it, all whose journals the person may read.
    sites: Option<String>,
}

impl ReplayQuery {
    fn scope(&self, readable: &[SiteId], now: WallMs) -> Result<ReplayScope, Problem> {
        let (from, until) = (WallMs(self.from_ms), self.until_ms.map_or(now, WallMs).min(now));
        if from >= until || until.since(from) > SPAN_HOURS_MAX * HOUR_DURATION_MS {
            return Err(Problem::bad_request(text!(
                "回放时段须在过去、从早到晚，最长 {SPAN_HOURS_MAX} 小时；请重新选择",
                "choose a span in the past that runs forwards, for {SPAN_HOURS_MAX} hours at most"
            )));
        }
        let all = ReplayScope { from, until, sites: readable.to_vec() };
        let Some(named) = &self.sites else { return Ok(all) };
        let sites: Option<Vec<SiteId>> = named.split(',').map(|id| id.parse().ok()).collect();
        let Some(mut sites) = sites.filter(|sites| sites.len() <= NAMED_SITES_MAX) else {
            return Err(Problem::bad_request(text!(
                "请用逗号分隔站点，最多 {NAMED_SITES_MAX} 个",
                "name up to {NAMED_SITES_MAX} sites, separated by commas"
            )));
        };
        sites.retain(|site| all.has(site));
        if sites.is_empty() {
            return Err(Problem::denied(text!(
                "您无权查看这些站点的日志，请由管辖它们的人回放",
                "you may not read the journals of these sites; ask somebody whose roles reach them"
            )));
        }
        Ok(ReplayScope { sites, ..all })
    }
}

pub(crate) async fn show(
    State(api): Shared,
    Query(query): Query<ReplayQuery>,
    headers: HeaderMap,
) -> Result<Json<Replay>, Problem> {
    let readable = readable_sites(&api, author(&api, &headers)?.person.as_ref())?;
    let scope = query.scope(&readable, wall())?;
    let Ok(Ok(_turn)) = timeout(TURN_TIMEOUT, REPLAYS.acquire()).await else {
        api.replays.count(ReplayResult::Busy, Duration::ZERO);
        let detail = text!("回放繁忙，请稍后再试", "too many replays; try again in a moment");
        return Err(Problem::busy(detail));
    };
    let began = Instant::now();
    let state = api.consensus.view().borrow().state.clone();
    let span = scope.clone();
    let past = spawn_blocking(move || Arc::new(PastDirectory::new(&state, &span)));
    let past = past.await.map_err(Problem::internal)?;
    if past.sites(&scope).is_empty() && query.sites.is_some() {
        return Err(Problem::bad_request(text!(
            "当时的目录中没有这些站点，请核对",
            "the directory had none of these sites then; check them"
        )));
    }
    let replay = read(&api, &scope, past, readable).await;
    let result = match &replay {
        Ok(replay) if replay.incomplete.is_empty() => ReplayResult::Whole,
        Ok(_) => ReplayResult::Incomplete,
        Err(_) => ReplayResult::Failed,
    };
    api.replays.count(result, began.elapsed());
    replay.map(Json)
}

async fn read(
    api: &DutyApi,
    scope: &ReplayScope,
    past: Arc<PastDirectory>,
    readable: Vec<SiteId>,
) -> Result<Replay, Problem> {
    let (sites, limits_from_ms) = (past.sites(scope), past.known_from.0);
    let mut reader = ReplayReader { api, scope, past, incomplete: BTreeSet::new() };
    let alarms = reader.alarms().await?;
    Ok(Replay {
        from_ms: scope.from.0,
        until_ms: scope.until.0,
        limits_from_ms,
        sites,
        coverage: coverage(api, &scope.sites, readable, scope.from..=scope.until).await?,
        stations: reader.stations(&alarms).await?,
        matters: reader.matters().await?,
        runs: reader.runs().await?,
        lines: reader.lines().await?,
        alarms,
        incomplete: reader.incomplete,
    })
}
