//! A conference from the console's telephone, in one request: people are rung into it, the line's
//! calls are merged into it, and the console itself joins.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::{Extension, Json};
use futures_util::future::join_all;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_exchange::api::conference_opening::{OpenAsked, convene, member_count};
use weir_http::problem::Problem;
use weir_http::rights::why;
use weir_media::conference::{Conferences, FocusCommand};
use weir_media::softphone::{Act, ConsoleCallView};
use weir_model::directory::{Action, Directory};
use weir_model::id::{ConferenceId, PersonId};
use weir_model::{Text, const_text};

use crate::phone::{OwnLine, act_refused};
use crate::session::Session;
use crate::state::Web;

const ONE_CONFERENCE: Text = const_text!(
    "进行中的会商只能并入通话，不能并入另一会商；加人请用“邀请”",
    "only calls are merged into a conference that goes on; add people with Invite"
);
const ELSEWHERE: Text = const_text!(
    "该会商在其他站点，不能并入通话；请在该站点邀请对方",
    "this conference is at another site and takes no call from here; have the person invited there"
);

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Confer {
    /// People or numbers that are rung.
    members: Vec<String>,
    /// Calls of this line. If one of them is with a conference, the others go into that.
    calls: Vec<String>,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Conferred {
    id: String,
    number: String,
    /// The console's own call with it.
    call: String,
}

/// The conference that a call is with, if the person may bring others into it.
fn joined(
    directory: &Directory,
    conferences: &Conferences,
    person: &PersonId,
    call: &ConsoleCallView,
) -> Result<(ConferenceId, String), Problem> {
    let view = conferences.views().into_iter().find(|view| view.number == call.with);
    let view = view.ok_or_else(|| Problem::phone(ELSEWHERE))?;
    if !view.missing.contains(&view.root) {
        let may = directory.best_role(person, Action::Page, &view.root);
        may.map_err(|denied| Problem::denied(why(&denied)))?;
    }
    Ok((ConferenceId(view.conference), view.number))
}

pub(crate) async fn confer(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(line): Path<String>,
    Json(Confer { mut members, calls }): Json<Confer>,
) -> Result<Json<Conferred>, Problem> {
    let (line, directory) = (OwnLine::of(&web, &session, &line)?, web.directory());
    let conferences = &line.telephony.conferences;
    members.retain(|member| member != session.person.as_str() && *member != line.number);
    let (rooms, calls): (Vec<_>, Vec<_>) = (line.established(&calls)?.into_iter())
        .partition(|call| directory.room_at(&call.with).is_some());
    let rings_nobody = members.is_empty();
    let (id, number) = match rooms.as_slice() {
        [] if rings_nobody && calls.is_empty() => return Err(member_count()),
        [] => {
            let asked = OpenAsked { room: None, members, confirm: None, video: false };
            convene(&web.exchange, Some(session.person.clone()), asked, Some(&line.number)).await?
        }
        [room] if rings_nobody => joined(&directory, conferences, &session.person, room)?,
        _ => return Err(Problem::phone(ONE_CONFERENCE)),
    };
    let inlet = conferences.inlet(id.0).ok_or_else(|| Problem::conference_unknown(&number))?;
    let exchange = &line.telephony.exchange;
    let merges = calls.iter().map(|call| exchange.merge(call.id, &line.number, inlet.clone()));
    let merged = join_all(merges).await;
    let refusal = merged.iter().find_map(|one| one.as_ref().err());
    let refusal = refusal.map(|declined| Problem::phone(declined.reason.clone()));
    let is_in_vain = rings_nobody && merged.iter().all(Result::is_err);
    let refusal = match refusal {
        Some(refusal) if is_in_vain => {
            if rooms.is_empty() {
                conferences.order(id.0, FocusCommand::End, u8::MAX);
            }
            return Err(refusal);
        }
        refusal => refusal,
    };
    let act = match rooms.first() {
        Some(room) => Act::Hold(room.id, false),
        None => Act::Call { to: number.clone() },
    };
    let call = line.phones.act(session.person.as_str(), line.id, act).await;
    let call = call.map_err(|error| act_refused(&error, ""))?.to_string();
    refusal.map_or(Ok(Json(Conferred { id: id.to_string(), number, call })), Err)
}
