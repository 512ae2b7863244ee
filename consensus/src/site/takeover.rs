//! A site's devices change hands: its machine begins where the other node's stopped. What
//! that node wrote last may not have come here; an effect of which nothing is known here is
//! then begun anew, which for a page is better than never.

use std::time::Duration;

use tokio::time::{sleep, timeout};
use weir_dispatch::plan::Input;
use weir_model::codec;
use weir_model::id::{NodeId, WallMs};
use weir_model::journal::{CallEnd, Fact, FactBody};

use super::driver::Driver;
use super::effects::Effects;
use super::journal::JournalError;
use super::late_disk::in_time;
use super::resumed_calls::ResumedCalls;
use crate::disk::{Disk, Limit};

/// How far back the other node's journal is read, in facts: a bad night.
const BACK: u64 = 20_000;
/// How long that may take. Meanwhile nothing is begun.
const TAKEOVER_READ_TIMEOUT: Duration = Duration::from_secs(4);
const PAGE: Limit = Limit { count: 1_024, bytes: 1 << 20 };
/// A process that slept asks its partner who serves; that takes less than a second.
const PARTNER_QUERY_TIMEOUT: Duration = Duration::from_secs(1);
const TAKEOVER_POLL_INTERVAL: Duration = Duration::from_millis(10);

impl<D: Disk, E: Effects> Driver<D, E> {
    /// Nobody here holds calls or conferences any more, but for `these`.
    pub(super) async fn end_calls(&mut self, these: &ResumedCalls, why: &CallEnd) {
        for ended in self.home.orphaned_calls(why) {
            if !these.has(&ended) {
                self.record_call(ended, None).await;
            }
        }
    }

    pub(super) async fn take_over(
        &mut self,
        partner: Option<(NodeId, Option<Duration>)>,
        calls: &ResumedCalls,
    ) {
        if self.serves {
            return;
        }
        if let Some((partner, silent)) = partner {
            if let Some(why) = &self.keeps_nothing {
                tracing::error!(
                    why,
                    "本节点未能保存对方节点最近的日志，其执行中的预案可能不再继续，请核对并重新启动 / this node \
                     could not keep the other's newest facts; its plans may not go on, launch them \
                     again where needed"
                );
            }
            match timeout(TAKEOVER_READ_TIMEOUT, self.newest(partner)).await {
                Ok(Ok(facts)) => self.inherit(partner, silent, &facts).await,
                failed_or_late => tracing::error!(
                    ?failed_or_late,
                    "无法读取对方节点的日志，其执行中的预案不再继续，请核对并重新启动 / the other node's \
                     journal cannot be read; its plans do not go on, launch them again where needed"
                ),
            }
        }
        self.end_calls(calls, &CallEnd::NodeStopped).await;
        let epoch = match in_time(self.waits(), self.reader.next_epoch(0)).await {
            // A disk that takes no write knows no more than this.
            Some(Ok(epoch)) => epoch.max(self.home.epoch() + 1),
            failed_or_late => {
                tracing::error!(
                    ?failed_or_late,
                    "双机状态未能保存，请检查数据盘 / the epoch is not written down; check the data disk"
                );
                self.home.epoch() + 1
            }
        };
        self.serves = true;
        self.turn(Input::Epoch { epoch }).await;
    }

    async fn inherit(&mut self, partner: NodeId, silent: Option<Duration>, facts: &[Fact]) {
        let directory = self.directory();
        self.home.keep_plans(facts, &self.agreed.borrow().state);
        let wall = (self.settings.wall)();
        let inherited = self.home.inherits(partner, facts, &directory, wall);
        tracing::info!(%partner, facts = inherited.len(), "taking over / 接替");
        self.record(inherited.clone()).await;
        if self.unrecorded {
            // What was under way goes on all the same.
            for fact in &inherited {
                self.home.fold_call(wall, fact);
                self.home.take_in(wall, fact, &directory);
            }
        }
        if let Some(silent) = silent {
            let ms = u64::try_from(silent.as_millis()).unwrap_or(u64::MAX);
            self.home.seen_at(WallMs(wall.0.saturating_sub(ms)));
        }
    }

    /// What came here of a node's journal, the newest part, oldest first.
    async fn newest(&self, of: NodeId) -> Result<Vec<Fact>, JournalError> {
        let mut after = self.reader.before_newest(of, BACK).await?;
        let mut facts = Vec::new();
        loop {
            let page = self.reader.page(of, after, PAGE).await?;
            if page.is_empty() {
                return Ok(facts);
            }
            for bytes in page {
                let fact = codec::decode::<Fact>(&bytes)?;
                after = Some(fact.id);
                facts.push(fact);
            }
        }
    }

    /// One that is taken over is read as a replay would read it.
    pub(super) fn note_inherited(&mut self, fact: &Fact) {
        if matches!(fact.body, FactBody::Inherited { .. }) {
            let directory = self.directory();
            self.home.read(fact, &directory);
        }
    }

    /// This process may have slept, and the other node may have taken over meanwhile: it
    /// does nothing before that is known. Not for ever: a page that sounds twice is
    /// better than one that does not.
    pub(super) async fn wait_for_devices(&self) {
        let Some(holds) = &self.settings.holds else { return };
        let mut waited = Duration::ZERO;
        while !holds() && waited < PARTNER_QUERY_TIMEOUT {
            sleep(TAKEOVER_POLL_INTERVAL).await;
            waited += TAKEOVER_POLL_INTERVAL;
        }
    }
}
