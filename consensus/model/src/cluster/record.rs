//! The state as storage and snapshots keep it: one record a key, each encoded
//! on its own, so that applying an entry writes only what it touched.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::answers::StoredAnswer;
use super::api_tokens::ApiToken;
use super::member::Member;
use super::state::{BoardLine, Cluster, State, TokenState};
use super::{Answers, Phc, Rendering, Revision, SipSecret};
use crate::codec::{self, DecodeError, Stored};
use crate::directory;
use crate::format::{FIRST_LEVEL, NEWEST_LEVEL, THIRD_LEVEL};
use crate::id::{ApiTokenName, Extension, Hash, NodeId, PersonId, RequestKey, WallMs};
use crate::journal::Head;

/// Where a record is kept. The order of the variants is part of the format.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RecordKey {
    Cluster,
    Clock,
    Forgotten,
    DirectoryVersion,
    Member(NodeId),
    Token(Hash),
    Board(String),
    Head(NodeId),
    Directory(directory::RecordRef),
    Answer(RequestKey),
    Secret(Extension),
    Rendering(Hash),
    Password(PersonId),
    RemovedAt,
    Level,
    Revision(u64),
    /// What stood there before that version.
    Replaced(u64, directory::RecordRef),
    RecordsByDefault,
    ApiToken(ApiTokenName),
}

impl Stored for RecordKey {
    const KIND: u8 = 3;
    const VERSION: u8 = NEWEST_LEVEL;
    const MAX_BYTES: usize = 512;
    const NAME: &'static str = "state key";

    fn version(&self) -> u8 {
        match self {
            Self::Level | Self::Revision(_) | Self::Replaced(..) => FIRST_LEVEL + 1,
            Self::RecordsByDefault | Self::ApiToken(_) => THIRD_LEVEL,
            Self::Directory(reference) => reference.level(),
            _ => FIRST_LEVEL,
        }
    }

