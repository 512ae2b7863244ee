//! Conferences of this site: who is in them, and what is ordered of them. It
//! refuses to reach into a conference that this site takes no part in.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::config::Config;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_media::conference::{
    ConferenceView, FocusCommand, Invited, MemberState as Part, MemberView,
};
use weir_model::directory::Directory;
use weir_model::id::{ConferenceId, PersonId, SiteId};
use weir_model::text;
use weir_model::vocabulary;

use crate::state::{ExchangeApi, Shared};
use crate::{conferences, problems};

/// The rank of whoever has the node's own socket.
const ADMIN_RANK: u8 = u8::MAX;

/// One conference, as `weir conference show` prints it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "NodeConference")]
pub struct ConferenceAnswer {
    pub id: String,
    /// What people dial.
    pub number: String,
    pub title: String,
    /// Where it was opened.
    pub root: String,
    /// Since 1970, when it began here.
    pub since_ms: u64,
    /// How many are in it and heard here.
    pub joined: u32,
    pub locked: bool,
    pub lecture: bool,
    /// Sites whose people are not heard here now.
    pub missing: Vec<String>,
    pub members: Vec<ConferenceMember>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ConferenceMember {
    /// A person of the directory, or the number that called in.
    pub who: String,
    pub site: String,
    /// `invited`, `ringing`, `joined`, `left`, `refused`, `no-answer`, `busy`,
    /// `unreachable`, `removed` or `elsewhere`.
    #[schemars(with = "ConferenceMemberState")]
    pub state: String,
    pub muted: bool,
    pub speaks: bool,
    /// How loud, in dB below the loudest; only of members of this site.
    pub(crate) level_dbfs: Option<f32>,
}

vocabulary! {
    pub ConferenceMemberState: "invited" "ringing" "joined" "left" "refused" "no-answer" "busy"
    "unreachable" "removed" "elsewhere"
}

/// An order, as `weir conference` sends it.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OrderAsked {
    /// `mute`, `mute-all`, `lecture`, `lock`, `remove`, `invite`, `redial` or `end`.
    #[schemars(with = "ConferenceVerb")]
    pub(crate) order: String,
    /// Whom it is about, where it is about somebody.
    #[serde(default)]
    pub(crate) who: Option<String>,
    /// `false` takes it back, where that can be.
    #[serde(default = "yes")]
    pub(crate) on: bool,
}

vocabulary!(ConferenceVerb: "mute" "mute-all" "lecture" "lock" "remove" "invite" "redial" "end");

fn yes() -> bool {
    true
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Ordered {
    pub(crate) id: String,
}

fn answer(view: ConferenceView) -> ConferenceAnswer {
    ConferenceAnswer {
        id: ConferenceId(view.conference).to_string(),
        number: view.number,
        title: view.title,
        root: view.root.to_string(),
        since_ms: view.since_unix_ms,
        joined: view.joined,
        locked: view.locked,
        lecture: view.lecture,
        missing: view.missing.iter().map(ToString::to_string).collect(),
        members: view.members.into_iter().map(member).collect(),
    }
}

fn member(view: MemberView) -> ConferenceMember {
    ConferenceMember {
        who: view.who,
        site: view.site.to_string(),
        state: word(view.state).into(),
        muted: view.muted,
        speaks: view.speaks,
        level_dbfs: view.level_dbfs,
    }
}

pub fn word(state: Part) -> &'static str {
    match state {
        Part::Invited => "invited",
        Part::Ringing => "ringing",
        Part::Joined => "joined",
        Part::Left => "left",
        Part::Refused => "refused",
        Part::NoAnswer => "no-answer",
        Part::Busy => "busy",
        Part::Unreachable => "unreachable",
        Part::Removed => "removed",
        Part::Elsewhere => "elsewhere",
    }
}

pub fn shown(api: &ExchangeApi) -> Vec<ConferenceAnswer> {
    let Some(telephony) = &api.telephony else { return Vec::new() };
    telephony.conferences.views().into_iter().map(answer).collect()
}

pub(crate) async fn list(State(api): Shared) -> Json<Vec<ConferenceAnswer>> {
    Json(shown(&api))
}

/// By number, with the site's prefix or as it was opened, or by id.
fn find(api: &ExchangeApi, named: &str) -> Result<ConferenceAnswer, Problem> {
    let directory = api.consensus.view().borrow().state.directory.clone();
    let own = directory.room_number(&api.config.site, named);
    let is_meant = |one: &ConferenceAnswer| {
        let number = one.number.as_str();
        number == named || one.id == named || own.as_ref().is_some_and(|own| own.as_str() == number)
    };
    shown(api).into_iter().find(is_meant).ok_or_else(|| Problem::conference_unknown(named))
}

pub(crate) async fn show(
    State(api): Shared,
    Path(named): Path<String>,
) -> Result<Json<ConferenceAnswer>, Problem> {
    find(&api, &named).map(Json)
}

