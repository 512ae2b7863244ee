//! A blob comes from another node in pieces, and goes on where it stopped, also after a restart.
//! Only a whole file with the right hash gets its name.

use std::fs;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;

use futures_util::{StreamExt, stream};
use sha2::{Digest, Sha256};
use weir_model::id::Hash;

use super::{BlobError, BlobName, BlobStore, lock, open_to_write};

/// Blobs on their way into one store at once.
const FETCHES_MAX: usize = 64;
/// Asked for at a time, so that a satellite's half second is not waited out for each.
const REQUESTS_AHEAD_MAX: usize = 3;
const READ_BYTES: usize = 64 << 10;

/// Nobody else fetches this blob meanwhile. Dropped, it keeps what has come.
#[derive(Debug)]
pub struct FetchClaim<N: BlobName> {
    store: BlobStore<N>,
    name: N,
}

impl<N: BlobName> Drop for FetchClaim<N> {
    fn drop(&mut self) {
        lock(&self.store.index).fetching.remove(&self.name);
    }
}

impl<N: BlobName> BlobStore<N> {
    /// `None`: it is being fetched, or too many are. It does not wait for the disk.
    pub fn claim(&self, name: N) -> Option<FetchClaim<N>> {
        let fetching = &mut lock(&self.index).fetching;
        if fetching.len() >= FETCHES_MAX || fetching.contains_key(&name) {
            return None;
        }
        fetching.insert(name, 0);
        Some(FetchClaim { store: self.clone(), name })
    }

    /// Those that are claimed.
    pub fn fetching(&self) -> Vec<N> {
        lock(&self.index).fetching.keys().copied().collect()
    }

    /// Takes room for all of it, and returns how much has come before.
    fn begin_receiving(&self, name: N, bytes: u64) -> Result<u64, BlobError> {
        let _naming = lock(&self.naming);
        self.reserve(name, 0);
        self.make_room(bytes)?;
        self.reserve(name, bytes);
        Ok(fs::metadata(self.folder.join(name.incoming_path())).map_or(0, |file| file.len()))
    }

    fn reserve(&self, name: N, bytes: u64) {
        lock(&self.index).fetching.entry(name).and_modify(|reserved| *reserved = bytes);
    }

    fn receive(&self, name: N, offset: u64, piece: &[u8]) -> io::Result<()> {
        open_to_write(&self.folder.join(name.incoming_path()))?.write_all_at(piece, offset)
    }

    fn finish_receiving(&self, name: N, hash: Hash) -> Result<(), BlobError> {
        let path = self.folder.join(name.incoming_path());
        let mut file = open_to_write(&path)?;
        file.sync_all()?;
        let (mut hasher, mut buffer) = (Sha256::new(), vec![0; READ_BYTES]);
        while let read @ 1.. = file.read(&mut buffer)? {
            hasher.update(&buffer[..read]);
        }
        if Hash(hasher.finalize().into()) != hash {
            fs::remove_file(&path)?;
            return Err(BlobError::WrongHash(hash));
        }
        let _naming = lock(&self.naming);
        self.reserve(name, 0);
        Ok(self.move_in(&path, name)?)
    }
}

impl<N: BlobName> FetchClaim<N> {
    pub fn name(&self) -> N {
        self.name
    }

    /// Fetches what is not here of a blob with this hash and length. `piece` asks another node for
    /// the bytes from an offset on, and is expected to bring `piece_bytes` within its own timeout.
    ///
    /// # Errors
    /// When a piece does not come, there is no room, the disk fails, or the hash is another.
    pub async fn fetch<F: Future<Output = Option<Vec<u8>>>>(
        &self,
        hash: Hash,
        bytes: u64,
        piece_bytes: usize,
        piece: impl Fn(u64) -> F,
    ) -> Result<(), BlobError> {
        let (store, name) = (&self.store, self.name);
        let mut have = store.on_disk(move |store| store.begin_receiving(name, bytes)).await?;
        while have < bytes {
            let offsets = (have..bytes).step_by(piece_bytes.max(1));
            let mut pieces = stream::iter(offsets).map(&piece).buffered(REQUESTS_AHEAD_MAX);
            while let Some(piece) = pieces.next().await {
                let piece = piece.filter(|piece| !piece.is_empty());
                let piece = piece.ok_or(BlobError::Incomplete(hash))?;
                let (offset, length) = (have, piece.len());
                store.on_disk(move |store| store.receive(name, offset, &piece)).await?;
                have += length as u64;
                if length != piece_bytes {
                    // Those behind it were asked for at other offsets.
                    break;
                }
            }
        }
        store.on_disk(move |store| store.finish_receiving(name, hash)).await
    }
}
