//! A place along a dyke (桩号), as people type it on a mobile.

use std::fmt;

use weir_model::directory::narrow;

const KILOMETRE_DIGITS_MAX: usize = 4;
const PREFIX_LETTERS_MAX: usize = 3;
const DECIMALS_MAX: usize = 3;
const KILOMETRE_WORDS: [&str; 3] = ["公里", "千米", "KM"];

/// It is written as `K12+300`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chainage {
    /// What stands before the `K` and names the line, such as `Z` or `左`.
    line: String,
    millimetres: u64,
}

fn plain(typed: char) -> char {
    match typed {
        // Handwriting and dictation give these for the plus sign.
        '十' | '加' | '﹢' | '➕' => '+',
        '。' => '.',
        _ => typed,
    }
}

fn digits(text: &str, most: usize) -> Option<u64> {
    let is_number = text.len() <= most && text.bytes().all(|one| one.is_ascii_digit());
    text.parse().ok().filter(|_| is_number)
}

impl Chainage {
    /// `None`: it is not one place beyond doubt, such as a stretch, `12.3` or `12+3`.
    pub fn read(typed: &str) -> Option<Self> {
        // Dictation ends what it hears with a full stop.
        let text = narrow(typed).trim_end().trim_end_matches(['。', ',']).to_ascii_uppercase();
        let text: String = text.chars().map(plain).collect();
        let text = text.trim().trim_start_matches("桩号").trim_start_matches(':');
        let at_word = || KILOMETRE_WORDS.iter().find_map(|word| text.split_once(word));
        let (before, after) = text.split_once('+').or_else(at_word)?;
        let mut words = KILOMETRE_WORDS.iter().chain(&["K"]);
        let before = words.find_map(|word| before.trim_end().strip_suffix(word)).unwrap_or(before);
        let (line, kilometres) = before.split_at(before.find(|one: char| one.is_ascii_digit())?);
        let line = line.trim().trim_end_matches('K');
        let is_line = |one: char| one.is_ascii_uppercase() || "左右岸堤".contains(one);
        if line.chars().count() > PREFIX_LETTERS_MAX || !line.chars().all(is_line) {
            return None;
        }
        let after = after.trim().trim_end_matches(['M', '米', '处']).trim_end();
        let (metres, decimals) = after.split_once('.').unwrap_or((after, "0"));
        let metres = digits(metres, 3).filter(|value| metres.len() == 3 || *value == 0)?;
        digits(decimals, DECIMALS_MAX)?;
        let millimetres = digits(kilometres.trim_end(), KILOMETRE_DIGITS_MAX)? * 1_000_000
            + metres * 1_000
            + digits(&format!("{decimals:0<DECIMALS_MAX$}"), DECIMALS_MAX)?;
        Some(Self { line: line.to_owned(), millimetres })
    }

    pub fn metres(&self) -> f64 {
        self.millimetres as f64 / 1_000.0
    }
}

impl fmt::Display for Chainage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (metres, rest) = (self.millimetres / 1_000, self.millimetres % 1_000);
        let decimals = format!(".{rest:03}");
        let decimals = decimals.trim_end_matches('0').trim_end_matches('.');
        write!(f, "{}K{}+{:03}{decimals}", self.line, metres / 1_000, metres % 1_000)
    }
}

#[cfg(test)]
mod tests {
    use super::Chainage;

    #[test]
    fn kilometres_may_be_named_and_a_sentence_ended() {
        let read = |typed| Chainage::read(typed).map(|one| one.to_string());
        for typed in ["12K+300", "12km+300m", "12公里300米。", "K12＋300。", "K12+300\u{200b}"]
        {
            assert_eq!(read(typed).as_deref(), Some("K12+300"), "{typed}");
        }
        assert_eq!(
            ["12公里", "12公里3", "12.5公里300米", "K12+300附近"].map(read),
            [const { None }; 4]
        );
    }
}
