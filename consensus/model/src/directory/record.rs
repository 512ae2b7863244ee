//! One entry of the directory, as it is kept and sent, and all of them at one version.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::audio::AudioFile;
use super::camera::Camera;
use super::extension::ExtensionRecord;
use super::former::FormerEntries;
use super::limits;
use super::person::{Person, RoleKind};
use super::plan::{Plan, StepKind};
use super::reference::RecordRef;
use super::resource::Resource;
use super::roster::Roster;
use super::site::Site;
use super::zone::Zone;
use crate::codec::{self, Stored};
use crate::format::NEWEST_LEVEL;
use crate::id::{
    AudioId, CameraId, Extension, PersonId, PlanId, ResourceName, RosterId, SiteId, ZoneId,
};

/// One entry of the directory, as it is kept and sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    #[serde(rename = "site")]
    Site(Site),
    #[serde(rename = "person")]
    Person(Person),
    #[serde(rename = "extension")]
    Extension(ExtensionRecord),
    #[serde(rename = "zone")]
    Zone(Zone),
    #[serde(rename = "roster")]
    Roster(Roster),
    #[serde(rename = "camera")]
    Camera(Camera),
    #[serde(rename = "audio")]
    Audio(AudioFile),
    #[serde(rename = "plan")]
    Plan(Plan),
    #[serde(rename = "resource")]
    Resource(Resource),
}

impl Record {
    pub fn reference(&self) -> RecordRef {
        match self {
            Self::Site(site) => RecordRef::Site(site.id.clone()),
            Self::Person(person) => RecordRef::Person(person.id.clone()),
            Self::Extension(extension) => RecordRef::Extension(extension.number.clone()),
            Self::Zone(zone) => RecordRef::Zone(zone.id.clone()),
            Self::Roster(roster) => RecordRef::Roster(roster.id.clone()),
            Self::Camera(camera) => RecordRef::Camera(camera.id.clone()),
            Self::Audio(audio) => RecordRef::Audio(audio.id.clone()),
            Self::Plan(plan) => RecordRef::Plan(plan.id.clone()),
            Self::Resource(one) => RecordRef::Resource(one.name.clone()),
        }
    }

    /// The format level that a node must know to read it.
    pub fn level(&self) -> u8 {
        let roles: Vec<RoleKind> = match self {
            Self::Person(person) => person.roles.iter().map(|held| held.role).collect(),
            Self::Plan(plan) if plan.third_level_key().is_some() => {
                return crate::format::THIRD_LEVEL;
            }
            Self::Plan(plan)
                if plan.steps.iter().any(|step| {
                    matches!(step.kind, StepKind::GroupCall(_) | StepKind::PaLive(_))
                }) =>
            {
                return crate::format::SEALED_LEVEL;
            }
            Self::Plan(plan) => {
                let asked = plan.steps.iter().filter_map(|step| match &step.kind {
                    StepKind::Confirm(confirm) => Some(confirm.by),
                    _ => None,
                });
                plan.authority.iter().map(|who| who.role).chain(asked).collect()
            }
            _ => Vec::new(),
        };
        roles.into_iter().map(RoleKind::level).fold(self.reference().level(), u8::max)
    }

    /// Equal but for versions, which a file does not hold.
    pub fn same_content(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Plan(one), Self::Plan(two)) => one.same_content(two),
            (one, two) => one == two,
        }
    }
}

impl Stored for Record {
    const KIND: u8 = 10;
    const VERSION: u8 = NEWEST_LEVEL;
    const MAX_BYTES: usize = limits::RECORD_MAX_BYTES;
    const NAME: &'static str = "directory record";

    fn version(&self) -> u8 {
        self.level()
    }

    fn from_older(version: u8, body: &[u8]) -> Option<Self> {
        codec::same_shape(version, body)
    }
}

/// Everything, at one version.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Directory {
    /// Rises by one with every change set; 0 is the empty directory.
    pub version: u64,
    pub sites: BTreeMap<SiteId, Site>,
    pub people: BTreeMap<PersonId, Person>,
    pub extensions: BTreeMap<Extension, ExtensionRecord>,
    pub zones: BTreeMap<ZoneId, Zone>,
    pub rosters: BTreeMap<RosterId, Roster>,
    pub cameras: BTreeMap<CameraId, Camera>,
    pub audio: BTreeMap<AudioId, AudioFile>,
    pub plans: BTreeMap<PlanId, Plan>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub resources: BTreeMap<ResourceName, Resource>,
    #[serde(skip)]
    pub former: FormerEntries,
}

