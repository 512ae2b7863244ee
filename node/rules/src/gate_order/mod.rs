//! A gate order (调度令) as a record: drafted, reviewed and signed at one site; signed for, carried
//! out and reported at another. The fact that issues it holds all of it, so the site that carries
//! it out needs no other.

mod concerns;
mod drafting;
mod execution;
mod lost_disk;
mod numbering;
mod refusal;
mod replacement;
mod steps;
#[cfg(test)]
mod tests;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::{Amount, Element, GateOrderKind, OrderScope};
use weir_model::id::{PersonId, RecordId, SiteId, StationId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub use concerns::{OrderComparison, OrderConcern};
pub use numbering::{NumberSeries, find_by_number};
pub use refusal::OrderRefusal;
pub use steps::OrderStep;

/// What is ordered, or what came of it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OrderFigures {
    pub outflow: Option<Amount>,
    pub level: Option<Amount>,
    pub gates_open: Option<u16>,
    pub turbines: Option<u16>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderTerms {
    pub from: SiteId,
    pub to: SiteId,
    pub kind: GateOrderKind,
    pub execute_at: WallMs,
    /// 立即: a draft whose time is that of its signature. It came with format level 3.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_immediate: bool,
    pub figures: OrderFigures,
    /// Whose readings it is compared with.
    pub station: Option<StationId>,
    /// People downstream are warned first.
    pub needs_warning: bool,
    pub replaces: Option<RecordId>,
}

/// In the order of a fact's texts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OrderTexts {
    /// 文号
    pub number: String,
    /// 调度对象
    pub object: String,
    /// 依据
    pub basis: String,
    pub instruction: String,
    /// 抄送
    pub copies: String,
    /// The number of a government's approval.
    pub approval: String,
    /// 调度管理单位
    pub authority: String,
    /// The number of the gate order that this one replaces.
    pub replaced_number: String,
}

impl OrderTexts {
    pub fn read(texts: &[String]) -> Self {
        let [number, object, basis, instruction, copies, approval, authority, replaced_number] =
            std::array::from_fn(|nth| texts.get(nth).cloned().unwrap_or_default());
        Self { number, object, basis, instruction, copies, approval, authority, replaced_number }
    }

    pub fn written(self) -> Vec<String> {
        let Self {
            number,
            object,
            basis,
            instruction,
            copies,
            approval,
            authority,
            replaced_number,
        } = self;
        vec![number, object, basis, instruction, copies, approval, authority, replaced_number]
    }
}

/// Who did something, and when.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct OrderStamp {
    pub at: WallMs,
    pub who: Option<PersonId>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OrderChannel {
    #[default]
    Console,
    /// Read back by whoever took it.
    Telephone,
    Fax,
    Message,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GateReading {
    pub element: Element,
    pub value: Amount,
    pub at: WallMs,
}

/// The first text of each is the order's number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum GateOrderEvent {
    Drafted {
        revision: u64,
        terms: OrderTerms,
    },
    Reviewed {
        revision: u64,
    },
    /// Given by `speaker` on the telephone and read back; either side writes it down.
    Spoken {
        terms: OrderTerms,
        speaker: PersonId,
        recording: Option<RecordId>,
    },
    Signed {
        terms: OrderTerms,
        drafted: OrderStamp,
        reviewed: Option<OrderStamp>,
    },
    /// Its second text names who took it, where another writes that down.
    SignedFor {
        channel: OrderChannel,
        recording: Option<RecordId>,
        of_withdrawal: bool,
    },
    /// The second text of the rest is a note.
    Warned,
    Begun,
    Reported {
        done_at: WallMs,
        figures: OrderFigures,
    },
    /// What the station read once it was done, and whether that or the report is off.
    Compared {
        readings: Vec<GateReading>,
        deviates: bool,
    },
    /// A deviation was looked into.
    Closed,
    Withdrawn {
        replaced_by: Option<RecordId>,
    },
}

/// The order as one fact words it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderWording {
    pub revision: u64,
    pub terms: OrderTerms,
    pub texts: OrderTexts,
    pub stamp: OrderStamp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OrderState {
    Draft,
    Reviewed,
    Issued,
    SignedFor,
    UnderWay,
    Reported,
    /// What was reported or measured is not what was ordered.
    Deviates,
    Done,
    Withdrawn,
    Replaced,
}

/// A gate order (调度令) as the sum of its facts, from the draft to the report.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GateOrder {
    /// The oldest first.
    pub entries: Vec<RecordEntry<GateOrderEvent>>,
}

pub type OrderEntry = RecordEntry<GateOrderEvent>;

impl OrderTerms {
    pub fn scope(&self, is_spoken: bool) -> OrderScope<'_> {
        OrderScope { to: &self.to, kind: self.kind, outflow: self.figures.outflow, is_spoken }
    }
}

impl OrderStamp {
    pub fn of(entry: &OrderEntry) -> Self {
        Self { at: entry.at, who: entry.who.clone() }
    }
}

impl GateOrder {
    /// The earliest of which `is_it` holds.
    pub fn first(&self, is_it: impl Fn(&GateOrderEvent) -> bool) -> Option<&OrderEntry> {
        self.entries.iter().find(|entry| is_it(&entry.event))
    }

    pub fn signed(&self) -> Option<&OrderEntry> {
        self.first(|event| matches!(event, GateOrderEvent::Signed { .. }))
    }

