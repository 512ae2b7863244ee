//! Recordings by words and time, the newest first. One request reads a bounded number of them, and
//! says where to go on.

use std::collections::BTreeSet;

use serde::Deserialize;
use weir_media::recording::{PartyText, Recording};
use weir_model::directory::{Directory, narrow, plain_number};
use weir_model::id::{PersonId, RecordId, WallMs};

use super::{RecordingError, Recordings};

const FOUND_MAX: usize = 50;
const READ_MAX: usize = 4_000;
const WORDS_MAX: usize = 8;

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct RecordingQuery {
    /// Each must stand in a number, a name or a note.
    words: String,
    from_ms: u64,
    until_ms: Option<u64>,
    /// Only those that are.
    locked: bool,
}

/// `None` is the administrator at the node's own socket.
pub(crate) fn hears_all(directory: &Directory, who: Option<&PersonId>, of: &Recording) -> bool {
    who.is_none_or(|who| of.parts().any(|part| directory.hears_recordings(who, &part.site)))
}

/// As much of it as this person may hear and know of. `None`: nothing.
pub(crate) fn as_heard_by(
    directory: &Directory,
    who: Option<&PersonId>,
    mut recording: Recording,
) -> Option<Recording> {
    // By number and name: a telephone's next owner does not hear those before.
    let is_own = |party: &PartyText| {
        let person = directory.person_at(&party.number);
        person.is_some_and(|one| Some(&one.id) == who && one.name == party.name)
    };
    let may_hear = if hears_all(directory, who, &recording) {
        recording.parts().next().is_some()
    } else {
        recording.hide_whispers(is_own);
        recording.parts().flat_map(|part| &part.parties).any(is_own)
    };
    may_hear.then_some(recording)
}

/// Each word in all the ways that it may be meant.
fn words(directory: &Directory, text: &str) -> Vec<Vec<String>> {
    let text = narrow(text);
    // A number may be typed in groups.
    let (as_number, mut words) = (plain_number(&text), Vec::new());
    let is_grouped = as_number != text && as_number.len() > 8;
    for word in if is_grouped { &as_number } else { &text }.split_whitespace().take(WORDS_MAX) {
        let person = directory.people.get(word).map(|person| person.name.clone());
        let ways = [Some(word.to_owned()), Some(plain_number(word)), person].into_iter().flatten();
        words.push(ways.map(|way| way.to_lowercase()).collect());
    }
    words
}

impl Recordings {
    /// What this person may hear of them, and up to which time there may be more.
    pub(crate) async fn search(
        &self,
        query: &RecordingQuery,
        who: Option<&PersonId>,
    ) -> Result<(Vec<(RecordId, Recording)>, Option<WallMs>), RecordingError> {
        let (table, directory) = (self.records.table()?, self.directory());
        let words = words(&directory, &query.words);
        let until = WallMs(query.until_ms.unwrap_or(u64::MAX));
        let listed = table.listed::<Recording>(until, READ_MAX).await?;
        let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
        for (nth, (at, id)) in listed.iter().copied().enumerate() {
            if at.0 < query.from_ms {
                break;
            }
            if (found.len() >= FOUND_MAX || nth + 1 == READ_MAX) && at < until {
                return Ok((found, Some(at)));
            }
            if !seen.insert(id) {
                continue;
            }
            let Some(recording) = as_heard_by(&directory, who, table.get(id).await?) else {
                continue;
            };
            if (recording.lock.on || !query.locked)
                && words.iter().all(|ways| ways.iter().any(|way| recording.mentions(way)))
            {
                found.push((id, recording));
            }
        }
        Ok((found, None))
    }
}
