//! TCP to a named host, and TLS over it.

use std::io;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;
use std::time::Duration;

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{DigitallySignedStruct, SignatureScheme};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::OutletError;

/// For one of a host's addresses, before the next is tried: a dead IPv6 route answers nothing.
const ADDRESS_TIMEOUT: Duration = Duration::from_secs(2);
/// Where Debian keeps the authorities that the machine trusts.
const SYSTEM_AUTHORITIES: &str = "/etc/ssl/certs/ca-certificates.crt";

/// What the system and the libraries say when a connection fails, and the same in Chinese.
const FAILURES: [(&str, &str); 10] = [
    ("connection refused", "连接被拒绝"),
    ("connection reset", "连接被对方重置"),
    ("connection closed", "连接被对方关闭"),
    ("broken pipe", "连接被对方关闭"),
    ("unexpected end of file", "连接被对方关闭"),
    ("lookup address", "域名无法解析"),
    ("unreachable", "网络不通"),
    ("no route to host", "网络不通"),
    ("timed out", "超时"),
    ("invalid peer certificate", "对方的证书无效或不受信任"),
];

/// A failure that is not a usual one keeps its own words.
pub(crate) fn failure_in_chinese(said: &str) -> &str {
    let lower = said.to_lowercase();
    FAILURES.iter().find(|(words, _)| lower.contains(words)).map_or(said, |(_, zh)| zh)
}

pub(crate) trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}
impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

#[derive(Clone)]
pub(crate) struct Host {
    pub(crate) name: String,
    port: u16,
    tls: Option<TlsConnector>,
    pub(crate) avoids_host_services: bool,
}

/// Whether a cloud may hand out the machine's own credentials at this address: a link-local one,
/// or the one of Aliyun or AWS.
fn is_host_service(address: IpAddr) -> bool {
    const AWS: Ipv6Addr = Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254);
    match address.to_canonical() {
        IpAddr::V4(ip) => ip.is_link_local() || ip.octets() == [100, 100, 100, 200],
        IpAddr::V6(ip) => ip.is_unicast_link_local() || ip == AWS,
    }
}

fn connector(authorities: Option<&str>) -> Result<TlsConnector, OutletError> {
    let system = || std::fs::read_to_string(SYSTEM_AUTHORITIES).unwrap_or_default();
    let pem = authorities.map_or_else(system, str::to_owned);
    let named: Vec<_> = CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().collect();
    let mut roots = rustls::RootCertStore::empty();
    // A system's bundle may hold one that is out of the ordinary.
    roots.add_parsable_certificates(named.iter().cloned());
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let chains = WebPkiServerVerifier::builder_with_provider(roots.into(), provider.clone());
    let chains = chains.build().map_err(|_| OutletError::NoAuthority)?;
    let pinned = if authorities.is_some() { named } else { Vec::new() };
    let builder = rustls::ClientConfig::builder_with_provider(provider);
    let builder = builder.with_safe_default_protocol_versions();
    let builder = builder.map_err(|_| OutletError::NoAuthority)?.dangerous();
    let client = builder.with_custom_certificate_verifier(Arc::new(PinOrChain { pinned, chains }));
    Ok(TlsConnector::from(Arc::new(client.with_no_client_auth())))
}

/// Trusts a server that shows one of the very certificates in `ca`, or a chain to one of them. A
/// self-signed certificate usually calls itself an authority and often names no host, so as a chain
/// it would be refused.
#[derive(Debug)]
struct PinOrChain {
    pinned: Vec<CertificateDer<'static>>,
    chains: Arc<WebPkiServerVerifier>,
}

