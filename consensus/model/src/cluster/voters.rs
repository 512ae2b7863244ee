//! Which nodes should vote: an odd number, one a site as long as there are sites, the best
//! links first, never over a satellite. Who is heard is an argument. It decides nothing:
//! people ask it, and the leader when a voter stays silent.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::member::{Member, MemberRole};
use super::state::State;
use crate::bilingual::BilingualText;
use crate::directory::{Directory, Keyword, LinkKind};
use crate::id::{NodeId, SiteId};

/// More voters than this make every decision slower and nothing safer.
const MOST: usize = 7;
/// As many as survive the loss of one; a site may hold two of them when there are no more
/// sites.
const FEWEST: usize = 3;

/// The way to a site over the ground, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum GroundPath {
    Fibre,
    Microwave,
    /// The directory names no link.
    Unstated,
    Lte,
}

/// Why a node should vote or not.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RoleReason {
    /// The best of those left when its turn came.
    Fits(GroundPath),
    /// Nothing but a satellite leads there.
    Satellite,
    Silent,
    /// So many vote already, at other sites or over better links.
    Enough(usize),
    /// A silent voter whose vote nobody can take over.
    Irreplaceable,
}

/// What a node should be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoleAdvice {
    pub node: NodeId,
    pub role: MemberRole,
    pub why: RoleReason,
}

impl RoleReason {
    /// What to show a person.
    pub fn message(self) -> BilingualText {
        let (zh, en) = match self {
            Self::Fits(GroundPath::Unstated) => (
                "有线可达（目录未写链路）".into(),
                "on the ground; no link in the directory".into(),
            ),
            Self::Fits(ground) => {
                let kind = match ground {
                    GroundPath::Fibre | GroundPath::Unstated => LinkKind::Fibre,
                    GroundPath::Microwave => LinkKind::Microwave,
                    GroundPath::Lte => LinkKind::Lte,
                };
                (format!("经{}可达", kind.zh()), format!("reached by {kind}"))
            }
            Self::Satellite => (
                "只有卫星可达，从不投票".into(),
                "only a satellite leads there: it never votes".into(),
            ),
            Self::Silent => (
                "没有应答，或不参与决策".into(),
                "it does not answer, or takes no part in decisions".into(),
            ),
            Self::Enough(count) => {
                (format!("已有 {count} 个更合适的"), format!("{count} better placed ones suffice"))
            }
            Self::Irreplaceable => (
                "没有应答，也没有节点可以代替它投票；请修复或更换它".into(),
                "it does not answer, and no other node can vote in its place: repair or replace it"
                    .into(),
            ),
        };
        BilingualText { zh, en }
    }
}

/// `None`: only a dish.
fn ground(directory: &Directory, member: &Member) -> Option<GroundPath> {
    let own = directory.sites.get(&member.site).map(|site| site.links.as_slice());
    let own = own.unwrap_or_default();
    let all = directory.sites.values().flat_map(|site| &site.links);
    let towards = all.filter(|link| link.to == member.site);
    let best = own.iter().chain(towards).map(|link| link.kind).min();
    match best {
        _ if member.satellite => None,
        Some(LinkKind::Fibre) => Some(GroundPath::Fibre),
        Some(LinkKind::Microwave) => Some(GroundPath::Microwave),
        Some(LinkKind::Lte) => Some(GroundPath::Lte),
        // Others' dishes lead to a hub, which may have no link of its own written down.
        Some(LinkKind::Geo) if !own.is_empty() => None,
        Some(LinkKind::Geo) | None => Some(GroundPath::Unstated),
    }
}

/// Who should vote next beside those in `taken`.
fn next<'m>(
    directory: &Directory,
    taken: &[&'m Member],
    of: impl Iterator<Item = &'m Member>,
) -> Option<&'m Member> {
    let free = of.filter(|one| taken.iter().all(|taken| taken.id != one.id));
    let placed = free.filter_map(|one| Some((ground(directory, one)?, one)));
    let best = placed.min_by_key(|(ground, one)| {
        let crowded = taken.iter().filter(|taken| taken.site == one.site).count();
        // On a tie, a current voter keeps its vote.
        (crowded, *ground, one.role != MemberRole::Voter, one.id)
    });
    best.map(|(_, one)| one)
}

