//! Whether the cluster can still decide when a voter loses its vote or stops.

use std::collections::BTreeSet;

use weir_model::id::NodeId;

pub(crate) fn is_majority(answering: usize, voters: usize) -> bool {
    answering * 2 > voters
}

/// The voters of which a majority must answer before `node` loses its vote. Returns `None` if it
/// has no vote, or the last one, whose removal the decision itself refuses.
pub(crate) fn remaining_voters(
    mut voters: BTreeSet<NodeId>,
    node: NodeId,
) -> Option<BTreeSet<NodeId>> {
    (voters.remove(&node) && !voters.is_empty()).then_some(voters)
}

/// Why a voter should not stop yet.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum StopObstacle {
    OnlyVoter,
    NoMajority,
    StillLeads,
    NoLeader,
}

/// What a voter that is about to stop sees of the cluster.
pub(crate) struct StoppingVoter {
    /// This includes the node itself, which keeps its vote while it is stopped.
    pub(crate) voters: usize,
    pub(crate) others_answering: usize,
    pub(crate) has_ready_partner: bool,
    pub(crate) is_leader: bool,
    pub(crate) knows_leader: bool,
}

impl StoppingVoter {
    pub(crate) fn obstacle(&self) -> Option<StopObstacle> {
        if self.voters == 1 && !self.has_ready_partner {
            Some(StopObstacle::OnlyVoter)
        } else if !is_majority(self.others_answering, self.voters) {
            Some(StopObstacle::NoMajority)
        } else if self.is_leader {
            Some(StopObstacle::StillLeads)
        } else {
            (!self.knows_leader).then_some(StopObstacle::NoLeader)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn half_of_the_voters_is_no_majority() {
        let least = |voters| (0..=voters).find(|answering| is_majority(*answering, voters));
        assert_eq!([1, 2, 3, 4, 5].map(least), [1, 2, 2, 3, 3].map(Some));
    }

    #[test]
    fn nobody_is_asked_about_a_learner_or_the_last_voter() {
        let (one, other) = (NodeId(1), NodeId(2));
        assert_eq!(remaining_voters([one, other].into(), one), Some(BTreeSet::from([other])));
        assert_eq!(remaining_voters([other].into(), one), None);
        assert_eq!(remaining_voters([one].into(), one), None);
    }

    #[test]
    fn a_voter_may_stop_once_the_others_have_a_majority_and_a_leader() {
        let free = StoppingVoter {
            voters: 3,
            others_answering: 2,
            has_ready_partner: false,
            is_leader: false,
            knows_leader: true,
        };
        assert_eq!(free.obstacle(), None);
        let leader = StoppingVoter { is_leader: true, ..free };
        let alone = StoppingVoter { voters: 1, others_answering: 0, ..leader };
        for (voter, obstacle) in [
            (StoppingVoter { knows_leader: false, ..free }, StopObstacle::NoLeader),
            (StoppingVoter { voters: 4, ..leader }, StopObstacle::NoMajority),
            (StoppingVoter { has_ready_partner: true, ..alone }, StopObstacle::NoMajority),
            (leader, StopObstacle::StillLeads),
            (alone, StopObstacle::OnlyVoter),
        ] {
            assert_eq!(voter.obstacle(), Some(obstacle));
        }
    }
}
