//! What a site does about its alarms: whom it rings, when its centre does, and what starts without
//! a person. Also the inputs, such as contacts and cameras, that raise alarms from outside.

use serde::{Deserialize, Serialize};

use super::fault::{Findings, fault};
use super::keyword::words;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::threshold::AlarmLevel;
use super::{CONFERENCE_JOIN_TIMEOUT_S, ConferenceOpen, Keyword, Level, RosterName, SiteClass};
use crate::id::{ALARM_ACTOR, CameraId, PersonId, PlanId, SiteId};

const ROSTERS_MAX: usize = 8;
const CAMERAS_MAX: usize = 8;

words! {
    /// What of the site's own equipment raises an alarm when it fails.
    Watched {
        Loudspeakers = "loudspeakers", "喇叭";
        Lines = "lines", "外线";
        Cameras = "cameras", "摄像机";
        Nodes = "nodes", "节点";
        EmergencyCalls = "emergency_calls", "未接紧急来电";
    }
}

/// Kind `escalation`, under the site's id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EscalationPolicy {
    /// Rung one after the other when the shift has not acknowledged.
    pub rosters: Vec<RosterName>,
    /// How long the shift, and each roster, has before the next is rung.
    pub next_after_s: u32,
    /// From then on the centre that the site reports to rings its own people as well.
    pub centre_after_s: u32,
    /// Alarms of these levels start the plan that they offer.
    pub auto_start: Vec<AlarmLevel>,
    /// An alarm of this level or above opens a conference.
    pub conference_from: AlarmLevel,
    pub conference: Vec<RosterName>,
    pub room: String,
    /// The conference is a video meeting.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub conference_video: bool,
    pub watch: Vec<Watched>,
    /// How long equipment may fail before that is an alarm.
    pub fault_after_s: u32,
}

/// That of a site without one, which watches nothing.
impl Default for EscalationPolicy {
    fn default() -> Self {
        Self {
            rosters: Vec::new(),
            next_after_s: 180,
            centre_after_s: 600,
            auto_start: Vec::new(),
            conference_from: AlarmLevel::Off,
            conference: vec![RosterName::SiteDuty],
            room: "500".into(),
            conference_video: false,
            watch: Vec::new(),
            fault_after_s: 120,
        }
    }
}

impl EscalationPolicy {
    pub fn starts(&self, level: Level) -> bool {
        self.auto_start.iter().any(|one| one.level() == Some(level))
    }

    pub fn confers(&self, level: Level) -> bool {
        self.conference_from.level().is_some_and(|from| level >= from)
    }

    /// People press 1 to come in, so that no mailbox takes part.
    pub fn conference_step(&self) -> ConferenceOpen {
        let (room, rosters) = (self.room.clone(), self.conference.clone());
        let (wait_s, video) = (CONFERENCE_JOIN_TIMEOUT_S, self.conference_video);
        ConferenceOpen { room, rosters, min_join: 2, wait_s, confirm: Some(1), video }
    }
}

impl ResourceBody for EscalationPolicy {
    const KIND: &'static str = "escalation";

    fn check(&self, site: &str, known: &Directory, found: &mut Findings<'_>) {
        if let Some(site) = SiteId::new(site).ok().filter(|site| !known.sites.contains_key(site)) {
            found.unknown("site", RecordRef::Site(site));
        }
        for (key, rosters) in [("rosters", &self.rosters), ("conference", &self.conference)] {
            found.at_most(key, rosters.len(), ROSTERS_MAX);
            for (at, roster) in rosters.iter().enumerate().take(ROSTERS_MAX) {
                if let RosterName::Fixed(id) = roster
                    && !known.rosters.contains_key(id)
                {
                    found.unknown(format!("{key}.{at}"), RecordRef::Roster(id.clone()));
                }
            }
        }
        found.some("conference", self.conference.len());
        if !super::is_room(&self.room) {
            found.add("room", super::conference::no_room(&self.room));
        }
        found.range("next_after_s", self.next_after_s, 5, 1_800);
        found.range("centre_after_s", self.centre_after_s, 5, 3_000);
        found.range("fault_after_s", self.fault_after_s, 1, 3_600);
        found.at_most("auto_start", self.auto_start.len(), AlarmLevel::ALL.len());
        found.at_most("watch", self.watch.len(), Watched::ALL.len());
    }
}

