//! How a site tells another of its seats. Only changes travel, since a satellite may lie between.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::id::{ConferenceId, Hash, RecordId};

use super::record::{PassId, Ruling, Verdict, console_pass};
use super::scene::ParticipantId;

/// Seats of one node, those in lobbies included.
pub(crate) const SEATS_MAX: usize = 192;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ParticipantPhase {
    Lobby,
    Refused,
    In,
}

impl ParticipantPhase {
    /// `is_removed`: the conference has put the seat's person out.
    pub(crate) fn of(is_guest: bool, verdict: Option<&Verdict>, is_removed: bool) -> Self {
        match verdict.map(|verdict| verdict.ruling) {
            Some(Ruling::Refused) => Self::Refused,
            Some(Ruling::Removed) if is_removed => Self::Refused,
            None | Some(Ruling::Removed) if is_guest => Self::Lobby,
            _ if is_removed => Self::Refused,
            _ => Self::In,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GuestNote {
    pub(crate) link: RecordId,
    pub(crate) pass: PassId,
    pub(crate) name: String,
}

/// What all sites know of a seat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ParticipantNote {
    pub(crate) who: String,
    /// `None`: it is a console's.
    pub(crate) guest: Option<GuestNote>,
    pub(crate) phase: ParticipantPhase,
    pub(crate) has_camera: bool,
    pub(crate) has_screen: bool,
    /// Its own microphone is switched off.
    pub(crate) is_silent: bool,
}

impl ParticipantNote {
    pub(crate) fn pass(&self) -> PassId {
        self.guest.as_ref().map_or_else(|| console_pass(&self.who), |guest| guest.pass)
    }
}

pub(crate) type ParticipantNotes = BTreeMap<ParticipantId, ParticipantNote>;

fn digest(seats: &ParticipantNotes) -> [u8; 8] {
    let bytes = serde_json::to_vec(&Vec::from_iter(seats)).unwrap_or_default();
    Hash::of(&[b"seats", &bytes]).0.first_chunk().copied().unwrap_or_default()
}

/// Without changes it says that the seats are still there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SeatsNotice {
    pub(crate) conference: ConferenceId,
    /// The changes start from no seats, whatever the other site has.
    is_whole: bool,
    changed: Vec<(ParticipantId, ParticipantNote)>,
    gone: Vec<ParticipantId>,
    /// The digest of all seats after the changes.
    digest: [u8; 8],
}

/// Whether the site has the seats now. If not, it needs all of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SeatsReceipt(pub(crate) bool);

weir_model::stored! {
    SeatsNotice, 190, 64 << 10, "notice of a site's seats in a meeting";
    SeatsReceipt, 191, 16, "receipt for a site's seats";
}

impl SeatsNotice {
    /// `told`: what the other site has confirmed.
    pub(crate) fn new(
        conference: ConferenceId,
        told: &ParticipantNotes,
        now: &ParticipantNotes,
    ) -> Self {
        let changed = now.iter().filter(|(id, seat)| told.get(id) != Some(seat));
        Self {
            conference,
            is_whole: told.is_empty(),
            changed: changed.map(|(id, seat)| (*id, seat.clone())).collect(),
            gone: told.keys().filter(|id| !now.contains_key(id)).copied().collect(),
            digest: digest(now),
        }
    }

    /// `None`: `known` is not what the sender takes it for.
    pub(crate) fn applied_to(self, known: &ParticipantNotes) -> Option<ParticipantNotes> {
        let mut seats = if self.is_whole { ParticipantNotes::new() } else { known.clone() };
        seats.retain(|id, _| !self.gone.contains(id));
        seats.extend(self.changed);
        (seats.len() <= SEATS_MAX && digest(&seats) == self.digest).then_some(seats)
    }
}
