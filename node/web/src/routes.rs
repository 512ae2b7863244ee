//! The paths that need a session: what screens show, and the console as a telephone.

use axum::Json;
use weir_http::rights::{Access, call, needs, page};
use weir_http::route::{DELETE, GET, POST, PUT, Route, https};

use crate::events::stream;
use crate::state::Web;
use crate::{
    acts, camera_viewers, change_stream, phone, phone_conference, reading, rights, sign_in,
    talk_line, unreached,
};

pub fn routes() -> Vec<Route<Web>> {
    screen_routes().into_iter().chain(phone_routes()).collect()
}

fn screen_routes() -> Vec<Route<Web>> {
    vec![
        https(GET, "/api/v1/changes", Access::SignedIn, change_stream::follow),
        https(GET, "/api/v1/plans", Access::SignedIn, reading::plans),
        https(
            POST,
            "/api/v1/activations/{activation}/again",
            needs(rights::repeat_all),
            unreached::again,
        ),
        https(
            POST,
            "/api/v1/activations/{activation}/take",
            needs(rights::take_charge),
            unreached::take,
        ),
        https(POST, "/api/v1/zones/{zone}/stop", needs(page::<_, acts::StopZone>), acts::stop),
        https(GET, "/api/v1/calls", Access::SignedIn, reading::calls),
        https(POST, "/api/v1/calls/{call}/seen", needs(rights::see_call), acts::seen_call),
        https(GET, "/api/v1/conferences", Access::SignedIn, reading::conferences),
        https(POST, "/api/v1/cameras/{camera}/whep", Access::SignedIn, camera_viewers::open),
        https(GET, "/api/v1/session", Access::Public, sign_in::show),
        https(POST, "/api/v1/session", Access::Public, sign_in::sign_in),
        https(DELETE, "/api/v1/session", Access::Public, sign_in::sign_out),
        https(GET, "/api/v1/session/elsewhere", Access::SignedIn, sign_in::elsewhere),
        https(POST, "/api/v1/session/resume", Access::Public, sign_in::resume),
        https(GET, "/api/v1/events", Access::SignedIn, stream::stream),
        https(GET, "/api/v1/overview", Access::SignedIn, reading::overview),
        https(GET, "/api/v1/boards", Access::SignedIn, reading::boards),
        https(GET, "/api/v1/zones", Access::SignedIn, reading::zones),
        https(GET, "/api/v1/people", Access::SignedIn, reading::people),
        https(GET, "/api/v1/audio", Access::SignedIn, reading::audio),
    ]
}

fn phone_routes() -> Vec<Route<Web>> {
    vec![
        https(POST, "/api/v1/phone", needs(call::<_, String>), phone::open),
        // Who may not call must be able to stop.
        https(DELETE, "/api/v1/phone/{line}", Access::SignedIn, phone::close),
        https(POST, "/api/v1/phone/{line}/hangup", Access::SignedIn, phone::hang_up),
        https(POST, "/api/v1/phone/{line}/call", needs(call::<_, Json<phone::To>>), phone::call),
        https(
            POST,
            "/api/v1/phone/{line}/answer",
            needs(call::<_, Json<phone::Which>>),
            phone::answer,
        ),
        https(POST, "/api/v1/phone/{line}/hold", needs(call::<_, Json<phone::Hold>>), phone::hold),
        https(
            POST,
            "/api/v1/phone/{line}/transfer",
            needs(call::<_, Json<phone::SendOn>>),
            phone::transfer,
        ),
        https(
            POST,
            "/api/v1/phone/{line}/digits",
            needs(call::<_, Json<phone::Digits>>),
            phone::digits,
        ),
        https(
            POST,
            "/api/v1/phone/{line}/retrieve",
            needs(call::<_, Json<phone::Which>>),
            phone::retrieve,
        ),
        https(
            POST,
            "/api/v1/phone/{line}/conference",
            needs(call::<_, Json<phone_conference::Confer>>),
            phone_conference::confer,
        ),
        // A line takes orders of its own person only.
        https(POST, "/api/v1/talk/line", needs(call::<_, String>), talk_line::open),
        https(DELETE, "/api/v1/talk/line/{line}", Access::SignedIn, talk_line::close),
        https(PUT, "/api/v1/talk/line/{line}/groups", Access::SignedIn, talk_line::choose),
        https(PUT, "/api/v1/talk/line/{line}/key", Access::SignedIn, talk_line::key),
    ]
}
