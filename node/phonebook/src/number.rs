//! The telephone numbers in a cell, as people write them in China and as spreadsheets damage them.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{EMERGENCY, narrow, plain_number};

use crate::report::say;

/// What a heading, or a word in a cell, says a number is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Mobile,
    Office,
    Fax,
    Any,
}

/// The longer word first.
const LABELS: [(&str, Kind); 20] = [
    ("手机号码", Kind::Mobile),
    ("手机号", Kind::Mobile),
    ("手机", Kind::Mobile),
    ("移动电话", Kind::Mobile),
    ("mobile", Kind::Mobile),
    ("办公电话", Kind::Office),
    ("办公室", Kind::Office),
    ("办公", Kind::Office),
    ("办", Kind::Office),
    ("座机", Kind::Office),
    ("固话", Kind::Office),
    ("住宅", Kind::Office),
    ("宅电", Kind::Office),
    ("宅", Kind::Office),
    ("短号", Kind::Office),
    ("office", Kind::Office),
    ("传真", Kind::Fax),
    ("fax", Kind::Fax),
    ("电话", Kind::Any),
    ("tel", Kind::Any),
];
const NOTHING: [&str; 6] = ["", "无", "暂无", "none", "n/a", "0"];

/// What a cell holds.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Numbers {
    pub(crate) mobiles: Vec<String>,
    pub(crate) offices: Vec<String>,
    pub(crate) remarks: Vec<BilingualText>,
    /// Why parts of it are left out.
    pub(crate) doubts: Vec<BilingualText>,
}

/// Whether a text holds anything like a whole number.
pub(crate) fn has_number(text: &str) -> bool {
    let numbers = read_numbers(text, Kind::Any);
    !numbers.mobiles.is_empty() || numbers.offices.iter().any(|office| office.starts_with('0'))
}

/// The cell with digits for the letters that look like them, if all is clear then.
pub(crate) fn suggestion(cell: &str, column: Kind) -> Option<String> {
    let digits = narrow(cell).replace(['I', 'l'], "1").replace(['O', 'o'], "0");
    read_numbers(&digits, column).doubts.is_empty().then_some(digits)
}

pub(crate) fn read_numbers(cell: &str, column: Kind) -> Numbers {
    let text = narrow(cell).to_lowercase();
    let mut numbers = Numbers::default();
    if NOTHING.contains(&text.trim().trim_matches(['-', '—', '/', '\\'])) {
        return numbers;
    }
    let text = ["分机号", "分机", "ext.", "ext", "转", "#"]
        .iter()
        .fold(text, |text, word| text.replace(word, "x"));
    // A spreadsheet's separators of thousands.
    let is_grouped =
        text.trim().split(',').enumerate().all(|(at, group)| {
            is_digits(group) && (group.len() == 3 || (at == 0 && group.len() < 3))
        });
    let text = if is_grouped { text.replace(',', "") } else { text };
    for part in text.split(['/', '、', ',', ';', '|', '\n', '\r', '或', '\\']) {
        for (kind, written) in labelled(part, column) {
            for one in apart(&written) {
                numbers.add(&one, kind);
            }
        }
    }
    numbers
}

/// Cuts a text at the words that say what follows; in brackets, they say what went before.
fn labelled(mut rest: &str, column: Kind) -> Vec<(Kind, String)> {
    let mut parts = vec![(column, String::new())];
    while let Some(letter) = rest.chars().next() {
        let label = |text: &str| LABELS.into_iter().find(|(word, _)| text.starts_with(word));
        let bracketed = rest.strip_prefix('(').and_then(|inner| {
            let (word, kind) = label(inner)?;
            Some((inner[word.len()..].strip_prefix(')')?, kind))
        });
        let Some((last_kind, last)) = parts.last_mut() else { break };
        if let Some((after, kind)) = bracketed {
            *last_kind = kind;
            let is_before = last.trim().is_empty();
            parts.push((if is_before { kind } else { column }, String::new()));
            rest = after;
        } else if let Some((word, kind)) = label(rest) {
            parts.push((kind, String::new()));
            rest = rest[word.len()..].trim_start_matches([':', '.', ' ']);
        } else {
            last.push(letter);
            rest = &rest[letter.len_utf8()..];
        }
    }
    parts
}

/// A blank stands inside a number or between two: between, where a whole one has ended.
fn apart(text: &str) -> Vec<String> {
    let mut numbers: Vec<String> = Vec::new();
    for piece in text.split_whitespace() {
        let is_whole = |last: &str| {
            let digits = plain_number(last);
            is_mobile(digits.trim_start_matches("+86"))
                || (digits.len() >= 7 && piece.len() >= 7 && !is_begun(&digits))
                || (digits.len() >= 12 && digits.starts_with('0') && !digits.starts_with("00"))
        };
        match numbers.last_mut() {
            Some(last) if piece.starts_with('x') || last.ends_with('x') || !is_whole(last) => {
                *last += " ";
                *last += piece;
            }
            _ => numbers.push(piece.to_owned()),
        }
    }
    numbers
}

