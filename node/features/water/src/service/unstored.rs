//! Has the readings that the disk did not take saved, and stored once it takes them.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use weir_model::id::StationId;

use super::Water;

const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The last try follows `stop`, since whoever has made room restarts the node at once.
pub(crate) async fn run(water: Arc<Water>, stop: CancellationToken) {
    let mut is_last = false;
    loop {
        let book = water.book();
        let seals = |id: &StationId| book.get(id).is_some_and(|station| water.receives(station));
        // A disk that fails says so elsewhere.
        let _failed = water.store.store_held(seals).await;
        if is_last {
            return;
        }
        is_last = timeout(RETRY_INTERVAL, stop.cancelled()).await.is_ok();
    }
}
