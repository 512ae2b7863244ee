//! A guest's connection to the HTTPS port, and the answers that the edge gives itself.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http_body_util::{Either, Full};
use hyper::body::{Bytes, Incoming};
use hyper::header::{self, HeaderValue};
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use weir_listener::{ConnectionSlot, TimeoutStream, http1};
use weir_model::bilingual::BilingualText;
use weir_model::{Text, text};

use super::body::BodyError;
use super::counters::Event;
use super::forward::{AnswerBody, NotPassed, forward};
use super::state::EdgeState;
use super::webrtc;
use crate::rules::rate::Exceeded;
use crate::rules::routing::Protocol;

/// For the first byte, and again for TLS. A mobile with a weak signal needs several tries.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) async fn serve(
    edge: Arc<EdgeState>,
    stream: TcpStream,
    guest: SocketAddr,
    slot: Arc<ConnectionSlot>,
) {
    let mut first = [0];
    let Ok(Ok(1)) = timeout(HANDSHAKE_TIMEOUT, stream.peek(&mut first)).await else { return };
    match Protocol::of(first[0]) {
        Some(Protocol::Tls) => {}
        Some(Protocol::IceTcp) if edge.udp.is_some() => {
            return webrtc::serve_tcp(&edge, stream, &slot).await;
        }
        _ => return,
    }
    let tls = TlsAcceptor::from(edge.certificate.borrow().tls.clone());
    let accepted = tls.accept(TimeoutStream::new(stream, WRITE_TIMEOUT));
    let Ok(Ok(stream)) = timeout(HANDSHAKE_TIMEOUT, accepted).await else { return };
    let service = service_fn(move |request| {
        slot.request_came(Instant::now());
        answer(edge.clone(), guest, request)
    });
    let connection = http1().serve_connection(TokioIo::new(stream), service);
    // Whatever is wrong with a connection ends only that one.
    let _ = connection.await;
}

async fn answer(
    edge: Arc<EdgeState>,
    guest: SocketAddr,
    request: Request<Incoming>,
) -> Result<Response<Either<AnswerBody, Full<Bytes>>>, Infallible> {
    let (event, mut response) = match forward(&edge, guest, request).await {
        Ok(response) => (Event::Passed, response.map(Either::Left)),
        Err(why) => {
            let (event, status, text) = describe(why);
            (event, own_answer(status, text).map(Either::Right))
        }
    };
    edge.counters.add(event);
    let headers = response.headers_mut();
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    Ok(response)
}

fn describe(why: NotPassed) -> (Event, StatusCode, Option<Text>) {
    let busy = || text!("访问过多，请稍后再试。", "Too many requests. Try again shortly.");
    let (event, status, text) = match why {
        NotPassed::NotFound => return (Event::NotFound, StatusCode::NOT_FOUND, None),
        NotPassed::Limited(Exceeded::Address) => {
            (Event::AddressLimited, StatusCode::TOO_MANY_REQUESTS, busy())
        }
        NotPassed::Limited(Exceeded::Total) => {
            (Event::TotalLimited, StatusCode::TOO_MANY_REQUESTS, busy())
        }
        NotPassed::Body(BodyError::TooLarge) => (
            Event::BadBody,
            StatusCode::PAYLOAD_TOO_LARGE,
            text!("内容太大，请分开发送。", "That is too large. Send it in smaller pieces."),
        ),
        NotPassed::Body(BodyError::TooSlow | BodyError::Broken) => (
            Event::BadBody,
            StatusCode::REQUEST_TIMEOUT,
            text!("内容没有传完，请重新发送。", "Not all of it arrived. Send it again."),
        ),
        NotPassed::Unavailable => (
            Event::Unavailable,
            StatusCode::SERVICE_UNAVAILABLE,
            text!(
                "暂时连不上，请稍后再试；紧急情况请打电话。",
                "There is no connection just now. Try again shortly, or telephone if it is urgent."
            ),
        ),
    };
    (event, status, Some(text))
}

/// It holds nothing from the request, and does not name the product.
fn own_answer(status: StatusCode, text: Option<Text>) -> Response<Full<Bytes>> {
    let (kind, body) = match text.map(BilingualText::from) {
        None => ("text/plain; charset=utf-8", "404\n".to_owned()),
        Some(BilingualText { zh, en }) => (
            "text/html; charset=utf-8",
            format!(
                "<!doctype html><meta name=viewport content=\"width=device-width\">\
                 <title>{code}</title><p lang=zh>{zh}<p lang=en>{en}\n",
                code = status.as_u16()
            ),
        ),
    };
    let mut response = Response::new(Full::from(body));
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static(kind));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    if matches!(status, StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE) {
        headers.insert(header::RETRY_AFTER, HeaderValue::from_static("5"));
    }
    response
}
