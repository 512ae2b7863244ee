//! The paths of this feature in the API, and to whom each is open.

use axum::Json;
use axum::extract::Path;
use weir_http::rights::{Access, call, configure, needs};
use weir_http::route::{DELETE, GET, POST, PUT, Route, both, https, socket};

use crate::api::{
    broadcasts, calls, conference_opening, conferences, queues, rights, talk, telephones, trunks,
    voicemail,
};
use crate::state::ExchangeApi;
use crate::telephony::number_settings;

pub fn routes() -> Vec<Route<ExchangeApi>> {
    call_routes().into_iter().chain(group_routes()).collect()
}

fn call_routes() -> Vec<Route<ExchangeApi>> {
    vec![
        // The handlers judge each site concerned.
        both(POST, "/api/v1/broadcasts", Access::SignedIn, broadcasts::order),
        both(POST, "/api/v1/broadcasts/live", Access::SignedIn, broadcasts::prepare_live),
        both(PUT, "/api/v1/speakers/{number}/pin", needs(configure), broadcasts::set_pin),
        // The released forms differ; the paths below `/api/v1/node` answer alike.
        socket(GET, "/api/v1/calls", calls::list),
        both(GET, "/api/v1/node/calls", Access::SignedIn, calls::list),
        both(DELETE, "/api/v1/calls/{call}", needs(call::<_, Path<String>>), calls::end),
        both(GET, "/api/v1/telephones", Access::SignedIn, telephones::list),
        both(
            PUT,
            "/api/v1/telephones/{number}",
            needs(rights::set_telephone::<number_settings::TelephoneSettings>),
            telephones::set,
        ),
        // The handlers tell people of their own messages only.
        both(GET, "/api/v1/voicemail", Access::SignedIn, voicemail::list),
        both(GET, "/api/v1/voicemail/{id}/sound", Access::SignedIn, voicemail::sound),
        both(PUT, "/api/v1/voicemail/{id}", Access::SignedIn, voicemail::change),
        both(DELETE, "/api/v1/voicemail/{id}", Access::SignedIn, voicemail::remove),
        both(GET, "/api/v1/trunks", Access::SignedIn, trunks::list),
        both(PUT, "/api/v1/trunks/{number}/password", needs(configure), trunks::set_password),
        both(PUT, "/api/v1/trunks/{number}/back", needs(configure), trunks::set_back),
    ]
}

fn group_routes() -> Vec<Route<ExchangeApi>> {
    vec![
        socket(GET, "/api/v1/conferences", conferences::list),
        both(GET, "/api/v1/node/conferences", Access::SignedIn, conferences::list),
        both(
            POST,
            "/api/v1/conferences",
            needs(call::<_, Json<conference_opening::OpenAsked>>),
            conference_opening::open,
        ),
        socket(GET, "/api/v1/conferences/{room}", conferences::show),
        both(
            POST,
            "/api/v1/conferences/{room}/orders",
            needs(rights::order_conference),
            conferences::order,
        ),
        both(PUT, "/api/v1/calls/{call}/recording", needs(rights::record_call), calls::record),
        both(GET, "/api/v1/queues", Access::SignedIn, queues::list),
        https(GET, "/api/v1/agent", Access::SignedIn, queues::own),
        both(
            PUT,
            "/api/v1/agents/{number}",
            needs(rights::set_telephone::<queues::AgentChange>),
            queues::set,
        ),
        // The handlers judge who may call, by the sites of the group.
        both(GET, "/api/v1/talk", Access::SignedIn, talk::list),
        both(GET, "/api/v1/talk/groups/{number}", Access::SignedIn, talk::show),
        both(GET, "/api/v1/talk/calls", Access::SignedIn, talk::calls),
        both(POST, "/api/v1/talk/calls", Access::SignedIn, talk::open),
        both(GET, "/api/v1/talk/calls/{id}", Access::SignedIn, talk::call),
        both(DELETE, "/api/v1/talk/calls/{id}", Access::SignedIn, talk::close),
        both(POST, "/api/v1/talk/calls/{id}/members", Access::SignedIn, talk::change),
    ]
}
