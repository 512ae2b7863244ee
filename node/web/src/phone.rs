//! The console as a telephone, over HTTP: a browser's offer becomes a line of the
//! signed-in person's own number, and its calls take orders. It refuses who may
//! not page either, and any line that is not the person's own. Hanging up one's own
//! call, and one's own line, needs no right: who may not call must be able to stop. A
//! line ends with the session that made it.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, NoContent, Response};
use axum::{Extension, Json};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::{MissedTickBehavior, interval_at};
use weir_exchange::telephony::{Telephony, softphone};
use weir_http::problem::Problem;
use weir_media::call::{CallState, TransferTarget};
use weir_media::softphone::{
    Act, ActError, ConsoleCallState, ConsoleCallView, LineError, LineId, Softphones,
};
use weir_model::directory::{Action, StarCode};
use weir_model::id::{CallId, PersonId};
use weir_model::text;

use crate::problems;
use crate::session::{Session, SessionUse};
use crate::state::Web;

/// How often it is asked whether the session that made a line still stands.
pub(crate) const SESSION_CHECK_INTERVAL: Duration = Duration::from_secs(10);
pub(crate) const SDP: &str = "application/sdp";

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct To {
    /// 0-9, * and #, 32 at most, after a + if need be.
    to: String,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct Which {
    /// Its id in the list of calls.
    call: String,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct Hold {
    /// 32 hex digits.
    call: String,
    hold: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct Digits {
    /// 32 hex digits.
    call: String,
    /// 0-9, * and #, 32 at most.
    digits: String,
}

/// To a number, or to whom the person talks to in another call.
#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct SendOn {
    /// 32 hex digits.
    call: String,
    /// The number to transfer the call to.
    #[serde(default)]
    to: Option<String>,
    /// Another call to connect it with.
    #[serde(default)]
    with: Option<String>,
}

/// What became of it is told by the event stream.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct PhoneActed {
    call: String,
}

type Done = Result<Json<PhoneActed>, Problem>;

impl Web {
    pub(crate) fn phones(&self) -> Option<&Softphones> {
        self.exchange.telephony.as_ref()?.phones.as_ref()
    }

    /// The number that a person's console has at this node.
    pub(crate) fn console_number(&self, person: &PersonId) -> Option<String> {
        let state = self.core.consensus.view().borrow().state.clone();
        softphone::console_number(&state, &self.core.config.site, person).map(str::to_owned)
    }

    /// What hangs on a person's line.
    pub fn holds(&self, person: &PersonId, line: LineId) -> SessionUse {
        let Some(phones) = self.phones() else { return SessionUse::Nothing };
        let view = phones.seen(person.as_str());
        let in_call = view.calls.iter().any(|call| call.state != ConsoleCallState::Ended);
        match (view.line == Some(line), view.coming == Some(line)) {
            (true, _) if in_call => SessionUse::Call,
            (true, _) | (_, true) => SessionUse::Line,
            (false, false) => SessionUse::Nothing,
        }
    }

    /// What a person's screens are to show of their line; JSON.
    pub(crate) fn phone_line(&self, session: &Session) -> Option<String> {
        let Some((phones, telephony)) = self.phones().zip(self.exchange.telephony.as_deref())
        else {
            return serde_json::to_string(&softphone::none()).ok();
        };
        let view = phones.watch(session.person.as_str()).borrow().clone();
        let state = self.core.consensus.view().borrow().state.clone();
        let line =
            softphone::line(&state, &self.core.config.site, &session.person, &view, telephony);
        serde_json::to_string(&line.with_settings(&telephony.numbers)).ok()
    }
}

pub(crate) fn offer_refused(error: &LineError) -> Problem {
    match error {
        LineError::Offer(weir_video::webrtc::OfferError::TooLong) => Problem::too_large(64 << 10),
        LineError::Offer(_) => Problem::bad_request(error),
        LineError::Full(_) | LineError::SeatsFull(_) | LineError::Busy | LineError::Stopped => {
            Problem::busy(error)
        }
    }
}

pub(crate) fn act_refused(error: &ActError, call: &str) -> Problem {
    match error {
        ActError::NoLine => problems::line_unknown(error),
        ActError::NoCall => Problem::call_unknown(call),
        ActError::NotConnected | ActError::NotNow => Problem::phone(error),
        ActError::Number | ActError::Keys => Problem::bad_request(error),
        ActError::Full
        | ActError::Ports(_)
        | ActError::Host(_)
        | ActError::Stopped
        | ActError::Late => Problem::busy(error),
    }
}

/// Who takes the offer of a line, and the number that the line has.
pub(crate) fn admit_offer<'a>(
    web: &'a Web,
    session: &Session,
    headers: &HeaderMap,
) -> Result<(&'a Softphones, String), Problem> {
    let kind = headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
    let kind = kind.and_then(|kind| kind.split(';').next()).unwrap_or_default();
    if !kind.trim().eq_ignore_ascii_case(SDP) {
        return Err(problems::not_sdp());
    }
    let phones = web.phones().ok_or_else(problems::no_console_phones)?;
    let number = web.console_number(&session.person);
    let number = number.ok_or_else(|| problems::no_extension(&session.person))?;
    if !web.core.site.serves() {
        // It may any moment; the page tries again.
        return Err(Problem::busy(text!(
            "本节点备用，来电不会在此振铃；请登录本站另一节点",
            "this node stands by and nothing rings here; sign in at the site's other node"
        )));
    }
    Ok((phones, number))
}