    fn from_older(version: u8, body: &[u8]) -> Option<Self> {
        codec::same_shape(version, body)
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum StateRecord {
    Cluster(Cluster),
    Clock(WallMs),
    Forgotten(u64),
    DirectoryVersion(u64),
    Member(Member),
    Token(TokenState),
    Board(BoardLine),
    Head(Head),
    Directory(directory::Record),
    Answer(StoredAnswer),
    Secret(SipSecret),
    Rendering(Rendering),
    Password(Phc),
    RemovedAt(u64),
    Level(u8),
    Revision(Revision),
    Replaced(Option<directory::Record>),
    RecordsByDefault,
    ApiToken(ApiToken),
}

impl Stored for StateRecord {
    const KIND: u8 = 4;
    const VERSION: u8 = NEWEST_LEVEL;
    const MAX_BYTES: usize = 256 << 10;
    const NAME: &'static str = "state record";

    fn version(&self) -> u8 {
        match self {
            Self::Replaced(Some(record)) => record.level().max(FIRST_LEVEL + 1),
            Self::Level(_) | Self::Revision(_) | Self::Replaced(_) => FIRST_LEVEL + 1,
            Self::RecordsByDefault | Self::ApiToken(_) => THIRD_LEVEL,
            Self::Answer(given) => given.answer.level(),
            Self::Directory(record) => record.level(),
            _ => FIRST_LEVEL,
        }
    }

    fn from_older(version: u8, body: &[u8]) -> Option<Self> {
        codec::same_shape(version, body)
    }
}

/// An encoded key and its encoded record.
pub type Pair = (Vec<u8>, Vec<u8>);

/// Why stored bytes are not a state.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    #[error(transparent)]
    Decode(#[from] DecodeError),
    #[error("the record under {0:?} is of another kind")]
    Mismatch(RecordKey),
}

impl State {
    /// Every key there is, in order.
    pub fn keys(&self, answers: &Answers) -> Vec<RecordKey> {
        let mut keys = vec![RecordKey::Clock, RecordKey::Forgotten, RecordKey::DirectoryVersion];
        keys.extend(self.cluster.iter().map(|_| RecordKey::Cluster));
        keys.extend((self.removed_at > 0).then_some(RecordKey::RemovedAt));
        keys.extend((self.level() > FIRST_LEVEL).then_some(RecordKey::Level));
        keys.extend(self.records_by_default.then_some(RecordKey::RecordsByDefault));
        keys.extend(self.members.keys().map(|&node| RecordKey::Member(node)));
        keys.extend(self.tokens.keys().map(|&hash| RecordKey::Token(hash)));
        keys.extend(self.board.keys().map(|name| RecordKey::Board(name.to_string())));
        keys.extend(self.heads.keys().map(|&node| RecordKey::Head(node)));
        keys.extend(self.passwords.keys().map(|person| RecordKey::Password(person.clone())));
        keys.extend(self.api_tokens.keys().cloned().map(RecordKey::ApiToken));
        keys.extend(
            self.directory.records().map(|record| RecordKey::Directory(record.reference())),
        );
        keys.extend(self.history.revisions.keys().flat_map(|&one| self.history.keys_of(one)));
        keys.extend(answers.keys().map(|&key| RecordKey::Answer(key)));
        keys.extend(self.secrets.keys().map(|number| RecordKey::Secret(number.clone())));
        keys.extend(self.renderings.keys().map(|&of| RecordKey::Rendering(of)));
        keys.sort();
        keys
    }

    /// Every record, encoded, in the order of the keys: the same state gives
    /// the same bytes on every node.
    ///
    /// # Errors
    /// When a record is longer than the format allows.
    pub fn encode_all(&self, answers: &Answers) -> Result<Vec<Pair>, DecodeError> {
        let mut pairs = Vec::new();
        for key in self.keys(answers) {
            if let Some(record) = self.record(answers, &key) {
                pairs.push((codec::encode(&key)?, codec::encode(&record)?));
            }
        }
        Ok(pairs)
    }

    /// Reads a state back from its records, in any order.
    ///
    /// # Errors
    /// When a record does not decode, is newer than this program, or stands under another
    /// kind's key.
    pub fn decode_all<I, B>(pairs: I) -> Result<(Self, Answers), RecordError>
    where
        I: IntoIterator<Item = (B, B)>,
        B: AsRef<[u8]>,
    {
        match Self::decode_known(pairs)? {
            (state, answers, None) => Ok((state, answers)),
            (_, _, Some(newer)) => Err(newer.into()),
        }
    }

    /// As [`Self::decode_all`], without the records that a newer program wrote: the first of
    /// them is named. What is left is enough to telephone and to page, and no more.
    ///
    /// # Errors
    /// When a record does not decode or stands under another kind's key.
    pub fn decode_known<I, B>(pairs: I) -> Result<(Self, Answers, Option<DecodeError>), RecordError>
    where
        I: IntoIterator<Item = (B, B)>,
        B: AsRef<[u8]>,
    {
        let (mut state, mut answers, mut newer) = (Self::default(), Answers::default(), None);
        for (key, record) in pairs {
            let key = codec::decode::<RecordKey>(key.as_ref());
            match key.and_then(|key| Ok((key, codec::decode::<StateRecord>(record.as_ref())?))) {
                Ok((key, record)) => state.restore(&mut answers, key, record)?,
                Err(error) if error.is_newer() => newer = newer.or(Some(error)),
                Err(error) => return Err(error.into()),
            }
        }
        state.note_former_entries();
        Ok((state, answers, newer))
    }

    fn restore(
        &mut self,
        answers: &mut Answers,
        key: RecordKey,
        record: StateRecord,
    ) -> Result<(), RecordError> {
        match (key, record) {
            (RecordKey::Cluster, StateRecord::Cluster(cluster)) => self.cluster = Some(cluster),
            (RecordKey::Clock, StateRecord::Clock(now)) => self.now = now,
            (RecordKey::RemovedAt, StateRecord::RemovedAt(index)) => self.removed_at = index,
            (RecordKey::Level, StateRecord::Level(level)) => self.raised_to = level,
            (RecordKey::RecordsByDefault, StateRecord::RecordsByDefault) => {
                self.records_by_default = true;
            }
            (RecordKey::Forgotten, StateRecord::Forgotten(to)) => answers.restore_forgotten_to(to),
            (RecordKey::DirectoryVersion, StateRecord::DirectoryVersion(version)) => {
                Arc::make_mut(&mut self.directory).version = version;
            }
            (RecordKey::Member(node), StateRecord::Member(member)) => {
                Arc::make_mut(&mut self.members).insert(node, member);
            }
            (RecordKey::Token(hash), StateRecord::Token(token)) => {
                Arc::make_mut(&mut self.tokens).insert(hash, token);
            }
            (RecordKey::Board(name), StateRecord::Board(line)) => {
                Arc::make_mut(&mut self.board).insert(name.into(), Arc::new(line));
            }
            (RecordKey::Head(node), StateRecord::Head(head)) => {
                Arc::make_mut(&mut self.heads).insert(node, head);
            }
            (RecordKey::Password(person), StateRecord::Password(phc)) => {
                Arc::make_mut(&mut self.passwords).insert(person, phc);
            }
            (RecordKey::ApiToken(name), StateRecord::ApiToken(token)) => {
                Arc::make_mut(&mut self.api_tokens).insert(name, token);
            }
            (RecordKey::Directory(_), StateRecord::Directory(record)) => {
                Arc::make_mut(&mut self.directory).put_record(record);
            }
            (RecordKey::Revision(version), StateRecord::Revision(revision)) => {
                Arc::make_mut(&mut self.history).revisions.insert(version, revision);
            }
            (RecordKey::Replaced(version, at), StateRecord::Replaced(record)) => {
                let replaced = Arc::make_mut(&mut self.history).replaced.entry(version);
                Arc::make_mut(replaced.or_default()).insert(at, record);
            }
            (RecordKey::Answer(key), StateRecord::Answer(given)) => answers.restore(key, given),
            (RecordKey::Secret(number), StateRecord::Secret(secret)) => {
                Arc::make_mut(&mut self.secrets).insert(number, secret);
            }
            (RecordKey::Rendering(of), StateRecord::Rendering(rendering)) => {
                Arc::make_mut(&mut self.renderings).insert(of, rendering);
            }
            (key, _) => return Err(RecordError::Mismatch(key)),
        }
        Ok(())
    }
}
