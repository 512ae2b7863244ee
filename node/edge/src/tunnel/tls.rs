//! TLS 1.3 and QUIC as both ends set them up. Each accepts pinned keys only, so neither names nor
//! dates nor authorities count, and no session is resumed.

use std::sync::Arc;
use std::time::Duration;

use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::{TransportConfig, VarInt};
use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::ring::default_provider;
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::sign::SingleCertAndKey;
use rustls::version::TLS13;
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, PeerIncompatible,
    SignatureScheme,
};

use super::key::{Fingerprint, TunnelKey};
use crate::error::EdgeError;
use crate::rules::wire::STREAMS_MAX;

const ALPN: &[u8] = b"weir-edge/1";
/// The libraries want a name; it is neither sent nor checked.
pub(super) const SERVER_NAME: &str = "edge.invalid";
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
/// An end that is silent this long is taken for dead.
const IDLE_TIMEOUT_MS: u32 = 5_000;
/// Unread bytes of one stream: 20 Mbit/s at a round trip of 50 ms. The connection has no window of
/// its own, which stalled streams could use up.
const STREAM_WINDOW_BYTES: u32 = 128 << 10;
/// WebRTC packets that wait for a slow path; the oldest are dropped.
const DATAGRAM_QUEUE_BYTES: usize = 512 << 10;

#[derive(Debug)]
struct PinnedKeys {
    accepted: Vec<Fingerprint>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl PinnedKeys {
    fn new(accepted: Vec<Fingerprint>) -> Arc<Self> {
        let algorithms = default_provider().signature_verification_algorithms;
        Arc::new(Self { accepted, algorithms })
    }

    /// The other end learns of a refusal by the alert `access_denied`.
    fn verify(&self, leaf: &CertificateDer<'_>) -> Result<(), Error> {
        match self.accepted.contains(&Fingerprint::of(leaf)?) {
            true => Ok(()),
            false => Err(CertificateError::ApplicationVerificationFailure.into()),
        }
    }
}

/// The methods that the verifiers of both ends have in common.
macro_rules! verify_signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            _: &[u8],
            _: &CertificateDer<'_>,
            _: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(PeerIncompatible::Tls12NotOffered.into())
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            leaf: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            verify_tls13_signature(message, leaf, signature, &self.algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.algorithms.supported_schemes()
        }
    };
}

impl ServerCertVerifier for PinnedKeys {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.verify(leaf).map(|()| ServerCertVerified::assertion())
    }

    verify_signatures!();
}

impl ClientCertVerifier for PinnedKeys {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.verify(leaf).map(|()| ClientCertVerified::assertion())
    }

    verify_signatures!();
}

/// `streams` is how many the other end may open.
fn transport(streams: usize) -> Arc<TransportConfig> {
    let mut config = TransportConfig::default();
    config
        .max_concurrent_bidi_streams(VarInt::from_u32(streams as u32))
        .max_concurrent_uni_streams(VarInt::from_u32(0))
        .stream_receive_window(STREAM_WINDOW_BYTES.into())
        .datagram_send_buffer_size(DATAGRAM_QUEUE_BYTES)
        .keep_alive_interval(Some(KEEP_ALIVE_INTERVAL))
        .max_idle_timeout(Some(VarInt::from_u32(IDLE_TIMEOUT_MS).into()));
    Arc::new(config)
}

pub(super) struct NodeTls {
    pub(super) tcp: Arc<rustls::ClientConfig>,
    pub(super) quic: quinn::ClientConfig,
}

impl NodeTls {
    pub(super) fn new(key: &TunnelKey, edge: Fingerprint) -> Result<Self, EdgeError> {
        let mut config = rustls::ClientConfig::builder_with_provider(default_provider().into())
            .with_protocol_versions(&[&TLS13])
            .map_err(EdgeError::tls)?
            .dangerous()
            .with_custom_certificate_verifier(PinnedKeys::new(vec![edge]))
            .with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key.certified.clone())));
        config.alpn_protocols = vec![ALPN.to_vec()];
        config.enable_sni = false;
        config.resumption = Resumption::disabled();
        let tcp = Arc::new(config);
        let crypto = QuicClientConfig::try_from(tcp.clone()).map_err(EdgeError::tls)?;
        let mut quic = quinn::ClientConfig::new(Arc::new(crypto));
        quic.transport_config(transport(STREAMS_MAX));
        Ok(Self { tcp, quic })
    }
}

pub(crate) struct EdgeTls {
    pub(crate) tcp: Arc<rustls::ServerConfig>,
    pub(crate) quic: quinn::ServerConfig,
}

impl EdgeTls {
    pub(crate) fn new(key: &TunnelKey, nodes: Vec<Fingerprint>) -> Result<Self, EdgeError> {
        let mut config = rustls::ServerConfig::builder_with_provider(default_provider().into())
            .with_protocol_versions(&[&TLS13])
            .map_err(EdgeError::tls)?
            .with_client_cert_verifier(PinnedKeys::new(nodes))
            .with_cert_resolver(Arc::new(SingleCertAndKey::from(key.certified.clone())));
        config.alpn_protocols = vec![ALPN.to_vec()];
        config.send_tls13_tickets = 0;
        let tcp = Arc::new(config);
        let crypto = QuicServerConfig::try_from(tcp.clone()).map_err(EdgeError::tls)?;
        let mut quic = quinn::ServerConfig::with_crypto(Arc::new(crypto));
        quic.transport_config(transport(1))
            .max_incoming(256)
            .incoming_buffer_size(16 << 10)
            .incoming_buffer_size_total(4 << 20);
        Ok(Self { tcp, quic })
    }
}

/// The key with which the other end has proved itself.
pub(crate) fn peer(connection: &quinn::Connection) -> Option<Fingerprint> {
    let chain = connection.peer_identity()?.downcast::<Vec<CertificateDer<'static>>>().ok()?;
    Fingerprint::of(chain.first()?).ok()
}