/// Makes this browser the person's telephone.
pub(crate) async fn open(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    let (phones, number) = admit_offer(&web, &session, &headers)?;
    let answer = phones.offer(session.person.as_str(), &number, offer).await;
    let answer = answer.map_err(|error| offer_refused(&error))?;
    tracing::info!(person = %session.person, number, line = %answer.id, "a console's line");
    let place = format!("/api/v1/phone/{}", answer.id);
    web.sessions.rings(&session, answer.id);
    web.tasks.spawn(guard(web.clone(), phones.clone(), session, number, answer.id));
    let said = [(header::CONTENT_TYPE, SDP.to_owned()), (header::LOCATION, place)];
    Ok((StatusCode::CREATED, said, answer.sdp).into_response())
}

/// Ends the line with its session; until then, sees that both still stand.
async fn guard(web: Arc<Web>, phones: Softphones, session: Session, number: String, line: LineId) {
    let person = session.person.as_str();
    let mut view = phones.watch(person);
    let mut every =
        interval_at(tokio::time::Instant::now() + SESSION_CHECK_INTERVAL, SESSION_CHECK_INTERVAL);
    every.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        if web.holds(&session.person, line) == SessionUse::Call {
            web.sessions.talks(&session);
        }
        tokio::select! {
            // Its calls end with the node's.
            () = web.stop.cancelled() => return,
            () = session.ended.cancelled() => break,
            // A call may have begun.
            Ok(()) = view.changed() => {}
            _ = every.tick() => {
                let gone = {
                    let view = view.borrow();
                    ![view.line, view.coming].contains(&Some(line))
                };
                if gone {
                    return;
                }
                let state = web.core.consensus.view().borrow().state.clone();
                let (directory, site) = (&state.directory, &web.core.config.site);
                // The number may be somebody else's by now, or the right gone.
                let own = softphone::console_number(&state, site, &session.person) == Some(&number);
                let may = directory.best_role(&session.person, Action::Page, site).is_ok();
                if !own || !may || !web.sessions.still(&session, &state) {
                    break;
                }
            }
        }
    }
    phones.end(person, line).await;
}

/// The line of the path, and who serves it: a line takes orders of its own person only.
pub(crate) fn line<'a>(web: &'a Web, id: &str) -> Result<(&'a Softphones, LineId), Problem> {
    let phones = web.phones().ok_or_else(problems::no_console_phones)?;
    let id = id.parse().map_err(|_| problems::line_unknown(ActError::NoLine.to_string()))?;
    Ok((phones, id))
}

/// The line of a path, for orders that reach beyond its own calls.
pub(crate) struct OwnLine<'a> {
    pub(crate) telephony: &'a Telephony,
    pub(crate) phones: &'a Softphones,
    pub(crate) id: LineId,
    pub(crate) number: String,
    calls: Vec<ConsoleCallView>,
}

impl<'a> OwnLine<'a> {
    pub(crate) fn of(web: &'a Web, session: &Session, id: &str) -> Result<Self, Problem> {
        let (phones, id) = line(web, id)?;
        let view = phones.seen(session.person.as_str());
        if view.line != Some(id) {
            return Err(problems::line_unknown(ActError::NoLine.to_string()));
        }
        let number = web.console_number(&session.person);
        let number = number.ok_or_else(|| problems::no_extension(&session.person))?;
        let telephony =
            web.exchange.telephony.as_deref().ok_or_else(problems::no_console_phones)?;
        Ok(Self { telephony, phones, id, number, calls: view.calls })
    }

