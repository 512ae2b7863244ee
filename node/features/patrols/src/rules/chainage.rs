//! A place along a dyke (桩号), as people type it on a mobile.

use std::fmt;

const KILOMETRE_DIGITS_MAX: usize = 4;
const PREFIX_LETTERS_MAX: usize = 3;
const DECIMALS_MAX: usize = 3;
/// Full-width forms lie so far above the ASCII characters that they stand for.
const FULL_WIDTH_OFFSET: u32 = 0xFEE0;

/// It is written as `K12+300`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chainage {
    /// What stands before the `K` and names the line, such as `Z` or `左`.
    line: String,
    millimetres: u64,
}

fn plain(typed: char) -> char {
    match typed {
        '！'..='～' => char::from_u32(u32::from(typed) - FULL_WIDTH_OFFSET).unwrap_or(typed),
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
        let text = typed.chars().map(plain).collect::<String>().to_ascii_uppercase();
        let text = text.trim().trim_start_matches("桩号").trim_start_matches(':');
        let (before, after) = text.split_once('+')?;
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
