//! The paths that need a session: what screens show, and the console as a telephone.

use axum::Json;
use weir_admin::api::changes::ChangeEvents;
use weir_http::rights::{Access, call, needs, page};
use weir_http::route::signature::Header;
use weir_http::route::{DELETE, GET, POST, PUT, Route, https};

use crate::events::kinds::ConsoleEvents;
use crate::events::stream;
use crate::state::Web;
use crate::{
    acts, camera_viewers, change_stream, openapi, phone, phone_conference, reading, rights,
    sign_in, talk_line, unreached,
};

const LINE: &str = "16 hex digits, as Location said";
const BEGUN: &str = "OK; the event phone tells what becomes of it";

pub fn routes() -> Vec<Route<Web>> {
    let groups = [
        change_routes(),
        screen_routes(),
        session_routes(),
        view_routes(),
        phone_routes(),
        call_routes(),
        talk_routes(),
    ];
    groups.into_iter().flatten().collect()
}

fn change_routes() -> Vec<Route<Web>> {
    vec![
        https(GET, "/api/v1/changes", Access::SignedIn, change_stream::follow)
            .streams::<ChangeEvents>()
            .summary(
                "决定的变化",
                "what decisions change: server-sent events, change and bookmark, whose ids are \
                 revisions, the same at every node",
            )
            .request_header(Header::integer("Last-Event-ID", "the revision to go on from"))
            .status(200, "each change once, in order; a bookmark every 10 s")
            .status(
                410,
                "not kept that far back: read everything anew and follow from its Weir-Revision",
            )
            .status(503, "64 follow already"),
    ]
}

fn screen_routes() -> Vec<Route<Web>> {
    vec![
        https(GET, "/api/v1/plans", Access::SignedIn, reading::plans)
            .summary("预案", "plans, and where the signed-in person may launch them")
            .status(503, "too many read the plans; try again shortly"),
        https(
            POST,
            "/api/v1/activations/{activation}/again",
            needs(rights::repeat_all),
            unreached::again,
        )
        .summary(
            "未叫应者全部再联系一次",
            "one more attempt at everybody whom a run that has ended did not reach",
        )
        .parameter("activation", "32 hex digits")
        .idempotent()
        .status(200, "asked for, each at the run's own site"),
        https(
            POST,
            "/api/v1/activations/{activation}/take",
            needs(rights::take_charge),
            unreached::take,
        )
        .summary(
            "接手处理未叫应者",
            "the signed-in person sees to those whom a run did not reach; a note in the \
             journal, so that every console shows it",
        )
        .parameter("activation", "32 hex digits")
        .status(200, "who has it: whoever was first"),
        https(POST, "/api/v1/zones/{zone}/stop", needs(page::<_, acts::StopZone>), acts::stop)
            .summary("停止广播", "stop what pages a zone")
            .parameter("zone", "such as 5403")
            .idempotent()
            .status(200, "done, or on its way"),
        https(GET, "/api/v1/calls", Access::SignedIn, reading::calls)
            .summary("各站点的通话", "calls of every site whose facts are here"),
        https(POST, "/api/v1/calls/{call}/seen", needs(rights::see_call), acts::seen_call)
            .summary(
                "已知悉未接紧急来电",
                "a missed emergency call was seen; for everybody, by an intent to its own site",
            )
            .idempotent()
            .parameter("call", "32 hex digits"),
        https(GET, "/api/v1/conferences", Access::SignedIn, reading::conferences)
            .summary("会商", "conferences, those of this node and those that facts tell of"),
        https(POST, "/api/v1/cameras/{camera}/whep", Access::SignedIn, camera_viewers::open)
            .answers(201, &["application/sdp"])
            .summary(
                "观看",
                "watch a camera (draft-ietf-wish-whep): H.264, and H.265 and sound where offered",
            )
            .accepts("application/sdp", "an offer")
            .answer_header(Header::text(
                "Location",
                "the viewer's session, to be deleted when it leaves",
            ))
            .open_to_viewers(),
        https(GET, "/api/v1/cameras/live.mp4", Access::SignedIn, camera_viewers::live)
            .answers(200, &["video/mp4"])
            .summary("以 MP4 观看", "watch cameras as one endless stream of fragmented MP4"),
    ]
}

fn session_routes() -> Vec<Route<Web>> {
    vec![
        https(GET, "/api/v1/session", Access::Public, sign_in::show)
            .summary("谁已登录", "who is signed in"),
        https(POST, "/api/v1/session", Access::Public, sign_in::sign_in)
            .summary("登录", "sign in")
            .answer_header(Header::text(
                "Set-Cookie",
                "weir-session; HttpOnly; Secure; SameSite=Strict",
            ))
            .status(401, "wrong name or password")
            .status(429, "too many tries"),
        https(DELETE, "/api/v1/session", Access::Public, sign_in::sign_out)
            .summary("退出", "sign out"),
        https(GET, "/api/v1/session/elsewhere", Access::SignedIn, sign_in::elsewhere).summary(
            "可接续会话的节点",
            "other consoles at which this session can go on, and a ticket for 30 minutes; it \
             renews the cookie",
        ),
        https(POST, "/api/v1/session/resume", Access::Public, sign_in::resume)
            .summary("接续会话", "go on here with a session of another node"),
    ]
}

