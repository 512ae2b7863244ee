//! Reads the bureau's database again and again. Its tables have no order of arrival, so each round
//! reads the last hours anew, and now and then the last days, for rows that came late or were
//! corrected; for a station that lags, always the last days. What is known changes nothing, and
//! the values of a row that was deleted are withdrawn.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use schemars::JsonSchema;
use tokio::time::{Instant, sleep};
use weir_core::clock_and_random;
use weir_core::config::gauges::DatabaseConfig;
use weir_dispatch::water::{Day, Reading};
use weir_gauges::sl323::{Database, RainSpans, SeenRows, StationRows};
use weir_model::directory::Station;
use weir_model::id::{StationId, WallMs};

use super::{AHEAD_MAX_MS, Water};

const USUAL_INTERVAL_S: u32 = 30;
const SHORT_WINDOW_MS: u64 = 3 * 3_600_000;
const LONG_WINDOW_MS: u64 = 3 * 86_400_000;
const LONG_READ_INTERVAL: Duration = Duration::from_secs(1_800);
/// A copy job may have replaced the file of a database such as SQLite.
const FILE_REOPEN_INTERVAL: Duration = Duration::from_secs(60);
/// In one query.
const STATIONS_MAX: usize = 20;

#[derive(Debug, Clone, Default, serde::Serialize, serde::Deserialize, JsonSchema)]
pub struct DatabaseStatus {
    /// When it was last read through.
    pub(crate) read_ms: Option<u64>,
    pub problem: Option<String>,
    /// Whether the last round read all the tables that the login may read.
    #[serde(skip)]
    pub is_up: bool,
    #[serde(skip)]
    pub tables_refused: u64,
}

/// What outlasts a connection.
struct DatabaseReader {
    water: Arc<Water>,
    tables: BTreeSet<&'static str>,
    spans: RainSpans,
    seen: BTreeMap<StationId, SeenRows>,
    /// When the last days were read, and for which version of the directory.
    long_read: Option<(Instant, u64)>,
}

pub(crate) async fn run(water: Arc<Water>, config: DatabaseConfig) {
    let every = Duration::from_secs(config.every_s.map_or(USUAL_INTERVAL_S, u32::from).into());
    water.state().database = Some(DatabaseStatus { is_up: true, ..DatabaseStatus::default() });
    let (tables, spans, seen, long_read) = Default::default();
    let mut reader = DatabaseReader { water: water.clone(), tables, spans, seen, long_read };
    let (mut database, mut opened) = (None::<Database>, Instant::now());
    loop {
        database.take_if(|one| one.may_be_file() && opened.elapsed() >= FILE_REOPEN_INTERVAL);
        if database.is_none() {
            opened = Instant::now();
        }
        let failure = reader.round(&config, &mut database).await.err();
        let is_up = failure.is_none();
        if !is_up {
            (database, reader.long_read) = (None, None);
        }
        let refusal = || Some(database.as_ref()?.refusal()?.to_string());
        let problem = failure.map(|error| format!("{error:#}")).or_else(refusal);
        if let Some(status) = &mut water.state().database {
            if let Some(problem) = problem.as_ref().filter(|_| status.problem != problem) {
                tracing::warn!("{problem}");
            }
            let read_ms = is_up.then(|| clock_and_random::wall().0).or(status.read_ms);
            let tables_refused = database.as_ref().map_or(0, Database::refused_count) as u64;
            *status = DatabaseStatus { read_ms, problem, is_up, tables_refused };
        }
        sleep(every).await;
    }
}

impl DatabaseReader {
    async fn round(
        &mut self,
        config: &DatabaseConfig,
        database: &mut Option<Database>,
    ) -> anyhow::Result<()> {
        let database = match database {
            Some(database) => database,
            None => database.insert(Database::connect(&config.login()?).await?),
        };
        let version = self.water.directory().version;
        let mut is_long = self
            .long_read
            .is_none_or(|(at, of)| at.elapsed() >= LONG_READ_INTERVAL || of != version);
        database.find_tables(is_long).await?;
        // The rows of a table that can no longer be read were not deleted.
        if self.tables != database.table_names() {
            (self.tables, self.seen, is_long) = (database.table_names(), BTreeMap::new(), true);
        }
        self.read(database, if is_long { LONG_WINDOW_MS } else { SHORT_WINDOW_MS }).await?;
        if is_long {
            self.long_read = Some((Instant::now(), version));
        }
        Ok(())
    }

    async fn read(&mut self, database: &mut Database, window_ms: u64) -> anyhow::Result<()> {
        let (water, now) = (self.water.clone(), clock_and_random::wall());
        let (book, back) = (water.book(), |ms| WallMs(now.0.saturating_sub(ms)));
        self.seen.retain(|id, _| book.contains_key(id));
        let (mut current, mut lagging, mut failed) = (Vec::new(), Vec::new(), None);
        for station in book.iter().filter(|(_, station)| water.holds(station)) {
            let stored = water.recent(station.0, now).await;
            match stored.ok().and_then(|series| series.newest()) < Some(back(window_ms)) {
                true => lagging.push(station),
                false => current.push(station),
            }
        }
        let current = current.chunks(STATIONS_MAX).map(|stations| (stations, window_ms));
        for (stations, window_ms) in
            current.chain(lagging.chunks(STATIONS_MAX).map(|all| (all, LONG_WINDOW_MS)))
        {
            let until = now.plus_ms(AHEAD_MAX_MS);
            let codes: Vec<&str> =
                stations.iter().map(|(id, station)| station.code(id.as_str())).collect();
            let read = database.readings(&codes, back(window_ms), until, &mut self.spans).await?;
            let mut by_code: BTreeMap<String, Vec<Reading>> = BTreeMap::new();
            for (code, reading) in read.readings {
                by_code.entry(code).or_default().push(reading);
            }
            for (station, code) in stations.iter().zip(codes) {
                let readings = by_code.get(code).cloned().unwrap_or_default();
                // One station's full day keeps no other from being read.
                let taken = self.take(*station, readings, read.complete_from..=until).await;
                failed = failed.or(taken.err());
            }
        }
        Ok(failed.map_or(Ok(()), Err).and(water.store.sync().await)?)
    }

    /// `readings` are all that the database has of the station within `times`. Deleted values go
    /// first, so that new ones are not doubted for differing from them.
    async fn take(
        &mut self,
        station: (&StationId, &Station),
        readings: Vec<Reading>,
        times: RangeInclusive<WallMs>,
    ) -> io::Result<()> {
        let days = Day::of(*times.start())..=Day::of(*times.end());
        let (water, rows) = (&self.water, StationRows::new(&readings, times));
        let seen = self.seen.entry(station.0.clone()).or_default();
        let mut withdrawn = Ok(0);
        if water.can_withdraw() && seen.may_miss(&rows) {
            withdrawn = match water.store.series(station.0, days).await {
                Ok(stored) => water.withdraw(station, &seen.deleted(&rows, &stored)).await,
                Err(error) => Err(error),
            };
        }
        if water.can_withdraw() && withdrawn.is_ok() {
            seen.note(rows);
        }
        // On a failed disk the new rows are judged all the same.
        water.take(station, readings, false).await.and(withdrawn).map(drop)
    }
}
