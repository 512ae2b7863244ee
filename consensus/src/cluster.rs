//! The facade: a node's part in the cluster. Propose a decision from anywhere,
//! read what was agreed, serve the other nodes. It refuses to call a time-out
//! an error or a success: what is not known is [`ProposeError::Unknown`].

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, RaftError};
use tokio::sync::watch;
use tokio::time::{Instant, timeout, timeout_at};
use tokio_util::sync::CancellationToken;
use weir_model::cluster::SiteNodes;
use weir_model::cluster::decision::{Answer, Author, Decision, Proposal};
use weir_model::cluster::stamp::Stamp;
use weir_model::codec::{self, Stored};
use weir_model::format::{self, FIRST_LEVEL, NEWEST_LEVEL};
use weir_model::id::{NodeId, RequestKey, WallMs};
use weir_model::text;

use crate::clocks::Clocks;
use crate::crash;
use crate::disk::Disk;
use crate::heads::HeadQueue;
use crate::net::{MessageClass, Pipe, Proposed, Request, Response, SendError, Server, Transport};
use crate::profile::{LEADER_POLL_INTERVAL, SATELLITE_FORWARD_DELAY, Timing, transfer_time};
use crate::read_index::Reads;
use crate::status::{self, Part, Status};
use crate::store::{AppliedView, OutdatedBy, Raft};
use crate::types::{Command, Runtime};

/// How long shutting down may take.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// What a node answers whose part has ended, whatever it is asked.
const STOPPED: &str = "consensus has stopped here";

/// Whether a node that answered this to a call takes part in consensus. One that lost what
/// it had promised lives, telephones and pages, and never votes again.
pub fn takes_part(answer: &[u8]) -> bool {
    match codec::decode::<Response>(answer) {
        Ok(Response::Refused(why)) => why != STOPPED,
        Ok(_) => true,
        // It is still starting.
        Err(_) => false,
    }
}

/// Reads the wall clock.
pub type WallClock = Arc<dyn Fn() -> WallMs + Send + Sync>;

/// Why a proposal has no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// It may have been decided or may still be; ask again with the same key.
    #[error("{}", text!(
        "结果未知：请用同一请求号 {key} 重试",
        "the outcome is unknown: ask again with the same key {key}"
    ))]
    Unknown { key: RequestKey },
    /// It surely was not proposed.
    #[error("{}", text!(
        "没有可达的领导节点，未提交；本地呼叫、广播、预案不受影响",
        "no leader in reach, nothing proposed; calls, pages and plans go on"
    ))]
    NoLeader,
    #[error("{}", text!([("请求过大", "the request is too large"), ": {error}"], error = .0))]
    TooLarge(#[from] codec::DecodeError),
}

/// A decision somebody wants taken.
#[derive(Debug, Clone)]
pub struct ProposalRequest {
    /// The same key is never carried out twice.
    pub key: RequestKey,
    pub author: Author,
    pub decision: Decision,
}

/// What became of one try.
pub(crate) enum ProposalAttempt {
    Answered(Answer),
    /// Surely not proposed by this try.
    NotHere,
    /// Nor by this one: the leader hears us once we know who was removed.
    Behind,
    Unknown,
}

pub(crate) struct Inner<R: Runtime, D: Disk, T: Transport> {
    pub(crate) node: NodeId,
    pub(crate) raft: Raft<R, D>,
    pub(crate) server: Server<R, D>,
    pub(crate) transport: T,
    pub(crate) view: watch::Receiver<Arc<AppliedView>>,
    pub(crate) stamp: Mutex<Stamp>,
    /// What other nodes said of their journals while this one leads.
    pub(crate) heads: Mutex<HeadQueue>,
    pub(crate) wall: WallClock,
    pub(crate) clocks: Clocks,
    pub(crate) started: Instant,
    pub(crate) timing: Timing,
    pub(crate) site_nodes: SiteNodes,
    pub(crate) stop: CancellationToken,
    /// Why this node takes no part, if it does not.
    pub(crate) given_up: OnceLock<String>,
    pub(crate) outdated: OutdatedBy,
    pub(crate) reads: Reads,
    pub(crate) disk: D,
}

/// A node's part in the cluster: it proposes decisions, reads what was agreed and serves the other
/// nodes. Clones share the node.
pub struct Consensus<R: Runtime, D: Disk, T: Transport>(pub(crate) Arc<Inner<R, D, T>>);

