//! Tells the cluster when this node has other addresses, and reads the key that signs certificates.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::Result;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_consensus::ProposalRequest;
use weir_core::clock_and_random;
use weir_core::consensus::Consensus;
use weir_core::wakeup::Wakeup;
use weir_model::cluster::decision::{Author, Decision};
use weir_model::id::NodeId;

/// How soon the addresses are compared after a start or a change of the members.
const ADDRESS_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// After they were told, or could not be: what was agreed on may be slow to arrive here.
const ADDRESS_RETRY_DELAY: Duration = Duration::from_secs(60);
/// How long telling them may take.
const ADDRESS_PROPOSAL_TIMEOUT: Duration = Duration::from_secs(20);

/// Who was given other addresses finds the others, and they go on dialling the old ones
/// until they are told.
pub async fn announce_addresses(
    consensus: Consensus,
    me: NodeId,
    now: Vec<SocketAddr>,
    stop: CancellationToken,
) {
    let mut wakeup = Wakeup::new(ADDRESS_CHECK_INTERVAL).on(consensus.view());
    while stop.run_until_cancelled(wakeup.wait()).await.is_some() {
        let agreed = consensus.view().borrow().state.members.clone();
        // Who was removed has nothing to tell.
        let has_moved = agreed.get(&me).is_some_and(|member| differ(&member.addresses, &now));
        if !has_moved {
            continue;
        }
        match stop.run_until_cancelled(tell(&consensus, me, &now)).await {
            Some(Ok(())) => tracing::info!(?now, "the others know the new address / 已告知新地址"),
            Some(Err(error)) => tracing::warn!(
                ?now, %error,
                "其他节点还不知道本节点的新地址，稍后重试 / the others do not know this node's new address \
                 yet; trying again"
            ),
            None => return,
        }
        stop.run_until_cancelled(sleep(ADDRESS_RETRY_DELAY)).await;
        wakeup.again();
    }
}

async fn tell(consensus: &Consensus, me: NodeId, addresses: &[SocketAddr]) -> Result<()> {
    let wish = ProposalRequest {
        key: clock_and_random::request_key()?,
        author: Author { node: me, person: None },
        decision: Decision::MoveMember { node: me, addresses: addresses.to_vec() },
    };
    consensus.propose(wish, ADDRESS_PROPOSAL_TIMEOUT).await?.result?;
    Ok(())
}

/// The number of an interface is kept nowhere: it says nothing to others.
fn differ(agreed: &[SocketAddr], now: &[SocketAddr]) -> bool {
    let place = |address: &SocketAddr| (address.ip(), address.port());
    agreed.iter().map(place).ne(now.iter().map(place))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_stays_where_he_joined_has_nothing_to_tell() {
        let at = |all: [&str; 2]| all.map(|one| one.parse::<SocketAddr>().unwrap());
        let joined = at(["10.3.0.2:7100", "[fe80::7]:7100"]);
        assert!(!differ(&joined, &at(["10.3.0.2:7100", "[fe80::7%2]:7100"])));
        assert!(differ(&joined, &at(["10.3.0.9:7100", "[fe80::7]:7100"])));
        assert!(differ(&joined, &joined[..1]));
    }
}
