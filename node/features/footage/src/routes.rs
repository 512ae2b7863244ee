//! The paths of this feature in the API, and to whom each is open. Whoever may watch a camera may
//! see its footage; the handlers show a meeting's only to those who may hear recordings.

use weir_http::rights::{Access, needs};
use weir_http::route::signature::Header;
use weir_http::route::{GET, POST, PUT, Route, both};

use crate::api::{index, pins, playing, requests};
use crate::service::Footage;

const FROM: Header = Header::integer("X-Weir-From-Ms", "when its first picture was taken");

pub(crate) fn routes() -> Vec<Route<Footage>> {
    vec![
        both(GET, "/api/v1/footage", Access::SignedIn, index::list).summary(
            "录像设置",
            "how each camera is recorded, and what footage takes of this node",
        ),
        both(GET, "/api/v1/footage/{camera}", Access::SignedIn, index::show).summary(
            "录像索引",
            "up to 49 hours of a camera: its footage, and its gaps with their causes",
        ),
        both(GET, "/api/v1/footage/{camera}/verify", Access::SignedIn, index::verify)
            .summary("校验录像", "read its finished parts, and hold them against the journal")
            .closed_to_viewers(),
        both(GET, "/api/v1/footage/{camera}/piece", Access::SignedIn, playing::piece)
            .answers(200, &["video/mp4"])
            .summary("播放录像", "some seconds from a time on, as fragmented MP4 that begins at 0")
            .status(409, "it is behind a satellite; fetch the clip first")
            .answer_header(FROM)
            .answer_header(Header::integer("X-Weir-Until-Ms", "where the next piece begins"))
            .answer_header(Header::text("X-Weir-Way", "`direct`, or `transcoded` from H.265")),
        both(GET, "/api/v1/footage/{camera}/still", Access::SignedIn, playing::still)
            .answers(200, &["image/jpeg"])
            .summary(
                "录像静态图片",
                "the last key frame up to a time, small enough for a satellite",
            )
            .answer_header(FROM),
        both(GET, "/api/v1/footage/{camera}/export", Access::SignedIn, playing::export)
            .answers(200, &["video/mp4"])
            .summary("导出录像", "up to an hour as one MP4 file; journaled with its hash")
            .status(409, "it is behind a satellite; fetch the clip first")
            .closed_to_viewers(),
        both(GET, "/api/v1/footage/{camera}/clip", Access::SignedIn, requests::estimate)
            .summary("片段大小", "a clip's size, and how long it would take over a satellite"),
        both(POST, "/api/v1/footage/{camera}/clip", Access::SignedIn, requests::fetch)
            .summary("调取片段", "begin to fetch what is behind a satellite; journaled"),
        both(GET, "/api/v1/footage/{camera}/request", Access::SignedIn, requests::show)
            .summary("手动录像", "up to when a person has the camera recorded"),
        both(PUT, "/api/v1/footage/{camera}/request", needs(requests::may_ask), requests::change)
            .summary("开始或停止手动录像", "record a camera that is set to events, or no longer"),
        both(PUT, "/api/v1/footage-pins/{incident}", needs(pins::may_change), pins::change)
            .summary("解除或恢复录像锁定", "release what a closed incident pins, or pin it again")
            .parameter("incident", "the incident's id")
            .status(409, "the incident is open"),
    ]
}