/// Even numbers of voters stand no more losses than the odd number below.
fn odd(count: usize) -> usize {
    count.saturating_sub(usize::from(count.is_multiple_of(2)))
}

/// How many should vote, if these are there.
fn enough(able: &[&Member]) -> usize {
    let sites: BTreeSet<&SiteId> = able.iter().map(|one| &one.site).collect();
    odd(sites.len().clamp(FEWEST, MOST).min(able.len()))
}

/// What every node should be, given those that are heard. A silent voter gives its vote to a
/// node that is heard. Without one it keeps it: fewer voters would stand fewer losses.
pub fn suggest(state: &State, heard: &BTreeSet<NodeId>) -> Vec<RoleAdvice> {
    let directory = &state.directory;
    let wired = state.members.values().filter(|one| ground(directory, one).is_some());
    let (able, mut silent): (Vec<&Member>, Vec<&Member>) =
        wired.partition(|one| heard.contains(&one.id));
    let votes = |one: &&Member| one.role == MemberRole::Voter;
    silent.retain(votes);
    let present = able.iter().copied().filter(votes).count() + silent.len();
    let fewest = if silent.is_empty() { 0 } else { odd(present) };
    let count = enough(&able).max(fewest);
    let mut taken: Vec<&Member> = Vec::new();
    while taken.len() < count
        && let Some(one) = next(directory, &taken, able.iter().copied())
            .or_else(|| next(directory, &taken, silent.iter().copied()))
    {
        taken.push(one);
    }
    let advice = |one: &Member| {
        let chosen = taken.iter().any(|taken| taken.id == one.id);
        let why = match ground(directory, one) {
            None => RoleReason::Satellite,
            Some(_) if !heard.contains(&one.id) && chosen => RoleReason::Irreplaceable,
            Some(_) if !heard.contains(&one.id) => RoleReason::Silent,
            Some(ground) if chosen => RoleReason::Fits(ground),
            Some(_) => RoleReason::Enough(taken.len()),
        };
        RoleAdvice {
            node: one.id,
            role: if chosen { MemberRole::Voter } else { MemberRole::Learner },
            why,
        }
    };
    state.members.values().map(advice).collect()
}

