//! An edge and its nodes in one process, over real sockets. Guests and the node's HTTP are written
//! by hand, so that they share no code with the edge.

mod http;
mod tunnels;
mod webrtc;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_util::sync::CancellationToken;

use crate::*;

/// Between two looks at a condition that nothing announces.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
const CARRIERS: [Carrier; 2] = [Carrier::Quic, Carrier::Tcp];

/// Writes `cert.pem` and `key.pem` for edge.test, valid until that year begins.
pub(crate) fn write_certificate(folder: &Path, year: i32) {
    let key = rcgen::KeyPair::generate().unwrap();
    let mut params = rcgen::CertificateParams::new(["edge.test".to_owned()]).unwrap();
    params.not_after = rcgen::date_time_ymd(year, 1, 1);
    std::fs::write(folder.join("cert.pem"), params.self_signed(&key).unwrap().pem()).unwrap();
    std::fs::write(folder.join("key.pem"), key.serialize_pem()).unwrap();
}

async fn soon<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(20), future).await.expect("it took too long")
}

/// Reads up to and including `end`, or all there is.
async fn read_until(stream: &mut (impl AsyncRead + Unpin), end: &str) -> String {
    let mut read = Vec::new();
    while !read.ends_with(end.as_bytes())
        && let Ok(byte) = soon(stream.read_u8()).await
    {
        read.push(byte);
    }
    String::from_utf8(read).unwrap()
}

/// It lists two nodes of HQ and one of R3, and has an RTMP port that leads to HQ.
struct TestEdge {
    folder: TempDir,
    fingerprint: Fingerprint,
    keys: [Arc<TunnelKey>; 3],
    at: EdgeAddresses,
    stop: CancellationToken,
    task: JoinSet<()>,
}

impl TestEdge {
    async fn start(limits: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        write_certificate(folder.path(), 2200);
        let key = TunnelKey::load_or_create(&folder.path().join("tunnel.key")).unwrap();
        let keys = [(); 3].map(|()| Arc::new(TunnelKey::generate().unwrap()));
        let edge = Self::bind(folder.path(), &keys, ([127, 0, 0, 1], 0).into(), limits).await;
        let (at, stop, mut task) = (edge.addresses(), CancellationToken::new(), JoinSet::new());
        task.spawn(edge.run(stop.clone()));
        Self { folder, fingerprint: key.fingerprint(), keys, at, stop, task }
    }

    async fn bind(
        folder: &Path,
        keys: &[Arc<TunnelKey>],
        tunnel: SocketAddr,
        limits: &str,
    ) -> Edge {
        let mut file = format!(
            "url = 'https://edge.test:8443'\ntunnel = '{tunnel}'\nhttps = '127.0.0.1:0'\n\
             monitor = '127.0.0.1:0'\ntls = {{ cert = 'cert.pem', key = 'key.pem' }}\n\
             webrtc = {{ listen = '127.0.0.1:0', addresses = ['127.0.0.1'] }}\n\
             port = [{{ kind = 'rtmp', listen = '127.0.0.1:0', site = 'HQ' }}]\n\
             limits = {{ {limits} }}\n"
        );
        for (site, key) in ["HQ", "HQ", "R3"].iter().zip(keys) {
            file += &format!("[[node]]\nsite = '{site}'\nfingerprint = '{}'\n", key.fingerprint());
        }
        let config = EdgeConfig::parse(&file, folder).unwrap();
        // The UDP port may be in use, by another test or by the edge that has just stopped.
        let mut tries = tokio::time::interval(POLL_INTERVAL);
        soon(async {
            loop {
                match Edge::bind(config.clone()).await {
                    Ok(edge) => return edge,
                    Err(error) => assert!(error.0.contains("cannot listen"), "{error}"),
                }
                tries.tick().await;
            }
        })
        .await
    }

    fn dialer(&self, carrier: Carrier) -> Dialer {
        Dialer {
            address: self.at.tunnel.to_string(),
            fingerprint: self.fingerprint,
            key: self.keys[0].clone(),
            site: "HQ".into(),
            kinds: vec![StreamKind::Http, StreamKind::Rtmp],
            carrier: Some(carrier),
        }
    }

    async fn guest(&self, sends: &str) -> TlsStream<TcpStream> {
        let mut roots = rustls::RootCertStore::empty();
        let certificate = CertificateDer::from_pem_file(self.folder.path().join("cert.pem"));
        roots.add(certificate.unwrap()).unwrap();
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let client = rustls::ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let tcp = TcpStream::connect(self.at.https).await.unwrap();
        let tls = TlsConnector::from(Arc::new(client));
        let mut stream = soon(tls.connect("edge.test".try_into().unwrap(), tcp)).await.unwrap();
        stream.write_all(sends.as_bytes()).await.unwrap();
        stream
    }

    async fn get(&self, path: &str) -> String {
        let request = format!("GET {path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        read_until(&mut self.guest(&request).await, "\0").await
    }

    /// Waits until `/metrics` has this line.
    async fn shows(&self, line: &str) {
        let (mut text, mut looks) = (String::new(), tokio::time::interval(POLL_INTERVAL));
        for _ in 0..1_000 {
            let mut stream = TcpStream::connect(self.at.monitor.unwrap()).await.unwrap();
            stream.write_all(b"GET /metrics HTTP/1.1\r\n\r\n").await.unwrap();
            text.clear();
            stream.read_to_string(&mut text).await.unwrap();
            if text.lines().any(|one| one == line) {
                return;
            }
            looks.tick().await;
        }
        panic!("no {line} in {text}");
    }
}

/// Dials until it is dropped.
struct TestNode {
    state: watch::Receiver<TunnelState>,
    _task: JoinSet<()>,
}

impl TestNode {
    fn start(dialer: Dialer) -> Self {
        let ((sender, state), mut task) = (watch::channel(TunnelState::Dialling), JoinSet::new());
        task.spawn(async move { dialer.run(&sender, |_| async {}).await });
        Self { state, _task: task }
    }

    async fn tunnel(&mut self) -> Tunnel {
        let state = self.state.wait_for(|state| matches!(state, TunnelState::Connected(_)));
        let TunnelState::Connected(tunnel) = soon(state).await.unwrap().clone() else { panic!() };
        tunnel
    }

    async fn failure(&mut self) -> DialError {
        let state = self.state.wait_for(|state| matches!(state, TunnelState::Failed(_)));
        let TunnelState::Failed(error) = soon(state).await.unwrap().clone() else { panic!() };
        error
    }
}

async fn connected(carrier: Carrier, limits: &str) -> (TestEdge, TestNode, Tunnel) {
    let edge = TestEdge::start(limits).await;
    let mut node = TestNode::start(edge.dialer(carrier));
    let tunnel = node.tunnel().await;
    (edge, node, tunnel)
}
