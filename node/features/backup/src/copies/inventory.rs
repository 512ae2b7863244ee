//! The files of a site, where each is known to lie, and what is to be done next for it. It does no
//! I/O; time is an argument.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use weir_core::files::site_files::{FileKind, SiteFile};
use weir_model::id::WallMs;

const RETRY_DELAY_MIN: Duration = Duration::from_secs(1);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(3_600);

/// Where a second copy can be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CopyPlace {
    Partner,
    Keeper,
}

/// A file and when it was made, by which files are sorted.
pub(crate) type DatedFile = (WallMs, SiteFile);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CopyStep {
    /// It is not known whether the other place has it.
    Ask,
    Fetch,
    Send,
}

#[derive(Debug, Clone, Copy)]
struct PlaceState {
    /// `None`: it has to be asked.
    has: Option<bool>,
    next_at: Instant,
    delay: Duration,
}

impl PlaceState {
    fn unknown(now: Instant) -> Self {
        Self { has: None, next_at: now, delay: RETRY_DELAY_MIN }
    }

    fn postpone(&mut self, now: Instant) {
        *self = Self {
            has: None,
            next_at: now + self.delay,
            delay: (self.delay * 2).min(RETRY_DELAY_MAX),
        };
    }
}

#[derive(Debug)]
struct FileState {
    listed_at: Instant,
    is_here: bool,
    places: [PlaceState; 2],
}

#[derive(Debug, Default)]
pub(crate) struct Inventory {
    files: BTreeMap<DatedFile, FileState>,
    /// The way to the keeper is paid by volume: footage would use up the allowance of all other
    /// copies, so it goes only to the partner.
    pub(crate) is_keeper_metered: bool,
}

impl Inventory {
    /// Notes files that the site has, each with whether it lies here.
    pub(crate) fn list(
        &mut self,
        files: impl IntoIterator<Item = (DatedFile, bool)>,
        now: Instant,
    ) {
        for (file, is_here) in files {
            let places = [PlaceState::unknown(now); 2];
            let state =
                self.files.entry(file).or_insert(FileState { listed_at: now, is_here, places });
            if state.is_here != is_here {
                (state.is_here, state.places) = (is_here, places);
            }
        }
    }

    /// Forgets the files of a kind that are not among these.
    pub(crate) fn keep_only(&mut self, kind: &str, files: &BTreeSet<DatedFile>) {
        self.files.retain(|file, _| file.1.kind.word() != kind || files.contains(file));
    }

    /// What was known of a place may be wrong now: it is another node, say.
    pub(crate) fn doubt(&mut self, place: CopyPlace, now: Instant) {
        for state in self.files.values_mut() {
            state.places[place as usize] = PlaceState::unknown(now);
        }
    }

    /// Up to `most` files for which this step is due, the newest first.
    pub(crate) fn due(
        &self,
        place: CopyPlace,
        step: CopyStep,
        most: usize,
        now: Instant,
    ) -> Vec<DatedFile> {
        let is_metered = place == CopyPlace::Keeper && self.is_keeper_metered;
        let is_barred = |file: &SiteFile| is_metered && matches!(file.kind, FileKind::Footage(_));
        let is_due = |state: &FileState| {
            let there = state.places[place as usize];
            let next = match (state.is_here, there.has) {
                (_, None) => Some(CopyStep::Ask),
                (false, Some(true)) => Some(CopyStep::Fetch),
                (true, Some(false)) => Some(CopyStep::Send),
                (true, Some(true)) | (false, Some(false)) => None,
            };
            next == Some(step) && there.next_at <= now
        };
        self.files
            .iter()
            .rev()
            .filter(|(file, state)| is_due(state) && !is_barred(&file.1))
            .map(|(file, _)| *file)
            .take(most)
            .collect()
    }

    /// The other place has said whether it has the file. What neither has is asked for again.
    pub(crate) fn answered(
        &mut self,
        place: CopyPlace,
        (file, has): (DatedFile, bool),
        now: Instant,
    ) {
        let Some(state) = self.files.get_mut(&file) else { return };
        match has || state.is_here {
            true => state.places[place as usize].has = Some(has),
            false => state.places[place as usize].postpone(now),
        }
    }

    /// A file was fetched or sent, or else is looked at again after a delay that grows.
    pub(crate) fn moved(&mut self, place: CopyPlace, file: DatedFile, is_done: bool, now: Instant) {
        let Some(state) = self.files.get_mut(&file) else { return };
        if !is_done {
            return state.places[place as usize].postpone(now);
        }
        if !std::mem::replace(&mut state.is_here, true) {
            state.places = [PlaceState::unknown(now); 2];
        }
        state.places[place as usize].has = Some(true);
    }

