//! Emergency mode (平战结合): one switch for each site. It is a record of that site, so it works
//! during a cut; if both sides of a cut have used it, it is on afterwards.

use serde::{Deserialize, Serialize};
use weir_model::directory::Person;
use weir_model::id::{Hash, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState, Switch};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum EmergencyModeEvent {
    Switched { site: SiteId, mode: Switch },
}

/// Whether one site is in emergency mode, and since when.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct EmergencyMode {
    pub mode: Switch,
    /// When it was switched last.
    pub since: WallMs,
    pub who: Option<PersonId>,
    /// `None`: it was never switched.
    pub site: Option<SiteId>,
}

impl EmergencyMode {
    pub fn id(site: &SiteId) -> RecordId {
        let hash = Hash::of(&[Self::KIND.as_bytes(), site.as_str().as_bytes()]);
        RecordId(hash.0.first_chunk().copied().unwrap_or_default())
    }
}

impl RecordState for EmergencyMode {
    const KIND: &'static str = "emergency_mode";
    type Event = EmergencyModeEvent;

    fn fold(&mut self, entry: RecordEntry<EmergencyModeEvent>) {
        let EmergencyModeEvent::Switched { site, mode } = entry.event;
        let told = Self { mode, since: entry.at, who: entry.who, site: Some(site) };
        *self = told.max(self.clone());
    }

    fn is_open(&self) -> bool {
        self.mode.on
    }
}

/// Whether this person's calls are no office calls.
pub fn commands(person: &Person) -> bool {
    person.roles.iter().any(|held| held.role.commands())
}

/// What becomes of a call that wants an outside line in emergency mode.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineVerdict {
    Free,
    /// Only reserved channels are left.
    Reserved,
    /// The lowest office call has to give up its channel.
    Preempts,
}

/// `reserved`: `None` is a quarter of `calls_max`.
pub fn judge_line(
    is_urgent: bool,
    in_use: u32,
    calls_max: u32,
    reserved: Option<u32>,
) -> LineVerdict {
    let for_office = calls_max.saturating_sub(reserved.unwrap_or(calls_max / 4));
    match is_urgent {
        true if in_use >= calls_max => LineVerdict::Preempts,
        false if in_use >= for_office => LineVerdict::Reserved,
        _ => LineVerdict::Free,
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::NodeId;

    use super::*;

    #[test]
    fn office_calls_leave_a_quarter_and_urgent_ones_take_any() {
        let verdicts = |is_urgent| [5, 6, 8].map(|in_use| judge_line(is_urgent, in_use, 8, None));
        assert_eq!(
            verdicts(false),
            [LineVerdict::Free, LineVerdict::Reserved, LineVerdict::Reserved]
        );
        assert_eq!(verdicts(true), [LineVerdict::Free, LineVerdict::Free, LineVerdict::Preempts]);
        assert_eq!(judge_line(false, 7, 8, Some(0)), LineVerdict::Free);
    }

    #[test]
    fn after_a_cut_in_which_one_side_turned_it_off_and_the_other_on_it_is_on() {
        let on = Switch::default().set(true);
        let entry = |mode, at| {
            let site: SiteId = "R3".parse().unwrap();
            let event = EmergencyModeEvent::Switched { site: site.clone(), mode };
            RecordEntry { node: NodeId(1), site, at: WallMs(at), who: None, event, texts: vec![] }
        };
        let mut state = EmergencyMode::default();
        state.fold(entry(on, 1));
        state.fold(entry(on.set(false), 9));
        assert!(!state.is_open());
        state.fold(entry(on.set(true), 5));
        assert!(state.is_open());
    }
}
