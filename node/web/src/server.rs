//! HTTP/1.1 over TLS for browsers, on a LAN that anybody may be on. Bounded in
//! every direction: connections, the time a handshake, a request's head or a
//! stuck write may take. It refuses to wait for anybody, and whatever is wrong
//! with a request ends that connection only.

use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use axum::http::HeaderMap;
use hyper::service::{Service, service_fn};
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_listener::{ConnectionSlot, ConnectionSlots, TimeoutStream};

use crate::https_redirect;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// A write that makes no progress for so long has nobody at the other end.
const WRITE_TIMEOUT: Duration = Duration::from_secs(15);
/// How long a connection may take to end when the node stops.
const CONNECTION_DRAIN_TIMEOUT: Duration = Duration::from_secs(2);
/// Connections on which nobody with a session has asked for anything.
const ANONYMOUS_MAX: usize = 128;
/// Connections of people with a session; further ones count as anonymous.
const SIGNED_IN_MAX: usize = 192;

pub(crate) fn slots() -> Arc<ConnectionSlots> {
    ConnectionSlots::new(ANONYMOUS_MAX, SIGNED_IN_MAX)
}

/// Where a request comes from.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Source(pub(crate) IpAddr);

impl Source {
    pub(crate) fn network(self) -> IpAddr {
        weir_listener::network(self.0)
    }
}

#[derive(Clone)]
pub(crate) struct Server {
    /// Another one once the certificate was renewed.
    pub(crate) tls: watch::Receiver<TlsAcceptor>,
    pub(crate) app: Router,
    pub(crate) tasks: TaskTracker,
    pub(crate) stop: CancellationToken,
    pub(crate) slots: Arc<ConnectionSlots>,
    /// As the node's file has them.
    pub(crate) proxies: Arc<[IpAddr]>,
}

/// Whose request a proxy passes on. It adds the sender's address at the end; what stands before is
/// the sender's own word.
fn forwarded(proxies: &[IpAddr], from: Source, headers: &HeaderMap) -> Source {
    if !proxies.contains(&from.0) {
        return from;
    }
    let last = headers.get_all("x-forwarded-for").into_iter().next_back();
    let last = last.and_then(|all| all.to_str().ok()?.rsplit(',').next());
    last.and_then(address).map_or(from, |ip| Source(ip.to_canonical()))
}

/// Some proxies (IIS, Azure) add the sender's port.
fn address(said: &str) -> Option<IpAddr> {
    let said = said.trim();
    let with_port = || said.parse().ok().map(|address: SocketAddr| address.ip());
    said.trim_matches(['[', ']']).parse().ok().or_else(with_port)
}

impl Server {
    pub(crate) async fn run(self, listener: TcpListener) {
        loop {
            let (stream, from) = tokio::select! {
                biased;
                () = self.stop.cancelled() => return,
                accepted = weir_listener::accept(&listener) => accepted,
            };
            let source = Source(from.ip().to_canonical());
            let slot = Arc::new(self.slots.enter(source.network(), Instant::now()));
            let (server, displaced) = (self.clone(), slot.displaced.clone());
            self.tasks.spawn(async move {
                tokio::select! {
                    () = displaced.cancelled() => {}
                    () = server.connection(stream, source, slot) => {}
                }
            });
        }
    }

    async fn connection(self, stream: TcpStream, source: Source, slot: Arc<ConnectionSlot>) {
        let tls = self.tls.borrow().clone();
        let opened = async {
            if https_redirect::is_spoken(&stream).await {
                // Whoever has gone needs no answer.
                let _ = https_redirect::redirect(stream).await;
                return None;
            }
            tls.accept(TimeoutStream::new(stream, WRITE_TIMEOUT)).await.ok()
        };
        let stream = tokio::select! {
            () = self.stop.cancelled() => return,
            stream = timeout(HANDSHAKE_TIMEOUT, opened) => stream,
        };
        let Ok(Some(stream)) = stream else { return };
        let (app, proxies) = (TowerToHyperService::new(self.app.clone()), self.proxies.clone());
        let service = service_fn(move |mut request: hyper::Request<hyper::body::Incoming>| {
            slot.request_came(Instant::now());
            let source = forwarded(&proxies, source, request.headers());
            request.extensions_mut().insert(source);
            request.extensions_mut().insert(slot.clone());
            let answer = app.call(request);
            async move {
                match answer.await {
                    Ok(response) => Ok::<_, Infallible>(response),
                    Err(never) => match never {},
                }
            }
        });
        let connection = weir_listener::http1().serve_connection(TokioIo::new(stream), service);
        tokio::pin!(connection);
        tokio::select! {
            ended = connection.as_mut() => {
                if let Err(error) = ended {
                    tracing::debug!(%error, from = %source.0, "a browser's connection ended");
                }
                return;
            }
            () = self.stop.cancelled() => connection.as_mut().graceful_shutdown(),
        }
        let _ = timeout(CONNECTION_DRAIN_TIMEOUT, connection).await;
    }
}