impl<R: Runtime, D: Disk, T: Transport> Clone for Consensus<R, D, T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<R: Runtime, D: Disk, T: Transport> Consensus<R, D, T> {
    /// What was agreed, as far as this node has applied it.
    pub fn view(&self) -> watch::Receiver<Arc<AppliedView>> {
        self.0.view.clone()
    }

    pub fn status(&self) -> Status {
        let status = status::of(&self.0.raft.metrics().borrow_watched());
        // The view has no say here: whoever asks may hold it, and a second look would wait for
        // the writer that waits for the first.
        let outdated = self.outdated_by().map(format::upgrade_needed);
        let Some(why) = self.0.given_up.get().cloned().or(outdated) else { return status };
        Status { part: Part::Stopped, leader: None, stopped: Some(why), ..status }
    }

    /// The format level that the cluster went on in, if this program does not read it.
    pub fn outdated_by(&self) -> Option<u8> {
        self.0.outdated.level()
    }

    /// This node lost what it had promised: a vote or an entry of its own would break the
    /// promise. What was agreed stays readable. Call it before anybody is served.
    pub async fn give_up(&self, why: &str) {
        let _before = self.0.given_up.set(why.to_owned());
        self.shutdown().await;
    }

    /// Proposes a decision, here or at the leader, and waits for its answer.
    ///
    /// # Errors
    /// See [`ProposeError`]; a refusal is an answer, not an error.
    pub async fn propose(
        &self,
        wish: ProposalRequest,
        wait: Duration,
    ) -> Result<Answer, ProposeError> {
        let deadline = Instant::now() + wait;
        let key = wish.key;
        let since = self.0.view.borrow().applied;
        let mut proposal = Proposal {
            key,
            since,
            at: WallMs::default(),
            author: wish.author,
            decision: wish.decision,
        };
        let mut encoded = codec::encode(&proposal)?;
        let mut perhaps = false;
        let mut metrics = self.0.raft.metrics();
        let mut behind = false;
        loop {
            let tried = metrics.borrow_and_update().current_leader;
            if std::mem::take(&mut behind) {
                // This node may have heard meanwhile.
                proposal.since = self.0.view.borrow().applied;
                encoded = codec::encode(&proposal)?;
            }
            match self.attempt(&proposal, &encoded, deadline).await {
                ProposalAttempt::Answered(answer) => return Ok(answer),
                ProposalAttempt::Behind => behind = !perhaps,
                ProposalAttempt::NotHere => {}
                ProposalAttempt::Unknown => perhaps = true,
            }
            // Either somebody new leads, or it is time to look again anyway. Any
            // other change of the metrics may come from the very attempt.
            let late = Instant::now() + LEADER_POLL_INTERVAL >= deadline;
            let moved = metrics.wait_until(|now| now.current_leader != tried);
            let stopped = !late && matches!(timeout(LEADER_POLL_INTERVAL, moved).await, Ok(Err(_)));
            if late || stopped {
                return Err(match perhaps {
                    true => ProposeError::Unknown { key },
                    false => ProposeError::NoLeader,
                });
            }
        }
    }

    async fn attempt(
        &self,
        proposal: &Proposal,
        encoded: &[u8],
        deadline: Instant,
    ) -> ProposalAttempt {
        let leader = self.0.raft.metrics().borrow_watched().current_leader;
        let deadline = deadline + transfer_time(encoded.len());
        match leader {
            None => ProposalAttempt::NotHere,
            Some(leader) if leader == self.0.node => self.write(proposal.clone(), deadline).await,
            Some(leader) => self.forward(leader, encoded.to_vec(), deadline).await,
        }
    }

    /// As the leader: stamp, append, wait until it is applied.
    pub(crate) async fn write(&self, mut proposal: Proposal, deadline: Instant) -> ProposalAttempt {
        let agreed = self.0.view.borrow().state.now;
        let mono_ms = u64::try_from(self.0.started.elapsed().as_millis()).unwrap_or(u64::MAX);
        proposal.at = self.0.stamp.lock().unwrap_or_else(PoisonError::into_inner).next(
            (self.0.wall)(),
            mono_ms,
            agreed,
        );
        let Ok(bytes) = codec::encode(&proposal) else { return ProposalAttempt::NotHere };
        let attempt = self.0.timing.attempt() + transfer_time(bytes.len());
        let patience = deadline.min(Instant::now() + attempt);
        let written = timeout_at(patience, self.0.raft.client_write(Command(bytes.into()))).await;
        match written {
            Ok(Ok(written)) => {
                crash::at(crash::CrashPlace::EntryDecided);
                written.data.map_or(ProposalAttempt::Unknown, ProposalAttempt::Answered)
            }
            Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => {
                ProposalAttempt::NotHere
            }
            // Discarded entries may have been committed elsewhere: unknown too.
            Ok(Err(_)) | Err(_) => ProposalAttempt::Unknown,
        }
    }

