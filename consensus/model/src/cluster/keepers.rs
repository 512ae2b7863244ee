//! Which other sites keep copies of what a site stores outside its journal, and what the way there
//! may carry. Every node works out the same from the agreed state.

use std::collections::{BTreeMap, BTreeSet};

use super::member::{Member, MemberRole};
use super::state::State;
use crate::directory::{Directory, LinkKind};
use crate::id::{NodeId, SiteId};

/// Sites that keep a site's sealed settings.
const SETTINGS_SITES_MAX: usize = 2;

/// What copies of files may take of the way to their keeper.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyAllowance {
    Unlimited,
    BytesPerDay(u64),
    /// The way may be paid by volume, and nobody has allowed any.
    Nothing,
}

/// Where a site's recordings, voicemail, fax pages and pictures are copied to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileKeeper {
    pub site: SiteId,
    pub allowance: CopyAllowance,
}

impl Directory {
    /// The sites that this one reaches over fibre and microwave that are not `metered`, through
    /// any sites between.
    fn freely_reached(&self, from: &SiteId) -> BTreeSet<SiteId> {
        let mut hops: BTreeMap<&SiteId, Vec<&SiteId>> = BTreeMap::new();
        for site in self.sites.values() {
            for link in &site.links {
                if matches!(link.kind, LinkKind::Fibre | LinkKind::Microwave) && !link.metered {
                    hops.entry(&site.id).or_default().push(&link.to);
                    hops.entry(&link.to).or_default().push(&site.id);
                }
            }
        }
        let (mut reached, mut next) = (BTreeSet::new(), vec![from]);
        while let Some(site) = next.pop() {
            if reached.insert(site.clone()) {
                next.extend(hops.get(site).into_iter().flatten().copied());
            }
        }
        reached
    }
}

impl State {
    /// The node of a site that keeps copies for other sites.
    pub fn keeping_node(&self, site: &SiteId) -> Option<NodeId> {
        let there = self.members.values().filter(|one| one.site == *site);
        let rank = |one: &&Member| (one.role != MemberRole::Voter, one.satellite, one.id);
        there.min_by_key(rank).map(|one| one.id)
    }

    /// The sites to which the way from this one is known to cost nothing.
    pub fn free_ways(&self, from: &SiteId) -> BTreeSet<SiteId> {
        let mut free = self.directory.freely_reached(from);
        for member in self.members.values().filter(|one| one.satellite) {
            if member.site == *from {
                return BTreeSet::new();
            }
            free.remove(&member.site);
        }
        free
    }

    /// The other sites that have a node, the best keeper first.
    fn spare_sites(&self, site: &SiteId) -> Vec<SiteId> {
        let free = self.free_ways(site);
        let mut others: Vec<&Member> =
            self.members.values().filter(|one| one.site != *site).collect();
        others.sort_by_key(|&one| {
            let is_centre = self.directory.is_centre(&one.site);
            (!free.contains(&one.site), one.satellite, !is_centre, &one.site)
        });
        let mut seen = BTreeSet::new();
        others
            .into_iter()
            .map(|one| one.site.clone())
            .filter(|one| seen.insert(one.clone()))
            .collect()
    }

    /// The site named by `copy_to`, else the site's centre; for headquarters, another site.
    pub fn file_keeper(&self, site: &SiteId) -> Option<FileKeeper> {
        let named = self.directory.recording_policy(site).and_then(|policy| policy.copy_to);
        let centre = || self.directory.reports_to(site).filter(|centre| centre != site);
        let spare = || self.spare_sites(site).into_iter().next();
        let keeper = named.clone().or_else(centre).or_else(spare)?;
        let allowance = match self.directory.site_settings(site).copy_mb_per_day {
            _ if self.free_ways(site).contains(&keeper) => CopyAllowance::Unlimited,
            Some(megabytes) => CopyAllowance::BytesPerDay(u64::from(megabytes) * 1_000_000),
            None if named.is_some() => CopyAllowance::Unlimited,
            None => CopyAllowance::Nothing,
        };
        Some(FileKeeper { site: keeper, allowance })
    }

