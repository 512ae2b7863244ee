//! Facts of records go from the journals on this disk into the table. How far each journal was read
//! is kept with the rows, so that a start replays nothing.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;
use weir_model::codec;
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{Incarnation, NodeId};
use weir_model::journal::{Fact, FactBody, FactId, without_texts};

use super::{RecordError, RecordTable, keys};
use crate::disk::{Batch, Disk, Family};
use crate::store::journal_rows::READ;

/// Between two looks at what is new.
const LOOK_INTERVAL: Duration = Duration::from_millis(100);
/// What arrives late may not be among the newest facts.
const SWEEP_INTERVAL: Duration = Duration::from_secs(10);

/// The last fact that was read of each incarnation.
pub(in crate::site) type Cursors = BTreeMap<(NodeId, Incarnation), u64>;

impl<D: Disk> RecordTable<D> {
    /// From the end of the upgrade until `stop`.
    pub async fn follow(self, stop: CancellationToken) {
        let mut agreed = self.agreed.clone();
        let upgraded =
            async { agreed.wait_for(|view| view.state.level() >= SEALED_LEVEL).await.is_ok() };
        if stop.run_until_cancelled(upgraded).await != Some(true) {
            return;
        }
        let (mut view, mut cursors) = (self.site.view(), Cursors::new());
        let (mut sweep_at, mut has_failed) = (Instant::now(), false);
        loop {
            let newest = view.borrow_and_update().facts.iter().map(|fact| fact.id).collect();
            let sweeps = Instant::now() >= sweep_at;
            let looked = stop.run_until_cancelled(self.look(&mut cursors, newest, sweeps)).await;
            let Some(looked) = looked else { return };
            if let (Err(error), false) = (&looked, has_failed) {
                tracing::warn!(%error, "录音和告警列表暂不更新 / recordings and alarms stand still");
            }
            has_failed = looked.is_err();
            if sweeps {
                sweep_at = Instant::now() + SWEEP_INTERVAL;
            }
            tokio::select! {
                () = stop.cancelled() => return,
                Ok(()) = view.changed() => sleep(LOOK_INTERVAL).await,
                () = sleep_until(sweep_at) => {}
            }
        }
    }

    /// Returns when all that this node has written so far is in the table, which a power cut may
    /// have left behind its journal.
    pub async fn caught_up(&self) {
        let FactId { node, incarnation, seq } = self.site.view().borrow().head.id;
        let is_read =
            |all: &Cursors| all.get(&(node, incarnation)).is_some_and(|read| *read >= seq);
        // The table holds the sender.
        let _ = self.read_up_to.subscribe().wait_for(is_read).await;
    }

    async fn look(
        &self,
        cursors: &mut Cursors,
        mut known: Vec<FactId>,
        sweeps: bool,
    ) -> Result<(), RecordError> {
        if sweeps {
            // No node is number 0.
            known.extend(self.site.reader().heads(NodeId(0)).await?.iter().map(|head| head.id));
        }
        let mut heads = Cursors::new();
        for id in known {
            let head = heads.entry((id.node, id.incarnation)).or_default();
            *head = id.seq.max(*head);
        }
        for ((node, incarnation), head) in heads {
            let mut seq = match cursors.get(&(node, incarnation)) {
                Some(seq) => *seq,
                None => self.saved_cursor(node, incarnation).await?,
            };
            while seq < head {
                let read = self.read_on(FactId { node, incarnation, seq }).await?;
                if std::mem::replace(&mut seq, read) == read {
                    break;
                }
            }
            cursors.insert((node, incarnation), seq);
            self.read_up_to
                .send_if_modified(|all| all.insert((node, incarnation), seq) != Some(seq));
        }
        Ok(())
    }

    async fn saved_cursor(&self, node: NodeId, life: Incarnation) -> Result<u64, RecordError> {
        let saved = self.disk().get(Family::Journal, keys::cursor(node, life)).await?;
        Ok(saved.and_then(|bytes| bytes.try_into().ok()).map_or(0, u64::from_be_bytes))
    }

    /// Takes in a page of what follows `after` in its incarnation; returns how far that went.
    async fn read_on(&self, after: FactId) -> Result<u64, RecordError> {
        let (mut seq, mut others) = (after.seq, Vec::new());
        for bytes in self.site.reader().page(after.node, Some(after), READ).await? {
            // What is damaged is the journal's to report.
            let Ok(fact) = codec::decode::<Fact>(&bytes) else { continue };
            if fact.id.incarnation != after.incarnation {
                break;
            }
            seq = fact.id.seq;
            match &fact.body {
                FactBody::Record(_) => self.take(&fact, bytes).await?,
                FactBody::TextsErased { facts, .. } => {
                    for erased in facts {
                        self.erase(&fact, erased.fact).await?;
                    }
                }
                _ => others.push((fact, bytes)),
            }
        }
        self.take_runs(others).await?;
        if seq != after.seq && self.disk().takes_writes() {
            let mut batch = Batch::default();
            let key = keys::cursor(after.node, after.incarnation);
            batch.put(Family::Journal, key, seq.to_be_bytes());
            self.disk().write(batch).await?;
        }
        Ok(seq)
    }

    /// A site speaks only for its own facts.
    async fn erase(&self, erasure: &Fact, id: FactId) -> Result<(), RecordError> {
        match self.site.reader().fact_bytes(id).await? {
            Some((fact, bytes)) if fact.site == erasure.site => {
                self.take(&fact, without_texts(&bytes).unwrap_or(bytes)).await
            }
            _ => Ok(()),
        }
    }
}
