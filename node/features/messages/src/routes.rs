//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::{Access, configure, needs};
use weir_http::route::{DELETE, GET, POST, PUT, Route, both};

use crate::api::{faxes, messages, outlet_jobs};
use crate::state::MessagesApi;

pub fn routes() -> Vec<Route<MessagesApi>> {
    let groups = [fax_routes(), message_routes(), outlet_routes()];
    groups.into_iter().flatten().collect()
}

fn fax_routes() -> Vec<Route<MessagesApi>> {
    vec![
        // The handlers judge who may read and write, by the site of the fax.
        both(GET, "/api/v1/faxes", Access::SignedIn, faxes::list)
            .summary("传真列表", "faxes, the newest first; with open, those that need attention"),
        both(POST, "/api/v1/faxes", Access::SignedIn, faxes::send)
            .summary(
                "发送传真",
                "send a PDF, TIFF, PNG or JPEG of up to 16 MiB and 50 pages from this node's \
                 site",
            )
            .idempotent()
            .up_to(weir_media::fax::FAX_DOCUMENT_MAX_BYTES),
        both(GET, "/api/v1/faxes/{id}", Access::SignedIn, faxes::show)
            .summary("一份传真", "one fax"),
        both(GET, "/api/v1/faxes/{id}/pdf", Access::SignedIn, faxes::pdf)
            .answers(200, &["application/pdf"])
            .summary("传真文件", "its pages, as they came or as they are sent"),
        both(POST, "/api/v1/faxes/{id}/handle", Access::SignedIn, faxes::handle)
            .summary("办理传真", "become the handler of a received fax"),
        both(POST, "/api/v1/faxes/{id}/confirm", Access::SignedIn, faxes::confirm)
            .summary("电话确认收到", "note that its receipt was confirmed by telephone"),
        both(POST, "/api/v1/faxes/{id}/cancel", Access::SignedIn, faxes::cancel)
            .summary("取消传真", "stop sending it, or give it up"),
        both(POST, "/api/v1/faxes/{id}/again", Access::SignedIn, faxes::again)
            .summary("重发传真", "send its pages again; the answer is the new fax")
            .idempotent(),
    ]
}

fn message_routes() -> Vec<Route<MessagesApi>> {
    vec![
        // The handlers judge who may write, by the directory's tables.
        both(GET, "/api/v1/warnings/{id}/cap", Access::SignedIn, messages::cap)
            .answers(200, &["application/cap+xml"])
            .summary("预警的 CAP 报文", "the last CAP message about a public warning"),
        both(GET, "/api/v1/messages", Access::SignedIn, messages::list)
            .summary("消息列表", "messages, the newest first"),
        both(POST, "/api/v1/messages", Access::SignedIn, messages::send)
            .summary("发送消息", "send a message, or a gate order")
            .idempotent(),
        both(GET, "/api/v1/message-choices", Access::SignedIn, messages::choices)
            .summary("可选的收件方与模板", "the addressees and templates that a message can have"),
        both(GET, "/api/v1/messages/{id}", Access::SignedIn, messages::show)
            .summary("一条消息", "a message, with the state of each addressee"),
        both(POST, "/api/v1/messages/{id}/cancel", Access::SignedIn, messages::cancel)
            .summary("取消消息", "stop what has not left yet"),
        both(POST, "/api/v1/messages/{id}/resend", Access::SignedIn, messages::resend)
            .summary("重发消息", "send a message again; the answer is the new message")
            .idempotent(),
    ]
}

fn outlet_routes() -> Vec<Route<MessagesApi>> {
    vec![
        both(GET, "/api/v1/outlets", needs(configure), outlet_jobs::list)
            .summary("站点的发送通道", "a site's outlets for messages, and how they stand"),
        both(PUT, "/api/v1/outlets/{id}", needs(configure), outlet_jobs::set)
            .summary("设置发送通道", "set up sms, mail, robot:NAME, webhook:NAME or cap:NAME")
            .people_only(),
        both(DELETE, "/api/v1/outlets/{id}", needs(configure), outlet_jobs::remove)
            .summary("删除发送通道", "remove an outlet with its secret")
            .people_only(),
        both(POST, "/api/v1/outlets/{id}/test", needs(configure), outlet_jobs::test)
            .summary("测试发送通道", "send a test message; the answer says how it ended"),
    ]
}
