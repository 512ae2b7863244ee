//! How a node without any connection finds the others. They may have a wrong or an old address of
//! it, so it must connect to them; then it announces its new address
//! ([`super::address_updates`]). Over a satellite it tries one node at a time.

use std::time::Duration;

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_core::sites::Sites;
use weir_model::id::NodeId;
use weir_transport::Class;

const RETRY_INTERVAL: Duration = Duration::from_secs(3);
/// An attempt over a satellite that nobody answers costs some 5 kB.
const SATELLITE_RETRY_INTERVAL: Duration = Duration::from_secs(15);

/// Until the node stops.
pub async fn seek(sites: Sites, is_satellite: bool, stop: CancellationToken) {
    let apart = if is_satellite { SATELLITE_RETRY_INTERVAL } else { RETRY_INTERVAL };
    let mut turn = 0_usize;
    // The silence of peers can only be sampled.
    while stop.run_until_cancelled(sleep(apart)).await.is_some() {
        let known: Vec<NodeId> = sites.link.peers().iter().map(|peer| peer.node).collect();
        if known.iter().any(|peer| sites.hears(*peer)) {
            continue;
        }
        turn = turn.wrapping_add(1);
        let one = known.get(turn % known.len().max(1)).copied();
        let tried = if is_satellite { Vec::from_iter(one) } else { known };
        for peer in tried {
            sites.link.prepare(peer, Class::Control);
        }
    }
}
