//! Takes typed values out of a TOML table and notes every mistake on the way.
//! A value that is missing or wrong is noted once and replaced by a stand-in,
//! so that the rest of the record is still read and checked; what a check then
//! says about the stand-in is dropped.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::ops::Range;
use std::str::FromStr;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::key::{Key, listed};
use super::nearest::nearest;
use crate::directory::amount::Amount;
use crate::directory::fault::{Fault, fault};
use crate::directory::keyword::Keyword;
use crate::directory::limits::MISTAKES_MAX;
use crate::directory::number::narrow;

pub(crate) type Value<'t> = Spanned<DeValue<'t>>;

/// One table of the file, and its place below the record.
#[derive(Clone)]
pub(crate) struct Fields<'t> {
    pub(crate) table: &'t DeTable<'t>,
    pub(crate) span: Range<usize>,
    pub(crate) path: String,
}

impl Fields<'_> {
    pub(crate) fn path_to(&self, key: impl Display) -> String {
        match self.path.as_str() {
            "" => key.to_string(),
            path => format!("{path}.{key}"),
        }
    }
}

/// Reads the fields of one record after the other.
#[derive(Default)]
pub(crate) struct Reader {
    /// Byte offset and fault.
    pub(crate) faults: Vec<(usize, Fault)>,
    /// For each of them, its place below its record.
    pub(crate) paths: Vec<String>,
    /// Faults that were counted and not kept, because there were too many.
    pub(crate) beyond: usize,
    /// Paths of the current record about which everything has been said.
    settled: Vec<String>,
    /// Part of the current record was lost to a syntax error.
    damaged: bool,
    /// Stands in for the current record's id if that is missing or wrong.
    pub(crate) id_stand_in: String,
    /// Paths that [`Reader::check_lists`] has reported, so that reading does not report them again.
    reported: BTreeSet<String>,
}

impl Reader {
    pub(crate) fn begin(&mut self, damaged: bool, id_stand_in: String) {
        self.id_stand_in = id_stand_in;
        self.reported.clear();
        self.damaged = damaged;
        self.settled.clear();
    }

    /// What to disregard in checks of the record just read.
    pub(crate) fn settled(&mut self) -> Vec<String> {
        std::mem::take(&mut self.settled)
    }

    pub(crate) fn settle(&mut self, path: String) {
        self.settled.push(path);
    }

    pub(crate) fn is_settled(&self, path: &str) -> bool {
        self.settled.iter().any(|settled| same_place(settled, path))
    }

    pub(crate) fn fault(&mut self, at: usize, path: String, fault: Fault) {
        // Records are read in the order of the file, so the first ones are kept.
        if self.faults.len() < 2 * MISTAKES_MAX {
            self.faults.push((at, fault));
            self.paths.push(path.clone());
        } else {
            self.beyond += 1;
        }
        self.settled.push(path);
    }

    /// Notes a fault at a key, unless the key is absent or its value has been reported.
    pub(crate) fn fault_at_key(&mut self, fields: &Fields<'_>, key: &str, fault: Fault) {
        let path = fields.path_to(key);
        if let Some((name, _)) = fields.table.get_key_value(key)
            && !self.is_settled(&path)
        {
            self.fault(name.span().start, path, fault);
        }
    }

    /// Reports the lists that are to be checked first, if they are missing or malformed.
    pub(crate) fn check_lists(&mut self, fields: &Fields<'_>, keys: &[Key]) {
        let before = self.settled.len();
        for key in keys.iter().filter(|key| key.is_checked_first) {
            if key.is_required {
                self.must(fields, key.name);
            }
            let Some(value) = fields.table.get(key.name) else { continue };
            let path = fields.path_to(key.name);
            if key.schema.holds_tables() {
                self.as_tables(value, &path);
            } else {
                self.as_list(value, &path);
            }
        }
        self.reported.extend(self.settled.iter().skip(before).cloned());
    }

    /// Refuses every key that none of these tables declares.
    pub(crate) fn only(&mut self, fields: &Fields<'_>, tables: &[&[Key]]) {
        let keys = || tables.iter().copied().flatten();
        if !fields.table.keys().all(|name| keys().any(|key| key.name == name.get_ref())) {
            let known = listed(&keys().collect::<Vec<_>>());
            self.only_named(fields, &known.iter().map(|key| key.name).collect::<Vec<_>>());
        }
    }

