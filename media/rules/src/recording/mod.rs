//! Recordings of calls and conferences. A *part* is what one node heard of one or two parties
//! without a break; a *recording* is all parts of one conversation, at whichever sites.

mod record;
mod survey;
#[cfg(test)]
mod tests;
mod track;

pub use record::{
    JoinedBy, PartyText, RecordedParty, Recording, RecordingEvent, RecordingNote, RecordingPart,
    RecordingUse, RemovalCause, SavedPart, begun_texts,
};
pub use survey::{Gap, GapCause, PartSurvey};
pub use track::{
    DRIFT_MAX_MS, PARTIES_MAX, TrackContent, TrackEntry, TrackWriter, read_track_entries,
};
