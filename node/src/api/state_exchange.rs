//! What this feature's handlers are given: the core, and its own services.

use std::sync::{Arc, OnceLock};

use axum::extract::State;
use weir_model::cluster::decision::Member;

use crate::broadcast::Broadcasts;
use crate::effects::conferences::NodeConferences;
use crate::failover::Pairing;
use crate::state::Core;
use crate::telephony::Telephony;

pub(crate) type Shared = State<Arc<ExchangeApi>>;

pub(crate) struct ExchangeApi {
    pub(crate) core: Arc<Core>,
    /// Set where the node's file has `[sip]`.
    pub(crate) telephony: Option<Arc<Telephony>>,
    pub(crate) rooms: NodeConferences,
    pub(crate) broadcasts: Broadcasts,
    /// Set soon after the start, where the node's file has `[pair]`.
    pub(crate) pair: Arc<OnceLock<Pairing>>,
}

crate::extends!(ExchangeApi, core: Core);

impl ExchangeApi {
    /// The site's other node.
    pub(crate) fn partner(&self) -> Option<Member> {
        match self.pair.get() {
            Some(pair) => pair.partner(),
            None => self.sites.others_here().into_iter().next(),
        }
    }
}
