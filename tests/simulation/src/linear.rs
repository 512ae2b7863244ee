//! Whether what clients saw of one line can be told as one sequence in which each
//! operation happened at one moment between its call and its return: the search of
//! Wing and Gong, which remembers where it has been, as Porcupine does. An outcome
//! that nobody knows may happen at any moment after its call, or never. It gives up
//! rather than search for ever, and says so.

use std::collections::BTreeSet;

/// Places of the search before it gives up.
const MOST: usize = 200_000;

/// What was asked, and what the answer said. A text is a number here.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Deed {
    /// `revision` is what the answer said it became.
    Wrote {
        text: u64,
        revision: Option<u64>,
    },
    Read {
        text: u64,
        revision: u64,
    },
    /// It surely did not happen: an effect of it fits nowhere.
    Nothing,
}

/// Moments are counted; no two events share one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Operation {
    pub called: u64,
    /// `None`: nobody knows whether it happened, or when.
    pub returned: Option<u64>,
    pub deed: Deed,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    OneSequence,
    /// The longest sequence found, and what had to come next and did not fit.
    Broken {
        told: usize,
        stuck: Operation,
    },
    /// The search gave up.
    Tangled,
}

/// A line as it is after some writes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Line {
    revision: u64,
    text: u64,
}

impl Line {
    /// The line after an operation; `None` when its answer would have been another.
    fn after(self, deed: Deed) -> Option<Self> {
        match deed {
            Deed::Wrote { text, revision } => {
                let next = Self { revision: self.revision + 1, text };
                revision.is_none_or(|told| told == next.revision).then_some(next)
            }
            Deed::Read { text, revision } => (self == Self { revision, text }).then_some(self),
            Deed::Nothing => Some(self),
        }
    }

    /// Whether it is too late for an operation: revisions only grow.
    fn is_past(self, deed: Deed) -> bool {
        match deed {
            Deed::Wrote { revision, .. } => revision.is_some_and(|told| told <= self.revision),
            Deed::Read { revision, text } => {
                revision < self.revision || (revision == self.revision && text != self.text)
            }
            Deed::Nothing => false,
        }
    }
}

/// Which operations have happened, and what the line is then.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Place {
    happened: Vec<u64>,
    line: Line,
}

impl Place {
    fn has(&self, at: usize) -> bool {
        self.happened.get(at / 64).is_some_and(|bits| bits >> (at % 64) & 1 == 1)
    }

    fn with(&self, at: usize, line: Line) -> Self {
        let mut happened = self.happened.clone();
        if let Some(bits) = happened.get_mut(at / 64) {
            *bits |= 1 << (at % 64);
        }
        Self { happened, line }
    }

    fn told(&self) -> usize {
        self.happened.iter().map(|bits| bits.count_ones() as usize).sum()
    }

    /// What must still happen.
    fn open<'a>(&self, history: &'a [Operation]) -> impl Iterator<Item = &'a Operation> {
        let open = history.iter().enumerate().filter(|(at, _)| !self.has(*at));
        open.map(|(_, operation)| operation).filter(|operation| operation.returned.is_some())
    }

    /// Where the search may go from here; what nobody knows about is tried last.
    fn next(&self, history: &[Operation], before: Option<u64>) -> Vec<Self> {
        let (mut unknown, mut known) = (Vec::new(), Vec::new());
        for (at, operation) in history.iter().enumerate().filter(|(at, _)| !self.has(*at)) {
            if Some(operation.called) > before {
                break;
            }
            let Some(line) = self.line.after(operation.deed) else { continue };
            let next = self.with(at, line);
            if line == self.line {
                // It changes nothing, so nothing is lost by telling it now.
                return vec![next];
            }
            if operation.returned.is_some() { &mut known } else { &mut unknown }.push(next);
        }
        unknown.append(&mut known);
        unknown
    }
}

/// Decides whether a history of operations on one line is linearizable.
pub fn judge(history: &[Operation]) -> Verdict {
    let mut history = history.to_vec();
    history.sort_by_key(|operation| operation.called);
    let start = Place { happened: vec![0; history.len() / 64 + 1], line: Line::default() };
    let (mut been, mut todo) = (BTreeSet::new(), vec![start]);
    let mut furthest = None;
    while let Some(place) = todo.pop() {
        // Nothing that was called after this returned may come before it.
        let due = place.open(&history).min_by_key(|operation| operation.returned);
        let Some(due) = due else { return Verdict::OneSequence };
        if been.len() >= MOST {
            return Verdict::Tangled;
        }
        let past = place.open(&history).find(|operation| place.line.is_past(operation.deed));
        if furthest.is_none_or(|(told, _)| told < place.told()) {
            furthest = Some((place.told(), *past.unwrap_or(due)));
        }
        if past.is_some() {
            continue;
        }
        for next in place.next(&history, due.returned) {
            if been.insert(next.clone()) {
                todo.push(next);
            }
        }
    }
    match furthest {
        Some((told, stuck)) => Verdict::Broken { told, stuck },
        None => Verdict::OneSequence,
    }
}
