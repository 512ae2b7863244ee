//! The paths of this feature in the API and for guests, and to whom each is open.

use weir_http::rights::{Access, needs};
use weir_http::route::{DELETE, GET, POST, Route, both, guest};

use crate::api::{self, PATH};
use crate::state::FieldUnits;

const LINK: &str = "/api/v1/field-links/{id}";
const ID: &str = "the link's id";

/// The handlers of one link judge the right themselves, since its site is in its record.
pub(crate) fn routes() -> Vec<Route<FieldUnits>> {
    vec![
        both(GET, PATH, Access::SignedIn, api::list)
            .summary("单兵链接", "field links, and what their units are doing"),
        both(POST, PATH, needs(api::may_issue), api::issue)
            .summary("签发单兵链接", "issue a link by which a mobile sends picture and position")
            .status(404, "no edge is connected")
            .idempotent(),
        both(GET, LINK, Access::SignedIn, api::show)
            .summary("一个单兵链接", "one field link; with its address for who may issue it")
            .parameter("id", ID),
        both(DELETE, LINK, Access::SignedIn, api::revoke)
            .summary("撤销单兵链接", "revoke a field link; it needs the right to page at its site")
            .parameter("id", ID),
        both(POST, "/api/v1/field-links/{id}/sms", Access::SignedIn, api::send_sms)
            .summary("用短信发送单兵链接", "send a field link by SMS, from the node that issued it")
            .parameter("id", ID)
            .idempotent(),
        guest(GET, "/g/{site}/field/state", crate::guest::state),
        guest(POST, "/g/{site}/field/whip", crate::guest::whip),
        guest(DELETE, "/g/{site}/field/whip", crate::guest::leave),
        guest(POST, "/g/{site}/field/position", crate::guest::position),
    ]
}
