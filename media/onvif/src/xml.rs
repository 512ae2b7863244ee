//! A bounded tree of an answer. Elements go by their local names, for cameras get namespaces
//! wrong. A document type is refused, so no entity is ever expanded.

use std::borrow::Cow;

use encoding_rs::GB18030;
use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};

/// A driver reads no more of an answer. A recorder's profiles take some 6 kB each.
pub const ANSWER_BYTES_MAX: usize = 2 << 20;
const DEPTH_MAX: usize = 32;
const ELEMENTS_MAX: usize = 50_000;
const SHOWN_CHARS_MAX: usize = 160;

#[derive(Debug, Default)]
pub(crate) struct Element {
    pub(crate) name: String,
    /// The only attribute that matters here.
    pub(crate) token: String,
    text: String,
    pub(crate) children: Vec<Element>,
}

impl Element {
    pub(crate) fn parse(bytes: &[u8]) -> Option<Self> {
        if bytes.len() > ANSWER_BYTES_MAX {
            return None;
        }
        let text = decoded(bytes);
        let mut reader = Reader::from_str(&text);
        // Stream addresses come with a bare `&`.
        reader.config_mut().allow_dangling_amp = true;
        reader.config_mut().expand_empty_elements = true;
        let (mut open, mut count) = (Vec::<Self>::new(), 0);
        while open.len() <= DEPTH_MAX && count <= ELEMENTS_MAX {
            match (reader.read_event().ok()?, open.last_mut()) {
                (Event::Start(start), _) => {
                    count += 1;
                    open.push(Self::begin(&start));
                }
                (Event::End(_), _) => {
                    let done = open.pop()?;
                    let Some(parent) = open.last_mut() else { return Some(done) };
                    parent.children.push(done);
                }
                (Event::Text(text), Some(inner)) => inner.text.push_str(&text),
                (Event::CData(text), Some(inner)) => inner.text.push_str(&text),
                (Event::GeneralRef(name), Some(inner)) => {
                    inner.text.push_str(&unescaped(&format!("&{};", &*name)));
                }
                (Event::Eof | Event::DocType(_), _) => return None,
                _ => {}
            }
        }
        None
    }

    fn begin(start: &BytesStart<'_>) -> Self {
        let token = start.try_get_attribute("token").ok().flatten();
        Self {
            name: start.local_name().into_inner().to_owned(),
            token: token.map(|one| unescaped(&one.value)).unwrap_or_default(),
            ..Self::default()
        }
    }

    pub(crate) fn all(&self, name: &'static str) -> impl Iterator<Item = &Self> {
        self.children.iter().filter(move |child| child.name == name)
    }

    /// The first element down a path such as `Code/Subcode`.
    pub(crate) fn at(&self, path: &str) -> Option<&Self> {
        path.split('/').try_fold(self, |at, name| at.children.iter().find(|one| one.name == name))
    }

    /// Empty where there is no such element.
    pub(crate) fn text(&self, path: &str) -> &str {
        self.at(path).map_or("", |one| one.text.trim())
    }
}

/// Chinese cameras write names in GBK whatever they declare, or cut UTF-8 within a character.
fn decoded(document: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = str::from_utf8(document) {
        return Cow::Borrowed(text);
    }
    let mut text = String::new();
    // No character of GBK holds this byte.
    for field in document.split_inclusive(|byte| *byte == b'<') {
        let mut chunks = field.utf8_chunks();
        let (start, rest) = (chunks.next(), chunks.next());
        // Pairs of GBK often pass for UTF-8's shorter characters.
        let is_wide = start.is_some_and(|one| one.valid().chars().any(|c| c.len_utf8() > 2));
        if is_wide && rest.is_none_or(|rest| rest.valid() == "<") {
            text.extend(field.utf8_chunks().map(|chunk| chunk.valid()));
        } else {
            text.push_str(&GB18030.decode_without_bom_handling(field).0);
        }
    }
    Cow::Owned(text)
}

fn unescaped(written: &str) -> String {
    unescape(written).as_deref().unwrap_or(written).to_owned()
}

/// A camera's words, fit for one line of a list or a log.
pub(crate) fn shown(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(SHOWN_CHARS_MAX).collect()
}
