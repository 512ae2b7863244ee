//! Numbers in Mandarin, as announcements are read.

use super::context::{Context, NumberReading};
use super::shape::{Number, Shape};
use super::unit::UnitReading;

const DIGITS: [char; 10] = ['零', '一', '二', '三', '四', '五', '六', '七', '八', '九'];
/// Beyond this nobody says how many there are.
const PLACES_MAX: usize = 16;
const HUNDRED_MILLION: u64 = 100_000_000;

pub(super) fn write(
    (minus, lower, upper): (bool, &Shape, Option<&Shape>),
    context: &Context<'_>,
) -> String {
    let sign = if minus { "负" } else { "" };
    let said = match lower {
        Shape::Number(lower) => {
            let upper = upper.and_then(|upper| match upper {
                Shape::Number(upper) => Some(upper),
                _ => None,
            });
            return measured(minus, lower, upper, context);
        }
        Shape::Date(year, month, day) => date(year, *month, *day, context),
        Shape::Clock(hour, minute, second) => clock(*hour, *minute, *second),
        Shape::Telephone(groups) => {
            groups.iter().map(|group| dialled(group)).collect::<Vec<_>>().join("，")
        }
        Shape::Parts(parts, '·') => parts.iter().map(|part| digits(part)).collect(),
        Shape::Parts(parts, mark) => {
            let between = if *mark == '.' { "点" } else { "杠" };
            let said = |part: &String| if part.len() > 2 { dialled(part) } else { short(part) };
            parts.iter().map(said).collect::<Vec<_>>().join(between)
        }
        Shape::Fraction(above, below) => format!("{}分之{}", cardinal(below), cardinal(above)),
        Shape::Ratio(one, two) => format!("{}比{}", short(one), short(two)),
    };
    let unit = context.unit.map_or("", |unit| unit.zh());
    match context.unit.map(|unit| unit.kind()) {
        Some(UnitReading::Part) => format!("{sign}{unit}{said}"),
        _ => format!("{sign}{said}{unit}"),
    }
}

fn measured(minus: bool, lower: &Number, upper: Option<&Number>, context: &Context<'_>) -> String {
    let mut said = number(lower, context);
    if let Some(upper) = upper {
        said = format!("{said}到{}", number(upper, context));
    }
    let unit = context.unit.map_or("", |unit| unit.zh());
    let sign = match minus {
        true if context.is_below_zero() => "零下",
        true => "负",
        false => "",
    };
    match context.unit.map(|unit| unit.kind()) {
        Some(UnitReading::Part) => format!("{sign}{unit}{said}"),
        _ => format!("{sign}{said}{unit}"),
    }
}

fn number(number: &Number, context: &Context<'_>) -> String {
    let Number { whole, part } = number;
    if let Some(part) = part {
        return format!("{}点{}", short(whole), digits(part));
    }
    // 08时, 05分: a time, not a code.
    if whole.len() == 2 && whole.starts_with('0') {
        if context.is_followed_by(&["月", "日", "时", "点", "小时"]) {
            return cardinal(whole);
        }
        if context.is_followed_by(&["分", "秒"]) {
            return digits(whole);
        }
    }
    match context.chinese(whole) {
        NumberReading::Quantity => short(whole),
        NumberReading::Pair => "两".into(),
        NumberReading::Year => digits(whole),
        NumberReading::Dialled => dialled(whole),
    }
}

fn date(year: &str, month: u32, day: Option<u32>, context: &Context<'_>) -> String {
    let month = cardinal(&month.to_string());
    let own = |unit: &'static str| if context.is_followed_by(&[unit]) { "" } else { unit };
    match day {
        Some(day) => {
            let day = cardinal(&day.to_string());
            format!("{}年{month}月{day}{}", digits(year), own("日"))
        }
        None => format!("{}年{month}{}", digits(year), own("月")),
    }
}

fn clock(hour: u32, minute: u32, second: Option<u32>) -> String {
    let hour = if hour == 2 { "两".into() } else { cardinal(&hour.to_string()) };
    let low = |value: u32, unit: &str| {
        let zero = if (1..10).contains(&value) { "零" } else { "" };
        format!("{zero}{}{unit}", cardinal(&value.to_string()))
    };
    match (minute, second) {
        (0, None) => format!("{hour}点"),
        (minute, None) => format!("{hour}点{}", low(minute, "分")),
        (minute, Some(second)) => format!("{hour}点{}{}", low(minute, "分"), low(second, "秒")),
    }
}

/// With a leading zero it is a code.
fn short(whole: &str) -> String {
    if whole.len() > 1 && whole.starts_with('0') { dialled(whole) } else { cardinal(whole) }
}

fn digit(c: char) -> char {
    c.to_digit(10).and_then(|digit| DIGITS.get(digit as usize)).copied().unwrap_or(c)
}

fn digits(text: &str) -> String {
    text.chars().map(digit).collect()
}

/// 一 and 七 sound alike on a telephone; a single key is still 一.
fn dialled(text: &str) -> String {
    if text.len() == 1 { digits(text) } else { digits(text).replace('一', "幺") }
}

/// How many: 一千一百零五.
pub(super) fn cardinal(whole: &str) -> String {
    let whole = match whole.trim_start_matches('0') {
        "" => return DIGITS[0].into(),
        whole => whole,
    };
    if whole.len() > PLACES_MAX {
        return dialled(whole);
    }
    let value: u64 = whole.parse().unwrap_or(0);
    let (above, below) = (value / HUNDRED_MILLION, value % HUNDRED_MILLION);
    let mut said = String::new();
    if above > 0 {
        said = format!("{}亿", myriads(above, "", true));
    }
    myriads(below, &said, false)
}

/// From 0 to 99,999,999, behind `said`. `is_higher`: 亿 follows.
fn myriads(value: u64, said: &str, is_higher: bool) -> String {
    let (mut said, mut gap) = (said.to_owned(), false);
    for (place, unit) in [(10_000, "万"), (1, "")] {
        let section = value / place % 10_000;
        if section == 0 {
            gap = !said.is_empty();
            continue;
        }
        if !said.is_empty() && (gap || section < 1_000) {
            said.push(DIGITS[0]);
        }
        said.push_str(&thousands(section, said.is_empty(), is_higher || place > 1));
        said.push_str(unit);
        gap = false;
    }
    said
}

/// From 1 to 9,999. The first digit of all is 两 before 千, 万 and 亿, and 十 has no 一 there.
fn thousands(section: u64, is_first: bool, is_higher: bool) -> String {
    if is_first && is_higher && section == 2 {
        return "两".into();
    }
    let (mut said, mut gap) = (String::new(), false);
    for (place, unit) in [(1_000, "千"), (100, "百"), (10, "十"), (1, "")] {
        let digit = section / place % 10;
        if digit == 0 {
            gap = !said.is_empty();
            continue;
        }
        if gap {
            said.push(DIGITS[0]);
        }
        let first = is_first && said.is_empty();
        match (digit, place) {
            (1, 10) if first => {}
            (2, 1_000) if first => said.push('两'),
            (digit, _) => said.push(DIGITS[digit as usize]),
        }
        said.push_str(unit);
        gap = false;
    }
    said
}