/// Kind `alarm_input`: a contact, a button or a camera's own detection, reported over the API.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AlarmInput {
    /// What has happened when it is active.
    pub name: String,
    pub name_en: Option<String>,
    pub site: Option<SiteId>,
    pub alarm: AlarmLevel,
    pub plan: Option<PlanId>,
    pub cameras: Vec<CameraId>,
}

impl Default for AlarmInput {
    fn default() -> Self {
        let (name, name_en, site, plan, cameras) = Default::default();
        Self { name, name_en, site, alarm: AlarmLevel::Off, plan, cameras }
    }
}

impl ResourceBody for AlarmInput {
    const KIND: &'static str = "alarm_input";

    fn check(&self, _id: &str, known: &Directory, found: &mut Findings<'_>) {
        found.label("name", &self.name);
        self.name_en.iter().for_each(|name| found.label("name_en", name));
        found.some("site", self.site.iter().count());
        if let Some(site) = self.site.as_ref().filter(|site| !known.sites.contains_key(*site)) {
            found.unknown("site", RecordRef::Site(site.clone()));
        }
        known.check_offered_plan("plan".into(), self.plan.as_ref(), found);
        known.check_alarm_cameras(&self.cameras, found);
    }
}

impl Directory {
    pub fn escalation_policy(&self, site: &SiteId) -> Option<EscalationPolicy> {
        self.resource(site.as_str())
    }

    pub fn alarm_input(&self, id: &str) -> Option<AlarmInput> {
        self.resource(id)
    }

    /// What people read for whoever gave an order.
    pub fn name_of(&self, who: &PersonId) -> String {
        let known = self.last_known(|all| all.people.get(who)).map(|person| person.name.clone());
        known.unwrap_or_else(|| {
            if who.as_str() == ALARM_ACTOR { "Weir".into() } else { who.to_string() }
        })
    }

    pub fn is_centre(&self, site: &SiteId) -> bool {
        self.sites.get(site).is_some_and(|site| site.class != SiteClass::Reservoir)
    }

    /// The centre that a site names, or else headquarters, which reports to nobody.
    pub fn reports_to(&self, site: &SiteId) -> Option<SiteId> {
        let is_headquarters = |class| class == SiteClass::Headquarters;
        let usual = || {
            let first = self.sites.values().find(|one| is_headquarters(one.class))?;
            (!is_headquarters(self.sites.get(site)?.class)).then(|| first.id.clone())
        };
        self.site_settings(site).reports_to.filter(|to| self.is_centre(to)).or_else(usual)
    }

    pub(super) fn check_offered_plan(
        &self,
        path: String,
        plan: Option<&PlanId>,
        found: &mut Findings<'_>,
    ) {
        let Some(id) = plan else { return };
        match self.plans.get(id) {
            None => found.unknown(path, RecordRef::Plan(id.clone())),
            Some(plan) if plan.level == Level::Clear => {
                let fault = fault!(
                    BadValue,
                    "{id} 是解除预案，不能由告警提出",
                    "{id} is an all-clear, which no alarm offers",
                    "另选一个预案",
                    "choose another plan",
                );
                found.add(path, fault);
            }
            Some(_) => {}
        }
    }

    pub(super) fn check_alarm_cameras(&self, cameras: &[CameraId], found: &mut Findings<'_>) {
        found.at_most("cameras", cameras.len(), CAMERAS_MAX);
        for (at, camera) in cameras.iter().enumerate().take(CAMERAS_MAX) {
            if !self.cameras.contains_key(camera) {
                found.unknown(format!("cameras.{at}"), RecordRef::Camera(camera.clone()));
            }
        }
    }
}
