//! Whom the link may dial, over what, and which connections stand; named anew whenever the
//! members change, or who leads.

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use weir_consensus::store::AppliedView;
use weir_model::cluster::decision::Member;
use weir_model::cluster::hubs::stands;
use weir_model::directory::{Directory, LinkKind};
use weir_model::id::{NodeId, SiteId};
use weir_transport::{Link, PeerAddress};

use crate::consensus::Consensus;
use crate::folder::SavedMembership;

/// How often a node looks who leads.
const LEADER_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// What a satellite peer may be sent where the directory does not say it, bits/s.
const PEER_SATELLITE_BPS: u64 = 256_000;

/// Whom the link may dial: the agreed members, or those known from joining as long as
/// nothing has been agreed here, or as long as their vote counts after their removal.
pub fn peers(
    own: &SiteId,
    membership: &SavedMembership,
    view: &AppliedView,
    leader: Option<NodeId>,
) -> Vec<PeerAddress> {
    let agreed = &view.state.members;
    let still = |member: &Member| {
        agreed.is_empty() || (view.voters.contains(&member.id) && !agreed.contains_key(&member.id))
    };
    let known = agreed.values().cloned().chain(membership.members().filter(still));
    let peers = known.filter(|member| member.id != membership.node());
    let directory = &view.state.directory;
    let satellite = |member: &Member| {
        let bps = dish_bps(directory, own, &member.site).unwrap_or(PEER_SATELLITE_BPS);
        member.satellite.then(|| weir_transport::Satellite::new(bps))
    };
    peers
        .map(|member| PeerAddress {
            id: member.id,
            satellite: satellite(&member),
            on_demand: !stands(agreed, (membership.node(), member.id), leader),
            addrs: member.addresses,
        })
        .collect()
}

/// What a site's dish takes in from another site, as the directory has it; `None`: it
/// says nothing. What really passes, the link measures, and this is the most of it.
fn dish_bps(directory: &Directory, from: &SiteId, to: &SiteId) -> Option<u64> {
    let over_dish = |site: &SiteId| {
        let links = directory.sites.get(site).into_iter().flat_map(|site| &site.links);
        links.filter(|link| link.kind == LinkKind::Geo)
    };
    let named = over_dish(to).find(|link| link.to == *from).map(|link| link.down_kbps);
    let other_end = || over_dish(from).find(|link| link.to == *to).map(|link| link.up_kbps);
    // One dish, whoever sends to it.
    let any = || over_dish(to).map(|link| link.down_kbps).min();
    named.or_else(other_end).or_else(any).map(|kbps| u64::from(kbps) * 1_000)
}

pub async fn follow_members(
    consensus: Consensus,
    link: Link,
    site: SiteId,
    membership: SavedMembership,
    stop: CancellationToken,
) {
    let mut view = consensus.view();
    let (mut known, mut named) = (None, None);
    loop {
        let (members, peers) = {
            let view = view.borrow_and_update();
            let leader = consensus.status().leader;
            let peers = peers(&site, &membership, &view, leader);
            ((view.state.members.clone(), view.voters.clone()), peers)
        };
        if named.as_ref() != Some(&peers) {
            if let Err(error) = link.set_peers(peers.clone()) {
                tracing::error!(%error, "其他节点的地址未能更新 / peers could not be named");
            }
            named = Some(peers);
        }
        if known.as_ref() != Some(&members) {
            link.recheck();
            known = Some(members);
        }
        tokio::select! {
            () = stop.cancelled() => return,
            changed = view.changed() => if changed.is_err() { return },
            // Another may lead, and speak with those behind dishes.
            () = tokio::time::sleep(LEADER_CHECK_INTERVAL) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{Site, SiteClass, SiteLink};

    use super::*;

    fn site(id: &str, links: &[(&str, LinkKind, u32, u32)]) -> (SiteId, Site) {
        let link = |(to, kind, up_kbps, down_kbps): &(&str, LinkKind, u32, u32)| SiteLink {
            to: to.parse().unwrap(),
            kind: *kind,
            rtt_ms: 600,
            up_kbps: *up_kbps,
            down_kbps: *down_kbps,
            loss_ppm: 15_000,
            metered: true,
        };
        let id: SiteId = id.parse().unwrap();
        let site = Site {
            id: id.clone(),
            name_zh: "站".into(),
            name_en: None,
            prefix: "5".into(),
            class: SiteClass::Reservoir,
            links: links.iter().map(link).collect(),
            nodes: Vec::new(),
        };
        (id, site)
    }

    #[test]
    fn a_hub_sends_a_satellite_site_what_the_directory_says_its_dish_takes() {
        let sites = [
            site("HQ", &[("R3", LinkKind::Geo, 384, 100), ("RC", LinkKind::Fibre, 1, 1)]),
            site("RC", &[]),
            site("R3", &[]),
            site("R5", &[("RC", LinkKind::Geo, 256, 512), ("R3", LinkKind::Fibre, 9, 9)]),
        ];
        let directory = Directory { sites: sites.into(), ..Directory::default() };
        let bps = |from: &str, to: &str| {
            dish_bps(&directory, &from.parse().unwrap(), &to.parse().unwrap())
        };
        assert_eq!(bps("RC", "R5"), Some(512_000), "as the site says");
        assert_eq!(bps("HQ", "R5"), Some(512_000), "through the same dish");
        assert_eq!(bps("HQ", "R3"), Some(384_000), "as headquarters says");
        assert_eq!(bps("R5", "R3"), None, "nobody says");
        assert_eq!(bps("HQ", "RC"), None, "no dish at all");
        assert_eq!(bps("HQ", "R9"), None);
    }
}
