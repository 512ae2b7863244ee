//! What facts are found by. Chinese has no spaces, so it is indexed by single characters and by
//! pairs; other words by their beginning, and numbers by every three digits.

use weir_model::directory::narrow;

/// Lengths of the beginnings by which a word is found.
const PREFIXES: [usize; 2] = [3, 6];
const DIGITS: usize = 3;
/// Longer runs of letters and digits are hashes.
const WORD_MAX: usize = 40;

/// A piece of text or a tag, as its hash (FNV-1a, mixed). Stored: it must never change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Term(u64);

impl Term {
    fn of(chars: impl Iterator<Item = char>) -> Self {
        let step = |hash: u64, char| (hash ^ u64::from(char)).wrapping_mul(0x100_0000_01b3);
        let hash = chars.fold(0xcbf2_9ce4_8422_2325, step);
        Self((hash ^ (hash >> 32)).wrapping_mul(0x9e37_79b9_7f4a_7c15))
    }

    /// Such as the site `R3`. No text has the same term.
    pub fn tag(name: &str, value: &str) -> Self {
        Self::of(name.chars().chain([':']).chain(value.chars()))
    }

    /// The row of a block that it lies in, and its name there.
    pub(super) fn place(self) -> (u8, [u8; 4]) {
        let [row, a, b, c, d, ..] = self.0.to_be_bytes();
        (row, [a, b, c, d])
    }
}

/// As texts are compared: in lower case, without full-width letters and digits.
pub fn folded(text: &str) -> String {
    narrow(text).to_lowercase()
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Script {
    Digits,
    Latin,
    Other,
}

fn script(char: char) -> Option<Script> {
    match char {
        '0'..='9' => Some(Script::Digits),
        'a'..='z' => Some(Script::Latin),
        _ => char.is_alphanumeric().then_some(Script::Other),
    }
}

fn for_each_run(text: &str, mut each: impl FnMut(Script, &[char])) {
    let chars: Vec<char> = folded(text).chars().collect();
    let words = chars.chunk_by(|a, b| a.is_ascii_alphanumeric() == b.is_ascii_alphanumeric());
    let is_hash = |word: &&[char]| word.len() > WORD_MAX && word[0].is_ascii_alphanumeric();
    for word in words.filter(|word| !is_hash(word)) {
        for run in word.chunk_by(|a, b| script(*a) == script(*b)) {
            if let Some(script) = run.first().copied().and_then(script) {
                each(script, run);
            }
        }
    }
}

fn term(chars: &[char]) -> Term {
    Term::of(chars.iter().copied())
}

/// Adds all by which this text can be found.
pub fn text_terms(text: &str, terms: &mut Vec<Term>) {
    for_each_run(text, |script, run| match script {
        Script::Digits => terms.extend(run.windows(DIGITS).map(term)),
        Script::Latin => terms.extend(PREFIXES.iter().filter_map(|len| run.get(..*len)).map(term)),
        Script::Other => terms.extend(run.windows(1).chain(run.windows(2)).map(term)),
    });
}

/// Terms that a text has if it holds this word. Having them does not prove that it does.
pub fn word_terms(word: &str) -> Vec<Term> {
    let mut terms = Vec::new();
    for_each_run(word, |script, run| match script {
        Script::Digits => terms.extend(run.windows(DIGITS).map(term)),
        Script::Latin => {
            terms.extend(PREFIXES.iter().rev().find_map(|len| run.get(..*len)).map(term))
        }
        Script::Other => terms.extend(run.windows(run.len().min(2)).map(term)),
    });
    terms
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn finds(text: &str, word: &str) -> bool {
        let mut terms = Vec::new();
        text_terms(text, &mut terms);
        word_terms(word).iter().all(|term| terms.contains(term))
    }

    #[test]
    fn words_are_found_as_people_type_them() {
        let text = "李青松 呼叫 13900000125，请开泄洪闸 / Evacuation ordered";
        for word in ["李", "青松", "泄洪闸", "０１２５", "EVAC", "evacuation", "开泄"] {
            assert!(finds(text, word), "{word}");
        }
        for word in ["王", "松青", "0126", "evacuee", "洪水"] {
            assert!(!finds(text, word), "{word}");
        }
    }

    proptest! {
        #[test]
        fn no_piece_of_a_text_is_missed(
            before in "\\PC{0,9}",
            word in "[一-龥0-9，]{1,8}",
            after in "\\PC{0,9}",
        ) {
            let text = [before, word.clone(), after].concat();
            prop_assert!(finds(&text, &word));
        }
    }
}
