//! What a site orders for an alarm without a person: a plan run with a cause. The engine carries it
//! out like any other.

use serde::{Deserialize, Serialize};

use crate::directory::{ConferenceOpen, Level, RosterName};
use crate::id::{ActivationId, Hash, PlanId, RecordId};

/// Stands for the plan in the run of an alarm. Only ids with the prefix of pages are reserved.
pub const ALARM_CALL_PLAN: &str = "page.alarm-call";
pub const ALARM_CONFERENCE_PLAN: &str = "page.alarm-conference";

/// A plan run that a site orders for an alarm without a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlarmResponse {
    /// The cause; of several, the gravest.
    pub alarm: RecordId,
    pub level: Level,
    pub action: AlarmAction,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AlarmAction {
    /// Rings a roster in its order until somebody presses 1.
    Call {
        roster: RosterName,
        text: String,
    },
    Conference(ConferenceOpen),
    /// Where the site's policy lets alarms of this level do so.
    Launch {
        plan: PlanId,
        version: Hash,
    },
    /// Ends a call, because its alarms were acknowledged otherwise.
    Stop {
        activation: ActivationId,
    },
}

impl AlarmResponse {
    pub fn is_plan_of_one(plan: &PlanId) -> bool {
        [ALARM_CALL_PLAN, ALARM_CONFERENCE_PLAN].contains(&plan.as_str())
    }
}