    async fn forward(
        &self,
        leader: NodeId,
        proposal: Vec<u8>,
        deadline: Instant,
    ) -> ProposalAttempt {
        let slow =
            self.0.transport.is_satellite(leader) || self.0.transport.is_satellite(self.0.node);
        let extra = if slow { SATELLITE_FORWARD_DELAY } else { Duration::ZERO };
        let attempt = self.0.timing.attempt() + extra + transfer_time(proposal.len());
        let patience = deadline.saturating_duration_since(Instant::now()).min(attempt);
        let wait_ms = u32::try_from(patience.as_millis()).unwrap_or(u32::MAX);
        let Ok(body) = pack(&Request::Propose { proposal, wait_ms }) else {
            return ProposalAttempt::NotHere;
        };
        let called = tokio::select! {
            called = self.0.transport.call(leader, MessageClass::Control, body, patience) => called,
            // It fell, and another leads: no reason to wait for its answer.
            () = self.led_by_another_than(leader) => return ProposalAttempt::Unknown,
        };
        match called {
            Ok(bytes) => match codec::decode(&bytes) {
                Ok(Response::Propose(Proposed::Answered(answer))) => {
                    ProposalAttempt::Answered(answer)
                }
                Ok(Response::Propose(Proposed::Behind(_))) => ProposalAttempt::Behind,
                Ok(Response::Propose(Proposed::NotLeader(_)) | Response::Refused(_)) => {
                    ProposalAttempt::NotHere
                }
                _ => ProposalAttempt::Unknown,
            },
            Err(SendError::NotSent { .. }) => ProposalAttempt::NotHere,
            Err(SendError::Unknown { .. }) => ProposalAttempt::Unknown,
        }
    }

