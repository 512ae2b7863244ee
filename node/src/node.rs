//! What the API knows of a running node. Parts below the API take what they need of it from
//! `wiring.rs`.

use std::sync::{Arc, OnceLock};

use weir_consensus::disk::RocksDisk;
use weir_consensus::live::LiveValues;
use weir_consensus::net::QuicTransport;
use weir_consensus::site::{ActiveNodes, IntentGate, Outbox, Site};
use weir_model::cluster::decision::Member;
use weir_model::directory::Directory;
use weir_transport::{Ca, Identity, Link, ShaperControl};

use crate::broadcast::Broadcasts;
use crate::config::Config;
pub(crate) use crate::consensus::{Consensus, Runtime};
use crate::copies::Copies;
use crate::duty::RollCallCounters;
use crate::effects::conferences::NodeConferences;
use crate::effects::sms::Gateway;
use crate::failover::Pairing;
use crate::folder::SavedMembership;
use crate::messages::Messages;
use crate::password::Passwords;
use crate::recordings::Recordings;
use crate::records::Records;
use crate::runtime_state::{ProposalCounters, RuntimeState};
use crate::search::JournalSearch;
use crate::sounds::Sounds;
use crate::telephony::Telephony;
use crate::telephony::sites::Sites;
use crate::telephony::video::NodeVideo;
use crate::water::Water;

/// [`NodeParts`] behind a proof that they may be shared between threads. Without it the compiler
/// proves that anew, through every type of the program, for each handler and each future.
pub(crate) struct Node(NodeParts);

#[expect(unsafe_code, reason = "`Node::new` is the only way to a node, and needs `Send` of it")]
// SAFETY: see the reason.
unsafe impl Send for Node {}
#[expect(unsafe_code, reason = "`Node::new` is the only way to a node, and needs `Sync` of it")]
// SAFETY: see the reason.
unsafe impl Sync for Node {}

impl Node {
    pub(crate) fn new(parts: NodeParts) -> Arc<Self> {
        fn proven<T: Send + Sync>(parts: T) -> T {
            parts
        }
        Arc::new(Self(proven(parts)))
    }
}

impl std::ops::Deref for Node {
    type Target = NodeParts;

    fn deref(&self) -> &NodeParts {
        &self.0
    }
}

/// What the parts of a running node share.
pub(crate) struct NodeParts {
    pub(crate) config: Config,
    pub(crate) belonging: SavedMembership,
    pub(crate) identity: Arc<Identity>,
    /// Only where new members can be admitted: on voters.
    pub(crate) ca: Arc<OnceLock<Ca>>,
    pub(crate) link: Link,
    pub(crate) consensus: Consensus,
    pub(crate) site: Site<RocksDisk>,
    pub(crate) gate: IntentGate<RocksDisk, QuicTransport>,
    pub(crate) outbox: Arc<Outbox<RocksDisk, QuicTransport>>,
    pub(crate) sounds: Arc<Sounds>,
    /// Where the node's file has `[sip]`.
    pub(crate) telephony: Option<Arc<Telephony>>,
    pub(crate) faxes: crate::fax::Faxes,
    pub(crate) rooms: NodeConferences,
    pub(crate) sites: Sites,
    /// Who serves each site.
    pub(crate) duty: ActiveNodes,
    /// Where the node's file has `[pair]`, soon after the start.
    pub(crate) pair: Arc<OnceLock<Pairing>>,
    pub(crate) pictures: NodeVideo,
    /// Where the node's file has `[sms]`.
    pub(crate) sms: Option<Gateway>,
    pub(crate) shaper: Option<ShaperControl>,
    pub(crate) counters: ProposalCounters,
    pub(crate) passwords: Passwords,
    pub(crate) records: Records,
    pub(crate) messages: Messages,
    pub(crate) live: LiveValues,
    pub(crate) recordings: Arc<Recordings>,
    pub(crate) broadcasts: Broadcasts,
    pub(crate) roll_calls: Arc<RollCallCounters>,
    pub(crate) search: JournalSearch,
    pub(crate) water: Arc<Water>,
    pub(crate) copies: Arc<Copies>,
    pub(crate) extras: RuntimeState,
}

impl NodeParts {
    /// As it is agreed on at this moment.
    pub(crate) fn directory(&self) -> Arc<Directory> {
        self.consensus.view().borrow().state.directory.clone()
    }

    /// The site's other node.
    pub(crate) fn partner(&self) -> Option<Member> {
        match self.pair.get() {
            Some(pair) => pair.partner(),
            None => self.sites.others_here().into_iter().next(),
        }
    }
}
