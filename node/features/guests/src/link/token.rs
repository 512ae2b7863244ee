//! The secret of a link. It follows from a node's signature, so no disk has to hold it.

use std::fmt;

use axum::http::{HeaderMap, header};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use weir_model::id::{Hash, RecordId, WallMs};

/// Keeps the signature apart from all else that a node signs.
const SIGNED_PREFIX: &[u8] = b"weir guest link\0";
const TOKEN_CHARS: usize = 22;

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkToken([u8; 16]);

impl LinkToken {
    /// Ed25519 is deterministic (RFC 8032 §8.2), so the same node always derives the same token.
    pub fn derive(id: RecordId, expires: WallMs, sign: impl Fn(&[u8]) -> [u8; 64]) -> Self {
        let signature = sign(&[SIGNED_PREFIX, &id.0, &expires.0.to_be_bytes()].concat());
        Self(Hash::of(&[b"link token", &signature]).0.first_chunk().copied().unwrap_or_default())
    }

    fn read(text: &str) -> Option<Self> {
        let text = Some(text).filter(|text| text.len() == TOKEN_CHARS)?;
        URL_SAFE_NO_PAD.decode(text).ok()?.try_into().ok().map(Self)
    }

    pub fn shown_in(headers: &HeaderMap) -> Option<Self> {
        let (scheme, text) = headers.get(header::AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
        Self::read(text.trim()).filter(|_| scheme.eq_ignore_ascii_case("bearer"))
    }

    /// It ends in a letter, so a messaging app does not take its end for punctuation.
    fn reveal(self) -> String {
        URL_SAFE_NO_PAD.encode(self.0)
    }

    /// Browsers send a fragment to no server, so the token reaches no log on the way.
    pub fn address(self, page: &str) -> String {
        format!("{page}#{}", self.reveal())
    }

    /// What the record holds.
    pub fn hash(self) -> Hash {
        Hash::of(&[b"link token hash", &self.0])
    }
}

impl fmt::Debug for LinkToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LinkToken")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::LinkToken;

    proptest! {
        #[test]
        fn a_token_has_one_spelling(bytes: [u8; 16], nth in 0..22_usize, other: char) {
            let text = LinkToken(bytes).reveal();
            prop_assert_eq!(LinkToken::read(&text), Some(LinkToken(bytes)));
            prop_assert!(text.ends_with(|last: char| last.is_ascii_alphabetic()));
            let altered = format!("{}{other}{}", &text[..nth], &text[nth + 1..]);
            prop_assert_eq!(LinkToken::read(&altered) == Some(LinkToken(bytes)), altered == text);
        }
    }
}
