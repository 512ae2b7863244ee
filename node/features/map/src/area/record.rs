//! An area warning as the sum of its facts: the area, the frozen list, and each part's outcome.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::geo::Point;
use weir_model::id::{IntentId, NodeId, PersonId, RecordId, SiteId, UnitId, WallMs};
use weir_model::intent::Mode;
use weir_model::record::{RecordEntry, RecordState};

use super::order::{AreaOrder, AreaTerms, PlannedPart};

/// So many corners, or units, fit one fact.
const CORNERS_PER_FACT: usize = 100;
const UNITS_PER_FACT: usize = 50;
/// How long after a part's deadline the sending node has surely said what became of it.
const OUTCOME_TIMEOUT_MS: u64 = 60_000;

/// What became of a part. `started` says that its site has begun, not that anybody was reached.
/// Those from `stopping` on follow a stop: `stands` if the site refused it, `finished` if the run
/// was over already, `taken_back` if it never began. Of two reports, the later in this list holds.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub(super) enum AreaPartState {
    Sending,
    Unknown,
    NotDelivered,
    Refused,
    Started,
    Stopping,
    StopUnknown,
    Stands,
    TakenBack,
    Finished,
    Stopped,
}

impl AreaPartState {
    pub(super) fn is_pending(self) -> bool {
        matches!(self, Self::Sending | Self::Stopping)
    }

    pub(super) fn is_missed(self) -> bool {
        matches!(self, Self::Unknown | Self::NotDelivered | Self::Refused)
    }

