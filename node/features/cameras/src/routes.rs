//! The paths of this feature in the API, and to whom each is open.

use weir_core::config::edge::GuestService;
use weir_http::rights::{Access, configure, needs};
use weir_http::route::signature::Header;
use weir_http::route::{DELETE, GET, OPTIONS, PATCH, POST, PUT, Route, both, guest, socket};

use crate::api::{cameras, passwords, pushing, watching};
use crate::state::VideoApi;

const AGE: &str = "how long ago it was taken, in ms";
const PUBLISHER: &str = "16 hex digits, as Location said";

pub fn routes() -> Vec<Route<VideoApi>> {
    let list = both(GET, "/api/v1/cameras", Access::SignedIn, cameras::list).summary(
        "摄像机",
        "cameras and field units, and how it stands with those that are watched at this node",
    );
    let password = both(PUT, passwords::PATH, needs(configure), passwords::set).summary(
        "摄像机或视频平台的密码",
        "the password of a camera, a GB/T 28181 device or an upper platform, which its site keeps",
    );
    [list, password.people_only()]
        .into_iter()
        .chain(watching_routes())
        .chain(pushing_routes())
        .chain(guest_routes())
        .collect()
}

fn guest_routes() -> Vec<Route<VideoApi>> {
    let (camera, session) = ("/g/{site}/whip/{camera}", "/g/{site}/whip/{camera}/{publisher}");
    let whip = [
        guest(OPTIONS, camera, pushing::guest_options),
        guest(POST, camera, pushing::guest_whip),
        guest(PATCH, session, pushing::guest_trickle),
        guest(DELETE, session, pushing::guest_leave),
    ];
    let probe = guest(POST, "/g/{site}/check/webrtc", pushing::probe);
    whip.into_iter().map(|route| route.only_with(GuestService::Whip)).chain([probe]).collect()
}

fn watching_routes() -> Vec<Route<VideoApi>> {
    vec![
        both(GET, "/api/v1/cameras/{camera}/still", Access::SignedIn, watching::still)
            .answers(200, &["image/jpeg"])
            .summary(
                "静止画面",
                "the last still; there are some while the link is thin. Asking keeps the camera \
                 watched for 20 s",
            )
            .answer_header(Header::integer("X-Weir-Age-Ms", "how long ago it came, in ms")),
        both(GET, "/api/v1/cameras/{camera}/snapshot", Access::SignedIn, watching::snapshot)
            .answers(200, &["image/jpeg"])
            .summary(
                "抓图",
                "the last key frame or still, as JPEG; waits up to 8 s for one. Asking keeps the \
                 camera watched for 20 s",
            )
            .answer_header(Header::integer("X-Weir-Age-Ms", AGE)),
        // Over HTTPS the picture ends with the session.
        socket(POST, "/api/v1/cameras/{camera}/whep", watching::whep),
        both(OPTIONS, "/api/v1/cameras/{camera}/whep", Access::SignedIn, watching::options)
            .summary("WHEP 选项", "what WHEP clients ask first; there are no ICE servers")
            .open_to_viewers(),
        both(PATCH, "/api/v1/viewers/{viewer}", Access::SignedIn, watching::trickle)
            .summary("补充候选地址", "a viewer's further ICE candidates, which are not needed")
            .open_to_viewers(),
        both(DELETE, "/api/v1/viewers/{viewer}", Access::SignedIn, watching::leave)
            .summary("停止观看", "a viewer leaves")
            .open_to_viewers(),
    ]
}

/// Each handler checks the camera's key.
fn pushing_routes() -> Vec<Route<VideoApi>> {
    let session = "/api/v1/cameras/{camera}/whip/{publisher}";
    vec![
        both(OPTIONS, "/api/v1/cameras/{camera}/whip", Access::Public, pushing::options)
            .summary("WHIP 选项", "what WHIP clients ask first; there are no ICE servers"),
        both(POST, "/api/v1/cameras/{camera}/whip", Access::Public, pushing::whip)
            .answers(201, &["application/sdp"])
            .summary(
                "推流",
                "push a camera's stream (RFC 9725), with its key as the bearer token: H.264, \
                 H.265 or VP8, and Opus or G.711",
            )
            .accepts("application/sdp", "an offer")
            .answer_header(Header::text("Location", "the session, to be deleted at its end")),
        both(PATCH, session, Access::Public, pushing::trickle)
            .summary(
                "补充推流候选地址",
                "a publisher's further ICE candidates, which are not needed",
            )
            .parameter("publisher", PUBLISHER),
        both(DELETE, session, Access::Public, pushing::leave)
            .summary("停止推流", "a publisher leaves, with the camera's key as the bearer token")
            .parameter("publisher", PUBLISHER),
    ]
}
