//! What runs out or goes missing at this node, for `/metrics`. Files and certificates are read off
//! the async threads.

use std::sync::Arc;

use tokio::task::spawn_blocking;
use weir_admin::certificate::expiry;
use weir_core::clock_and_random;
use weir_ops::ConditionReading;

use super::doctor;
use crate::node::Node;

pub(crate) async fn reading(node: &Arc<Node>) -> ConditionReading {
    let of = node.clone();
    let certificates = spawn_blocking(move || certificates(&of));
    let (disk, certificates) = tokio::join!(doctor::disk(node), certificates);
    ConditionReading {
        disk: disk.map(|disk| (disk.free_bytes, disk.bytes)),
        certificates: certificates.unwrap_or_default(),
        unregistered: unregistered(node),
        backup: node.backup.backup.status().condition(clock_and_random::wall()),
        clock_s: clock_and_random::wall().0 / 1_000,
    }
}

/// The one that other nodes see, and the one that browsers see.
fn certificates(node: &Node) -> Vec<(&'static str, u64)> {
    let now = clock_and_random::wall();
    let cluster = expiry::last_good(now, |at| node.identity.is_valid_at(at));
    let https = node.config.https.and_then(|_| expiry::https(&node.config, now));
    let https = https.map(|ends| ("https", ends));
    [("cluster", cluster)].into_iter().chain(https).collect()
}

/// Nothing where another node serves the site's devices.
fn unregistered(node: &Node) -> Vec<(&'static str, u64)> {
    let view = node.consensus.view().borrow().clone();
    let server = node.core.duty.of(&node.config.site, &view.state.members);
    if server != Some(node.membership.node()) || node.exchange.telephony.is_none() {
        return Vec::new();
    }
    let devices = doctor::devices(node, &view.state, true);
    let away = devices.iter().filter(|one| one.has_password && one.registered == Some(false));
    let (speakers, phones): (Vec<_>, Vec<_>) = away.partition(|one| one.is_loudspeaker);
    vec![("loudspeaker", speakers.len() as u64), ("telephone", phones.len() as u64)]
}
