//! Talk groups, radios and talk calls as the API shows them.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::numbers::talk_name;
use weir_http::signed_by::SignedBy;
use weir_media::talk::{KeyState, TalkStatus};
use weir_model::directory::{RadioKind, TALK_PRIORITY_MAX};
use weir_model::id::{PersonId, RecordId, SiteId};
use weir_model::vocabulary;
use weir_rules::talk::{ActiveGroup, TalkAttendance, TalkCall, TalkCallKind};

use crate::talk::Talk;
use crate::talk::members::MemberState;
use crate::talk::view::TalkView;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SpeakerAnswer {
    /// Empty: an announcement.
    pub(crate) number: String,
    pub(crate) name: String,
    pub(crate) site: SiteId,
    #[schemars(range(min = 1, max = "TALK_PRIORITY_MAX"))]
    priority: u8,
    pub(crate) is_emergency: bool,
    since_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TalkFloor")]
pub(crate) struct FloorAnswer {
    group: String,
    /// The site that grants the floor.
    pub(crate) granted_by: SiteId,
    /// Not granted by the first of the group's sites.
    pub(crate) is_cut: bool,
    pub(crate) speaker: Option<SpeakerAnswer>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TalkGroup")]
pub(crate) struct TalkGroupAnswer {
    pub(crate) number: String,
    pub(crate) name: String,
    #[schemars(with = "TalkGroupKind")]
    kind: String,
    sites: Vec<SiteId>,
    pub(crate) member_count: usize,
    talk_time_max_s: u32,
    may_listen: bool,
    /// The bridge in which a fixed group is merged; its own number stays in use.
    pub(crate) bridged_to: Option<String>,
    /// The id of an open call on it.
    call: Option<String>,
    /// `None`: nobody of this site is in it.
    pub(crate) floor: Option<FloorAnswer>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct TalkGroupDetail {
    #[serde(flatten)]
    pub(crate) group: TalkGroupAnswer,
    pub(crate) members: Vec<TalkMemberAnswer>,
}

vocabulary!(TalkGroupKind: "fixed" "temporary" "bridge" "all_call");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TalkMember")]
pub(crate) struct TalkMemberAnswer {
    pub(crate) number: String,
    pub(crate) name: String,
    pub(crate) site: SiteId,
    #[schemars(with = "TalkBearer")]
    pub(crate) bearer: String,
    pub(crate) state: MemberState,
    pub(crate) cost_fen: Option<u64>,
    pub(crate) late_packets: Option<u64>,
}

vocabulary!(TalkBearer: "telephone" "console" "outside" "two_way" "short_wave" "satellite");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Radio")]
pub(crate) struct RadioAnswer {
    pub(crate) number: String,
    pub(crate) name: String,
    pub(crate) site: SiteId,
    pub(crate) kind: RadioKind,
    groups: Vec<String>,
    /// `None`: it is another site's.
    pub(crate) state: Option<MemberState>,
    fen_per_minute: u32,
    /// What the running call has cost so far.
    pub(crate) cost_fen: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct AttendanceAnswer {
    pub(crate) number: String,
    pub(crate) name: String,
    pub(crate) site: SiteId,
    pub(crate) attendance: TalkAttendance,
    at_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TalkCall")]
pub(crate) struct TalkCallAnswer {
    pub(crate) id: String,
    pub(crate) kind: TalkCallKind,
    pub(crate) group: String,
    pub(crate) name: String,
    site: SiteId,
    pub(crate) opened: SignedBy,
    until_ms: u64,
    pub(crate) is_open: bool,
    pub(crate) members: Vec<String>,
    /// Who has answered a roll call.
    pub(crate) report: Option<Vec<AttendanceAnswer>>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct TalkCallsAnswer {
    pub(crate) calls: Vec<TalkCallAnswer>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub(crate) struct TalkAnswer {
    pub(crate) may_command: bool,
    pub(crate) groups: Vec<TalkGroupAnswer>,
    pub(crate) radios: Vec<RadioAnswer>,
    pub(crate) calls: Vec<TalkCallAnswer>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct TalkLineAnswer {
    /// The console's number.
    number: String,
    press: u64,
    group: Option<String>,
    state: KeyState,
}

/// The event `talk`.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "TalkEvent")]
pub struct TalkEventAnswer {
    /// Changes when groups or calls do: read /api/v1/talk again.
    revision: String,
    floors: Vec<FloorAnswer>,
    lines: Vec<TalkLineAnswer>,
}

/// A group that is bridged has the floor of its bridge.
fn floor(view: &TalkView, status: &TalkStatus, name: &str) -> Option<FloorAnswer> {
    let effective = view.groups.effective(name);
    let floor = status.floors.iter().find(|floor| floor.group == effective)?;
    let speaker = floor.speaker.as_ref().map(|(request, since_ms)| SpeakerAnswer {
        name: match request.number.as_str() {
            "" => "语音通知 announcement".into(),
            number => talk_name(&view.directory, number),
        },
        number: request.number.clone(),
        site: request.site.clone(),
        priority: request.priority.min(TALK_PRIORITY_MAX),
        is_emergency: request.is_emergency,
        since_ms: *since_ms,
    });
    let first = view.groups.groups.get(effective)?.settings.sites.first();
    let (granted_by, is_cut) = (floor.granted_by.clone(), first != Some(&floor.granted_by));
    Some(FloorAnswer { group: name.to_owned(), granted_by, is_cut, speaker })
}

impl TalkEventAnswer {
    pub fn of(talk: &Talk) -> Self {
        let (view, status) = (talk.view(), talk.thread.status().borrow().clone());
        let consoles = status.terminals.values().filter(|one| !view.has_radio(&one.number));
        let lines = consoles.map(|one| TalkLineAnswer {
            number: one.number.clone(),
            press: one.press.0,
            group: one.press.1.clone(),
            state: one.key,
        });
        Self {
            revision: format!("{}.{}", view.directory.version, view.revision),
            floors: view
                .groups
                .groups
                .keys()
                .filter_map(|name| floor(&view, &status, name))
                .collect(),
            lines: lines.collect(),
        }
    }
}

impl TalkGroupAnswer {
    /// `who`: `None` is the administrator.
    pub(crate) fn of(
        view: &TalkView,
        status: &TalkStatus,
        number: &str,
        group: &ActiveGroup,
        who: Option<&PersonId>,
    ) -> Self {
        let directory = &view.directory;
        let is_of_it = |call: &TalkCall| call.order.as_ref().is_some_and(|one| one.group == number);
        let may_listen = |who: &PersonId| {
            let own = directory.people.get(who).and_then(|one| one.contacts.extension.as_ref());
            group.is_commanded_by(directory, who)
                || own.is_some_and(|own| group.admits(directory, own.as_str()))
        };
        let kind = match group.made_by {
            None => "fixed",
            Some((_, TalkCallKind::Bridge)) => "bridge",
            Some((_, TalkCallKind::AllCall)) => "all_call",
            Some(_) => "temporary",
        };
        Self {
            number: number.to_owned(),
            name: group.settings.name.clone(),
            kind: kind.into(),
            sites: group.settings.sites.clone(),
            member_count: group.members.len(),
            talk_time_max_s: group.settings.talk_time_max_s,
            may_listen: who.is_none_or(may_listen),
            bridged_to: group.bridged_to.clone(),
            call: view
                .groups
                .calls
                .iter()
                .rfind(|(_, call)| is_of_it(call))
                .map(|(id, _)| id.to_string()),
            floor: floor(view, status, number),
        }
    }
}

impl RadioAnswer {
    pub(crate) fn all(talk: &Talk, view: &TalkView) -> Vec<Self> {
        let radios = view.directory.radios().filter_map(|(number, radio)| {
            let status = view.has_radio(number).then(|| talk.radio_status(number));
            Some(Self {
                number: number.to_owned(),
                name: radio.name,
                site: view.directory.site_of_radio(number)?,
                kind: radio.kind,
                groups: view.groups.groups_of(number).cloned().collect(),
                state: status.as_ref().map(|status| status.state),
                fen_per_minute: radio.fen_per_minute,
                cost_fen: status.and_then(|status| status.cost_fen),
            })
        });
        radios.collect()
    }
}

impl TalkCallAnswer {
    pub(crate) fn of(view: &TalkView, id: RecordId, call: &TalkCall) -> Option<Self> {
        let (order, directory, now) =
            (call.order.as_ref()?, &view.directory, clock_and_random::wall());
        let rung = view.groups.rung_by(directory, call);
        // The group may have changed since.
        let asked: BTreeSet<&String> = rung.keys().chain(call.answers.keys()).collect();
        let row = |number: &String| {
            let (attendance, at) = call.attendance(number, now);
            AttendanceAnswer {
                number: number.clone(),
                name: talk_name(directory, number),
                site: rung.get(number).unwrap_or(&order.site).clone(),
                attendance,
                at_ms: at.map(|at| at.0),
            }
        };
        let is_roll_call = order.kind == TalkCallKind::RollCall;
        Some(Self {
            id: id.to_string(),
            kind: order.kind,
            group: order.group.clone(),
            name: match order.kind.makes_group() {
                true => order.name.clone(),
                false => talk_name(directory, &order.group),
            },
            site: order.site.clone(),
            opened: SignedBy::new(directory, order.at, order.who.as_ref()),
            until_ms: order.until.0,
            is_open: call.running(now).is_some(),
            report: is_roll_call.then(|| asked.into_iter().map(row).collect()),
            members: call.with_changes(rung.keys().cloned().collect()).into_iter().collect(),
        })
    }
}