    /// The nodes that keep a site's sealed settings, whatever the way there costs: the keeper of
    /// its files, and a centre. Where there is neither, any other site does.
    pub fn settings_keepers(&self, site: &SiteId) -> Vec<NodeId> {
        let spare = self.spare_sites(site);
        let named = [self.file_keeper(site).map(|one| one.site), self.directory.reports_to(site)];
        let centres = spare.iter().filter(|one| self.directory.is_centre(one));
        let mut seen = BTreeSet::from([site]);
        let sites = named.iter().flatten().chain(centres).filter(|one| seen.insert(*one));
        let nodes = sites.filter_map(|one| self.keeping_node(one)).take(SETTINGS_SITES_MAX);
        let mut nodes: Vec<NodeId> = nodes.collect();
        if nodes.is_empty() {
            nodes.extend(spare.first().and_then(|one| self.keeping_node(one)));
        }
        nodes
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::CopyAllowance::{BytesPerDay, Nothing, Unlimited};
    use super::*;
    use crate::directory::read;

    const SITES: [(&str, &str); 3] =
        [("HQ", "headquarters"), ("RC", "regional"), ("R3", "reservoir")];

    fn link(to: &str, kind: &str, metered: bool) -> String {
        format!(
            "links = [{{ to = '{to}', kind = '{kind}', rtt_ms = 9, up_kbps = 999, down_kbps = 999, \
             metered = {metered} }}]\n"
        )
    }

    /// Fibre joins the two centres. Nodes 1 to 3 stand at HQ, RC and R3; `more` ends R3's section.
    fn basin(more: &str) -> State {
        let (mut text, mut state) = (String::new(), State::default());
        for (node, (site, class)) in (1..).zip(SITES) {
            text += &format!(
                "[[site]]\nid = '{site}'\nname_zh = '站'\nprefix = '{node}'\nclass = '{class}'\n\
                 nodes = ['n{node}']\n"
            );
            if site == "HQ" {
                text += &link("RC", "fibre", false);
            }
            let member = Member {
                id: NodeId(node),
                name: format!("n{node}").parse().unwrap(),
                site: site.parse().unwrap(),
                role: MemberRole::Voter,
                addresses: Vec::new(),
                public_key: Vec::new(),
                satellite: false,
            };
            Arc::make_mut(&mut state.members).insert(member.id, member);
        }
        State { directory: Arc::new(read(&(text + more)).unwrap()), ..state }
    }

    fn keeper(state: &State, site: &str) -> (String, CopyAllowance) {
        let keeper = state.file_keeper(&site.parse().unwrap()).unwrap();
        (keeper.site.to_string(), keeper.allowance)
    }

    #[test]
    fn files_go_to_the_centre_freely_only_over_fibre_and_microwave_that_is_not_metered() {
        for (kind, metered, is_free) in [
            ("fibre", false, true),
            ("microwave", false, true),
            ("fibre", true, false),
            ("microwave", true, false),
            ("lte", false, false),
            ("geo", false, false),
        ] {
            let link = link("RC", kind, metered);
            let [unset, set] =
                if is_free { [Unlimited; 2] } else { [Nothing, BytesPerDay(7_000_000)] };
            assert_eq!(keeper(&basin(&link), "R3"), ("HQ".into(), unset), "{link}");
            let allowed = basin(&(link.clone() + "copy_mb_per_day = 7"));
            assert_eq!(keeper(&allowed, "R3"), ("HQ".into(), set), "{link}");
        }
        assert_eq!(keeper(&basin(""), "R3").1, Nothing, "nothing is known of the way");
    }

    #[test]
    fn a_node_behind_a_dish_pays_whatever_the_directory_says() {
        let mut state = basin(&link("HQ", "fibre", false));
        Arc::make_mut(&mut state.members).get_mut(&NodeId(3)).unwrap().satellite = true;
        assert_eq!(keeper(&state, "R3").1, Nothing);
    }

    #[test]
    fn copy_to_wins_and_headquarters_copies_to_another_centre() {
        let named = link("HQ", "geo", true) + "[[recording]]\nsite = 'R3'\ncopy_to = 'RC'";
        assert_eq!(keeper(&basin(&named), "R3"), ("RC".into(), Unlimited));
        assert_eq!(keeper(&basin(&link("HQ", "fibre", false)), "HQ"), ("RC".into(), Unlimited));
    }

    #[test]
    fn settings_have_a_keeper_as_long_as_another_site_has_a_node() {
        let mut state = basin(&link("HQ", "geo", true));
        let keepers = |state: &State, site: &str| state.settings_keepers(&site.parse().unwrap());
        assert_eq!(keepers(&state, "R3"), [NodeId(1), NodeId(2)]);
        assert_eq!(keepers(&state, "HQ"), [NodeId(2)]);
        Arc::make_mut(&mut state.members).remove(&NodeId(2));
        assert_eq!(keepers(&state, "HQ"), [NodeId(3)]);
        Arc::make_mut(&mut state.members).remove(&NodeId(3));
        assert_eq!(keepers(&state, "HQ"), []);
    }
}
