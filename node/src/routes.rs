//! The routes of all features, each with its own state.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::api::doctor;
use crate::http::route::{GET, Route, ServedRoute, socket};
use crate::node::Node;

pub(crate) fn of(node: &Arc<Node>) -> Vec<ServedRoute> {
    let features = [
        Route::serve(crate::api::routes_admin::routes(), &node.core, &node.admin),
        Route::serve(crate::api::routes_backup::routes(), &node.core, &node.backup),
        Route::serve(crate::api::routes_duty::routes(), &node.core, &node.duty),
        Route::serve(crate::api::routes_exchange::routes(), &node.core, &node.exchange),
        Route::serve(crate::api::routes_incidents::routes(), &node.core, &node.incidents),
        Route::serve(crate::api::routes_messages::routes(), &node.core, &node.messages),
        Route::serve(crate::api::routes_orders::routes(), &node.core, &node.core),
        Route::serve(crate::api::routes_plans::routes(), &node.core, &node.core),
        Route::serve(crate::api::routes_recordings::routes(), &node.core, &node.recordings),
        Route::serve(crate::api::routes_video::routes(), &node.core, &node.video),
        Route::serve(crate::api::routes_water::routes(), &node.core, &node.water),
        Route::serve(vec![socket(GET, "/api/v1/doctor", doctor::findings)], &node.core, node),
    ];
    features.into_iter().flatten().collect()
}
