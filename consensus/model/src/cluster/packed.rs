//! How a change of the directory becomes one decision. A long one is compressed, so that a whole
//! telephone book is one entry of the log, and a satellite link carries a sixth of its bytes.

use flate2::{Compress, Compression, Decompress, FlushCompress, FlushDecompress, Status};
use serde::{Deserialize, Serialize};

use super::decision::{Decision, Proposal};
use super::refusal::Refusal;
use crate::codec::{self, DecodeError, Stored};
use crate::directory::ChangeSet;
use crate::format::{FIRST_LEVEL, THIRD_LEVEL};
use crate::{both, text};

/// Shorter changes are not worth compressing.
const PLAIN_MAX_BYTES: usize = 16 << 10;
/// What a proposal has room for beside its author and its note.
const CARRIED_MAX_BYTES: usize = Proposal::MAX_BYTES - (4 << 10);
const DAMAGED: &str =
    both!("压缩的更改已损坏；请重新提交", "the compressed changes are damaged; send them again");

/// An encoded change set of level 3 or lower, compressed with DEFLATE (RFC 1951).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackedChanges(Vec<u8>);

/// Why one decision cannot hold a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "更改有 {bytes} 字节，一次最多 {most} 字节；请至少分 {parts} 次提交{zh}",
    "the changes are {bytes} bytes, and {most} are taken at once; make them in {parts} parts or \
     more{en}",
    parts = .bytes.div_ceil(*.most),
    zh = if *.needs_upgrade { "，或先执行 weir upgrade finish" } else { "" },
    en = if *.needs_upgrade { ", or run weir upgrade finish first" } else { "" }
))]
pub struct ChangeTooLarge {
    bytes: usize,
    most: usize,
    /// The cluster's format level has no compressed changes.
    needs_upgrade: bool,
}

impl PackedChanges {
    /// `None`: compressing does not make it shorter.
    fn new(encoded: &[u8]) -> Option<Self> {
        let mut packed = Vec::with_capacity(encoded.len());
        let mut deflater = Compress::new(Compression::default(), false);
        let status = deflater.compress_vec(encoded, &mut packed, FlushCompress::Finish).ok()?;
        (status == Status::StreamEnd).then_some(Self(packed))
    }

    /// # Errors
    /// When the bytes are no change set, or a longer one than is allowed.
    pub(super) fn unpack(&self) -> Result<ChangeSet, Refusal> {
        // Inflating stops at the capacity.
        let mut encoded = Vec::with_capacity(ChangeSet::MAX_BYTES + 1);
        let mut inflater = Decompress::new(false);
        let status = inflater.decompress_vec(&self.0, &mut encoded, FlushDecompress::Finish);
        let changes = match status {
            Ok(Status::StreamEnd) => codec::decode::<ChangeSet>(&encoded).ok(),
            Ok(_) | Err(_) => None,
        };
        let changes = changes.filter(|changes| changes.level() <= THIRD_LEVEL);
        changes.ok_or_else(|| Refusal::DirectoryBroken { problems: vec![DAMAGED.to_owned()] })
    }
}

