//! What the titles above a table say about it: its station, its time, its element and its units.

use weir_model::directory::Element;
use weir_model::id::StationId;

use super::datum;
use super::heading::{Quantity, is_derived, quantity_words, split_span};
use super::stamp::{self, Period, Stamp};
use super::stations::{StationNames, is_station_like};
use super::unit::{factor, folded, measures, plain, unit_words};

/// A date behind these is when the table was made, not when the water was read.
const PAPERWORK: [&str; 9] =
    ["填报", "填表", "制表", "打印", "导出", "生成", "export", "print", "creat"];
/// What follows a station's name in a title.
const SUBJECTS: [&str; 8] = ["水情", "雨情", "水位", "雨量", "流量", "逐", "日", "运行"];
const NEXT_DAY: [&str; 3] = ["次日", "翌日", "第二天"];
const NUMERALS: &str = "〇一二三四五六七八九";
const NAME_CHARS_MAX: usize = 12;

/// The station that a title names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum TitleStation<'a> {
    Known(&'a StationId),
    /// Not in the directory, or several.
    Unknown(String),
}

/// What holds for the rows below, until another title says otherwise.
#[derive(Debug, Clone, Default)]
pub(super) struct Titles<'a> {
    pub(super) station: Option<TitleStation<'a>>,
    pub(super) time: Period,
    pub(super) quantity: Option<Quantity>,
    /// What levels are measured from.
    pub(super) datums: Vec<String>,
    pub(super) is_utc: bool,
    /// The latest last; each for one element, or for all that it measures.
    units: Vec<(Option<Element>, &'static str)>,
}

enum Term {
    Quantity(Quantity),
    Unit(&'static str),
}

/// The quantities and units that a text names, in their order. Units count in brackets, behind
/// a quantity, and where the text speaks of units.
fn terms(text: &str) -> Vec<Term> {
    let (text, mut found, mut at) = (folded(text), Vec::<Term>::new(), 0);
    let has_units = text.contains("单位") || text.contains("unit");
    while let Some(letter) = text[at..].chars().next() {
        let ((before, rest), is_latin) = (text.split_at(at), |c: char| c.is_ascii_alphabetic());
        let stands = |word: &str| {
            rest.strip_prefix(word).is_some_and(|after| {
                !(word.starts_with(is_latin) && before.ends_with(is_latin)
                    || word.ends_with(is_latin) && after.starts_with(is_latin))
            })
        };
        let takes_units = has_units
            || before.rfind('(') > before.rfind(')')
            || matches!(found.last(), Some(Term::Quantity(_)));
        let units = unit_words().filter(|_| takes_units).map(|word| (word, Term::Unit(word)));
        let quantities = quantity_words().filter(|(word, _)| word.len() > 2);
        let all = quantities.map(|(word, one)| (word, Term::Quantity(one))).chain(units);
        let term = all.filter(|(word, _)| stands(word)).max_by_key(|(word, _)| word.len());
        at += term.as_ref().map_or(letter.len_utf8(), |(word, _)| word.len());
        found.extend(term.map(|(_, term)| term));
    }
    found
}

fn unknown_station(text: &str) -> Option<String> {
    let text = plain(text);
    let name = text.rsplit(['、', '.']).next()?;
    let name = ["站名", "测站名称", "测站"]
        .iter()
        .find_map(|label| name.strip_prefix(label))
        .unwrap_or(name);
    let end = SUBJECTS.iter().filter_map(|word| name.find(word)).min().unwrap_or(name.len());
    let name = [name, &name[..end]].into_iter().find(|name| is_station_like(name))?;
    (!name.contains("单位")).then(|| name.to_owned())
}

pub(super) fn is_numeral(c: char) -> bool {
    c == '十' || NUMERALS.contains(c)
}

/// Chinese numerals such as `二十四` or `二〇二六` as digits.
pub(super) fn digits(number: &str) -> String {
    let number = match number.split_once('十') {
        Some((tens, ones)) => {
            let tens = if tens.is_empty() { "一" } else { tens };
            format!("{tens}{}", if ones.is_empty() { "〇" } else { ones })
        }
        None => number.to_owned(),
    };
    let digit = |c| Some(NUMERALS.chars().position(|one| one == c)?.to_string());
    number.chars().filter_map(digit).collect()
}

/// `二〇二六年七月二十日` in digits. Without a month, `三日` is a span rather than a date.
fn with_digits(text: &str) -> String {
    let text = text.replace(['零', '○'], "〇");
    if !text.match_indices('月').any(|(at, _)| text[..at].ends_with(is_numeral)) {
        return text;
    }
    let convert = |piece: &str| {
        let end = piece.trim_end_matches(|c| !is_numeral(c)).len();
        let (number, unit) = piece.split_at(end);
        if !["年", "月", "日", "号", "时"].contains(&unit) {
            return piece.to_owned();
        }
        digits(number) + unit
    };
    text.split_inclusive(|c| !is_numeral(c)).map(convert).collect()
}

/// Not `UTC+8`.
fn names_utc(text: &str) -> bool {
    let text = folded(text);
    let mut behind = ["utc", "gmt", "世界时"].into_iter().filter_map(|word| text.split_once(word));
    behind.any(|(before, after)| {
        let is_latin = |c: char| c.is_ascii_alphabetic();
        !before.ends_with(is_latin) && !after.starts_with(|c| is_latin(c) || "+-".contains(c))
    })
}

impl<'a> Titles<'a> {
    /// Takes only the units of a text, such as a footnote.
    pub(super) fn read_units(&mut self, text: &str) {
        let (mut waiting, mut general) = (Vec::<Element>::new(), Vec::new());
        for term in terms(text) {
            match term {
                Term::Quantity(quantity) => waiting.push(quantity.element),
                Term::Unit(unit) => {
                    let named: Vec<_> =
                        waiting.extract_if(.., |one| measures(*one, unit)).collect();
                    general.extend(named.is_empty().then_some((None, unit)));
                    self.units.extend(named.into_iter().map(|element| (Some(element), unit)));
                }
            }
        }
        // In `m、mm` the first unit is the level's.
        self.units.extend(general.into_iter().rev());
    }