    async fn led_by_another_than(&self, leader: NodeId) {
        let mut metrics = self.0.raft.metrics();
        loop {
            let now = metrics.borrow_watched().current_leader;
            if now.is_some_and(|now| now != leader) {
                return;
            }
            if metrics.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    /// Another node's proposal, forwarded to us because it thinks we lead.
    /// It speaks for the node that sent it, whatever it says.
    async fn forwarded(&self, from: NodeId, encoded: Vec<u8>, wait: Duration) -> Proposed {
        let Ok(mut proposal) = codec::decode::<Proposal>(&encoded) else {
            return Proposed::NotLeader(None);
        };
        proposal.author.node = from;
        let leader = self.0.raft.metrics().borrow_watched().current_leader;
        if self.0.clocks.note(from, &proposal) || leader != Some(self.0.node) {
            return Proposed::NotLeader(leader);
        }
        // A site that was cut off first learns who is a member no more.
        let view = self.0.view.borrow().clone();
        let removed_at = view.state.removed_at;
        if proposal.since < removed_at {
            return Proposed::Behind(removed_at);
        }
        let may = view.state.may_propose(from, &proposal.decision, self.0.site_nodes);
        if let Err(refusal) = may {
            tracing::warn!(
                %from,
                person = ?proposal.author.person,
                "一个节点要作它无权作的决定，已拒绝；如非本人操作，请检查该节点 / a node wanted to decide \
                 what it may not, and was refused; if nobody did that there, look at the node"
            );
            return Proposed::Answered(Answer { index: view.applied, result: Err(refusal) });
        }
        match self.write(proposal, Instant::now() + wait).await {
            ProposalAttempt::Answered(answer) => Proposed::Answered(answer),
            ProposalAttempt::NotHere | ProposalAttempt::Behind => Proposed::NotLeader(None),
            ProposalAttempt::Unknown => Proposed::Unknown,
        }
    }

    /// openraft would write a line for every request that comes after its end.
    fn has_stopped(&self) -> bool {
        let running = self.0.raft.metrics().borrow_watched().running_state.is_ok();
        !running || self.0.given_up.get().is_some()
    }

    /// Answers another node's request.
    pub async fn serve_call(&self, from: NodeId, body: &[u8]) -> Bytes {
        if matches!(codec::decode(body), Ok(Request::Level)) {
            return pack(&Response::Level(NEWEST_LEVEL)).unwrap_or_default();
        }
        if self.has_stopped() {
            return pack(&Response::Refused(STOPPED.into())).unwrap_or_default();
        }
        self.0.server.call(from, body, |request| self.lead(from, request)).await
    }

    /// The newest format level that a member's program reads; `None`: the member does not
    /// answer. The first release does not understand the question.
    pub async fn newest_level_of(&self, member: NodeId, wait: Duration) -> Option<u8> {
        if member == self.0.node {
            return Some(NEWEST_LEVEL);
        }
        let question = pack(&Request::Level).ok()?;
        let called = self.0.transport.call(member, MessageClass::Control, question, wait).await;
        match codec::decode(&called.ok()?) {
            Ok(Response::Level(newest)) => Some(newest),
            _ => Some(FIRST_LEVEL),
        }
    }

    /// What only the leader answers.
    async fn lead(&self, from: NodeId, request: Request) -> Response {
        let wait = |ms| Duration::from_millis(u64::from(ms));
        match request {
            Request::Propose { proposal, wait_ms } => {
                Response::Propose(self.forwarded(from, proposal, wait(wait_ms)).await)
            }
            Request::Read { how, wait_ms } => {
                Response::ReadAt(self.read_at(how, wait(wait_ms)).await)
            }
            Request::Head(head) => Response::Head(self.take_head(from, head)),
            _ => Response::Refused("not routed here".into()),
        }
    }

    /// Serves a pipe that another node opened, until it closes it.
    pub async fn serve_pipe(&self, from: NodeId, first: &[u8], pipe: Pipe) {
        if !self.has_stopped() {
            self.0.server.pipe(from, first, pipe).await;
        }
    }

    /// Lets go of the log behind the newest snapshot, but for `keep` entries,
    /// and begins the next snapshot.
    pub async fn compact(&self, keep: u64) {
        let trigger = self.0.raft.trigger();
        let behind = self.status().snapshot.saturating_sub(keep);
        if behind > 0 {
            // Both only say that consensus has stopped.
            let _ = trigger.purge_log(behind).await;
        }
        let _ = trigger.snapshot().await;
    }

    /// Whether this node stands for election when nobody leads. It votes either way.
    pub fn seek_leadership(&self, seek: bool) {
        self.0.raft.runtime_config().elect(seek);
    }

    /// Hands leadership to another voter, if this node leads.
    pub async fn step_aside(&self) {
        let metrics = self.0.raft.metrics().borrow_watched().clone();
        if metrics.current_leader != Some(self.0.node) {
            return;
        }
        let voters = metrics.membership_config.membership().voter_ids().collect();
        if let Some(heir) = status::of(&metrics).successor(&voters) {
            let _ = self.0.raft.trigger().transfer_leader(heir).await;
            let mut leadership = self.0.raft.metrics();
            let me = Some(self.0.node);
            let gone = async {
                while leadership.borrow_watched().current_leader == me {
                    if leadership.changed().await.is_err() {
                        return;
                    }
                }
            };
            // An heir that lags takes longer than anybody wants to wait.
            let _ = timeout(self.0.timing.attempt(), gone).await;
        }
    }

    /// Stops taking part. What was acknowledged is on disk already.
    pub async fn shutdown(&self) {
        self.0.stop.cancel();
        if timeout(SHUTDOWN_TIMEOUT, self.0.raft.shutdown()).await.is_err() {
            tracing::warn!("consensus did not stop within {SHUTDOWN_TIMEOUT:?}");
        }
    }
}

fn pack<T: Stored>(message: &T) -> Result<Bytes, codec::DecodeError> {
    codec::encode(message).map(Bytes::from)
}

impl<R: Runtime, D: Disk, T: Transport> Consensus<R, D, T> {
    /// Tells another node what this one's clock shows; whether it was heard.
    pub async fn send_time(&self, to: NodeId, wait: Duration) -> bool {
        let proposal = Proposal {
            key: RequestKey([0; 16]),
            since: 0,
            at: (self.0.wall)(),
            author: Author { node: self.0.node, person: None },
            decision: Decision::Heads { heads: Vec::new() },
        };
        let body = codec::encode(&proposal)
            .and_then(|proposal| codec::encode(&Request::Propose { proposal, wait_ms: 0 }));
        let Ok(body) = body else { return false };
        let answer = self.0.transport.call(to, MessageClass::Control, body.into(), wait).await;
        // One that is still starting answers otherwise.
        matches!(answer.map(|answer| codec::decode(&answer)), Ok(Ok(Response::Propose(_))))
    }

    /// By how many milliseconds the clock of each node that told its time is ahead of this
    /// node's.
    pub fn clocks_ahead_ms(&self) -> BTreeMap<NodeId, i64> {
        self.0.clocks.ahead_ms((self.0.wall)())
    }
}
