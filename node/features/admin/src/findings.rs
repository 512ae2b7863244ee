//! What `weir doctor` is told of the cluster and its members.

use std::time::Duration;

use weir_core::sites::indirect_liveness::ReportedState;
use weir_core::state::Core;
use weir_http::committed::ms;
use weir_http::status::quorum;
use weir_model::cluster::State as Agreed;
use weir_model::cluster::decision::{MemberRole, Profile};
use weir_model::cluster::hubs::stands;
use weir_model::directory::LinkKind;
use weir_model::id::SiteId;
use weir_ops::doctor::{Silent, Site, Snapshot, Voter};
use weir_transport::{CallError, Refusal};

use crate::membership::clocks;

/// By then a node has reached whoever can be reached.
const STARTUP_DURATION: Duration = Duration::from_secs(10);

pub(crate) fn observe(core: &Core, seen: &mut Snapshot) {
    let view = core.consensus.view().borrow().clone();
    let (agreed, status) = (&view.state, core.consensus.status());
    seen.decides = quorum(core, &status, &view, |leader| core.sites.is_reachable(leader));
    seen.stopped = status.stopped;
    seen.drained = core.sites.drain.is_on();
    seen.never_met = agreed.members.is_empty();
    seen.removed = core.link.peers().iter().any(|peer| {
        let last = peer.last_failure.as_ref();
        matches!(last, Some(CallError::Refused { reason: Refusal::Revoked }))
    });
    seen.clocks = clocks::compared(&core.consensus);
    seen.silent = silent(core, agreed);
    seen.unlisted = unlisted(agreed);
    seen.rtt_max_ms = rtt_max_ms(core.membership.profile);
    seen.voters = voters(core, agreed);
    seen.sites = agreed.directory.sites.keys().map(|id| paged(agreed, id)).collect();
}

fn rtt_max_ms(profile: Profile) -> u64 {
    match profile {
        Profile::Lan => 20,
        Profile::Wan => 100,
    }
}

fn voters(core: &Core, agreed: &Agreed) -> Vec<Voter> {
    let me = core.membership.node();
    let votes = agreed.members.get(&me).is_some_and(|own| own.role == MemberRole::Voter);
    let over_satellite = |site: &SiteId| {
        let links = agreed.directory.sites.get(site).map(|site| &site.links);
        links.is_some_and(|all| !all.is_empty() && all.iter().all(|one| one.kind == LinkKind::Geo))
    };
    let voters = agreed.members.values().filter(|member| member.role == MemberRole::Voter);
    voters
        .map(|voter| Voter {
            name: voter.name.to_string(),
            over_satellite: over_satellite(&voter.site),
            rtt_ms: core.link.peer(voter.id).filter(|_| votes).and_then(|peer| peer.rtt).map(ms),
        })
        .collect()
}

/// The members that are not heard. For those without a standing link, a hub's report counts.
fn silent(core: &Core, agreed: &Agreed) -> Vec<Silent> {
    let (me, members) = (core.membership.node(), &agreed.members);
    if core.sites.began.elapsed() < STARTUP_DURATION {
        return Vec::new();
    }
    let others = members.values().filter(|one| one.id != me && !core.sites.is_reachable(one.id));
    others
        .filter_map(|one| {
            let heard = core.link.peer(one.id).and_then(|peer| peer.last_heard);
            let since = match core.sites.reported_state(one.id) {
                Some(ReportedState::Heard(_)) => return None,
                Some(ReportedState::Silent(since)) => since,
                None if stands(members, (me, one.id), None) => heard.map(|at| at.elapsed()),
                None => return None,
            };
            let (name, site) = (one.name.to_string(), one.site.to_string());
            Some(Silent { node: name, site, ms: since.map(ms) })
        })
        .collect()
}

/// Before the first directory there is nothing to miss.
fn unlisted(agreed: &Agreed) -> Vec<(String, String)> {
    let sites = &agreed.directory.sites;
    let members = agreed.members.values().filter(|one| !sites.contains_key(&one.site));
    let missed = members.filter(|_| !sites.is_empty());
    missed.map(|one| (one.name.to_string(), one.site.to_string())).collect()
}

fn paged(agreed: &Agreed, site: &SiteId) -> Site {
    Site {
        id: site.to_string(),
        nodes: agreed.members.values().filter(|member| member.site == *site).count(),
        zones: agreed.directory.zones_of(site).map(|zone| zone.id.to_string()).collect(),
    }
}
