//! Listing, opening and ordering meetings, and who may do so.

use std::cmp::Reverse;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::may_read_site;
use weir_media::conference::{ConferenceView, MemberState};
use weir_model::id::{ConferenceId, PersonId};

use super::answers::{MeetingAnswer, MeetingList};
use crate::opening::Opening;
use crate::ordering::MeetingOrder;
use crate::problems;
use crate::rules::meeting::Meeting;
use crate::rules::rights::{Standing, leads};
use crate::state::{Meetings, Shared};

const LISTED_MAX: usize = 100;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MeetingRequest {
    /// Whether the members' mobiles are sent links. By default they are.
    pub(crate) text_links: Option<bool>,
}

impl Meetings {
    /// `None`: they may not know of it.
    fn seen_by(&self, meeting: &Meeting, who: Option<&PersonId>) -> Option<Standing> {
        let (standing, directory) = (self.standing(meeting, who), self.directory());
        let reads = |who| {
            meeting.record.sites.iter().any(|site| may_read_site(self, &directory, who, site))
        };
        (standing.may_join || standing.is_invited || who.is_none_or(reads)).then_some(standing)
    }

    /// The meeting, and the host who asks.
    pub(super) async fn hosted(
        &self,
        named: &str,
        headers: &HeaderMap,
    ) -> Result<(Arc<Meeting>, Option<PersonId>), Problem> {
        let (who, meeting) = (author(self, headers)?.person, self.find(named).await?);
        match self.standing(&meeting, who.as_ref()).is_host {
            true => Ok((meeting, who)),
            false => Err(problems::not_host()),
        }
    }

    async fn shown(
        &self,
        id: ConferenceId,
        who: Option<&PersonId>,
    ) -> Result<Json<MeetingAnswer>, Problem> {
        let meeting = self.current(id).await?;
        let unknown = || problems::unknown(&id.to_string());
        let standing = self.seen_by(&meeting, who).ok_or_else(unknown)?;
        self.answer(&meeting, standing).await.map(Json)
    }

    fn conference(&self, named: &str) -> Option<ConferenceView> {
        let own = self.directory().room_number(&self.sites.own, named);
        self.exchange.rooms.conferences.as_ref()?.views().into_iter().find(|view| {
            view.number == named
                || named.parse() == Ok(ConferenceId(view.conference))
                || own.iter().any(|own| own.as_str() == view.number)
        })
    }
}

pub(crate) async fn list(
    State(meetings): Shared,
    headers: HeaderMap,
) -> Result<Json<MeetingList>, Problem> {
    let (who, known) = (author(&meetings, &headers)?.person, meetings.known().await?);
    let seen =
        |one: &Arc<Meeting>| Some(meetings.summary(one, meetings.seen_by(one, who.as_ref())?));
    let mut all: Vec<_> = known.all().filter_map(seen).collect();
    all.sort_by_key(|one| (one.ended_ms.is_some(), Reverse(one.opened.at_ms)));
    all.truncate(LISTED_MAX);
    Ok(Json(MeetingList { meetings: all }))
}

pub(crate) async fn show(
    State(meetings): Shared,
    Path(named): Path<String>,
    headers: HeaderMap,
) -> Result<Json<MeetingAnswer>, Problem> {
    let who = author(&meetings, &headers)?.person;
    meetings.shown(meetings.find(&named).await?.id(), who.as_ref()).await
}

pub(crate) async fn open(
    State(meetings): Shared,
    Path(named): Path<String>,
    headers: HeaderMap,
    Json(request): Json<MeetingRequest>,
) -> Result<Json<MeetingAnswer>, Problem> {
    let (by, unknown) =
        (author(&meetings, &headers)?.person, || Problem::conference_unknown(&named));
    let view = meetings.conference(&named).ok_or_else(unknown)?;
    let may = |who| leads(who, &view, &meetings.sites.own, &meetings.directory());
    if !by.as_ref().is_none_or(may) {
        return Err(problems::not_host());
    }
    let id = ConferenceId(view.conference);
    if meetings.get(id).await?.is_none() {
        let sound = meetings.lines.sound(id).await.ok_or_else(unknown)?;
        let wanted = view.members.iter().filter(|one| one.state != MemberState::Removed);
        let mut roster: Vec<_> = wanted.map(|one| one.who.clone()).collect();
        roster.sort();
        roster.dedup();
        let sends_links = request.text_links.unwrap_or(true);
        meetings.open(sound, Opening { by: by.clone(), run: None, roster, sends_links }).await?;
    }
    meetings.shown(id, by.as_ref()).await
}

pub(crate) async fn order(
    State(meetings): Shared,
    Path(named): Path<String>,
    headers: HeaderMap,
    Json(order): Json<MeetingOrder>,
) -> Result<Json<MeetingAnswer>, Problem> {
    let (meeting, who) = meetings.hosted(&named, &headers).await?;
    let standing = meetings.standing(&meeting, who.as_ref());
    meetings.order(&meeting, order, who).await?;
    let meeting = meetings.current(meeting.id()).await?;
    // A chair who has ended it is no longer known as one.
    meetings.answer(&meeting, standing).await.map(Json)
}
