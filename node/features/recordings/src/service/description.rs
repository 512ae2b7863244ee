//! A recording as answers and exports describe it.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::numbers::dialled_name;
use weir_http::signed_by::SignedBy;
use weir_media::recording::{Gap, Recording, RecordingPart};
use weir_model::bilingual::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::RecordId;
use weir_model::vocabulary;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum RecordingState {
    /// Or its node has died, and not come back.
    Recording,
    Saved,
    Removed,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PartyAnswer {
    /// For a browser, what its meeting calls the person.
    pub(crate) number: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(default, with = "bool")]
    pub(crate) is_browser: bool,
    pub(crate) name: Option<String>,
    pub(crate) site: String,
    /// `left` or `right`.
    #[schemars(with = "StereoSide")]
    pub(crate) side: String,
    pub(crate) gaps: Vec<Gap>,
}

vocabulary!(StereoSide: "left" "right");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PartAnswer {
    pub(crate) site: String,
    pub(crate) began_ms: u64,
    pub(crate) ms: u32,
    pub(crate) bytes: u64,
    pub(crate) sha256: Option<String>,
    pub(crate) state: RecordingState,
    /// At this node.
    pub(crate) here: bool,
    pub(crate) copied_to: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct NoteAnswer {
    #[serde(flatten)]
    pub(crate) by: SignedBy,
    pub(crate) text: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ListenerAnswer {
    #[serde(flatten)]
    pub(crate) by: SignedBy,
    pub(crate) exported: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "CallRecording")]
pub(crate) struct RecordingAnswer {
    /// That of its conversation.
    pub(crate) id: String,
    pub(crate) began_ms: u64,
    pub(crate) ms: u64,
    pub(crate) from: String,
    pub(crate) dialled: String,
    /// What its numbers are called today, if they are those of zones, groups, rooms or the like.
    // An export is verified against a manifest that has no names.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) names: BTreeMap<String, BilingualText>,
    pub(crate) state: RecordingState,
    pub(crate) locked: bool,
    pub(crate) may_unlock: bool,
    pub(crate) parties: Vec<PartyAnswer>,
    pub(crate) parts: Vec<PartAnswer>,
    pub(crate) notes: Vec<NoteAnswer>,
    pub(crate) listened: Vec<ListenerAnswer>,
    /// Parts are on their way here.
    pub(crate) fetching: bool,
}

fn part(recording: &Recording, part: &RecordingPart, here: bool) -> PartAnswer {
    let (saved, holders) = (part.saved.as_ref(), recording.holders(part));
    let copy = holders.iter().map(|(site, _)| site).find(|site| **site != part.site);
    PartAnswer {
        site: part.site.to_string(),
        began_ms: part.began.0,
        ms: saved.map_or(0, |saved| saved.ms),
        bytes: saved.map_or(0, |saved| saved.bytes),
        sha256: saved.map(|saved| saved.sha256.to_string()),
        state: match saved {
            None => RecordingState::Recording,
            Some(saved) if !here && (holders.is_empty() || saved.bytes == 0) => {
                RecordingState::Removed
            }
            Some(_) => RecordingState::Saved,
        },
        here,
        copied_to: copy.map(ToString::to_string),
    }
}

/// Every number that called, was dialled or took part.
pub(super) fn numbers(recording: &Recording) -> BTreeSet<&String> {
    let ends = recording.parts().flat_map(|part| [&part.from, &part.dialled]);
    ends.chain(recording.parts().flat_map(|part| &part.parties).map(|one| &one.number)).collect()
}

/// What a number is called, or was when it was removed, unless a telephone has it since.
pub(super) fn number_name(directory: &Directory, number: &str) -> Option<BilingualText> {
    match directory.extensions.contains_key(number) {
        true => dialled_name(directory, number),
        false => directory.last_known(|all| dialled_name(all, number)),
    }
}

/// `here`: the numbers of the parts that can be heard.
pub(crate) fn describe(
    id: RecordId,
    recording: &Recording,
    here: &BTreeSet<u32>,
    directory: &Directory,
) -> RecordingAnswer {
    let parts = recording.parts().map(|one| part(recording, one, here.contains(&one.number)));
    let parts: Vec<PartAnswer> = parts.collect();
    let is = |state| parts.iter().any(|part| part.state == state);
    let state = [RecordingState::Recording, RecordingState::Saved].into_iter().find(|one| is(*one));
    let parties = recording.parties().into_iter().enumerate().map(|(nth, party)| PartyAnswer {
        number: party.who.number,
        is_browser: party.is_browser,
        name: Some(party.who.name).filter(|name| !name.is_empty()),
        site: party.site.to_string(),
        side: if nth == 0 { "left" } else { "right" }.into(),
        gaps: party.gaps,
    });
    let notes = recording.notes.iter().map(|note| NoteAnswer {
        by: SignedBy::new(directory, note.at, note.who.as_ref()),
        text: note.text.clone(),
    });
    let listened = recording.uses.iter().map(|one| ListenerAnswer {
        by: SignedBy::new(directory, one.at, one.who.as_ref()),
        exported: one.exported,
    });
    let named = |number: &String| Some((number.clone(), number_name(directory, number)?));
    let first = recording.parts().next();
    RecordingAnswer {
        id: id.to_string(),
        began_ms: recording.began().0,
        ms: recording.ms(),
        from: first.map(|part| part.from.clone()).unwrap_or_default(),
        dialled: first.map(|part| part.dialled.clone()).unwrap_or_default(),
        names: numbers(recording).into_iter().filter_map(named).collect(),
        state: state.unwrap_or(RecordingState::Removed),
        locked: recording.lock.on,
        may_unlock: false,
        parties: parties.collect(),
        parts,
        notes: notes.collect(),
        listened: listened.collect(),
        fetching: false,
    }
}
