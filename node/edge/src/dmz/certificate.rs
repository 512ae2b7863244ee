//! The public certificate, which is taken up anew when its files change.

use std::sync::Arc;
use std::time::Duration;

use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::ring::default_provider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, RootCertStore, ServerConfig};
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use weir_model::{Text, text};

use super::config::CertificateFiles;
use crate::error::EdgeError;
use crate::rules::routing;

const CHECK_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Debug, Clone)]
pub(super) struct PublicCertificate {
    pub(super) tls: Arc<ServerConfig>,
    chain: Vec<CertificateDer<'static>>,
    /// In Unix time.
    pub(super) expires_s: Option<u64>,
}

impl PublicCertificate {
    pub(super) fn read(files: &CertificateFiles) -> Result<Self, EdgeError> {
        let chain = CertificateDer::pem_file_iter(&files.cert).and_then(Iterator::collect);
        let chain: Vec<_> = chain.map_err(|error| EdgeError::unreadable(&files.cert, error))?;
        let key = std::fs::read(&files.key).map_err(|e| EdgeError::unreadable(&files.key, e))?;
        // The parser's own error may quote the key.
        let key = PrivateKeyDer::from_pem_slice(&key).map_err(|_| {
            EdgeError::unreadable(&files.key, text!("不是 PEM 私钥", "no key in PEM"))
        })?;
        let tls = ServerConfig::builder_with_provider(default_provider().into())
            .with_safe_default_protocol_versions()
            .and_then(|tls| tls.with_no_client_auth().with_single_cert(chain.clone(), key));
        let mut tls = tls.map_err(|error| {
            EdgeError(text!(
                "[tls] 不可用（{error}）；cert 应是 PEM 证书链，key 应是它的私钥",
                "[tls] cannot be used ({error}); cert must be a chain in PEM, and key its key"
            ))
        })?;
        tls.alpn_protocols = vec![b"http/1.1".to_vec()];
        Ok(Self { tls: Arc::new(tls), expires_s: chain.first().and_then(expiry), chain })
    }

    /// Why mobiles will refuse it, if that can be seen from here.
    pub(super) fn fault(&self, url: &str, now_s: u64) -> Option<Text> {
        if self.expires_s.is_some_and(|at| at < now_s) {
            return Some(text!(
                "[tls] 的证书已过期；请续期",
                "the certificate has expired; renew it"
            ));
        }
        let (host, _) = routing::origin(url)?;
        let leaf = ParsedCertificate::try_from(self.chain.first()?).ok()?;
        let fits = ServerName::try_from(host).is_ok_and(|n| verify_server_name(&leaf, &n).is_ok());
        (!fits).then(|| {
            text!(
                "[tls] 的证书不适用于 {host}；请更换证书或改正 url",
                "the certificate is not for {host}; get another one, or correct url"
            )
        })
    }
}

/// rustls tells a certificate's end only to a check that comes too late.
fn expiry(leaf: &CertificateDer<'_>) -> Option<u64> {
    let leaf = ParsedCertificate::try_from(leaf).ok()?;
    let never = UnixTime::since_unix_epoch(Duration::from_secs(u64::MAX));
    let roots = RootCertStore::empty();
    match verify_server_cert_signed_by_trust_anchor(&leaf, &roots, &[], never, &[]) {
        Err(rustls::Error::InvalidCertificate(CertificateError::ExpiredContext {
            not_after,
            ..
        })) => Some(not_after.as_secs()),
        _ => None,
    }
}

/// Files that cannot be used, for instance because only one is replaced yet, change nothing.
pub(super) async fn follow(
    files: &CertificateFiles,
    url: &str,
    served: &watch::Sender<PublicCertificate>,
) {
    let mut logged = None;
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let files = files.clone();
        let Ok(read) = spawn_blocking(move || PublicCertificate::read(&files)).await else {
            continue;
        };
        let fault = match read {
            Ok(read) => take_up(read, url, served),
            Err(error) => Some(error.0),
        };
        if let Some(fault) = &fault
            && logged.as_ref() != Some(fault)
        {
            tracing::error!(%fault, "证书文件有问题 / the certificate's files need attention");
        }
        logged = fault;
    }
}

/// One that mobiles refuse does not replace one that they accept. Returns the fault of `read`.
fn take_up(
    read: PublicCertificate,
    url: &str,
    served: &watch::Sender<PublicCertificate>,
) -> Option<Text> {
    let now_s = UnixTime::now().as_secs();
    let fault = read.fault(url, now_s);
    let is_worse = fault.is_some() && served.borrow().fault(url, now_s).is_none();
    let is_new = read.chain != served.borrow().chain;
    if is_new && !is_worse {
        tracing::info!("已启用新证书 / a new certificate is served");
        served.send_replace(read);
    }
    fault
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::write_certificate;

    #[test]
    fn an_expired_certificate_is_reported_and_does_not_replace_a_good_one() {
        let until = |year| {
            let folder = tempfile::tempdir().unwrap();
            write_certificate(folder.path(), year);
            let (cert, key) = (folder.path().join("cert.pem"), folder.path().join("key.pem"));
            PublicCertificate::read(&CertificateFiles { cert, key }).unwrap()
        };
        let (url, served) = ("https://edge.test", watch::Sender::new(until(2020)));
        assert_eq!(take_up(until(2200), url, &served), None);
        assert!(take_up(until(2021), url, &served).unwrap().contains("expired"));
        assert_eq!(served.borrow().expires_s, Some(7_258_118_400));
    }

    #[tokio::test(start_paused = true)]
    async fn a_renewed_certificate_is_taken_up_and_half_a_renewal_is_not() {
        let (old, new) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        write_certificate(old.path(), 2030);
        write_certificate(new.path(), 2040);
        let files =
            CertificateFiles { cert: old.path().join("cert.pem"), key: old.path().join("key.pem") };
        let served = watch::Sender::new(PublicCertificate::read(&files).unwrap());
        for (renewed, expires_s) in [("cert.pem", 1_893_456_000), ("key.pem", 2_208_988_800)] {
            std::fs::copy(new.path().join(renewed), old.path().join(renewed)).unwrap();
            let _ = tokio::time::timeout(
                CHECK_INTERVAL * 3 / 2,
                follow(&files, "https://edge.test", &served),
            )
            .await;
            assert_eq!(served.borrow().expires_s, Some(expires_s));
        }
        let served = served.borrow();
        assert_eq!(served.fault("https://edge.test", 0), None);
        assert!(served.fault("https://other.test", 0).unwrap().contains("not for other.test"));
        assert!(served.fault("https://edge.test", u64::MAX).unwrap().contains("expired"));
    }
}
