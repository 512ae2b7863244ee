//! The paths of this feature in the API, and to whom each is open.

use axum::Json;
use axum::extract::Path;
use weir_http::rights::{Access, call, configure, needs};
use weir_http::route::{DELETE, GET, POST, PUT, Route, both, https, socket};

use crate::api::{
    broadcasts, calls, conference_opening, conferences, queues, rights, talk, telephones,
    trunk_jobs, trunks, voicemail,
};
use crate::state::ExchangeApi;
use crate::telephony::number_settings;

pub fn routes() -> Vec<Route<ExchangeApi>> {
    let groups = [call_routes(), telephone_routes(), group_routes(), talk_routes()];
    groups.into_iter().flatten().collect()
}

fn call_routes() -> Vec<Route<ExchangeApi>> {
    vec![
        // The handlers judge each site concerned.
        both(POST, "/api/v1/broadcasts", Access::SignedIn, broadcasts::order)
            .summary("文字或语音喊话", "page zones of one site with a text or a recording")
            .idempotent(),
        both(POST, "/api/v1/broadcasts/live", Access::SignedIn, broadcasts::prepare_live)
            .summary("选定喊话的广播区", "choose zones of any sites to speak to live"),
        both(PUT, "/api/v1/speakers/{number}/pin", needs(configure), broadcasts::set_pin)
            .summary("喇叭 PIN", "the PIN of a dialled loudspeaker of this site")
            .people_only(),
        // The released forms differ; the paths below `/api/v1/node` answer alike.
        socket(GET, "/api/v1/calls", calls::list),
        both(GET, "/api/v1/node/calls", Access::SignedIn, calls::list)
            .summary("本节点的通话", "calls that this node holds; the same on the node's socket"),
        both(DELETE, "/api/v1/calls/{call}", needs(call::<_, Path<String>>), calls::end)
            .summary(
                "结束本节点的一个通话；有调度权限规则时按强拆判定",
                "end a call that this node holds; judged as a release where there are \
                 supervision rules",
            )
            .parameter("call", "32 hex digits"),
    ]
}

fn telephone_routes() -> Vec<Route<ExchangeApi>> {
    vec![
        both(GET, "/api/v1/telephones", Access::SignedIn, telephones::list)
            .summary("话机", "telephones of this site, and where their calls go"),
        both(
            PUT,
            "/api/v1/telephones/{number}",
            needs(rights::set_telephone::<number_settings::TelephoneSettings>),
            telephones::set,
        )
        .summary(
            "呼叫转移与免打扰",
            "where calls to a telephone go; a key that is absent means nowhere",
        ),
        // The handlers tell people of their own messages only.
        both(GET, "/api/v1/voicemail", Access::SignedIn, voicemail::list)
            .summary("语音留言", "messages in the mailboxes of this site; over HTTPS, one's own")
            .closed_to_viewers(),
        both(GET, "/api/v1/voicemail/{id}/sound", Access::SignedIn, voicemail::sound)
            .answers(200, &["audio/wav"])
            .answers(206, &["audio/wav"])
            .summary("收听留言", "a message as a WAV file in A-law, with byte ranges")
            .closed_to_viewers(),
        both(PUT, "/api/v1/voicemail/{id}", Access::SignedIn, voicemail::change)
            .summary("标记是否已听", "say whether a message was heard"),
        both(DELETE, "/api/v1/voicemail/{id}", Access::SignedIn, voicemail::remove)
            .summary("删除留言", "remove a message"),
        both(GET, "/api/v1/trunks", Access::SignedIn, trunk_jobs::list)
            .summary("外线", "lines to other networks, and how those of this node or a site stand"),
        both(PUT, "/api/v1/trunks/{number}/password", needs(configure), trunk_jobs::set_password)
            .summary("外线账号密码", "the password of a line, which its site keeps")
            .people_only(),
        both(POST, "/api/v1/trunks/{number}/test", needs(configure), trunk_jobs::test)
            .summary("测试外线", "ask the far side of a line now, and say what failed"),
        both(PUT, "/api/v1/trunks/{number}/back", needs(configure), trunks::set_back)
            .summary(
                "切回旧交换机",
                "call all numbers of the exchange behind this line there again, or wherever \
             their telephone registered",
            )
            .idempotent(),
    ]
}

fn group_routes() -> Vec<Route<ExchangeApi>> {
    vec![
        socket(GET, "/api/v1/conferences", conferences::list),
        both(GET, "/api/v1/node/conferences", Access::SignedIn, conferences::list).summary(
            "本节点参加的会商",
            "conferences that this node takes part in; the same on the node's socket",
        ),
        both(
            POST,
            "/api/v1/conferences",
            needs(call::<_, Json<conference_opening::OpenAsked>>),
            conference_opening::open,
        )
        .summary("发起会商", "open a conference at this site; the first member chairs it"),
        socket(GET, "/api/v1/conferences/{room}", conferences::show),
        both(
            POST,
            "/api/v1/conferences/{room}/orders",
            needs(rights::order_conference),
            conferences::order,
        )
        .summary("会商操作", "an order to a conference that this node takes part in")
        .parameter("room", "its number, such as 5500, or its id"),
        both(PUT, "/api/v1/calls/{call}/recording", needs(rights::record_call), calls::record)
            .summary(
                "开始或停止录音",
                "start or stop recording a call; what a rule records cannot be stopped",
            ),
        both(GET, "/api/v1/queues", Access::SignedIn, queues::list)
            .summary("热线队列", "every queue: who waits, its agents, and today's figures"),
        https(GET, "/api/v1/agent", Access::SignedIn, queues::own).summary(
            "本人的坐席状态",
            "how the person who asks stands as an agent; null: he is none at this site",
        ),
        both(
            PUT,
            "/api/v1/agents/{number}",
            needs(rights::set_telephone::<queues::AgentChange>),
            queues::set,
        )
        .summary("设置坐席状态", "an agent of this site is ready, pauses or signs out"),
    ]
}

fn talk_routes() -> Vec<Route<ExchangeApi>> {
    vec![
        // The handlers judge who may call, by the sites of the group.
        both(GET, "/api/v1/talk", Access::SignedIn, talk::list)
            .summary("通话组与电台", "talk groups, radios and open talk calls"),
        both(GET, "/api/v1/talk/groups/{number}", Access::SignedIn, talk::show)
            .summary("通话组成员", "a group and its members; asks the other sites, for up to 4 s"),
        both(GET, "/api/v1/talk/calls", Access::SignedIn, talk::calls)
            .summary("对讲呼叫记录", "talk calls, the newest first, closed ones too"),
        both(POST, "/api/v1/talk/calls", Access::SignedIn, talk::open)
            .summary(
                "发起组呼、全呼、点名、临时组或桥接",
                "open a talk call; 409 for a bridge that would loop or add nothing",
            )
            .idempotent(),
        both(GET, "/api/v1/talk/calls/{id}", Access::SignedIn, talk::call)
            .summary("一次对讲呼叫", "one talk call, with the report of a roll call"),
        both(DELETE, "/api/v1/talk/calls/{id}", Access::SignedIn, talk::close)
            .summary("结束对讲呼叫", "end a talk call"),
        both(POST, "/api/v1/talk/calls/{id}/members", Access::SignedIn, talk::change)
            .summary(
                "增减成员",
                "add or remove members; a member that is added again is rung again",
            )
            .ignores_idempotency_key(),
    ]
}
