//! The routes of all features, each with its own state.

#[cfg(test)]
mod guests;
#[cfg(test)]
mod openapi;
#[cfg(test)]
mod schemas;
#[cfg(test)]
mod tests;

use weir_http::route::{GET, Route, ServedRoute, socket};

use crate::api::doctor;
use crate::features::Node;

pub(crate) fn of(node: &Node) -> Vec<ServedRoute> {
    let mut routes = node.routes();
    let own = vec![socket(GET, "/api/v1/doctor", doctor::findings)];
    routes.extend(Route::serve(own, &node.core, &node.monitoring()));
    let web = weir_web::routes::routes();
    let areas = routes.iter().map(|route| route.token_area);
    node.admin.tokens.set_areas(areas.chain(web.iter().map(Route::token_area)).flatten().collect());
    routes
}
