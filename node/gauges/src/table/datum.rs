//! The datums (基面) that a title, a heading or a cell names. It converts nothing.

use weir_model::directory::narrow;

const NAMES: [&str; 18] = [
    "冻结",
    "假定",
    "吴淞",
    "废黄河",
    "黄海",
    "珠江",
    "珠基",
    "大沽",
    "罗星塔",
    "坎门",
    "榆林",
    "1985",
    "85",
    "八五",
    "1956",
    "56",
    "wusong",
    "yellow sea",
];
/// Beside a name, these leave no doubt that it is a datum's.
const MARKERS: [&str; 6] = ["高程", "基面", "基准面", "基准", "零点", "datum"];
const FILLERS: [&str; 8] = ["国家", "年", "系统", "系", "national", "height", "vertical", " "];
/// The longest name of a datum that is not known, such as `大连基面`.
const NAME_CHARS_MAX: usize = 6;

/// The words of datums at the start of a text.
#[derive(Default)]
struct DatumWords {
    bytes: usize,
    has_name: bool,
    has_marker: bool,
}

fn words(text: &str) -> DatumWords {
    let mut found = DatumWords::default();
    loop {
        let rest = &text[found.bytes..];
        let starts = |word: &&str| {
            let is_digit = |c: char| c.is_ascii_digit();
            rest.get(..word.len()).is_some_and(|start| start.eq_ignore_ascii_case(word))
                && !(word.ends_with(is_digit) && rest[word.len()..].starts_with(is_digit))
        };
        let (name, marker) = (NAMES.into_iter().find(starts), MARKERS.into_iter().find(starts));
        // A year's 年 belongs to the date before it.
        let filler =
            FILLERS.into_iter().filter(|word| found.bytes > 0 || *word != "年").find(starts);
        let Some(word) = name.or(marker).or(filler) else { return found };
        found.bytes += word.len();
        found.has_name |= name.is_some();
        found.has_marker |= marker.is_some();
    }
}

/// Whether it is a word such as `基面` or `高程系统`, which a datum's name follows.
pub(super) fn is_datum_label(text: &str) -> bool {
    let text = ["水位", "采用", "测站"]
        .iter()
        .fold(text.trim(), |text, word| text.trim_start_matches(word));
    let found = words(text);
    found.bytes == text.len() && found.has_marker && !found.has_name && text != "高程"
}

/// Takes the names that have a marker out of one part of a text.
fn take_marked(mut part: &str, datums: &mut Vec<String>, rest: &mut String) {
    while let Some(letter) = part.chars().next() {
        let found = words(part);
        let is_in_number = letter.is_ascii_digit() && rest.ends_with(|c: char| c.is_ascii_digit());
        if found.has_name && found.has_marker && !is_in_number {
            datums.push(part[..found.bytes].trim().to_owned());
            rest.push(' ');
            part = &part[found.bytes..];
        } else {
            rest.push(letter);
            part = &part[letter.len_utf8()..];
        }
    }
}

/// The datums that a text names, and the rest of it. `吴淞` alone may be a station and `1985` a
/// year, so they count only in brackets, behind a label, or where `is_expected`.
pub(super) fn within(text: &str, is_expected: bool) -> (Vec<String>, String) {
    let (text, mut datums, mut rest) = (narrow(text), Vec::new(), String::new());
    let (mut is_bracketed, mut is_labelled) = (false, false);
    let is_mark = |c: char| "()[]【】,;:、。/".contains(c);
    for piece in text.split_inclusive(is_mark) {
        let (part, mark) = piece.split_at(piece.trim_end_matches(is_mark).len());
        let (name, found) = (part.trim(), words(part.trim()));
        let is_whole = found.has_name && found.bytes == name.len() && !name.ends_with('年');
        let is_short = (1..=NAME_CHARS_MAX).contains(&name.chars().count());
        let is_other = is_short && !found.has_name && (is_labelled || name.ends_with("基面"));
        if is_datum_label(name) {
            is_labelled = true;
        } else if is_other || (is_whole && (is_expected || is_bracketed || is_labelled)) {
            datums.push(name.to_owned());
            is_labelled = false;
        } else {
            take_marked(part, &mut datums, &mut rest);
            is_labelled &= name.is_empty();
        }
        is_bracketed = ["(", "[", "【"].contains(&mark) || is_bracketed && !")]】".contains(mark);
        rest += mark;
    }
    (datums, rest)
}
