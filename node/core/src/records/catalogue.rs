//! The kinds of record that a node was started with.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use weir_model::cluster::refusal::BilingualText;
use weir_model::journal::{Fact, FactBody};

use super::kind::RecordKind;
use super::searched::{EventRole, FactKind};
use crate::fact_text::context::{Context, EventNames, RecordSentences};

/// A mistake in the program that its compiler cannot see.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeclarationError {
    #[error("the kind of record `{0}` is declared twice")]
    Twice(&'static str),
    #[error("the kind of record `{0}` has no event `{1}`")]
    NoSuchEvent(&'static str, &'static str),
    #[error("the kind of record `{0}` is not in the RECORDS of any feature of this program")]
    Missing(&'static str),
}

/// The declared kinds by their names. It never changes, and clones share it.
#[derive(Clone)]
pub(crate) struct Catalogue(Arc<BTreeMap<&'static str, RecordKind>>);

impl Catalogue {
    pub(crate) fn new(kinds: &[RecordKind]) -> Result<Self, DeclarationError> {
        let mut by_name = BTreeMap::new();
        for &kind in kinds {
            let mut events = kind.searched().events.iter().map(|(name, _)| *name);
            if let Some(event) = events.find(|name| !kind.has_event(name)) {
                return Err(DeclarationError::NoSuchEvent(kind.name(), event));
            }
            if by_name.insert(kind.name(), kind).is_some() {
                return Err(DeclarationError::Twice(kind.name()));
            }
        }
        Ok(Self(Arc::new(by_name)))
    }

    pub(crate) fn all(&self) -> Vec<RecordKind> {
        self.0.values().copied().collect()
    }

    pub(crate) fn named(&self, name: &str) -> Option<RecordKind> {
        self.0.get(name).copied()
    }

    /// Refuses a kind whose facts nobody could read or find.
    pub(crate) fn require(&self, name: &'static str) -> io::Result<()> {
        self.named(name)
            .map(|_| ())
            .ok_or_else(|| io::Error::other(DeclarationError::Missing(name)))
    }

    fn kind_of(&self, body: &FactBody) -> Option<RecordKind> {
        let FactBody::Record(event) = body else { return None };
        self.named(event.record_kind())
    }

    pub(crate) fn is_one_line(&self, body: &FactBody) -> bool {
        self.kind_of(body).is_some_and(|kind| kind.searched().is_one_line)
    }

    /// Roles go by the event's name, so they also hold for a body that a later version wrote.
    pub(crate) fn roles(&self, body: &FactBody) -> &'static [EventRole] {
        let FactBody::Record(event) = body else { return &[] };
        let found = event.kind.split_once('.').and_then(|(kind, event)| {
            self.named(kind)?.searched().events.iter().find(|(name, _)| *name == event)
        });
        found.map(|(_, roles)| *roles).unwrap_or_default()
    }

    pub(crate) fn category(&self, body: &FactBody) -> Option<FactKind> {
        let of_event = self.roles(body).iter().find_map(|role| match role {
            EventRole::Category(category) => Some(*category),
            _ => None,
        });
        of_event.or_else(|| self.kind_of(body).map(|kind| kind.searched().category))
    }
}

impl RecordSentences for Catalogue {
    fn line(&self, fact: &Fact, about: &Context<'_>, names: &EventNames) -> Option<BilingualText> {
        self.kind_of(&fact.body)?.line(fact, about, names)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use serde::{Deserialize, Serialize};
    use weir_model::directory::{Directory, Numbering};
    use weir_model::id::{Incarnation, NodeId, RecordId, WallMs};
    use weir_model::journal::{Chain, RecordEvent};
    use weir_model::record::{RecordEntry, RecordHeader, RecordState};

    use super::*;
    use crate::fact_text::context::message;
    use crate::records::kind::{AfterLostDisk, Declaration};
    use crate::records::searched::Searched;
    use crate::records::{RecordChange, Records};
    use crate::sounds::versions::Versions;

    #[derive(Serialize, Deserialize)]
    #[serde(tag = "what", rename_all = "snake_case")]
    enum StockEvent {
        Counted { bags: u32 },
        Noted,
    }

    #[derive(Default)]
    struct Stock;

    impl RecordState for Stock {
        const KIND: &'static str = "stock";
        type Event = StockEvent;

        fn fold(&mut self, _: RecordEntry<StockEvent>) {}

        fn is_open(&self) -> bool {
            false
        }
    }

    const STOCK: Declaration<Stock> = Declaration {
        lists_open: false,
        sentence: |_, _, names| message("清点", format!("{} counts", names.who.en)),
        searched: Searched {
            category: FactKind::Duty,
            is_one_line: true,
            events: &[
                ("counted", &[EventRole::DutyLog]),
                ("noted", &[EventRole::Category(FactKind::Note)]),
            ],
        },
        after_lost_disk: AfterLostDisk::Stands,
    };

    fn body(event: &StockEvent) -> FactBody {
        let (id, header) = (RecordId::default(), RecordHeader::default());
        FactBody::Record(RecordEvent::new::<Stock>(id, header, event, Vec::new()))
    }

    fn english_line(kinds: &[RecordKind]) -> String {
        let (site, now) = ("R3".parse().unwrap(), WallMs(1));
        let (mut chain, _) = Chain::begin(site, NodeId(3), Incarnation(1), None, now, 0).unwrap();
        let fact = chain.next(body(&StockEvent::Noted), now, 0, &[]).unwrap().fact;
        let (directory, kinds) = (Arc::new(Directory::default()), Catalogue::new(kinds).unwrap());
        let versions = Versions::open(Path::new("/nonexistent"), directory.clone());
        let about = Context::new(&directory, &versions, Numbering::default(), &kinds);
        crate::fact_text::line(&fact, &about).en
    }

    #[test]
    fn a_declared_kind_has_its_sentence_and_any_other_asks_for_an_upgrade() {
        assert_eq!(english_line(&[&STOCK]), "an administrator counts");
        assert!(english_line(&[]).starts_with("written by a newer version"));
    }

    #[test]
    fn events_are_found_as_their_declaration_says() {
        let kinds = Catalogue::new(&[&STOCK]).unwrap();
        let counted = body(&StockEvent::Counted { bags: 7 });
        assert!(kinds.is_one_line(&counted));
        assert_eq!(kinds.roles(&counted), [EventRole::DutyLog]);
        assert_eq!(kinds.category(&counted), Some(FactKind::Duty));
        assert_eq!(kinds.category(&body(&StockEvent::Noted)), Some(FactKind::Note));
    }

    #[test]
    fn a_name_used_twice_or_a_misspelt_event_is_refused_at_the_start() {
        const MISSPELT: Declaration<Stock> = Declaration {
            searched: Searched { events: &[("count", &[])], ..STOCK.searched },
            ..STOCK
        };
        assert_eq!(Catalogue::new(&[&STOCK, &STOCK]).err(), Some(DeclarationError::Twice("stock")));
        let refused = Catalogue::new(&[&MISSPELT]).err();
        assert_eq!(refused, Some(DeclarationError::NoSuchEvent("stock", "count")));
    }

    #[tokio::test]
    async fn a_kind_that_no_feature_lists_is_not_written() {
        let records = Records::new("R3".parse().unwrap(), &[]).unwrap();
        let change = RecordChange::<Stock>::new(RecordId::default(), StockEvent::Noted);
        let refusal = records.write(change).await.unwrap_err().to_string();
        assert!(refusal.contains("`stock` is not in the RECORDS"), "{refusal}");
    }
}
