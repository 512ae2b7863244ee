//! The cluster as this node sees it: sites, links, who leads, and whether this
//! site stands alone.

use std::collections::BTreeMap;
use std::time::Instant;

use schemars::JsonSchema;
use serde::Serialize;
use weir_consensus::Status;
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_exchange::api::trunks;
use weir_exchange::state::ExchangeApi;
use weir_http::status::{PathQualityAnswer, measured, quorum};
use weir_model::cluster::decision::{Member, MemberRole};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::SiteId;
use weir_model::vocabulary;

use crate::reachability::{Health, LocalMode, Reachability, ReachabilityMonitor, Viewpoint, ms};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct Overview {
    #[serde(flatten)]
    pub(crate) head: OverviewHead,
    pub(crate) sites: Vec<SiteLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct OverviewHead {
    node: String,
    site: String,
    cluster: String,
    version: String,
    directory_version: u64,
    leader: Option<String>,
    term: u64,
    /// Whether decisions can be taken, as far as this node can tell.
    quorum: bool,
    pub(crate) local_mode: LocalMode,
    unrecorded: bool,
    storage_stopped: Option<String>,
    now_ms: u64,
    /// Outside lines of this node.
    lines: Vec<OutsideLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct OutsideLine {
    number: String,
    name: String,
    /// `up`, `down` or `unknown`.
    #[schemars(with = "OutsideLineState")]
    state: String,
    said: Option<BilingualText>,
}

vocabulary!(OutsideLineState: "up" "down" "unknown");

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Site")]
pub(crate) struct SiteLine {
    pub(crate) id: String,
    name_zh: String,
    name_en: Option<String>,
    class: Option<&'static str>,
    prefix: String,
    /// The centre that the site names. Without one it reports to headquarters.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(default, with = "String")]
    reports_to: Option<String>,
    here: bool,
    /// `suspect` without `age_ms` means that the site was never heard directly.
    health: Health,
    age_ms: Option<u64>,
    link: Option<LinkLine>,
    nodes: Vec<NodeLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct LinkLine {
    #[schemars(with = "weir_model::directory::LinkKind")]
    kind: &'static str,
    rtt_ms: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct NodeLine {
    name: String,
    id: u64,
    role: MemberRole,
    satellite: bool,
    connected: bool,
    rtt_ms: Option<u64>,
    heard_ms_ago: Option<u64>,
    #[serde(flatten)]
    path: PathQualityAnswer,
    leader: bool,
}

/// How other sites are heard now.
pub(crate) fn reach(core: &Core, listening: &ReachabilityMonitor) -> Reachability {
    let members = core.consensus.view().borrow().state.members.clone();
    let viewpoint =
        Viewpoint { me: core.membership.node(), own_site: &core.config.site, members: &members };
    let told = |peer| core.sites.reported_state(peer);
    listening.reach(viewpoint, &core.link.peers(), told, Instant::now(), clock_and_random::wall())
}

pub(crate) fn overview(api: &ExchangeApi, reach: &Reachability) -> Overview {
    let view = api.consensus.view().borrow().clone();
    let status = api.consensus.status();
    let members = &view.state.members;
    let name = |id| members.get(&id).map_or_else(|| format!("n{}", id.0), |m| m.name.to_string());
    let directory = &view.state.directory;
    let named = directory.sites.keys().chain([&api.config.site]);
    let mut sites: BTreeMap<&SiteId, Vec<NodeLine>> = named.map(|id| (id, Vec::new())).collect();
    for member in members.values() {
        sites.entry(&member.site).or_default().push(one(api, member, &status, reach));
    }
    let head = OverviewHead {
        node: api.config.name.to_string(),
        site: api.config.site.to_string(),
        cluster: api.membership.cluster.clone(),
        version: env!("CARGO_PKG_VERSION").into(),
        directory_version: directory.version,
        leader: status.leader.map(name),
        term: status.term,
        quorum: quorum(api, &status, &view, |leader| {
            reach.health_of(leader).is_some_and(|health| health < Health::Cut)
        }),
        local_mode: reach.local,
        unrecorded: api.site.view().borrow().unrecorded,
        storage_stopped: status.stopped.clone(),
        now_ms: clock_and_random::wall().0,
        lines: lines(api),
    };
    let sites = sites.into_iter().map(|(site, nodes)| line(api, directory, reach, site, nodes));
    Overview { head, sites: sites.collect() }
}

fn lines(api: &ExchangeApi) -> Vec<OutsideLine> {
    let own = trunks::shown(api).into_iter().filter(|line| line.state != "elsewhere");
    let own = own.map(|line| {
        let trunks::TrunkAnswer { number, name, state, said, .. } = line;
        OutsideLine { number, name, state, said }
    });
    own.collect()
}

fn line(
    core: &Core,
    directory: &Directory,
    reach: &Reachability,
    site: &SiteId,
    nodes: Vec<NodeLine>,
) -> SiteLine {
    use weir_model::directory::Keyword;
    let known = directory.sites.get(site);
    let centre = directory.site_settings(site).reports_to.filter(|to| directory.is_centre(to));
    let here = *site == core.config.site;
    SiteLine {
        id: site.to_string(),
        name_zh: known.map_or_else(|| site.to_string(), |known| known.name_zh.clone()),
        name_en: known.and_then(|known| known.name_en.clone()),
        class: known.map(|known| known.class.word()),
        prefix: known.map(|known| known.prefix.clone()).unwrap_or_default(),
        reports_to: centre.map(|to| to.to_string()),
        here,
        health: reach.site(site),
        age_ms: reach.age_ms(site),
        link: link(directory, &core.config.site, site),
        nodes,
    }
}

fn one(core: &Core, member: &Member, status: &Status, reach: &Reachability) -> NodeLine {
    let heard = reach.nodes.get(&member.id);
    let own = member.id == core.membership.node();
    NodeLine {
        name: member.name.to_string(),
        id: member.id.0,
        role: member.role,
        satellite: member.satellite,
        connected: own || heard.is_some_and(|heard| heard.connected),
        rtt_ms: heard.and_then(|heard| heard.rtt).map(ms),
        heard_ms_ago: if own { Some(0) } else { heard.and_then(|heard| heard.age).map(ms) },
        path: measured(core, member.id),
        leader: status.leader == Some(member.id),
    }
}

/// The quickest way between two sites that the directory names.
fn link(directory: &Directory, here: &SiteId, there: &SiteId) -> Option<LinkLine> {
    use weir_model::directory::Keyword;
    let links = |from: &SiteId, to: &SiteId| {
        let to = to.clone();
        let links = directory.sites.get(from).into_iter().flat_map(|site| &site.links);
        links.filter(move |link| link.to == to)
    };
    let best = links(here, there).chain(links(there, here)).min_by_key(|link| link.rtt_ms)?;
    Some(LinkLine { kind: best.kind.word(), rtt_ms: best.rtt_ms })
}

impl OverviewHead {
    /// The same but for what changes by itself with every moment.
    pub(crate) fn essence(&self) -> Self {
        Self { now_ms: 0, ..self.clone() }
    }
}

impl SiteLine {
    /// The same without its measurements.
    pub(crate) fn essence(&self) -> Self {
        let mut same = self.clone();
        same.age_ms = same.age_ms.map(|_| 0);
        for node in &mut same.nodes {
            node.heard_ms_ago = node.heard_ms_ago.map(|_| 0);
            node.rtt_ms = node.rtt_ms.map(|_| 0);
            node.path = PathQualityAnswer::default();
        }
        same
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// `sites` says of each site whether it is cut off.
    pub(crate) fn sample(term: u64, sites: &BTreeMap<u16, bool>, age_ms: u64) -> Overview {
        let head = OverviewHead {
            node: "hq1".into(),
            site: "HQ".into(),
            cluster: "basin".into(),
            version: "1".into(),
            directory_version: 1,
            leader: None,
            term,
            quorum: true,
            local_mode: LocalMode { on: false, since_ms: None, suspect: false },
            unrecorded: false,
            storage_stopped: None,
            now_ms: 0,
            lines: Vec::new(),
        };
        let sites = sites.iter().map(|(id, is_cut)| SiteLine {
            id: format!("S{id:x}"),
            name_zh: "水库".into(),
            name_en: None,
            class: None,
            prefix: id.to_string(),
            reports_to: None,
            here: false,
            health: if *is_cut { Health::Cut } else { Health::Ok },
            age_ms: Some(age_ms),
            link: None,
            nodes: Vec::new(),
        });
        Overview { head, sites: sites.collect() }
    }
}
