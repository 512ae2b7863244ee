//! A tracker as a record: one consent of a person, or one vehicle, with its duty and its key. Its
//! end is final, so a withdrawal wins against whatever another site does at the same time.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::local_time::site_time;
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::bilingual::BilingualText;
use weir_model::directory::Directory;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{CameraId, Hash, NodeId, PersonId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub(super) const TRACKER: Declaration<TrackerRecord> = Declaration {
    lists_open: true,
    sentence,
    searched: Searched::under(FactKind::Duty),
    // `Tracks::duty` ends the duties that people began at the lost node.
    after_lost_disk: AfterLostDisk::Stands,
};

/// What never changes about a tracker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Enrolment {
    /// `None`: it is a vehicle.
    pub(super) person: Option<PersonId>,
    /// The person consented at a console, and nobody else may begin a duty or get a key.
    pub(super) is_self_managed: bool,
    pub(super) site: SiteId,
    pub(super) at: WallMs,
    /// A directory that is older than this may not know the person yet.
    pub(super) directory_version: u64,
}

/// The time in which positions are taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct FieldDuty {
    pub(super) from: WallMs,
    pub(super) until: WallMs,
    pub(super) node: NodeId,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(super) enum TrackerChange {
    Enrolled,
    DutyBegun {
        duty: FieldDuty,
        /// A body camera that reports for the tracker during this duty.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        camera: Option<CameraId>,
    },
    DutyEnded,
    KeyIssued {
        hash: Hash,
    },
    KeyRevoked,
    /// It reports at one more site.
    Heard,
    Withdrawn,
    /// The person has left the directory, or can no longer sign in to withdraw.
    Left,
}

/// Each event repeats what a site needs that has joined since the first one. Its texts are a
/// vehicle's name and terminal, or the reference of a written consent.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct TrackerEvent {
    pub(super) of: Enrolment,
    pub(super) sites: BTreeSet<SiteId>,
    pub(super) revision: u64,
    #[serde(flatten)]
    pub(super) change: TrackerChange,
}

/// A value that several sites may set. Of two changes that did not know of each other, the one that
/// clears it wins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Revocable<T> {
    rank: (u64, bool, NodeId),
    pub(super) value: Option<T>,
}

impl<T> Revocable<T> {
    const UNSET: Self = Self { rank: (0, false, NodeId(0)), value: None };