    /// Refuses every key that is not in `known`.
    pub(crate) fn only_named(&mut self, fields: &Fields<'_>, known: &[&str]) {
        for key in fields.table.keys() {
            let name: &str = key.get_ref();
            if !known.contains(&name) {
                let fault = unknown_key(name, known, self.faults.len() < MISTAKES_MAX);
                self.fault(key.span().start, fields.path_to(name), fault);
            }
        }
    }

    /// Reports the key if it is absent.
    pub(crate) fn must(&mut self, fields: &Fields<'_>, key: &str) {
        if !fields.table.contains_key(key) {
            let path = fields.path_to(key);
            match self.damaged {
                _ if self.reported.contains(&path) => {}
                // It may have stood on the line that could not be read.
                true => self.settled.push(path),
                false => self.fault(fields.span.start, path, missing_key(key)),
            }
        }
    }

    fn wrong(&mut self, value: &Value<'_>, path: &str, wanted: (&str, &str)) {
        if self.reported.contains(path) {
            return;
        }
        let (wanted_zh, wanted_en) = wanted;
        let found = value.get_ref().type_str();
        // An empty span is the parser's own stand-in for what it could not read.
        if value.span().is_empty() {
            return self.settled.push(path.to_owned());
        }
        let fault = fault!(
            WrongType,
            "此处是 {found}，应为{wanted_zh}",
            "this is of type {found}, but {wanted_en} belongs here",
            "写{wanted_zh}",
            "write {wanted_en}",
        );
        self.fault(value.span().start, path.to_owned(), fault);
    }

    pub(crate) fn as_text<'t>(&mut self, value: &'t Value<'t>, path: &str) -> Option<&'t str> {
        let text = value.get_ref().as_str();
        if text.is_none() {
            self.wrong(value, path, ("加引号的文字", "a text in quotes"));
        }
        text
    }

    pub(crate) fn as_number(&mut self, value: &Value<'_>, path: &str) -> Option<u32> {
        // In quotes it means the same.
        let quoted = value.get_ref().as_str().map(narrow);
        if let Some(number) = quoted.and_then(|text| text.trim().parse().ok()) {
            return Some(number);
        }
        let Some(number) = value.get_ref().as_integer() else {
            self.wrong(value, path, ("整数", "a whole number"));
            return None;
        };
        if let Ok(number) = u32::from_str_radix(number.as_str(), number.radix()) {
            return Some(number);
        }
        if value.span().is_empty() {
            self.settled.push(path.to_owned());
            return None;
        }
        let (most, shown) = (u32::MAX, number.as_str().chars().take(24).collect::<String>());
        let fault = fault!(
            OutOfRange,
            "{shown} 超出范围",
            "{shown} is out of range",
            "写 0 到 {most} 之间的整数",
            "write a whole number from 0 to {most}",
        );
        self.fault(value.span().start, path.to_owned(), fault);
        None
    }

    pub(crate) fn as_amount(&mut self, value: &Value<'_>, path: &str) -> Option<Amount> {
        let text = match value.get_ref() {
            DeValue::String(text) => text.as_ref(),
            DeValue::Float(number) => number.as_str(),
            DeValue::Integer(number) if number.radix() == 10 => number.as_str(),
            _ => {
                self.wrong(value, path, ("数值", "a number"));
                return None;
            }
        };
        let amount = text.parse().ok();
        if amount.is_none() {
            let shown: String = text.chars().take(24).collect();
            let fault = fault!(
                BadValue,
                "{shown:?} 不是数值",
                "{shown:?} is not a number",
                "写成 1800 或 72.5 的形式，不带单位和千分位",
                "write it like 1800 or 72.5, without a unit or separators",
            );
            self.fault(value.span().start, path.to_owned(), fault);
        }
        amount
    }

    pub(crate) fn as_flag(&mut self, value: &Value<'_>, path: &str) -> bool {
        let flag = value.get_ref().as_bool();
        if flag.is_none() {
            self.wrong(value, path, ("true 或 false", "true or false"));
        }
        flag.unwrap_or(false)
    }

    pub(crate) fn as_word<W: Keyword>(&mut self, value: &Value<'_>, path: &str) -> Option<W> {
        let Some(text) = value.get_ref().as_str() else {
            self.wrong(value, path, ("加引号的词", "a word in quotes"));
            return None;
        };
        let word = W::ALL.iter().copied().find(|one| is_word(text, one.word()));
        if word.is_none() {
            self.fault(value.span().start, path.to_owned(), unknown_word::<W>(text));
        }
        word
    }

