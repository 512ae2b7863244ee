//! A conference that somebody opens at this node's site, outside any plan: in a room that is named,
//! or in a free one, which closes once everybody has left.

use std::collections::BTreeSet;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_media::conference::{ConferenceError, Invited};
use weir_model::directory::{Directory, StepKind, is_room};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{ConferenceId, PersonId, SiteId};
use weir_model::text;

use super::conferences::invited;
use crate::conferences::{ManualConference, VideoRequest};
use crate::problems;
use crate::state::{ExchangeApi, Shared};
use crate::telephony::dial_in::end_when_left;

/// Nobody waits for its reports.
const REPORTS_MAX: usize = 1;
/// So many are rung by one order.
const MEMBERS_MAX: usize = 64;
/// A site that hears of it later rings nobody.
const LATE_OPENING_MAX: Duration = Duration::from_secs(300);

#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenAsked {
    /// Three digits, 500 to 599. `None`: a free one.
    #[serde(default)]
    pub room: Option<String>,
    /// People of the directory, numbers, radios or talk groups of this site, 64 at most.
    pub members: Vec<String>,
    /// The key that whoever is rung joins with.
    #[serde(default)]
    pub confirm: Option<u8>,
    /// Opens it as a video meeting, which its opener chairs and which may begin without members.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(default, with = "bool")]
    pub video: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Opened {
    pub(crate) id: String,
    /// What people dial.
    pub(crate) number: String,
}

pub fn member_count() -> Problem {
    Problem::bad_request(text!("请给出 1 至 64 人", "name 1 to 64 people"))
}

pub(crate) async fn open(
    State(api): Shared,
    headers: HeaderMap,
    Json(asked): Json<OpenAsked>,
) -> Result<Json<Opened>, Problem> {
    let by = author(&api, &headers)?.person;
    let (id, number) = match asked.video {
        true => convene_meeting(&api, by, asked).await?,
        false if asked.members.is_empty() => return Err(member_count()),
        false => convene(&api, by, asked, None).await?,
    };
    Ok(Json(Opened { id: id.to_string(), number }))
}

async fn convene_meeting(
    api: &ExchangeApi,
    by: Option<PersonId>,
    asked: OpenAsked,
) -> Result<(ConferenceId, String), Problem> {
    if api.consensus.view().borrow().state.level() < THIRD_LEVEL {
        return Err(Problem::not_upgraded(text!(
            "旧程序不支持视频会商；请先执行 weir upgrade finish",
            "older programs hold no video meetings; run weir upgrade finish first"
        )));
    }
    let directory = api.directory();
    let roster = read(api, &directory, &asked)?.members;
    let host = by.as_ref().map(PersonId::as_str);
    let (conference, room) = convene(api, by.clone(), asked, host).await?;
    let request = |done| VideoRequest { conference, opens: true, roster, by, run: None, done };
    api.rooms.video.ask(request).await?;
    Ok((conference, room))
}

/// The highest first. Rooms of plans are left out: a plan would ring its people into this one.
fn free_rooms(directory: &Directory, site: &SiteId) -> Vec<String> {
    let steps = directory.plans.values().flat_map(|plan| &plan.steps);
    let planned = steps.filter_map(|step| match &step.kind {
        StepKind::ConferenceOpen(conference) => Some(conference.room.as_str()),
        _ => None,
    });
    let planned: BTreeSet<&str> = planned.collect();
    let rooms = (500..=599).rev().map(|room: u16| room.to_string());
    let rooms = rooms.filter(|room| !planned.contains(room.as_str()));
    let numbers = rooms.filter_map(|room| directory.room_number(site, &room));
    let numbers = numbers.map(|number| number.to_string());
    numbers.filter(|number| directory.room_at(number).as_ref() == Some(site)).collect()
}

/// Returns its id and its number. `host`: the number or person that will chair it; otherwise the
/// first member does.
pub async fn convene(
    api: &ExchangeApi,
    by: Option<PersonId>,
    asked: OpenAsked,
    host: Option<&str>,
) -> Result<(ConferenceId, String), Problem> {
    let directory = api.consensus.view().borrow().state.directory.clone();
    let wanted = read(api, &directory, &asked)?;
    let Some(telephony) = &api.telephony else { return Err(problems::no_telephones()) };
    let conferences = &telephony.conferences;
    let (told, _unread) = mpsc::channel(REPORTS_MAX);
    let order_in = async |number: String| {
        let mut order = api.rooms.by_hand(ManualConference { number, ..wanted.clone() }).await;
        order.chair = host.map(str::to_owned).or(order.chair);
        order
    };
    let mut number = wanted.number.clone();
    let mut opened = Err(ConferenceError::TooMany);
    if asked.room.is_some() {
        // Without a key to insist on: whoever talks beyond a cut keeps the room.
        opened = api.rooms.open(conferences, order_in(number.clone()).await, told, None).await;
    } else {
        for free in free_rooms(&directory, &api.config.site) {
            number = free;
            opened = conferences.open(order_in(number.clone()).await, told.clone());
            if !matches!(opened, Err(ConferenceError::RoomInUse(_))) {
                break;
            }
        }
        if opened.is_ok() {
            let (room, stop) = (wanted.conference.0, api.sites.stop.clone());
            api.sites.tasks.spawn(end_when_left(conferences.clone(), room, stop));
        }
    }
    opened.map_err(|error| problems::conference(&error))?;
    if by.is_some() {
        let note = text!("发起会商 {number}", "opened conference {number}").to_string();
        // People are rung already, and a slow disk must not hold up whoever has called them.
        let site = api.site.clone();
        api.sites.tasks.spawn(async move {
            if let Err(error) = site.note(by, note).await {
                tracing::warn!(%error, "会商发起人未能记录 / who opened a conference was not journaled");
            }
        });
    }
    Ok((wanted.conference, number))
}

/// Without a room its number is empty.
fn read(
    core: &Core,
    directory: &Directory,
    asked: &OpenAsked,
) -> Result<ManualConference, Problem> {
    if asked.room.as_deref().is_some_and(|room| !is_room(room)) {
        return Err(Problem::bad_request(text!("会商室号为 500 至 599", "a room is 500 to 599")));
    }
    if asked.members.len() > MEMBERS_MAX {
        return Err(member_count());
    }
    let confirm = match asked.confirm {
        Some(key @ 0..=9) => char::from_digit(u32::from(key), 10),
        Some(_) => return Err(Problem::bad_request(text!("按键为 0 至 9", "the key is 0 to 9"))),
        None => None,
    };
    let site = &core.config.site;
    if !directory.sites.contains_key(site) {
        return Err(Problem::bad_request(text!(
            "本站不在目录中",
            "this site is not in the directory"
        )));
    }
    let number = asked.room.as_ref().and_then(|room| directory.room_number(site, room));
    let named = asked.members.iter().map(|named| invited(directory, &core.config, named));
    let members: Vec<Invited> = named.collect::<Result<_, Problem>>()?;
    let mut random = [0; 8];
    getrandom::fill(&mut random).map_err(|_| Problem::no_randomness())?;
    Ok(ManualConference {
        conference: ConferenceId(u64::from_be_bytes(random)),
        number: number.map(|number| number.to_string()).unwrap_or_default(),
        members,
        confirm,
        ring_within: LATE_OPENING_MAX,
    })
}