impl Decision {
    /// The decision that makes these changes in a cluster of this format level.
    ///
    /// # Errors
    /// When they do not fit into one.
    pub fn to_edit(
        level: u8,
        based_on: u64,
        changes: ChangeSet,
        note: String,
    ) -> Result<Self, ChangeTooLarge> {
        let needs_upgrade = level < THIRD_LEVEL;
        let too_large = |bytes, most| ChangeTooLarge { bytes, most, needs_upgrade };
        let encoded = codec::encode(&changes).map_err(|error| match error {
            DecodeError::TooLong { len, max, .. } => too_large(len, max),
            _ => too_large(usize::MAX, ChangeSet::MAX_BYTES),
        })?;
        let is_packed = !needs_upgrade && encoded.len() > PLAIN_MAX_BYTES;
        let packed = is_packed.then(|| PackedChanges::new(&encoded)).flatten();
        let bytes = packed.as_ref().map_or(encoded.len(), |packed| packed.0.len());
        match (packed, level) {
            _ if bytes > CARRIED_MAX_BYTES => Err(too_large(bytes, CARRIED_MAX_BYTES)),
            (Some(changes), _) => Ok(Self::RevisePacked { based_on, changes, note }),
            (None, FIRST_LEVEL) => Ok(Self::EditDirectory { based_on, changes }),
            (None, _) => Ok(Self::ReviseDirectory { based_on, changes, note }),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::cluster::decision::{Author, Outcome, Profile};
    use crate::cluster::{Answers, Cluster, SiteNodes, State};
    use crate::directory::{Change, Directory, EntryEdit, Record, read};
    use crate::id::{ClusterId, Hash, NodeId, RequestKey, WallMs};

    /// `note`: of each person, by number.
    fn people(count: u32, note: impl Fn(u32) -> String) -> ChangeSet {
        let person = |nth: u32| {
            let (unit, mobile, note) = (nth / 20, nth.wrapping_mul(2_654_435_761) >> 6, note(nth));
            format!(
                "[[person]]\nid = 'p{nth}'\nname = '网格员{nth}'\nunit = '第{unit}防汛办公室'\n\
                 duties = ['值班员']\nnote = '{note}'\ncontacts = {{ mobile = '199{mobile:08}' }}\n"
            )
        };
        let numbers: Vec<u32> = (0..count).collect();
        let files = numbers.chunks(1_000).map(|some| some.iter().copied().map(&person).collect());
        let parts = files.map(|text: String| Directory::default().diff(&read(&text).unwrap()));
        ChangeSet { changes: parts.flatten().collect() }
    }

    fn founded() -> State {
        let (id, founded) = (ClusterId([1; 16]), WallMs(0));
        let cluster = Some(Cluster { id, profile: Profile::Lan, founded, next_node: 2 });
        State { cluster, raised_to: THIRD_LEVEL, ..State::default() }
    }

    /// Through its bytes, as the log holds it.
    fn decide(state: &mut State, changes: ChangeSet) -> Result<Outcome, Refusal> {
        let based_on = state.directory.version;
        let decision = Decision::to_edit(THIRD_LEVEL, based_on, changes, "通讯录".into()).unwrap();
        let author = Author { node: NodeId(1), person: None };
        let sent = Proposal { key: RequestKey([0; 16]), since: 0, at: WallMs(1), author, decision };
        let bytes = codec::encode(&sent).unwrap();
        assert!(bytes.len() < 400_000 && bytes[1] == THIRD_LEVEL, "{} bytes", bytes.len());
        state.apply(&mut Answers::default(), 1, &codec::decode(&bytes).unwrap()).answer.result
    }

    #[test]
    fn the_longest_telephone_book_is_one_decision_all_or_nothing_and_can_be_undone() {
        let (mut state, book) = (founded(), people(20_000, |_| String::new()));
        let mut broken = book.clone();
        let Some(Change::Put(Record::Person(first))) = broken.changes.first_mut() else { panic!() };
        first.name.clear();
        assert!(matches!(decide(&mut state, broken), Err(Refusal::DirectoryBroken { .. })));
        assert!(state.directory.is_empty());

        assert_eq!(decide(&mut state, book), Ok(Outcome::Directory { version: 1 }));
        assert_eq!(state.directory.people.len(), 20_000);
        assert_eq!(state.directory.details(&"p19999".parse().unwrap()).unit, "第999防汛办公室");
        let (revision, edits) = state.revisions(1).next().unwrap();
        assert_eq!(revision.note, "通讯录");
        let undo: Vec<_> = edits.into_iter().map(EntryEdit::reversed).collect();
        let changes = state.directory.draft(&undo).changes;
        assert_eq!(
            decide(&mut state, ChangeSet { changes }),
            Ok(Outcome::Directory { version: 2 })
        );
        assert!(state.directory.is_empty());
    }

    #[test]
    fn older_levels_get_nothing_compressed_and_what_does_not_fit_is_refused_with_its_size() {
        let edit = |level, changes| Decision::to_edit(level, 0, changes, String::new());
        let plain = |count| people(count, |_| String::new());
        assert!(matches!(edit(1, plain(500)), Ok(Decision::EditDirectory { .. })));
        assert!(matches!(edit(2, plain(500)), Ok(Decision::ReviseDirectory { .. })));
        assert!(matches!(edit(3, plain(5)), Ok(Decision::ReviseDirectory { .. })));
        let said = edit(2, plain(15_000)).unwrap_err().to_string();
        assert!(said.contains("2 parts or more, or run weir upgrade finish"), "{said}");
        let noise = |nth: u32| {
            let hash = |salt: u8| Hash::of(&[&nth.to_be_bytes(), &[salt]]).to_string();
            (0..3).map(hash).collect::<String>()
        };
        let said = edit(3, people(20_000, noise)).unwrap_err().to_string();
        assert!(said.contains("2093056") && said.ends_with("2 parts or more"), "{said}");
    }

    #[test]
    fn compressing_hides_no_edit_of_other_sites_from_the_leader() {
        let demo = read(include_str!("../../../../ops/deploy/demo/directory.toml")).unwrap();
        let mut changes = people(500, |_| String::new());
        let chief = Change::Put(Record::Person(demo.people["lin.guodong"].clone()));
        let state = State { directory: Arc::new(demo), ..founded() };
        let may = |changes: &ChangeSet| {
            let decision = Decision::to_edit(3, 0, changes.clone(), String::new()).unwrap();
            assert!(matches!(decision, Decision::RevisePacked { .. }));
            state.may_propose(NodeId(2), &decision, SiteNodes::OwnSite)
        };
        assert_eq!(may(&changes), Ok(()));
        changes.changes.push(chief);
        assert_eq!(may(&changes), Err(Refusal::VotersOnly));
    }

    #[test]
    fn what_inflates_beyond_the_limit_is_refused() {
        let packed = PackedChanges::new(&vec![0; ChangeSet::MAX_BYTES * 2]).unwrap();
        assert!(packed.unpack().is_err());
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 64, rng_seed: RngSeed::Fixed(3), ..ProptestConfig::default()
        })]

        #[test]
        fn changes_that_are_cut_short_are_refused_and_no_damage_panics(at: usize, byte: u8) {
            let changes = people(20, |_| String::new());
            let mut packed = PackedChanges::new(&codec::encode(&changes).unwrap()).unwrap();
            prop_assert_eq!(packed.unpack(), Ok(changes));
            let at = at % packed.0.len();
            prop_assert!(PackedChanges(packed.0[..at].to_vec()).unpack().is_err());
            packed.0[at] = byte;
            drop(packed.unpack());
        }
    }
}
