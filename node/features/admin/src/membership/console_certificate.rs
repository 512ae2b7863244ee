//! Gets this node's certificate for browsers from the cluster's authority, and renews it.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result};
use rcgen::PublicKeyData;
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use weir_core::clock_and_random;
use weir_core::config::Config;
use weir_core::folder::DataFolder;
use weir_model::text;
use weir_transport::Identity;

use super::renewal;
use crate::certificate::cluster::{ConsoleCertificate, ConsoleKey, is_due, issue};
use crate::certificate::own;

const RENEWAL_CHECK_INTERVAL: Duration = Duration::from_secs(6 * 3600);
/// Replaces the node's certificate, whether or not the node runs; returns where the authority's
/// lies. A node that is no voter asks one.
pub(crate) async fn obtain(config: &Config) -> Result<PathBuf> {
    let (folder, https) = (DataFolder::new(&config.data), own::made_folder(config)?);
    let key = own::pair(&https.join("key.pem"))?;
    let key = ConsoleKey { point: key.der_bytes().to_vec(), addresses: own::addresses(config) };
    let (saved, identity) = (folder.load()?, Identity::load(&folder.identity())?);
    let ConsoleCertificate { leaf, authority } = match &folder.load_ca()? {
        Some(ca) => issue(ca, identity.name(), &key, clock_and_random::wall())?,
        None => renewal::ask_for_console(&identity, saved.members(), key)
            .await
            .map_err(anyhow::Error::msg)?,
    };
    let write = move || {
        own::write(&https.join("authority.pem"), &authority)?;
        own::write(&https.join("cert.pem"), &(leaf + &authority))?;
        std::io::Result::Ok(https.join("authority.pem"))
    };
    spawn_blocking(write)
        .await?
        .context(text!("HTTPS 证书无法写入", "the certificate for HTTPS cannot be written"))
}

/// Renews a certificate of this authority, and leaves any other alone. It never returns.
pub async fn renew(config: &Config) {
    loop {
        if is_due(config, clock_and_random::wall())
            && let Err(error) = obtain(config).await
        {
            tracing::warn!(
                "HTTPS 证书未能更新 / the console's certificate was not renewed: {error:#}"
            );
        }
        // The file may be replaced and the clock may be set, so no deadline would hold.
        sleep(RENEWAL_CHECK_INTERVAL).await;
    }
}
