//! What all parts of a pair share: the node, the partner as it is heard, and until when
//! devices are ours.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::watch;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Site;
use weir_core::config::Config;
use weir_core::sites::Sites;
use weir_model::cluster::decision::Member;
use weir_model::id::NodeId;
use weir_transport::Identity;

use crate::telephony::Telephony;

/// Whoever said nothing for so long may have been given up by the other node.
const LEASE_DURATION: Duration = Duration::from_millis(250);
/// A partner whose last beat is older is not there, as the telephones' network sees it.
const HEARTBEAT_MAX_AGE: Duration = Duration::from_secs(2);

/// Who beat last, and when.
pub(crate) type LastHeartbeat = Option<(NodeId, Instant)>;

/// What the pair needs of the node, and switches between its two nodes.
pub struct PairParts {
    pub config: Config,
    pub identity: Arc<Identity>,
    pub sites: Sites,
    pub site: Site<RocksDisk>,
    pub telephony: Option<Arc<Telephony>>,
}

/// The site's other node, as it is heard on the telephones' network.
#[derive(Clone)]
pub(crate) struct PairPartner {
    pub(crate) sites: Sites,
    /// Who beats there, and when it did last.
    pub(crate) heard: watch::Receiver<LastHeartbeat>,
}

impl PairPartner {
    /// Who beats, or, before anybody did, the first of the site's other nodes.
    pub(crate) fn member(&self) -> Option<Member> {
        let (heard, others) = (*self.heard.borrow(), self.sites.others_here());
        let known = others.iter().find(|one| heard.is_some_and(|(node, _)| node == one.id));
        known.or(others.first()).cloned()
    }

    pub(crate) fn is_alive(&self) -> bool {
        let heard = *self.heard.borrow();
        heard.is_some_and(|(_, at)| at.elapsed() < HEARTBEAT_MAX_AGE)
    }
}

/// Until when devices are surely ours.
pub(crate) struct Lease {
    pub(crate) began: Instant,
    pub(crate) until_ms: AtomicU64,
}

impl Lease {
    pub(crate) fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    pub(crate) fn renew(&self, speaks: bool) {
        let lease_ms = u64::try_from(LEASE_DURATION.as_millis()).unwrap_or(0);
        let until_ms = if speaks { self.now_ms() + lease_ms } else { 0 };
        self.until_ms.store(until_ms, Ordering::Relaxed);
    }

    pub(crate) fn holds(&self) -> bool {
        self.now_ms() < self.until_ms.load(Ordering::Relaxed)
    }
}
