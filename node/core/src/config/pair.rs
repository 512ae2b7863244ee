//! `[pair]`: the addresses of a site's two nodes on the telephones' network.

use std::net::Ipv4Addr;

use serde::Deserialize;
use weir_media::failover::{PairPlacement, ServiceAddress};

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PairConfig {
    /// Where telephones find the site while this node serves it. Both name the same one,
    /// which moves, or each its own.
    pub address: ServiceAddress,
    /// The interface towards them, and this node's own address there.
    pub interface: String,
    pub own: Ipv4Addr,
    /// The other node's.
    pub partner: Ipv4Addr,
    /// Devices of the site's network that answer pings, such as its gateway and a switch:
    /// whom none of them answers may be the one that is cut off.
    pub witnesses: Vec<Ipv4Addr>,
    /// Whichever of `own` and `partner` stands at another site, if one does.
    pub guardian: Option<Ipv4Addr>,
}

impl PairConfig {
    /// The same file, with `own` and `partner` the other way round, gives the other placement.
    pub fn placement(&self) -> PairPlacement {
        match self.guardian {
            Some(guardian) if guardian == self.own => PairPlacement::Guardian,
            Some(_) => PairPlacement::Guarded,
            None => PairPlacement::Beside,
        }
    }
}
