//! The table of routes against the API's description.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::*;
use crate::features::RouteVisitor;

type Served = BTreeSet<(String, String)>;

struct Selection {
    /// It is told whether a route is served on the socket, and over HTTPS.
    is_it: fn(bool, bool) -> bool,
    served: Served,
}

impl RouteVisitor for Selection {
    fn visit<S: Send + Sync + 'static>(&mut self, routes: Vec<Route<S>>) {
        let is_it = self.is_it;
        let inner = routes.iter().filter(|one| one.guest.is_none());
        let chosen = inner.filter(|one| is_it(one.socket.is_some(), one.https.is_some()));
        self.served.extend(chosen.map(|route| (route.path.to_owned(), route.method.0.to_owned())));
    }
}

fn served(is_it: fn(bool, bool) -> bool) -> Served {
    let mut selection = Selection { is_it, served: Served::new() };
    Node::visit_routes(&mut selection);
    selection.visit(weir_web::routes::routes());
    selection.served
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
    let described: Served = methods.collect();
    assert_eq!(described, served(|_, https| https));
}

/// With `WEIR_WRITE_OPENAPI=FILE`, as `make api` sets it, this writes the description instead.
#[test]
fn the_published_description_is_what_the_routes_say() {
    let mut description = openapi::Description::default();
    Node::visit_routes(&mut description);
    description.visit(weir_web::routes::routes());
    let generated = description.into_text();
    if let Some(file) = std::env::var_os("WEIR_WRITE_OPENAPI") {
        return std::fs::write(file, generated).unwrap();
    }
    let published = include_str!("../../web/src/openapi.json");
    let new = generated.lines().find(|line| !published.contains(line)).unwrap_or_default();
    assert!(generated == published, "openapi.json is stale; run make api\n{new}");

    // Where two types have one name, `schemars` numbers them in the order of the routes.
    let document: Value = serde_json::from_str(published).unwrap();
    for name in document["components"]["schemas"].as_object().unwrap().keys() {
        assert!(!name.ends_with('2'), "{name} needs a name of its own: #[schemars(rename = …)]");
    }
}

#[test]
fn no_path_but_the_released_ones_has_another_handler_on_each_side() {
    let apart = &served(|_, https| !https) & &served(|socket, _| !socket);
    let paths: Vec<&str> = apart.iter().map(|(path, _)| path.as_str()).collect();
    let released = ["calls", "cameras/{camera}/whep", "changes", "conferences", "plans"];
    assert_eq!(paths, released.map(|path| format!("/api/v1/{path}")));
}
