//! One live value as a node holds it, and the bounds of all of them.

use weir_model::text;

use super::message::SentValue;

pub(super) const KEY_BYTES_MAX: usize = 64;
pub(super) const VALUE_BYTES_MAX: usize = 256;
/// Most live values of one site.
pub(super) const VALUES_MAX: usize = 8_192;

/// Who may be sent a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LiveScope {
    /// It does not leave the node.
    Node,
    /// Every node that watches it.
    Cluster,
}

/// Why a value was not put.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum LiveError {
    #[error("{}", text!(
        "实时值过长，键最多 {KEY_BYTES_MAX} 字节，值最多 {VALUE_BYTES_MAX} 字节；请缩短",
        "a live value is too long; shorten its key to {KEY_BYTES_MAX} bytes and its value to \
         {VALUE_BYTES_MAX}"
    ))]
    TooLong,
    #[error("{}", text!(
        "本站的实时值已达 {VALUES_MAX} 个；请把部分设备分到其他站点",
        "this site has {VALUES_MAX} live values already; move some devices to another site"
    ))]
    Full,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TimedValue {
    pub(super) bytes: Vec<u8>,
    /// When it was put or has arrived, and how old it was then.
    at_ms: u64,
    age_ms: u64,
    expires_ms: Option<u64>,
}

impl TimedValue {
    pub(super) fn new(now_ms: u64, SentValue { bytes, age_ms, left_ms }: SentValue) -> Self {
        let expires_ms = left_ms.map(|left_ms| now_ms.saturating_add(left_ms));
        Self { bytes, at_ms: now_ms, age_ms, expires_ms }
    }

    pub(super) fn fits(key: &str, bytes: &[u8]) -> bool {
        key.len() <= KEY_BYTES_MAX && bytes.len() <= VALUE_BYTES_MAX
    }

    pub(super) fn age_ms(&self, now_ms: u64) -> u64 {
        self.age_ms.saturating_add(now_ms.saturating_sub(self.at_ms))
    }

    pub(super) fn is_alive(&self, now_ms: u64) -> bool {
        self.expires_ms.is_none_or(|expires_ms| now_ms < expires_ms)
    }

    pub(super) fn sent(&self, now_ms: u64) -> SentValue {
        let left_ms = self.expires_ms.map(|expires_ms| expires_ms.saturating_sub(now_ms));
        SentValue { bytes: self.bytes.clone(), age_ms: self.age_ms(now_ms), left_ms }
    }
}

pub(super) fn is_watched(prefixes: &[String], key: &str) -> bool {
    prefixes.iter().any(|prefix| key.starts_with(prefix.as_str()))
}
