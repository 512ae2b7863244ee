//! Sounds on a disk that lies and fills up, and on links that are cut.

use std::cell::RefCell;
use std::future::ready;

use bytes::Bytes;
use tempfile::TempDir;

use super::*;

async fn open(folder: &TempDir) -> HashedBlobs {
    HashedBlobs::open(folder.path().to_owned(), 1_000).await.unwrap()
}

fn sound(bytes: usize) -> Bytes {
    (0..=250).cycle().take(bytes).collect()
}

fn names(folder: &TempDir) -> Vec<String> {
    let entries = entries(folder.path()).unwrap().into_iter();
    let mut names: Vec<_> = entries.map(|one| one.file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

/// Asks for 100 bytes at a time, and gets `given` until the link is cut. Returns the offsets.
async fn fetch(
    claim: &FetchClaim<Hash>,
    sound: &[u8],
    given: usize,
    cut_at: usize,
) -> (Result<(), BlobError>, Vec<usize>) {
    let asked = RefCell::new(Vec::new());
    let piece = |offset| {
        let offset = usize::try_from(offset).unwrap();
        asked.borrow_mut().push(offset);
        ready((offset < cut_at).then(|| sound[offset..].iter().take(given).copied().collect()))
    };
    (claim.fetch(claim.name(), sound.len() as u64, 100, piece).await, asked.take())
}

#[tokio::test]
async fn a_sound_is_there_after_a_restart_and_an_unfinished_write_is_not() {
    let folder = TempDir::new().unwrap();
    let hash = open(&folder).await.put(sound(300)).await.unwrap();
    assert_eq!(hash.0, <[u8; 32]>::from(Sha256::digest(sound(300))));
    for name in [format!("{hash}.7.tmp"), format!("{hash}.tmp"), "notes.tmp".into()] {
        fs::write(folder.path().join(name), b"half").unwrap();
    }
    let store = open(&folder).await;
    assert_eq!(names(&folder), [hash.to_string(), "notes.tmp".into()]);
    assert_eq!((store.get(hash).await.unwrap(), store.hashes()), (sound(300), vec![hash]));
    store.remove(hash).unwrap();
    assert!(matches!(store.get(hash).await, Err(BlobError::Missing(_))));
    assert_eq!(store.hashes::<Vec<_>>(), []);
}

#[tokio::test]
async fn a_damaged_sound_is_set_aside_and_putting_it_again_repairs_it() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder).await;
    let hash = store.put(sound(300)).await.unwrap();
    fs::write(store.path(hash), b"rotten").unwrap();
    assert!(matches!(store.get(hash).await, Err(BlobError::Corrupt(_))));
    assert!(matches!(store.get(hash).await, Err(BlobError::Missing(_))));
    assert_eq!((names(&folder), store.hashes()), (vec![format!("{hash}.bad")], vec![]));
    store.put(sound(300)).await.unwrap();
    fs::write(store.path(hash), b"rotten, and not read since").unwrap();
    store.put(sound(300)).await.unwrap();
    assert_eq!(names(&folder), [hash.to_string()]);
    assert_eq!(store.get(hash).await.unwrap(), sound(300));
}

#[tokio::test]
async fn the_last_room_is_given_once() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder).await;
    let (one, two) = tokio::join!(store.put(sound(600)), store.put(sound(601)));
    assert_ne!(one.is_ok(), two.is_ok());
    assert!(matches!(store.put(sound(602)).await, Err(BlobError::Full { most: 1_000, .. })));
    store.remove(one.or(two).unwrap()).unwrap();
    store.put(sound(602)).await.unwrap();
    assert!(matches!(store.put(Bytes::new()).await, Err(BlobError::Size(0))));
}

#[tokio::test]
async fn a_transfer_goes_on_after_a_restart_with_pieces_of_any_length() {
    for given in [100, 70, 130] {
        let (folder, hash) = (TempDir::new().unwrap(), Hash::of_file(&sound(950)));
        let claim = open(&folder).await.claim(hash).unwrap();
        let (cut, _) = fetch(&claim, &sound(950), 100, 400).await;
        assert!(matches!(cut, Err(BlobError::Incomplete(_))));
        assert_eq!(names(&folder), [format!("{hash}.part")]);
        let store = open(&folder).await;
        let (whole, asked) = fetch(&store.claim(hash).unwrap(), &sound(950), given, 950).await;
        whole.unwrap();
        assert_eq!((asked[0], store.hashes()), (400, vec![hash]));
        assert_eq!(store.get(hash).await.unwrap(), sound(950));
    }
}

#[tokio::test]
async fn what_arrives_with_another_hash_is_dropped_and_begun_anew() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder).await;
    let claim = store.claim(Hash::of_file(&sound(950))).unwrap();
    assert!(store.claim(claim.name()).is_none());
    assert!(matches!(fetch(&claim, &[0; 950], 100, 950).await.0, Err(BlobError::WrongHash(_))));
    assert!(names(&folder).is_empty());
    fetch(&claim, &sound(950), 100, 950).await.0.unwrap();
}

#[tokio::test]
async fn a_transfer_has_its_room_and_makes_way_once_it_is_given_up() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder).await;
    let claim = store.claim(Hash::of_file(&sound(900))).unwrap();
    assert!(fetch(&claim, &sound(900), 100, 400).await.0.is_err());
    assert!(matches!(store.put(sound(200)).await, Err(BlobError::Full { used: 900, .. })));
    drop(claim);
    store.put(sound(200)).await.unwrap();
    assert_eq!(names(&folder).len(), 2);
    store.put(sound(700)).await.unwrap();
    assert!(names(&folder).iter().all(|name| !name.contains('.')));
}
