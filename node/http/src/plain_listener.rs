//! Plain HTTP for machines, with one answer for each connection.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// Who may ask the metrics address at the same time, and how long each may take.
const SCRAPES_MAX: usize = 64;
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(5);
/// After an `accept` that failed, for instance for want of file descriptors.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(200);
/// One answer a connection, so that whoever is slow or says nothing soon gives up its place.
pub async fn answer_scrapes(
    listener: TcpListener,
    app: Router,
    tasks: TaskTracker,
    stop: CancellationToken,
) {
    let places = Arc::new(Semaphore::new(SCRAPES_MAX));
    loop {
        let next = async { (places.clone().acquire_owned().await, listener.accept().await) };
        let Some((place, accepted)) = stop.run_until_cancelled(next).await else { return };
        let Ok((stream, _)) = accepted else {
            sleep(ACCEPT_RETRY_DELAY).await;
            continue;
        };
        let (io, app) = (TokioIo::new(stream), TowerToHyperService::new(app.clone()));
        let answer = http1::Builder::new().keep_alive(false).serve_connection(io, app);
        let stop = stop.clone();
        tasks.spawn(async move {
            let _late_or_broken = stop.run_until_cancelled(timeout(SCRAPE_TIMEOUT, answer)).await;
            drop(place);
        });
    }
}
