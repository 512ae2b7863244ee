//! As much of SIP as these telephones read and write: messages with their
//! headers, where sound goes, and digest challenges by MD5. It refuses everything
//! that no server sends them.

use std::net::{IpAddr, SocketAddr};

use anyhow::{Context, Result};
use md5::{Digest, Md5};

/// A number, its password and which of the telephones' addresses it is at.
#[derive(Debug, Clone)]
pub struct User {
    pub number: String,
    pub password: String,
    pub place: usize,
}

/// A SIP request or response.
#[derive(Debug)]
pub struct Message {
    /// Its first line.
    pub first: String,
    /// `None`: a request.
    pub status: Option<u16>,
    pub method: String,
    headers: Vec<(String, String)>,
    pub(super) body: String,
}

impl Message {
    pub fn read(bytes: &[u8]) -> Option<Self> {
        let text = String::from_utf8_lossy(bytes);
        let (head, body) = text.split_once("\r\n\r\n")?;
        let mut lines = head.lines();
        let first = lines.next()?.to_owned();
        let mut words = first.split(' ');
        let (method, second) = (words.next()?.to_owned(), words.next()?);
        let status = if method == "SIP/2.0" { Some(second.parse().ok()?) } else { None };
        let header = |line: &str| {
            let (name, value) = line.split_once(':')?;
            Some((name.trim().to_lowercase(), value.trim().to_owned()))
        };
        let headers = lines.filter_map(header).collect();
        Some(Self { first, status, method, headers, body: body.to_owned() })
    }

    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        let named = self.headers.iter().filter(move |(one, _)| one == name);
        named.map(|(_, value)| value.as_str())
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.all(name).next()
    }

    /// The number that a request asks for.
    pub fn called(&self) -> &str {
        let target = self.first.split(' ').nth(1).unwrap_or_default();
        target.trim_start_matches("sip:").split(['@', ';']).next().unwrap_or_default()
    }

    pub fn contact(&self) -> Option<&str> {
        let contact = self.get("contact")?;
        let inside = contact.split_once('<').and_then(|(_, rest)| rest.split_once('>'));
        Some(inside.map_or(contact, |(uri, _)| uri))
    }

    /// Where its sender wants to hear.
    pub fn sound(&self) -> Option<SocketAddr> {
        let line = |start: &str| self.body.lines().find_map(|line| line.strip_prefix(start));
        let ip: IpAddr = line("c=IN IP4 ")?.trim().parse().ok()?;
        let port = line("m=audio ")?.split(' ').next()?.parse().ok()?;
        Some(SocketAddr::new(ip, port))
    }
}

/// Who wants to know who asks.
pub struct Challenge {
    header: &'static str,
    realm: String,
    nonce: String,
    opaque: Option<String>,
    qop: bool,
    /// The nonce was too old or forgotten; the password was not judged.
    pub stale: bool,
}

fn hash(text: &str) -> String {
    Md5::digest(text.as_bytes()).iter().map(|byte| format!("{byte:02x}")).collect()
}

impl Challenge {
    /// The one that MD5 answers.
    pub fn of(message: &Message) -> Option<Self> {
        let (name, header) = match message.status? {
            401 => ("www-authenticate", "Authorization"),
            407 => ("proxy-authenticate", "Proxy-Authorization"),
            _ => return None,
        };
        let is_md5 =
            |value: &&str| !value.contains("algorithm=") || value.contains("algorithm=MD5");
        let value = message.all(name).find(is_md5)?;
        let field = |name: &str| {
            let fields = value.trim_start_matches("Digest ").split(',');
            let mut fields = fields.filter_map(|one| one.trim().split_once('='));
            let (_, value) = fields.find(|(one, _)| *one == name)?;
            Some(value.trim_matches('"').to_owned())
        };
        let (opaque, qop) = (field("opaque"), field("qop").is_some());
        let stale = field("stale").is_some_and(|value| value.eq_ignore_ascii_case("true"));
        Some(Self { header, realm: field("realm")?, nonce: field("nonce")?, opaque, qop, stale })
    }

    /// A header line that answers it.
    ///
    /// # Errors
    /// When its nonce is too short to be one.
    pub fn answered(&self, user: &User, method: &str, uri: &str) -> Result<String> {
        let Self { header, realm, nonce, opaque, qop, .. } = self;
        let User { number, password, .. } = user;
        let own = hash(&format!("{number}:{realm}:{password}"));
        let asked = hash(&format!("{method}:{uri}"));
        let fresh = nonce.get(..8).context("a short nonce")?;
        let response = if *qop {
            hash(&format!("{own}:{nonce}:00000001:{fresh}:auth:{asked}"))
        } else {
            hash(&format!("{own}:{nonce}:{asked}"))
        };
        let mut line = format!(
            "{header}: Digest username=\"{number}\", realm=\"{realm}\", nonce=\"{nonce}\", \
             uri=\"{uri}\", response=\"{response}\", algorithm=MD5"
        );
        if *qop {
            line += &format!(", qop=auth, nc=00000001, cnonce=\"{fresh}\"");
        }
        if let Some(opaque) = opaque {
            line += &format!(", opaque=\"{opaque}\"");
        }
        Ok(line + "\r\n")
    }
}
