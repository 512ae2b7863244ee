//! Sending a snapshot: the receiver is told the hash of every chunk and asks
//! for those it lacks, so that a transfer cut in the middle goes on where it
//! stopped, and what stands in an older snapshot is not sent again. Chunks
//! received are files until the snapshot is whole; those of a snapshot that is
//! no longer wanted are removed.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use tokio::time::timeout;
use weir_model::codec::{self, DecodeError};
use weir_model::id::{Hash, NodeId};

use super::message::{Opening, SnapshotFrame, pack};
use super::transport::{MessageClass, Pipe, SendError, Transport};
use crate::disk::Disk;
use crate::store::wire::{Ballot, SnapshotHead};
use crate::store::{self, SNAPSHOT_BYTES};
use crate::types::{Snapshot, Vote};

/// Bytes of a chunk: a second at 128 kbit/s.
const CHUNK_BYTES: usize = 16 << 10;
/// A record ends a chunk if the first byte of its hash is below this: one in 32 does.
const ENDS_BELOW: u8 = 8;
/// How long one side waits for the other's next frame.
const FRAME_TIMEOUT: Duration = Duration::from_secs(60);
/// Every chunk file's name starts like this.
const PREFIX: &str = "chunk-";

/// Why a snapshot did not arrive.
#[derive(Debug, thiserror::Error)]
pub(super) enum SnapshotSendError {
    #[error("the peer could not be reached for a snapshot: {0}")]
    Unreachable(SendError),
    #[error("the snapshot's pipe broke")]
    Closed,
    #[error("nothing was heard for {FRAME_TIMEOUT:?} during a snapshot")]
    Silent,
    #[error("the peer refused the snapshot: {0}")]
    Refused(String),
    #[error("the peer asked for what is not a chunk")]
    BadAnswer,
    #[error(transparent)]
    Decode(#[from] DecodeError),
}

/// Sends the snapshot and returns the receiver's vote.
pub(super) async fn send<T: Transport>(
    transport: &T,
    to: NodeId,
    vote: &Vote,
    snapshot: Snapshot,
) -> Result<Vote, SnapshotSendError> {
    let chunks: Vec<Bytes> = split(&snapshot.snapshot);
    let opening = Opening::Snapshot {
        vote: Ballot::from(vote),
        head: SnapshotHead::from(&snapshot.meta),
        bytes: snapshot.snapshot.len() as u64,
        chunks: chunks.iter().map(|chunk| Hash::of(&[chunk])).collect(),
    };
    let opened = transport.open(to, MessageClass::Bulk, pack(&opening)?, FRAME_TIMEOUT).await;
    let mut pipe = opened.map_err(SnapshotSendError::Unreachable)?;
    loop {
        match receive(&mut pipe).await? {
            SnapshotFrame::Done(vote) => return Ok(vote.into()),
            SnapshotFrame::Refused(why) => return Err(SnapshotSendError::Refused(why)),
            SnapshotFrame::Need(numbers) => {
                for number in numbers {
                    let chunk = chunks.get(number as usize).ok_or(SnapshotSendError::BadAnswer)?;
                    let bytes = chunk.to_vec();
                    put(&pipe, &SnapshotFrame::Chunk { number, bytes }).await?;
                }
            }
            SnapshotFrame::Chunk { .. } => return Err(SnapshotSendError::BadAnswer),
        }
    }
}

/// Cuts between records, where a record's own hash says so: what did not change is cut
/// alike in the next snapshot, wherever it stands there.
fn split(bytes: &Bytes) -> Vec<Bytes> {
    let (mut chunks, mut start, mut last) = (Vec::new(), 0, 0);
    for end in store::borders(bytes).into_iter().chain([bytes.len()]) {
        if end - start > CHUNK_BYTES && last > start {
            chunks.push(bytes.slice(start..last));
            start = last;
        }
        let ends_here = Hash::of(&[&bytes.slice(last..end)]).0[0] < ENDS_BELOW;
        if ends_here || end == bytes.len() || end - start > CHUNK_BYTES {
            let cuts = (start..end).step_by(CHUNK_BYTES);
            chunks.extend(cuts.map(|from| bytes.slice(from..end.min(from + CHUNK_BYTES))));
            start = end;
        }
        last = end;
    }
    chunks
}

async fn receive(pipe: &mut Pipe) -> Result<SnapshotFrame, SnapshotSendError> {
    let frame = timeout(FRAME_TIMEOUT, pipe.incoming.recv())
        .await
        .map_err(|_| SnapshotSendError::Silent)?;
    Ok(codec::decode(&frame.ok_or(SnapshotSendError::Closed)?)?)
}

async fn put(pipe: &Pipe, frame: &SnapshotFrame) -> Result<(), SnapshotSendError> {
    let sent = timeout(FRAME_TIMEOUT, pipe.outgoing.send(pack(frame)?)).await;
    sent.map_err(|_| SnapshotSendError::Silent)?.map_err(|_| SnapshotSendError::Closed)
}

/// Why a snapshot was not received.
#[derive(Debug, thiserror::Error)]
pub(super) enum SnapshotReceiveError {
    #[error("a snapshot of {0} bytes is longer than {SNAPSHOT_BYTES} allowed")]
    TooLong(u64),
    #[error("a chunk does not have the hash announced for it")]
    WrongChunk,
    #[error(transparent)]
    Pipe(#[from] SnapshotSendError),
    #[error(transparent)]
    Disk(#[from] io::Error),
}

fn name(hash: &Hash) -> String {
    format!("{PREFIX}{hash}")
}

/// Receives the chunks that are missing and puts the snapshot together.
pub(super) async fn collect<D: Disk>(
    disk: &D,
    pipe: &mut Pipe,
    bytes: u64,
    chunks: &[Hash],
) -> Result<Bytes, SnapshotReceiveError> {
    let most = chunks.len() as u64 * CHUNK_BYTES as u64;
    if bytes > SNAPSHOT_BYTES as u64 || bytes > most {
        return Err(SnapshotReceiveError::TooLong(bytes));
    }
    let wanted: BTreeSet<String> = chunks.iter().map(name).collect();
    let mut here = BTreeSet::new();
    for file in disk.files(PREFIX.to_owned()).await? {
        if wanted.contains(&file) {
            here.insert(file);
        } else {
            disk.delete_file(file).await?;
        }
    }
    let older: BTreeMap<Hash, Bytes> = store::snapshots_here(disk)
        .await?
        .iter()
        .flat_map(split)
        .map(|chunk| (Hash::of(&[&chunk]), chunk))
        .collect();
    let missing: Vec<u32> = (0u32..)
        .zip(chunks)
        .filter(|(_, hash)| !here.contains(&name(hash)) && !older.contains_key(hash))
        .map(|(number, _)| number)
        .collect();
    let mut due = missing.len();
    put(pipe, &SnapshotFrame::Need(missing)).await?;
    while due > 0 {
        let SnapshotFrame::Chunk { number, bytes } = receive(pipe).await? else {
            return Err(SnapshotSendError::BadAnswer.into());
        };
        let announced = chunks.get(number as usize).ok_or(SnapshotReceiveError::WrongChunk)?;
        if Hash::of(&[&bytes]) != *announced {
            return Err(SnapshotReceiveError::WrongChunk);
        }
        disk.put_file(name(announced), bytes.into()).await?;
        due -= 1;
    }
    join(disk, bytes, chunks, &older).await
}

async fn join<D: Disk>(
    disk: &D,
    bytes: u64,
    chunks: &[Hash],
    older: &BTreeMap<Hash, Bytes>,
) -> Result<Bytes, SnapshotReceiveError> {
    let mut whole = BytesMut::new();
    for hash in chunks {
        let chunk = match older.get(hash) {
            Some(chunk) => chunk.clone(),
            None => disk.get_file(name(hash)).await?.ok_or(SnapshotReceiveError::WrongChunk)?,
        };
        whole.extend_from_slice(&chunk);
    }
    if whole.len() as u64 != bytes {
        return Err(SnapshotReceiveError::WrongChunk);
    }
    Ok(whole.freeze())
}

/// Removes the chunk files, once the snapshot is installed.
pub(super) async fn clear<D: Disk>(disk: &D) -> io::Result<()> {
    for file in disk.files(PREFIX.to_owned()).await? {
        disk.delete_file(file).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use weir_model::cluster::{BoardLine, State};

    use super::*;
    use crate::disk::RocksDisk;
    use crate::store::AppliedView;

    /// A snapshot of a duty board of 3,000 lines; `changed` of them say something else.
    fn board(changed: usize) -> Bytes {
        let mut state = State::default();
        for number in 0..3_000 {
            let text = if number % 1_000 < changed { "42%, and it rises" } else { "30%" };
            let line = BoardLine {
                text: text.into(),
                revision: 1,
                chain: Hash::of(&[text.as_bytes()]),
                by: None,
                at: weir_model::id::WallMs(1),
            };
            Arc::make_mut(&mut state.board).insert(format!("gate-{number}").into(), line.into());
        }
        store::pack(&AppliedView { state, ..AppliedView::default() }, 1).unwrap()
    }

    /// Sends what is asked for, at most `most` chunks; returns how many were asked for, and
    /// the snapshot if it arrived.
    async fn sent(disk: &RocksDisk, snapshot: &Bytes, most: usize) -> (usize, Option<Bytes>) {
        let chunks = split(snapshot);
        let hashes: Vec<Hash> = chunks.iter().map(|chunk| Hash::of(&[chunk])).collect();
        let (mut here, mut there) = Pipe::pair();
        let serve = async {
            let Ok(SnapshotFrame::Need(numbers)) = receive(&mut here).await else { panic!() };
            for &number in numbers.iter().take(most) {
                let bytes = chunks[number as usize].to_vec();
                put(&here, &SnapshotFrame::Chunk { number, bytes }).await.unwrap();
            }
            drop(here);
            numbers.len()
        };
        let received = collect(disk, &mut there, snapshot.len() as u64, &hashes);
        let (asked, received) = tokio::join!(serve, received);
        (asked, received.ok())
    }

    #[tokio::test]
    async fn a_snapshot_cut_in_the_middle_goes_on_where_it_stopped() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        let snapshot = board(0);
        let all = split(&snapshot).len();
        assert!(all > 20, "{all} chunks");
        assert!(split(&snapshot).iter().all(|chunk| chunk.len() <= CHUNK_BYTES));
        assert_eq!(sent(&disk, &snapshot, 15).await, (all, None));
        assert_eq!(sent(&disk, &snapshot, usize::MAX).await, (all - 15, Some(snapshot)));
    }

    #[tokio::test]
    async fn only_what_changed_since_the_last_snapshot_is_sent() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        disk.put_file("snapshot-1".into(), board(0)).await.unwrap();
        let newer = board(1);
        let all = split(&newer).len();
        let (asked, received) = sent(&disk, &newer, usize::MAX).await;
        assert_eq!(received, Some(newer));
        // Three lines changed, the head and the hash at the end.
        assert!(asked <= 8, "{asked} of {all} chunks were sent");
    }
}
