//! What all parts of a link share: its endpoints, its peers and the tokens that end its tasks.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, PoisonError, RwLock};

use quinn::Endpoint;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_model::id::NodeId;

use super::handler::Handler;
use super::paths;
use super::peer::Peer;
use crate::class::Class;
use crate::config::{LinkConfig, Satellite};
use crate::error::BindError;
use crate::identity::tls;
use crate::refusal::Admit;
use crate::satellite::Uplinks;

pub(crate) struct Inner {
    pub(crate) config: LinkConfig,
    /// By class; empty once closed, because an endpoint lives as long as a handle
    /// on it.
    pub(crate) endpoints: RwLock<Vec<Endpoint>>,
    pub(crate) admit: Arc<dyn Admit>,
    pub(crate) handler: Arc<dyn Handler>,
    pub(crate) peers: RwLock<HashMap<NodeId, Arc<Peer>>>,
    /// Another one each time the node starts.
    pub(crate) boot: u64,
    pub(crate) joins: Arc<Semaphore>,
    pub(crate) uplinks: Arc<Uplinks>,
    pub(crate) server_tls: Arc<quinn::crypto::rustls::QuicServerConfig>,
    /// Everything this link runs, quinn's own tasks included.
    pub(crate) tasks: TaskTracker,
    /// Where they run, for callers from elsewhere.
    pub(crate) runtime: Handle,
    /// Calls being answered; closing waits for these.
    pub(crate) answers: TaskTracker,
    /// No new calls or streams are taken.
    pub(crate) draining: CancellationToken,
    pub(crate) stop: CancellationToken,
    /// Outlives `stop`, so that the last packets still leave.
    pub(crate) stop_sockets: CancellationToken,
}

impl Inner {
    /// `None` once closed.
    pub(crate) fn endpoint(&self, class: Class) -> Option<Endpoint> {
        let endpoints = self.endpoints.read().unwrap_or_else(PoisonError::into_inner);
        endpoints.get(class.index()).cloned()
    }

    pub(crate) fn take_endpoints(&self) -> Vec<Endpoint> {
        let mut endpoints = self.endpoints.write().unwrap_or_else(PoisonError::into_inner);
        std::mem::take(&mut *endpoints)
    }

    pub(crate) fn peer(&self, node: NodeId) -> Option<Arc<Peer>> {
        self.peers.read().unwrap_or_else(PoisonError::into_inner).get(&node).cloned()
    }

    pub(crate) fn peer_or_new(&self, node: NodeId) -> Result<Arc<Peer>, BindError> {
        if let Some(peer) = self.peer(node) {
            return Ok(peer);
        }
        let [control, bulk, voice, video] = Class::ALL.map(|_| tls::client(&self.config.identity));
        let fresh = Peer::new(node, [control?, bulk?, voice?, video?]);
        let mut peers = self.peers.write().unwrap_or_else(PoisonError::into_inner);
        Ok(peers.entry(node).or_insert_with(|| Arc::new(fresh)).clone())
    }

    pub(crate) fn all_peers(&self) -> Vec<Arc<Peer>> {
        self.peers.read().unwrap_or_else(PoisonError::into_inner).values().cloned().collect()
    }

    /// Which way a stranger's connection comes, as far as addresses tell.
    pub(crate) fn way_of(&self, local: Option<IpAddr>, remote: SocketAddr) -> usize {
        let ends = (local, remote.ip());
        let by = |peer: &Arc<Peer>| paths::number(&self.config.hosts, &peer.hosts(), ends);
        self.all_peers().iter().map(by).max().unwrap_or(0)
    }

    /// How the path to `remote` is, which may be a peer's or a stranger's.
    pub(crate) fn path_to(&self, remote: SocketAddr) -> Option<Satellite> {
        let host = remote.ip().to_canonical();
        let routes: Vec<_> = self.all_peers().iter().map(|peer| peer.route()).collect();
        let with = |same: &dyn Fn(&SocketAddr) -> bool| {
            routes.iter().find(|route| route.addrs.iter().any(same))
        };
        // Peers dial from the port they listen on; behind NAT only the host is left.
        let exact = with(&|addr| {
            let ports = Class::ALL.map(|class| addr.port().saturating_add(class.port_offset()));
            addr.ip().to_canonical() == host && ports.contains(&remote.port())
        });
        let known = exact.or_else(|| with(&|addr| addr.ip().to_canonical() == host));
        known.and_then(|route| route.satellite.clone()).or_else(|| self.config.satellite.clone())
    }
}
