//! An incident as a record: a title, the sites concerned and a stretch of time. All that their
//! journals say of that time belongs to it, with the notes and pictures that people add.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_model::directory::IncidentKind;
use weir_model::id::{CameraId, Hash, PersonId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct IncidentExtent {
    pub sites: Vec<SiteId>,
    pub from: WallMs,
    /// `None` while the incident is open.
    pub until: Option<WallMs>,
    #[serde(default)]
    pub kind: Option<IncidentKind>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportFormat {
    Pdf,
    Docx,
    /// With the facts that it is made of, signed.
    Bundle,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum IncidentEvent {
    /// Opened, changed or closed. Its text is the title.
    Defined {
        extent: IncidentExtent,
        revision: u64,
        /// Whether it had ended before this change.
        #[serde(default)]
        was_closed: bool,
    },
    /// `key` is that of the request, which may come again.
    Noted {
        key: String,
    },
    /// The writer's node has the JPEG.
    Picture {
        camera: CameraId,
        sha256: Hash,
        bytes: u64,
        age_ms: u64,
    },
    Exported {
        format: ReportFormat,
        sha256: Hash,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct IncidentDefinition {
    /// The highest revision wins.
    pub revision: u64,
    pub at: WallMs,
    pub title: String,
    pub extent: IncidentExtent,
}

/// A titled stretch of time at some sites, with the notes and pictures that people add.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Incident {
    /// `None`: no such fact has come here.
    pub definition: Option<IncidentDefinition>,
    pub opened: Option<(WallMs, SiteId, Option<PersonId>)>,
    pub notes: BTreeSet<String>,
    /// With their lengths, and a site that has each.
    pub pictures: BTreeMap<Hash, (u64, SiteId)>,
}

impl RecordState for Incident {
    const KIND: &'static str = "incident";
    type Event = IncidentEvent;

    fn fold(&mut self, entry: RecordEntry<IncidentEvent>) {
        let RecordEntry { site, at, who, event, texts, .. } = entry;
        match event {
            IncidentEvent::Defined { extent, revision, .. } => {
                if revision == 0 {
                    self.opened = self.opened.take().into_iter().chain([(at, site, who)]).min();
                }
                let title = texts.into_iter().next().unwrap_or_default();
                let defined = IncidentDefinition { revision, at, title, extent };
                self.definition = self.definition.take().max(Some(defined));
            }
            IncidentEvent::Noted { key } => _ = self.notes.insert(key),
            IncidentEvent::Picture { sha256, bytes, .. } => {
                let known = self.pictures.entry(sha256).or_insert((bytes, site.clone()));
                *known = (bytes, site).min(known.clone());
            }
            IncidentEvent::Exported { .. } => {}
        }
    }

    fn is_open(&self) -> bool {
        self.definition.as_ref().is_some_and(|defined| defined.extent.until.is_none())
    }
}
