//! Calls back: once two telephones are free, whoever wanted that is rung, and connected with the
//! other one when he answers. It refuses to ring for a call that its telephone may not make.

use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_util::sync::CancellationToken;
use weir_media_rules::call::GroupKind;
use weir_media_rules::call_back::CallBacks;
use weir_media_rules::queue::RingOutcome;
use weir_model::both;

use super::connecting::{Transfer, TransferAttempt};
use super::origination::{MAX_FORWARDS, Origination};
use crate::call::order::OriginationOrder;
use crate::call::parted::{PartedLeg, RecordedBy};
use crate::call::parts::{CallParts, ms};
use crate::call::routing::{CallerAuthentication, Origin, RoutingDecision};
use crate::leg::random_call_id;
use crate::refusal::Declined;

/// How long whoever wanted it is rung.
const RING_TIMEOUT: Duration = Duration::from_secs(30);
const ONLY_TELEPHONES: &str = both!(
    "只能等待本站话机空闲，请稍后重拨该号码",
    "only telephones of this site can be waited for; dial that number again later"
);
/// For a call back to be written down as made.
const PERMIT_TIMEOUT: Duration = Duration::from_secs(10);
const IDLE_INTERVAL: Duration = Duration::from_secs(3_600);

/// An agent has answered for a call back. Dropped, he is hung up and nobody is dialled.
#[derive(Debug)]
pub struct DialPermit(oneshot::Sender<()>);

impl DialPermit {
    pub fn dial(self) {
        // The node stops.
        let _ = self.0.send(());
    }
}

type AgentReply = oneshot::Sender<Result<Result<DialPermit, RingOutcome>, Declined>>;

/// What a telephone wants of this.
#[derive(Debug)]
pub(in crate::call) enum CallBackOrder {
    /// Whom it has called last and did not reach; the answer is that number.
    Wait {
        from: String,
        reply: oneshot::Sender<Result<String, Declined>>,
    },
    Forget {
        from: String,
    },
    /// An agent is rung for this queue, and then the caller whom he is shown.
    Serve(Box<OriginationOrder>, String, AgentReply),
}

/// Waits and calls until `stop`.
pub(in crate::call) async fn follow(
    parts: CallParts,
    mut orders: mpsc::Receiver<CallBackOrder>,
    stop: CancellationToken,
) {
    let (began, mut call_backs) = (Instant::now(), CallBacks::default());
    let mut changes = parts.registry.changes();
    loop {
        let now_ms = ms(began.elapsed());
        call_backs.forget_connected(|a, b| parts.registry.is_connected(a, b));
        for (from, to) in call_backs.take_due(now_ms, |number| parts.registry.is_busy(number)) {
            let (parts, stop) = (parts.clone(), stop.clone());
            let tasks = parts.tasks.clone();
            tasks.spawn(async move { connect(parts, from, to, stop).await });
        }
        let next = call_backs.next_ms().map(|next_ms| began + Duration::from_millis(next_ms));
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            order = orders.recv() => match order {
                Some(CallBackOrder::Wait { from, reply }) => {
                    // Whoever asked and is gone hears nothing.
                    let _ = reply.send(wait_for(&parts, &mut call_backs, now_ms, &from));
                }
                Some(CallBackOrder::Forget { from }) => _ = call_backs.remove(&from),
                Some(CallBackOrder::Serve(agent, queue, reply)) => {
                    parts.tasks.spawn(serve(parts.clone(), *agent, queue, reply, stop.clone()));
                }
                None => return,
            },
            Ok(()) = changes.changed() => {}
            () = sleep_until(next.unwrap_or_else(|| Instant::now() + IDLE_INTERVAL)) => {}
        }
    }
}

fn declined(code: u16, reason: &str) -> Declined {
    Declined { code, reason: reason.into() }
}

