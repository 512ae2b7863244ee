//! A backup's body: named parts one after the other, each with its length and hash in
//! front. It refuses a part that is not what its hash says, by name, and a body that ends
//! before its end mark.

use std::io;

use serde::{Deserialize, Serialize};
use tokio::io::{AsyncRead, AsyncReadExt};
use weir_model::id::Hash;
use weir_model::{Text, codec, text};

/// How a backup begins; then come parts, each behind its [`head`].
pub const FIRST_LINE: &[u8] = b"weir backup 1\n";
/// Longest part: a whole journal, as it is exported, and room.
const PART_BYTES: u64 = 512 << 20;
/// The last part's name; it is empty.
pub const END: &str = "end";

/// What stands in front of a part.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartHead {
    name: String,
    bytes: u64,
    /// Over the name and the bytes.
    hash: Hash,
}

weir_model::stored! {
    PartHead, 35, 256, "backup part";
}

/// Why a backup is of no use.
#[derive(Debug, thiserror::Error)]
pub enum DamagedBackup {
    #[error("{}", text!(
        "这不是 weir 的备份，请核对文件",
        "this is no backup of weir; check which file it is"
    ))]
    NotOurs,
    #[error("{}", text!(
        "备份在 {part} 部分已损坏，请换用另一份备份（{why}）",
        "the backup is damaged in its part {part}; use another one ({why})",
        why = Text::read(.why)
    ))]
    Part { part: String, why: String },
    #[error("{}", text!(
        "备份在 {after} 部分之后损坏或中断，请换用另一份备份（{why}）",
        "the backup is damaged or cut off after its part {after}; use another one ({why})",
        why = Text::read(.why)
    ))]
    After { after: String, why: String },
}

/// What stands before a part: its name, length and hash.
///
/// # Errors
/// When the part is too long.
pub fn head(name: &str, bytes: &[u8]) -> io::Result<Vec<u8>> {
    let len = bytes.len() as u64;
    if len > PART_BYTES {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("{name}: {len} bytes")));
    }
    let hash = Hash::of(&[name.as_bytes(), bytes]);
    let head = PartHead { name: name.to_owned(), bytes: len, hash };
    let head = codec::encode(&head).map_err(io::Error::other)?;
    let length = u16::try_from(head.len()).map_err(io::Error::other)?;
    Ok([&length.to_be_bytes(), head.as_slice()].concat())
}

/// Reads parts back, one at a time.
pub struct Parts<R> {
    from: R,
    last: String,
}

impl<R: AsyncRead + Unpin> Parts<R> {
    /// # Errors
    /// When it does not begin as a backup does.
    pub async fn open(mut from: R) -> Result<Self, DamagedBackup> {
        let mut first = [0; FIRST_LINE.len()];
        let read = from.read_exact(&mut first).await;
        if read.is_err() || first != FIRST_LINE {
            return Err(DamagedBackup::NotOurs);
        }
        Ok(Self { from, last: "begin".into() })
    }

    /// The next part, its hash checked; `None` after the last.
    ///
    /// # Errors
    /// When it is damaged or missing.
    pub async fn next_part(&mut self) -> Result<Option<(String, Vec<u8>)>, DamagedBackup> {
        let PartHead { name, bytes, hash } = self.head().await.map_err(|error| {
            DamagedBackup::After { after: self.last.clone(), why: error.to_string() }
        })?;
        let damaged = |why: String| DamagedBackup::Part { part: name.clone(), why };
        if bytes > PART_BYTES {
            return Err(damaged(format!("{bytes} bytes")));
        }
        let mut body = Vec::new();
        let read = (&mut self.from).take(bytes).read_to_end(&mut body).await;
        read.map_err(|error| damaged(error.to_string()))?;
        if body.len() as u64 != bytes || Hash::of(&[name.as_bytes(), &body]) != hash {
            return Err(damaged("wrong hash".into()));
        }
        self.last.clone_from(&name);
        Ok((name != END).then_some((name, body)))
    }

    async fn head(&mut self) -> io::Result<PartHead> {
        let mut length = [0; 2];
        self.from.read_exact(&mut length).await?;
        let mut head = vec![0; usize::from(u16::from_be_bytes(length))];
        self.from.read_exact(&mut head).await?;
        codec::decode(&head).map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use proptest::prelude::*;

    /// Bytes in memory are there at once: nothing is ever waited for.
    fn all(bytes: &[u8]) -> Result<Vec<(String, Vec<u8>)>, DamagedBackup> {
        let reading = async {
            let mut parts = Parts::open(bytes).await?;
            let mut read = Vec::new();
            while let Some(part) = parts.next_part().await? {
                read.push(part);
            }
            Ok(read)
        };
        reading.now_or_never().unwrap()
    }

    fn backup() -> Vec<u8> {
        let mut bytes = FIRST_LINE.to_vec();
        for (name, part) in [("state", &[7; 300][..]), ("journal-n1", b"facts"), (END, &[])] {
            bytes.extend(head(name, part).unwrap());
            bytes.extend(part);
        }
        bytes
    }

    #[test]
    fn a_changed_byte_is_found_and_its_part_named() {
        let whole = backup();
        assert_eq!(all(&whole).unwrap().len(), 2);
        for at in 0..whole.len() {
            let mut changed = whole.clone();
            changed[at] ^= 1;
            assert!(all(&changed).is_err(), "byte {at} may change unseen");
        }
        let mut changed = whole.clone();
        let at = whole.windows(5).position(|bytes| bytes == b"facts").unwrap();
        changed[at] ^= 1;
        let error = all(&changed).unwrap_err();
        assert!(
            matches!(&error, DamagedBackup::Part { part, .. } if part == "journal-n1"),
            "{error}"
        );
    }

    #[test]
    fn a_backup_that_was_cut_off_is_refused_wherever_it_ends() {
        let whole = backup();
        for len in 0..whole.len() {
            assert!(all(&whole[..len]).is_err(), "{len} of {} bytes are taken", whole.len());
        }
    }

    proptest! {
        #[test]
        fn no_bytes_make_the_reader_panic(bytes: Vec<u8>) {
            let _ = all(&bytes);
            let _ = all(&[FIRST_LINE, &bytes].concat());
        }
    }
}
