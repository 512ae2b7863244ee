//! The step that brings people together: a room opens, everyone on its rosters is
//! rung, and whoever answers is in it. Who that is and where each of them is rung
//! comes from the directory alone.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::RosterName;
use super::fault::{Fault, Findings, fault};
use super::people::{ACK_MAX, Contact};
use crate::id::{PersonId, SiteId};

/// Most people that one conference rings, those on several rosters counted once.
pub const ATTENDEES_MAX: usize = 64;
/// Most rosters of one conference.
pub const ROSTERS_PER_CONFERENCE_MAX: usize = 8;
/// How long people may take to come in, unless the plan says otherwise.
pub const CONFERENCE_JOIN_TIMEOUT_S: u32 = 60;
/// How a room's number begins, behind the prefix of its site.
const ROOMS: char = '5';
const VIDEO_SUFFIX: &str = "+video";

/// Opens a conference and rings everybody on its rosters at once.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredOpen", into = "StoredOpen")]
pub struct ConferenceOpen {
    /// 500 to 599. Behind the prefix of the site of the launch it is the number
    /// that lets others in.
    pub room: String,
    pub rosters: Vec<RosterName>,
    /// How many must have joined for the step to be done.
    pub min_join: u32,
    /// How long they may take.
    pub wait_s: u32,
    /// The key that lets a person in who has answered, 0 to 9; without one,
    /// whoever answers is in at once.
    pub confirm: Option<u8>,
    /// It is a video meeting, and its people are also texted their links. Format level 3.
    pub video: bool,
}

/// Samples of sealed levels hold this text, so a step without pictures does not mention them.
impl fmt::Debug for ConferenceOpen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut shown = f.debug_struct("ConferenceOpen");
        shown.field("room", &self.room).field("rosters", &self.rosters);
        shown.field("min_join", &self.min_join).field("wait_s", &self.wait_s);
        shown.field("confirm", &self.confirm);
        if self.video {
            shown.field("video", &self.video);
        }
        shown.finish()
    }
}

/// The stored shape is sealed and has no field for `video`, which follows the room's digits.
#[derive(Serialize, Deserialize)]
#[serde(rename = "ConferenceOpen")]
struct StoredOpen {
    room: String,
    rosters: Vec<RosterName>,
    min_join: u32,
    wait_s: u32,
    confirm: Option<u8>,
}

impl From<ConferenceOpen> for StoredOpen {
    fn from(open: ConferenceOpen) -> Self {
        let ConferenceOpen { room, rosters, min_join, wait_s, confirm, video } = open;
        let room = if video { room + VIDEO_SUFFIX } else { room };
        Self { room, rosters, min_join, wait_s, confirm }
    }
}

impl From<StoredOpen> for ConferenceOpen {
    fn from(StoredOpen { room, rosters, min_join, wait_s, confirm }: StoredOpen) -> Self {
        let digits = room.strip_suffix(VIDEO_SUFFIX).map(str::to_owned);
        let (video, room) = (digits.is_some(), digits.unwrap_or(room));
        Self { room, rosters, min_join, wait_s, confirm, video }
    }
}

/// Somebody whom a conference rings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attendee {
    pub person: PersonId,
    /// Whose telephones and lines ring this one.
    pub site: SiteId,
    /// Where, the best first. Empty: nobody wrote down how to reach the person,
    /// who is shown as missing.
    pub numbers: Vec<Contact>,
}

/// Whether these digits, without a site's prefix, name a conference room.
pub fn is_room(digits: &str) -> bool {
    digits.len() == 3 && digits.starts_with(ROOMS) && digits.bytes().all(|b| b.is_ascii_digit())
}

pub(super) fn no_room(room: &str) -> Fault {
    fault!(
        BadValue,
        "{room:?} 不是会商室号",
        "{room:?} is not a conference room",
        "写 \"500\" 到 \"599\" 之间的三位数字，不含站点前缀",
        "write three digits from \"500\" to \"599\", without a site's prefix",
    )
}

impl ConferenceOpen {
    pub(super) fn check(&self, path: &str, found: &mut Findings<'_>) {
        let room = &self.room;
        if !is_room(room) {
            found.add(format!("{path}.room"), no_room(room));
        }
        let rosters = format!("{path}.rosters");
        found.some(rosters.as_str(), self.rosters.len());
        found.at_most(rosters.as_str(), self.rosters.len(), ROSTERS_PER_CONFERENCE_MAX);
        for (at, roster) in self.rosters.iter().enumerate().take(ROSTERS_PER_CONFERENCE_MAX) {
            if self.rosters[..at].contains(roster) {
                found.twice(format!("{rosters}.{at}"), roster);
            }
        }
        found.range(format!("{path}.min_join"), self.min_join, 1, attendees_max());
        found.range(format!("{path}.wait_s"), self.wait_s, 10, 600);
        if let Some(key) = self.confirm {
            found.range(format!("{path}.confirm"), key.into(), 0, ACK_MAX.into());
        }
    }
}

pub(super) fn attendees_max() -> u32 {
    u32::try_from(ATTENDEES_MAX).unwrap_or(u32::MAX)
}