fn wait_for(
    parts: &CallParts,
    call_backs: &mut CallBacks,
    now_ms: u64,
    from: &str,
) -> Result<String, Declined> {
    let (failed, to) = parts.registry.last_unreached(from).ok_or_else(|| {
        declined(
            404,
            both!(
                "本机没有未接通的呼叫，请先拨号",
                "no call of yours has failed; dial the number first"
            ),
        )
    })?;
    let (attempt, kind) = lead(parts, from, &to)?;
    if kind != GroupKind::Person {
        return Err(declined(403, ONLY_TELEPHONES));
    }
    let has_talked = parts.registry.last_talked(&to).is_some_and(|(at, _)| at > failed);
    match call_backs.add(now_ms, from, &to, has_talked) {
        true => Ok(attempt.to),
        false => Err(declined(
            503,
            both!("等待回叫的人过多，请稍后再试", "too many wait already; try again later"),
        )),
    }
}

/// Where the number leads, by the rights of whoever calls it.
fn lead(parts: &CallParts, from: &str, to: &str) -> Result<(TransferAttempt, GroupKind), Declined> {
    let proof = CallerAuthentication::Password;
    match (parts.router)(Origin::Here { number: from, proof, caller_id: None }, to)? {
        RoutingDecision::Call { route, outside_max, .. } => {
            let kind = route.groups.first().map(|group| group.kind).unwrap_or_default();
            let (to, charged_to) = (to.to_owned(), from.to_owned());
            Ok((TransferAttempt { to, route, outside_max, charged_to, party: None }, kind))
        }
        _ => Err(declined(403, ONLY_TELEPHONES)),
    }
}

async fn connect(parts: CallParts, from: String, to: String, stop: CancellationToken) {
    let attempt = match lead(&parts, &from, &to) {
        Ok((attempt, _)) => attempt,
        Err(Declined { reason, .. }) => {
            return tracing::info!(from, to, reason, "a call back is not made");
        }
    };
    let order = OriginationOrder {
        number: from.clone(),
        at: None,
        from: to.clone(),
        from_name: format!("回叫 {}", (parts.names)(&to)).trim_end().to_owned(),
        line: None,
        conversation: random_call_id().into(),
        ring_timeout: RING_TIMEOUT,
    };
    let rung = stop.run_until_cancelled(ring(&parts, order)).await.map(Result::ok);
    match rung.flatten() {
        Some(party) => {
            let transfer = Transfer { parts, stop, max_forwards: MAX_FORWARDS, emergency: false };
            transfer.carry_out(party, None, attempt).await;
        }
        None => tracing::info!(from, to, "who wanted to be called back did not answer"),
    }
}

async fn ring(parts: &CallParts, order: OriginationOrder) -> Result<PartedLeg, RingOutcome> {
    Origination::start(parts, order).await?.wait(parts).await
}

/// The caller is dialled by the agent's rights.
async fn serve(
    parts: CallParts,
    agent: OriginationOrder,
    queue: String,
    reply: AgentReply,
    stop: CancellationToken,
) {
    let attempt = match lead(&parts, &agent.number, &agent.from) {
        Ok((attempt, _)) => attempt,
        Err(declined) => return drop(reply.send(Err(declined))),
    };
    let Some(rung) = stop.run_until_cancelled(ring(&parts, agent)).await else { return };
    let (go, may_go) = oneshot::channel();
    // Whoever asked and is gone lets nobody be dialled.
    let _ = reply.send(Ok(rung.as_ref().map(|_| DialPermit(go)).map_err(|outcome| *outcome)));
    if let Ok(mut party) = rung
        && timeout(PERMIT_TIMEOUT, may_go).await == Ok(Ok(()))
    {
        let agent_at = party.who.at.clone();
        party.who.recorded = RecordedBy::of_queue(parts.recorder.as_ref(), queue, agent_at);
        let transfer = Transfer { parts, stop, max_forwards: MAX_FORWARDS, emergency: false };
        transfer.carry_out(party, None, attempt).await;
    }
}
