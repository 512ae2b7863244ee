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
        named(weir_admin::routes::routes(), is_it),
        named(weir_backup::routes::routes(), is_it),
        named(weir_duty::routes::routes(), is_it),
        named(weir_exchange::routes::routes(), is_it),
        named(weir_incidents::routes::routes(), is_it),
        named(weir_messages::routes::routes(), is_it),
        named(weir_orders::routes::routes(), is_it),
        named(weir_plans::routes::routes(), is_it),
        named(weir_recordings::routes::routes(), is_it),
        named(weir_cameras::routes::routes(), is_it),
        named(weir_water::routes::routes(), is_it),
        named(weir_web::routes::routes(), is_it),
    ];
    features.into_iter().flatten().collect()
}

#[test]
fn the_published_description_names_each_path_and_no_other() {
    let known: Value = serde_json::from_str(include_str!("../../web/src/openapi.json")).unwrap();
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
