//! A link that was issued, and the rules of what it opens.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::fact_text::records::texts;
use weir_core::records::RecordChange;
use weir_model::directory::Directory;
use weir_model::id::{CameraId, PersonId, RecordId, SiteId, WallMs};

use crate::record::{LinkEntry, LinkEvent, LinkRecord, LinkTerms};

/// How long after its expiry a link still delivers what was queued.
const LATE_MS_MAX: u64 = 24 * 3_600_000;

/// The holder of a link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldUnit {
    pub id: RecordId,
    /// Its name among the cameras.
    pub source: CameraId,
    pub name: String,
    pub person: Option<PersonId>,
    /// For which it works.
    pub site: SiteId,
    pub served_by: SiteId,
    pub issued: WallMs,
    pub expires: WallMs,
}

/// A link is `void` when its person or site has left the directory, or when one of its sites has
/// since lost a disk, which may have held its revocation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "FieldLinkState")]
pub(crate) enum LinkState {
    Open,
    Expired,
    Revoked,
    Void,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LinkRefusal {
    Expired,
    Invalid,
}

/// What a guest comes with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Errand {
    Live,
    Queued,
}

/// What a node judges links by.
pub(crate) struct Circumstances<'a> {
    pub(crate) directory: &'a Directory,
    pub(crate) own: &'a SiteId,
    /// When this node's journal began, while earlier ones are still fetched.
    pub(crate) restoring: Option<WallMs>,
    pub(crate) now: WallMs,
}

#[derive(Debug, Clone)]
pub(crate) struct Link {
    pub(crate) unit: FieldUnit,
    pub(crate) terms: LinkTerms,
    pub(crate) issued: LinkEntry,
    pub(crate) record: LinkRecord,
    /// When the last replacement of a disk at one of its sites began.
    pub(crate) disk_replaced: Option<WallMs>,
}

impl Link {
    /// `None`: its issue is not known here.
    pub(crate) fn new(id: RecordId, record: LinkRecord) -> Option<Self> {
        let issued = record.issued.clone()?;
        let LinkEvent::Issued { terms } = issued.event.clone() else { return None };
        let name = match texts(&issued) {
            ["", _] => id.to_string().chars().take(8).collect(),
            [name, _] => name.to_owned(),
        };
        let unit = FieldUnit {
            id,
            source: CameraId::new(format!("field-{id}")).ok()?,
            name,
            person: terms.person.clone(),
            site: terms.site.clone(),
            served_by: terms.served_by.clone(),
            issued: issued.at,
            expires: terms.expires,
        };
        Some(Self { unit, terms, issued, record, disk_replaced: None })
    }

    pub(crate) fn sites(&self) -> [&SiteId; 3] {
        [&self.issued.site, &self.terms.site, &self.terms.served_by]
    }

    pub(crate) fn state(&self, at: &Circumstances<'_>) -> LinkState {
        let restoring = at.restoring.filter(|_| self.sites().contains(&at.own));
        let is_lost = self.disk_replaced.max(restoring).is_some_and(|began| self.issued.at < began);
        let LinkTerms { person, site, expires, .. } = &self.terms;
        let has_left = person.as_ref().is_some_and(|one| !at.directory.people.contains_key(one))
            || !at.directory.sites.contains_key(site);
        match () {
            () if self.record.revoked.is_some() || self.record.is_closed => LinkState::Revoked,
            () if is_lost || has_left => LinkState::Void,
            () if at.now >= *expires => LinkState::Expired,
            () => LinkState::Open,
        }
    }

    pub(crate) fn admits(&self, errand: Errand, at: &Circumstances<'_>) -> Result<(), LinkRefusal> {
        let is_in_time = errand == Errand::Queued && at.now.since(self.terms.expires) < LATE_MS_MAX;
        match self.state(at) {
            _ if self.terms.served_by != *at.own => Err(LinkRefusal::Invalid),
            LinkState::Open => Ok(()),
            LinkState::Expired if is_in_time => Ok(()),
            LinkState::Expired => Err(LinkRefusal::Expired),
            LinkState::Revoked | LinkState::Void => Err(LinkRefusal::Invalid),
        }
    }

    /// Whether it is revoked, and the serving site is not known to have heard of that.
    pub(crate) fn awaits_closing(&self) -> bool {
        let elsewhere = |revoked: &LinkEntry| revoked.site != self.terms.served_by;
        !self.record.is_closed && self.record.revoked.as_ref().is_some_and(elsewhere)
    }

    /// A further event, addressed to all that know the link.
    pub(crate) fn change(&self, event: LinkEvent, by: &Directory) -> RecordChange<LinkRecord> {
        let change = RecordChange::new(self.unit.id, event).to(told(self.sites(), by));
        RecordChange { texts: vec![self.unit.name.clone()], ..change }
    }
}

pub(crate) fn told(sites: [&SiteId; 3], directory: &Directory) -> Vec<SiteId> {
    sites.into_iter().flat_map(|site| directory.chain_of_command(site)).collect()
}
