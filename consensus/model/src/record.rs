//! Records: an alarm, a recording. Each is the sum of the facts that name it, whichever site wrote
//! them. Folding never refuses: what this version cannot read is passed over.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::format::SEALED_LEVEL;
use crate::id::{NodeId, PersonId, RecordId, SiteId, WallMs};
use crate::journal::{Fact, FactBody, RecordEvent};

/// The version of the JSON in a fact's body. Keys may be added without raising it.
const BODY_VERSION: u16 = 1;
/// The key of an event that says which one it is.
const EVENT_TAG: &str = "what";

/// What the facts of one record add up to. Sites' clocks differ, so the result must not depend on
/// the order in which facts of different nodes are folded.
pub trait RecordState: Default {
    /// Such as `alarm`.
    const KIND: &'static str;
    /// An enum with `#[serde(tag = "what")]`.
    type Event: Serialize + DeserializeOwned;

    fn fold(&mut self, entry: RecordEntry<Self::Event>);

    /// Whether somebody has yet to do something about it. These are listed without a search.
    fn is_open(&self) -> bool;

    /// The format level that the cluster must have before this event is written.
    fn level(_event: &Self::Event) -> u8 {
        SEALED_LEVEL
    }

    fn of(facts: &[Fact]) -> Self {
        let mut state = Self::default();
        facts.iter().filter_map(RecordEntry::read::<Self>).for_each(|entry| state.fold(entry));
        state
    }
}

/// One event, with where and when it was written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordEntry<E> {
    pub node: NodeId,
    pub site: SiteId,
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub event: E,
    /// Numbers, names and notes: they can be erased.
    pub texts: Vec<String>,
}

/// What every event says, whatever its kind.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecordHeader {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub who: Option<PersonId>,
    /// Sites that are sent the fact until they have it, whether or not they keep this journal.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub to: Vec<SiteId>,
    /// The time under which lists show the record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub listed: Option<WallMs>,
}

#[derive(Serialize, Deserialize)]
struct RecordBody<E> {
    #[serde(flatten)]
    header: RecordHeader,
    event: E,
}

impl<E: DeserializeOwned> RecordEntry<E> {
    /// `None`: the fact is about something else, or says what only a later version knows.
    pub fn read<R: RecordState<Event = E>>(fact: &Fact) -> Option<Self> {
        let FactBody::Record(event) = &fact.body else { return None };
        if event.record_kind() != R::KIND || event.version != BODY_VERSION {
            return None;
        }
        let RecordBody { header, event: read } = serde_json::from_slice(&event.body).ok()?;
        let (node, site, at) = (fact.id.node, fact.site.clone(), fact.at);
        Some(Self { node, site, at, who: header.who, event: read, texts: event.texts.clone() })
    }
}

impl RecordEvent {
    pub fn new<R: RecordState>(
        record: RecordId,
        header: RecordHeader,
        event: &R::Event,
        texts: Vec<String>,
    ) -> Self {
        // Events are plain data, which JSON always holds.
        let event = serde_json::to_value(event).unwrap_or_default();
        let what = event.get(EVENT_TAG).and_then(|tag| tag.as_str()).unwrap_or_default();
        let kind = format!("{}.{what}", R::KIND);
        let body = serde_json::to_vec(&RecordBody { header, event }).unwrap_or_default();
        Self { kind, version: BODY_VERSION, record, texts, body }
    }

    /// `alarm` of `alarm.raised`.
    pub fn record_kind(&self) -> &str {
        self.kind.split_once('.').map_or(&self.kind, |(kind, _)| kind)
    }

    pub fn header(&self) -> RecordHeader {
        serde_json::from_slice(&self.body).unwrap_or_default()
    }
}

/// Something that people turn on and off at several sites. Who knew of a change overrules it; of
/// two changes that did not know of each other, *on* wins.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Switch {
    revision: u64,
    pub on: bool,
}

impl Switch {
    #[must_use]
    pub fn set(self, on: bool) -> Self {
        Self { revision: self.revision.saturating_add(1), on }
    }
}

#[cfg(test)]
mod tests {
    use super::Switch;

    #[test]
    fn a_later_change_wins_and_on_wins_a_race() {
        let on = Switch::default().set(true);
        assert!(!on.max(on.set(false)).on);
        assert!(on.set(false).max(on.set(true)).on);
        assert!(on.set(true).max(on.set(false)).on);
    }
}
