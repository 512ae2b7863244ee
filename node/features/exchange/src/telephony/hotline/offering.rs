//! One attempt to get an agent for a ticket: he is claimed at his own site first, and released
//! there however the attempt ends.

use std::sync::Arc;
use std::time::Duration;

use weir_media::call::OriginationOrder;
use weir_media::queue::{CallerLabel, Claim, RingOutcome};
use weir_model::id::{ConversationId, SiteId};

use super::message::{QueueReply, QueueRequest};
use super::{Hotline, OwnTicket, now_ms};

/// Who waits, as an agent is shown him.
#[derive(Debug, Clone)]
pub(crate) struct CallerDisplay {
    pub(crate) from: String,
    pub(crate) name: String,
    /// That he has come in by.
    pub(crate) line: Option<String>,
    pub(crate) conversation: ConversationId,
}

/// Dropped, the agent is released with its outcome.
pub(crate) struct ClaimedAgent {
    hotline: Arc<Hotline>,
    site: SiteId,
    /// `None`: his site has said no.
    claim: Option<Claim>,
    pub(crate) outcome: RingOutcome,
}

impl Drop for ClaimedAgent {
    fn drop(&mut self) {
        let Some(claim) = self.claim.take() else { return };
        let (hotline, site) = (self.hotline.clone(), self.site.clone());
        let release = QueueRequest::Release(claim, self.outcome);
        // If that is lost, his site frees him a little later by itself.
        self.hotline.spawn(async move { drop(hotline.ask(&site, release).await) });
    }
}

impl OwnTicket {
    /// With how to ring him. `None`: he is not to be had.
    pub(crate) async fn claim(
        &self,
        agent: &str,
        caller: &CallerDisplay,
    ) -> Option<(ClaimedAgent, OriginationOrder)> {
        let (hotline, directory) = (&self.hotline, self.hotline.directory());
        let site = directory.extensions.get(agent)?.site.clone();
        let ring_s = directory.queue(&self.queue)?.ring_s;
        let CallerDisplay { from, name: from_name, line, conversation } = caller.clone();
        let claim = Claim { agent: agent.to_owned(), queue: self.queue.clone(), conversation };
        let mut claimed = ClaimedAgent {
            hotline: hotline.clone(),
            site: site.clone(),
            claim: Some(claim.clone()),
            outcome: RingOutcome::Withdrawn,
        };
        let at = Some(site.clone()).filter(|site| *site != hotline.sites.own);
        let label =
            CallerLabel { from: line.as_ref().unwrap_or(&from).clone(), name: from_name.clone() };
        let request = match at {
            Some(_) => QueueRequest::ClaimWithLabel(claim.clone(), label),
            None => QueueRequest::Claim(claim.clone()),
        };
        // Until his site has said yes, it stays this ticket's turn.
        let Some(QueueReply::Claimed(is_claimed)) = hotline.ask(&site, request).await else {
            // Waited for, or it might arrive after the next claim and undo that.
            hotline.ask(&site, QueueRequest::Release(claim, RingOutcome::Withdrawn)).await;
            claimed.claim = None;
            let mut state = hotline.state();
            state.site.begin_offer(self.id, agent);
            state.site.fail_offer(now_ms(), self.id);
            return None;
        };
        if !is_claimed {
            claimed.claim = None;
            return None;
        }
        hotline.state().site.begin_offer(self.id, agent);
        let (number, ring_timeout) = (agent.to_owned(), Duration::from_secs(ring_s.into()));
        Some((
            claimed,
            OriginationOrder { number, at, from, from_name, line, conversation, ring_timeout },
        ))
    }

    /// The ticket is free for another agent.
    pub(crate) fn fail_offer(&self) {
        self.hotline.state().site.fail_offer(now_ms(), self.id);
    }
}
