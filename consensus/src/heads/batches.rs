//! How far the journals of all members have come is agreed on in batches: each node tells the
//! leader, and the leader proposes what came together. It refuses to propose more than a
//! satellite link carries beside everything else, and to take a head from anybody but the node
//! that writes the journal.

use std::sync::{MutexGuard, PoisonError, Weak};
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use weir_model::cluster::decision::{Author, Decision, Proposal};
use weir_model::codec;
use weir_model::format::FIRST_LEVEL;
use weir_model::id::{Hash, NodeId, RequestKey, WallMs};
use weir_model::journal::Head;

use super::queue::HeadQueue;
use super::report::{HeadReports, Leadership};
use crate::cluster::{Consensus, Inner, ProposalRequest};
use crate::disk::Disk;
use crate::net::{MessageClass, Request, Response, Transport};
use crate::types::Runtime;

/// How often the leader looks whether heads wait.
const QUEUE_INTERVAL: Duration = Duration::from_millis(500);
/// How long the leader may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the leader waits for its own batch; one that takes longer is proposed again.
const BATCH_TIMEOUT: Duration = Duration::from_secs(5);

/// Proposes what waits, whenever this node leads, until stopped.
pub(crate) async fn propose_batches<R: Runtime, D: Disk, T: Transport>(
    inner: Weak<Inner<R, D, T>>,
    stop: CancellationToken,
) {
    loop {
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            () = sleep(QUEUE_INTERVAL) => {}
        }
        let Some(consensus) = inner.upgrade().map(Consensus) else { return };
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            () = consensus.propose_batch() => {}
        }
    }
}

impl<R: Runtime, D: Disk, T: Transport> Consensus<R, D, T> {
    fn leadership(&self) -> Option<Leadership> {
        let metrics = self.0.raft.metrics();
        let metrics = metrics.borrow_watched();
        let term = metrics.current_term;
        metrics.current_leader.map(|leader| Leadership { leader, term })
    }

    fn leads(&self) -> bool {
        self.leadership().is_some_and(|now| now.leader == self.0.node)
    }

    fn queue(&self) -> MutexGuard<'_, HeadQueue> {
        self.0.heads.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Tells the leader how far this node's journal has come, unless it knows. To be called again
    /// and again, with the same `reports`: until the head is agreed on it may have been in vain.
    pub async fn report_head(&self, head: Head, reports: &mut HeadReports) {
        let agreed = self.0.view.borrow().clone();
        let known = agreed.state.heads.get(&self.0.node);
        if agreed.state.cluster.is_none() || known == Some(&head) {
            return;
        }
        if agreed.state.level() == FIRST_LEVEL {
            return self.propose_head(head).await;
        }
        let Some(leadership) = self.leadership() else { return };
        if reports.is_due(self.0.started.elapsed(), &head, known, leadership)
            && self.is_taken(leadership.leader, head).await
        {
            reports.taken();
        }
    }

    /// Where a member may run the first release, whose leader takes no head but in a decision.
    async fn propose_head(&self, head: Head) {
        // The same head always has the same key: sent twice, it counts once.
        let mut key = [0; 16];
        key.copy_from_slice(&head.hash.0[..16]);
        let wish = ProposalRequest {
            key: RequestKey(key),
            author: Author { node: self.0.node, person: None },
            decision: Decision::Heads { heads: vec![head] },
        };
        if let Err(error) = self.propose(wish, ANSWER_TIMEOUT).await {
            tracing::debug!(%error, "a head was not agreed on yet");
        }
    }

    /// Whether the leader will see to it.
    async fn is_taken(&self, leader: NodeId, head: Head) -> bool {
        if leader == self.0.node {
            return self.take_head(self.0.node, head);
        }
        let Ok(body) = codec::encode(&Request::Head(head)) else { return false };
        let (control, body) = (MessageClass::Control, body.into());
        let answer = self.0.transport.call(leader, control, body, ANSWER_TIMEOUT).await;
        matches!(answer.map(|answer| codec::decode(&answer)), Ok(Ok(Response::Head(true))))
    }

    /// Puts a node's head into the queue, if this node leads.
    pub(crate) fn take_head(&self, from: NodeId, head: Head) -> bool {
        let view = self.0.view.borrow().clone();
        let is_member = view.state.members.contains_key(&from);
        let taken = self.leads() && is_member && head.id.node == from;
        if taken {
            self.queue().put(head);
        }
        taken
    }

    async fn propose_batch(&self) {
        if !self.leads() {
            self.queue().clear();
            return;
        }
        let view = self.0.view.borrow().clone();
        let heads = self.queue().next_batch(self.0.started.elapsed(), &view.state);
        if heads.is_empty() {
            return;
        }
        // The same batch always has the same key: proposed twice, it counts once.
        let hashes: Vec<&[u8]> = heads.iter().map(|head| &head.hash.0[..]).collect();
        let mut key = [0; 16];
        key.copy_from_slice(&Hash::of(&hashes).0[..16]);
        let proposal = Proposal {
            key: RequestKey(key),
            since: view.applied,
            at: WallMs::default(),
            author: Author { node: self.0.node, person: None },
            decision: Decision::Heads { heads },
        };
        // What is not agreed on stays in the queue.
        let _again_later = self.write(proposal, Instant::now() + BATCH_TIMEOUT).await;
    }
}
