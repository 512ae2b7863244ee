//! Live values over this node's links. They travel only once the cluster's upgrade is finished, and
//! only the node that serves a site speaks for it.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use weir_consensus::live::{LiveNetwork, LiveValues};
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{NodeId, SiteId};
use weir_transport::{Class, Urgency};

use crate::sites::Sites;

impl LiveNetwork for Sites {
    fn node_of(&self, site: &SiteId) -> Option<NodeId> {
        let is_upgraded = self.agreed.borrow().state.level() >= SEALED_LEVEL;
        self.peer_of(site).filter(|peer| is_upgraded && self.is_reachable(*peer))
    }

    fn dish(&self, node: NodeId) -> Option<SiteId> {
        Sites::dish(self, node)
    }

    fn call(&self, to: NodeId, body: Bytes, timeout: Duration) -> BoxFuture<'_, Option<Bytes>> {
        let asked = self.link.call(to, Class::Control, Urgency::Bulk, body, timeout);
        Box::pin(async { asked.await.ok() })
    }
}

pub fn start(sites: &Sites) -> LiveValues {
    let live = LiveValues::new(sites.own.clone(), Arc::new(sites.clone()), sites.stop.clone());
    sites.tasks.spawn(live.clone().run());
    live
}

/// Empty: the watcher asks again later.
pub(crate) async fn answer(live: &LiveValues, sites: &Sites, from: NodeId, body: &[u8]) -> Bytes {
    match sites.has_devices() && sites.site_of(from).is_some() {
        true => live.answer(from, body).await,
        false => Bytes::new(),
    }
}