    /// A line between rows that says nothing known may be the name of a station that the directory
    /// lacks, or `次日`. What it would replace no longer holds. Returns whether it is such a line.
    pub(super) fn read_break(&mut self, text: &str) -> bool {
        if NEXT_DAY.iter().any(|word| text.contains(word)) {
            self.time = Period { start: None, end: Stamp { day: None, ..self.time.end.date() } };
            return true;
        }
        let is_name = text.chars().count() <= NAME_CHARS_MAX
            && text.contains(char::is_alphabetic)
            && !text.contains(['情', '况', '测', '报', '表', '页', '续', ':', '：', ';', '。']);
        if is_name {
            self.station = Some(TitleStation::Unknown(text.to_owned()));
        }
        is_name
    }

    /// Returns whether it names a known station, a time, an element, a unit or a datum.
    pub(super) fn read(&mut self, text: &str, names: &StationNames<'a>) -> bool {
        self.read_units(text);
        self.is_utc |= names_utc(text);
        let (datums, rest) = datum::within(text, false);
        let (stations, rest) = names.within(&rest);
        let (times, rest) = stamp::within(&with_digits(&rest));
        let is_understood = names.get(text).is_some()
            || !(datums.is_empty() && stations.is_empty() && times.is_empty())
            || !terms(text).is_empty();
        if !datums.is_empty() {
            self.datums = datums;
        }
        match (names.get(text), stations.as_slice()) {
            (Some(one), _) | (None, &[one]) => self.station = Some(TitleStation::Known(one)),
            (None, []) => {
                self.station =
                    unknown_station(&rest).map(TitleStation::Unknown).or(self.station.take());
            }
            (None, _) => self.station = Some(TitleStation::Unknown(text.to_owned())),
        }
        self.read_times(&times, PAPERWORK.iter().any(|word| folded(text).contains(word)));
        let quantities = terms(&rest).into_iter().filter_map(|term| match term {
            Term::Quantity(quantity) => Some(quantity),
            Term::Unit(_) => None,
        });
        let mut quantities: Vec<Quantity> = quantities.collect();
        quantities.dedup();
        let span = split_span(&plain(&rest)).map(|(minutes, _)| minutes);
        // `24小时逐时雨量` has a row for each hour.
        let is_course = ["逐时", "逐小时", "过程"].iter().any(|word| rest.contains(word));
        self.quantity = match (quantities.as_slice(), span) {
            ([], _) if rest.contains("雨情") || rest.contains("水情") => None,
            ([], _) => self.quantity,
            (&[one], _) if is_derived(&rest) && !one.element.is_forecast() => None,
            (&[one], _) if is_course && one.element == Element::Rain => {
                Some(Quantity { span_min: 0, ..one })
            }
            (&[one], Some(span_min)) if one.element.is_rain() => {
                Some(Quantity { element: Element::Rain, span_min })
            }
            (&[one], _) => Some(one),
            _ => None,
        };
        is_understood
    }

    fn read_times(&mut self, times: &[Period], is_paperwork: bool) {
        let Some(first) = times.first() else { return };
        let (known, all) =
            (self.time.end, times.iter().fold(first.end, |all, one| all.or(one.end)));
        let shared = |field: fn(&Stamp) -> Option<i64>| {
            field(&all).filter(|value| {
                times.iter().all(|one| field(&one.end).is_none_or(|own| own == *value))
            })
        };
        if is_paperwork {
            self.time.end.year = known.year.or(all.year);
        } else if times.iter().all(|one| one.end.agrees(all)) {
            let start = times.iter().find_map(|one| one.start);
            // A new month does not keep the day of the one before.
            let above = match (all.month, all.day, all.hour) {
                (Some(_), None, _) => Stamp { day: None, ..known },
                (_, _, Some(_)) => known.date(),
                _ => known,
            };
            self.time = match start {
                Some(start) => {
                    Period { start: Some(start.or(all.date()).or(known.date())), end: all }
                }
                None => Period { start: None, end: all.or(above) },
            };
        } else {
            // From one day to another: only what they have in common is known.
            let (year, month) = (shared(|one| one.year), shared(|one| one.month));
            let year = if all.year.is_some() { year } else { known.year };
            self.time = Period { start: None, end: Stamp { year, month, ..Stamp::default() } };
        }
    }

    /// `has_rain`: the table has rain too, whose millimetres say nothing about levels.
    pub(super) fn unit_of(&self, element: Element, has_rain: bool) -> Option<&'static str> {
        let is_rains =
            |unit: &str| has_rain && !element.is_rain() && factor(Element::Rain, unit).is_some();
        let units = || self.units.iter().rev().filter(|(_, unit)| measures(element, unit));
        let own = units().find(|(of, _)| of.is_none_or(|of| of == element));
        let own = own.filter(|(of, unit)| of.is_some() || !is_rains(unit));
        // What is said of the level or the flow holds for all levels or flows.
        let is_alike =
            |of: Element| of.unit() == element.unit() && of.is_level() == element.is_level();
        let alike = || units().find(|(of, unit)| of.map_or(!is_rains(unit), is_alike));
        own.or_else(alike).map(|(_, unit)| *unit)
    }
}
