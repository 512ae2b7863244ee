//! The ports at which apps and vehicles' terminals report. Both are closed unless `[tracking]`
//! names them.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::{StatusCode, Uri};
use axum::routing::get;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use weir_core::tasks::Tasks;
use weir_http::plain_listener::answer_scrapes;

use super::osmand;
use super::record::key_hash;
use super::service::{ReportOutcome, TRACKERS_MAX, Tracks};
use super::terminal::TerminalSession;

pub(super) const BODY_BYTES_MAX: usize = 16 << 10;
/// A terminal's old connection may still be open when it makes the next.
const CONNECTIONS_MAX: usize = 2 * TRACKERS_MAX;
const READ_BYTES: usize = 2_048;
const AUTHENTICATION_TIMEOUT: Duration = Duration::from_secs(30);
const IDLE_TIMEOUT: Duration = Duration::from_secs(15 * 60);
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);
/// It bounds the work that one connection can cause.
const READ_DELAY: Duration = Duration::from_millis(50);
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(200);

pub(super) async fn serve_apps(tracks: Arc<Tracks>, address: SocketAddr, tasks: Tasks) {
    let listener = tracks.closed.bind("[tracking] osmand", address).await;
    let app = Router::new().fallback(get(take_from_app).post(take_from_app));
    let app = app.layer(DefaultBodyLimit::max(BODY_BYTES_MAX)).with_state(tracks);
    answer_scrapes(listener, app, tasks.tracker, tasks.stop).await;
}

/// Apps send a report again until it is answered with success, and hold later ones back. So a
/// report with a valid key succeeds even if it is dropped, unless its SOS was not recorded.
pub(super) async fn take_from_app(
    State(tracks): State<Arc<Tracks>>,
    uri: Uri,
    body: Bytes,
) -> StatusCode {
    let Some((key, report)) = osmand::read(uri.query().unwrap_or_default(), &body) else {
        tracks.count(ReportOutcome::Malformed);
        return StatusCode::BAD_REQUEST;
    };
    let key = Some(key_hash(key.as_bytes()));
    match tracks.find(|_, one| one.key.value == key && one.terminal.is_empty()).await {
        Ok(Some((id, tracker))) => {
            tracks.take(id, &tracker, report).await;
            match report.is_sos && tracks.raise_sos(id, &tracker, report).await.is_err() {
                true => StatusCode::SERVICE_UNAVAILABLE,
                false => StatusCode::OK,
            }
        }
        Ok(None) => {
            tracks.count(ReportOutcome::Refused);
            StatusCode::FORBIDDEN
        }
        Err(_) => StatusCode::SERVICE_UNAVAILABLE,
    }
}

pub(super) async fn serve_terminals(tracks: Arc<Tracks>, address: SocketAddr) {
    let listener = tracks.closed.bind("[tracking] jt808", address).await;
    let mut connections = JoinSet::new();
    loop {
        let accepted = listener.accept().await;
        while connections.try_join_next().is_some() {}
        match accepted {
            Ok((stream, _)) if connections.len() < CONNECTIONS_MAX => {
                connections.spawn(converse(tracks.clone(), stream));
            }
            _ => sleep(ACCEPT_RETRY_DELAY).await,
        }
    }
}

async fn converse(tracks: Arc<Tracks>, mut stream: TcpStream) {
    let (mut session, mut bytes) = (TerminalSession::default(), [0; READ_BYTES]);
    let mut until = Instant::now() + AUTHENTICATION_TIMEOUT;
    // A timeout does not end a read that is always ready.
    while Instant::now() < until
        && let Ok(Ok(length @ 1..)) = timeout_at(until, stream.read(&mut bytes)).await
        && let Ok(answers) = session.feed(&tracks, &bytes[..length]).await
        && let Ok(Ok(())) = timeout(WRITE_TIMEOUT, stream.write_all(&answers)).await
    {
        if !session.is_authenticated() {
            until = until.min(Instant::now() + AUTHENTICATION_TIMEOUT);
        } else if !answers.is_empty() {
            until = Instant::now() + IDLE_TIMEOUT;
        }
        sleep(READ_DELAY).await;
    }
}
