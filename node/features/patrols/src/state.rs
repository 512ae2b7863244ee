//! What this feature's handlers are given, and how they read reports and patrols.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};

use axum::extract::State;
use weir_consensus::site::RecordError;
use weir_core::files::site_files::lock;
use weir_core::records::Records;
use weir_field::FieldLinks;
use weir_model::id::{RecordId, WallMs};
use weir_model::record::RecordState;
use weir_water::service::Water;

use crate::leader::LeaderTelephone;
use crate::records::patrol::PatrolRecord;
use crate::records::report::ReportRecord;
use crate::rules::rounds::ReportTimes;

pub(crate) type Shared = State<Arc<Patrols>>;

pub(crate) const OPEN_PATROLS_MAX: usize = 1_000;
/// So many of the newest reports are looked through.
pub(crate) const REPORTS_MAX: usize = 50_000;
const FIRST_LOOK_COUNT: usize = 256;

#[derive(Default)]
pub(crate) struct PatrolCounters {
    pub(crate) dangers: AtomicU64,
    pub(crate) all_clears: AtomicU64,
    pub(crate) missed: AtomicU64,
    pub(crate) running: AtomicU64,
}

pub struct Patrols {
    pub(crate) links: Arc<FieldLinks>,
    pub(crate) water: Arc<Water>,
    pub(crate) telephone: Arc<dyn LeaderTelephone>,
    pub(crate) counters: PatrolCounters,
    /// Held while a request looks for its record and writes it.
    pub(crate) writing: tokio::sync::Mutex<()>,
    /// The recent reports, also those that the disk did not take.
    pub(crate) arrivals: Mutex<Vec<ReportTimes>>,
    /// Each link's last report that the disk did not take. Its team is not missing.
    pub(crate) unwritten: Mutex<BTreeMap<RecordId, ReportTimes>>,
    /// Spares reading each report again: its times never change.
    times: Mutex<BTreeMap<(WallMs, RecordId), ReportTimes>>,
}

weir_core::extends!(Patrols, links: FieldLinks);

/// Up to `most` records that are listed from `since` to `until`, the newest first and each once.
pub(crate) async fn listed<R: RecordState>(
    records: &Records,
    (since, until): (WallMs, WallMs),
    most: usize,
) -> Result<Vec<(WallMs, RecordId)>, RecordError> {
    let mut count = FIRST_LOOK_COUNT.min(most);
    loop {
        let mut found = records.table()?.listed::<R>(until, count).await?;
        if found.len() < count || count == most || found.last().is_some_and(|one| one.0 < since) {
            let mut seen = BTreeSet::new();
            found.retain(|(at, id)| *at >= since && seen.insert(*id));
            return Ok(found);
        }
        count = (count * 4).min(most);
    }
}

impl Patrols {
    pub fn new(
        links: Arc<FieldLinks>,
        water: Arc<Water>,
        telephone: Arc<dyn LeaderTelephone>,
    ) -> Self {
        let (counters, writing, arrivals, unwritten, times) = Default::default();
        Self { links, water, telephone, counters, writing, arrivals, unwritten, times }
    }

    pub(crate) async fn open_patrols(&self) -> Result<Vec<(RecordId, PatrolRecord)>, RecordError> {
        self.records.table()?.open(None, OPEN_PATROLS_MAX).await
    }

    /// The reports of all links that were made at `since` or later.
    pub(crate) async fn made_since(&self, since: WallMs) -> Result<Vec<ReportTimes>, RecordError> {
        let (span, mut all) = ((since, WallMs(u64::MAX)), Vec::new());
        for key in listed::<ReportRecord>(&self.records, span, REPORTS_MAX).await? {
            let (known, id) = (lock(&self.times).get(&key).copied(), key.1);
            if known.is_some() {
                all.extend(known);
            } else if let Some(words) = self.records.get::<ReportRecord>(id).await?.words() {
                let one = words.times(id);
                all.push(one);
                let mut times = lock(&self.times);
                times.insert(key, one);
                if times.len() > REPORTS_MAX {
                    times.pop_first();
                }
            }
        }
        Ok(all)
    }

    /// What these links have sent since then, whether or not it is on record.
    pub(crate) async fn heard_since(
        &self,
        since: WallMs,
        links: &[RecordId],
    ) -> Result<Vec<ReportTimes>, RecordError> {
        let mut all = self.made_since(since).await?;
        all.extend(lock(&self.unwritten).values().filter(|one| one.made >= since));
        Ok(of_team(&all, links))
    }
}

/// The reports that came through one of these links.
pub(crate) fn of_team(reports: &[ReportTimes], links: &[RecordId]) -> Vec<ReportTimes> {
    reports.iter().filter(|one| links.contains(&one.link)).copied().collect()
}
