//! Handlers for the nodes that fetch readings from this one.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::served;

use crate::service::fetching::{self, SeriesEndpoint};
use crate::service::history::{self, HistoryEndpoint};
use crate::state::WaterApi;

pub(crate) fn endpoints(api: &Arc<WaterApi>, registry: &mut Registry) {
    registry.request(served!(SeriesEndpoint), api, |api, from, request| async move {
        fetching::answer(&api.water, &api.budget, from, request).await
    });
    registry.request(served!(HistoryEndpoint), api, |api, from, request| async move {
        history::answer(&api.water, &api.budget, from, request).await
    });
}
