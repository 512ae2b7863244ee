//! The head of a message, line by line, before anything is believed of it.
//! Works on bytes, since names in GB18030 come unannounced; refuses heads
//! without an end in sight, and keeps what it does not understand as it came.

use std::borrow::Cow;

use serde::{Deserialize, Serialize, Serializer};

/// Longest head, start line and fields, in bytes.
pub(crate) const HEAD_BYTES_MAX: usize = 16 * 1024;
/// Longest body taken, in bytes.
pub(crate) const BODY_BYTES_MAX: usize = 32 * 1024;
/// Most fields of a head.
pub(crate) const FIELDS_MAX: usize = 128;
const FIELDS_USUAL: usize = 16;

/// The fields this node reads; compact forms are the same (RFC 3261 §7.3.3).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Name {
    Authorization,
    CallId,
    Contact,
    ContentLength,
    ContentType,
    CSeq,
    Event,
    Expires,
    From,
    MaxForwards,
    MinExpires,
    MinSe,
    PAssertedIdentity,
    PCalledPartyId,
    Path,
    Privacy,
    ProxyAuthenticate,
    RAck,
    Reason,
    RecordRoute,
    ReferSub,
    ReferTo,
    Require,
    RSeq,
    ServiceRoute,
    SessionExpires,
    Supported,
    To,
    Via,
    WwwAuthenticate,
    Other,
    Subject,
    UserAgent,
}

const NAMES: [(&str, &str, Name); 32] = [
    ("Authorization", "", Name::Authorization),
    ("Call-ID", "i", Name::CallId),
    ("Contact", "m", Name::Contact),
    ("Content-Length", "l", Name::ContentLength),
    ("Content-Type", "c", Name::ContentType),
    ("CSeq", "", Name::CSeq),
    ("Event", "o", Name::Event),
    ("Expires", "", Name::Expires),
    ("From", "f", Name::From),
    ("Max-Forwards", "", Name::MaxForwards),
    ("Min-Expires", "", Name::MinExpires),
    ("Min-SE", "", Name::MinSe),
    ("P-Asserted-Identity", "", Name::PAssertedIdentity),
    ("P-Called-Party-ID", "", Name::PCalledPartyId),
    ("Path", "", Name::Path),
    ("Privacy", "", Name::Privacy),
    ("Proxy-Authenticate", "", Name::ProxyAuthenticate),
    ("RAck", "", Name::RAck),
    ("Reason", "", Name::Reason),
    ("Record-Route", "", Name::RecordRoute),
    ("Refer-Sub", "", Name::ReferSub),
    ("Refer-To", "r", Name::ReferTo),
    ("Require", "", Name::Require),
    ("RSeq", "", Name::RSeq),
    ("Service-Route", "", Name::ServiceRoute),
    ("Session-Expires", "x", Name::SessionExpires),
    ("Subject", "s", Name::Subject),
    ("Supported", "k", Name::Supported),
    ("To", "t", Name::To),
    ("User-Agent", "", Name::UserAgent),
    ("Via", "v", Name::Via),
    ("WWW-Authenticate", "", Name::WwwAuthenticate),
];
/// Longest number or name.
pub(crate) const TEXT_BYTES_MAX: usize = 256;

impl Name {
    fn read(name: &[u8]) -> Self {
        let named = |long: &str| name.eq_ignore_ascii_case(long.as_bytes());
        let known = NAMES
            .iter()
            .find(|(long, short, _)| named(long) || (!short.is_empty() && named(short)));
        known.map_or(Self::Other, |(_, _, name)| *name)
    }
}

/// One field, unfolded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Field {
    #[serde(serialize_with = "serialize_name")]
    pub(crate) name: Name,
    pub(crate) value: Vec<u8>,
}

/// An INVITE is kept for the next life, perhaps of an older version: of a name that this one
/// does not know, nothing there is needed.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks for a reference")]
fn serialize_name<S: Serializer>(name: &Name, to: S) -> Result<S::Ok, S::Error> {
    match name {
        Name::Event
        | Name::MinExpires
        | Name::PAssertedIdentity
        | Name::PCalledPartyId
        | Name::Privacy
        | Name::ProxyAuthenticate
        | Name::RAck
        | Name::Reason
        | Name::ReferSub
        | Name::ReferTo
        | Name::RSeq
        | Name::ServiceRoute
        | Name::Subject
        | Name::UserAgent
        | Name::WwwAuthenticate => Name::Other.serialize(to),
        known => known.serialize(to),
    }
}