    pub fn spoken(&self) -> Option<&OrderEntry> {
        self.first(|event| matches!(event, GateOrderEvent::Spoken { .. }))
    }

    /// From when it is in force.
    pub fn issued(&self) -> Option<&OrderEntry> {
        self.spoken().or(self.signed())
    }

    pub fn withdrawn(&self) -> Option<&OrderEntry> {
        self.first(|event| matches!(event, GateOrderEvent::Withdrawn { .. }))
    }

    pub fn warned(&self) -> Option<&OrderEntry> {
        self.first(|event| *event == GateOrderEvent::Warned)
    }

    pub fn begun(&self) -> Option<&OrderEntry> {
        self.first(|event| *event == GateOrderEvent::Begun)
    }

    pub fn reported(&self) -> Option<&OrderEntry> {
        self.first(|event| matches!(event, GateOrderEvent::Reported { .. }))
    }

    pub fn compared(&self) -> Option<&OrderEntry> {
        self.first(|event| matches!(event, GateOrderEvent::Compared { .. }))
    }

    /// A spoken order was read back, which is signing for it.
    pub fn signed_for(&self) -> Option<&OrderEntry> {
        let is_it =
            |event: &_| matches!(event, GateOrderEvent::SignedFor { of_withdrawal: false, .. });
        self.spoken().or(self.first(is_it))
    }

    /// As it was signed, or else spoken, or else last drafted. `None`: no such fact has come here.
    pub fn wording(&self) -> Option<OrderWording> {
        let wording = |entry: &OrderEntry| {
            let (revision, terms) = match &entry.event {
                GateOrderEvent::Drafted { revision, terms } => (*revision, terms),
                GateOrderEvent::Spoken { terms, .. } | GateOrderEvent::Signed { terms, .. } => {
                    (0, terms)
                }
                _ => return None,
            };
            let (texts, stamp) = (OrderTexts::read(&entry.texts), OrderStamp::of(entry));
            Some(OrderWording { revision, terms: terms.clone(), texts, stamp })
        };
        let draft = || self.entries.iter().filter_map(wording).max_by_key(|one| one.revision);
        self.signed().or(self.spoken()).and_then(wording).or_else(draft)
    }

    /// Who drafted it, and who reviewed that draft.
    pub fn authors(&self) -> Option<(OrderStamp, Option<OrderStamp>)> {
        if let Some(GateOrderEvent::Signed { drafted, reviewed, .. }) =
            self.signed().map(|one| &one.event)
        {
            return Some((drafted.clone(), reviewed.clone()));
        }
        let OrderWording { revision, stamp, .. } = self.wording()?;
        let reviewed = self.first(|event| *event == GateOrderEvent::Reviewed { revision });
        Some((stamp, reviewed.map(OrderStamp::of)))
    }

    pub fn state(&self) -> OrderState {
        use GateOrderEvent::{Closed, Compared, Withdrawn};
        let is_closed = self.first(|event| *event == Closed).is_some();
        match (self.withdrawn().map(|one| &one.event), self.compared().map(|one| &one.event)) {
            (Some(Withdrawn { replaced_by: Some(_) }), _) => OrderState::Replaced,
            (Some(_), _) => OrderState::Withdrawn,
            (_, Some(Compared { deviates: true, .. })) if !is_closed => OrderState::Deviates,
            (_, Some(_)) => OrderState::Done,
            _ if self.reported().is_some() => OrderState::Reported,
            _ if self.begun().is_some() => OrderState::UnderWay,
            _ if self.signed_for().is_some() => OrderState::SignedFor,
            _ if self.issued().is_some() => OrderState::Issued,
            _ if self.authors().is_some_and(|(_, reviewed)| reviewed.is_some()) => {
                OrderState::Reviewed
            }
            _ => OrderState::Draft,
        }
    }

    /// Whether its site has yet to sign for its withdrawal.
    pub fn awaits_withdrawal(&self) -> bool {
        let is_seen =
            |event: &_| matches!(event, GateOrderEvent::SignedFor { of_withdrawal: true, .. });
        self.state() == OrderState::Withdrawn
            && self.issued().is_some()
            && self.first(is_seen).is_none()
    }

    pub fn awaits_writing(&self) -> bool {
        self.spoken().is_some() && self.signed().is_none() && self.withdrawn().is_none()
    }
}

impl RecordState for GateOrder {
    const KIND: &'static str = "gate_order";
    type Event = GateOrderEvent;

    /// Only the site that issues an order signs it, and only the two sides say what was spoken.
    fn fold(&mut self, entry: OrderEntry) {
        let counts = match &entry.event {
            GateOrderEvent::Drafted { terms, .. } | GateOrderEvent::Signed { terms, .. } => {
                terms.from == entry.site
            }
            GateOrderEvent::Spoken { terms, .. } => [&terms.from, &terms.to].contains(&&entry.site),
            _ => true,
        };
        if counts {
            let before =
                self.entries.partition_point(|one| (one.at, one.node) <= (entry.at, entry.node));
            self.entries.insert(before, entry);
        }
    }

    fn is_open(&self) -> bool {
        let is_over =
            matches!(self.state(), OrderState::Done | OrderState::Withdrawn | OrderState::Replaced);
        self.wording().is_some() && (!is_over || self.awaits_withdrawal() || self.awaits_writing())
    }
}
