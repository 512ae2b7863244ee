//! What sites ask each other about queues, and how this one answers. It refuses to believe a site
//! about agents that are not its own.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::endpoint::{CallOptions, call};
use weir_core::records::RecordChange;
use weir_media::queue::{Advice, CallerLabel, Claim, QueueOverview, QueueReport, RingOutcome};
use weir_model::directory::{AgentChoice, PauseReason};
use weir_model::id::{NodeId, RecordId, SiteId};
use weir_transport::{Class, Urgency};

use super::{Hotline, HotlineState, now_ms};
use crate::records::queue_calls::{QueueEvent, QueueRecord};

/// Over a satellite, once lost.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// A node that has just begun to serve has not heard of other sites' agents yet.
const FIRST_REPORTS_TIMEOUT_MS: u64 = 12_000;
const LABEL_CHARS_MAX: usize = 100;

#[derive(Debug, Serialize, Deserialize)]
pub enum QueueRequest {
    Report(QueueReport),
    Claim(Claim),
    Release(Claim, RingOutcome),
    Overview,
    /// The claim of another site, with what the agent is to be shown.
    ClaimWithLabel(Claim, CallerLabel),
}

#[derive(Debug, Serialize, Deserialize)]
pub enum QueueReply {
    Advice(Advice),
    /// Whether the agent was claimed.
    Claimed(bool),
    Released,
    Overview(BTreeMap<String, QueueOverview>),
}

weir_model::stored! {
    QueueRequest, 84, 256 << 10, "question about queues";
    QueueReply, 85, 1 << 20, "answer about queues";
}

weir_core::endpoint! {
    pub(crate) QueueEndpoint: QueueRequest => QueueReply,
        CallOptions::new(Class::Control, Urgency::Ordinary, ANSWER_TIMEOUT);
}

impl HotlineState {
    /// For the tickets of `asker` in the queues of `home`.
    pub(crate) fn advise(&mut self, home: &SiteId, asker: &SiteId) -> Advice {
        let now_ms = now_ms();
        let mut advice = self.site.advise(now_ms, home, asker);
        if self.is_restoring(now_ms) {
            advice.values_mut().for_each(|one| (one.agent, one.is_staffed) = (None, true));
        }
        if self.serves_since_ms.is_none_or(|since_ms| now_ms < since_ms + FIRST_REPORTS_TIMEOUT_MS)
        {
            let is_alone = |queue: &weir_model::directory::CallQueue| {
                let at =
                    |agent| self.directory.as_ref()?.extensions.get(agent).map(|one| &one.site);
                queue.agents.iter().all(|agent| at(agent) == Some(home))
            };
            let is_known = self.site.queues().values().all(is_alone);
            advice.values_mut().for_each(|one| one.is_staffed |= !is_known);
        }
        advice
    }
}

impl Hotline {
    /// `None`: the node that serves that site does not answer.
    pub async fn ask(self: &Arc<Self>, site: &SiteId, ask: QueueRequest) -> Option<QueueReply> {
        if *site == self.sites.own && self.sites.has_devices() {
            return Some(self.reply(site, ask));
        }
        let peer = self.sites.peer_of(site).filter(|peer| *peer != self.sites.me)?;
        call::<QueueEndpoint>(&self.sites.link, peer, &ask).await.ok()
    }

    pub(crate) fn answer(self: &Arc<Self>, from: NodeId, ask: QueueRequest) -> Option<QueueReply> {
        let site = self.sites.site_of(from).filter(|_| self.sites.has_devices())?;
        Some(self.reply(&site, ask))
    }

    fn reply(self: &Arc<Self>, from: &SiteId, ask: QueueRequest) -> QueueReply {
        let (directory, own) = (self.directory(), &self.sites.own);
        let mut state = self.look();
        match ask {
            QueueRequest::Report(mut report) => {
                let site_of = |number: &str| directory.extensions.get(number).map(|one| &one.site);
                report.agents.retain(|agent| site_of(&agent.number) == Some(from));
                if from != own {
                    let peer = self.sites.peer_of(from).and_then(|peer| self.sites.link.peer(peer));
                    let delay_ms =
                        peer.and_then(|peer| u64::try_from(peer.rtt?.as_millis() / 2).ok());
                    state.site.receive(now_ms(), from.clone(), report, delay_ms);
                }
                QueueReply::Advice(state.advise(own, from))
            }
            QueueRequest::Claim(claim) => QueueReply::Claimed(state.site.claim(now_ms(), claim)),
            QueueRequest::ClaimWithLabel(claim, CallerLabel { from, name }) => {
                let agent = claim.agent.clone();
                let is_claimed = state.site.claim(now_ms(), claim);
                if is_claimed {
                    let name = name.chars().filter(|one| !one.is_control()).take(LABEL_CHARS_MAX);
                    state.site.set_label(&agent, CallerLabel { from, name: name.collect() });
                }
                QueueReply::Claimed(is_claimed)
            }
            QueueRequest::Release(claim, outcome) => {
                if state.site.release(now_ms(), &claim, outcome) {
                    self.spawn(self.clone().pause(claim));
                }
                QueueReply::Released
            }
            QueueRequest::Overview => QueueReply::Overview(state.site.overview(now_ms(), own)),
        }
    }

    /// He has left his desk without a word.
    async fn pause(self: Arc<Self>, Claim { agent, queue, .. }: Claim) {
        if self.settings.of(&agent).agent != AgentChoice::Ready {
            return;
        }
        let paused = AgentChoice::Paused { reason: PauseReason::NoAnswer };
        if let Err(error) = self.choose(&agent, paused, Duration::ZERO).await {
            return tracing::warn!(agent, %error, "坐席未能置为小休 / an agent was not paused");
        }
        let id = RecordId(clock_and_random::mint().unwrap_or_default());
        let change = RecordChange::<QueueRecord>::new(id, QueueEvent::AgentPaused { queue, agent });
        self.records.write_or_log(change).await;
    }

    /// Every queue, and whether its own site has said how it stands.
    pub async fn overview(self: &Arc<Self>) -> BTreeMap<String, (QueueOverview, bool)> {
        let homes = self.homes();
        let asked = homes.iter().map(async |home| {
            let is_reachable = *home == self.sites.own || self.is_reachable(home);
            let reply =
                if is_reachable { self.ask(home, QueueRequest::Overview).await } else { None };
            let (all, is_whole) = match reply {
                Some(QueueReply::Overview(all)) => (all, true),
                _ => (self.look().site.overview(now_ms(), home), false),
            };
            all.into_iter().map(move |(number, one)| (number, (one, is_whole)))
        });
        futures_util::future::join_all(asked).await.into_iter().flatten().collect()
    }
}