fn view_routes() -> Vec<Route<Web>> {
    vec![
        https(GET, "/api/v1/events", Access::SignedIn, stream::stream)
            .streams::<ConsoleEvents>()
            .summary(
                "事件流",
                "server-sent events, see ConsoleEvents; 4 windows of a session may listen",
            )
            .request_header(Header::text("Last-Event-ID", "resumes; an id is BOOT-REV"))
            .status(200, "each event replaces what it names; a comment every 10 s")
            .status(503, "64 browsers listen already"),
        https(GET, "/api/v1/openapi.json", Access::Public, openapi::show)
            .answers(200, &["application/json"])
            .summary("本文档", "this document"),
        https(GET, "/api/v1/overview", Access::SignedIn, reading::overview)
            .summary("概况", "sites, links, leader, local mode"),
        https(GET, "/api/v1/boards", Access::SignedIn, reading::boards)
            .summary("各站执行面板", "what every site runs"),
        https(GET, "/api/v1/zones", Access::SignedIn, reading::zones)
            .summary("广播区", "zones and what sounds there"),
        https(GET, "/api/v1/people", Access::SignedIn, reading::people)
            .summary("各站点的人员", "people by site, telephones and last acknowledgement"),
        https(GET, "/api/v1/audio", Access::SignedIn, reading::audio).summary("语音", "sounds"),
    ]
}

fn phone_routes() -> Vec<Route<Web>> {
    vec![
        https(POST, "/api/v1/phone", needs(call::<_, String>), phone::open)
            .answers(201, &["application/sdp"])
            .summary(
                "以本浏览器为话机",
                "make this browser the signed-in person's telephone; a line before it is taken \
                 over",
            )
            .accepts(
                "application/sdp",
                "an offer with sound both ways (Opus), 64 kB at most; candidates are not looked \
                 at",
            )
            .answer_header(Header::text("Location", "/api/v1/phone/{line}"))
            .status(409, "the person has no extension at this site"),
        // Who may not call must be able to stop.
        https(DELETE, "/api/v1/phone/{line}", Access::SignedIn, phone::close)
            .summary("断开线路并结束其通话", "end a line and its calls")
            .parameter("line", LINE),
        https(POST, "/api/v1/phone/{line}/hangup", Access::SignedIn, phone::hang_up)
            .summary("挂断或拒接", "hang up, or refuse one that rings")
            .parameter("line", LINE)
            .status(200, BEGUN),
    ]
}

fn call_routes() -> Vec<Route<Web>> {
    vec![
        https(POST, "/api/v1/phone/{line}/call", needs(call::<_, Json<phone::To>>), phone::call)
            .summary("呼叫", "call a number; who talks is held first")
            .parameter("line", LINE)
            .status(200, BEGUN),
        https(
            POST,
            "/api/v1/phone/{line}/answer",
            needs(call::<_, Json<phone::Which>>),
            phone::answer,
        )
        .summary("接听", "answer; others that talk are held first")
        .parameter("line", LINE)
        .status(200, BEGUN),
        https(POST, "/api/v1/phone/{line}/hold", needs(call::<_, Json<phone::Hold>>), phone::hold)
            .summary("保持或恢复", "hold, or go on")
            .parameter("line", LINE)
            .status(200, BEGUN),
        https(
            POST,
            "/api/v1/phone/{line}/transfer",
            needs(call::<_, Json<phone::SendOn>>),
            phone::transfer,
        )
        .summary(
            "转接",
            "connect whom this call is with to a number, or to another call of this line; a \
             call that nobody answers comes back",
        )
        .parameter("line", LINE)
        .status(200, BEGUN),
        https(
            POST,
            "/api/v1/phone/{line}/digits",
            needs(call::<_, Json<phone::Digits>>),
            phone::digits,
        )
        .summary("发送按键", "send keys")
        .parameter("line", LINE)
        .status(200, BEGUN),
        https(
            POST,
            "/api/v1/phone/{line}/retrieve",
            needs(call::<_, Json<phone::Which>>),
            phone::retrieve,
        )
        .summary("取回停泊的通话", "take a call that is parked at this site")
        .parameter("line", LINE),
        https(
            POST,
            "/api/v1/phone/{line}/conference",
            needs(call::<_, Json<phone_conference::Confer>>),
            phone_conference::confer,
        )
        .summary(
            "发起或合并为会商",
            "ring people and merge calls of this line into a conference, and join it",
        )
        .parameter("line", LINE),
    ]
}

fn talk_routes() -> Vec<Route<Web>> {
    vec![
        // A line takes orders of its own person only.
        https(POST, "/api/v1/talk/line", needs(call::<_, String>), talk_line::open)
            .answers(201, &["application/sdp"])
            .summary(
                "建立对讲线路",
                "open a WebRTC session for talk groups, beside the telephone's; needs a console \
                 number and the right to page",
            )
            .accepts("application/sdp", "an offer")
            .answer_header(Header::text("Location", "/api/v1/talk/line/{line}")),
        https(DELETE, "/api/v1/talk/line/{line}", Access::SignedIn, talk_line::close)
            .summary("断开对讲线路", "end a talk line"),
        https(PUT, "/api/v1/talk/line/{line}/groups", Access::SignedIn, talk_line::choose).summary(
            "收听的通话组",
            "the whole list of groups to hear; groups of open calls that name the person's \
             number are heard too",
        ),
        https(PUT, "/api/v1/talk/line/{line}/key", Access::SignedIn, talk_line::key).summary(
            "按下或松开讲话键",
            "press or release the talk key; repeat it every second while it is down, or the \
             node releases it after 2.5 s; sound is taken for 200 ms after the release",
        ),
    ]
}
