//! The door to rsipstack: how URIs and hosts are read. The only file that names
//! it. Refuses to let its types out, so that another reader could stand here.

use std::borrow::Cow;

use rsipstack::sip::{Host, HostWithPort, Scheme, parse_uri};

use super::head::TEXT_BYTES_MAX;

/// Longest URI looked at, in bytes.
const URI_BYTES_MAX: usize = 512;

/// What this node wants to know of a URI.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Uri {
    /// `sip:`; `user` as it was written.
    Sip { user: String, host: String, port: Option<u16> },
    /// `tel:`, its visual separators taken out.
    Tel { number: String },
    /// `sips:`: nobody here has a certificate for it.
    Sips { user: String },
    /// `urn:service:sos` and what stands behind it (RFC 5031): the number that means the
    /// same.
    Sos { number: &'static str },
    /// Every other scheme.
    Other,
}

impl Uri {
    /// `None` when it is no URI at all.
    pub(crate) fn read(text: &str) -> Option<Self> {
        if text.len() > URI_BYTES_MAX
            || text.bytes().any(|b| b <= b' ' || b == 0x7f || b"<>\"".contains(&b))
        {
            return None;
        }
        if let Some(number) = sos(text) {
            return Some(Self::Sos { number });
        }
        let (user, text) = split_user(text)?;
        let uri = parse_uri(&text).ok()?;
        match &uri.scheme {
            Some(Scheme::Sip) => {
                let (host, port) = host_and_port(&uri.host_with_port)?;
                Some(Self::Sip { user: user.into(), host, port })
            }
            Some(Scheme::Other(name)) if name.eq_ignore_ascii_case("tel") => {
                let number = uri.host_with_port.to_string();
                let number: String =
                    number.chars().filter(|c| !matches!(c, '-' | '.' | '(' | ')')).collect();
                (!number.is_empty()).then_some(Self::Tel { number })
            }
            Some(Scheme::Sips) => Some(Self::Sips { user: user.into() }),
            Some(_) => Some(Self::Other),
            None => None,
        }
    }

    /// The number it names, if it names one; without parameters, such as `phone-context`.
    pub(crate) fn number(&self) -> Option<&str> {
        let written = match self {
            Self::Sip { user, .. } | Self::Sips { user } => user,
            Self::Tel { number } => number,
            Self::Sos { number } => return Some(number),
            Self::Other => return None,
        };
        written.split(';').next().filter(|number| !number.is_empty())
    }
}

/// The user part of a SIP URI, and the URI without it. RFC 3261 §25.1 lets a user part hold
/// what ends a host: `;`, `?`, `/` and more. `None`: there is one, and it is none.
fn split_user(text: &str) -> Option<(&str, Cow<'_, str>)> {
    let (scheme, rest) = text.split_once(':')?;
    let sip = ["sip", "sips"].iter().any(|known| scheme.eq_ignore_ascii_case(known));
    let Some((info, host)) = rest.rsplit_once('@').filter(|_| sip) else {
        // `sip:112`: a telephone without a server. No host's name is a number.
        let number = rest.split([';', '?']).next().filter(|host| sip && is_number(host));
        return Some(match number {
            Some(number) => (number, format!("{scheme}:localhost").into()),
            None => ("", text.into()),
        });
    };
    // What follows a colon is a password, which nobody should send.
    let user = info.split(':').next().filter(|user| !user.is_empty() && !user.contains('@'))?;
    Some((user, format!("{scheme}:{host}").into()))
}

fn is_number(host: &str) -> bool {
    let digits = host.strip_prefix('+').unwrap_or(host);
    !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit() || b == b'#' || b == b'*')
}

/// What `urn:service:sos` and its sub-services are dialled as in this country.
fn sos(text: &str) -> Option<&'static str> {
    let name = text.split([';', '?', '#']).next().unwrap_or(text).to_ascii_lowercase();
    let service = name.strip_prefix("urn:service:sos")?;
    match service {
        ".police" => Some("110"),
        ".fire" => Some("119"),
        ".ambulance" => Some("120"),
        _ => (service.is_empty() || service.starts_with('.')).then_some("112"),
    }
}

/// A `host:port` as it stands in a Via; the host without brackets.
pub(crate) fn host_port(text: &str) -> Option<(String, Option<u16>)> {
    if text.len() > URI_BYTES_MAX {
        return None;
    }
    host_and_port(&HostWithPort::try_from(text).ok()?)
}

fn host_and_port(at: &HostWithPort) -> Option<(String, Option<u16>)> {
    let port = at.port.as_ref().map(|port| port.0);
    match &at.host {
        Host::IpAddr(ip) => Some((ip.to_string(), port)),
        Host::Domain(name) => {
            let fits = |b: u8| b.is_ascii_alphanumeric() || b"-._".contains(&b);
            let fits = !name.0.is_empty() && name.0.bytes().all(fits);
            fits.then(|| (name.0.to_ascii_lowercase(), port))
        }
    }
}

/// The number in a Request-URI, unescaped and without parameters.
pub(crate) fn dialled_number(uri: &str) -> Option<String> {
    let uri = Uri::read(uri)?;
    let number = unescaped(uri.number()?.split(';').next()?)?;
    let fits = !number.is_empty() && number.len() <= TEXT_BYTES_MAX;
    (fits && !number.chars().any(char::is_control)).then_some(number)
}

/// Without `%` escapes (§19.1.2).
pub(crate) fn unescaped(written: &str) -> Option<String> {
    let mut bytes = written.bytes();
    let mut out = Vec::new();
    while let Some(byte) = bytes.next() {
        if byte != b'%' {
            out.push(byte);
            continue;
        }
        let (high, low) = (hex(bytes.next()?)?, hex(bytes.next()?)?);
        out.push(high * 16 + low);
    }
    String::from_utf8(out).ok()
}

fn hex(digit: u8) -> Option<u8> {
    char::from(digit).to_digit(16).and_then(|value| u8::try_from(value).ok())
}
