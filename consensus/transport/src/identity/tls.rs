//! TLS 1.3 between nodes: mutual, with the cluster's CA alone, ring, no 0-RTT
//! (it can be replayed). A server also answers newcomers without a certificate,
//! under another protocol name; what they may do there is not decided here.

use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

use quinn::Connection;
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{ResolvesClientCert, Resumption, WebPkiServerVerifier};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::{ClientHello, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::{CertifiedKey, SigningKey};
use rustls::version::TLS13;
use rustls::{CertificateError, DigitallySignedStruct, RootCertStore, SignatureScheme};
use weir_model::id::{ClusterId, Hash, WallMs};

use super::clock::Clock;
use super::key::fingerprint;
use super::names::{any_node, carries};
use super::{clock, early};
use crate::error::BindError;
use crate::identity::Identity;
use crate::refusal::Refusal;

/// Between nodes, both with certificates.
const ALPN_NODE: &[u8] = b"weir/1";
/// From a newcomer without one.
pub(crate) const ALPN_JOIN: &[u8] = b"weir-join/1";

fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

fn roots_of(ca: CertificateDer<'static>) -> Result<Arc<RootCertStore>, rustls::Error> {
    let mut roots = RootCertStore::empty();
    roots.add(ca)?;
    Ok(Arc::new(roots))
}

fn server_verifier(
    ca: CertificateDer<'static>,
) -> Result<Arc<WebPkiServerVerifier>, rustls::Error> {
    WebPkiServerVerifier::builder_with_provider(roots_of(ca)?, provider())
        .build()
        .map_err(|error| rustls::Error::General(error.to_string()))
}

/// The node's newest certificate; a newcomer also gets the CA's, whose fingerprint its
/// token pins. Peers have it already, and satellites pay by the byte.
#[derive(Debug)]
struct Chains {
    identity: Arc<Identity>,
    key: Arc<dyn SigningKey>,
}

impl Chains {
    fn of(identity: &Arc<Identity>) -> Result<Arc<Self>, rustls::Error> {
        let key = provider().key_provider.load_private_key(identity.key().for_tls())?;
        Ok(Arc::new(Self { identity: identity.clone(), key }))
    }

    fn chain(&self, certificates: Vec<CertificateDer<'static>>) -> Option<Arc<CertifiedKey>> {
        Some(Arc::new(CertifiedKey::new(certificates, self.key.clone())))
    }
}

impl ResolvesClientCert for Chains {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.chain(vec![self.identity.leaf()])
    }

    fn has_certs(&self) -> bool {
        true
    }
}

impl ResolvesServerCert for Chains {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let newcomer = hello.alpn()?.any(|protocol| protocol == ALPN_JOIN);
        let mut certificates = vec![self.identity.leaf()];
        certificates.extend(newcomer.then(|| self.identity.ca()));
        self.chain(certificates)
    }
}

/// What the node answers with.
pub(crate) fn server(identity: &Arc<Identity>) -> Result<Arc<QuicServerConfig>, BindError> {
    let roots = roots_of(identity.ca())?;
    let verifier = WebPkiClientVerifier::builder_with_provider(roots, provider())
        .allow_unauthenticated()
        .build()
        .map_err(|error| BindError::Provider(error.to_string()))?;
    let mut config = rustls::ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])?
        .with_client_cert_verifier(Arc::new(early::Clients(verifier)))
        .with_cert_resolver(Chains::of(identity)?);
    config.time_provider = Arc::new(Clock);
    config.alpn_protocols = vec![ALPN_NODE.to_vec(), ALPN_JOIN.to_vec()];
    config.send_tls13_tickets = 1;
    let config = QuicServerConfig::try_from(config)
        .map_err(|error| BindError::Provider(error.to_string()))?;
    Ok(Arc::new(config))
}

/// What the node dials one peer with. Each peer has its own, so that the
/// verifier's last verdict is about that peer.
#[derive(Clone)]
pub(crate) struct DialTls {
    pub(crate) config: Arc<QuicClientConfig>,
    pub(crate) verifier: Arc<PeerVerifier>,
}

impl fmt::Debug for PeerVerifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PeerVerifier({})", self.cluster)
    }
}

pub(crate) fn client(identity: &Arc<Identity>) -> Result<DialTls, rustls::Error> {
    let verifier = Arc::new(PeerVerifier {
        inner: server_verifier(identity.ca())?,
        cluster: identity.cluster(),
        verdict: Mutex::new(None),
    });
    let mut config = rustls::ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(verifier.clone())
        .with_client_cert_resolver(Chains::of(identity)?);
    config.alpn_protocols = vec![ALPN_NODE.to_vec()];
    // One server for each; the default would keep room for hundreds.
    config.resumption = Resumption::in_memory_sessions(1);
    Ok(DialTls { config: quic(config)?, verifier })
}

/// As [`client`], but without a certificate of its own.
#[cfg(test)]
pub(crate) fn anonymous(identity: &Identity) -> Result<Arc<QuicClientConfig>, rustls::Error> {
    let mut config = rustls::ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])?
        .with_root_certificates(roots_of(identity.ca())?)
        .with_no_client_auth();
    config.alpn_protocols = vec![ALPN_NODE.to_vec()];
    quic(config)
}

