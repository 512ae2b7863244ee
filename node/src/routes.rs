//! The routes of all features, each with its own state.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use weir_http::route::{GET, Route, ServedRoute, socket};

use crate::api::doctor;
use crate::node::Node;

pub(crate) fn of(node: &Arc<Node>) -> Vec<ServedRoute> {
    let features = [
        Route::serve(weir_admin::routes::routes(), &node.core, &node.admin),
        Route::serve(weir_backup::routes::routes(), &node.core, &node.backup),
        Route::serve(weir_duty::routes::routes(), &node.core, &node.duty),
        Route::serve(weir_exchange::routes::routes(), &node.core, &node.exchange),
        Route::serve(weir_incidents::routes::routes(), &node.core, &node.incidents),
        Route::serve(weir_messages::routes::routes(), &node.core, &node.messages),
        Route::serve(weir_orders::routes::routes(), &node.core, &node.core),
        Route::serve(weir_plans::routes::routes(), &node.core, &node.core),
        Route::serve(weir_recordings::routes::routes(), &node.core, &node.recordings),
        Route::serve(weir_cameras::routes::routes(), &node.core, &node.video),
        Route::serve(weir_water::routes::routes(), &node.core, &node.water),
        Route::serve(vec![socket(GET, "/api/v1/doctor", doctor::findings)], &node.core, node),
    ];
    features.into_iter().flatten().collect()
}
