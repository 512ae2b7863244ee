//! Keeps tickets supplied with advice: from this site for its own queues and for those of sites
//! that are cut off, otherwise from the queue's site. A site with nobody signed in sends nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::time::{Instant, MissedTickBehavior, interval};
use weir_media::queue::{Advice, QueueReport};
use weir_model::id::{NodeId, SiteId};

use super::message::{QueueReply, QueueRequest};
use super::{Hotline, HotlineState, now_ms};

const LOOK_INTERVAL: Duration = Duration::from_millis(100);
/// While callers wait; while they are rung for, or nobody answers; while agents are signed in.
const ADVICE_INTERVAL: Duration = Duration::from_millis(500);
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
const REPEAT_INTERVAL: Duration = Duration::from_secs(10);

/// What a queue's site was told last.
#[derive(Default)]
struct Reported {
    report: QueueReport,
    at: Option<Instant>,
    node: Option<NodeId>,
    is_under_way: bool,
    has_failed: bool,
}

impl Reported {
    fn is_due(&self, report: &QueueReport, node: Option<NodeId>) -> bool {
        let after = match self.has_failed {
            true if report.is_active() => RETRY_INTERVAL,
            true => REPEAT_INTERVAL,
            false if report.differs_from(&self.report) => Duration::ZERO,
            false if node != self.node && self.at.is_some() => Duration::ZERO,
            false if report.wants_advice() => ADVICE_INTERVAL,
            false if !report.tickets.is_empty() => RETRY_INTERVAL,
            false if report.is_active() => REPEAT_INTERVAL,
            false => return false,
        };
        !self.is_under_way && self.at.is_none_or(|at| at.elapsed() >= after)
    }
}

impl HotlineState {
    fn hand_out(&self, advice: Advice) {
        for (ticket, advice) in advice {
            self.advice.get(&ticket).inspect(|ticket| drop(ticket.send_replace(Some(advice))));
        }
    }
}

impl Hotline {
    /// The sites that have queues.
    pub(super) fn homes(&self) -> BTreeSet<SiteId> {
        self.state().site.queues().values().filter_map(|queue| queue.site.clone()).collect()
    }

    pub(super) fn is_reachable(&self, site: &SiteId) -> bool {
        self.sites.peer_of(site).is_some_and(|peer| self.sites.is_reachable(peer))
    }

    /// Returns the reports that are to be sent.
    fn advance(&self, reported: &mut BTreeMap<SiteId, Reported>) -> Vec<(SiteId, QueueReport)> {
        let (homes, own) = (self.homes(), &self.sites.own);
        reported.retain(|home, _| homes.contains(home));
        let mut state = self.look();
        for site in state.site.reporting_sites() {
            if !self.is_reachable(&site) {
                state.site.forget_live(&site);
            }
        }
        let mut due = Vec::new();
        for home in homes.into_iter().filter(|_| state.serves_since_ms.is_some()) {
            let last = reported.entry(home.clone()).or_default();
            let is_cut = home != *own && !self.is_reachable(&home);
            // It has forgotten this site meanwhile.
            last.has_failed |= is_cut;
            if !state.advice.is_empty() && (home == *own || last.has_failed) {
                state.hand_out(state.advise(&home, own));
            }
            if home == *own {
                continue;
            }
            let (report, node) = (state.site.report(now_ms(), &home), self.sites.peer_of(&home));
            let has_news = report != QueueReport::default() || last.at.is_some();
            if has_news && last.is_due(&report, node) {
                (last.at, last.node, last.is_under_way) = (Some(Instant::now()), node, true);
                last.report = report.clone();
                due.push((home, report));
            }
        }
        due
    }
}

pub(super) async fn follow(hotline: Arc<Hotline>) {
    let (mut reported, mut asked) = (BTreeMap::new(), FuturesUnordered::new());
    let mut turns = interval(LOOK_INTERVAL);
    turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut agreed = hotline.sites.agreed.clone();
    loop {
        if asked.is_empty() && hotline.homes().is_empty() && agreed.changed().await.is_err() {
            return;
        }
        tokio::select! {
            _ = turns.tick() => {
                for (home, report) in hotline.advance(&mut reported) {
                    let hotline = &hotline;
                    asked.push(async move {
                        let reply = hotline.ask(&home, QueueRequest::Report(report)).await;
                        (home, reply)
                    });
                }
            }
            Some((home, reply)) = asked.next() => {
                let last: &mut Reported = reported.entry(home).or_default();
                (last.is_under_way, last.has_failed) = (false, true);
                if let Some(QueueReply::Advice(advice)) = reply {
                    last.has_failed = false;
                    hotline.state().hand_out(advice);
                }
            }
        }
    }
}
