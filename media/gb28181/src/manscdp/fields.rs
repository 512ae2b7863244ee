//! A body as a flat list of the elements that we know. An XML parser would stop at the first raw
//! `<`, stray end tag or control character, and devices send all of these. Here only a known name
//! makes a tag, and nesting is not trusted, so damage ends where the next known element begins.

use std::str::FromStr;

use super::{Charset, MANSCDP_TEXT_MAX};

pub(super) const ROOTS: [&str; 4] = ["Query", "Response", "Notify", "Control"];
const NAMES: &str = "Query Response Notify Control CmdType SN DeviceID Item DeviceList SumNum \
    Name Manufacturer Model CivilCode Address Parental ParentID Status Longitude Latitude PTZType \
    Event Result DeviceName Firmware Channel Online DeviceTime AlarmPriority AlarmMethod AlarmTime \
    AlarmDescription AlarmType Interval Time Speed Direction Altitude PTZCmd IFameCmd IFrameCmd \
    PresetID PresetName SourceID TargetID CaptureTime";
/// The most bytes between a tag's brackets.
const TAG_MAX: usize = 256;
/// Enough for the longest text, were all of it written as numeric references.
const VALUE_MAX: usize = 12 * MANSCDP_TEXT_MAX;

#[derive(Debug, Clone, Copy)]
pub(super) struct Field<'a> {
    pub(super) name: &'static str,
    value: &'a [u8],
}

struct KnownTag {
    name: &'static str,
    is_end: bool,
    is_empty: bool,
    length: usize,
}

/// The tag at the start of `bytes`, which begin with `<`.
fn known_tag(bytes: &[u8], names: &[&'static str]) -> Option<KnownTag> {
    let rest = bytes.get(1..)?;
    let end = rest.iter().take(TAG_MAX).position(|byte| matches!(*byte, b'<' | b'>'))?;
    let inside = rest[..=end].strip_suffix(b">")?;
    let bare = inside.strip_prefix(b"/").unwrap_or(inside);
    let word = bare.split(|byte| byte.is_ascii_whitespace() || *byte == b'/').next()?;
    let name = *names.iter().find(|name| name.as_bytes().eq_ignore_ascii_case(word))?;
    let (is_end, is_empty) = (inside.starts_with(b"/"), inside.ends_with(b"/"));
    Some(KnownTag { name, is_end, is_empty, length: end + 2 })
}

/// The value of an element whose own end tag is missing: up to a misspelt one, or else nothing.
fn before_end_tag(bytes: &[u8]) -> &[u8] {
    let value = &bytes[..bytes.windows(2).position(|pair| pair == b"</").unwrap_or(0)];
    if value.contains(&b'<') { &[] } else { value }
}

/// Some devices write `<Notify CmdType="Keepalive" SN="1">` for these two elements.
fn root_attributes<'a>(element: &str, tag: &'a [u8]) -> Vec<Field<'a>> {
    if !ROOTS.contains(&element) {
        return Vec::new();
    }
    let pieces: Vec<&[u8]> = tag.split(|byte| matches!(*byte, b'"' | b'\'')).collect();
    let attribute = |&[before, value]: &[&'a [u8]; 2]| {
        let word = before.strip_suffix(b"=")?.rsplit(u8::is_ascii_whitespace).next()?;
        let name = ["CmdType", "SN"].into_iter().find(|name| name.as_bytes() == word)?;
        Some(Field { name, value })
    };
    pieces.as_chunks().0.iter().filter_map(attribute).collect()
}

pub(super) fn scan(body: &[u8]) -> Vec<Field<'_>> {
    let names: Vec<&'static str> = NAMES.split(' ').collect();
    let mut fields = Vec::new();
    let mut open: Option<(&'static str, usize)> = None;
    for (at, _) in body.iter().enumerate().filter(|(_, byte)| **byte == b'<') {
        let Some(tag) = known_tag(&body[at..], &names) else { continue };
        if let Some((name, start)) = open.take() {
            let value = body.get(start..at).unwrap_or_default();
            let is_closed = tag.is_end && tag.name == name;
            let value = if is_closed { value } else { before_end_tag(value) };
            fields.push(Field { name, value });
        }
        let attributes = root_attributes(tag.name, &body[at..at + tag.length]);
        if tag.is_empty || !attributes.is_empty() {
            fields.push(Field { name: tag.name, value: &[] });
            fields.extend(attributes);
        } else if !tag.is_end {
            open = Some((tag.name, at + tag.length));
        }
    }
    fields.extend(open.map(|(name, start)| Field { name, value: before_end_tag(&body[start..]) }));
    fields
}

/// An `&` that begins no reference stays as it is.
fn resolve_references(text: &str) -> String {
    let mut pieces = text.split('&');
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let piece = format!("&{piece}");
        plain.push_str(quick_xml::escape::unescape(&piece).as_deref().unwrap_or(piece.as_str()));
    }
    plain
}

/// The fields of a message or of one item. The first of each name counts.
#[derive(Debug, Clone, Copy)]
pub(super) struct FieldGroup<'a> {
    pub(super) fields: &'a [Field<'a>],
    pub(super) charset: Charset,
}

impl FieldGroup<'_> {
    pub(super) fn has(self, name: &str) -> bool {
        self.fields.iter().any(|field| field.name == name)
    }

    pub(super) fn text(self, name: &str) -> String {
        let field = self.fields.iter().find(|field| field.name == name);
        let value = field.map(|field| field.value.trim_ascii()).unwrap_or_default();
        let text = self.charset.decode(value.get(..VALUE_MAX).unwrap_or(value));
        let text = match text.strip_prefix("<![CDATA[") {
            Some(literal) => literal.strip_suffix("]]>").unwrap_or(literal).to_owned(),
            None => resolve_references(&text),
        };
        text.chars().filter(|character| !character.is_control()).take(MANSCDP_TEXT_MAX).collect()
    }

    pub(super) fn number<T: FromStr>(self, name: &str) -> Option<T> {
        self.text(name).parse().ok()
    }

    /// What comes before the first item, and the items. A second `key` also begins an item, for
    /// the tags of the items themselves may be wrong.
    pub(super) fn split(self, key: &str, is_key_in_head: bool) -> (Self, Vec<Self>) {
        let mut starts = Vec::new();
        let mut has_key = !is_key_in_head;
        for (at, field) in self.fields.iter().enumerate() {
            let is_key = field.name == key;
            if field.name == "Item" || (is_key && has_key) {
                starts.push(at);
                has_key = false;
            }
            has_key |= is_key;
        }
        starts.push(self.fields.len());
        let group = |from: usize, to: usize| Self { fields: &self.fields[from..to], ..self };
        let items = starts.windows(2).map(|pair| group(pair[0], pair[1]));
        // An empty `<Item/>` is how some say that there are none.
        let items = items.filter(|item| item.fields.iter().any(|field| field.name != "Item"));
        (group(0, starts[0]), items.collect())
    }
}