/// Whether a peer would accept the certificate then.
pub(crate) fn is_valid_at(identity: &Identity, at: WallMs) -> bool {
    let (Ok(verifier), Ok(name)) =
        (server_verifier(identity.ca()), ServerName::try_from(any_node(identity.cluster())))
    else {
        return false;
    };
    verifier.verify_server_cert(&identity.leaf(), &[], &name, &[], clock::unix(at)).is_ok()
}

fn quic(mut config: rustls::ClientConfig) -> Result<Arc<QuicClientConfig>, rustls::Error> {
    config.time_provider = Arc::new(Clock);
    QuicClientConfig::try_from(config)
        .map(Arc::new)
        .map_err(|error| rustls::Error::General(error.to_string()))
}

/// Checks as rustls does, and remembers why it said no in words that both nodes
/// know.
pub(crate) struct PeerVerifier {
    inner: Arc<WebPkiServerVerifier>,
    cluster: ClusterId,
    verdict: Mutex<Option<Refusal>>,
}

impl PeerVerifier {
    /// Why the last handshake failed, if it failed at the certificate.
    pub(crate) fn take_verdict(&self) -> Option<Refusal> {
        self.verdict.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    fn classify(&self, leaf: &CertificateDer<'_>, error: &rustls::Error) -> Refusal {
        let rustls::Error::InvalidCertificate(error) = error else {
            return Refusal::BadCertificate;
        };
        match error {
            CertificateError::UnknownIssuer | CertificateError::BadSignature => Refusal::WrongCa,
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
                if carries(leaf, &any_node(self.cluster)) {
                    Refusal::WrongNode
                } else {
                    Refusal::OtherCluster
                }
            }
            CertificateError::Expired
            | CertificateError::ExpiredContext { .. }
            | CertificateError::NotValidYet
            | CertificateError::NotValidYetContext { .. } => Refusal::OutOfDate,
            _ => Refusal::BadCertificate,
        }
    }
}

impl ServerCertVerifier for PeerVerifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        others: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let judge = |at| self.inner.verify_server_cert(leaf, others, name, ocsp, at);
        let result = early::judged(now, judge);
        let verdict = result.as_ref().err().map(|error| self.classify(leaf, error));
        *self.verdict.lock().unwrap_or_else(PoisonError::into_inner) = verdict;
        result
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.inner.verify_tls12_signature(message, leaf, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.inner.verify_tls13_signature(message, leaf, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.inner.supported_verify_schemes()
    }
}

/// A newcomer knows one thing: the fingerprint of the CA.
#[derive(Debug)]
struct PinnedCa {
    fingerprint: Hash,
    refusal: Arc<Mutex<Option<Refusal>>>,
}

/// What a newcomer dials with, and what it had against the certificate that it was shown.
pub(crate) struct JoinTls {
    pub(crate) config: Arc<QuicClientConfig>,
    refusal: Arc<Mutex<Option<Refusal>>>,
}

impl JoinTls {
    pub(crate) fn refusal(&self) -> Option<Refusal> {
        *self.refusal.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(crate) fn joiner(ca_fingerprint: Hash) -> Result<JoinTls, rustls::Error> {
    let refusal = Arc::new(Mutex::new(None));
    let pin = PinnedCa { fingerprint: ca_fingerprint, refusal: refusal.clone() };
    let mut config = rustls::ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(pin))
        .with_no_client_auth();
    config.alpn_protocols = vec![ALPN_JOIN.to_vec()];
    Ok(JoinTls { config: quic(config)?, refusal })
}

impl ServerCertVerifier for PinnedCa {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        others: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let pinned = others.iter().find(|other| fingerprint(other) == self.fingerprint);
        let judged = match pinned {
            Some(ca) => {
                let verifier = server_verifier(ca.clone().into_owned())?;
                early::judged(now, |at| verifier.verify_server_cert(leaf, &[], name, ocsp, at))
            }
            None => Err(CertificateError::UnknownIssuer.into()),
        };
        let refusal = match &judged {
            _ if pinned.is_none() => Some(Refusal::WrongCa),
            Err(rustls::Error::InvalidCertificate(
                CertificateError::Expired | CertificateError::ExpiredContext { .. },
            )) => Some(Refusal::OutOfDate),
            Ok(_) | Err(_) => None,
        };
        *self.refusal.lock().unwrap_or_else(PoisonError::into_inner) = refusal;
        judged
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = provider().signature_verification_algorithms;
        rustls::crypto::verify_tls12_signature(message, leaf, signature, &algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = provider().signature_verification_algorithms;
        rustls::crypto::verify_tls13_signature(message, leaf, signature, &algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        provider().signature_verification_algorithms.supported_schemes()
    }
}

/// The certificate that the peer showed.
pub(crate) fn peer_leaf(connection: &Connection) -> Option<CertificateDer<'static>> {
    let chain = connection.peer_identity()?.downcast::<Vec<CertificateDer<'static>>>().ok()?;
    chain.into_iter().next()
}
