//! Recordings by words and time, the newest first. One request reads a bounded number of them, and
//! says where to go on.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::Deserialize;
use weir_core::numbers::dialled_numbers;
use weir_media::recording::{PartyText, Recording};
use weir_model::directory::{Directory, Numbering, narrow, plain_number};
use weir_model::id::{PersonId, RecordId, WallMs};

use super::description::{number_name, numbers};
use super::{RecordingError, Recordings};

const FOUND_MAX: usize = 50;
const READ_MAX: usize = 4_000;
const WORDS_MAX: usize = 8;
/// A shorter number has no code of country or area that could be written in another way.
const PUBLIC_NUMBER_MIN: usize = 7;

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub struct RecordingQuery {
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
        // A browser in a meeting goes by its person's id.
        let person = directory.people.get(party.number.as_str());
        let person = directory.person_at(&party.number).or(person);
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

/// A word in all the ways that it may be meant.
struct SearchWord {
    /// In small letters; one of them may stand anywhere in a number, a name or a note.
    texts: Vec<String>,
    /// Whole numbers within that it stands for.
    numbers: BTreeSet<String>,
}

impl SearchWord {
    fn new(directory: &Directory, numbering: &Numbering, word: &str) -> Self {
        let person = directory.people.get(word).map(|person| person.name.clone());
        // This much is the same with the country's code and without.
        let bare = numbering.one_form(word).trim_start_matches('0').to_owned();
        let bare = Some(bare).filter(|bare| bare.len() >= PUBLIC_NUMBER_MIN);
        let texts = [Some(word.to_owned()), Some(plain_number(word)), bare, person];
        Self {
            texts: texts.into_iter().flatten().map(|text| text.to_lowercase()).collect(),
            numbers: numbers_within(directory, numbering, word),
        }
    }

    /// `names`: what the recording's numbers are called.
    fn is_in(&self, recording: &Recording, names: &str) -> bool {
        self.texts.iter().any(|text| recording.mentions(text) || names.contains(text))
            || recording.parts().any(|part| {
                let parties = part.parties.iter().map(|party| party.number.as_str());
                parties.chain(dialled_numbers(&part.dialled)).any(|one| self.numbers.contains(one))
            })
    }
}

/// The names of numbers in small letters. One search looks each up once.
#[derive(Default)]
struct NumberNames(BTreeMap<String, String>);

impl NumberNames {
    fn of(&mut self, directory: &Directory, recording: &Recording) -> String {
        let look_up = |number: &String| {
            let name = number_name(directory, number).unwrap_or_default();
            narrow(&format!("{} {} ", name.zh, name.en)).to_lowercase()
        };
        let name =
            |number: &String| self.0.entry(number.clone()).or_insert_with_key(look_up).clone();
        numbers(recording).into_iter().map(name).collect()
    }
}

/// Where a public number leads, and the queues and menus that have the word in their names. A
/// hotline's call is recorded under its queue, so a menu stands for the queues behind it too.
/// A village stands for its zones.
fn numbers_within(directory: &Directory, numbering: &Numbering, word: &str) -> BTreeSet<String> {
    let small = word.to_lowercase();
    let lines = directory.sites.keys().flat_map(|site| directory.trunks_of(site));
    let direct = lines.filter_map(|(_, line)| {
        let is_shown = line.shown.as_ref().is_some_and(|shown| numbering.is_same(shown, word));
        line.inside(numbering, word).or(line.other_numbers.filter(|_| is_shown))
    });
    let named = directory.resources.keys().map(|name| name.id()).filter(|number| {
        let name = directory.queue(number).map(|queue| queue.name);
        let name = name.or_else(|| directory.menu(number).map(|menu| menu.name));
        name.is_some_and(|name| *number == word || name.to_lowercase().contains(&small))
    });
    let villages = directory.units().filter(|(_, unit)| unit.name.to_lowercase().contains(&small));
    let zones = villages.flat_map(|(_, unit)| unit.zones).map(|zone| zone.to_string());
    let mut next: Vec<String> = direct.chain(named.map(str::to_owned)).chain(zones).collect();
    let mut numbers = BTreeSet::new();
    while let Some(number) = next.pop() {
        let menu = directory.menu(&number);
        if !numbers.insert(number) {
            continue;
        }
        for step in menu.into_iter().flat_map(|menu| menu.steps) {
            let targets = step.keys.into_values().chain(step.then).chain(step.closed);
            next.extend(targets.filter(|target| directory.is_queue_or_menu(target)));
        }
    }
    numbers
}

fn words(directory: &Directory, numbering: &Numbering, text: &str) -> Vec<SearchWord> {
    let text = narrow(text);
    // A number may be typed in groups.
    let as_number = plain_number(&text);
    let is_grouped = as_number != text && as_number.len() > 8;
    let text = if is_grouped { as_number } else { text };
    let words = text.split_whitespace().take(WORDS_MAX);
    words.map(|word| SearchWord::new(directory, numbering, word)).collect()
}

impl Recordings {
    /// What this person may hear of them, and up to which time there may be more.
    pub async fn search(
        &self,
        query: &RecordingQuery,
        numbering: &Numbering,
        who: Option<&PersonId>,
    ) -> Result<(Vec<(RecordId, Recording)>, Option<WallMs>), RecordingError> {
        let (table, directory) = (self.records.table()?, self.directory());
        let words = words(&directory, numbering, &query.words);
        let until = WallMs(query.until_ms.unwrap_or(u64::MAX));
        let listed = table.listed::<Recording>(until, READ_MAX).await?;
        let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
        let mut names = NumberNames::default();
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
                && words
                    .iter()
                    .all(|word| word.is_in(&recording, &names.of(&directory, &recording)))
            {
                found.push((id, recording));
            }
        }
        Ok((found, None))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_found_with_and_without_the_code_of_its_country() {
        let finds = |typed: &str, recorded: &str| {
            let words = words(&Directory::default(), &Numbering::default(), typed);
            words.iter().all(|word| word.texts.iter().any(|text| recorded.contains(text.as_str())))
        };
        assert!(finds("+8613900000158", "13900000158"));
        assert!(finds("139 0000 0158", "+8613900000158"));
        assert!(finds("0516 8812 3409", "+8651688123409"));
        assert!(!finds("0158", "5158"));
    }
}
