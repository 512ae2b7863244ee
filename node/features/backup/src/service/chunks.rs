//! Where the state and the database's rows are cut into chunks. The cuts follow from the contents,
//! so a change alters the chunk that it falls into and leaves the others as they were.

use weir_consensus::disk::Pair;
use weir_model::id::Hash;

/// The usual length of a chunk of rows or of the state.
const USUAL_BYTES: usize = 16 << 10;
/// The length at which a chunk ends whatever it holds; files are cut at it.
pub(crate) const CHUNK_MAX_BYTES: usize = 1 << 20;

/// Gathers rows. Each chunk holds whole ones, so chunks can be restored in any order.
#[derive(Default)]
pub(crate) struct RowChunker(Vec<u8>);

impl RowChunker {
    /// Returns the chunk that ends with this row, if one does.
    pub(crate) fn push(&mut self, key: &[u8], value: &[u8]) -> Option<Vec<u8>> {
        for part in [key, value] {
            self.0.extend(u32::try_from(part.len()).unwrap_or(u32::MAX).to_be_bytes());
            self.0.extend(part);
        }
        let [high, low, ..] = Hash::of_file(key).0;
        let lot = usize::from(u16::from_be_bytes([high, low])) % USUAL_BYTES;
        let ends = lot < key.len() + value.len() || self.0.len() >= CHUNK_MAX_BYTES;
        ends.then(|| std::mem::take(&mut self.0))
    }

    pub(crate) fn rest(self) -> Option<Vec<u8>> {
        Some(self.0).filter(|rest| !rest.is_empty())
    }
}

/// `None`: these bytes are no chunk of rows.
pub(crate) fn read_rows(mut chunk: &[u8]) -> Option<Vec<Pair>> {
    fn part(chunk: &mut &[u8]) -> Option<Vec<u8>> {
        let (length, rest) = chunk.split_first_chunk()?;
        let (part, rest) = rest.split_at_checked(u32::from_be_bytes(*length).try_into().ok()?)?;
        *chunk = rest;
        Some(part.to_vec())
    }
    let mut rows = Vec::new();
    while !chunk.is_empty() {
        rows.push((part(&mut chunk)?, part(&mut chunk)?));
    }
    Some(rows)
}

/// Cuts bytes wherever a hash of the last 64 has its highest bits clear.
pub(crate) fn cut(bytes: &[u8]) -> Vec<&[u8]> {
    let (mut hash, mut length) = (0_u64, 0);
    let ends = |byte: &u8| {
        let spread = (u64::from(*byte) + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        hash = (hash << 1).wrapping_add(spread);
        length += 1;
        let is_due = hash.leading_zeros() >= USUAL_BYTES.ilog2() && length >= USUAL_BYTES / 8;
        let ends = is_due || length >= CHUNK_MAX_BYTES;
        if ends {
            length = 0;
        }
        ends
    };
    bytes.split_inclusive(ends).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn chunked(rows: &[Pair]) -> Vec<Vec<u8>> {
        let mut chunker = RowChunker::default();
        let mut chunks: Vec<_> = rows.iter().filter_map(|(k, v)| chunker.push(k, v)).collect();
        chunks.extend(chunker.rest());
        chunks
    }

    fn new_in<T: PartialEq>(after: &[T], before: &[T]) -> usize {
        after.iter().filter(|chunk| !before.contains(chunk)).count()
    }

    #[test]
    fn what_is_put_in_the_middle_changes_two_chunks_at_most() {
        let row = |n: u32| (n.to_be_bytes().to_vec(), Hash::of_file(&n.to_be_bytes()).0.to_vec());
        let mut rows: Vec<Pair> = (0..20_000).map(|n| row(2 * n)).collect();
        let bytes = |rows: &[Pair]| rows.iter().flat_map(|row| row.1.clone()).collect::<Vec<_>>();
        let (before, bytes_before) = (chunked(&rows), bytes(&rows));
        rows.insert(5_001, row(10_001));
        assert!(before.len() > 20 && cut(&bytes_before).len() > 20);
        assert!((1..=2).contains(&new_in(&chunked(&rows), &before)));
        assert!((1..=2).contains(&new_in(&cut(&bytes(&rows)), &cut(&bytes_before))));
    }

    proptest! {
        #[test]
        fn rows_and_bytes_come_back_whole(rows: Vec<Pair>, bytes: Vec<u8>) {
            let chunks = chunked(&rows);
            let read: Vec<Pair> = chunks.iter().flat_map(|one| read_rows(one).unwrap()).collect();
            prop_assert_eq!(read, rows);
            let long = bytes.repeat(100);
            prop_assert_eq!(cut(&long).concat(), long);
        }

        #[test]
        fn a_chunk_that_is_cut_off_is_refused(key: Vec<u8>, value: Vec<u8>, noise: Vec<u8>) {
            let _ = read_rows(&noise);
            let whole = chunked(&[(key, value)]).concat();
            prop_assert!((1..whole.len()).all(|end| read_rows(&whole[..end]).is_none()));
        }
    }
}
