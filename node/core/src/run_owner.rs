//! Who takes charge of a run that reached too few people. That is a line in the journal like any
//! duty note: it needs no agreement, reaches every console, and people can read it in an export.
//! Here is how such a note names its run.

use weir_model::cluster::refusal::BilingualText;
use weir_model::id::ActivationId;
use weir_model::journal::NOTE_MAX_BYTES;

const ZH: &str = "接手处理：";
const EN: &str = " / takes charge: ";
const RUN: &str = " #";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RunOwner {
    pub run: ActivationId,
    /// How many misses the run had when it was taken. Later ones need an owner again.
    pub misses: usize,
    /// Which plan, where, and who was not reached.
    pub what: BilingualText,
}

impl RunOwner {
    /// The `misses` of a run that was taken after its end.
    pub const ALL: usize = usize::MAX;

    /// The note's text; `None` if it is too long for one.
    pub fn note(&self) -> Option<String> {
        let (BilingualText { zh, en }, run) = (&self.what, self.run);
        let text = match self.misses {
            Self::ALL => format!("{ZH}{zh}{EN}{en}{RUN}{run}"),
            misses => format!("{ZH}{zh}{EN}{en}{RUN}{run}/{misses}"),
        };
        (text.len() <= NOTE_MAX_BYTES).then_some(text)
    }

    /// `None`: a note about something else.
    pub fn read(note: &str) -> Option<Self> {
        let (what, run) = note.strip_prefix(ZH)?.rsplit_once(RUN)?;
        let (zh, en) = what.split_once(EN)?;
        let (run, misses) = match run.split_once('/') {
            Some((run, misses)) => (run, misses.parse().ok()?),
            None => (run, Self::ALL),
        };
        let what = BilingualText { zh: zh.into(), en: en.into() };
        Some(Self { run: run.parse().ok()?, misses, what })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_that_takes_charge_names_its_run_and_no_other_note_does() {
        let said = |zh: &str, en: &str| BilingualText { zh: zh.into(), en: en.into() };
        let what = said("R3 / 红色预警 #2，8 人未叫应", "R3 / Red #2, 8 not reached");
        for misses in [8, RunOwner::ALL] {
            let taken = RunOwner { run: ActivationId([0xa7; 16]), misses, what: what.clone() };
            assert_eq!(RunOwner::read(&taken.note().unwrap()), Some(taken));
        }
        for other in ["", "接手处理：", "接手处理：闸门 #3", "水位 152.31 m / level #a7a7"]
        {
            assert_eq!(RunOwner::read(other), None, "{other}");
        }
        let endless =
            RunOwner {
                run: ActivationId::default(), misses: 1, what: said(&"长".repeat(400), "")
            };
        assert_eq!(endless.note(), None);
    }
}
