//! An incident as a record: a title, the sites concerned and a stretch of time. All that their
//! journals say of that time belongs to it, with the notes and pictures that people add.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::{Action, Denied, Directory, IncidentKind};
use weir_model::id::{CameraId, Hash, PersonId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};
use weir_model::text;

use crate::refusal::{RefusalKind, RuleRefusal};

const PICTURES_MAX: usize = 200;
const NOTES_MAX: usize = 5_000;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct IncidentExtent {
    pub sites: Vec<SiteId>,
    pub from: WallMs,
    /// `None` while the incident is open.
    pub until: Option<WallMs>,
    #[serde(default)]
    pub kind: Option<IncidentKind>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IncidentRefusal {
    #[error("{}", text!(
        "结束时间早于开始时间，请核对",
        "it ends before it begins; check the times"
    ))]
    EndsBeforeStart,
    #[error("{}", text!(
        "他人刚修改了该事件，请查看后重新保存",
        "somebody has just changed this incident; look at it and save again"
    ))]
    ChangedMeanwhile,
    #[error("{}", text!(
        "该事件已有 {NOTES_MAX} 条备注，请另建事件",
        "this incident has {NOTES_MAX} notes; open another"
    ))]
    NotesFull,
    #[error("{}", text!(
        "该事件已有 {PICTURES_MAX} 张图片，请另建事件",
        "this incident has {PICTURES_MAX} pictures; open another"
    ))]
    PicturesFull,
    #[error("{}", text!("{zh}", "{error}", zh = .0.zh(), error = .0))]
    Denied(Denied),
}

impl RuleRefusal for IncidentRefusal {
    fn kind(&self) -> RefusalKind {
        match self {
            Self::EndsBeforeStart => RefusalKind::Invalid,
            Self::ChangedMeanwhile | Self::NotesFull | Self::PicturesFull => RefusalKind::Conflict,
            Self::Denied(_) => RefusalKind::Denied,
        }
    }
}

impl IncidentExtent {
    /// This extent with no time in the future, if `who` may put it in the place of `known`.
    pub fn checked(
        self,
        known: Option<&Self>,
        directory: &Directory,
        who: &PersonId,
        now: WallMs,
    ) -> Result<Self, IncidentRefusal> {
        let before = known.into_iter().flat_map(|known| &known.sites);
        let before = before.filter(|site| directory.sites.contains_key(*site));
        for site in self.sites.iter().chain(before) {
            directory.best_role(who, Action::Page, site).map_err(IncidentRefusal::Denied)?;
        }
        // A browser's clock may be ahead.
        let (from, until) = (self.from.min(now), self.until.map(|until| until.min(now)));
        if until.is_some_and(|until| until < from) {
            return Err(IncidentRefusal::EndsBeforeStart);
        }
        Ok(Self { from, until, ..self })
    }
}

impl IncidentDefinition {
    /// The next definition, by somebody who has read the revision `seen`. `None`: nothing changes.
    pub fn revise(
        &self,
        title: &str,
        extent: IncidentExtent,
        seen: Option<u64>,
    ) -> Result<Option<IncidentEvent>, IncidentRefusal> {
        if title == self.title && extent == self.extent {
            return Ok(None);
        }
        if seen.is_some_and(|seen| seen != self.revision) {
            return Err(IncidentRefusal::ChangedMeanwhile);
        }
        let (revision, was_closed) = (self.revision.saturating_add(1), self.extent.until.is_some());
        Ok(Some(IncidentEvent::Defined { extent, revision, was_closed }))
    }
}

impl Incident {
    /// The event for a note. `None` if the request with this key was taken already.
    pub fn note(&self, key: String) -> Result<Option<IncidentEvent>, IncidentRefusal> {
        match self.notes.contains(&key) {
            true => Ok(None),
            false if self.notes.len() >= NOTES_MAX => Err(IncidentRefusal::NotesFull),
            false => Ok(Some(IncidentEvent::Noted { key })),
        }
    }

    pub fn check_picture_room(&self) -> Result<(), IncidentRefusal> {
        if self.pictures.len() < PICTURES_MAX { Ok(()) } else { Err(IncidentRefusal::PicturesFull) }
    }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{directory, id};

    fn extent(site: &str, until: u64) -> IncidentExtent {
        let (from, until) = (WallMs(5), Some(WallMs(until)));
        IncidentExtent { sites: vec![id(site)], from, until, kind: None }
    }

    #[test]
    fn an_incident_ends_between_its_start_and_now() {
        let ended = |at| extent("R3", at).checked(None, &directory(), &id("li"), WallMs(9));
        assert_eq!(ended(99), Ok(extent("R3", 9)));
        assert_eq!(ended(4), Err(IncidentRefusal::EndsBeforeStart));
    }

    #[test]
    fn taking_a_site_out_needs_a_role_there_unless_it_was_removed() {
        let without = |site| {
            extent("R3", 9).checked(Some(&extent(site, 9)), &directory(), &id("li"), WallMs(9))
        };
        assert!(matches!(without("HQ"), Err(IncidentRefusal::Denied(_))));
        assert!(without("R9").is_ok());
    }

    #[test]
    fn an_incident_is_changed_only_from_its_last_revision() {
        let (at, title) = (WallMs(0), "flood".into());
        let known = IncidentDefinition { revision: 2, at, title, extent: extent("R3", 9) };
        let revise = |title, seen| known.revise(title, extent("R3", 9), Some(seen));
        assert_eq!(revise("flood", 1), Ok(None));
        assert_eq!(revise("storm", 1), Err(IncidentRefusal::ChangedMeanwhile));
        let next =
            IncidentEvent::Defined { extent: extent("R3", 9), revision: 3, was_closed: true };
        assert_eq!(revise("storm", 2), Ok(Some(next)));
    }

    #[test]
    fn a_full_incident_takes_nothing_new_but_a_request_may_be_repeated() {
        let mut incident = Incident::default();
        assert!(incident.note("new".into()).unwrap().is_some());
        assert_eq!(incident.check_picture_room(), Ok(()));
        let picture = |nth: usize| (Hash::of(&[&nth.to_be_bytes()]), (1, "HQ".parse().unwrap()));
        incident.pictures.extend((0..PICTURES_MAX).map(picture));
        incident.notes.extend((0..NOTES_MAX).map(|nth| nth.to_string()));
        assert_eq!(incident.check_picture_room(), Err(IncidentRefusal::PicturesFull));
        assert_eq!(incident.note("new".into()), Err(IncidentRefusal::NotesFull));
        assert_eq!(incident.note("0".into()), Ok(None));
    }
}
