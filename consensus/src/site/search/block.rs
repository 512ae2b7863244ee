//! A block of the index: up to 4,096 facts in the order in which they were read, and for each term
//! which of them have it. A full block is stored as 256 rows, each with a share of the terms.

use std::collections::{BTreeMap, HashMap};

use weir_model::id::WallMs;
use weir_model::journal::FactId;

use super::terms::Term;

pub(super) const BLOCK_FACTS: usize = 4_096;
/// The size of a block's bitmap. A list of positions is stored only where it is shorter.
const BITMAP_BYTES: usize = BLOCK_FACTS / 8;

/// Where a fact stands in results.
pub type FactPlace = (WallMs, FactId);

/// Some of the positions of a block.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Bitmap(Box<[u8; BITMAP_BYTES]>);

impl Bitmap {
    pub(super) fn filled(is_set: bool) -> Self {
        Self(Box::new([if is_set { u8::MAX } else { 0 }; BITMAP_BYTES]))
    }

    fn set(&mut self, position: u16) {
        if let Some(byte) = self.0.get_mut(usize::from(position / 8)) {
            *byte |= 1 << (position % 8);
        }
    }

    pub(super) fn has(&self, position: usize) -> bool {
        self.0.get(position / 8).is_some_and(|byte| byte >> (position % 8) & 1 == 1)
    }

    /// Keeps what the other has too; whether anything is left.
    pub(super) fn intersect(&mut self, other: &Self) -> bool {
        self.0.iter_mut().zip(other.0.iter()).for_each(|(own, other)| *own &= other);
        self.0.iter().any(|byte| *byte != 0)
    }

    /// Adds the positions of a term from its stored row. A damaged row says what it can.
    pub(super) fn add_stored(&mut self, mut row: &[u8], term: Term) {
        while let Some(([a, b, c, d, high, low], rest)) = row.split_first_chunk() {
            let len = usize::from(u16::from_be_bytes([*high, *low]));
            let Some((set, rest)) = rest.split_at_checked(len) else { return };
            row = rest;
            if [*a, *b, *c, *d] != term.place().1 {
                continue;
            }
            match len {
                BITMAP_BYTES => self.0.iter_mut().zip(set).for_each(|(own, set)| *own |= set),
                _ => set.as_chunks().0.iter().for_each(|one| self.set(u16::from_be_bytes(*one))),
            }
        }
    }
}

/// Up to 4,096 indexed facts, and for each term which of them have it.
#[derive(Debug, Default)]
pub(super) struct Block {
    pub(super) facts: Vec<FactPlace>,
    positions: HashMap<Term, Vec<u16>>,
}

impl Block {
    pub(super) fn add(&mut self, place: FactPlace, terms: &[Term]) {
        let position = u16::try_from(self.facts.len()).unwrap_or(u16::MAX);
        self.facts.push(place);
        for term in terms {
            let positions = self.positions.entry(*term).or_default();
            if positions.last() != Some(&position) {
                positions.push(position);
            }
        }
    }

    /// The times of its first and last fact.
    pub(super) fn span(&self) -> (WallMs, WallMs) {
        let times = || self.facts.iter().map(|(at, _)| *at);
        (times().min().unwrap_or_default(), times().max().unwrap_or_default())
    }

    /// The facts that have one of these terms.
    pub(super) fn with_any(&self, terms: &[Term]) -> Bitmap {
        let mut found = Bitmap::filled(false);
        let positions = terms.iter().filter_map(|term| self.positions.get(term)).flatten();
        positions.for_each(|position| found.set(*position));
        found
    }

    /// All 256, so that they replace whatever was stored before.
    pub(super) fn rows(&self) -> BTreeMap<u8, Vec<u8>> {
        let mut rows: BTreeMap<u8, Vec<u8>> = (0..=u8::MAX).map(|row| (row, Vec::new())).collect();
        for (term, positions) in &self.positions {
            let set: Vec<u8> = match positions.len() * 2 < BITMAP_BYTES {
                true => positions.iter().flat_map(|position| position.to_be_bytes()).collect(),
                false => self.with_any(&[*term]).0.to_vec(),
            };
            let ((row, name), len) = (term.place(), u16::try_from(set.len()).unwrap_or(0));
            rows.entry(row).or_default().extend([&name[..], &len.to_be_bytes(), &set].concat());
        }
        rows
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use weir_model::id::{Incarnation, NodeId};

    use super::*;

    #[test]
    fn rare_and_common_terms_read_back_from_their_rows() {
        let steps = [1, 15, 16, 17, 1_000, BLOCK_FACTS];
        let term = |step: usize| Term::tag("every", &step.to_string());
        let mut block = Block::default();
        for position in 0..BLOCK_FACTS {
            let own = steps.into_iter().filter(|step| position % step == 0);
            let id = FactId { node: NodeId(1), incarnation: Incarnation(1), seq: 1 };
            block.add((WallMs(0), id), &Vec::from_iter(own.map(term)));
        }
        let rows = block.rows();
        for step in steps {
            let mut found = Bitmap::filled(false);
            found.add_stored(&rows[&term(step).place().0], term(step));
            assert!((0..BLOCK_FACTS).all(|at| found.has(at) == (at % step == 0)), "{step}");
        }
    }

    proptest! {
        #[test]
        fn a_damaged_row_names_no_position_outside_its_block(rest: Vec<u8>, len in 0..600_u16) {
            let (term, mut found) = (Term::tag("site", "R3"), Bitmap::filled(false));
            found.add_stored(&[&term.place().1[..], &len.to_be_bytes(), &rest].concat(), term);
            prop_assert!((BLOCK_FACTS..BLOCK_FACTS + 64).all(|at| !found.has(at)));
        }
    }
}
