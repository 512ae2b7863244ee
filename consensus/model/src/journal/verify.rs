//! Reads a journal back and says whether it is the one that was written. What
//! is wrong is named with its spot: a changed byte, a missing fact, a swap, a
//! false link. It trusts nothing but the bytes and, where one is given, a head
//! known from elsewhere; without one, a change in the very last fact cannot be
//! seen, because nothing after it vouches for it.

use std::fmt;

use super::FactBody;
use super::fact::Fact;
use super::fact_id::{FactId, Head};
use crate::bilingual::BilingualText;
use crate::codec::{self, DecodeError};
use crate::id::Hash;

/// Where a journal stops being what was written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Corruption {
    /// Counted from 0, in records.
    pub position: u64,
    pub id: Option<FactId>,
    pub what: CorruptionKind,
}

/// What is wrong there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CorruptionKind {
    Empty,
    Undecodable(DecodeError),
    /// The record is not the one whose hash its successor, or the head, names.
    Changed,
    /// Facts with these numbers should stand here.
    Missing {
        from: u64,
        to: u64,
    },
    /// The fact stands here, though another belongs here.
    OutOfOrder {
        expected: u64,
    },
    /// The fact was written by another node, or for another site.
    Stranger,
    /// A journal begins with `Began`, and says so only once an incarnation.
    Beginning,
    /// The incarnation does not follow the one before it.
    Incarnation,
    /// This record and the one before do not fit; nothing after tells which of
    /// them changed.
    Unlinked,
}

/// Reads one node's journal, one or more incarnations, oldest first. `known` is
/// a head learnt elsewhere, such as from Raft or another site.
///
/// # Errors
/// Names the first record that is not what was written.
pub fn verify<I>(records: I, known: Option<&Head>) -> Result<Head, Corruption>
where
    I: IntoIterator,
    I::Item: AsRef<[u8]>,
{
    read(records, known, true)
}

/// As [`verify`], of a journal's newest part: its first record is taken at its word.
///
/// # Errors
/// Names the first record that does not follow.
pub fn verify_newest<I>(records: I) -> Result<Head, Corruption>
where
    I: IntoIterator,
    I::Item: AsRef<[u8]>,
{
    read(records, None, false)
}

fn read<I>(records: I, known: Option<&Head>, whole: bool) -> Result<Head, Corruption>
where
    I: IntoIterator,
    I::Item: AsRef<[u8]>,
{
    let mut records = records.into_iter().peekable();
    let mut last: Option<ChainLink> = None;
    let mut position = 0;
    while let Some(bytes) = records.next() {
        let bytes = bytes.as_ref();
        let next = records.peek().and_then(|next| codec::decode::<Fact>(next.as_ref()).ok());
        let fact: Fact = codec::decode(bytes).map_err(|why| {
            let id = next.as_ref().and_then(id_before);
            broken(position, id, CorruptionKind::Undecodable(why))
        })?;
        let link =
            ChainLink { position, head: Head { id: fact.id, hash: Fact::hash_of(bytes) }, fact };
        match &last {
            None if whole => link.opens(None)?,
            None => {}
            Some(before) if before.fact.id.incarnation == link.fact.id.incarnation => {
                link.follows(before, next.as_ref(), known)?;
            }
            Some(before) if link.unmasks(before) => {
                return Err(before.broken(CorruptionKind::Changed));
            }
            Some(before) => link.opens(Some(before))?,
        }
        if known.is_some_and(|known| known.id == link.head.id && known.hash != link.head.hash) {
            return Err(link.broken(CorruptionKind::Changed));
        }
        last = Some(link);
        position += 1;
    }
    let last = last.ok_or_else(|| broken(0, None, CorruptionKind::Empty))?;
    match known {
        Some(known) if is_later(&known.id, &last.head.id) => {
            let same = known.id.incarnation == last.head.id.incarnation;
            let from = if same { last.head.id.seq + 1 } else { 1 };
            Err(broken(position, None, CorruptionKind::Missing { from, to: known.id.seq }))
        }
        _ => Ok(last.head),
    }
}

fn is_later(one: &FactId, other: &FactId) -> bool {
    one.node == other.node && (one.incarnation, one.seq) > (other.incarnation, other.seq)
}

/// The id of the fact before `next` in the same incarnation.
fn id_before(next: &Fact) -> Option<FactId> {
    let seq = next.id.seq.checked_sub(1).filter(|seq| *seq > 0)?;
    Some(FactId { seq, ..next.id })
}

fn broken(position: u64, id: Option<FactId>, what: CorruptionKind) -> Corruption {
    Corruption { position, id, what }
}

/// A record that decoded, and where it stood.
struct ChainLink {
    position: u64,
    head: Head,
    fact: Fact,
}

impl ChainLink {
    fn broken(&self, what: CorruptionKind) -> Corruption {
        broken(self.position, Some(self.fact.id), what)
    }

    /// Whether the record before would fit if it bore this one's names: then
    /// somebody changed the names in it. Nothing before it vouches for the
    /// names in a first fact.
    fn unmasks(&self, before: &Self) -> bool {
        let id = FactId { seq: before.fact.id.seq, ..self.fact.id };
        let named = Fact { id, site: self.fact.site.clone(), ..before.fact.clone() };
        named.hash().is_ok_and(|hash| hash == self.fact.previous)
    }

