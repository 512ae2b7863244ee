//! What a part holds, by its entries alone: how long it is, and where a party's sound is missing.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::track::{PARTIES_MAX, TrackContent, TrackEntry, read_track_entries};
use crate::sip::sdp::PayloadKind;

/// Shorter holes are lost packets.
const GAP_MIN_MS: u32 = 200;
/// In silence Opus sends a packet every 400 ms; and no telephone begins at once.
const SPARSE_GAP_MIN_MS: u32 = 450;
/// The most gaps listed per party, so that they fit a fact. The last covers all later ones.
const GAPS_MAX: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum GapCause {
    /// On hold, or muted.
    Held,
    /// Nothing came.
    NoSound,
    /// The node or its disk did not record.
    #[serde(other)]
    NotRecorded,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Gap {
    pub from_ms: u32,
    pub ms: u32,
    pub why: GapCause,
}

#[derive(Debug, Clone, Default)]
struct PartySurvey {
    /// Up to there all is accounted for.
    end_ms: u32,
    last: Option<TrackContent>,
    gaps: Vec<Gap>,
}

/// Finds a part's duration and gaps without decoding its audio.
#[derive(Debug, Clone, Default)]
pub struct PartSurvey {
    parties: [PartySurvey; PARTIES_MAX],
    is_wide: bool,
}

impl PartySurvey {
    fn read(&mut self, entry: &TrackEntry<'_>) {
        let why = match (self.last, entry.content) {
            (_, TrackContent::Lost) | (Some(TrackContent::Lost), _) => Some(GapCause::NotRecorded),
            (Some(TrackContent::Held), _) => Some(GapCause::Held),
            (Some(TrackContent::Quiet), _) => None,
            _ => Some(GapCause::NoSound),
        };
        let least_ms = match self.last {
            Some(TrackContent::Voice(kind)) if kind != PayloadKind::Opus => GAP_MIN_MS,
            _ => SPARSE_GAP_MIN_MS,
        };
        let ms = entry.at_ms.saturating_sub(self.end_ms);
        if let Some(why) = why.filter(|_| ms >= least_ms) {
            let is_full = self.gaps.len() >= GAPS_MAX;
            match self.gaps.last_mut().filter(|_| is_full) {
                Some(last) => last.ms = entry.at_ms - last.from_ms,
                None => self.gaps.push(Gap { from_ms: self.end_ms, ms, why }),
            }
        }
        (self.end_ms, self.last) = (self.end_ms.max(entry.end_ms()), Some(entry.content));
    }
}

impl PartSurvey {
    /// The next entries of the part.
    pub fn read(&mut self, entries: &[u8]) {
        for entry in read_track_entries(entries) {
            self.is_wide |=
                matches!(entry.content, TrackContent::Voice(PayloadKind::G722 | PayloadKind::Opus));
            if let Some(party) = self.parties.get_mut(entry.party) {
                party.read(&entry);
            }
        }
    }

    pub fn ms(&self) -> u32 {
        self.parties.iter().map(|party| party.end_ms).max().unwrap_or_default()
    }

    /// Whether anybody was heard above 4 kHz.
    pub fn is_wide(&self) -> bool {
        self.is_wide
    }

    /// The gaps in each party's audio.
    pub fn gaps(&self) -> Vec<Vec<Gap>> {
        self.parties.iter().map(|party| party.gaps.clone()).collect()
    }
}
