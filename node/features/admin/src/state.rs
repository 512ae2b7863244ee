//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use tokio::sync::Semaphore;
use weir_core::state::Core;
use weir_exchange::state::ExchangeApi;
use weir_transport::ShaperControl;

use crate::api_tokens::TokenService;
use crate::rehearsal::Rehearsals;

/// Clients that may follow at a time. Each holds at most half a MiB.
pub const FOLLOWERS_MAX: usize = 64;

pub(crate) type Shared = State<Arc<AdminApi>>;

pub struct AdminApi {
    pub core: Arc<Core>,
    pub exchange: Arc<ExchangeApi>,
    pub rehearsals: Arc<Rehearsals>,
    pub shaper: Option<ShaperControl>,
    /// Places for clients that follow what is decided.
    pub followers: Arc<Semaphore>,
    pub tokens: TokenService,
}

weir_core::extends!(AdminApi, core: Core);

impl AdminApi {
    pub fn new(
        core: &Arc<Core>,
        exchange: &Arc<ExchangeApi>,
        shaper: Option<ShaperControl>,
    ) -> Self {
        let Core { config, link, site, sites, .. } = &**core;
        let rehearsals =
            Rehearsals::new(config.name.clone(), link.clone(), site.clone(), sites.tasks.clone());
        Self {
            core: core.clone(),
            exchange: exchange.clone(),
            rehearsals: Arc::new(rehearsals),
            shaper,
            followers: Arc::new(Semaphore::new(FOLLOWERS_MAX)),
            tokens: TokenService::default(),
        }
    }
}
