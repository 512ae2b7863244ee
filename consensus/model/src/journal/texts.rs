//! Personal and long texts of a fact. They lie behind what is hashed, in a block of their own,
//! and the hashed part holds only the salted hash of that block: so they can be erased, and the
//! journal still verifies. Without the salt, which goes with them, nobody finds out a telephone
//! number by trying them all.

use serde::{Deserialize, Serialize};

use super::fact::Fact;
use super::sealed::{Salt, SealedTexts};
use super::{About, FactBody};
use crate::both;
use crate::codec::{DecodeError, Stored};
use crate::id::{CallId, Hash};

/// Longest block of texts of one fact, in bytes.
pub const TEXTS_MAX_BYTES: usize = 8 << 10;
/// Longest line that a person writes where texts are sealed, in bytes.
pub const LONG_NOTE_MAX_BYTES: usize = 6_000;
/// What stands where a text was.
pub const ERASED: &str = both!("已删除", "erased");
/// At the end of a record: how long the block of texts before it is, big-endian.
const LENGTH_BYTES: usize = 4;
/// The first version of a fact's record that has such a block. Every later one has it too.
pub(super) const SEALED_VERSION: u8 = 2;

#[derive(Serialize, Deserialize)]
struct TextBlock {
    salt: Salt,
    texts: Vec<String>,
}

impl TextBlock {
    fn bytes(salt: Salt, texts: Vec<String>) -> postcard::Result<Vec<u8>> {
        postcard::to_allocvec(&Self { salt, texts })
    }
}

/// What follows a fact's body from [`SEALED_VERSION`] on, and is hashed with it.
#[derive(Serialize, Deserialize)]
struct Seal {
    about: Option<About>,
    texts: Option<Hash>,
}

impl FactBody {
    /// What tells of people, and what may be long.
    fn texts_mut(&mut self) -> Vec<&mut String> {
        match self {
            Self::DutyNote { text, .. } => vec![text],
            Self::CallAnswered { from, dialled, by, .. } => vec![from, dialled, by],
            Self::CallEnded { from, dialled, by, .. } => {
                [from, dialled].into_iter().chain(by.as_mut()).collect()
            }
            Self::ConferenceJoined { who, .. } | Self::ConferenceLeft { who, .. } => vec![who],
            Self::Record(event) => event.texts.iter_mut().collect(),
            _ => Vec::new(),
        }
    }

    /// How its texts will be sealed; `None`: it has none.
    pub(super) fn seal(&self, salt: Salt) -> Result<Option<SealedTexts>, DecodeError> {
        if let Self::Inherited { fact } = self {
            // They stay under the seal of their own fact.
            return Ok(self.inherited().and_then(|fact| fact.texts).filter(|_| is_sealed(fact)));
        }
        let texts: Vec<String> = self.clone().texts_mut().into_iter().map(std::mem::take).collect();
        if texts.is_empty() {
            return Ok(None);
        }
        let block = TextBlock::bytes(salt, texts).map_err(|_| unwritable())?;
        if block.len() > TEXTS_MAX_BYTES {
            let (what, len, max) = ("texts of a fact", block.len(), TEXTS_MAX_BYTES);
            return Err(DecodeError::TooLong { what, len, max });
        }
        Ok(Some(SealedTexts { hash: Hash::of(&[&block]), salt: Some(salt) }))
    }
}

fn unwritable() -> DecodeError {
    DecodeError::Body { what: Fact::NAME }
}

fn is_sealed(record: &[u8]) -> bool {
    record.get(1).is_some_and(|version| *version >= SEALED_VERSION)
}

/// A record's hashed part, and its block of texts.
pub(super) fn split(record: &[u8]) -> (&[u8], &[u8]) {
    let cut = || {
        let (rest, len) =
            record.split_last_chunk::<LENGTH_BYTES>().filter(|_| is_sealed(record))?;
        let len = usize::try_from(u32::from_be_bytes(*len)).ok()?;
        rest.split_at_checked(rest.len().checked_sub(len)?)
    };
    cut().unwrap_or((record, &[]))
}

