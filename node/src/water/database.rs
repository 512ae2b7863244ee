//! Reads the bureau's database again and again. Its tables have no order of arrival, so each round
//! reads the last hours anew, and now and then the last days, for rows that came late or were
//! corrected; for a station that lags, always the last days. What is known changes nothing.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};
use weir_dispatch::water::Reading;
use weir_gauges::sl323::Database;
use weir_model::id::WallMs;

use super::{AHEAD_MAX_MS, Water};
use crate::clock_and_random;
use crate::config::gauges::DatabaseConfig;

const USUAL_INTERVAL_S: u32 = 30;
const SHORT_WINDOW_MS: u64 = 3 * 3_600_000;
const LONG_WINDOW_MS: u64 = 3 * 86_400_000;
const LONG_READ_INTERVAL: Duration = Duration::from_secs(1_800);
/// In one query.
const STATIONS_MAX: usize = 20;

#[derive(Debug, Clone, Default, serde::Serialize, serde::Deserialize)]
pub(crate) struct DatabaseStatus {
    /// When it was last read through.
    pub(crate) read_ms: Option<u64>,
    pub(crate) problem: Option<String>,
}

pub(super) async fn run(water: Arc<Water>, config: DatabaseConfig) {
    let every = Duration::from_secs(config.every_s.map_or(USUAL_INTERVAL_S, u32::from).into());
    // When the last days were read, and for which version of the directory.
    let (mut database, mut long_read) = (None, None::<(Instant, u64)>);
    water.state().database = Some(DatabaseStatus::default());
    loop {
        let version = water.directory().version;
        let is_long =
            long_read.is_none_or(|(at, of)| at.elapsed() >= LONG_READ_INTERVAL || of != version);
        let read = read(
            &water,
            &config,
            &mut database,
            if is_long { LONG_WINDOW_MS } else { SHORT_WINDOW_MS },
        );
        let problem = read.await.err().map(|error| format!("{error:#}"));
        match &problem {
            Some(_) => (database, long_read) = (None, None),
            None if is_long => long_read = Some((Instant::now(), version)),
            None => {}
        }
        if let Some(status) = &mut water.state().database {
            if let Some(problem) = problem.as_ref().filter(|_| status.problem != problem) {
                tracing::warn!("{problem}");
            }
            status.read_ms =
                problem.is_none().then(|| clock_and_random::wall().0).or(status.read_ms);
            status.problem = problem;
        }
        sleep(every).await;
    }
}

async fn read(
    water: &Water,
    config: &DatabaseConfig,
    database: &mut Option<Database>,
    window_ms: u64,
) -> anyhow::Result<()> {
    let database = match database {
        Some(database) => database,
        None => database.insert(Database::connect(&config.login()?).await?),
    };
    let (book, now) = (water.book(), clock_and_random::wall());
    let back = |ms| WallMs(now.0.saturating_sub(ms));
    let (mut current, mut lagging, mut failed) = (Vec::new(), Vec::new(), None);
    for station in book.iter().filter(|(_, station)| water.holds(station)) {
        match water.recent(station.0, now).await?.newest() < Some(back(window_ms)) {
            true => lagging.push(station),
            false => current.push(station),
        }
    }
    let current = current.chunks(STATIONS_MAX).map(|stations| (stations, window_ms));
    for (stations, window_ms) in
        current.chain(lagging.chunks(STATIONS_MAX).map(|all| (all, LONG_WINDOW_MS)))
    {
        let times = (back(window_ms), now.plus_ms(AHEAD_MAX_MS));
        let codes: Vec<&str> =
            stations.iter().map(|(id, station)| station.code(id.as_str())).collect();
        let mut by_code: BTreeMap<String, Vec<Reading>> = BTreeMap::new();
        for (code, reading) in database.readings(&codes, times).await? {
            by_code.entry(code).or_default().push(reading);
        }
        for (station, code) in stations.iter().zip(codes) {
            let readings = by_code.get(code).cloned().unwrap_or_default();
            // One station's full day keeps no other from being read.
            failed = failed.or(water.take(*station, readings, false).await.err());
        }
    }
    Ok(failed.map_or(Ok(()), Err).and(water.store.sync().await)?)
}