    fn call(&self, named: &str) -> Result<&ConsoleCallView, Problem> {
        let found =
            self.calls.iter().find(|one| named.parse().is_ok_and(|id: CallId| id == one.id));
        found.ok_or_else(|| Problem::call_unknown(named))
    }

    /// Each of these once; all must be answered and not over.
    pub(crate) fn established(&self, named: &[String]) -> Result<Vec<&ConsoleCallView>, Problem> {
        let mut calls = Vec::new();
        for named in named {
            let call = self.call(named)?;
            if !matches!(call.state, ConsoleCallState::Talking | ConsoleCallState::Held) {
                return Err(act_refused(&ActError::NotNow, named));
            }
            if !calls.contains(&call) {
                calls.push(call);
            }
        }
        Ok(calls)
    }
}

/// Ending what is over is ending it.
pub(crate) async fn close(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
) -> Result<NoContent, Problem> {
    let (phones, id) = line(&web, &id)?;
    phones.end(session.person.as_str(), id).await;
    Ok(NoContent)
}

/// An order to one call of a line; `call` names it as the person did.
async fn act(
    web: &Web,
    session: &Session,
    id: &str,
    call: &str,
    act: impl FnOnce(CallId) -> Act,
) -> Done {
    let (phones, id) = line(web, id)?;
    let named = call.parse().map_err(|_| Problem::call_unknown(call))?;
    let done = phones.act(session.person.as_str(), id, act(named)).await;
    let done = done.map_err(|error| act_refused(&error, call))?;
    Ok(Json(PhoneActed { call: done.to_string() }))
}

pub(crate) async fn call(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
    Json(To { to }): Json<To>,
) -> Done {
    let (phones, id) = line(&web, &id)?;
    let done = phones.act(session.person.as_str(), id, Act::Call { to }).await;
    let done = done.map_err(|error| act_refused(&error, ""))?;
    Ok(Json(PhoneActed { call: done.to_string() }))
}

pub(crate) async fn answer(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(line): Path<String>,
    Json(Which { call }): Json<Which>,
) -> Done {
    act(&web, &session, &line, &call, Act::Answer).await
}

pub(crate) async fn hang_up(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(line): Path<String>,
    Json(Which { call }): Json<Which>,
) -> Done {
    act(&web, &session, &line, &call, Act::HangUp).await
}

pub(crate) async fn hold(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(line): Path<String>,
    Json(Hold { call, hold }): Json<Hold>,
) -> Done {
    act(&web, &session, &line, &call, |id| Act::Hold(id, hold)).await
}

/// The person's own call leaves the line as soon as it is known where the other one is led.
pub(crate) async fn transfer(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
    Json(SendOn { call, to, with }): Json<SendOn>,
) -> Done {
    let line = OwnLine::of(&web, &session, &id)?;
    let this = line.call(&call)?.id;
    let target = match (to, with) {
        (Some(to), None) => TransferTarget::Number(to),
        (None, Some(with)) => TransferTarget::Call(line.call(&with)?.id),
        _ => {
            return Err(Problem::bad_request(text!(
                "请写明 to（号码）或 with（另一路通话）之一",
                "name either `to`, a number, or `with`, another call"
            )));
        }
    };
    match line.telephony.exchange.transfer(this, &line.number, target).await {
        Ok(()) => Ok(Json(PhoneActed { call })),
        Err(declined) => Err(Problem::phone(declined.reason)),
    }
}

/// Takes a call that is parked at this site, by its id in the list of calls.
pub(crate) async fn retrieve(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(id): Path<String>,
    Json(Which { call }): Json<Which>,
) -> Done {
    let line = OwnLine::of(&web, &session, &id)?;
    let view = call.parse().ok().and_then(|call| line.telephony.exchange.call(call));
    let view = view.filter(|view| {
        let is_place = matches!(StarCode::read(&view.dialled), Some(StarCode::Park(_)));
        is_place && view.state == CallState::Ringing
    });
    let view = view.ok_or_else(|| {
        Problem::phone(text!(
            "该通话已被取回或已挂断，请查看通话列表",
            "this call is not parked any more; look at the list of calls"
        ))
    })?;
    let retrieve = |parked| Act::Retrieve { place: view.dialled, parked, with: view.from };
    act(&web, &session, &id, &call, retrieve).await
}

pub(crate) async fn digits(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(line): Path<String>,
    Json(Digits { call, digits }): Json<Digits>,
) -> Done {
    act(&web, &session, &line, &call, |id| Act::Press(id, digits)).await
}