fn join(mut hashed: Vec<u8>, block: &[u8]) -> Vec<u8> {
    let len = u32::try_from(block.len()).unwrap_or_default();
    hashed.extend(block);
    hashed.extend(len.to_be_bytes());
    hashed
}

/// The same record without its texts; `None`: it has none.
pub fn without_texts(record: &[u8]) -> Option<Vec<u8>> {
    let (hashed, block) = split(record);
    (!block.is_empty()).then(|| join(hashed.to_vec(), &[]))
}

/// Writes a fact behind `to` with its texts sealed.
pub(super) fn write(fact: &Fact, to: Vec<u8>) -> postcard::Result<Vec<u8>> {
    let mut body = fact.body.clone();
    let block = match (&mut body, &fact.texts) {
        (FactBody::Inherited { fact }, Some(_)) => {
            let (hashed, block) = split(fact);
            let block = block.to_vec();
            *fact = join(hashed.to_vec(), &[]);
            block
        }
        (body, Some(sealed)) => {
            let texts = body.texts_mut().into_iter().map(std::mem::take).collect();
            sealed.salt.map_or(Ok(Vec::new()), |salt| TextBlock::bytes(salt, texts))?
        }
        (_, None) => Vec::new(),
    };
    let seal = Seal { about: fact.about, texts: fact.texts.as_ref().map(|sealed| sealed.hash) };
    let plain = postcard::to_extend(&Fact { body, ..fact.clone() }, to)?;
    Ok(join(postcard::to_extend(&seal, plain)?, &block))
}

/// Reads what [`write`] wrote, behind kind and version.
pub(super) fn read(record: &[u8]) -> Option<Fact> {
    let (rest, len) = record.split_last_chunk::<LENGTH_BYTES>()?;
    let len = usize::try_from(u32::from_be_bytes(*len)).ok()?;
    let (hashed, block) = rest.split_at_checked(rest.len().checked_sub(len)?)?;
    let (mut fact, rest) = postcard::take_from_bytes::<Fact>(hashed).ok()?;
    let (Seal { about, texts }, rest) = postcard::take_from_bytes(rest).ok()?;
    let known = texts.is_some_and(|hash| hash == Hash::of(&[block]));
    if !rest.is_empty() || (!block.is_empty() && !known) {
        return None;
    }
    let texts = match texts {
        Some(hash) => Some(SealedTexts { hash, salt: fact.body.open(block)? }),
        None => None,
    };
    Some(Fact { about, texts, ..fact })
}

impl FactBody {
    /// Puts the texts back where they were; returns their salt, `None` when they were erased.
    fn open(&mut self, block: &[u8]) -> Option<Option<Salt>> {
        if block.is_empty() {
            self.erase();
            return Some(None);
        }
        let (TextBlock { salt, texts }, rest) = postcard::take_from_bytes(block).ok()?;
        if let Self::Inherited { fact } = self {
            *fact = join(split(fact).0.to_vec(), block);
            return Some(Some(salt));
        }
        let places = self.texts_mut();
        if places.len() != texts.len() || !rest.is_empty() {
            return None;
        }
        for (place, text) in places.into_iter().zip(texts) {
            *place = text;
        }
        Some(Some(salt))
    }

    fn erase(&mut self) {
        self.texts_mut().into_iter().for_each(|text| ERASED.clone_into(text));
        if let Self::Inherited { fact } = self
            && let Some(without) = without_texts(fact)
        {
            *fact = without;
        }
    }
}

impl Fact {
    /// The same without its texts. One that was written before they could be erased keeps them.
    #[must_use]
    pub fn erased(mut self) -> Self {
        if let Some(sealed) = &mut self.texts {
            sealed.salt = None;
            self.body.erase();
        }
        self
    }

    pub fn has_texts(&self) -> bool {
        self.texts.as_ref().is_some_and(|sealed| sealed.salt.is_some())
    }

    /// The call that it is about, also where another node has taken it over.
    pub fn call(&self) -> Option<CallId> {
        self.body.inherited().map_or_else(|| self.body.call(), |fact| fact.body.call())
    }
}
