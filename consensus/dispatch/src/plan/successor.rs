//! One node of a site goes on with what the other had under way. It first writes that
//! down in its own journal, which then tells the whole story by itself. Nothing here is
//! carried out, and what has ended long ago is left where it is.

use std::collections::BTreeSet;

use weir_model::codec;
use weir_model::directory::Directory;
use weir_model::id::{ActivationId, CallId, ConferenceId, IntentId, NodeId, WallMs};
use weir_model::intent::IntentStatus;
use weir_model::journal::{Fact, FactBody};

use super::engine::PlanEngine;
use super::run_record::RunFact;
use super::stored_intents::StoredIntent;

/// What is taken over.
#[derive(Debug, Default)]
struct HandoverState {
    runs: BTreeSet<ActivationId>,
    intents: BTreeSet<IntentId>,
    calls: BTreeSet<CallId>,
    conferences: BTreeSet<ConferenceId>,
}

impl HandoverState {
    /// Whatever one of the two holds to be under way, the other may have ended.
    fn of(theirs: &PlanEngine, ours: &PlanEngine, now: WallMs) -> Self {
        let run = |known: &StoredIntent| match &known.status {
            Some(IntentStatus::Started { activation } | IntentStatus::Joined { activation }) => {
                Some(*activation)
            }
            Some(_) | None => None,
        };
        // One that comes again must find its answer, though its run is over.
        let open = |known: &&StoredIntent| known.intent.not_after >= now;
        let runs = [theirs, ours].into_iter().flat_map(|home| home.running().map(|run| run.id));
        let answered = theirs.intents.values().filter(open).filter_map(run);
        let runs: BTreeSet<ActivationId> = runs.chain(answered).collect();
        let began = |known: &StoredIntent| run(known).is_some_and(|run| runs.contains(&run));
        let intents = theirs.intents.iter().filter(|(_, known)| open(known) || began(known));
        let intents = intents.map(|(id, _)| *id).collect();
        let calls = theirs.calls.going_on().chain(ours.calls.going_on()).collect();
        let conferences = theirs.conferences.going_on().chain(ours.conferences.going_on());
        Self { runs, intents, calls, conferences: conferences.collect() }
    }

    fn steers(&self, status: &IntentStatus) -> bool {
        let starts = matches!(
            status,
            IntentStatus::Started { .. }
                | IntentStatus::Joined { .. }
                | IntentStatus::Outranked { .. }
        );
        !starts && status.activation().is_some_and(|run| self.runs.contains(&run))
    }

    fn holds(&self, fact: &FactBody) -> bool {
        match fact {
            FactBody::IntentReceived { signed } => {
                signed.open().is_ok_and(|intent| self.intents.contains(&intent.id))
            }
            FactBody::IntentJudged { intent, status } => {
                self.intents.contains(intent) || self.steers(status)
            }
            FactBody::CallAnswered { call, .. }
            | FactBody::CallChanged { call, .. }
            | FactBody::CallEnded { call, .. } => self.calls.contains(call),
            FactBody::ConferenceOpened { conference, .. }
            | FactBody::ConferenceJoined { conference, .. }
            | FactBody::ConferenceLeft { conference, .. }
            | FactBody::ConferenceEnded { conference, .. } => self.conferences.contains(conference),
            // What belongs to no run is history.
            _ => RunFact::of(fact).is_some_and(|fact| self.runs.contains(&fact.run)),
        }
    }
}

impl PlanEngine {
    /// What this node must write down, and then [`read`](Self::read), before it goes on
    /// where the site's other node stopped. `facts`: that node's journal, oldest first.
    pub fn inherits(
        &self,
        from: NodeId,
        facts: &[Fact],
        directory: &Directory,
        now: WallMs,
    ) -> Vec<FactBody> {
        let theirs = Self::replay(self.site.clone(), from, 0, facts, directory);
        let estate = HandoverState::of(&theirs, self, now);
        let worth = |fact: &Fact| {
            let earlier = fact.body.inherited();
            if !estate.holds(earlier.as_ref().map_or(&fact.body, |one| &one.body)) {
                return None;
            }
            match &fact.body {
                FactBody::Inherited { fact } => Some(fact.clone()),
                // Longer than a fact may be it was never written.
                _ => codec::encode(fact).ok(),
            }
        };
        facts.iter().filter_map(worth).map(|fact| FactBody::Inherited { fact }).collect()
    }
}
