//! A public warning (预警) as a record: what an authority told the public, for where and until when.
//! It is neither an alarm nor a response level, and a named person issues it.

use serde::{Deserialize, Serialize};
use weir_model::directory::{IncidentKind, Level};
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WarningTerms {
    pub kind: IncidentKind,
    pub level: Level,
    pub sites: Vec<SiteId>,
    pub until: WallMs,
    /// The warning whose place it takes, at another level or for another area.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<RecordId>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum WarningEvent {
    /// Its texts are the authority, the area, and the words for the public.
    Issued { terms: WarningTerms },
    /// Its text is the area.
    Lifted {
        kind: IncidentKind,
        level: Level,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaced_by: Option<RecordId>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IssuedWarning {
    pub terms: WarningTerms,
    /// Where it was written.
    pub site: SiteId,
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub authority: String,
    pub area: String,
    pub text: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct LiftedWarning {
    pub at: WallMs,
    pub site: SiteId,
    pub who: Option<PersonId>,
    pub replaced_by: Option<RecordId>,
}

/// A public warning (预警): what an authority told the public, for where and until when.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PublicWarning {
    /// `None`: that fact has not come here.
    pub issued: Option<IssuedWarning>,
    pub lifted: Option<LiftedWarning>,
}

impl PublicWarning {
    pub fn is_in_force(&self, now: WallMs) -> bool {
        self.lifted.is_none() && self.issued.as_ref().is_some_and(|one| now < one.terms.until)
    }
}

impl RecordState for PublicWarning {
    const KIND: &'static str = "warning";
    type Event = WarningEvent;

    fn fold(&mut self, entry: RecordEntry<WarningEvent>) {
        let RecordEntry { site, at, who, event, texts, .. } = entry;
        match event {
            WarningEvent::Issued { terms }
                if self.issued.as_ref().is_none_or(|one| at < one.at) =>
            {
                let [authority, area, text] =
                    std::array::from_fn(|nth| texts.get(nth).cloned().unwrap_or_default());
                self.issued = Some(IssuedWarning { terms, site, at, who, authority, area, text });
            }
            WarningEvent::Issued { .. } => {}
            WarningEvent::Lifted { replaced_by, .. } => {
                let lifted = LiftedWarning { at, site, who, replaced_by };
                self.lifted = self.lifted.take().into_iter().chain([lifted]).min();
            }
        }
    }

    /// It runs out by itself, so it is listed under its end instead.
    fn is_open(&self) -> bool {
        false
    }
}
