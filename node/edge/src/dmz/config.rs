//! The edge's own file.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use weir_model::id::SiteId;
use weir_model::{Text, text};

use crate::error::EdgeError;
use crate::rules::routing;
use crate::rules::wire::{CANDIDATES_MAX, StreamKind};
use crate::tunnel::key::Fingerprint;

const PORTS_MAX: usize = 256;

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EdgeConfig {
    /// As guests reach the edge; a firewall may translate its port to that of `https`.
    pub(super) url: String,
    #[serde(default = "usual_key")]
    pub(super) key: PathBuf,
    /// For nodes, by UDP and TCP.
    pub(super) tunnel: SocketAddr,
    pub(super) https: SocketAddr,
    pub(super) monitor: Option<SocketAddr>,
    pub(super) tls: CertificateFiles,
    pub(super) webrtc: Option<WebRtcConfig>,
    #[serde(default, rename = "node")]
    pub(super) nodes: Vec<ListedNode>,
    #[serde(default, rename = "port")]
    pub(super) ports: Vec<PlainPort>,
    #[serde(default)]
    pub(super) limits: Limits,
}

fn usual_key() -> PathBuf {
    "tunnel.key".into()
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct CertificateFiles {
    pub(super) cert: PathBuf,
    pub(super) key: PathBuf,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WebRtcConfig {
    pub(super) listen: SocketAddr,
    /// The public ones, which guests are told.
    pub(super) addresses: Vec<IpAddr>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ListedNode {
    pub(super) site: SiteId,
    pub(super) fingerprint: Fingerprint,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PlainPort {
    pub(super) kind: StreamKind,
    pub(super) listen: SocketAddr,
    pub(super) site: SiteId,
}

/// The rates hold for requests and, counted apart, for new connections.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Limits {
    pub(super) connections: NonZeroU32,
    pub(super) requests_per_s: NonZeroU32,
    /// Generous, because a carrier puts thousands of mobiles behind one address.
    pub(super) address_requests_per_s: NonZeroU32,
    pub(super) body_mb: NonZeroU32,
}

impl Default for Limits {
    fn default() -> Self {
        let of = |number| NonZeroU32::new(number).unwrap_or(NonZeroU32::MIN);
        Self {
            connections: of(4_096),
            requests_per_s: of(2_000),
            address_requests_per_s: of(200),
            body_mb: of(32),
        }
    }
}

impl EdgeConfig {
    /// # Errors
    /// When the file cannot be read or has a mistake.
    pub fn load(path: &Path) -> Result<Self, EdgeError> {
        let text = std::fs::read_to_string(path).map_err(|e| EdgeError::unreadable(path, e))?;
        Self::parse(&text, path.parent().unwrap_or(Path::new(""))).map_err(|error| {
            let path = path.display();
            EdgeError(text!([("请改正", "correct"), " {path}: {error}"]))
        })
    }

    /// Relative paths in `text` begin at `folder`.
    ///
    /// # Errors
    /// At the first mistake.
    pub fn parse(text: &str, folder: &Path) -> Result<Self, EdgeError> {
        let mut config: Self = toml::from_str(text).map_err(|error| {
            // The line is not quoted: it may be of a key's file, named by mistake.
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let (line, what) = (before.matches('\n').count() + 1, Text::read(error.message()));
            EdgeError(text!("第 {line} 行：{what}", "line {line}: {what}"))
        })?;
        for path in [&mut config.key, &mut config.tls.cert, &mut config.tls.key] {
            *path = folder.join(&path);
        }
        config.url.truncate(config.url.trim_end_matches('/').len());
        match config.mistake().or_else(|| config.shared_address()) {
            Some(mistake) => Err(EdgeError(mistake)),
            None => Ok(config),
        }
    }

    pub(super) fn sites(&self) -> BTreeSet<&SiteId> {
        self.nodes.iter().map(|node| &node.site).collect()
    }

    fn mistake(&self) -> Option<Text> {
        if routing::origin(&self.url).is_none() {
            return Some(text!(
                "url 应写成 https://域名 或 https://域名:端口，不带路径",
                "write url as https://HOST or https://HOST:PORT, without a path"
            ));
        }
        if let Some(WebRtcConfig { addresses, .. }) = &self.webrtc
            && (!(1..=CANDIDATES_MAX).contains(&addresses.len())
                || addresses.iter().any(|one| one.is_unspecified() || one.is_multicast()))
        {
            return Some(text!(
                "[webrtc] addresses 应列出 1 至 {CANDIDATES_MAX} 个手机可以访问的地址",
                "[webrtc] addresses must list 1 to {CANDIDATES_MAX} addresses that mobiles reach"
            ));
        }
        let mut seen = BTreeSet::new();
        if let Some(twice) = self.nodes.iter().map(|n| n.fingerprint).find(|f| !seen.insert(*f)) {
            return Some(text!(
                "指纹 {twice} 出现了两次；每个节点有自己的指纹",
                "{twice} is listed twice; each node has its own fingerprint"
            ));
        }
        let sites = self.sites();
        if let Some(site) = self.ports.iter().map(|p| &p.site).find(|site| !sites.contains(site)) {
            return Some(text!(
                "[[port]] 的站点 {site} 没有对应的 [[node]]",
                "a [[port]] leads to {site}, which has no [[node]]"
            ));
        }
        let has_http = self.ports.iter().any(|port| port.kind == StreamKind::Http);
        (has_http || self.ports.len() > PORTS_MAX).then(|| {
            text!(
                "[[port]] 最多 {PORTS_MAX} 个，kind 只能是 rtmp、osmand 或 jt808",
                "at most {PORTS_MAX} of [[port]], each of the kind rtmp, osmand or jt808"
            )
        })
    }

    fn shared_address(&self) -> Option<Text> {
        let mut tcp = vec![self.tunnel, self.https];
        tcp.extend(self.monitor.into_iter().chain(self.ports.iter().map(|port| port.listen)));
        let mut udp = vec![self.tunnel];
        udp.extend(self.webrtc.as_ref().map(|webrtc| webrtc.listen));
        let overlap = |a: &SocketAddr, b: &SocketAddr| {
            let has_wildcard = a.ip().is_unspecified() || b.ip().is_unspecified();
            let same_host = a.ip() == b.ip() || (has_wildcard && a.is_ipv4() == b.is_ipv4());
            a.port() != 0 && a.port() == b.port() && same_host
        };
        let port = [tcp, udp].into_iter().find_map(|mut rest| {
            loop {
                let one = rest.pop()?;
                if rest.iter().any(|other| overlap(&one, other)) {
                    return Some(one.port());
                }
            }
        })?;
        Some(text!("端口 {port} 用了两次；请改掉一个", "port {port} is used twice; change one"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_in_the_file_is_named() {
        let node = format!("[[node]]\nsite = 'HQ'\nfingerprint = 'sha256:{}'\n", "ab".repeat(32));
        let parse = |more: &str| {
            let head = "url = 'https://a.example/'\ntunnel = '0.0.0.0:7443'\nhttps = '0.0.0.0:443'";
            let file = format!("{head}\ntls = {{ cert = 'c', key = '/k' }}\n{node}{more}");
            EdgeConfig::parse(&file, Path::new("/etc/e"))
        };
        let good = parse("[webrtc]\nlisten = '0.0.0.0:443'\naddresses = ['192.0.2.1']").unwrap();
        assert_eq!(good.url, "https://a.example");
        assert_eq!([good.key, good.tls.key], ["/etc/e/tunnel.key", "/k"].map(PathBuf::from));
        for (more, named) in [
            (node.as_str(), "listed twice"),
            ("[[node]]\nsite = 'R3'\nfingerprint = 'ab'", "line 10: a fingerprint is"),
            ("[limits]\nbody_mb = 0", "line 9"),
            ("[limits]\nbody = 1", "unknown field"),
            ("[webrtc]\nlisten = '0.0.0.0:1'\naddresses = ['0.0.0.0']", "that mobiles reach"),
            ("[webrtc]\nlisten = '192.0.2.1:7443'\naddresses = ['192.0.2.1']", "7443 is used"),
            ("[[port]]\nkind = 'rtmp'\nlisten = '0.0.0.0:1'\nsite = 'R3'", "R3, which has no"),
            ("[[port]]\nkind = 'http'\nlisten = '0.0.0.0:1'\nsite = 'HQ'", "of the kind rtmp"),
        ] {
            let said = parse(more).unwrap_err().0;
            let said = said.in_language(Some(weir_model::bilingual::Language::English));
            assert!(said.contains(named), "{said}");
        }
    }
}
