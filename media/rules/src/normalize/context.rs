//! What the words around a number say of it: the language that it is read in, and whether it is a
//! quantity, a name, a year or something that is dialled.

use weir_model::directory::Lang;

use super::shape::is_year;
use super::unit::{self, Found, UnitReading};

/// So far back the word is looked for that makes a number a telephone number.
const CONTEXT_CHARS_MAX: usize = 48;

const DIALLED_ZH: [&str; 13] = [
    "电话", "手机", "热线", "号码", "分机", "短号", "座机", "传真", "内线", "致电", "呼叫", "拨",
    "联系",
];
/// Only directly before the number.
const PRESSED_ZH: [&str; 6] = ["按", "转", "键", "打", "打给", "值班室"];
const DIALLED_EN: [&str; 10] = [
    "dial",
    "call",
    "phone",
    "telephone",
    "mobile",
    "hotline",
    "extension",
    "ext",
    "press",
    "room",
];
/// What has such a number is known by it, digit by digit.
const NAMED_ZH: [&str; 13] = [
    "室",
    "房",
    "号",
    "教室",
    "会议室",
    "病房",
    "宿舍",
    "办公室",
    "国道",
    "省道",
    "县道",
    "乡道",
    "信箱",
];
/// Behind 110, 119, 120.
const SERVICES_ZH: [&str; 7] = ["报警", "急救", "火警", "热线", "电话", "平台", "指挥中心"];

/// How a whole number is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NumberReading {
    Quantity,
    /// 两 of something.
    Pair,
    /// Digit by digit.
    Year,
    /// Digit by digit, with 幺 for 1.
    Dialled,
}

/// The text around a number, which decides how the number is read aloud.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Context<'t> {
    before: &'t [char],
    after: &'t [char],
    pub(super) unit: Option<Found>,
}

impl<'t> Context<'t> {
    pub(super) fn of(text: &'t [char], start: usize, end: usize, unit: Option<Found>) -> Self {
        let from = start.saturating_sub(CONTEXT_CHARS_MAX);
        let after = text.get(end..).unwrap_or_default();
        Self { before: text.get(from..start).unwrap_or_default(), after, unit }
    }

    pub(super) fn is_followed_by(&self, words: &[&str]) -> bool {
        begins(self.after, words)
    }

    /// Behind the other numbers of a list: "101、102和103室".
    fn after_list(&self) -> &'t [char] {
        let listed = |c: &&char| c.is_ascii_digit() || matches!(c, ',' | '、' | '和' | '至' | '-');
        self.after.get(self.after.iter().take_while(listed).count()..).unwrap_or_default()
    }

    fn kind(&self) -> Option<UnitReading> {
        self.unit.map(Found::kind)
    }

    pub(super) fn is_below_zero(&self) -> bool {
        // Perhaps behind the upper end of a range.
        let range = |c: &&char| c.is_ascii_digit() || matches!(c, '.' | '-' | '~' | ' ');
        let unit = self.after.get(self.after.iter().take_while(range).count());
        self.kind() == Some(UnitReading::Degree) || matches!(unit, Some('℃' | '°' | '度' | '摄'))
    }

    fn is_measured(&self) -> bool {
        self.kind().is_some_and(|kind| kind != UnitReading::Named)
    }

    pub(super) fn chinese(&self, whole: &str) -> NumberReading {
        let before: String = self.clause();
        let third = before.ends_with('第');
        if self.is_followed_by(&["年"]) && is_year(whole) && !self.is_followed_by(&["年一遇"]) {
            return NumberReading::Year;
        }
        if whole == "2" && self.kind() == Some(UnitReading::Counted) && !third {
            return NumberReading::Pair;
        }
        let is_named = whole.len() >= 3
            && (begins(self.after_list(), &NAMED_ZH)
                || self.is_followed_by(&SERVICES_ZH)
                || before.trim_end_matches('-').ends_with(|c: char| c.is_ascii_alphabetic()));
        // "电话通知12组": what two digits name is counted, whatever is done by telephone.
        let is_counted = whole.len() < 3 && self.kind() == Some(UnitReading::Named);
        let is_dialled = DIALLED_ZH.iter().any(|word| before.contains(word))
            || PRESSED_ZH.iter().any(|word| before.trim_end().ends_with(word));
        let is_code = whole.len() >= 9 || whole.len() >= 2 && whole.starts_with('0');
        match self.is_measured() {
            false if is_named || is_dialled && !is_counted || is_code => NumberReading::Dialled,
            _ => NumberReading::Quantity,
        }
    }

    pub(super) fn english(&self, whole: &str) -> NumberReading {
        let before = self.clause().to_ascii_lowercase();
        let mut words = before.split(|c: char| !c.is_ascii_alphabetic());
        let is_dialled = whole.len() >= 3 && words.any(|word| DIALLED_EN.contains(&word));
        let is_code = whole.len() >= 9 || whole.len() >= 2 && whole.starts_with('0');
        match self.is_measured() {
            false if is_dialled || is_code => NumberReading::Dialled,
            _ => NumberReading::Quantity,
        }
    }

    /// What stands before the number in its clause; numbers listed before it belong to that.
    fn clause(&self) -> String {
        let ends =
            |c: &&char| !matches!(c, '。' | '！' | '？' | '；' | '，' | '!' | '?' | ';' | '\n');
        let backwards: Vec<char> = self.before.iter().rev().take_while(ends).copied().collect();
        backwards.into_iter().rev().collect()
    }
}