impl ServerCertVerifier for PinOrChain {
    fn verify_server_cert(
        &self,
        shown: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if self.pinned.iter().any(|one| one[..] == shown[..]) {
            return Ok(ServerCertVerified::assertion());
        }
        self.chains.verify_server_cert(shown, intermediates, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        shown: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.chains.verify_tls12_signature(message, shown, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        shown: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.chains.verify_tls13_signature(message, shown, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.chains.supported_verify_schemes()
    }
}

impl Host {
    /// `authorities`: PEM, trusted in place of the machine's.
    pub(crate) fn new(
        name: &str,
        port: u16,
        is_secure: bool,
        authorities: Option<&str>,
    ) -> Result<Self, OutletError> {
        // IPv6 has brackets in a URL, and none for a socket.
        let name = name.trim_matches(['[', ']']).to_owned();
        let tls = is_secure.then(|| connector(authorities)).transpose()?;
        Ok(Self { name, port, tls, avoids_host_services: false })
    }

    /// The caller limits the time.
    pub(crate) async fn connect(&self) -> io::Result<Box<dyn Stream>> {
        let addresses: Vec<_> = lookup_host((self.name.as_str(), self.port)).await?.collect();
        if self.avoids_host_services && addresses.iter().any(|one| is_host_service(one.ip())) {
            return Err(io::Error::other("link-local and metadata addresses are not allowed"));
        }
        let (last, others) = addresses.split_last().ok_or(io::ErrorKind::NotFound)?;
        for address in others {
            if let Ok(Ok(stream)) = timeout(ADDRESS_TIMEOUT, TcpStream::connect(address)).await {
                return Ok(Box::new(stream));
            }
        }
        Ok(Box::new(TcpStream::connect(last).await?))
    }

    /// Unchanged for a host without TLS.
    pub(crate) async fn secure(&self, plain: Box<dyn Stream>) -> io::Result<Box<dyn Stream>> {
        let Some(tls) = &self.tls else { return Ok(plain) };
        let name = ServerName::try_from(self.name.clone()).map_err(io::Error::other)?;
        Ok(Box::new(tls.connect(name, plain).await?))
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
    use rustls::pki_types::PrivateKeyDer;

    use super::*;

    async fn is_trusted(shown: &rcgen::Certificate, key: &KeyPair, ca: &str) -> bool {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let server = rustls::ServerConfig::builder_with_provider(provider);
        let server = server.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
        let key = PrivateKeyDer::try_from(key.serialize_der()).unwrap();
        let server = server.with_single_cert(vec![shown.der().clone()], key).unwrap();
        let (near, far) = tokio::io::duplex(1 << 16);
        let host = Host::new("mail.test", 465, true, Some(ca)).unwrap();
        let accept = tokio_rustls::TlsAcceptor::from(Arc::new(server)).accept(far);
        tokio::join!(host.secure(Box::new(near)), accept).0.is_ok()
    }

    #[tokio::test]
    async fn a_self_signed_certificate_named_as_ca_is_trusted_and_no_other() {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let [key, other_key] = [(); 2].map(|()| KeyPair::generate().unwrap());
        let [own, other] = [&key, &other_key].map(|key| params.self_signed(key).unwrap());
        assert!(is_trusted(&own, &key, &own.pem()).await);
        assert!(!is_trusted(&other, &other_key, &own.pem()).await);
        let issuer = Issuer::new(params, key);
        for (name, is_right) in [("mail.test", true), ("other.test", false)] {
            let leaf = CertificateParams::new([name.to_owned()]).unwrap();
            let leaf = leaf.signed_by(&other_key, &issuer).unwrap();
            assert_eq!(is_trusted(&leaf, &other_key, &own.pem()).await, is_right, "{name}");
        }
    }

    #[test]
    fn an_ipv6_address_loses_the_brackets_of_its_url() {
        assert_eq!(Host::new("[::1]", 80, false, None).unwrap().name, "::1");
    }

    #[test]
    fn link_local_addresses_are_told_from_the_offices_own() {
        let all = ["169.254.7.7", "::ffff:169.254.7.7", "fe80::7", "10.0.0.7", "127.0.0.1"];
        let judged = all.map(|one| is_host_service(one.parse().unwrap()));
        assert_eq!(judged, [true, true, true, false, false]);
    }
}
