//! Fills in what a form leaves empty: ids, which are spelled from names so that a file stays
//! readable, and free telephone numbers. Nothing is reserved; a draft refuses what was taken since.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use weir_model::directory::{Dialled, Directory, EntryEdit, EntryFields, Numbering, is_room};
use weir_model::id::SiteId;

use super::{FORMS, properties};

/// Longest part of an id that is spelled from a name.
const SPELLED_CHARS_MAX: usize = 20;
/// Most rows of one list that are completed. No valid entry has more.
const ROWS_MAX: usize = 1_024;

/// What the directory and a draft have given out.
pub(crate) struct Completion<'a> {
    directory: &'a Directory,
    /// In small letters, since ids must differ in more than their capitals.
    taken: BTreeSet<String>,
    /// The prefix of each site.
    prefixes: BTreeMap<&'a str, &'a str>,
}

fn text<'f>(fields: &'f EntryFields, key: &str) -> Option<&'f str> {
    fields.get(key)?.as_str().map(str::trim).filter(|text| !text.is_empty())
}

fn is_empty(fields: &EntryFields, key: &str) -> bool {
    text(fields, key).is_none()
        && fields.get(key).is_none_or(|one| one.is_null() || one.is_string())
}

impl<'a> Completion<'a> {
    pub(crate) fn new(directory: &'a Directory, edits: &'a [EntryEdit]) -> Self {
        let ids = directory
            .records()
            .filter_map(|record| record.reference().id().rsplit('/').next().map(str::to_lowercase));
        let speakers = directory.zones.values().flat_map(|zone| &zone.speakers);
        let speakers = speakers.flat_map(|one| [one.id.as_str(), one.extension.as_str()]);
        let taken = ids.chain(speakers.map(str::to_lowercase)).collect();
        let sites = directory.sites.values();
        let prefixes = sites.map(|site| (site.id.as_str(), site.prefix.as_str())).collect();
        let mut completion = Self { directory, taken, prefixes };
        for EntryEdit { key, after, .. } in edits {
            let Some(after) = after else { continue };
            completion.take_fields(after);
            let prefix = text(after, "prefix").filter(|_| key.section == "site");
            completion.prefixes.extend(prefix.map(|prefix| (key.id.as_str(), prefix)));
        }
        completion
    }

    /// References count too, so that one to a removed step does not lead to a new step.
    fn take_fields(&mut self, fields: &EntryFields) {
        let others = fields.iter().filter(|(key, _)| !key.starts_with("name"));
        others.for_each(|(_, value)| self.take(value));
    }