    /// The first fact of an incarnation.
    fn opens(&self, before: Option<&Self>) -> Result<(), Corruption> {
        let FactBody::Began { after } = &self.fact.body else {
            return Err(match self.fact.id.seq {
                0 | 1 => self.broken(CorruptionKind::Beginning),
                seq => self.broken(CorruptionKind::Missing { from: 1, to: seq - 1 }),
            });
        };
        if self.fact.id.seq != 1 || self.fact.previous != Hash::default() {
            return Err(self.broken(CorruptionKind::Changed));
        }
        let Some(before) = before else { return Ok(()) };
        if before.fact.id.node != self.fact.id.node || before.fact.site != self.fact.site {
            return Err(self.broken(CorruptionKind::Stranger));
        }
        let last = &before.head;
        match after {
            _ if self.fact.id.incarnation <= last.id.incarnation => {
                Err(self.broken(CorruptionKind::Incarnation))
            }
            Some(named) if named.id == last.id && named.hash != last.hash => {
                Err(before.broken(CorruptionKind::Changed))
            }
            Some(named) if is_later(&named.id, &last.id) => {
                let from = last.id.seq + 1;
                Err(self.broken(CorruptionKind::Missing { from, to: named.id.seq }))
            }
            // An earlier head is what a node knows that lost its disk.
            Some(_) => Ok(()),
            None => Err(self.broken(CorruptionKind::Incarnation)),
        }
    }

    /// Any later fact.
    fn follows(
        &self,
        before: &Self,
        next: Option<&Fact>,
        known: Option<&Head>,
    ) -> Result<(), Corruption> {
        let linked = self.fact.previous == before.head.hash;
        let expected = before.fact.id.seq.saturating_add(1);
        let seq = self.fact.id.seq;
        if seq != expected {
            let swapped = next.is_some_and(|next| next.id.seq == expected);
            return Err(self.broken(match () {
                // It fits where it stands: only its number was changed.
                () if linked => CorruptionKind::Changed,
                () if swapped || seq < expected => CorruptionKind::OutOfOrder { expected },
                () => CorruptionKind::Missing { from: expected, to: seq - 1 },
            }));
        }
        if self.fact.id.node != before.fact.id.node || self.fact.site != before.fact.site {
            return Err(match self.unmasks(before) {
                true => before.broken(CorruptionKind::Changed),
                false => self.broken(CorruptionKind::Stranger),
            });
        }
        if linked {
            return match &self.fact.body {
                FactBody::Began { .. } => Err(self.broken(CorruptionKind::Beginning)),
                _ => Ok(()),
            };
        }
        // One of the two changed. Whoever is vouched for from behind did not.
        let vouched = match (next, known) {
            (Some(next), _) if next.id.seq == expected.saturating_add(1) => Some(next.previous),
            (_, Some(known)) if known.id == self.head.id => Some(known.hash),
            _ => None,
        };
        Err(match vouched {
            Some(hash) if hash == self.head.hash => before.broken(CorruptionKind::Changed),
            Some(_) => self.broken(CorruptionKind::Changed),
            None => self.broken(CorruptionKind::Unlinked),
        })
    }
}

impl Corruption {
    /// What to show a person.
    pub fn message(&self) -> BilingualText {
        let (zh, en) = self.what.message();
        let place = self.position + 1;
        let (id_zh, id_en) = match self.id {
            Some(id) => (format!("（事实 {id}）"), format!(" (fact {id})")),
            None => (String::new(), String::new()),
        };
        BilingualText {
            zh: format!("日志第 {place} 条{id_zh}：{zh}。请封存此副本，并从另一站点取一份核对"),
            en: format!(
                "journal record {place}{id_en}: {en}; seal this copy and compare another site's"
            ),
        }
    }
}

impl CorruptionKind {
    fn message(&self) -> (String, String) {
        match self {
            Self::Empty => ("没有任何记录".into(), "there are no records".into()),
            Self::Undecodable(why) => (format!("无法解读（{why}）"), format!("unreadable ({why})")),
            Self::Changed => {
                ("内容被改动".into(), "the record is not the one that was written".into())
            }
            Self::Missing { from, to } => (
                format!("缺少第 {from} 至 {to} 号事实"),
                format!("facts {from} to {to} are missing"),
            ),
            Self::OutOfOrder { expected } => (
                format!("顺序错误，此处应为第 {expected} 号"),
                format!("out of order, fact {expected} belongs here"),
            ),
            Self::Stranger => {
                ("由其他节点或站点写入".into(), "written by another node or site".into())
            }
            Self::Beginning => {
                ("起始记录不当".into(), "the mark of a beginning is misplaced".into())
            }
            Self::Incarnation => (
                "新一代日志没有接在上一代之后".into(),
                "the incarnation does not follow the one before".into(),
            ),
            Self::Unlinked => (
                "与前一条不相接，其中一条被改动".into(),
                "this record and the one before do not fit, one of them changed".into(),
            ),
        }
    }
}

impl fmt::Display for Corruption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}

impl std::error::Error for Corruption {}
