//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::{Access, needs};
use weir_http::route::{GET, POST, PUT, Route, both, https};

use crate::api::{alarms, duty_log, emergency_mode, hand_over, rights, roll_calls, shifts};
use crate::state::DutyApi;
use crate::{replay, user_tasks};

pub fn routes() -> Vec<Route<DutyApi>> {
    let groups = [alarm_routes(), shift_routes(), roll_call_and_input_routes()];
    groups.into_iter().flatten().collect()
}

fn alarm_routes() -> Vec<Route<DutyApi>> {
    vec![
        both(GET, user_tasks::PATH, Access::SignedIn, user_tasks::list)
            .summary("待我处理", "what waits for the person; read it again on the topic task"),
        both(GET, replay::PATH, Access::SignedIn, replay::show)
            .summary("历史回放", "water, alarms, orders, runs and the duty log through a past span")
            .status(503, "others are being made; try again shortly"),
        both(GET, "/api/v1/alarms", Access::SignedIn, alarms::list).summary(
            "告警",
            "alarms that are not both acknowledged and cleared; also the event alarms",
        ),
        both(
            POST,
            "/api/v1/alarms/{id}/acknowledge",
            needs(rights::see_alarm),
            alarms::acknowledge,
        )
        .summary("确认告警", "acknowledge an alarm by name"),
        both(GET, "/api/v1/emergency-mode", Access::SignedIn, emergency_mode::show)
            .summary("战时模式", "the sites in emergency mode; also the event emergency_mode"),
        both(
            PUT,
            "/api/v1/sites/{site}/emergency-mode",
            needs(rights::switch_mode),
            emergency_mode::set,
        )
        .summary("开关战时模式", "switch it; another site does so as soon as it is reached"),
        https(GET, "/api/v1/supervision", Access::SignedIn, emergency_mode::supervision).summary(
            "调度权限",
            "what the person may do to calls of others, by dialling *31 to *35 and an \
             extension",
        ),
    ]
}

fn shift_routes() -> Vec<Route<DutyApi>> {
    vec![
        // The handlers judge who may write, at the socket too: a person signs everything here.
        both(GET, "/api/v1/sites/{site}/shifts", Access::SignedIn, shifts::list)
            .summary("班次列表", "the shifts of a site, oldest first"),
        both(GET, "/api/v1/sites/{site}/shifts/{shift}", Access::SignedIn, duty_log::show).summary(
            "一个班次",
            "a shift, named by any time within it in milliseconds or by now, with its log \
             and hand-over",
        ),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/replacements",
            Access::SignedIn,
            shifts::replace,
        )
        .summary("替班", "somebody stands in, or two swap their shifts"),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/entries",
            Access::SignedIn,
            duty_log::write,
        )
        .summary("写值班日志", "write an entry into the duty log")
        .idempotent(),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/entries/{entry}/additions",
            Access::SignedIn,
            duty_log::add,
        )
        .summary("补充值班日志", "append to an entry; a result closes it")
        .idempotent(),
        both(
            PUT,
            "/api/v1/sites/{site}/shifts/{shift}/reports/{topic}",
            Access::SignedIn,
            duty_log::report,
        )
        .summary(
            "填写值班情况",
            "write the head of the log: weather, rain, water, works, dangers or damage",
        ),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/signatures",
            Access::SignedIn,
            hand_over::sign,
        )
        .summary(
            "交接班签字",
            "sign the hand-over; 409 if an item is open that the signer has not named",
        ),
    ]
}

fn roll_call_and_input_routes() -> Vec<Route<DutyApi>> {
    vec![
        both(GET, "/api/v1/roll-calls", Access::SignedIn, roll_calls::list)
            .summary("查岗记录", "roll calls, newest first"),
        both(POST, "/api/v1/roll-calls", Access::SignedIn, roll_calls::call)
            .summary("发起查岗", "ring duty rooms now")
            .idempotent(),
        // The handlers judge who may write, by the sites of the station or the alarm.
        both(POST, "/api/v1/alarms/{id}/shelve", Access::SignedIn, alarms::shelve)
            .summary("搁置告警", "shelve an alarm for up to 1,440 minutes; 0 brings it back"),
        both(PUT, "/api/v1/alarm-inputs/{id}", Access::SignedIn, alarms::set_input).summary(
            "告警输入",
            "report the state of a contact or a camera's detection at this site",
        ),
    ]
}