/// Who votes in place of `silent`: of the learners in `able`, the one best placed beside the
/// voters that are left. A satellite site is never touched.
pub fn stand_in(state: &State, silent: NodeId, able: &BTreeSet<NodeId>) -> Option<NodeId> {
    let directory = &state.directory;
    ground(directory, state.members.get(&silent)?)?;
    let votes = |one: &&Member| one.role == MemberRole::Voter;
    let left: Vec<&Member> =
        state.members.values().filter(votes).filter(|one| one.id != silent).collect();
    let learners = state.members.values().filter(|one| !votes(one) && able.contains(&one.id));
    next(directory, &left, learners).map(|one| one.id)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use super::*;
    use crate::directory::{Site, SiteClass, SiteLink};
    use crate::id::NodeName;

    fn site(id: &str, kinds: &[LinkKind]) -> (SiteId, Site) {
        let id = SiteId::new(id).unwrap();
        let link = |kind: &LinkKind| SiteLink {
            to: SiteId::new("HQ").unwrap(),
            kind: *kind,
            rtt_ms: 5,
            up_kbps: 1_000,
            down_kbps: 1_000,
            loss_ppm: 0,
            metered: false,
        };
        let site = Site {
            id: id.clone(),
            name_zh: "站".into(),
            name_en: None,
            prefix: "1".into(),
            class: SiteClass::Reservoir,
            links: kinds.iter().map(link).collect(),
            nodes: vec![],
        };
        (id, site)
    }

    /// Headquarters with two nodes, a centre by fibre, R1 by fibre, R2 by radio, R5 by dish.
    fn basin(voters: &[u64]) -> State {
        let sites = [
            site("HQ", &[]),
            site("RC", &[LinkKind::Fibre]),
            site("R1", &[LinkKind::Fibre, LinkKind::Lte]),
            site("R2", &[LinkKind::Microwave]),
            site("R5", &[LinkKind::Geo]),
        ];
        let places = ["HQ", "HQ", "RC", "R1", "R2", "R5"];
        let member = |(at, site): (usize, &str)| {
            let id = NodeId(at as u64 + 1);
            let role = if voters.contains(&id.0) { MemberRole::Voter } else { MemberRole::Learner };
            let member = Member {
                id,
                name: NodeName::new(format!("n{}", id.0)).unwrap(),
                site: SiteId::new(site).unwrap(),
                role,
                addresses: vec![],
                public_key: vec![],
                satellite: false,
            };
            (id, member)
        };
        let members: BTreeMap<_, _> = places.into_iter().enumerate().map(member).collect();
        let directory = Directory { sites: sites.into(), ..Directory::default() };
        State { members: Arc::new(members), directory: Arc::new(directory), ..State::default() }
    }

    fn ids(ids: &[u64]) -> BTreeSet<NodeId> {
        ids.iter().map(|&id| NodeId(id)).collect()
    }

    fn voters(state: &State, heard: &[u64]) -> BTreeSet<NodeId> {
        let advice = suggest(state, &ids(heard)).into_iter();
        advice.filter(|one| one.role == MemberRole::Voter).map(|one| one.node).collect()
    }

    #[test]
    fn voters_are_odd_in_number_and_spread_over_wired_sites() {
        let state = basin(&[1]);
        assert_eq!(voters(&state, &[1, 2, 3, 4, 5, 6]), ids(&[1, 3, 4]));
        assert_eq!(voters(&state, &[1, 2, 3, 6]), ids(&[1, 2, 3]), "two at one site, no dish");
        assert_eq!(voters(&state, &[1, 3]), ids(&[1]), "two would only die together");
        let advice = suggest(&state, &ids(&[1, 2, 3, 4, 6]));
        let why: Vec<RoleReason> = advice.into_iter().map(|one| one.why).collect();
        let fibre = RoleReason::Fits(GroundPath::Fibre);
        let enough = RoleReason::Enough(3);
        assert_eq!(why, [fibre, enough, fibre, fibre, RoleReason::Silent, RoleReason::Satellite]);
    }

    #[test]
    fn a_silent_voter_is_replaced_by_a_node_that_answers_or_kept() {
        let state = basin(&[1, 3, 4]);
        assert_eq!(voters(&state, &[1, 3, 5]), ids(&[1, 3, 5]));
        assert_eq!(voters(&state, &[1, 2, 3, 6]), ids(&[1, 2, 3]));
        assert_eq!(voters(&state, &[1, 3, 6]), ids(&[1, 3, 4]), "a lone voter stands no loss");
        let advice = suggest(&state, &ids(&[1, 3, 6]));
        assert_eq!(advice[3].why, RoleReason::Irreplaceable);
        assert_eq!(voters(&basin(&[1, 2, 3, 4, 5]), &[1, 3, 5]), ids(&[1, 2, 3, 4, 5]));
        assert_eq!(voters(&basin(&[1, 2, 3, 4]), &[1, 3, 4]), ids(&[1, 3, 4]), "as safe as four");
    }

    #[test]
    fn a_silent_voter_is_followed_by_a_wired_learner_of_another_site() {
        let state = basin(&[1, 3, 4]);
        assert_eq!(stand_in(&state, NodeId(3), &ids(&[2, 5, 6])), Some(NodeId(5)));
        assert_eq!(stand_in(&state, NodeId(3), &ids(&[2, 6])), Some(NodeId(2)));
        assert_eq!(stand_in(&state, NodeId(3), &ids(&[6])), None);
        assert_eq!(stand_in(&state, NodeId(6), &ids(&[2])), None, "a dish is left alone");
    }
}
