//! Blobs on a real disk, cut and changed at any byte.

mod hashed;

use proptest::prelude::*;
use sha2::{Digest, Sha256};

use weir_model::id::{RecordId, WallMs};

use super::growing::OPEN_FOLDER;
use super::*;

const ID: BlobId =
    BlobId { began: WallMs(1_790_000_000_000), record: RecordId([7; 16]), number: 9 };

/// A block a second, the first at one.
fn written(blocks: &[Vec<u8>]) -> (tempfile::TempDir, BlobStore, Hash) {
    let folder = tempfile::tempdir().unwrap();
    let store = BlobStore::new(folder.path().to_owned());
    let mut writer = store.create(ID).unwrap();
    for (second, block) in (1..).zip(blocks) {
        writer.append(second * 1_000, block).unwrap();
    }
    let (hash, _) = writer.close().unwrap();
    (folder, store, hash)
}

fn blocks() -> impl Strategy<Value = Vec<Vec<u8>>> {
    prop::collection::vec(prop::collection::vec(any::<u8>(), 1..60), 1..6)
}

/// How many blocks end within so many bytes.
fn whole_within(blocks: &[Vec<u8>], bytes: usize) -> usize {
    let ends = blocks.iter().scan(0, |end, block| {
        *end += block.len() + 16;
        Some(*end)
    });
    ends.filter(|end| *end <= bytes).count()
}

#[test]
fn its_hash_is_that_of_its_file_and_a_time_finds_its_blocks() {
    let (_folder, store, hash) = written(&[vec![1], vec![2], vec![3], vec![4]]);
    assert_eq!((store.unfinished().unwrap(), store.has(ID)), (vec![ID], false));
    store.shelve(ID).unwrap();
    assert_eq!(hash.0, <[u8; 32]>::from(Sha256::digest(fs::read(store.path(ID)).unwrap())));
    assert_eq!(store.reader(ID).unwrap().between(1_500, 2_500).unwrap(), [2, 3]);
    assert_eq!(store.list().unwrap(), [(ID, 68)]);
    store.remove(ID).unwrap();
    assert_eq!(store.list().unwrap(), []);
}

#[tokio::test]
async fn a_copy_is_taken_only_with_the_right_hash() {
    let (_folder, store, hash) = written(&[vec![1; 40], vec![2; 40]]);
    store.shelve(ID).unwrap();
    let there = tempfile::tempdir().unwrap();
    let copies = BlobStore::new(there.path().to_owned());
    for (claimed, is_taken) in [(Hash([0; 32]), false), (hash, true)] {
        let piece = |offset| std::future::ready(store.piece(ID, offset, 50).ok());
        let fetched = copies.claim(ID).unwrap().fetch(claimed, 112, 50, piece).await;
        assert_eq!((fetched.is_ok(), copies.has(ID)), (is_taken, is_taken));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn a_crash_loses_only_the_torn_block(blocks in blocks(), at in any::<prop::sample::Index>()) {
        let (_folder, store, _) = written(&blocks);
        let path = store.in_folder(OPEN_FOLDER, ID);
        let bytes = fs::read(&path).unwrap();
        let cut = at.index(bytes.len());
        fs::write(&path, &bytes[..cut]).unwrap();
        let mut found = Vec::new();
        let writer = store.recover(ID, |_, block| found.push(block.to_vec())).unwrap();
        prop_assert_eq!(&found[..], &blocks[..whole_within(&blocks, cut)]);
        let (hash, _) = writer.close().unwrap();
        store.shelve(ID).unwrap();
        prop_assert_eq!(store.reader(ID).unwrap().damage(hash).unwrap(), None);
    }

    #[test]
    fn a_changed_byte_is_placed(blocks in blocks(), at in any::<prop::sample::Index>()) {
        let (_folder, store, hash) = written(&blocks);
        store.shelve(ID).unwrap();
        let mut bytes = fs::read(store.path(ID)).unwrap();
        let at = at.index(bytes.len());
        bytes[at] ^= 0x10;
        fs::write(store.path(ID), bytes).unwrap();
        let damage = store.reader(ID).unwrap().damage(hash).unwrap().unwrap();
        prop_assert_eq!(damage.after_ms as usize, whole_within(&blocks, at) * 1_000);
    }
}
