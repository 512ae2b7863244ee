//! The certificate that browsers see: the one that the node's file names, one of the cluster's
//! authority for consoles, or one of this node's own.

pub mod cluster;
pub mod expiry;
pub(crate) mod own;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use rustls::CertificateError as Judged;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::version::{TLS12, TLS13};
use weir_core::config::Config;
use weir_core::{clock_and_random, text_file};
use weir_model::id::WallMs;
use weir_model::{Text, text};

/// Why browsers cannot be served.
#[derive(Debug, thiserror::Error)]
pub enum CertificateError {
    #[error("{}", text!(
        [("{path} 读写失败", "{path} cannot be read or written"), ": {source}"],
        path = .path.display()
    ))]
    Io { path: PathBuf, source: std::io::Error },
    #[error("{}", text!(
        [
            (
                "{path} 不是 PEM 证书或私钥，请换文件",
                "{path} holds no PEM certificate or key, name another file"
            ),
            ": {why}"
        ],
        path = .path.display(),
        why = Text::read(.why)
    ))]
    Pem { path: PathBuf, why: String },
    #[error("{}", text!(
        [("无法生成 HTTPS 证书", "cannot make a certificate for HTTPS"), ": {error}"],
        error = .0
    ))]
    Make(#[from] rcgen::Error),
    #[error(transparent)]
    Dice(#[from] clock_and_random::NoRandomSource),
    #[error("{}", text!(
        [("证书与私钥不可用", "the certificate and its key cannot be used"), ": {error}"],
        error = .0
    ))]
    Tls(#[from] rustls::Error),
}

/// How this node speaks TLS to browsers.
///
/// # Errors
/// When there is no usable certificate.
pub fn server(config: &Config) -> Result<Arc<rustls::ServerConfig>, CertificateError> {
    let (cert, key) = match &config.tls {
        Some(named) => (named.cert.clone(), named.key.clone()),
        None => own::files(config, clock_and_random::wall())?,
    };
    let chain = chain(&cert)?;
    let private = PrivateKeyDer::from_pem_slice(read(&key)?.as_bytes());
    let private = private.map_err(|error| pem(&key, &error))?;
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let mut tls = rustls::ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13, &TLS12])?
        .with_no_client_auth()
        .with_single_cert(chain, private)?;
    tls.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(Arc::new(tls))
}

/// Whether the certificate that the file names will have ended by then: browsers refuse it.
pub fn has_ended(config: &Config, by: WallMs) -> bool {
    let chain = config.tls.as_ref().and_then(|named| chain(&named.cert).ok()).unwrap_or_default();
    let against = |leaf| own::judged(leaf, &chain, Duration::from_millis(by.0));
    let against = chain.first().and_then(against);
    matches!(against, Some(Judged::Expired | Judged::ExpiredContext { .. }))
}

/// All certificates of a file; there is at least one.
fn chain(path: &Path) -> Result<Vec<CertificateDer<'static>>, CertificateError> {
    let text = read(path)?;
    let all = CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<Vec<_>, _>>();
    let all = all.map_err(|error| pem(path, &error))?;
    if all.is_empty() {
        return Err(pem(path, &"BEGIN CERTIFICATE"));
    }
    Ok(all)
}

/// However an editor saved it.
fn read(path: &Path) -> Result<String, CertificateError> {
    let bytes = std::fs::read(path);
    let bytes = bytes.map_err(|source| CertificateError::Io { path: path.to_owned(), source })?;
    text_file::text(&bytes).ok_or_else(|| pem(path, &"DER, PFX?"))
}

fn pem(path: &Path, why: &dyn std::fmt::Display) -> CertificateError {
    CertificateError::Pem { path: path.to_owned(), why: why.to_string() }
}
