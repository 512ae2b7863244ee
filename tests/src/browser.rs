//! What a browser does at a node's HTTPS address: signs in, then asks. It trusts the
//! certificate that the node itself keeps, and no other.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use hyper::{Method, Request, StatusCode, header};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, ring, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, Error, SignatureScheme};
use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Split};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::http::{self, HttpClient};

const PATIENCE: Duration = Duration::from_secs(30);

/// An HTTPS client that signs in like a browser and trusts only the node's own certificate.
pub struct Browser {
    to: SocketAddr,
    tls: TlsConnector,
    cookie: String,
    token: Option<String>,
}

/// An answer, whatever it says.
pub struct Page {
    pub status: StatusCode,
    pub body: Bytes,
    cookie: Option<String>,
}

/// TLS with whoever has the certificate in this file.
///
/// # Errors
/// When the file holds none.
pub fn trusting(certificate: &Path) -> Result<TlsConnector> {
    let own = CertificateDer::from_pem_file(certificate).context("the node's certificate")?;
    let crypto = Arc::new(ring::default_provider());
    let only = Arc::new(Only { own, crypto: crypto.clone() });
    let config = ClientConfig::builder_with_provider(crypto)
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(only)
        .with_no_client_auth();
    Ok(TlsConnector::from(Arc::new(config)))
}

/// The lines of a stream of events.
pub struct Events(Split<BufReader<tokio_rustls::client::TlsStream<TcpStream>>>);

impl Events {
    /// Reads on until the node closes the connection.
    ///
    /// # Errors
    /// When it stays open.
    pub async fn end(mut self) -> Result<()> {
        let read = async { while let Ok(Some(_)) = self.0.next_segment().await {} };
        timeout(PATIENCE, read).await.context("the stream goes on")
    }

    /// Reads on to the next line with these words.
    ///
    /// # Errors
    /// When none comes.
    pub async fn until(&mut self, words: &str) -> Result<()> {
        self.all_until(words).await.map(drop)
    }

    /// As [`Self::until`]; returns all that was read.
    ///
    /// # Errors
    /// When no such line comes.
    pub async fn all_until(&mut self, words: &str) -> Result<String> {
        let found = async {
            let mut all = String::new();
            loop {
                let line = self.0.next_segment().await?.context("it ended")?;
                let line = String::from_utf8_lossy(&line);
                all += &line;
                if line.contains(words) {
                    return Ok(all);
                }
            }
        };
        timeout(PATIENCE, found).await.with_context(|| format!("no event says {words}"))?
    }
}

impl Browser {
    /// Nobody is signed in; `certificate` is the file that the node keeps.
    ///
    /// # Errors
    /// When the file holds no certificate.
    pub fn open(to: SocketAddr, certificate: &Path) -> Result<Self> {
        Ok(Self { to, tls: trusting(certificate)?, cookie: String::new(), token: None })
    }

    /// # Errors
    /// When the node does not let them in; says why.
    pub async fn sign_in(&mut self, person: &str, password: &str) -> Result<()> {
        self.enter("/api/v1/session", json!({ "person": person, "password": password })).await
    }

    /// A program at the same node that has an API token and no cookie.
    pub fn with_token(&self, secret: &str) -> Self {
        let token = Some(format!("Bearer {secret}"));
        Self { to: self.to, tls: self.tls.clone(), cookie: String::new(), token }
    }

    /// Goes on with the session that another node has given this ticket for.
    ///
    /// # Errors
    /// When the node does not let them in; says why.
    pub async fn resume(&mut self, ticket: &str) -> Result<()> {
        self.enter("/api/v1/session/resume", json!({ "ticket": ticket })).await
    }

    async fn enter(&mut self, path: &str, body: serde_json::Value) -> Result<()> {
        let page = self.ask(Method::POST, path, body.to_string()).await?;
        let said = String::from_utf8_lossy(&page.body);
        ensure!(page.status.is_success(), "sign-in: {}: {said}", page.status);
        self.cookie = page.cookie.context("sign-in brought no cookie")?;
        Ok(())
    }

    /// # Errors
    /// When no answer comes.
    pub async fn ask(&self, method: Method, path: &str, body: String) -> Result<Page> {
        self.send(method, path, body.into()).await
    }

    /// # Errors
    /// When no answer comes.
    pub async fn send(&self, method: Method, path: &str, body: Bytes) -> Result<Page> {
        let mut request = http::request(method, &self.to.to_string(), path);
        if let Some(token) = &self.token {
            request = request.header(header::AUTHORIZATION, token);
        }
        if !self.cookie.is_empty() {
            request = request.header(header::COOKIE, &self.cookie);
        }
        let request = request.body(body)?;
        let page = timeout(PATIENCE, self.exchange(request)).await;
        page.with_context(|| format!("{path}: no answer within {PATIENCE:?}"))?
    }

    /// Opens the stream of events that a console follows.
    ///
    /// # Errors
    /// When the node does not take the connection.
    pub async fn events(&self) -> Result<Events> {
        self.follow("/api/v1/events").await
    }

    /// Opens any stream of events. A program's connection ends with the stream.
    ///
    /// # Errors
    /// When the node does not take the connection.
    pub async fn follow(&self, path: &str) -> Result<Events> {
        let stream = TcpStream::connect(self.to).await?;
        let mut stream = self.tls.connect(ServerName::from(self.to.ip()), stream).await?;
        let headers = match &self.token {
            Some(token) => format!("Authorization: {token}\r\nConnection: close"),
            None => format!("Cookie: {}", self.cookie),
        };
        let request = format!("GET {path} HTTP/1.1\r\nHost: {}\r\n{headers}\r\n\r\n", self.to);
        stream.write_all(request.as_bytes()).await?;
        Ok(Events(BufReader::new(stream).split(b'\n')))
    }

    async fn exchange(&self, request: Request<Bytes>) -> Result<Page> {
        let answer = HttpClient::tls(self.to, &self.tls).await?.send(request).await?;
        Ok(Page {
            status: answer.status(),
            cookie: http::cookie(&answer),
            body: answer.into_body(),
        })
    }
}

/// One certificate, byte for byte.
#[derive(Debug)]
struct Only {
    own: CertificateDer<'static>,
    crypto: Arc<CryptoProvider>,
}

impl ServerCertVerifier for Only {
    fn verify_server_cert(
        &self,
        shown: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        match *shown == self.own {
            true => Ok(ServerCertVerified::assertion()),
            false => Err(Error::General("not the node's own certificate".to_owned())),
        }
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Err(Error::General("TLS 1.3 only".to_owned()))
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        shown: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let schemes = &self.crypto.signature_verification_algorithms;
        verify_tls13_signature(message, shown, signed, schemes)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.crypto.signature_verification_algorithms.supported_schemes()
    }
}
