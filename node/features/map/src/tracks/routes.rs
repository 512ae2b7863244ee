//! The paths of trackers in the API. Rights that depend on the tracker are judged by its handlers.

use axum::http::HeaderMap;
use weir_core::config::edge::GuestService;
use weir_http::rights::{self, Access, needs};
use weir_http::route::{DELETE, GET, POST, PUT, Route, both, guest, https};

use super::listeners::{BODY_BYTES_MAX, take_from_app};
use super::service::Tracks;
use super::{api, view};

pub(super) const POSITIONS: &str = "/api/v1/positions";
pub(super) const TRACKERS: &str = "/api/v1/trackers";
const DUTY: &str = "/api/v1/trackers/{id}/duty";
const KEY: &str = "/api/v1/trackers/{id}/key";

pub(super) fn routes() -> Vec<Route<Tracks>> {
    let from_app = |method| {
        let route = guest(method, "/g/{site}/position", take_from_app);
        route.over_https_up_to(BODY_BYTES_MAX).only_with(GuestService::Position)
    };
    vec![
        from_app(GET),
        from_app(POST),
        both(GET, POSITIONS, Access::SignedIn, view::positions)
            .summary("出勤人员和车辆的位置", "the last positions of people and vehicles on duty"),
        both(GET, TRACKERS, Access::SignedIn, view::trackers)
            .summary("可管理的定位人员和车辆", "the consents and vehicles that the reader manages"),
        both(POST, TRACKERS, needs(rights::call::<Tracks, HeaderMap>), api::add)
            .summary(
                "添加车辆或登记书面同意",
                "add a vehicle, or record a person's written consent",
            )
            .people_only(),
        https(POST, "/api/v1/trackers/consent", Access::SignedIn, api::consent)
            .summary("本人同意出勤期间共享位置", "consent to share one's own position on duty")
            .people_only(),
        both(DELETE, "/api/v1/trackers/{id}", Access::SignedIn, api::remove)
            .summary("撤回同意或移除车辆", "withdraw a consent, or remove a vehicle"),
        both(PUT, DUTY, Access::SignedIn, api::begin_duty)
            .summary("开始出勤或更改结束时间", "begin a duty, or change its end")
            .people_only(),
        both(DELETE, DUTY, Access::SignedIn, api::end_duty)
            .summary("结束出勤", "end a duty, and forget the position"),
        both(POST, KEY, Access::SignedIn, api::issue_key)
            .summary("签发定位密钥，旧密钥失效", "issue a key for an app, in place of the last one")
            .people_only(),
        both(DELETE, KEY, Access::SignedIn, api::revoke_key)
            .summary("吊销定位密钥", "revoke an app's key"),
        https(POST, "/api/v1/trackers/{id}/position", Access::SignedIn, api::report)
            .summary("上报本人位置", "report one's own position")
            .people_only(),
    ]
}
