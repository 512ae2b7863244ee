//! Keeps tickets supplied with advice: from this site for its own queues and for those of sites
//! that are cut off, otherwise from the queue's site.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::time::{MissedTickBehavior, interval};
use weir_media::queue::{Advice, QueueReport, QueueReporter};
use weir_model::id::{NodeId, SiteId};

use super::message::{QueueReply, QueueRequest};
use super::{Hotline, HotlineState, now_ms};

const LOOK_INTERVAL: Duration = Duration::from_millis(100);

/// For one site that has queues.
#[derive(Default)]
struct Reported {
    reporter: QueueReporter,
    /// That served it at the last look.
    node: Option<NodeId>,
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
    pub(crate) fn homes(&self) -> BTreeSet<SiteId> {
        self.state().site.queues().values().filter_map(|queue| queue.site.clone()).collect()
    }

    pub fn is_reachable(&self, site: &SiteId) -> bool {
        self.sites.peer_of(site).is_some_and(|peer| self.sites.is_reachable(peer))
    }

    /// Returns the reports that are to be sent.
    fn advance(&self, reported: &mut BTreeMap<SiteId, Reported>) -> Vec<(SiteId, QueueReport)> {
        let (homes, own) = (self.homes(), &self.sites.own);
        reported.retain(|home, _| homes.contains(home));
        let mut state = self.look();
        for site in state.site.reporting_sites() {
            if !self.is_reachable(&site) {
                state.site.forget_agents(&site);
            }
        }
        let (mut due, now_ms) = (Vec::new(), now_ms());
        if state.serves_since_ms.is_none() {
            return due;
        }
        for home in homes {
            let Reported { reporter, node } = reported.entry(home.clone()).or_default();
            reporter.note_link(now_ms, home == *own || self.is_reachable(&home));
            if !state.advice.is_empty() && (home == *own || reporter.is_alone(now_ms)) {
                let advice = state.advise(&home, own);
                state.hand_out(advice);
            }
            // Meanwhile the queue's site keeps the turns of the tickets that it knew.
            if home == *own || state.is_restoring(now_ms) {
                continue;
            }
            if std::mem::replace(node, self.sites.peer_of(&home)) != *node {
                reporter.repeat();
            }
            let report = state.site.report(now_ms, &home);
            if reporter.send(now_ms, &report) {
                due.push((home, report));
            }
        }
        due
    }
}

pub(crate) async fn follow(hotline: Arc<Hotline>) {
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
                last.reporter.note_reply(matches!(reply, Some(QueueReply::Advice(_))));
                if let Some(QueueReply::Advice(advice)) = reply {
                    hotline.state().hand_out(advice);
                }
            }
        }
    }
}
