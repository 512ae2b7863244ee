//! The table of routes against the API's description.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::*;

type Served = BTreeSet<(String, String)>;

/// `is_it` is told whether a route is served on the socket, and over HTTPS.
fn served(is_it: fn(bool, bool) -> bool) -> Served {
    fn named<S>(routes: Vec<Route<S>>, is_it: fn(bool, bool) -> bool) -> Served {
        let chosen = routes.iter().filter(|one| is_it(one.socket.is_some(), one.https.is_some()));
        chosen.map(|route| (route.path.to_owned(), route.method.0.to_owned())).collect()
    }
    let features = [
        named(crate::api::routes_admin::routes(), is_it),
        named(crate::api::routes_backup::routes(), is_it),
        named(crate::api::routes_duty::routes(), is_it),
        named(crate::api::routes_exchange::routes(), is_it),
        named(crate::api::routes_incidents::routes(), is_it),
        named(crate::api::routes_messages::routes(), is_it),
        named(crate::api::routes_orders::routes(), is_it),
        named(crate::api::routes_plans::routes(), is_it),
        named(crate::api::routes_recordings::routes(), is_it),
        named(crate::api::routes_video::routes(), is_it),
        named(crate::api::routes_water::routes(), is_it),
        named(crate::web::routes::routes(), is_it),
    ];
    features.into_iter().flatten().collect()
}

#[test]
fn the_published_description_names_each_path_and_no_other() {
    let known: Value = serde_json::from_str(include_str!("../web/openapi.json")).unwrap();
    let paths = known["paths"].as_object().unwrap().iter();
    let methods = paths.flat_map(|(path, methods)| {
        let methods = methods.as_object().into_iter().flat_map(Map::keys);
        let methods = methods.filter(|method| *method != "parameters");
        methods.map(|method| (path.clone(), method.clone()))
    });
    let mut described: Served = methods.collect();
    described.remove(&("/api/v1/openapi.json".to_owned(), "get".to_owned()));
    assert_eq!(described, served(|_, https| https));
}

#[test]
fn no_path_but_the_released_ones_has_another_handler_on_each_side() {
    let apart = &served(|_, https| !https) & &served(|socket, _| !socket);
    let paths: Vec<&str> = apart.iter().map(|(path, _)| path.as_str()).collect();
    let released = ["calls", "cameras/{camera}/whep", "changes", "conferences", "plans"];
    assert_eq!(paths, released.map(|path| format!("/api/v1/{path}")));
}
