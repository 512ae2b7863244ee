//! What this feature's handlers are given: the core, and its own services.

use std::sync::{Arc, OnceLock};

use axum::extract::State;
use weir_core::state::Core;
use weir_model::cluster::decision::Member;

use crate::broadcast::Broadcasts;
use crate::conferences::NodeConferences;
use crate::failover::Pairing;
use crate::telephony::Telephony;

pub(crate) type Shared = State<Arc<ExchangeApi>>;

pub struct ExchangeApi {
    pub core: Arc<Core>,
    /// Set where the node's file has `[sip]`.
    pub telephony: Option<Arc<Telephony>>,
    pub rooms: NodeConferences,
    pub broadcasts: Broadcasts,
    /// Set soon after the start, where the node's file has `[pair]`.
    pub pair: Arc<OnceLock<Pairing>>,
}

weir_core::extends!(ExchangeApi, core: Core);

impl ExchangeApi {
    /// The site's other node.
    pub fn partner(&self) -> Option<Member> {
        match self.pair.get() {
            Some(pair) => pair.partner(),
            None => self.sites.others_here().into_iter().next(),
        }
    }
}