impl Directory {
    pub fn get(&self, at: &RecordRef) -> Option<Record> {
        match at {
            RecordRef::Site(id) => self.sites.get(id).cloned().map(Record::Site),
            RecordRef::Person(id) => self.people.get(id).cloned().map(Record::Person),
            RecordRef::Extension(id) => self.extensions.get(id).cloned().map(Record::Extension),
            RecordRef::Zone(id) => self.zones.get(id).cloned().map(Record::Zone),
            RecordRef::Roster(id) => self.rosters.get(id).cloned().map(Record::Roster),
            RecordRef::Camera(id) => self.cameras.get(id).cloned().map(Record::Camera),
            RecordRef::Audio(id) => self.audio.get(id).cloned().map(Record::Audio),
            RecordRef::Plan(id) => self.plans.get(id).cloned().map(Record::Plan),
            RecordRef::Resource(id) => self.resources.get(id).cloned().map(Record::Resource),
        }
    }

    pub fn contains(&self, at: &RecordRef) -> bool {
        match at {
            RecordRef::Site(id) => self.sites.contains_key(id),
            RecordRef::Person(id) => self.people.contains_key(id),
            RecordRef::Extension(id) => self.extensions.contains_key(id),
            RecordRef::Zone(id) => self.zones.contains_key(id),
            RecordRef::Roster(id) => self.rosters.contains_key(id),
            RecordRef::Camera(id) => self.cameras.contains_key(id),
            RecordRef::Audio(id) => self.audio.contains_key(id),
            RecordRef::Plan(id) => self.plans.contains_key(id),
            RecordRef::Resource(id) => self.resources.contains_key(id),
        }
    }

    /// Every record, sites first, each kind by its id.
    pub fn records(&self) -> impl Iterator<Item = Record> + '_ {
        let sites = self.sites.values().cloned().map(Record::Site);
        let people = self.people.values().cloned().map(Record::Person);
        let extensions = self.extensions.values().cloned().map(Record::Extension);
        let zones = self.zones.values().cloned().map(Record::Zone);
        let rosters = self.rosters.values().cloned().map(Record::Roster);
        let cameras = self.cameras.values().cloned().map(Record::Camera);
        let audio = self.audio.values().cloned().map(Record::Audio);
        let plans = self.plans.values().cloned().map(Record::Plan);
        let places = sites.chain(people).chain(extensions).chain(zones);
        let resources = self.resources.values().cloned().map(Record::Resource);
        places.chain(rosters).chain(cameras).chain(audio).chain(plans).chain(resources)
    }

    /// Puts a record that was checked before, as when loading what is kept: the
    /// version stays and nothing is checked. Changes go through
    /// [`Directory::apply`].
    pub fn put_record(&mut self, record: Record) {
        match record {
            Record::Site(site) => drop(self.sites.insert(site.id.clone(), site)),
            Record::Person(person) => drop(self.people.insert(person.id.clone(), person)),
            Record::Extension(extension) => {
                drop(self.extensions.insert(extension.number.clone(), extension));
            }
            Record::Zone(zone) => drop(self.zones.insert(zone.id.clone(), zone)),
            Record::Roster(roster) => drop(self.rosters.insert(roster.id.clone(), roster)),
            Record::Camera(camera) => drop(self.cameras.insert(camera.id.clone(), camera)),
            Record::Audio(audio) => drop(self.audio.insert(audio.id.clone(), audio)),
            Record::Plan(plan) => drop(self.plans.insert(plan.id.clone(), plan)),
            Record::Resource(one) => drop(self.resources.insert(one.name.clone(), one)),
        }
    }

    /// Removes a record, unchecked like [`Directory::put_record`]; whether it
    /// was there.
    pub fn remove_record(&mut self, at: &RecordRef) -> bool {
        match at {
            RecordRef::Site(id) => self.sites.remove(id).is_some(),
            RecordRef::Person(id) => self.people.remove(id).is_some(),
            RecordRef::Extension(id) => self.extensions.remove(id).is_some(),
            RecordRef::Zone(id) => self.zones.remove(id).is_some(),
            RecordRef::Roster(id) => self.rosters.remove(id).is_some(),
            RecordRef::Camera(id) => self.cameras.remove(id).is_some(),
            RecordRef::Audio(id) => self.audio.remove(id).is_some(),
            RecordRef::Plan(id) => self.plans.remove(id).is_some(),
            RecordRef::Resource(id) => self.resources.remove(id).is_some(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.records().next().is_none()
    }
}

// Clients edit the directory by entries, whose schema has a route of its own.
crate::json_schema!(Directory, is_named: true, crate::json_schema::any_object());