/// Whose rights an order needs: what touches everybody, or somebody of another site,
/// those of the site that opened it, as long as that can be heard. Cut off, each
/// site has its own hand.
pub(crate) fn judged_at(
    api: &ExchangeApi,
    named: &str,
    asked: &OrderAsked,
) -> Result<SiteId, Problem> {
    let own = api.config.site.clone();
    let found = find(api, named)?;
    let of_own =
        |who: &String| found.members.iter().any(|one| one.who == *who && one.site == own.as_str());
    let own_person = asked.who.as_ref().is_some_and(of_own);
    let whole = matches!(asked.order.as_str(), "end" | "lock" | "lecture" | "mute-all");
    if (whole || !own_person) && !found.missing.contains(&found.root) {
        return found.root.parse().map_err(|_| Problem::conference_unknown(named));
    }
    Ok(own)
}

/// The weight of a person's order when the halves of a cut have ordered different things.
pub fn rank(directory: &Directory, who: Option<&PersonId>) -> u8 {
    let Some(person) = who.and_then(|who| directory.people.get(who)) else { return ADMIN_RANK };
    // The directory's best rank is its smallest number.
    ADMIN_RANK.saturating_sub(person.rank).saturating_sub(1)
}

pub(crate) async fn order(
    State(api): Shared,
    Path(named): Path<String>,
    headers: HeaderMap,
    Json(asked): Json<OrderAsked>,
) -> Result<Json<Ordered>, Problem> {
    let by = author(&api, &headers)?.person;
    let found = find(&api, &named)?;
    let directory = api.consensus.view().borrow().state.directory.clone();
    let order = read(&directory, &api.config, &asked)?;
    let id: ConferenceId = found.id.parse().map_err(|_| Problem::conference_unknown(&named))?;
    let rank = rank(&directory, by.as_ref());
    let invited = if let FocusCommand::Invite(one) = &order { Some(one.clone()) } else { None };
    let given = api.telephony.as_ref().is_some_and(|telephony| {
        let all = &telephony.conferences;
        let view = all.views().into_iter().find(|view| view.conference == id.0);
        let spared = view.and_then(|view| sparing(&order, by.as_ref()?, &view.members));
        [order].into_iter().chain(spared).all(|order| all.order(id.0, order, rank))
    });
    if !given {
        return Err(Problem::conference_unknown(&named));
    }
    if let Some(invited) = invited {
        api.rooms.video.invited(id, vec![invited], by);
    }
    Ok(Json(Ordered { id: found.id }))
}

/// A host who mutes all from his seat in a video meeting does so in order to speak.
fn sparing(order: &FocusCommand, by: &PersonId, members: &[MemberView]) -> Option<FocusCommand> {
    let speaks = members.iter().any(|one| one.who == by.as_str() && one.is_seat && !one.muted);
    let is_due = speaks && matches!(order, FocusCommand::MuteAll(true));
    is_due.then(|| FocusCommand::Mute { who: by.to_string(), mute: false })
}

fn read(
    directory: &Directory,
    config: &Config,
    asked: &OrderAsked,
) -> Result<FocusCommand, Problem> {
    let who = || {
        asked.who.clone().ok_or_else(|| {
            let words = text!("请说明是谁", "say who it is about");
            Problem::bad_request(words)
        })
    };
    Ok(match asked.order.as_str() {
        "mute" => FocusCommand::Mute { who: who()?, mute: asked.on },
        "mute-all" => FocusCommand::MuteAll(asked.on),
        "lecture" => FocusCommand::Lecture(asked.on),
        "lock" => FocusCommand::Lock(asked.on),
        "remove" => FocusCommand::Remove { who: who()? },
        "redial" => FocusCommand::Redial { who: who()? },
        "invite" => FocusCommand::Invite(invited(directory, config, &who()?)?),
        "end" => FocusCommand::End,
        other => {
            let words = text!(
                "没有操作 {other:?}；可用 mute、mute-all、lecture、lock、remove、redial、invite、\
                 end",
                "no order {other:?}; there are mute, mute-all, lecture, lock, remove, redial, \
                 invite, end"
            );
            return Err(Problem::bad_request(words));
        }
    })
}

/// A person of the directory, a number of any site, or one outside, by this site's
/// trunk.
pub(crate) fn invited(
    directory: &Directory,
    config: &Config,
    named: &str,
) -> Result<Invited, Problem> {
    let site = &config.site;
    if let Ok(person) = named.parse::<PersonId>()
        && directory.people.contains_key(&person)
    {
        return Ok(conferences::invited(directory, &directory.attendee(person, site)));
    }
    let invited = conferences::number(directory, site, &config.numbering(), named);
    invited.ok_or_else(|| problems::nobody_to_invite(named))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn muting_all_spares_only_the_own_seat_and_only_if_it_was_heard() {
        let is_spared = |by: &str, is_seat, muted| {
            let host = MemberView {
                who: "li".into(),
                site: "HQ".parse().unwrap(),
                state: Part::Joined,
                is_seat,
                muted,
                number: None,
                asked: false,
                held: false,
                speaks: false,
                level_dbfs: None,
                silent: false,
            };
            let order = sparing(&FocusCommand::MuteAll(true), &by.parse().unwrap(), &[host]);
            matches!(order, Some(FocusCommand::Mute { who, mute: false }) if who == by)
        };
        assert!(is_spared("li", true, false));
        assert!(!is_spared("li", true, true) && !is_spared("li", false, false));
        assert!(!is_spared("wang", true, false));
    }
}
