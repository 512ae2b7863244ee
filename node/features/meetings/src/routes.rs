//! The paths of this feature in the API and for guests, and to whom each is open. The handlers
//! judge rights themselves, since these follow from a meeting's record and its conference.

use weir_http::rights::Access::SignedIn;
use weir_http::route::{DELETE, GET, POST, PUT, Route, both, guest};

use crate::api::{self, PATH, links, meetings, seats};
use crate::state::Meetings;

const MEETING: &str = "/api/v1/meetings/{id}";
const SEAT: &str = "/api/v1/meetings/{id}/seats/{seat}";
const SESSION: &str = "/api/v1/meetings/{id}/seats/{seat}/sessions/{session}";
const ID: &str = "its conference's id, or the number of the room in which it runs";

pub(crate) fn routes() -> Vec<Route<Meetings>> {
    let list = both(GET, PATH, SignedIn, meetings::list)
        .summary("视频会商", "video meetings, running and past");
    let of_one = hosts().into_iter().chain(consoles()).map(|route| route.parameter("id", ID));
    [list].into_iter().chain(of_one).chain(guests()).collect()
}

fn hosts() -> Vec<Route<Meetings>> {
    vec![
        both(GET, MEETING, SignedIn, meetings::show)
            .summary("一个视频会商", "one meeting; for its hosts with its lobby and links"),
        both(PUT, MEETING, SignedIn, meetings::open)
            .summary("为会商开启视频", "make a running conference a video meeting"),
        both(POST, "/api/v1/meetings/{id}/orders", SignedIn, meetings::order)
            .summary("主持视频会商", "a host's order: admit, mute, pin, show, remove or end"),
        both(POST, "/api/v1/meetings/{id}/links", SignedIn, links::issue)
            .summary("签发会商链接", "issue a personal link by which a mobile joins")
            .status(404, "no edge is connected")
            .idempotent(),
        both(DELETE, "/api/v1/meetings/{id}/links/{link}", SignedIn, links::revoke)
            .summary("撤销会商链接", "revoke a link, and end its seats"),
        both(POST, "/api/v1/meetings/{id}/links/{link}/sms", SignedIn, links::send_sms)
            .summary("用短信发送会商链接", "send a link by SMS, from the node that issued it")
            .idempotent(),
    ]
}

fn consoles() -> Vec<Route<Meetings>> {
    vec![
        both(POST, "/api/v1/meetings/{id}/seats", SignedIn, seats::take)
            .summary("加入视频会商", "take a seat; it lapses 20 s after its last request")
            .status(410, "the meeting has ended"),
        both(GET, SEAT, SignedIn, seats::state)
            .summary("席位的状态", "who is there, what each slot shows, and what to send")
            .status(404, "the seat has lapsed; take another")
            .status(409, "the person has taken another seat"),
        both(PUT, SEAT, SignedIn, seats::switch)
            .summary("席位的开关", "say what is switched on at the seat's page"),
        both(DELETE, SEAT, SignedIn, seats::leave).summary("离开视频会商", "give up a seat"),
        both(POST, SESSION, SignedIn, seats::connect)
            .answers(201, &["application/sdp"])
            .summary("连接席位的声音或画面", "make or replace one of a seat's WebRTC sessions")
            .accepts("application/sdp", "an offer; no candidates follow"),
        both(DELETE, SESSION, SignedIn, seats::disconnect)
            .summary("断开席位的声音或画面", "end one of a seat's WebRTC sessions"),
        both(GET, "/api/v1/meetings/{id}/seats/{seat}/stills/{slot}", SignedIn, seats::still)
            .answers(200, &["image/jpeg"])
            .summary("席位的静态画面", "the newest picture of a slot that shows stills"),
        both(POST, "/api/v1/meetings/{id}/seats/{seat}/telephone", SignedIn, seats::telephone)
            .summary("呼叫我的电话", "ring the person's telephones instead of the seat's line"),
    ]
}

fn guests() -> Vec<Route<Meetings>> {
    const SEAT: &str = "/g/{site}/meet/seats/{seat}";
    const SESSION: &str = "/g/{site}/meet/seats/{seat}/sessions/{session}";
    vec![
        guest(GET, "/g/{site}/meet/invitation", api::guest::invitation),
        guest(POST, "/g/{site}/meet/seats", api::guest::take),
        guest(GET, SEAT, api::guest::state),
        guest(PUT, SEAT, api::guest::switch),
        guest(DELETE, SEAT, api::guest::leave),
        guest(POST, SESSION, api::guest::connect),
        guest(DELETE, SESSION, api::guest::disconnect),
        guest(GET, "/g/{site}/meet/seats/{seat}/stills/{slot}", api::guest::still),
        guest(POST, "/g/{site}/meet/seats/{seat}/telephone", api::guest::telephone),
    ]
}
