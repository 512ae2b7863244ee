//! A console's talk line: a second line beside its telephone, on which it hears its talk groups and
//! speaks in them. The node dials for it as soon as the browser is connected.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, NoContent, Response};
use axum::{Extension, Json};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::time::{sleep, timeout};
use weir_exchange::api::talk::talk;
use weir_exchange::talk::roster::ChosenGroup;
use weir_http::problem::Problem;
use weir_media::softphone::{Act, ActError, ConsoleCallState, LineId, Softphones, talk_line_of};
use weir_model::directory::Action;
use weir_model::text;
use weir_rules::talk::TALK_CODE;

use crate::phone::{self, SESSION_CHECK_INTERVAL};
use crate::problems;
use crate::session::Session;
use crate::state::Web;

const GROUPS_MAX: usize = 16;
const VOLUME_PERCENT_MAX: u8 = 200;
const REDIAL_DELAY: Duration = Duration::from_secs(1);

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChosenGroups {
    #[schemars(length(max = "GROUPS_MAX"))]
    groups: Vec<ChosenGroup>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TalkKey {
    /// Grows with each press.
    press: u64,
    /// `None`: it is released.
    group: Option<String>,
    #[serde(default)]
    emergency: bool,
}

pub(crate) async fn open(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    let (phones, number) = phone::admit_offer(&web, &session, &headers)?;
    let answer = phones.offer(&talk_line_of(session.person.as_str()), &number, offer).await;
    let answer = answer.map_err(|error| phone::offer_refused(&error))?;
    let place = format!("/api/v1/talk/line/{}", answer.id);
    let line =
        TalkLine { web: web.clone(), phones: phones.clone(), session, number, id: answer.id };
    web.tasks.spawn(web.stop.clone().run_until_cancelled_owned(line.run()));
    let said = [(header::CONTENT_TYPE, phone::SDP.to_owned()), (header::LOCATION, place)];
    Ok((StatusCode::CREATED, said, answer.sdp).into_response())
}

struct TalkLine {
    web: Arc<Web>,
    phones: Softphones,
    session: Session,
    number: String,
    id: LineId,
}

impl TalkLine {
    fn is_allowed(&self) -> bool {
        let Self { web, session, .. } = self;
        let state = web.core.consensus.view().borrow().state.clone();
        web.console_number(&session.person).as_ref() == Some(&self.number)
            && state
                .directory
                .best_role(&session.person, Action::Page, &web.core.config.site)
                .is_ok()
            && web.sessions.still(session, &state)
    }

    /// Keeps its one call up, and ends it with the session.
    async fn run(self) {
        let name = talk_line_of(self.session.person.as_str());
        let mut changes = self.phones.watch(&name);
        let serve = async {
            let mut has_appeared = false;
            while self.is_allowed() {
                let view = changes.borrow_and_update().clone();
                let is_there = [view.line, view.coming].contains(&Some(self.id));
                if !is_there && has_appeared {
                    return;
                }
                has_appeared |= is_there;
                let has_call = view.calls.iter().any(|call| call.state != ConsoleCallState::Ended);
                if view.line == Some(self.id) && view.connected && !has_call {
                    let dial = Act::Call { to: TALK_CODE.into() };
                    let _tried_again = self.phones.act(&name, self.id, dial).await;
                    sleep(REDIAL_DELAY).await;
                    continue;
                }
                let _due = timeout(SESSION_CHECK_INTERVAL, changes.changed()).await;
            }
        };
        self.session.ended.run_until_cancelled(serve).await;
        self.phones.end(&name, self.id).await;
    }
}

/// The number of the console whose line this is.
fn console(web: &Web, session: &Session, id: &str) -> Result<String, Problem> {
    let (phones, id) = phone::line(web, id)?;
    let view = phones.seen(&talk_line_of(session.person.as_str()));
    let number = web
        .console_number(&session.person)
        .filter(|_| [view.line, view.coming].contains(&Some(id)));
    number.ok_or_else(|| problems::line_unknown(ActError::NoLine.to_string()))
}

pub(crate) async fn close(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
) -> Result<NoContent, Problem> {
    let (phones, id) = phone::line(&web, &id)?;
    phones.end(&talk_line_of(session.person.as_str()), id).await;
    Ok(NoContent)
}

/// A group that the person may not join is passed over.
pub(crate) async fn choose(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
    Json(ChosenGroups { groups }): Json<ChosenGroups>,
) -> Result<NoContent, Problem> {
    if groups.len() > GROUPS_MAX || groups.iter().any(|one| one.volume > VOLUME_PERCENT_MAX) {
        return Err(Problem::bad_request(text!(
            "最多同时收听 {GROUPS_MAX} 个组，音量最大 {VOLUME_PERCENT_MAX}",
            "listen to {GROUPS_MAX} groups at most, at a volume of up to {VOLUME_PERCENT_MAX}"
        )));
    }
    talk(&web.exchange)?.choose_groups(&console(&web, &session, &id)?, groups);
    Ok(NoContent)
}

pub(crate) async fn key(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
    Json(TalkKey { press, group, emergency }): Json<TalkKey>,
) -> Result<NoContent, Problem> {
    match talk(&web.exchange)?.set_key(&console(&web, &session, &id)?, press, group, emergency) {
        true => Ok(NoContent),
        false => Err(Problem::phone(ActError::NotConnected.to_string())),
    }
}
