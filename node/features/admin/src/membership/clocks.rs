//! Tells every node that this one is connected to what its clock shows, so that `weir doctor`
//! names a clock that is wrong before an order is refused because of it.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random;
use weir_core::consensus::Consensus;
use weir_core::sites::Sites;
use weir_model::id::NodeId;
use weir_ops::doctor::{CLOCK_DIFFERENCE_MAX_MS, Clock};

/// How often it is checked who is connected.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// How often the same node is told the time.
const TELL_INTERVAL: Duration = Duration::from_secs(60);
/// The same over a satellite, where each costs some 300 bytes.
const SATELLITE_TELL_INTERVAL: Duration = Duration::from_secs(3600);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// A clock that was changed by more is told at once.
const CLOCK_STEP_MS: u64 = 2_000;

/// When a node is told next, and its boot number at that time.
type Due = BTreeMap<NodeId, (Option<u64>, Instant)>;

/// Until the node stops.
pub async fn send_times(consensus: Consensus, sites: Sites, stop: CancellationToken) {
    let (mut due, mut said) = (Due::new(), Vec::new());
    let mut before = (clock_and_random::wall(), Instant::now());
    // A step of the wall clock shows only between two samples.
    while stop.run_until_cancelled(sleep(CHECK_INTERVAL)).await.is_some() {
        let now = (clock_and_random::wall(), Instant::now());
        let passed = u64::try_from((now.1 - before.1).as_millis()).unwrap_or(u64::MAX);
        if now.0.0.abs_diff(before.0.plus_ms(passed).0) > CLOCK_STEP_MS {
            due.clear();
        }
        before = now;
        if stop.run_until_cancelled(send_time_to_all(&consensus, &sites, &mut due)).await.is_none()
        {
            return;
        }
        let wrong: Vec<String> = compared(&consensus)
            .into_iter()
            .filter(|one| one.ahead_ms.unsigned_abs() >= CLOCK_DIFFERENCE_MAX_MS)
            .map(|one| one.node)
            .collect();
        if wrong != said && !wrong.is_empty() {
            tracing::warn!(
                nodes = wrong.join(", "),
                "时钟与本节点不一致，见 weir doctor / their clocks differ from this node's; see weir doctor"
            );
        }
        said = wrong;
    }
}

async fn send_time_to_all(consensus: &Consensus, sites: &Sites, due: &mut Due) {
    for peer in sites.link.peers().into_iter().filter(|peer| peer.connected) {
        let known = due.get(&peer.node).filter(|(boot, _)| *boot == peer.boot);
        if known.is_some_and(|(_, at)| Instant::now() < *at) {
            continue;
        }
        let heard = consensus.send_time(peer.node, ANSWER_TIMEOUT).await;
        let next = match (sites.dish(peer.node).is_some(), heard) {
            (true, true) => SATELLITE_TELL_INTERVAL,
            (true, false) | (false, true) => TELL_INTERVAL,
            // It is still starting.
            (false, false) => CHECK_INTERVAL,
        };
        due.insert(peer.node, (peer.boot, Instant::now() + next));
    }
}

/// The clocks of other members beside this node's, as far as they told it.
pub fn compared(consensus: &Consensus) -> Vec<Clock> {
    let members = consensus.view().borrow().state.members.clone();
    let ahead = consensus.clocks_ahead_ms().into_iter();
    ahead
        .filter_map(|(id, ahead_ms)| {
            Some(Clock { node: members.get(&id)?.name.to_string(), ahead_ms })
        })
        .collect()
}
