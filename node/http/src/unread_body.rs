//! The layer that reads what an early answer has left of a request's body. Without it the server
//! closes the connection unannounced, and a client that is still sending loses the answer or its
//! next request (RFC 9112 §9.6).

use std::mem::take;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody};
use axum::extract::Request;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::Response;
use http_body_util::BodyExt;
use hyper::body::{Frame, SizeHint};
use tokio::sync::oneshot;
use tokio::time::timeout;

/// How long an answer waits for the rest of a body.
const DISCARD_TIMEOUT: Duration = Duration::from_secs(3);

/// After this layer either the whole request has been read, or the answer says `Connection: close`.
pub async fn discard(request: Request, next: Next) -> Response {
    // A client that asks before it sends need not send.
    let asks_first = request.headers().contains_key(header::EXPECT);
    let (lender, mut returned) = oneshot::channel();
    let request = request.map(|body| Body::new(LentBody { body, lender: Some(lender) }));
    let mut response = next.run(request).await;
    let Ok(rest) = returned.try_recv() else { return response };
    let is_awaited = !asks_first && response.status() != StatusCode::REQUEST_TIMEOUT;
    if !is_awaited || timeout(DISCARD_TIMEOUT, reaches_end(rest)).await != Ok(true) {
        response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    response
}

async fn reaches_end(mut body: Body) -> bool {
    while let Some(frame) = body.frame().await {
        if frame.is_err() {
            return false;
        }
    }
    true
}

/// A body that returns to its lender when it is dropped before its end.
struct LentBody {
    body: Body,
    lender: Option<oneshot::Sender<Body>>,
}

impl HttpBody for LentBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let frame = Pin::new(&mut self.body).poll_frame(context);
        if matches!(frame, Poll::Ready(None | Some(Err(_)))) {
            self.lender = None;
        }
        frame
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl Drop for LentBody {
    fn drop(&mut self) {
        if let Some(lender) = self.lender.take().filter(|_| !self.body.is_end_stream()) {
            // Nobody waits for it once the answer has left.
            let _ = lender.send(take(&mut self.body));
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::Router;
    use axum::middleware::from_fn;
    use axum::routing::post;
    use hyper::server::conn::http1;
    use hyper_util::rt::TokioIo;
    use hyper_util::service::TowerToHyperService;
    use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

    use super::*;

    /// Sends all before it reads anything, as simple clients do, through a narrow pipe.
    async fn answers(requests: &str) -> String {
        let app = Router::new()
            .route("/refuses", post(async || StatusCode::UNAUTHORIZED))
            .route("/reads", post(async |_: Bytes| StatusCode::ACCEPTED))
            .layer(from_fn(discard));
        let (mut client, server) = duplex(4096);
        let app = TowerToHyperService::new(app);
        let mut tasks = tokio::task::JoinSet::new();
        tasks.spawn(http1::Builder::new().serve_connection(TokioIo::new(server), app));
        client.write_all(requests.as_bytes()).await.unwrap();
        let mut answers = String::new();
        client.read_to_string(&mut answers).await.unwrap();
        answers
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_outlives_an_early_answer() {
        let body = "x".repeat(0x10000);
        let sized = format!("content-length: 65536\r\n\r\n{body}");
        let chunked = format!("transfer-encoding: chunked\r\n\r\n10000\r\n{body}\r\n0\r\n\r\n");
        let next = "POST /reads HTTP/1.1\r\nconnection: close\r\n\r\n";
        for (line, status) in
            [("POST /refuses", 401), ("POST /", 404), ("PUT /reads", 405), ("POST /reads", 202)]
        {
            for rest in [&sized, &chunked] {
                let answers = answers(&format!("{line} HTTP/1.1\r\n{rest}{next}")).await;
                assert!(answers.starts_with(&format!("HTTP/1.1 {status}")), "{answers}");
                assert!(answers.contains("\r\nHTTP/1.1 202"), "{answers}");
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_whose_body_does_not_come_is_told_that_the_connection_ends() {
        for asks in ["", "expect: 100-continue\r\n"] {
            let head = format!("POST /refuses HTTP/1.1\r\n{asks}content-length: 9\r\n\r\n");
            let answers = answers(&head).await;
            assert!(answers.starts_with("HTTP/1.1 401"), "{answers}");
            assert!(answers.contains("connection: close"), "{answers}");
        }
    }
}
