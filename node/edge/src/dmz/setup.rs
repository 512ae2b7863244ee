//! `weir edge init` and `weir edge check`.

use std::fs;
use std::net::IpAddr;
use std::path::Path;

use rustls::pki_types::UnixTime;
use serde::Serialize;
use weir_model::{Text, text};

use super::certificate::PublicCertificate;
use super::config::EdgeConfig;
use crate::error::EdgeError;
use crate::tunnel::key::{Fingerprint, TunnelKey};

#[derive(Debug, Serialize)]
pub struct EdgeSummary {
    pub url: String,
    /// For the files of the nodes.
    pub fingerprint: Fingerprint,
    /// What must be mended before guests are served.
    pub faults: Vec<Text>,
}

/// Writes the file and the key, each unless it exists.
///
/// # Errors
/// When they cannot be written, or the file exists and says something else.
pub fn init(path: &Path, url: &str, addresses: &[IpAddr]) -> Result<EdgeSummary, EdgeError> {
    let (folder, file) = (path.parent().unwrap_or(Path::new("")), template(url, addresses));
    let wanted = EdgeConfig::parse(&file, folder)?;
    if !path.exists() {
        let written = fs::create_dir_all(folder).and_then(|()| fs::write(path, file));
        written.map_err(|error| EdgeError::unwritable(path, error))?;
    }
    let config = EdgeConfig::load(path)?;
    let listed = config.webrtc.as_ref().map(|webrtc| webrtc.addresses.as_slice());
    if config.url != wanted.url || (!addresses.is_empty() && listed != Some(addresses)) {
        return Err(EdgeError(text!(
            "{path} 已存在，且 url 或地址不同；请直接修改该文件",
            "{path} exists with another url or other addresses; edit the file",
            path = path.display()
        )));
    }
    Ok(summary(&config, &TunnelKey::load_or_create(&config.key)?))
}

/// # Errors
/// When the file or the tunnel's key cannot be read.
pub fn check(path: &Path) -> Result<EdgeSummary, EdgeError> {
    let config = EdgeConfig::load(path)?;
    Ok(summary(&config, &TunnelKey::load(&config.key)?))
}

fn summary(config: &EdgeConfig, key: &TunnelKey) -> EdgeSummary {
    let mut faults = match PublicCertificate::read(&config.tls) {
        Ok(certificate) => warnings(config, &certificate),
        Err(error) => vec![error.0],
    };
    if config.nodes.is_empty() {
        faults.push(text!(
            "还没有 [[node]]；请写入每个节点的站点和指纹（weir guests fingerprint）",
            "there is no [[node]]; add each node's site and fingerprint (weir guests fingerprint)"
        ));
    }
    EdgeSummary { url: config.url.clone(), fingerprint: key.fingerprint(), faults }
}

pub(super) fn warnings(config: &EdgeConfig, certificate: &PublicCertificate) -> Vec<Text> {
    certificate.fault(&config.url, UnixTime::now().as_secs()).into_iter().collect()
}

fn template(url: &str, addresses: &[IpAddr]) -> String {
    let url = toml::Value::from(url);
    let any = if addresses.iter().any(IpAddr::is_ipv6) { "[::]" } else { "0.0.0.0" };
    let (off, listed) = match addresses {
        [] => ("# ", vec!["203.0.113.7".to_owned()]),
        _ => ("", addresses.iter().map(IpAddr::to_string).collect()),
    };
    let listed = toml::Value::from(listed);
    let tunnel = text!("节点连入的地址，UDP 和 TCP", "Nodes dial this, by UDP and TCP");
    let tls = text!("手机信任的证书链和私钥", "A chain that mobiles trust, and its key");
    let webrtc = text!("音视频；addresses 是公网地址", "Voice and video; addresses are public");
    let node = text!("每个可以连入的节点一段", "One for each node that may connect");
    format!(
        "url = {url}\nhttps = \"{any}:443\"\n# {tunnel}\ntunnel = \"{any}:7443\"\n\
         monitor = \"127.0.0.1:9465\"\n\n\
         # {tls}\n[tls]\ncert = \"cert.pem\"\nkey = \"key.pem\"\n\n\
         # {webrtc}\n{off}[webrtc]\n{off}listen = \"{any}:3478\"\n{off}addresses = {listed}\n\n\
         # {node}\n# [[node]]\n# site = \"HQ\"\n# fingerprint = \"sha256:…\"\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn init_says_what_is_left_to_do_and_changes_nothing_the_second_time() {
        let folder = tempfile::tempdir().unwrap();
        let (path, url) = (folder.path().join("edge.toml"), "https://edge.test");
        assert!(init(&path, "http://edge.test", &[]).is_err() && !path.exists());
        let first = init(&path, url, &[[192, 0, 2, 1].into()]).unwrap();
        assert!(first.faults[0].contains("cert.pem") && first.faults[1].contains("[[node]]"));
        let node = format!("[[node]]\nsite = 'HQ'\nfingerprint = 'sha256:{}'", "0".repeat(64));
        fs::write(&path, fs::read_to_string(&path).unwrap() + &node).unwrap();
        crate::tests::write_certificate(folder.path(), 2200);
        assert_eq!(init(&path, url, &[]).unwrap().fingerprint, first.fingerprint);
        assert!(init(&path, "https://other.test", &[]).is_err());
        assert_eq!(check(&path).unwrap().faults, []);
    }
}
