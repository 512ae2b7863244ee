//! Every route of the program against the guests' router. Each keeps its path, method and sides,
//! and gets a handler that says which side has answered.

use axum::body::Body;
use axum::routing::on;
use weir_core::state::Core;
use weir_http::rights::Access;
use weir_rig::Rig;

use super::*;
use crate::features::RouteVisitor;

#[derive(Default)]
struct StandIns(Vec<Route<Core>>);

impl RouteVisitor for StandIns {
    fn visit<S: Send + Sync + 'static>(&mut self, routes: Vec<Route<S>>) {
        for route in routes {
            let says = |word: &'static str| on(route.method.1, async move || word);
            let mut stand_in = socket(route.method, route.path, async || "inner");
            stand_in.socket = route.socket.as_ref().map(|_| says("inner"));
            stand_in.https = route.https.as_ref().map(|_| (Access::Public, says("inner")));
            stand_in.guest = route.guest.as_ref().map(|_| says("guest"));
            self.0.push(stand_in);
        }
    }
}

fn stand_ins() -> Vec<Route<Core>> {
    let mut all = StandIns::default();
    Node::visit_routes(&mut all);
    all.visit(weir_web::routes::routes());
    all.0
}

/// Whoever adds a line here opens it to the public internet.
#[test]
fn guests_have_these_routes_and_none_of_them_has_an_inner_side() {
    let all = stand_ins();
    let guests = all.iter().filter(|one| one.guest.is_some());
    assert!(guests.clone().all(|one| one.socket.is_none() && one.https.is_none()));
    let mut open: Vec<_> = guests.map(|one| format!("{} {}", one.path, one.method.0)).collect();
    open.sort();
    let expected = [
        "assets/{file} get",
        "check/state get",
        "check/webrtc post",
        "field/gaps get",
        "field/patrol get",
        "field/position post",
        "field/recordings/{began_ms} put",
        "field/reports/{id} put",
        "field/reports/{id}/photos/{number} put",
        "field/reports/{id}/voice put",
        "field/state get",
        "field/talk post",
        "field/whip delete",
        "field/whip post",
        "meet/invitation get",
        "meet/seats post",
        "meet/seats/{seat} delete",
        "meet/seats/{seat} get",
        "meet/seats/{seat} put",
        "meet/seats/{seat}/sessions/{session} delete",
        "meet/seats/{seat}/sessions/{session} post",
        "meet/seats/{seat}/stills/{slot} get",
        "meet/seats/{seat}/telephone post",
        "position get",
        "position post",
        "whip/{camera} options",
        "whip/{camera} post",
        "whip/{camera}/{publisher} delete",
        "whip/{camera}/{publisher} patch",
        "{page} get",
    ];
    assert_eq!(open, expected.map(|rest| format!("/g/{{site}}/{rest}")));
}

#[test]
fn no_inner_route_answers_a_guest() {
    let (mut rig, all) = (Rig::start(&[], ""), stand_ins());
    let inner = all.iter().filter(|one| one.guest.is_none());
    let inner: Vec<_> = inner.map(|one| (one.method.0.to_uppercase(), one.path)).collect();
    rig.add_routes(Route::serve(all, &rig.core, &rig.core));
    let guest = rig.guest();
    assert_eq!(guest.get("/g/HQ/check/state").unwrap(), "guest");
    assert_eq!(rig.person("chief").get("/api/v1/cameras").unwrap(), "inner");
    assert!(inner.len() > 200, "{}", inner.len());
    for (method, path) in inner {
        let path = path.replace(['{', '}', '*'], "");
        for before in ["", "/g/HQ", "/g/HQ/../..", "/g/HQ/assets/%2e%2e/%2e%2e/%2e%2e"] {
            let answer =
                guest.ask(method.parse().unwrap(), &format!("{before}{path}"), Body::empty());
            assert_eq!(
                answer.map_err(|refused| refused.status),
                Err(404),
                "{method} {before}{path}"
            );
        }
    }
}
