//! One request of a guest, on a stream of its own to the site's node.

use std::error::Error;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper::body::{Body, Incoming};
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use quinn::{SendStream, WriteError};
use tokio::io::AsyncWrite;
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};
use weir_listener::TimeoutStream;

use super::body::{BodyError, BodyLimits, BoundedBody};
use super::state::{EdgeState, NodeStream};
use crate::lock;
use crate::rules::rate::Exceeded;
use crate::rules::routing;
use crate::rules::wire::StreamKind;

const UPLOAD_PAUSE_TIMEOUT: Duration = Duration::from_secs(30);
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// From the end of the request to the head of the answer, and for a node that takes no bytes.
const NODE_TIMEOUT: Duration = Duration::from_secs(30);
/// An answer may last for ever, but not in silence.
const ANSWER_PAUSE_TIMEOUT: Duration = Duration::from_secs(120);
const ANSWER_BUFFER_BYTES: usize = 64 << 10;

/// Why the edge answers a request itself.
#[derive(Debug, Clone, Copy)]
pub(super) enum NotPassed {
    NotFound,
    Limited(Exceeded),
    Body(BodyError),
    Unavailable,
}

/// It owns the task that drives its stream.
pub(super) type AnswerBody = BoundedBody<JoinSet<()>>;

pub(super) async fn forward(
    edge: &EdgeState,
    guest: SocketAddr,
    request: Request<Incoming>,
) -> Result<Response<AnswerBody>, NotPassed> {
    let is_listed = |site: &_| edge.config.nodes.iter().any(|node| node.site == *site);
    let site = routing::site_of(request.uri().path()).filter(is_listed);
    let site = site.ok_or(NotPassed::NotFound)?;
    let admitted = lock(&edge.request_rate).admit(Instant::now().into_std(), guest.ip());
    admitted.map_err(NotPassed::Limited)?;
    let bytes = u64::from(edge.config.limits.body_mb.get()) << 20;
    if request.body().size_hint().lower() > bytes {
        return Err(NotPassed::Body(BodyError::TooLarge));
    }
    let node = edge.node_of(&site).ok_or(NotPassed::Unavailable)?;
    let stream = node.open(StreamKind::Http, guest).await.map_err(|_| NotPassed::Unavailable)?;

    // The request is built anew, so that the node reads only framing that hyper has written.
    let ((head, body), (uploading, uploaded)) = (request.into_parts(), oneshot::channel::<()>());
    let deadline = Some(Instant::now() + UPLOAD_TIMEOUT);
    let limits = BodyLimits { bytes, pause: UPLOAD_PAUSE_TIMEOUT, deadline };
    let mut request = Request::new(BoundedBody::new(body, limits, uploading));
    *request.method_mut() = head.method;
    *request.uri_mut() = head.uri.path_and_query().ok_or(NotPassed::NotFound)?.clone().into();
    *request.headers_mut() = routing::request_headers(&head.headers);
    tokio::select! {
        answer = exchange(stream, request) => answer.map_err(|error| {
            let cause = error.source().and_then(|cause| cause.downcast_ref());
            cause.copied().map_or(NotPassed::Unavailable, NotPassed::Body)
        }),
        () = async { let _ = uploaded.await; sleep(NODE_TIMEOUT).await } => {
            Err(NotPassed::Unavailable)
        }
    }
}

async fn exchange(
    NodeStream { writer, reader, slot }: NodeStream,
    request: Request<BoundedBody<oneshot::Sender<()>>>,
) -> hyper::Result<Response<AnswerBody>> {
    let writer = TimeoutStream::new(RequestWriter(writer), NODE_TIMEOUT);
    let (mut sender, connection) = hyper::client::conn::http1::Builder::new()
        .max_buf_size(ANSWER_BUFFER_BYTES)
        .handshake(TokioIo::new(tokio::io::join(reader, writer)))
        .await?;
    let answer = sender.send_request(request);
    let mut driving = JoinSet::new();
    driving.spawn(async move {
        slot.until_displaced(connection).await;
    });
    let mut answer = answer.await?;
    routing::clean_answer(answer.headers_mut());
    let limits = BodyLimits { bytes: u64::MAX, pause: ANSWER_PAUSE_TIMEOUT, deadline: None };
    Ok(answer.map(|body| BoundedBody::new(body, limits, driving)))
}

/// A node may refuse an upload without reading it. The rest is then discarded, since a failed
/// write would make hyper give up before it has read the refusal.
struct RequestWriter(SendStream);

impl AsyncWrite for RequestWriter {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        SendStream::poll_write(Pin::new(&mut self.0), context, bytes).map(|written| match written {
            Err(WriteError::Stopped(_)) => Ok(bytes.len()),
            other => Ok(other?),
        })
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(context)
    }
}