    fn set(&mut self, revision: u64, node: NodeId, value: Option<T>) {
        let rank = (revision, value.is_none(), node);
        if rank > self.rank {
            *self = Self { rank, value };
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Tracker {
    pub(super) of: Enrolment,
    /// A vehicle's name, or the reference of a written consent.
    pub(super) label: String,
    /// The number of a JT/T 808 terminal, or empty.
    pub(super) terminal: String,
    /// The sites that take its reports.
    pub(super) sites: BTreeSet<SiteId>,
    pub(super) revision: u64,
    pub(super) duty: Revocable<FieldDuty>,
    /// It counts only while the duty lasts.
    pub(super) camera: Revocable<CameraId>,
    pub(super) key: Revocable<Hash>,
}

impl Tracker {
    pub(super) fn new(of: Enrolment, [label, terminal]: [String; 2]) -> Self {
        let (sites, duty, key) = ([of.site.clone()].into(), Revocable::UNSET, Revocable::UNSET);
        Self { of, label, terminal, sites, revision: 0, duty, camera: Revocable::UNSET, key }
    }

    pub(super) fn event(&self, change: TrackerChange) -> TrackerEvent {
        let revision = self.revision.saturating_add(1);
        TrackerEvent { of: self.of.clone(), sites: self.sites.clone(), revision, change }
    }

    pub(super) fn has_left(&self, directory: &Directory) -> bool {
        self.of.person.as_ref().is_some_and(|id| {
            let known = directory.people.get(id);
            known.is_none_or(|one| {
                self.of.is_self_managed && (one.roles.is_empty() || one.is_viewer())
            })
        })
    }
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct TrackerRecord {
    pub(super) tracker: Option<Tracker>,
    has_ended: bool,
}

impl RecordState for TrackerRecord {
    const KIND: &'static str = "tracker";
    type Event = TrackerEvent;

    fn fold(&mut self, entry: RecordEntry<TrackerEvent>) {
        let [label, terminal] = texts(&entry).map(str::to_owned);
        let TrackerEvent { of, sites, revision, change } = entry.event;
        let tracker = self.tracker.get_or_insert_with(|| Tracker::new(of, Default::default()));
        // The texts of some facts may have been erased.
        if !label.is_empty() {
            (tracker.label, tracker.terminal) = (label, terminal);
        }
        tracker.sites.extend(sites);
        tracker.revision = tracker.revision.max(revision);
        match change {
            TrackerChange::Enrolled => {}
            TrackerChange::Heard => _ = tracker.sites.insert(entry.site),
            TrackerChange::DutyBegun { duty, camera } => {
                tracker.duty.set(revision, entry.node, Some(duty));
                tracker.camera.set(revision, entry.node, camera);
            }
            TrackerChange::DutyEnded => tracker.duty.set(revision, entry.node, None),
            TrackerChange::KeyIssued { hash } => tracker.key.set(revision, entry.node, Some(hash)),
            TrackerChange::KeyRevoked => tracker.key.set(revision, entry.node, None),
            TrackerChange::Withdrawn | TrackerChange::Left => self.has_ended = true,
        }
    }

    fn is_open(&self) -> bool {
        self.tracker.is_some() && !self.has_ended
    }

    fn level(_: &TrackerEvent) -> u8 {
        THIRD_LEVEL
    }
}

/// A key has 80 random bits, so a fast hash is enough. People type it, in either case.
pub(super) fn key_hash(key: &[u8]) -> Hash {
    let plain: Vec<u8> = key.iter().copied().filter(u8::is_ascii_alphanumeric).collect();
    Hash::of(&[b"tracker key", &plain.to_ascii_lowercase()])
}

/// Sixteen characters of Crockford's Base32, which has no letters that are read as digits.
pub(super) fn spell_key(random: &[u8]) -> String {
    const LETTERS: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
    random.iter().take(16).map(|byte| char::from(LETTERS[usize::from(byte % 32)])).collect()
}

fn sentence(
    entry: &RecordEntry<TrackerEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let ([label, terminal], of) = (texts(entry), &entry.event.of);
    let name = of.person.as_ref().map_or_else(|| label.to_owned(), |one| about.person(one));
    let by = |zh: &str, en: &str| match entry.who.is_some() && entry.who == of.person {
        true => message(format!("{name}：{zh}（本人）"), format!("{name}: {en} (in person)")),
        false => message(
            format!("{name}：{zh}（{}）", who.zh.trim_end()),
            format!("{name}: {en} ({})", who.en),
        ),
    };
    let plain = |zh: &str, en: &str| message(format!("{name}：{zh}"), format!("{name}: {en}"));
    match &entry.event.change {
        TrackerChange::Enrolled if of.person.is_none() => by("添加车辆", "vehicle added"),
        TrackerChange::Enrolled if of.is_self_managed => {
            by("同意出勤期间共享位置", "consents to share positions on duty")
        }
        TrackerChange::Enrolled => by(
            &format!("登记共享位置的书面同意 {label}"),
            &format!("written consent {label} to share positions recorded"),
        ),
        TrackerChange::DutyBegun { duty, camera } => {
            let camera = camera.as_ref().map(|id| {
                about
                    .directory
                    .cameras
                    .get(id)
                    .map_or_else(|| id.to_string(), |one| one.name.clone())
            });
            let zh = camera.as_ref().map(|name| format!("，携带“{name}”")).unwrap_or_default();
            let en = camera.map(|name| format!(", carries “{name}”")).unwrap_or_default();
            let end = site_time(about.directory, &entry.site, duty.until, "%m-%d %H:%M");
            by(
                &format!("出勤{zh}，共享位置至 {end}"),
                &format!("on duty{en}, shares positions until {end}"),
            )
        }
        TrackerChange::DutyEnded => by("结束出勤，停止共享位置", "off duty, shares no positions"),
        TrackerChange::KeyIssued { .. } if !terminal.is_empty() => {
            plain("车载终端已注册", "the terminal has registered")
        }
        TrackerChange::KeyIssued { .. } => by("签发定位密钥", "tracking key issued"),
        TrackerChange::KeyRevoked => by("吊销定位密钥", "tracking key revoked"),
        TrackerChange::Heard => {
            let BilingualText { zh, en } = about.site(&entry.site);
            plain(&format!("也向{zh}上报位置"), &format!("also reports positions to {en}"))
        }
        TrackerChange::Withdrawn if of.person.is_none() => by("移除车辆", "vehicle removed"),
        TrackerChange::Withdrawn => {
            by("撤回共享位置的同意", "consent to share positions withdrawn")
        }
        TrackerChange::Left => {
            plain("已离岗，位置共享终止", "has left; sharing positions has ended")
        }
    }
}
