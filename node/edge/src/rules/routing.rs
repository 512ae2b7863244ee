//! Which requests go to a site, and which of their headers.

use hyper::header::HeaderMap;
use weir_model::id::SiteId;

/// A node gets no other header: no cookie, and nothing that claims to come from a proxy.
const REQUEST_HEADERS: [&str; 18] = [
    "accept",
    "accept-encoding",
    "accept-language",
    "access-control-request-headers",
    "access-control-request-method",
    "authorization",
    "content-encoding",
    "content-range",
    "content-type",
    "host",
    "idempotency-key",
    "if-match",
    "if-none-match",
    "if-range",
    "last-event-id",
    "origin",
    "range",
    "user-agent",
];
/// Cookies, and what concerns one hop only (RFC 9110 §7.6.1).
const DROPPED_ANSWER_HEADERS: [&str; 6] =
    ["set-cookie", "connection", "keep-alive", "trailer", "transfer-encoding", "upgrade"];

/// The site of a path `/g/{site}/…`. A path that two programs could read differently has none:
/// one with escapes, dot segments or doubled strokes.
pub fn site_of(path: &str) -> Option<SiteId> {
    let below = path.strip_prefix("/g/")?;
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-._~=+,@/".contains(&byte);
    let has_dots = below.split('/').any(|segment| matches!(segment, "." | ".."));
    if !below.bytes().all(is_plain) || has_dots || below.contains("//") {
        return None;
    }
    SiteId::new(below.split_once('/')?.0).ok()
}

/// Host and port of `https://HOST[:PORT]`, with nothing after it.
pub fn origin(url: &str) -> Option<(&str, u16)> {
    let authority = url.strip_prefix("https://").filter(|rest| rest.len() <= 260)?;
    let (host, port) = match authority.rsplit_once(':').filter(|_| !authority.ends_with(']')) {
        Some((_, port)) if port.starts_with(['0', '+']) => return None,
        Some((host, port)) => (host, port.parse().ok()?),
        None => (authority, 443),
    };
    if let Some(v6) = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        return v6.parse::<std::net::Ipv6Addr>().is_ok().then_some((v6, port));
    }
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.');
    (!host.is_empty() && host.bytes().all(is_plain)).then_some((host, port))
}

pub(crate) fn request_headers(sent: &HeaderMap) -> HeaderMap {
    let passed = sent.iter().filter(|(name, _)| REQUEST_HEADERS.contains(&name.as_str()));
    passed.map(|(name, value)| (name.clone(), value.clone())).collect()
}

pub(crate) fn clean_answer(headers: &mut HeaderMap) {
    for name in DROPPED_ANSWER_HEADERS {
        headers.remove(name);
    }
}

/// What a connection to the HTTPS port speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    Tls,
    IceTcp,
}

impl Protocol {
    /// TLS begins with a handshake record, ICE-TCP with the high byte of a check's length.
    pub(crate) fn of(first_byte: u8) -> Option<Self> {
        match first_byte {
            0x16 => Some(Self::Tls),
            0..=2 => Some(Self::IceTcp),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn only_plain_paths_of_guests_have_a_site() {
        for path in ["/g/R3/", "/g/R3/check", "/g/R3/assets/check-B_x.js", "/g/R3/position/"] {
            assert_eq!(site_of(path).unwrap().as_str(), "R3");
        }
        let others = "/ * /g /g/ /g/R3 /G/R3/x //g/R3/x /api/v1/status /g//x /g/../x /g/R3//x \
            /g/R3/../../api /g/R3/%2e%2e/x /g/R3/..;/x /g/R3/a\\b /g/R%33/x /g/堰/x";
        for path in others.split(' ') {
            assert_eq!(site_of(path), None, "{path}");
        }
    }

    #[test]
    fn a_url_is_a_host_and_perhaps_a_port() {
        assert_eq!(origin("https://weir.example.cn"), Some(("weir.example.cn", 443)));
        assert_eq!(origin("https://192.0.2.1:8443"), Some(("192.0.2.1", 8443)));
        assert_eq!(origin("https://[2001:db8::1]"), Some(("2001:db8::1", 443)));
        assert_eq!(origin("https://[::1]:9"), Some(("::1", 9)));
        let others = "http://a https:// https://a/ https://a:0 https://a: https://a@b https://a\"b \
            https://::1 https://[a] https://a:70000 javascript:x";
        for url in others.split(' ') {
            assert_eq!(origin(url), None, "{url}");
        }
    }

    proptest! {
        #[test]
        fn a_path_that_passes_stays_below_its_site_when_it_is_resolved(
            path in r"/g/(R3|\.\.|)(/(a|\.|\.\.|%2e%2E|%2f|\\|)){0,6}",
        ) {
            if let Some(site) = site_of(&path) {
                let decoded = path.replace("%2e%2E", "..").replace("%2f", "/").replace('\\', "/");
                let mut resolved = Vec::new();
                for segment in decoded.split('/').filter(|one| !matches!(*one, "" | ".")) {
                    if segment == ".." { resolved.pop(); } else { resolved.push(segment); }
                }
                prop_assert!(resolved.starts_with(&["g", site.as_str()]));
            }
        }
    }
}
