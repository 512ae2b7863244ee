//! The one HTTP/1.1 client of stories, benchmarks and the demo. It never asks twice, and its
//! callers set the deadlines. Tests of the bytes on the wire write to a socket themselves.

use std::net::SocketAddr;
use std::path::Path;

use anyhow::{Context, Result};
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::http::request::Builder;
use hyper::{Method, Request, Response, header};
use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, UnixStream};
use tokio::task::JoinSet;
use tokio_rustls::TlsConnector;

/// The head of a request whose body, if it has one, is JSON.
pub fn request(method: Method, host: &str, path: &str) -> Builder {
    let request = Request::builder().method(method).uri(path).header(header::HOST, host);
    request.header(header::CONTENT_TYPE, "application/json")
}

/// The head of a request to a node's own socket, as a person or else as the administrator.
pub fn local_request(method: Method, path: &str, who: Option<&str>) -> Builder {
    let request = request(method, "weir", path);
    match who {
        Some(who) => request.header("weir-as", who),
        None => request,
    }
}

/// The cookie that an answer sets, as a browser sends it back.
pub fn cookie<B>(answer: &Response<B>) -> Option<String> {
    let set = answer.headers().get(header::SET_COOKIE)?.to_str().ok()?;
    set.split(';').next().map(str::to_owned)
}

/// One connection, kept alive until it is dropped. It is of no use after an error.
pub struct HttpClient {
    sender: SendRequest<Full<Bytes>>,
    _driver: JoinSet<()>,
}

impl HttpClient {
    pub async fn unix(socket: &Path) -> Result<Self> {
        Ok(Self::over(UnixStream::connect(socket).await.context("nobody listens")?).await?)
    }

    pub async fn tcp(to: SocketAddr) -> Result<Self> {
        let stream = TcpStream::connect(to).await?;
        stream.set_nodelay(true)?;
        Ok(Self::over(stream).await?)
    }

    pub async fn tls(to: SocketAddr, tls: &TlsConnector) -> Result<Self> {
        let stream = TcpStream::connect(to).await?;
        Ok(Self::over(tls.connect(ServerName::from(to.ip()), stream).await?).await?)
    }

    pub(crate) async fn over<S>(stream: S) -> hyper::Result<Self>
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let (sender, connection) = handshake(TokioIo::new(stream)).await?;
        let mut driver = JoinSet::new();
        driver.spawn(async move {
            // Its error also fails the request that waits for an answer.
            let _ = connection.await;
        });
        Ok(Self { sender, _driver: driver })
    }

    pub fn is_closed(&self) -> bool {
        self.sender.is_closed()
    }

    /// Waits until a request would leave at once, for a caller that notes when it left.
    pub async fn ready(&mut self) -> hyper::Result<()> {
        self.sender.ready().await
    }

    /// Returns when the answer begins. Its body can be read as long as the client lives.
    pub async fn stream(&mut self, request: Request<Bytes>) -> hyper::Result<Response<Incoming>> {
        self.ready().await?;
        self.sender.send_request(request.map(Full::new)).await
    }

    /// Returns the whole answer, whatever its status.
    pub async fn send(&mut self, request: Request<Bytes>) -> hyper::Result<Response<Bytes>> {
        let (head, body) = self.stream(request).await?.into_parts();
        Ok(Response::from_parts(head, body.collect().await?.to_bytes()))
    }
}