#[cfg(test)]
mod tests {
    use axum::routing::get;
    use rustls::pki_types::pem::PemObject;
    use rustls::pki_types::{CertificateDer, ServerName};
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio_rustls::TlsConnector;
    use weir_core::config::Config;

    use super::*;

    async fn asked(mut stream: impl AsyncReadExt + AsyncWriteExt + Unpin, host: &str) -> String {
        let request = format!("GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await.unwrap();
        let mut said = String::new();
        stream.read_to_string(&mut said).await.unwrap();
        said
    }

    #[test]
    fn one_who_guesses_behind_a_proxy_makes_nobody_else_wait() {
        let [proxy, other] = [[10, 3, 0, 9], [10, 3, 0, 10]].map(IpAddr::from);
        let asks = |from: IpAddr, said: &[&'static str]| {
            let mut headers = HeaderMap::new();
            for one in said {
                headers.append("x-forwarded-for", one.parse().unwrap());
            }
            forwarded(&[proxy], Source(from), &headers).0.to_string()
        };
        assert_eq!(asks(proxy, &["10.3.0.77"]), "10.3.0.77");
        assert_eq!(asks(proxy, &["1.1.1.1", "2.2.2.2, ::ffff:10.3.0.78"]), "10.3.0.78");
        assert_eq!(asks(proxy, &["10.3.0.79:50123"]), "10.3.0.79");
        assert_eq!(asks(proxy, &["[fd00::7]:50123"]), "fd00::7");
        assert_eq!(asks(proxy, &["unknown"]), "10.3.0.9");
        assert_eq!(asks(proxy, &[]), "10.3.0.9");
        assert_eq!(asks(other, &["10.3.0.77"]), "10.3.0.10", "it is no proxy");
    }

    /// The browser trusts the node's authority, as people are told to.
    #[tokio::test]
    async fn an_address_typed_without_https_leads_to_the_page() {
        let data = std::env::temp_dir().join(format!("weir-typed-{}", std::process::id()));
        let file = format!("name = 'r5'\nsite = 'R5'\ndata = {data:?}\nlisten = '127.0.0.1:1'");
        let config: Config = toml::from_str(&file).unwrap();
        let (_renewed, tls) =
            watch::channel(weir_admin::certificate::server(&config).unwrap().into());
        let app = Router::new().route("/", get(|| async { "the page" }));
        let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
        let (slots, proxies) = (slots(), Arc::default());
        let server = Server { tls, app, tasks: tasks.clone(), stop: stop.clone(), slots, proxies };
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let served = tasks.spawn(server.run(listener));

        let host = address.to_string();
        let said = asked(TcpStream::connect(address).await.unwrap(), &host).await;
        assert!(said.contains(&format!("\r\nLocation: https://{host}/\r\n")), "{said}");

        let mut roots = rustls::RootCertStore::empty();
        let authority = CertificateDer::from_pem_file(data.join("https/authority.pem"));
        roots.add(authority.unwrap()).unwrap();
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let client = rustls::ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let tcp = TcpStream::connect(address).await.unwrap();
        let tls = TlsConnector::from(Arc::new(client));
        let stream = tls.connect(ServerName::from(address.ip()), tcp).await.unwrap();
        let said = asked(stream, &host).await;
        assert!(said.ends_with("the page"), "{said}");

        stop.cancel();
        served.await.unwrap();
        std::fs::remove_dir_all(data).unwrap();
    }
}
