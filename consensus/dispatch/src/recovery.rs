//! A site's recovery from a lost disk, as a record: where its earlier journals end, what was open
//! there, and what people have confirmed since. Nothing that was open counts as known before that.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{Hash, NodeId, RecordId, SiteId, WallMs};
use weir_model::journal::FactId;
use weir_model::record::{RecordEntry, RecordState};

/// The newest fact of a journal that some node has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct JournalEnd {
    pub at: WallMs,
    pub id: FactId,
}

/// What a replacement knows of the node before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct DiskLoss {
    /// The replacement.
    pub node: NodeId,
    /// When its journal began. What the site did between `end` and this is lost.
    pub began: WallMs,
    pub end: JournalEnd,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum RecoveryEvent {
    /// Written again when another node has more of the earlier journal.
    Fetched { loss: DiskLoss },
    /// This record of this kind was open when `node` replaced the lost one.
    Doubted { node: NodeId, kind: String, record: RecordId },
    /// A person has found out how it really stands.
    Confirmed { node: NodeId, record: RecordId },
    /// The serial number of the year's last gate order; 0: there was none.
    Numbered { node: NodeId, year: u16, serial: u32 },
}

/// What a site found when it got its earlier journals back, and what people confirmed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SiteRecovery {
    /// The latest one.
    pub loss: Option<DiskLoss>,
    /// Every one, by its replacement.
    losses: BTreeMap<NodeId, DiskLoss>,
    /// Each with its kind and the last replacement that found it open.
    doubted: BTreeMap<RecordId, (NodeId, String)>,
    confirmed: BTreeSet<(RecordId, NodeId)>,
    /// Replacement, time, year and serial number: a later entry corrects an earlier one.
    numbered: Option<(NodeId, WallMs, u16, u32)>,
}

impl SiteRecovery {
    pub fn id(site: &SiteId) -> RecordId {
        let hash = Hash::of(&[Self::KIND.as_bytes(), site.as_str().as_bytes()]);
        RecordId(hash.0.first_chunk().copied().unwrap_or_default())
    }

    /// Every disk that the site has lost, the first one first.
    pub fn losses(&self) -> impl Iterator<Item = &DiskLoss> {
        self.losses.values()
    }

    /// The replacement that doubted a record last.
    pub fn doubted_by(&self, record: RecordId) -> Option<NodeId> {
        self.doubted.get(&record).map(|(node, _)| *node)
    }

    pub fn is_unknown(&self, record: RecordId) -> bool {
        self.doubted_by(record).is_some_and(|node| !self.confirmed.contains(&(record, node)))
    }

    /// Each with its kind.
    pub fn unknown(&self) -> impl Iterator<Item = (RecordId, &str)> {
        let all = self.doubted.iter().map(|(record, (_, kind))| (*record, kind.as_str()));
        all.filter(|(record, _)| self.is_unknown(*record))
    }

    /// The replacement whose name gate orders carry, until the last number given is confirmed.
    pub fn number_suffix(&self) -> Option<NodeId> {
        let node = self.loss?.node;
        self.numbered.is_none_or(|(by, ..)| by < node).then_some(node)
    }

    /// The last serial number of a year that a person has confirmed.
    pub fn last_serial(&self, year: u16) -> u32 {
        self.numbered.filter(|(_, _, of, _)| *of == year).map_or(0, |(.., serial)| serial)
    }
}

impl RecordState for SiteRecovery {
    const KIND: &'static str = "recovery";
    type Event = RecoveryEvent;

    fn fold(&mut self, entry: RecordEntry<RecoveryEvent>) {
        match entry.event {
            RecoveryEvent::Fetched { loss } => {
                self.loss = self.loss.max(Some(loss));
                let known = self.losses.entry(loss.node).or_insert(loss);
                *known = loss.max(*known);
            }
            RecoveryEvent::Doubted { node, kind, record } => {
                if self.doubted_by(record) < Some(node) {
                    self.doubted.insert(record, (node, kind));
                }
            }
            RecoveryEvent::Confirmed { node, record } => _ = self.confirmed.insert((record, node)),
            RecoveryEvent::Numbered { node, year, serial } => {
                self.numbered = self.numbered.max(Some((node, entry.at, year, serial)));
            }
        }
    }

    fn is_open(&self) -> bool {
        self.unknown().next().is_some() || self.number_suffix().is_some()
    }

    fn level(_: &RecoveryEvent) -> u8 {
        THIRD_LEVEL
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::Incarnation;

    use super::*;

    const ORDER: RecordId = RecordId([1; 16]);

    fn replaced_by(node: u64) -> [RecoveryEvent; 2] {
        let id = FactId { node: NodeId(node - 1), incarnation: Incarnation(1), seq: 9 };
        let (node, end) = (NodeId(node), JournalEnd { at: WallMs(5), id });
        [
            RecoveryEvent::Fetched { loss: DiskLoss { node, began: WallMs(9), end } },
            RecoveryEvent::Doubted { node, kind: "gate_order".into(), record: ORDER },
        ]
    }

    fn confirmed_at(node: u64, serial: u32) -> [RecoveryEvent; 2] {
        let node = NodeId(node);
        [
            RecoveryEvent::Confirmed { node, record: ORDER },
            RecoveryEvent::Numbered { node, year: 2026, serial },
        ]
    }

    /// The same in both orders of arrival.
    fn sum(events: &[[RecoveryEvent; 2]]) -> SiteRecovery {
        let entries = events.iter().flatten().cloned().zip(1..).map(|(event, at)| RecordEntry {
            node: NodeId(1),
            site: "R3".parse().unwrap(),
            at: WallMs(at),
            who: None,
            event,
            texts: Vec::new(),
        });
        let entries: Vec<_> = entries.collect();
        let (mut forwards, mut backwards) = (SiteRecovery::default(), SiteRecovery::default());
        entries.iter().cloned().for_each(|entry| forwards.fold(entry));
        entries.into_iter().rev().for_each(|entry| backwards.fold(entry));
        assert_eq!(forwards, backwards);
        forwards
    }

    #[test]
    fn what_was_open_is_unknown_and_numbers_are_marked_until_a_person_confirms() {
        let lost = sum(&[replaced_by(4)]);
        assert_eq!((lost.is_unknown(ORDER), lost.number_suffix()), (true, Some(NodeId(4))));
        let confirmed = sum(&[replaced_by(4), confirmed_at(4, 12)]);
        assert!(!confirmed.is_open());
        assert_eq!([2026, 2027].map(|year| confirmed.last_serial(year)), [12, 0]);
    }

    #[test]
    fn a_second_lost_disk_asks_again() {
        let again = sum(&[replaced_by(4), confirmed_at(4, 12), replaced_by(5)]);
        assert_eq!((again.is_unknown(ORDER), again.number_suffix()), (true, Some(NodeId(5))));
        assert_eq!(again.losses().count(), 2);
    }

    #[test]
    fn a_mistyped_number_is_corrected_by_the_next() {
        let corrected = sum(&[replaced_by(4), confirmed_at(4, 120), confirmed_at(4, 12)]);
        assert_eq!(corrected.last_serial(2026), 12);
    }
}
