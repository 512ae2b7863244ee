//! Where browsers knock: an address and a certificate. While one of them is missing, because
//! a network is still down or a key cannot be read, it is tried again and the node goes on.
//! A certificate that was renewed is taken up without a restart, which would end calls. It
//! refuses to keep sirens and telephones waiting for a console.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;
use weir_admin::certificate;
use weir_core::config::{Config, address};

/// Between two tries.
const LISTEN_RETRY_DELAY: Duration = Duration::from_secs(2);
/// Between two looks at the certificate.
const CERTIFICATE_CHECK_INTERVAL: Duration = Duration::from_secs(60);

pub(crate) struct HttpsListener {
    pub(crate) listener: TcpListener,
    pub(crate) tls: TlsAcceptor,
}

impl HttpsListener {
    /// # Errors
    /// When there is no usable certificate, or nothing can listen there now.
    pub(crate) async fn open(config: &Config, address: SocketAddr) -> anyhow::Result<Self> {
        let tls = TlsAcceptor::from(certificate::server(config)?);
        let listener = TcpListener::bind(address).await;
        let listener = listener.map_err(|error| {
            let said = address::unable("https", address, &error);
            anyhow::Error::new(error).context(said)
        })?;
        Ok(Self { listener, tls })
    }

    /// The door once it is open, after a `first` try. `None`: the node stops.
    pub(crate) async fn opened(
        first: anyhow::Result<Self>,
        config: &Config,
        address: SocketAddr,
        stop: &CancellationToken,
    ) -> Option<Self> {
        let (mut door, mut said) = (first, String::new());
        loop {
            let why = match door {
                Ok(door) => return Some(door),
                Err(error) => format!("{error:#}"),
            };
            if why != said {
                tracing::error!(
                    %address, why,
                    "控制台暂不可用，节点照常运行并不断重试；请检查 https、[tls] 和网络 / no console \
                     yet; the node goes on and keeps trying; see to https, [tls] and the network"
                );
                said = why;
            }
            stop.run_until_cancelled(sleep(LISTEN_RETRY_DELAY)).await?;
            door = Self::open(config, address).await;
        }
    }
}

/// Keeps the certificate in `tls` as new as its files, for as long as browsers are served.
pub(crate) async fn renew(config: &Config, tls: &watch::Sender<TlsAcceptor>) {
    let mut said = String::new();
    loop {
        // Nothing announces that the files were replaced.
        sleep(CERTIFICATE_CHECK_INTERVAL).await;
        look(config, tls, &mut said).await;
    }
}

/// Whatever cannot be used, for instance because it is half written, leaves the one before.
async fn look(config: &Config, tls: &watch::Sender<TlsAcceptor>, said: &mut String) {
    match read(config.clone()).await {
        Ok(now) => {
            tls.send_replace(now);
            said.clear();
        }
        Err(error) => {
            let why = format!("{error:#}");
            if why != *said {
                tracing::error!(
                    why,
                    "HTTPS 证书读不了，暂用原证书；请检查 [tls] / the certificate for HTTPS cannot be \
                     read, the one before is still used; see to [tls]"
                );
                *said = why;
            }
        }
    }
}

async fn read(config: Config) -> anyhow::Result<TlsAcceptor> {
    // A slow disk holds up nothing else.
    let server = spawn_blocking(move || certificate::server(&config)).await??;
    Ok(server.into())
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use super::*;

    /// A node's file that names no certificate, and its data folder.
    fn node(name: &str) -> (Config, PathBuf) {
        let data = std::env::temp_dir().join(format!("weir-{name}-{}", std::process::id()));
        let file = format!("name = 'r5'\nsite = 'R5'\ndata = {data:?}\nlisten = '127.0.0.1:1'");
        (toml::from_str(&file).unwrap(), data)
    }

    #[tokio::test]
    async fn a_renewed_certificate_is_taken_up_and_half_of_one_is_not() {
        let (config, data) = node("renewed");
        let tls = watch::Sender::new(read(config.clone()).await.unwrap());
        let (served, mut said) = (tls.subscribe(), String::new());
        let file = data.join("https/cert.pem");
        let whole = std::fs::read(&file).unwrap();
        std::fs::write(&file, &whole[..whole.len() / 2]).unwrap();
        look(&config, &tls, &mut said).await;
        assert!(!served.has_changed().unwrap() && !said.is_empty());
        std::fs::write(&file, whole).unwrap();
        look(&config, &tls, &mut said).await;
        assert!(served.has_changed().unwrap() && said.is_empty());
        std::fs::remove_dir_all(&data).unwrap();
    }

    #[tokio::test]
    async fn a_console_whose_address_is_not_there_yet_opens_later() {
        let (config, data) = node("door");
        let held = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = held.local_addr().unwrap();
        let first = HttpsListener::open(&config, address).await;
        assert!(first.is_err());
        drop(held);
        let stop = CancellationToken::new();
        let door = HttpsListener::opened(first, &config, address, &stop).await.unwrap();
        assert_eq!(door.listener.local_addr().unwrap(), address);

        let again = HttpsListener::open(&config, address).await;
        stop.cancel();
        assert!(HttpsListener::opened(again, &config, address, &stop).await.is_none());
        std::fs::remove_dir_all(&data).unwrap();
    }
}
