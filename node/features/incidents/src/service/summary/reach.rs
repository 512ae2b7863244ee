//! Whom warnings reached. Evidence is never rounded up: a message that a gateway took is only
//! sent, and a mild warning or an all-clear does not make up for a missed evacuation.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::message;
use weir_core::fact_text::plans;
use weir_dispatch::plan::{ActivationStatus, TargetStatus};
use weir_model::bilingual::BilingualText;
use weir_model::directory::{Grade, Level};
use weir_model::id::{PersonId, WallMs};
use weir_model::journal::{Proof, StepState, Target};

use super::hand_calls::HandCall;

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reach {
    Missed,
    Unknown,
    Pending,
    Sent,
    Reached,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ReachCounts {
    /// The person or a stand-in acknowledged, the person then answered a call made by hand, or
    /// the loudspeakers answered.
    pub(crate) reached: usize,
    /// A message or a page went out, and nothing says that it arrived.
    pub(crate) sent: usize,
    pub(crate) pending: usize,
    pub(crate) unknown: usize,
    pub(crate) missed: usize,
}

/// What became of one warning for one person or zone.
#[derive(Debug, Clone)]
pub(super) struct Contact {
    pub(super) reach: Reach,
    pub(super) reason: BilingualText,
    pub(super) stand_in: Option<PersonId>,
    /// Who called by hand when the warning had not reached the person, and when.
    pub(super) called_by: Option<(String, WallMs)>,
    /// A call or a page says more than a message does.
    is_spoken: bool,
}

pub(super) type Contacts = BTreeMap<Target, Contact>;

impl Contact {
    pub(super) fn in_state(state: StepState) -> Self {
        let reach = match state {
            StepState::Done => Reach::Sent,
            StepState::Unknown => Reach::Unknown,
            _ if state.is_over() => Reach::Missed,
            _ => Reach::Pending,
        };
        let reason = plans::state(state);
        Self { reach, reason, stand_in: None, called_by: None, is_spoken: false }
    }

    fn after(self, call: Option<&HandCall>) -> Self {
        let Some(call) = call.filter(|_| self.reach != Reach::Reached) else { return self };
        Self { reach: Reach::Reached, called_by: Some((call.caller.clone(), call.at)), ..self }
    }

    /// `None`: enough others had answered, so the plan had no need of this one.
    fn of(one: &TargetStatus, kind: Option<&str>) -> Option<Self> {
        // Where the plan is gone, only the evidence tells a message from a call.
        let is_sent = one.attempts.iter().any(|attempt| attempt.proof == Proof::accepted());
        let is_message = kind.map_or(is_sent, |kind| kind == "message");
        let mut results = one.attempts.iter().rev().filter_map(|attempt| attempt.result.as_ref());
        let failure = results.find_map(|result| plans::why(&one.target, result));
        if one.state == StepState::Skipped && failure.is_none() {
            return None;
        }
        let mut contact = Self { is_spoken: !is_message, ..Self::in_state(one.state) };
        let proofs = one.attempts.iter().map(|attempt| attempt.proof);
        let proof = proofs
            .filter(|proof| proof.grade > Some(Grade::Sent))
            .max_by_key(|proof| proof.reached);
        contact.reason = failure.unwrap_or(contact.reason);
        let is_done = one.state == StepState::Done;
        let is_stopped = matches!(one.state, StepState::Vetoed | StepState::Superseded);
        match (&one.target, proof) {
            (Target::Person(who), _) if is_done && !is_message => {
                contact.reach = Reach::Reached;
                contact.stand_in = one.by.clone().filter(|by| by != who);
            }
            (Target::Zone(_), Some(proof)) if proof.reached < proof.of && one.state.is_over() => {
                let share = format!("{}/{}", proof.reached, proof.of);
                contact.reach = Reach::Missed;
                contact.reason =
                    message(format!("仅 {share} 只喇叭播出"), format!("only {share} played"));
            }
            // A page that was stopped while it played has been heard.
            (Target::Zone(_), Some(_)) if is_done || is_stopped => contact.reach = Reach::Reached,
            _ => {}
        }
        Some(contact)
    }
}

/// A person is reached if any step of the run did so; a zone has to play all of its pages.
pub(super) fn of_run(run: &ActivationStatus) -> Contacts {
    let mut all: Vec<(Target, Contact)> = Vec::new();
    for step in &run.steps {
        let kind = step.kind.as_deref();
        let warned = step
            .targets
            .iter()
            .filter(|one| matches!(one.target, Target::Person(_) | Target::Zone(_)));
        all.extend(warned.filter_map(|one| Some((one.target.clone(), Contact::of(one, kind)?))));
    }
    all.sort_by_key(|(target, one)| match target {
        Target::Zone(_) => (None, Reverse(one.reach)),
        _ => (Some((one.is_spoken, one.reach)), Reverse(one.reach)),
    });
    last_of_each(all)
}

/// Each person and zone by the gravest warning, and among equally grave ones by the last. A
/// person whom it did not reach is reached by the first call that was made by hand after it.
pub(super) fn overall<'a>(
    warnings: impl Iterator<Item = (Level, WallMs, &'a Contacts)>,
    calls: &[HandCall],
) -> Contacts {
    let mut all = Vec::new();
    for (level, at, contacts) in warnings.filter(|(level, ..)| *level != Level::Clear) {
        all.extend(contacts.iter().map(|one| ((level, one.1.reach != Reach::Sent, at), one)));
    }
    all.sort_by_key(|one| one.0);
    let mut by_callee: BTreeMap<Target, Vec<&HandCall>> = BTreeMap::new();
    for call in calls {
        by_callee.entry(Target::Person(call.callee.clone())).or_default().push(call);
    }
    last_of_each(all.into_iter().map(|((.., at), (target, contact))| {
        let later = by_callee.get(target).into_iter().flatten().filter(|call| call.at >= at);
        (target.clone(), contact.clone().after(later.min_by_key(|call| call.at).copied()))
    }))
}

fn last_of_each(all: impl IntoIterator<Item = (Target, Contact)>) -> Contacts {
    let mut contacts = Contacts::new();
    contacts.extend(all);
    contacts
}

impl ReachCounts {
    /// The counts of people, then those of zones.
    pub(super) fn of(contacts: &Contacts) -> [Self; 2] {
        [false, true].map(|of_zones| {
            let kind =
                contacts.iter().filter(|(one, _)| matches!(one, Target::Zone(_)) == of_zones);
            let count = |reach| kind.clone().filter(|(_, one)| one.reach == reach).count();
            Self {
                reached: count(Reach::Reached),
                sent: count(Reach::Sent),
                pending: count(Reach::Pending),
                unknown: count(Reach::Unknown),
                missed: count(Reach::Missed),
            }
        })
    }

    pub(super) fn total(&self) -> usize {
        self.reached + self.sent + self.pending + self.unknown + self.missed
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn step(kind: &str, state: &str, grade: Option<&str>, of: u16) -> Value {
        let target =
            if kind == "pa.play" { json!({ "Zone": "5401" }) } else { json!({ "Person": "head" }) };
        let proof = json!({ "grade": grade, "reached": 1, "of": of, "siren": false });
        let attempts = [json!({ "attempt": 1, "why": "Plan", "epoch": 1, "proof": proof })];
        let targets = [json!({ "target": target, "state": state, "attempts": attempts })];
        json!({ "id": "s", "kind": kind, "state": state, "elsewhere": [], "targets": targets })
    }

    fn run(steps: &[&Value]) -> Contacts {
        let run = json!({
            "id": "a7".repeat(16), "plan": "P", "version": "00".repeat(32), "level": "red",
            "mode": "real", "launches": [], "started": 1, "steps": steps,
        });
        of_run(&serde_json::from_value(run).unwrap())
    }

    fn reach(contacts: &Contacts) -> Option<Reach> {
        contacts.values().next().map(|one| one.reach)
    }

    #[test]
    fn evidence_is_not_rounded_up() {
        let text = step("message", "done", Some("sent"), 1);
        assert_eq!(reach(&run(&[&text])), Some(Reach::Sent));
        let no_key = step("call.roster", "failed", Some("answered"), 1);
        assert_eq!(reach(&run(&[&no_key, &text])), Some(Reach::Missed));
        let (alert, evacuation) =
            (step("pa.play", "done", Some("receiving"), 1), step("pa.play", "failed", None, 1));
        assert_eq!(reach(&run(&[&alert, &evacuation])), Some(Reach::Missed));
        for (step, expected) in [
            (step("call.roster", "skipped", None, 1), None),
            (step("pa.play", "done", Some("sent"), 1), Some(Reach::Sent)),
            (step("pa.play", "failed", Some("receiving"), 3), Some(Reach::Missed)),
            (step("pa.play", "vetoed", Some("receiving"), 1), Some(Reach::Reached)),
            (step("pa.play", "unknown", None, 1), Some(Reach::Unknown)),
        ] {
            assert_eq!(reach(&run(&[&step])), expected, "{step}");
        }
    }

    #[test]
    fn only_an_equally_grave_warning_makes_up_for_a_missed_one() {
        let missed = run(&[&step("call.roster", "unreachable", None, 1)]);
        let heard = run(&[&step("call.roster", "done", Some("heard"), 1)]);
        for level in [Level::Clear, Level::Yellow, Level::Red] {
            let night = [(Level::Red, WallMs(1), &missed), (level, WallMs(2), &heard)];
            assert_eq!(
                reach(&overall(night.into_iter(), &[])) == Some(Reach::Reached),
                level == Level::Red
            );
        }
    }
}
