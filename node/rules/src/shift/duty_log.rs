//! What a shift's duty log still takes, and at which time its entries stand.

use weir_model::id::WallMs;
use weir_model::journal::Fact;
use weir_model::record::RecordEntry;

use super::{AdditionKind, Shift, ShiftChange, ShiftRefusal};

/// Entries and additions of one shift.
const LINES_MAX: usize = 2_000;

impl Shift {
    /// How long after a span its entries are looked for. A night's log is often completed in the
    /// morning.
    pub const LATE_ENTRY_WINDOW_MS: u64 = 12 * 3_600_000;

    /// The time that an entry of the log states. `None`: the fact is no such entry.
    pub fn stated_time(fact: &Fact) -> Option<WallMs> {
        match RecordEntry::read::<Self>(fact)?.event.change {
            ShiftChange::Logged { at, .. } => Some(at),
            _ => None,
        }
    }

    /// Checks that one more entry or addition fits.
    pub fn check_room(&self) -> Result<(), ShiftRefusal> {
        let has_room = self.entries.len() + self.additions.len() < LINES_MAX;
        has_room.then_some(()).ok_or(ShiftRefusal::LogFull(LINES_MAX))
    }

    /// What adds to an entry. `None`: the addition with that id is there already.
    pub fn addition(
        &self,
        entry: String,
        addition: String,
        kind: AdditionKind,
    ) -> Result<Option<ShiftChange>, ShiftRefusal> {
        if !self.entries.contains_key(&entry) {
            return Err(ShiftRefusal::UnknownEntry);
        }
        if self.additions.contains_key(&(entry.clone(), addition.clone())) {
            return Ok(None);
        }
        // A matter can be closed even in a full log.
        if kind != AdditionKind::Result || !self.open_matters().any(|(id, _)| *id == entry) {
            self.check_room()?;
        }
        Ok(Some(ShiftChange::Added { entry, addition, kind }))
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::WallMs;

    use super::*;
    use crate::shift::{LogChannel, ShiftEvent};
    use crate::testing::{add, id};

    #[test]
    fn a_full_log_takes_only_the_result_of_an_open_matter() {
        let (mut shift, at, how) = (Shift::default(), WallMs(0), LogChannel::Fax);
        let event = |change| ShiftEvent { site: id("HQ"), starts: at, change };
        let to_first =
            |shift: &Shift, key: &str, kind| shift.addition("0".into(), key.into(), kind);
        assert_eq!(to_first(&shift, "a", AdditionKind::Result), Err(ShiftRefusal::UnknownEntry));
        for entry in (0..LINES_MAX).map(|nth| nth.to_string()) {
            assert_eq!(shift.check_room(), Ok(()));
            let logged = ShiftChange::Logged { entry, at, how, follow: true, source: None };
            add(&mut shift, event(logged), &[]);
        }
        let full = Err(ShiftRefusal::LogFull(LINES_MAX));
        assert_eq!(to_first(&shift, "a", AdditionKind::Correction), full);
        let result = to_first(&shift, "a", AdditionKind::Result).unwrap().unwrap();
        add(&mut shift, event(result), &[]);
        assert_eq!(to_first(&shift, "a", AdditionKind::Result), Ok(None));
        assert_eq!(to_first(&shift, "b", AdditionKind::Result), full);
    }
}