fn begins(text: &[char], words: &[&str]) -> bool {
    let text: String = text.iter().take(8).collect();
    let text = text.trim_start();
    words.iter().any(|word| text.starts_with(word))
}

/// Whether a dash after `c` joins two things; after anything else it is a minus.
pub(super) fn joins(c: char) -> bool {
    let level = "位温差高程为是到至约达低降值";
    c.is_alphanumeric() && !level.contains(c) || matches!(c, ')' | '）' | '%' | '-' | '"' | '”')
}

/// The language of a number from `start` to `end`: that of the word that it touches, then of the
/// words before and behind it in its sentence, then of any word before it.
pub(super) fn lang(text: &[char], start: usize, end: usize) -> Option<Lang> {
    let touches = [text.get(end), start.checked_sub(1).and_then(|before| text.get(before))];
    if touches.into_iter().flatten().any(|c| is_han(*c)) {
        return Some(Lang::ZhCn);
    }
    let (before, after) = (text.get(..start)?, text.get(end..)?);
    let own = before.iter().rposition(|c| ends_sentence(*c)).map_or(0, |last| last + 1);
    let rest = after.iter().position(|c| ends_sentence(*c)).unwrap_or(after.len());
    last_word(&before[own..])
        .or_else(|| first_word(&after[..rest]))
        .or_else(|| last_word(before))
        .or_else(|| first_word(after))
}

fn ends_sentence(c: char) -> bool {
    matches!(c, '。' | '！' | '？' | '；' | '!' | '?' | ';' | '\n' | '.')
}

fn last_word(text: &[char]) -> Option<Lang> {
    words(text).last()
}

fn first_word(text: &[char]) -> Option<Lang> {
    words(text).next()
}

/// Chinese characters and English words; single letters and abbreviations such as GPS belong to
/// either language.
fn words(text: &[char]) -> impl Iterator<Item = Lang> {
    text.chunk_by(|one, two| one.is_ascii_alphabetic() && two.is_ascii_alphabetic()).filter_map(
        |word| match word {
            [c] if is_han(*c) => Some(Lang::ZhCn),
            [_] => None,
            word => {
                let is_word = word.iter().any(char::is_ascii_lowercase) && !unit::is_symbol(word);
                is_word.then_some(Lang::En)
            }
        },
    )
}

/// With those that keep a number together.
pub(super) fn is_blank(c: char) -> bool {
    matches!(c, ' ' | '\u{2009}' | '\u{202f}')
}

pub(super) fn is_han(c: char) -> bool {
    matches!(c, '\u{3005}'..='\u{3007}' | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}'
        | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{323af}')
}
