//! A site comes back after a lost disk (docs/en/administer/recovery.md): its new node fetches the
//! earlier journals, and says what is unknown. Calls, pages and new records never wait for that.

pub mod faults;
pub(crate) mod unknown;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};
use weir_consensus::site::{EarlierReply, EarlierRequest, Keeper, RecordError, Replacement};
use weir_core::endpoint::{CallOptions, call};
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_exchange::telephony::hotline::Hotline;
use weir_messages::fax::Faxes;
use weir_messages::service::Messages;
use weir_model::cluster::State;
use weir_model::cluster::decision::{Member, MemberRole};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{NodeId, WallMs};
use weir_transport::{Class, Urgency};

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// After a node in reach did not give all that it has.
const RETRY_DELAY: Duration = Duration::from_secs(10);
/// How long a node that has just started waits for all its keepers to come into reach.
const SETTLE_DELAY: Duration = Duration::from_secs(3);
/// For a page that shares a narrow satellite link with voice.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(90);
/// What other sites sent to this one is fetched from so many nodes: each sends it all.
const ADDRESSED_KEEPERS_MAX: usize = 2;

/// Fetches the site's earlier journals and records what was open at their end.
pub struct RecoveryTask {
    pub records: Records,
    pub sites: Sites,
    pub messages: Messages,
    pub faxes: Faxes,
    pub hotline: Option<Arc<Hotline>>,
    pub site: weir_consensus::site::Site<weir_consensus::disk::RocksDisk>,
}

struct LinkedKeeper<'a> {
    task: &'a RecoveryTask,
    node: NodeId,
    /// When this node's journal began, unless an older partner speaks for the site.
    holds_back: Option<WallMs>,
}

impl Keeper for LinkedKeeper<'_> {
    async fn ask(&self, request: EarlierRequest) -> Option<EarlierReply> {
        call::<EarlierEndpoint>(&self.task.sites.link, self.node, &request).await.ok()
    }

    fn announce(&self) {
        if self.holds_back.is_some() {
            self.task.records.set_restoring(self.holds_back);
        }
    }
}

weir_core::endpoint! {
    pub(crate) EarlierEndpoint: EarlierRequest => EarlierReply,
        CallOptions::new(Class::Control, Urgency::Bulk, ANSWER_TIMEOUT);
}

impl RecoveryTask {
    fn state(&self) -> State {
        State::clone(&self.sites.agreed.borrow().state)
    }

    fn older_partners(&self) -> Vec<NodeId> {
        let here = self.sites.others_here().into_iter().map(|one| one.id);
        here.filter(|node| *node < self.sites.me).collect()
    }

    /// The nodes that may have some of the site's past, the likeliest first.
    fn keepers(&self) -> Vec<NodeId> {
        let (state, own) = (self.state(), &self.sites.own);
        let directory = &state.directory;
        let (above, named) = (directory.chain_of_command(own), directory.site_settings(own));
        let rank = |one: &Member| match above.iter().position(|site| *site == one.site) {
            Some(nth) => Some(nth),
            None if one.role == MemberRole::Voter || named.journal_to.contains(&one.site) => {
                Some(above.len())
            }
            None => directory.chain_of_command(&one.site).contains(own).then_some(usize::MAX),
        };
        let others = state.members.values().filter(|one| one.id != self.sites.me);
        let ranked: BTreeSet<_> = others.filter_map(|one| Some((rank(one)?, one.id))).collect();
        ranked.into_iter().map(|(_, node)| node).collect()
    }

    /// Node ids are given in order, so a gap below this one's is a node that was removed.
    async fn may_replace_a_node(&self) -> bool {
        let (mut agreed, me) = (self.sites.agreed.clone(), self.sites.me);
        let _ = agreed.wait_for(|view| view.state.members.contains_key(&me)).await.is_ok();
        loop {
            let (state, partners) = (self.state(), self.older_partners());
            let has_gap = (state.members.range(..=me).count() as u64) < me.0;
            let is_alive = partners.iter().any(|node| self.sites.hears(*node));
            if !has_gap && (partners.is_empty() || is_alive) {
                return false;
            }
            if has_gap && state.level() >= THIRD_LEVEL {
                return true;
            }
            self.end_restoring().await;
            // Whether a partner is heard can only be sampled.
            sleep(LOOK_INTERVAL).await;
        }
    }

    async fn end_restoring(&self) {
        if self.records.set_restoring(None) {
            self.records.read_again().await;
        }
    }

    pub async fn run(self) {
        let Ok(Some(mut search)) = self.site.reader().replacement(self.sites.me).await else {
            return self.end_restoring().await;
        };
        if !search.asked.is_empty() || self.may_replace_a_node().await {
            self.fetch_all(&mut search).await;
        }
        self.end_restoring().await;
        if let Err(error) = self.site.reader().save_replacement(None).await {
            tracing::debug!(%error, "the next start looks for earlier journals again");
        }
    }

    /// Returns only if the site has lost nothing: otherwise any node that joins later may bring
    /// more, as after a restore.
    async fn fetch_all(&self, search: &mut Replacement) {
        let started = Instant::now();
        self.records.set_restoring(self.holds_back(search));
        while started.elapsed() < SETTLE_DELAY
            && !self.keepers().iter().all(|node| self.sites.is_reachable(*node))
        {
            sleep(LOOK_INTERVAL / 10).await;
        }
        let mut is_settled = false;
        loop {
            let (before, mut pause) = (search.asked.len(), LOOK_INTERVAL);
            let mut waiting = self.keepers();
            waiting.retain(|node| !search.asked.contains(node));
            for node in waiting.iter().filter(|node| self.sites.is_reachable(**node)) {
                if let Err(error) = self.fetch_from(*node, search).await {
                    tracing::warn!(%node, %error, "此前的日志未能取回 / earlier journals did not come");
                    pause = RETRY_DELAY;
                }
            }
            let is_due = !is_settled || search.asked.len() > before || self.records.is_restoring();
            if is_due && (!search.asked.is_empty() || waiting.is_empty()) {
                match self.settle(search).await {
                    Ok(()) => is_settled = self.holds_back(search).is_some() || search.is_intact,
                    Err(error) => {
                        tracing::warn!(%error, "恢复结果未能记录 / the recovery was not recorded");
                        pause = RETRY_DELAY;
                    }
                }
            }
            let loss = self.records.recovery().record.loss;
            if is_settled && waiting.is_empty() && loss.is_none_or(|one| one.node != search.node) {
                return;
            }
            // Nothing announces that a keeper has come within reach.
            sleep(pause).await;
        }
    }

    fn holds_back(&self, search: &Replacement) -> Option<WallMs> {
        (!search.is_intact && self.older_partners().is_empty()).then_some(search.began)
    }

    async fn fetch_from(&self, node: NodeId, search: &mut Replacement) -> anyhow::Result<()> {
        let keeper = LinkedKeeper { task: self, node, holds_back: self.holds_back(search) };
        let addressed = search.asked.len() < ADDRESSED_KEEPERS_MAX;
        self.records.table()?.fetch_earlier(&keeper, &self.sites.own, addressed).await?;
        search.is_intact |= self.older_partners().contains(&node);
        search.asked.insert(node);
        Ok(self.site.reader().save_replacement(Some(search)).await?)
    }

    async fn settle(&self, search: &Replacement) -> Result<(), RecordError> {
        if let Some(began) = self.holds_back(search) {
            self.record_loss(began).await?;
        }
        self.end_restoring().await;
        Ok(())
    }
}