/// What is wrong with a head that has nonetheless been taken apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Flaw {
    /// It never ended.
    Truncated,
    /// A line without a colon, or with a name that is none.
    BadLine,
    TooManyFields,
    TooLong,
}

/// A head taken apart.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct MessageHead {
    pub(crate) start: Vec<u8>,
    pub(crate) fields: Vec<Field>,
    pub(crate) flaw: Option<Flaw>,
}

impl MessageHead {
    /// Takes the head off `bytes` and says where the body begins. `None` when
    /// there is nothing but line ends.
    pub(crate) fn read(bytes: &[u8]) -> Option<(Self, usize)> {
        // RFC 3261 §7.5: line ends before a message are no part of it.
        let blank = bytes.iter().take_while(|b| matches!(b, b'\r' | b'\n')).count();
        let mut lines = HeadLines { rest: bytes.get(blank..)?, at: blank };
        let start = lines.next()?.trim_ascii().to_vec();
        let mut head = Self { start, fields: Vec::with_capacity(FIELDS_USUAL), flaw: None };
        loop {
            let Some(line) = lines.next() else {
                head.fault(Flaw::Truncated);
                return Some((head, bytes.len()));
            };
            if line.is_empty() {
                return Some((head, lines.at));
            }
            if lines.at > HEAD_BYTES_MAX + blank {
                head.fault(Flaw::TooLong);
                return Some((head, bytes.len()));
            }
            head.line(line);
        }
    }

    fn fault(&mut self, flaw: Flaw) {
        self.flaw = self.flaw.or(Some(flaw));
    }

    fn line(&mut self, line: &[u8]) {
        if matches!(line.first(), Some(b' ' | b'\t')) {
            match self.fields.last_mut() {
                Some(field) => {
                    field.value.push(b' ');
                    field.value.extend_from_slice(line.trim_ascii());
                }
                None => self.fault(Flaw::BadLine),
            }
            return;
        }
        let Some(colon) = line.iter().position(|b| *b == b':') else {
            return self.fault(Flaw::BadLine);
        };
        let (name, value) = line.split_at(colon);
        let name = name.trim_ascii_end();
        if name.is_empty() || !name.iter().all(|b| is_token(*b)) {
            return self.fault(Flaw::BadLine);
        }
        if self.fields.len() >= FIELDS_MAX {
            return self.fault(Flaw::TooManyFields);
        }
        let value = value.strip_prefix(b":").unwrap_or_default().trim_ascii().to_vec();
        self.fields.push(Field { name: Name::read(name), value });
    }

    /// The values of all fields of this name, as they came.
    pub(crate) fn all(&self, name: Name) -> impl Iterator<Item = &[u8]> {
        self.fields.iter().filter(move |field| field.name == name).map(|f| f.value.as_slice())
    }

    /// The first value.
    pub(crate) fn first(&self, name: Name) -> Option<&[u8]> {
        self.all(name).next()
    }

    /// The elements of all fields of this name, commas taken apart.
    pub(crate) fn elements(&self, name: Name) -> Vec<&[u8]> {
        self.each_element(name).collect()
    }

    pub(crate) fn each_element(&self, name: Name) -> impl Iterator<Item = &[u8]> {
        self.all(name).flat_map(|value| parts(value, b',')).filter(|e| !e.is_empty())
    }

    /// A field that may only be there once, as text.
    pub(crate) fn only(&self, name: Name) -> Option<Cow<'_, str>> {
        let mut all = self.all(name);
        let first = all.next()?;
        all.next().is_none().then(|| String::from_utf8_lossy(first))
    }
}

/// Lines up to an LF, without it and a CR before it. What comes after the last
/// LF is no line.
struct HeadLines<'a> {
    rest: &'a [u8],
    at: usize,
}

impl<'a> Iterator for HeadLines<'a> {
    type Item = &'a [u8];

    fn next(&mut self) -> Option<&'a [u8]> {
        let end = self.rest.iter().position(|b| *b == b'\n')?;
        let (line, rest) = self.rest.split_at_checked(end)?;
        self.rest = rest.get(1..)?;
        self.at += end + 1;
        Some(line.strip_suffix(b"\r").unwrap_or(line))
    }
}

