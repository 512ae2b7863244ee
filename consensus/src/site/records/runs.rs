//! Runs of plans in the table: the facts of each, lists by time, and those that are open. The
//! engine writes these facts and never reads the table.

use std::collections::BTreeSet;

use weir_dispatch::plan::{RunFact, RunRecord};
use weir_model::id::{ActivationId, RecordId, SiteId, WallMs};
use weir_model::journal::Fact;

use super::{RecordError, RecordTable, in_time, keys};
use crate::disk::{Batch, Disk, Family};

const KIND: &str = "run";
/// A page goes on for so many more that began in the same millisecond as its last.
const TIES_MAX: usize = 64;
/// Open runs that are looked through.
const OPEN_MAX: usize = 1_024;

/// Each run is listed among all, and among those of its site.
fn list_name(site: Option<&SiteId>) -> String {
    site.map_or(KIND.into(), |site| format!("{KIND}.{site}"))
}

impl<D: Disk> RecordTable<D> {
    /// Takes in those of these facts that runs are made of. The same again changes nothing.
    pub(super) async fn take_runs(&self, facts: Vec<(Fact, Vec<u8>)>) -> Result<(), RecordError> {
        let (mut rows, mut changed, mut is_empty) = (Batch::default(), BTreeSet::new(), true);
        for (fact, bytes) in facts {
            let Some(RunFact { run, started, opens }) = RunFact::of(&fact.body) else { continue };
            is_empty = false;
            rows.put(Family::Journal, keys::fact(KIND, RecordId(run.0), fact.id), bytes);
            changed.extend(opens.map(|_| run));
            let Some(at) = started else { continue };
            for list in [None, Some(&fact.site)].map(list_name) {
                rows.put(Family::Journal, keys::listed(&list, at, RecordId(run.0)), []);
            }
        }
        if is_empty || !self.disk().takes_writes() {
            return Ok(());
        }
        in_time(self.disk().write(rows)).await?;
        for id in changed {
            let (mut row, key) = (Batch::default(), keys::open(KIND, RecordId(id.0)));
            match self.run(id).await?.filter(RunRecord::is_open) {
                Some(run) => row.put(Family::Journal, key, run.site.as_str().as_bytes().to_vec()),
                None => row.delete(Family::Journal, key),
            }
            in_time(self.disk().write(row)).await?;
        }
        Ok(())
    }

    /// `None`: no journal on this disk says that it started.
    ///
    /// # Errors
    /// Before the upgrade is finished, and when the disk fails.
    pub async fn run(&self, id: ActivationId) -> Result<Option<RunRecord>, RecordError> {
        self.check_level()?;
        let mut run = RunRecord::of(id, self.facts(KIND, RecordId(id.0)).await?);
        if let Some(run) = &mut run
            && let Some(first) = run.first_launch
        {
            run.add(self.facts(KIND, RecordId(first.0)).await?);
        }
        Ok(run)
    }

    /// About `count` that began at `until` or before, the newest first. The next page is that of
    /// the millisecond before the last one began.
    ///
    /// # Errors
    /// Before the upgrade is finished, and when the disk fails.
    pub async fn runs_until(
        &self,
        site: Option<&SiteId>,
        until: WallMs,
        count: usize,
    ) -> Result<Vec<ActivationId>, RecordError> {
        self.check_level()?;
        let listed = self.list(&list_name(site), until, count + TIES_MAX).await?;
        let oldest = listed.iter().take(count).next_back().map_or(until, |(at, _)| *at);
        let page = listed.iter().take_while(|(at, _)| *at >= oldest);
        Ok(page.map(|(_, id)| ActivationId(id.0)).collect())
    }

    /// Those whose end is in no journal on this disk, however long ago they began.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn open_runs(&self, site: &SiteId) -> Result<Vec<ActivationId>, RecordError> {
        let prefix = keys::all_open(KIND);
        let rows = self.scan(prefix.clone(), keys::behind(&prefix), OPEN_MAX).await?;
        let of_site = rows.iter().filter(|(_, at)| at == site.as_str().as_bytes());
        Ok(of_site.filter_map(|(key, _)| key.last_chunk().copied().map(ActivationId)).collect())
    }
}
