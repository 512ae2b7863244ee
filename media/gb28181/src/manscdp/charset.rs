//! Devices declare one character set and send another, so the bytes decide.

use std::borrow::Cow;

use encoding_rs::{GB18030, GBK};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Charset {
    /// Read as GB18030 and written as GBK, which both contain it.
    #[default]
    Gb2312,
    Utf8,
}

/// Characters of three or four bytes. Pairs of GBK often pass for UTF-8's shorter ones.
fn wide_characters(text: &str) -> usize {
    text.chars().filter(|character| character.len_utf8() > 2).count()
}

impl Charset {
    /// What a body is written in. Its declaration counts only where the bytes leave it open.
    pub fn of(body: &[u8]) -> Self {
        let Ok(text) = str::from_utf8(body) else { return Self::Gb2312 };
        let mut declaration = body.get(..64).unwrap_or(body).windows(5);
        if wide_characters(text) > 0 || declaration.any(|word| word.eq_ignore_ascii_case(b"utf-8"))
        {
            Self::Utf8
        } else {
            Self::Gb2312
        }
    }

    /// One field. Platforms mix their devices' sets, and cut names in the middle of a character.
    pub(super) fn decode(self, field: &[u8]) -> Cow<'_, str> {
        let whole = match str::from_utf8(field) {
            Err(error) if error.error_len().is_none() => &field[..error.valid_up_to()],
            _ => field,
        };
        match str::from_utf8(whole) {
            Ok(text) if self == Self::Utf8 || wide_characters(text) > 1 => Cow::Borrowed(text),
            _ => GB18030.decode_without_bom_handling(field).0,
        }
    }

    /// A document with its declaration. What GBK lacks becomes a numeric reference.
    pub(super) fn document(self, xml: &str) -> Vec<u8> {
        let declared = |name: &str| format!("<?xml version=\"1.0\" encoding=\"{name}\"?>\r\n{xml}");
        match self {
            Self::Gb2312 => GBK.encode(&declared("GB2312")).0.into_owned(),
            Self::Utf8 => declared("UTF-8").into_bytes(),
        }
    }
}
