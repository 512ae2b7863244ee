//! Where the names of carriers' servers lead, asked now and then: a name without a port by its SRV
//! records first (RFC 3263 §4.2). It refuses to forget an address because DNS does not answer.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr, SocketAddrV4};
use std::time::Duration;

use futures_util::future::join_all;
use tokio::net::lookup_host;
use tokio::time::timeout;
use weir_media_rules::sip::srv::{self, SrvRecord};
use weir_model::directory::{Keyword, Trunk, host_and_port};

use super::dns;

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);

/// An entry of a line's `servers`, with all that its lookup depends on.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ServerName {
    pub(super) host: String,
    pub(super) port: u16,
    /// The name of its SRV records, where the entry names no port.
    service: Option<String>,
    name_server: Option<SocketAddrV4>,
}

/// Where each name leads, in the order in which the addresses are tried.
pub(crate) type ServerAddresses = BTreeMap<ServerName, Vec<SocketAddr>>;

impl ServerName {
    pub(super) fn all_of(trunk: &Trunk) -> Vec<Self> {
        let of = |text: &String| {
            let (host, port) = host_and_port(text)?;
            let is_domain = host.contains('.') && !text.contains(':');
            let service = is_domain.then(|| format!("_sip._{}.{host}", trunk.transport.word()));
            Some(Self { host, port, service, name_server: trunk.name_server() })
        };
        trunk.servers.iter().filter_map(of).collect()
    }

    /// `None`: it is a name, and has to be looked up.
    pub(super) fn address(&self) -> Option<SocketAddr> {
        Some(SocketAddr::new(self.host.parse().ok()?, self.port))
    }

    async fn addresses_of(&self, host: &str, port: u16) -> Vec<SocketAddr> {
        let found = async {
            match self.name_server {
                Some(server) => Some(dns::addresses(host, server).await),
                None => Some(lookup_host((host, 0)).await.ok()?.map(|at| at.ip()).collect()),
            }
        };
        let mut ips: Vec<IpAddr> =
            timeout(LOOKUP_TIMEOUT, found).await.ok().flatten().unwrap_or_default();
        ips.sort();
        ips.dedup();
        ips.into_iter().map(|ip| SocketAddr::new(ip, port)).collect()
    }

    /// `None`: DNS did not answer.
    async fn services(&self) -> Option<Vec<SrvRecord>> {
        let Some(name) = &self.service else { return Some(Vec::new()) };
        timeout(LOOKUP_TIMEOUT, dns::services(name, self.name_server)).await.ok()?
    }

    /// The host's own addresses come last, for a carrier whose SRV records lead nowhere.
    pub(crate) async fn look_up(&self, known: Option<&Lookup>, seed: u64) -> Lookup {
        let (services, own) =
            tokio::join!(self.services(), self.addresses_of(&self.host, self.port));
        let is_answered = services.is_some();
        let services = services.or_else(|| known.map(|known| known.services.clone()));
        let services = srv::order(services.unwrap_or_default(), seed);
        let targets = services.iter().map(|one| self.addresses_of(&one.target, one.port));
        let mut addresses = join_all(targets).await.concat();
        let has_lost_targets = !services.is_empty() && addresses.is_empty();
        let mut seen = BTreeSet::new();
        addresses.extend(own);
        addresses.retain(|address| seen.insert(*address));
        let is_complete = is_answered && !has_lost_targets && !addresses.is_empty();
        if let Some(known) = known.filter(|known| has_lost_targets && !known.addresses.is_empty()) {
            addresses.clone_from(&known.addresses);
        }
        Lookup { services, addresses, is_complete }
    }
}

#[derive(Debug)]
pub(crate) struct Lookup {
    services: Vec<SrvRecord>,
    pub(crate) addresses: Vec<SocketAddr>,
    /// Otherwise it is soon repeated.
    pub(crate) is_complete: bool,
}
