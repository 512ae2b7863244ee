//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::{Access, needs};
use weir_http::route::{GET, POST, PUT, Route, both, https};

use crate::api::{alarms, duty_log, emergency_mode, hand_over, rights, roll_calls, shifts};
use crate::state::DutyApi;

pub fn routes() -> Vec<Route<DutyApi>> {
    vec![
        both(GET, "/api/v1/alarms", Access::SignedIn, alarms::list),
        both(
            POST,
            "/api/v1/alarms/{id}/acknowledge",
            needs(rights::see_alarm),
            alarms::acknowledge,
        ),
        both(GET, "/api/v1/emergency-mode", Access::SignedIn, emergency_mode::show),
        both(
            PUT,
            "/api/v1/sites/{site}/emergency-mode",
            needs(rights::switch_mode),
            emergency_mode::set,
        ),
        https(GET, "/api/v1/supervision", Access::SignedIn, emergency_mode::supervision),
        // The handlers judge who may write, at the socket too: a person signs everything here.
        both(GET, "/api/v1/sites/{site}/shifts", Access::SignedIn, shifts::list),
        both(GET, "/api/v1/sites/{site}/shifts/{shift}", Access::SignedIn, duty_log::show),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/replacements",
            Access::SignedIn,
            shifts::replace,
        ),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/entries",
            Access::SignedIn,
            duty_log::write,
        ),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/entries/{entry}/additions",
            Access::SignedIn,
            duty_log::add,
        ),
        both(
            PUT,
            "/api/v1/sites/{site}/shifts/{shift}/reports/{topic}",
            Access::SignedIn,
            duty_log::report,
        ),
        both(
            POST,
            "/api/v1/sites/{site}/shifts/{shift}/signatures",
            Access::SignedIn,
            hand_over::sign,
        ),
        both(GET, "/api/v1/roll-calls", Access::SignedIn, roll_calls::list),
        both(POST, "/api/v1/roll-calls", Access::SignedIn, roll_calls::call),
        // The handlers judge who may write, by the sites of the station or the alarm.
        both(POST, "/api/v1/alarms/{id}/shelve", Access::SignedIn, alarms::shelve),
        both(PUT, "/api/v1/alarm-inputs/{id}", Access::SignedIn, alarms::set_input),
    ]
}
