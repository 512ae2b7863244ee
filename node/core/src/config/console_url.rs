//! The address under which other nodes link to this node's console.

use std::net::SocketAddr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::both;

use super::Config;

const URL_BYTES_MAX: usize = 200;
/// `https://HOST` or `https://HOST:PORT`, and nothing else: it becomes a link at other nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String")]
pub struct ConsoleUrl(pub String);

impl TryFrom<String> for ConsoleUrl {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let url = text.trim().trim_end_matches('/');
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-_:[]".contains(&byte);
        let host = url
            .strip_prefix("https://")
            .filter(|host| !host.is_empty() && host.bytes().all(is_plain));
        let host = host.filter(|_| url.len() <= URL_BYTES_MAX);
        host.map(|_| Self(url.to_owned()))
            .ok_or(both!("写成 https://主机:端口", "write it as https://HOST:PORT"))
    }
}

impl ConsoleUrl {
    /// `None`: the node serves no browsers.
    pub fn of(config: &Config) -> Option<Self> {
        let https = config.https?;
        let ips = [https].into_iter().chain(config.advertised()).map(|address| address.ip());
        let own = ips.into_iter().find(|ip| !ip.is_unspecified());
        let own = own.map(|ip| Self(format!("https://{}", SocketAddr::new(ip, https.port()))));
        config.console_url.clone().or(own)
    }
}