    pub(crate) fn parse_name<N>(&mut self, text: &str, value: &Value<'_>, path: &str) -> Option<N>
    where
        N: FromStr<Err: Display>,
    {
        match text.parse() {
            Ok(name) => Some(name),
            Err(error) => {
                let fault = fault!(
                    BadName,
                    "{text:?} 不是合法名称",
                    "{text:?} is not a name: {error}",
                    "只用字母、数字和 - _ .，不超过 48 个字符",
                    "use letters, digits and - _ . only, at most 48 of them",
                );
                self.fault(value.span().start, path.to_owned(), fault);
                None
            }
        }
    }

    pub(crate) fn as_list<'t>(
        &mut self,
        value: &'t Value<'t>,
        path: &str,
    ) -> Vec<(String, &'t Value<'t>)> {
        let Some(array) = value.get_ref().as_array() else {
            self.wrong(value, path, ("方括号列表", "a list in square brackets"));
            return Vec::new();
        };
        array.iter().enumerate().map(|(at, value)| (format!("{path}.{at}"), value)).collect()
    }

    /// The tables of a list. Where one is missing the places of the others are
    /// off, so nothing more is said about the list.
    pub(crate) fn as_tables<'t>(&mut self, value: &'t Value<'t>, path: &str) -> Vec<Fields<'t>> {
        let items = self.as_list(value, path);
        let tables: Vec<_> =
            items.iter().filter_map(|(path, value)| self.as_table(value, path)).collect();
        if tables.len() < items.len() && !self.reported.contains(path) {
            self.settled.push(path.to_owned());
        }
        tables
    }

    pub(crate) fn as_table<'t>(&mut self, value: &'t Value<'t>, path: &str) -> Option<Fields<'t>> {
        match value.get_ref().as_table() {
            Some(table) => Some(Fields { table, span: value.span(), path: path.to_owned() }),
            None => {
                self.wrong(value, path, ("花括号表", "a table in braces"));
                None
            }
        }
    }
}

/// Whether a text is that word, in whatever letters.
pub(crate) fn is_word(text: &str, word: &str) -> bool {
    narrow(text).trim().eq_ignore_ascii_case(word)
}

/// Whether one place is the other, or stands above it.
pub(crate) fn same_place(one: &str, two: &str) -> bool {
    let (short, long) = if one.len() <= two.len() { (one, two) } else { (two, one) };
    let rest = long.strip_prefix(short);
    rest.is_some_and(|rest| rest.is_empty() || short.is_empty() || rest.starts_with('.'))
}

fn missing_key(key: &str) -> Fault {
    fault!(
        MissingKey,
        "缺少 {key}",
        "{key} is missing",
        "在此记录中写 {key} = …",
        "write {key} = … in this record",
    )
}

/// Looks for the key that was meant if `hint`: that takes time, and a file full
/// of unknown keys is no directory file.
fn unknown_key(name: &str, known: &[&str], hint: bool) -> Fault {
    let name: String = name.chars().take(48).collect();
    match nearest(&name, known.iter().copied().filter(|_| hint)) {
        Some(near) => fault!(
            UnknownKey,
            "不认识键 {name}",
            "there is no key {name} here",
            "是否指 {near}？否则删去此行",
            "did you mean {near}? Otherwise remove it",
        ),
        None => {
            let known = known.join(", ");
            fault!(
                UnknownKey,
                "不认识键 {name}",
                "there is no key {name} here",
                "删去，或用 {known}",
                "remove it, or use one of: {known}",
            )
        }
    }
}

fn unknown_word<W: Keyword>(text: &str) -> Fault {
    let text: String = text.chars().take(48).collect();
    let known: Vec<_> = W::ALL.iter().map(|word| word.word()).collect();
    let near = nearest(&text, known.iter().copied());
    let hint_zh = near.map_or(String::new(), |near| format!("是否指 {near}？"));
    let hint_en = near.map_or(String::new(), |near| format!("did you mean {near}? "));
    let known = known.join(", ");
    fault!(
        UnknownWord,
        "不认识 {text:?}",
        "{text:?} is not known here",
        "{hint_zh}可用：{known}",
        "{hint_en}use one of: {known}",
    )
}