/// Whether it begins as mobiles and numbers with a country code do, whose first parts are long.
fn is_begun(digits: &str) -> bool {
    digits.starts_with(['+', '1']) || digits.starts_with("00")
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_mobile(digits: &str) -> bool {
    is_digits(digits) && digits.len() == 11 && matches!(digits.as_bytes(), [b'1', b'3'..=b'9', ..])
}

/// An area code and a local number, or a service number of the whole country.
fn is_fixed(digits: &str) -> bool {
    match digits.as_bytes() {
        [b'0', b'1', b'0', ..] | [b'0', b'2', ..] => digits.len() == 11,
        [b'0', b'3'..=b'9', ..] => (11..=12).contains(&digits.len()),
        [b'4' | b'8', b'0', b'0', ..] => digits.len() == 10,
        _ => false,
    }
}

/// What a spreadsheet shows as `1.99E+10`; `Err`: not all its digits are there.
fn without_exponent(text: &str) -> Result<String, ()> {
    let parts =
        text.split_once("e+").and_then(|(front, power)| Some((front, power.parse::<u8>().ok()?)));
    let Some((front, power)) = parts else {
        return Ok(text.strip_suffix(".00").or(text.strip_suffix(".0")).unwrap_or(text).to_owned());
    };
    let digits = front.replace('.', "");
    if digits.len() == usize::from(power) + 1 { Ok(digits) } else { Err(()) }
}

/// The number, and what is dialled behind a switchboard: `…x8012`, or `0871-5550106-8012`.
fn with_extension(text: &str) -> (String, Option<String>) {
    let dashed = text
        .rsplit_once('-')
        .filter(|(front, _)| is_fixed(&plain_number(front)) && !is_fixed(&plain_number(text)));
    let parts = text.split_once('x').or(dashed).map(|(front, back)| (front, plain_number(back)));
    match parts.filter(|(_, back)| is_digits(back) && back.len() <= 6) {
        Some((front, back)) => (plain_number(front), Some(back)),
        None => (plain_number(text), None),
    }
}

impl Numbers {
    fn add(&mut self, written: &str, kind: Kind) {
        let written = written.trim_matches(['\'', '‘', '’', '"', '=', ':', '。']);
        if !written.chars().any(char::is_alphanumeric) {
            return;
        }
        if kind == Kind::Fax {
            let text = say(
                format!("传真 {written} 未导入"),
                format!("the fax number {written} is left out"),
            );
            return self.remarks.push(text);
        }
        let Ok(text) = without_exponent(written) else {
            return self.doubts.push(say(
                "号码被 Excel 写成了科学计数法，后几位已不在文件中",
                "Excel wrote it with an exponent, and its last digits are not in the file",
            ));
        };
        let (number, extension) = with_extension(&text);
        match self.judged(&number, kind) {
            Ok(number)
                if is_mobile(&number) || (number.starts_with('+') && kind != Kind::Office) =>
            {
                self.mobiles.push(number);
            }
            Ok(number) => self
                .offices
                .push(extension.map_or(number.clone(), |back| format!("{number}x{back}"))),
            Err(doubt) => self.doubts.push(doubt),
        }
    }

    /// The number as it is dialled at home.
    fn judged(&mut self, number: &str, kind: Kind) -> Result<String, BilingualText> {
        if !is_digits(number.strip_prefix('+').unwrap_or(number)) {
            return Err(say("其中有不是数字的字符", "it has characters that are no digits"));
        }
        let is_whole =
            |rest: &&str| is_mobile(rest) || is_fixed(rest) || is_fixed(&format!("0{rest}"));
        let mut rests =
            ["+86", "0086", "86"].into_iter().filter_map(|code| number.strip_prefix(code));
        let home = rests.find(is_whole).unwrap_or(number);
        let (count, with_zero) = (home.len(), format!("0{home}"));
        let abroad = home.strip_prefix('+').or(home.strip_prefix("00"));
        match home.strip_prefix('0') {
            _ if is_mobile(home) || is_fixed(home) => Ok(home.to_owned()),
            Some(mobile) if is_mobile(mobile) => Ok(mobile.to_owned()),
            _ if abroad
                .is_some_and(|rest| (7..=15).contains(&rest.len()) && !rest.starts_with("86")) =>
            {
                Ok(format!("+{}", abroad.unwrap_or_default()))
            }
            _ if EMERGENCY.contains(&home) => {
                Err(say("这是紧急号码", "this is an emergency number"))
            }
            _ if kind != Kind::Mobile && is_fixed(&with_zero) => {
                let (zh, en) =
                    (format!("已在 {home} 前补回 0"), format!("the 0 before {home} is put back"));
                self.remarks.push(say(zh, en));
                Ok(with_zero)
            }
            _ if home.starts_with('1') && count >= 7 => Err(say(
                format!("{home} 有 {count} 位，手机号应为 13 至 19 开头的 11 位"),
                format!("{home} has {count} digits; a mobile has 11, and begins with 13 to 19"),
            )),
            None if kind != Kind::Mobile && is_digits(home) && (7..=8).contains(&count) => {
                self.remarks
                    .push(say(format!("{home} 没有区号"), format!("{home} has no area code")));
                Ok(home.to_owned())
            }
            None if kind == Kind::Office && is_digits(home) && (3..=6).contains(&count) => {
                self.remarks
                    .push(say(format!("{home} 是短号"), format!("{home} is a short number")));
                Ok(home.to_owned())
            }
            _ => Err(say(format!("{home} 不像完整的号码"), format!("{home} is no whole number"))),
        }
    }
}
