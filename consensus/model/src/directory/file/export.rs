//! Writes a directory file. What `read` makes of it is the same directory.

use serde_json::Value;

use crate::directory::fields::EntryFields;
use crate::directory::record::Directory;

/// In the order of the file; any other follows.
const SECTIONS: [&str; 9] =
    ["site", "person", "extension", "trunk", "zone", "roster", "camera", "audio", "plan"];
/// What names a thing stands first; other keys follow by the alphabet.
const LEADING_KEYS: [&str; 12] = [
    "id",
    "speaker",
    "number",
    "person",
    "role",
    "to",
    "kind",
    "name",
    "name_zh",
    "name_en",
    "site",
    "extension",
];
/// Each of these is a table with a heading of its own.
const STEPS: &str = "step";

/// Which directory a file was exported from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Origin {
    pub cluster: Option<String>,
    pub version: u64,
}

impl Directory {
    /// As a file that names its version, and the cluster that it is of.
    pub fn export(&self, cluster: &str) -> String {
        let mut text = format!(
            "# 应用本文件时，只有在其中改动过的条目生效。删去 version 一行则替换整个目录。\n\
             # Applying this file changes only the entries that were edited in it.\n\
             # Without the line `version`, it replaces the whole directory.\n\
             cluster = {}\nversion = {}\n",
            quoted(cluster),
            self.version
        );
        let mut keys: Vec<_> = self.entry_keys().into_iter().collect();
        keys.sort_by_key(|key| rank(&SECTIONS, &key.section));
        for key in keys {
            text.push('\n');
            text += &entry_text(&key.section, &self.entry(&key).unwrap_or_default());
        }
        text
    }
}

pub(super) fn entry_text(section: &str, fields: &EntryFields) -> String {
    let section = key_text(section);
    let steps = fields.get(STEPS).and_then(Value::as_array);
    let steps = steps.filter(|steps| !steps.is_empty() && steps.iter().all(Value::is_object));
    let mut text = format!("[[{section}]]\n");
    for (key, value) in ordered(fields).filter(|(key, _)| *key != STEPS || steps.is_none()) {
        text += &line(key, value);
    }
    for step in steps.into_iter().flatten().filter_map(Value::as_object) {
        text += &format!("\n[[{section}.{STEPS}]]\n");
        text.extend(ordered(step).map(|(key, value)| line(key, value)));
    }
    text
}

fn rank(leading: &[&str], word: &str) -> usize {
    leading.iter().position(|one| *one == word).unwrap_or(leading.len())
}

fn ordered(fields: &EntryFields) -> impl Iterator<Item = (&String, &Value)> {
    let mut pairs: Vec<_> = fields.iter().filter(|(_, value)| !value.is_null()).collect();
    pairs.sort_by_key(|(key, _)| (rank(&LEADING_KEYS, key), *key));
    pairs.into_iter()
}

/// A list of several tables has one on each line.
fn line(key: &str, value: &Value) -> String {
    let key = key_text(key);
    match value.as_array().filter(|items| items.len() > 1 && items.iter().all(Value::is_object)) {
        Some(items) => {
            let lines: String = items.iter().map(|one| format!("  {},\n", inline(one))).collect();
            format!("{key} = [\n{lines}]\n")
        }
        None => format!("{key} = {}\n", inline(value)),
    }
}

fn inline(value: &Value) -> String {
    match value {
        Value::Null => quoted(""),
        Value::String(text) => quoted(text),
        Value::Bool(_) | Value::Number(_) => value.to_string(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(inline).collect::<Vec<_>>().join(", "))
        }
        Value::Object(fields) => {
            let pair =
                |(key, value): (&String, &Value)| format!("{} = {}", key_text(key), inline(value));
            format!("{{ {} }}", ordered(fields).map(pair).collect::<Vec<_>>().join(", "))
        }
    }
}

fn key_text(key: &str) -> String {
    let is_bare = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-');
    if !key.is_empty() && key.bytes().all(is_bare) { key.to_owned() } else { quoted(key) }
}

/// Blanks that do not break are escaped, because they become plain ones when a file is read.
fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for letter in text.chars() {
        match letter {
            '"' | '\\' => quoted.extend(['\\', letter]),
            _ if letter.is_control() || matches!(letter, '\u{a0}' | '\u{202f}') => {
                quoted += &format!("\\u{:04x}", u32::from(letter));
            }
            _ => quoted.push(letter),
        }
    }
    quoted + "\""
}
