//! Keeps a tunnel to each edge for as long as this node serves its site.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use weir_core::config::edge::TunnelCarrier;
use weir_core::sites::Sites;
use weir_core::tasks::Tasks;
use weir_edge::{Carrier, Dialer, Fingerprint, StreamKind, TunnelKey, TunnelState};
use weir_http::guest::{self, GuestRoute};

use crate::config::{dialled, key_file, plain_port};
use crate::state::{EdgeLink, Guests, STREAMS_MAX, in_both, lock};
use crate::streams::StreamServer;

const SERVING_CHECK_INTERVAL: Duration = Duration::from_millis(250);
const KEY_RETRY_DELAY: Duration = Duration::from_secs(10);

impl Guests {
    /// Begins to dial the edges of the node's file. They reach `routes`, and no others.
    pub fn dial(self: &Arc<Self>, routes: impl IntoIterator<Item = GuestRoute>, tasks: &Tasks) {
        if !self.edges.is_empty() {
            let router = guest::router(routes, &self.sites.own);
            tasks.spawn_until_stopped(self.clone().dial_all(router, tasks.clone()));
        }
    }

    async fn dial_all(self: Arc<Self>, router: Router, tasks: Tasks) {
        let key = Arc::new(self.read_key().await);
        let _first = self.fingerprint.set(key.fingerprint());
        for (nth, edge) in self.edges.iter().enumerate() {
            let fingerprint = dialled(&self.config, nth, &edge.config);
            *lock(&edge.obstacle) = fingerprint.as_ref().err().cloned();
            match fingerprint {
                Ok(fingerprint) => {
                    let dialer = self.dialer(edge, fingerprint, key.clone());
                    let (core, edge, router) = (self.core.clone(), edge.clone(), router.clone());
                    let server = StreamServer { core, edge, router, tasks: tasks.clone() };
                    tasks.spawn_until_stopped(keep(dialer, server));
                }
                Err(why) => tracing::error!("{why}"),
            }
        }
    }

    /// Telephones and sirens do not wait for it.
    async fn read_key(&self) -> TunnelKey {
        loop {
            let file = key_file(&self.config);
            let why = match spawn_blocking(move || TunnelKey::load_or_create(&file)).await {
                Ok(Ok(key)) => return key,
                Ok(Err(error)) => in_both(&error),
                Err(error) => in_both(&error),
            };
            self.edges.iter().for_each(|edge| *lock(&edge.obstacle) = Some(why.clone()));
            sleep(KEY_RETRY_DELAY).await;
        }
    }

    fn dialer(&self, edge: &EdgeLink, fingerprint: Fingerprint, key: Arc<TunnelKey>) -> Dialer {
        let is_open = |kind: &StreamKind| {
            *kind == StreamKind::Http || plain_port(&self.config, *kind).is_some()
        };
        Dialer {
            address: edge.config.address.clone(),
            fingerprint,
            key,
            site: self.sites.own.to_string(),
            kinds: STREAMS_MAX.into_iter().map(|(kind, _)| kind).filter(is_open).collect(),
            carrier: edge.config.carrier.map(|carrier| match carrier {
                TunnelCarrier::Quic => Carrier::Quic,
                TunnelCarrier::Tcp => Carrier::Tcp,
            }),
        }
    }
}

async fn keep(dialer: Dialer, server: StreamServer) {
    let (sites, state) = (&server.core.sites, &server.edge.state);
    loop {
        until_serving_is(true, sites).await;
        tokio::select! {
            _ = dialer.run(state, |tunnel| server.clone().serve(tunnel)) => {}
            () = until_serving_is(false, sites) => {}
        }
        state.send_replace(TunnelState::Dialling);
    }
}

async fn until_serving_is(wanted: bool, sites: &Sites) {
    let mut wakeup = sites.wakeup(SERVING_CHECK_INTERVAL);
    while sites.has_devices() != wanted {
        wakeup.wait().await;
    }
}