    fn take(&mut self, value: &Value) {
        match value {
            Value::String(text) => _ = self.taken.insert(text.trim().to_lowercase()),
            Value::Array(items) => items.iter().for_each(|one| self.take(one)),
            Value::Object(fields) => self.take_fields(fields),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    /// A number stays empty until the entry's site is chosen, and when none is free.
    pub(crate) fn complete(mut self, section: &str, mut fields: EntryFields) -> EntryFields {
        let form = &FORMS[section];
        self.take_fields(&fields);
        let site = fields.get("site").or_else(|| fields.get("sites")?.get(0));
        let site: Option<SiteId> = site.and_then(|site| site.as_str()?.parse().ok());
        for (key, of) in properties(form) {
            let made = match of["x-made"].as_str() {
                _ if !is_empty(&fields, key) => None,
                Some(stem) => self.entry_id(section, stem, &fields),
                None if of["x-number"] == true && key == "prefix" => self.free_prefix(),
                None => self.free_numbers(of, site.as_ref(), 1).pop(),
            };
            fields.extend(made.map(|made| (key.clone(), made.into())));
        }
        // Loudspeakers are counted within their zone, as in a file.
        let zone = text(&fields, "id").filter(|_| section == "zone").map(str::to_owned);
        for (key, list) in properties(form) {
            if let Some(Value::Array(rows)) = fields.get_mut(key) {
                self.complete_rows(&list["items"], rows, zone.as_deref(), site.as_ref());
            }
        }
        fields
    }

    fn complete_rows(
        &mut self,
        table: &Value,
        rows: &mut [Value],
        zone: Option<&str>,
        site: Option<&SiteId>,
    ) {
        for (key, of) in properties(table) {
            let rows = rows.iter_mut().take(ROWS_MAX).filter_map(Value::as_object_mut);
            let lacking: Vec<_> = rows.filter(|row| is_empty(row, key)).collect();
            let made = match of["x-made"].as_str() {
                Some(stem) => {
                    let id = |nth| match zone {
                        Some(zone) => format!("{zone:.16}-{nth:02}"),
                        None => format!("{stem}-{nth}"),
                    };
                    self.claim((1..u32::MAX).map(id)).take(lacking.len()).collect()
                }
                None => self.free_numbers(of, site, lacking.len()),
            };
            for (row, made) in lacking.into_iter().zip(made) {
                row.insert(key.clone(), made.into());
            }
        }
    }

    /// The free ones among the candidates. Each counts as taken once it is yielded.
    fn claim(&mut self, candidates: impl Iterator<Item = String>) -> impl Iterator<Item = String> {
        candidates.filter(|one| self.taken.insert(one.to_lowercase()))
    }

    fn entry_id(&mut self, section: &str, stem: &str, fields: &EntryFields) -> Option<String> {
        let name = ["name", "name_zh", "text"].into_iter().find_map(|key| text(fields, key));
        let (directory, whole_name) = (self.directory, name.unwrap_or_default());
        let name = format!("{whole_name:.SPELLED_CHARS_MAX$}");
        let spelled = format!("{:.SPELLED_CHARS_MAX$}", weir_phonebook::spelled(&name));
        let is_a_room = fields.get("room") == Some(&Value::Bool(true));
        let first = match (section, spelled.split_at_checked(1)) {
            (_, None) => stem.to_owned(),
            ("person", _) => weir_phonebook::id_of(&name, is_a_room),
            // English sentences call a site by its id when it has no English name.
            ("site", Some((initial, rest))) => initial.to_uppercase() + rest,
            _ => format!("{stem}-{spelled}"),
        };
        let others = (2..u32::MAX).map(|nth| format!("{first}{nth}"));
        let all = [first.clone()].into_iter().chain(others);
        self.claim(all.filter(|id| !directory.was_id_of_another(id, whole_name))).next()
    }

    /// No prefix may begin another, so short ones are used sparingly. A 9 leads outside, so it
    /// comes last, and only where no public number would stand behind it.
    fn free_prefix(&self) -> Option<String> {
        let ranges = [1..=6, 70..=79, 801..=899, 92..=94, 970..=989];
        let mut all = ranges.into_iter().flatten().map(|one: u16| one.to_string());
        all.find(|new| {
            !self.prefixes.values().any(|old| old.starts_with(new) || new.starts_with(old))
        })
    }

    /// Counts up from the form's example, so that things of one kind have neighbouring numbers.
    fn free_numbers(&mut self, field: &Value, site: Option<&SiteId>, count: usize) -> Vec<String> {
        let site = site.filter(|_| field["x-number"] == true);
        let prefix = site.and_then(|site| self.prefixes.get(site.as_str()).copied());
        let Some((site, prefix)) = site.zip(prefix) else { return Vec::new() };
        let example = field["examples"][0].as_str().and_then(|one| one.get(1..)?.parse().ok());
        let first: u16 = example.unwrap_or(1);
        // Behind the prefix 1, lower numbers of four digits would be public hotlines.
        let ends =
            (first..1_000).chain(1..first).chain(3_000..10_000).map(|end| format!("{end:03}"));
        let numbers = ends.filter(|end| !is_room(end)).map(|end| format!("{prefix:.4}{end}"));
        let (directory, numbering) = (self.directory, Numbering::default());
        let is_free = |number: &String| {
            let route = directory.route(&numbering, site, number);
            matches!(route, Dialled::Unknown | Dialled::Outside { .. })
                && numbering.emergency(number).is_none()
        };
        self.claim(numbers).filter(is_free).take(count).collect()
    }
}
