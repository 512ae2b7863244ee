//! The dispatcher's request, its way to the serving node, and the unit's offer.

use std::sync::Arc;

use axum::Json;
use axum::extract::{FromRequestParts, Path, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::endpoint::{Registry, call_with};
use weir_core::sites::SITE_CALL_OPTIONS;
use weir_core::{endpoint, served};
use weir_http::decision::author;
use weir_http::guest::Guest;
use weir_http::problem::Problem;
use weir_http::rights::Access;
use weir_http::route::{POST, Route, both, guest};
use weir_model::directory::Action;
use weir_model::id::{PersonId, RecordId};

use super::line::{self, READY_TIMEOUT, UnitLines};
use super::refusal::TalkRefusal;
use super::rules::DIAL_TIMEOUT_MS;
use crate::FieldUnit;

type SharedLines = State<Arc<UnitLines>>;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct UnitTalkRequest {
    link: RecordId,
    /// `None`: it came over the node's own socket.
    who: Option<PersonId>,
}

/// The number to dial.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct UnitTalkReply(Result<String, TalkRefusal>);

weir_model::stored! {
    UnitTalkRequest, 166, 256, "request to talk to a field unit";
    UnitTalkReply, 167, 256, "number of a field unit's line";
}

endpoint! {
    pub(super) UnitTalkEndpoint: UnitTalkRequest => UnitTalkReply, SITE_CALL_OPTIONS;
}

#[derive(Debug, Serialize, JsonSchema)]
struct FieldTalk {
    /// Any telephone of any site reaches the unit by this number, once.
    dial: String,
    /// It must be dialled within this time.
    valid_ms: u64,
}

pub(super) fn routes() -> Vec<Route<UnitLines>> {
    vec![
        both(POST, "/api/v1/field-links/{id}/talk", Access::SignedIn, talk).summary(
            "与单兵对讲",
            "has a unit that is sending connect a line, which takes up to 13 s, and returns the \
             number to dial. It needs the right to page at the unit's site",
        ).parameter("id", "the link's id"),
        guest(POST, "/g/{site}/field/talk", connect),
    ]
}

pub(super) fn endpoints(units: &Arc<UnitLines>, registry: &mut Registry) {
    registry.request(served!(UnitTalkEndpoint), units, |units, from, request| async move {
        units.sites.site_of(from)?;
        Some(UnitTalkReply(prepare(&units, &request).await))
    });
}

async fn talk(
    State(units): SharedLines,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<FieldTalk>, Problem> {
    let link = id.parse().map_err(|_| TalkRefusal::LinkNotOpen)?;
    let request = UnitTalkRequest { link, who: author(&units, &headers)?.person };
    let (unit, sites) = (judge(&units, &request).await?, &units.sites);
    let peer = sites.peer_of(&unit.served_by).ok_or(TalkRefusal::SiteUnreachable)?;
    let dial = if peer == sites.me {
        prepare(&units, &request).await?
    } else {
        let options = SITE_CALL_OPTIONS.held_for(READY_TIMEOUT);
        let sent = call_with::<UnitTalkEndpoint>(&sites.link, peer, &request, options);
        sent.await.map_err(|_| TalkRefusal::SiteUnreachable)?.reply.0?
    };
    Ok(Json(FieldTalk { dial, valid_ms: DIAL_TIMEOUT_MS }))
}

/// The asking node and the serving node each judge by what they know.
async fn judge(units: &UnitLines, request: &UnitTalkRequest) -> Result<FieldUnit, TalkRefusal> {
    let unit = units.open_unit(request.link).await.ok().flatten();
    let unit = unit.ok_or(TalkRefusal::LinkNotOpen)?;
    let may = |who| units.directory().best_role(who, Action::Page, &unit.site).is_ok();
    if request.who.as_ref().is_none_or(may) { Ok(unit) } else { Err(TalkRefusal::Denied) }
}

async fn prepare(units: &Arc<UnitLines>, request: &UnitTalkRequest) -> Result<String, TalkRefusal> {
    let unit = judge(units, request).await?;
    if unit.served_by != units.sites.own {
        return Err(TalkRefusal::SiteUnreachable);
    }
    line::open(units, unit)?.ready().await
}

/// The unit of an open link. It is admitted before the body is read.
struct AdmittedUnit(RecordId);

impl FromRequestParts<Arc<UnitLines>> for AdmittedUnit {
    type Rejection = Problem;

    async fn from_request_parts(
        parts: &mut Parts,
        units: &Arc<UnitLines>,
    ) -> Result<Self, Problem> {
        Ok(Self(units.admit(&parts.headers).await?.id))
    }
}

async fn connect(
    State(units): SharedLines,
    AdmittedUnit(link): AdmittedUnit,
    guest: Guest,
    offer: String,
) -> Result<Response, Problem> {
    // A connection that the guest cannot be led to times out by itself.
    let answer = guest.reachable(units.connect(link, offer).await?).await?;
    Ok((StatusCode::CREATED, [(header::CONTENT_TYPE, "application/sdp")], answer).into_response())
}