/// RFC 3261 §25.1.
pub(crate) fn is_token(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-.!%*_+`'~".contains(&byte)
}

/// Whether every quoted text in it ends, and no angle bracket stands outside one.
pub(crate) fn is_closed(text: &[u8]) -> bool {
    let (mut quoted, mut escaped) = (false, false);
    for byte in text {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if quoted => escaped = true,
            b'"' => quoted = !quoted,
            b'<' | b'>' if !quoted => return false,
            _ => {}
        }
    }
    !quoted
}

/// Parts of `text` between `by`, where it stands neither in quotes nor between
/// angle brackets; each trimmed.
pub(crate) fn split(text: &[u8], by: u8) -> Vec<&[u8]> {
    parts(text, by).collect()
}

/// The same, one at a time.
pub(crate) fn parts(text: &[u8], by: u8) -> impl Iterator<Item = &[u8]> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let text = rest?;
        let end = separator(text, by).unwrap_or(text.len());
        rest = text.get(end + 1..);
        Some(text.get(..end)?.trim_ascii())
    })
}

fn separator(text: &[u8], by: u8) -> Option<usize> {
    if !text.contains(&by) {
        return None;
    }
    let (mut quoted, mut angle, mut escaped) = (false, false, false);
    for (at, byte) in text.iter().enumerate() {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if quoted => escaped = true,
            b'"' if !angle => quoted = !quoted,
            _ if quoted => {}
            b'<' => angle = true,
            b'>' => angle = false,
            byte if *byte == by && !angle => return Some(at),
            _ => {}
        }
    }
    None
}

/// A parameter's value: `;name=value`, or empty for `;name`. Quotes are taken off.
pub(crate) fn parameter(parameters: &[&[u8]], name: &str) -> Option<String> {
    parameters.iter().find_map(|parameter| {
        let mut sides = parameter.splitn(2, |b| *b == b'=');
        let key = sides.next()?.trim_ascii();
        let value = sides.next().unwrap_or_default().trim_ascii();
        let value = value.strip_prefix(b"\"").and_then(|v| v.strip_suffix(b"\"")).unwrap_or(value);
        let found = key.eq_ignore_ascii_case(name.as_bytes());
        found.then(|| String::from_utf8_lossy(value).into_owned())
    })
}

/// `"Name" <uri>;parameters` or `uri;parameters`, taken apart.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Address<'a> {
    pub(crate) uri: String,
    pub(crate) parameters: Vec<&'a [u8]>,
}

impl<'a> Address<'a> {
    /// `None` when no URI can stand there.
    pub(crate) fn read(value: &'a [u8]) -> Option<Self> {
        let mut parts = parts(value, b';');
        let first = parts.next()?;
        let uri = match after_angle_bracket(first) {
            Some(inside) => {
                let end = inside.iter().position(|b| *b == b'>')?;
                // Nothing but blanks between '>' and the first ';'.
                let after = inside.get(end + 1..)?;
                after.trim_ascii().is_empty().then_some(inside.get(..end)?)?
            }
            None => first,
        };
        let uri = String::from_utf8_lossy(uri.trim_ascii()).into_owned();
        (!uri.is_empty()).then(|| Self { uri, parameters: parts.collect() })
    }

    pub(crate) fn parameter(&self, name: &str) -> Option<String> {
        parameter(&self.parameters, name)
    }
}

/// What stands before the '<', without quotes: a person's name, as its telephone shows it.
pub(crate) fn display_name(value: &[u8]) -> Option<String> {
    let inside = after_angle_bracket(value)?.len();
    let before = value.get(..value.len().checked_sub(inside + 1)?)?.trim_ascii();
    let quoted = before.strip_prefix(b"\"").and_then(|name| name.strip_suffix(b"\""));
    // Names in GB18030 come unannounced, and are no UTF-8.
    let name = std::str::from_utf8(quoted.unwrap_or(before)).ok()?;
    let plain = name.replace("\\\"", "\"").replace("\\\\", "\\");
    let plain: String = plain.chars().filter(|c| !c.is_control()).take(64).collect();
    (!plain.trim().is_empty()).then(|| plain.trim().to_owned())
}

/// What follows the '<' that is not part of a quoted name.
fn after_angle_bracket(text: &[u8]) -> Option<&[u8]> {
    let (mut quoted, mut escaped) = (false, false);
    for (at, byte) in text.iter().enumerate() {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if quoted => escaped = true,
            b'"' => quoted = !quoted,
            b'<' if !quoted => return text.get(at + 1..),
            _ => {}
        }
    }
    None
}
