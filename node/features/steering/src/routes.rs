//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::{Access, configure, needs};
use weir_http::route::{GET, POST, Route, both};

use crate::api::{onvif, steering};
use crate::service::SteeringApi;

const STEERING: &str = "/api/v1/cameras/{camera}/steering";
const PRESETS: &str = "/api/v1/cameras/{camera}/presets";

pub(crate) fn routes() -> Vec<Route<SteeringApi>> {
    vec![
        both(GET, "/api/v1/steering", Access::SignedIn, steering::list)
            .summary("可控摄像机", "the cameras that steer, with the presets of the directory"),
        both(GET, STEERING, Access::SignedIn, steering::show)
            .summary("云台占用情况", "who holds a camera; its site is asked"),
        both(POST, STEERING, needs(steering::may_steer), steering::steer)
            .summary(
                "控制云台",
                "move, step, go to a preset, stop or let go. A movement stops 500 ms after its \
                 last request, and the camera is held for 10 s",
            )
            .status(409, "another holds it, the order came late, or a satellite allows only steps")
            .status(502, "the camera refused, or was not reached"),
        both(GET, PRESETS, Access::SignedIn, steering::presets)
            .summary("预置位", "the presets of the directory, and those that the camera lists"),
        both(POST, PRESETS, needs(steering::may_save), steering::save)
            .summary("保存预置位", "have the camera keep where it points now; journaled")
            .status(502, "the camera refused, or was not reached"),
        both(POST, onvif::SEARCHES, needs(configure), onvif::search).summary(
            "搜索 ONVIF 摄像机",
            "the cameras that answer on the networks of a site's node within 3 s",
        ),
        both(POST, onvif::DESCRIPTIONS, needs(configure), onvif::describe)
            .summary(
                "读取 ONVIF 摄像机",
                "a camera's streams and presets, for the directory. The login is not kept",
            )
            .status(502, "the camera refused, or was not reached"),
    ]
}