    fn listed_for(
        &self,
        age: Duration,
        now: Instant,
    ) -> impl Iterator<Item = (&DatedFile, &FileState)> {
        self.files.iter().rev().filter(move |(_, state)| now.duration_since(state.listed_at) >= age)
    }

    /// Files that lie here and nowhere else as far as is known, and were listed `age` ago or more.
    pub(crate) fn single(&self, age: Duration, now: Instant) -> Vec<DatedFile> {
        let is_single = |state: &FileState| {
            state.is_here && state.places.iter().all(|there| there.has != Some(true))
        };
        self.listed_for(age, now)
            .filter(|(_, state)| is_single(state))
            .map(|(file, _)| *file)
            .collect()
    }

    /// Files that do not lie here, each with whether another node is known to have it.
    pub(crate) fn missing(&self, age: Duration, now: Instant) -> Vec<(DatedFile, bool)> {
        let missing = self.listed_for(age, now).filter(|(_, state)| !state.is_here);
        let has_copy = |state: &FileState| state.places.iter().any(|there| there.has == Some(true));
        missing.map(|(file, state)| (*file, has_copy(state))).collect()
    }
}

#[cfg(test)]
mod tests {
    use weir_consensus::blob::BlobId;
    use weir_model::id::{Hash, RecordId};

    use super::CopyPlace::{Keeper, Partner};
    use super::CopyStep::{Ask, Fetch, Send};
    use super::*;

    const AT_ONCE: Duration = Duration::ZERO;

    fn fax(nth: u8) -> DatedFile {
        (WallMs(nth.into()), SiteFile { kind: FileKind::Fax, sha256: Hash([nth; 32]), bytes: 9 })
    }

    #[test]
    fn the_newest_is_sent_first_and_a_new_keeper_is_sent_everything_again() {
        let (mut files, now) = (Inventory::default(), Instant::now());
        files.list([(fax(1), true), (fax(2), true)], now);
        for file in files.due(Keeper, Ask, 9, now) {
            files.answered(Keeper, (file, false), now);
        }
        assert_eq!(files.due(Keeper, Send, 1, now), [fax(2)]);
        files.moved(Keeper, fax(2), true, now);
        assert_eq!(files.single(AT_ONCE, now), [fax(1)]);
        files.doubt(Keeper, now);
        assert_eq!(files.single(AT_ONCE, now), [fax(2), fax(1)]);
        files.keep_only("fax", &[fax(1)].into());
        assert_eq!(files.due(Keeper, Ask, 9, now), [fax(1)]);
    }

    #[test]
    fn footage_goes_to_the_partner_even_if_the_way_to_the_keeper_is_paid() {
        let blob = BlobId { began: WallMs(2), record: RecordId::default(), number: 1 };
        let part = (blob.began, SiteFile { kind: FileKind::Footage(blob), ..fax(2).1 });
        let (mut files, now) = (Inventory::default(), Instant::now());
        files.list([(fax(1), true), (part, true)], now);
        assert_eq!(files.due(Keeper, Ask, 1, now), [part]);
        files.is_keeper_metered = true;
        assert_eq!(files.due(Keeper, Ask, 1, now), [fax(1)]);
        assert_eq!(files.due(Partner, Ask, 1, now), [part]);
    }

    #[test]
    fn a_new_disk_fetches_what_has_a_copy_and_lists_the_rest() {
        let (mut files, now) = (Inventory::default(), Instant::now());
        files.list([(fax(1), false), (fax(2), false)], now);
        files.answered(Partner, (fax(1), true), now);
        files.answered(Partner, (fax(2), false), now);
        assert_eq!(files.missing(AT_ONCE, now), [(fax(2), false), (fax(1), true)]);
        assert_eq!(files.due(Partner, Fetch, 9, now), [fax(1)]);
        files.moved(Partner, fax(1), true, now);
        assert_eq!(files.missing(AT_ONCE, now), [(fax(2), false)]);
        assert_eq!(files.single(AT_ONCE, now), []);
    }

    #[test]
    fn what_nobody_has_is_asked_for_ever_more_rarely() {
        let (mut files, began) = (Inventory::default(), Instant::now());
        files.list([(fax(1), false)], began);
        let asked = (0..86_400).map(|second| began + Duration::from_secs(second)).filter(|now| {
            let is_due = !files.due(Keeper, Ask, 1, *now).is_empty();
            if is_due {
                files.answered(Keeper, (fax(1), false), *now);
            }
            is_due
        });
        assert!((24..40).contains(&asked.count()));
    }
}
