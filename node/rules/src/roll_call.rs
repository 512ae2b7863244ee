//! A roll call (查岗点名) as a record. One site calls it; each site that is named rings its own duty
//! room and says who answered. A site that hears of it too late rings nobody.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::id::{Hash, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

/// No telephone begins to ring later than this after the call.
pub const ROLL_CALL_DURATION_MS: u64 = 5 * 60_000;
/// For the last call to end and its result to travel.
const RESULT_TIMEOUT_MS: u64 = 2 * 60_000;

/// A duty room's status in a roll call.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Attendance {
    Waiting,
    Ringing,
    /// Somebody on duty has typed their sign-in code.
    Present,
    /// Somebody pressed `#`; an officer has no code that could be checked.
    Answered,
    WrongCode,
    Absent,
    NoTelephone,
    /// The site has not heard of it in time, or its answer has not come.
    NotReached,
    /// The node stopped while the telephone rang.
    Unknown,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum RollCallEvent {
    Called {
        sites: Vec<SiteId>,
    },
    /// Written before the duty room is rung, so that a restart does not ring it again.
    Ringing,
    Result {
        attendance: Attendance,
        person: Option<PersonId>,
        number: Option<String>,
    },
    /// The calling site waits no longer.
    Closed,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RollCallOrder {
    pub at: WallMs,
    pub site: SiteId,
    /// `None`: the schedule.
    pub who: Option<PersonId>,
    pub sites: Vec<SiteId>,
}

impl RollCallOrder {
    pub fn until(&self) -> WallMs {
        self.at.plus_ms(ROLL_CALL_DURATION_MS)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RollCallResult {
    pub attendance: Attendance,
    pub at: WallMs,
    pub person: Option<PersonId>,
    pub number: Option<String>,
}

/// A roll call (查岗点名) of duty rooms, with who answered at each site.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RollCall {
    /// `None`: that fact has not come here.
    pub order: Option<RollCallOrder>,
    pub ringing: BTreeSet<SiteId>,
    pub results: BTreeMap<SiteId, RollCallResult>,
    is_closed: bool,
}

impl RollCall {
    /// The same at both nodes of a site, so that they make one roll call.
    pub fn scheduled_id(site: &SiteId, due: WallMs) -> RecordId {
        let parts = [Self::KIND.as_bytes(), site.as_str().as_bytes(), &due.0.to_be_bytes()];
        RecordId(Hash::of(&parts).0.first_chunk().copied().unwrap_or_default())
    }

    pub fn is_over(&self, now: WallMs) -> bool {
        let is_over = |order: &RollCallOrder| {
            order.sites.iter().all(|site| self.results.contains_key(site))
                || now > order.until().plus_ms(RESULT_TIMEOUT_MS)
        };
        self.is_closed || self.order.as_ref().is_some_and(is_over)
    }

    pub fn attendance(&self, site: &SiteId, now: WallMs) -> Attendance {
        match (self.results.get(site), self.ringing.contains(site), self.is_over(now)) {
            (Some(result), ..) => result.attendance,
            (None, true, false) => Attendance::Ringing,
            (None, false, false) => Attendance::Waiting,
            (None, _, true) => Attendance::NotReached,
        }
    }
}

impl RecordState for RollCall {
    const KIND: &'static str = "roll_call";
    type Event = RollCallEvent;

    fn fold(&mut self, entry: RecordEntry<RollCallEvent>) {
        let RecordEntry { site, at, who, event, .. } = entry;
        match event {
            RollCallEvent::Called { sites } => {
                let order = RollCallOrder { at, site, who, sites };
                self.order = self.order.take().into_iter().chain([order]).min();
            }
            RollCallEvent::Ringing => _ = self.ringing.insert(site),
            RollCallEvent::Result { attendance, person, number } => {
                // In a pair, the node that saw the call end knows better than one that took over.
                let result = RollCallResult { attendance, at, person, number };
                let known = self.results.entry(site).or_insert_with(|| result.clone());
                *known = result.min(known.clone());
            }
            RollCallEvent::Closed => self.is_closed = true,
        }
    }

    fn is_open(&self) -> bool {
        self.order.is_some() && !self.is_closed
    }
}
