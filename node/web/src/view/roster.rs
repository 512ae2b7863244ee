//! How many people a step has reached, and how many it must reach.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use weir_dispatch::plan::{StepStatus, TargetStatus};
use weir_model::directory::{CallRoster, Need, Step, StepKind};
use weir_model::id::PersonId;
use weir_model::journal::{StepState, Target};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Roster")]
pub(crate) struct RosterProgress {
    /// Members who acknowledged, or for whom somebody did; of a message, whose
    /// message was accepted.
    reached: usize,
    of: usize,
    /// Different people who acknowledged: who stands in for two is one.
    people: usize,
    /// As many are wanted; `None`: every member.
    need: Option<u32>,
    /// Who is being called or written to now.
    under_way: usize,
    unknown: usize,
}

/// `planned`: the step as it stands in the version that runs, where that is known.
pub(crate) fn of(planned: Option<&Step>, step: &StepStatus) -> Option<RosterProgress> {
    let persons = || step.targets.iter().filter(|one| matches!(one.target, Target::Person(_)));
    persons().next()?;
    let people: BTreeSet<&PersonId> = persons().filter_map(|one| one.by.as_ref()).collect();
    let in_state = |state| move |one: &&TargetStatus| one.state == state;
    Some(RosterProgress {
        reached: persons().filter(in_state(StepState::Done)).count(),
        of: persons().count(),
        people: people.len(),
        need: planned.and_then(need),
        under_way: persons().filter(in_state(StepState::Running)).count(),
        unknown: persons().filter(in_state(StepState::Unknown)).count(),
    })
}

fn need(step: &Step) -> Option<u32> {
    match &step.kind {
        StepKind::CallRoster(CallRoster { need: Need::Count(need), .. }) => Some(*need),
        _ => None,
    }
}