    /// Whether its site may still be carrying it out, or may yet begin.
    pub(super) fn may_run(self) -> bool {
        self < Self::TakenBack && !matches!(self, Self::NotDelivered | Self::Refused)
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(super) enum AreaEvent {
    Outline {
        index: u16,
        corners: Vec<Point>,
    },
    Units {
        units: Vec<UnitId>,
    },
    Part {
        index: u16,
        part: PlannedPart,
    },
    /// It follows the three above, which mean nothing without it. Its text is the warning's.
    Ordered {
        terms: AreaTerms,
        not_after: WallMs,
        zones: usize,
        people: usize,
    },
    /// Its texts, if any, are the site's reason in Chinese and English.
    Answered {
        index: u16,
        site: SiteId,
        state: AreaPartState,
    },
    Stopped,
    /// Somebody sees to these parts, which were not carried out.
    Taken {
        parts: Vec<u16>,
    },
}

impl AreaEvent {
    /// The events of a new warning, in the order in which they are written.
    pub(super) fn of(order: &AreaOrder, parts: Vec<PlannedPart>, not_after: WallMs) -> Vec<Self> {
        let zones = parts.iter().map(|part| part.targets.zones.len()).sum();
        let people = parts.iter().map(|part| part.targets.people.len()).sum();
        let outline = (0..).zip(order.selection.outline.chunks(CORNERS_PER_FACT));
        let units = Vec::from_iter(order.selection.units.iter().cloned());
        outline
            .map(|(index, corners)| Self::Outline { index, corners: corners.to_vec() })
            .chain(units.chunks(UNITS_PER_FACT).map(|units| Self::Units { units: units.to_vec() }))
            .chain((0..).zip(parts).map(|(index, part)| Self::Part { index, part }))
            .chain([Self::Ordered { terms: order.terms, not_after, zones, people }])
            .collect()
    }
}

#[derive(Debug, Clone)]
pub(super) struct OrderedWarning {
    pub(super) at: WallMs,
    pub(super) node: NodeId,
    pub(super) site: SiteId,
    pub(super) who: PersonId,
    pub(super) text: String,
    pub(super) terms: AreaTerms,
    pub(super) not_after: WallMs,
}

#[derive(Debug, Default)]
pub(super) struct AreaRecord {
    pub(super) ordered: Option<OrderedWarning>,
    pub(super) outline: BTreeMap<u16, Vec<Point>>,
    pub(super) units: BTreeSet<UnitId>,
    pub(super) parts: BTreeMap<u16, PlannedPart>,
    answers: BTreeMap<u16, (AreaPartState, Vec<String>)>,
    pub(super) stopped: Option<(WallMs, PersonId)>,
    pub(super) taken: Option<(WallMs, PersonId)>,
    taken_parts: BTreeSet<u16>,
}

/// The id of a part's intent, and of its run. A site serves runs in the order of their ids, so the
/// part with the heads goes first.
pub(super) fn part_id(warning: RecordId, index: u16) -> IntentId {
    let mut id = warning.0;
    id[13] = !id[13];
    id[14..].copy_from_slice(&index.to_be_bytes());
    IntentId(id)
}

impl AreaRecord {
    /// The part that must reach its site before this one, which would otherwise take the lines
    /// from the heads. Parts go one by one until the lines are full, and the rest go together.
    pub(super) fn part_before(&self, index: u16) -> Option<u16> {
        let own = self.parts.get(&index).filter(|part| !part.targets.people.is_empty())?;
        let (mut before, mut people) = (None, 0);
        for (&earlier, PlannedPart { targets, .. }) in self.parts.range(..index) {
            let competes = targets.site == own.targets.site && !targets.people.is_empty();
            if competes && people < usize::from(own.lines) {
                (before, people) = (Some(earlier), people + targets.people.len());
            }
        }
        before
    }

    /// What was last reported of a part, whether or not somebody has stopped the warning since.
    pub(super) fn answered(&self, index: u16) -> AreaPartState {
        self.answers.get(&index).map_or(AreaPartState::Sending, |(state, _)| *state)
    }

    pub(super) fn reason(&self, index: u16) -> Option<BilingualText> {
        let [zh, en] = self.answers.get(&index)?.1.as_slice() else { return None };
        Some(BilingualText { zh: zh.clone(), en: en.clone() })
    }

    pub(super) fn state(&self, index: u16, now: WallMs) -> AreaPartState {
        let is_overdue = |one: &OrderedWarning| now > one.not_after.plus_ms(OUTCOME_TIMEOUT_MS);
        match self.answered(index) {
            state if self.stopped.is_some() && state.may_run() => {
                state.max(AreaPartState::Stopping)
            }
            AreaPartState::Sending if self.ordered.as_ref().is_some_and(is_overdue) => {
                AreaPartState::Unknown
            }
            state => state,
        }
    }

    /// The parts of a real warning that were perhaps not carried out, and that nobody sees to.
    pub(super) fn missed(&self, now: WallMs) -> impl Iterator<Item = (&u16, &PlannedPart)> {
        let is_real = self.ordered.as_ref().is_some_and(|one| one.terms.mode == Mode::Real);
        let waits = is_real && self.stopped.is_none();
        let all = self.parts.iter().filter(|(index, _)| !self.taken_parts.contains(*index));
        all.filter(move |(index, _)| waits && self.state(**index, now).is_missed())
    }
}

impl RecordState for AreaRecord {
    const KIND: &'static str = "area_warning";
    type Event = AreaEvent;

    /// Two nodes may both take a repeated request. They write the same area and the same lists.
    fn fold(&mut self, entry: RecordEntry<AreaEvent>) {
        let RecordEntry { node, site, at, who, event, texts } = entry;
        match event {
            AreaEvent::Outline { index, corners } => _ = self.outline.insert(index, corners),
            AreaEvent::Units { units } => self.units.extend(units),
            AreaEvent::Part { index, part } => keep_greater(&mut self.parts, index, part),
            AreaEvent::Ordered { terms, not_after, .. } => {
                if let Some(who) = who
                    && self.ordered.as_ref().is_none_or(|old| (at, node) < (old.at, old.node))
                {
                    let text = texts.into_iter().next().unwrap_or_default();
                    self.ordered =
                        Some(OrderedWarning { at, node, site, who, text, terms, not_after });
                }
            }
            AreaEvent::Answered { index, state, .. } => {
                keep_greater(&mut self.answers, index, (state, texts));
            }
            AreaEvent::Stopped => self.stopped = self.stopped.take().max(who.map(|who| (at, who))),
            AreaEvent::Taken { parts } => {
                self.taken = self.taken.take().max(who.map(|who| (at, who)));
                self.taken_parts.extend(parts);
            }
        }
    }

    fn is_open(&self) -> bool {
        self.ordered.as_ref().is_some_and(|ordered| {
            self.parts.keys().any(|index| self.state(*index, ordered.at).is_pending())
                || self.missed(ordered.at).next().is_some()
        })
    }

    fn level(_: &AreaEvent) -> u8 {
        THIRD_LEVEL
    }
}

fn keep_greater<T: Ord>(all: &mut BTreeMap<u16, T>, index: u16, new: T) {
    if all.get(&index).is_none_or(|old| *old < new) {
        all.insert(index, new);
    }
}
