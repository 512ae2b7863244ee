//! Stations by all that a table may call them.

use std::collections::BTreeMap;

use weir_model::directory::{Station, narrow};
use weir_model::id::StationId;

const KINDS: [&str; 5] = ["水文站", "水位站", "雨量站", "水库站", "站"];
/// Behind a station's name these make it the name of a place or an office.
const OTHER_THINGS: [&str; 10] = ["镇", "乡", "村", "县", "市", "区", "河", "流域", "管理", "街道"];

pub(super) struct StationNames<'a> {
    stations: &'a BTreeMap<StationId, Station>,
    /// `None`: several have this name.
    names: BTreeMap<String, Option<&'a StationId>>,
}

fn key(name: &str) -> String {
    let name =
        narrow(name).to_lowercase().replace(|c: char| c.is_whitespace() || c.is_control(), "");
    name.trim_start_matches('\'').to_owned()
}

/// Whether a text reads like the name of a station, known or not.
pub(super) fn is_station_like(text: &str) -> bool {
    let general = ["各", "全", "市", "县", "省", "型", "重点", "主要", "测站", "部分"];
    ["水库", "站", "闸"]
        .iter()
        .any(|kind| text.strip_suffix(kind).is_some_and(|name| name.chars().count() >= 2))
        && !general.iter().any(|word| text.contains(word))
}

impl<'a> StationNames<'a> {
    pub(super) fn new(stations: &'a BTreeMap<StationId, Station>) -> Self {
        let mut names = BTreeMap::new();
        for (id, station) in stations {
            // Spreadsheets drop leading zeros.
            let (short, code) = (id.as_str().trim_start_matches('0'), station.code(id.as_str()));
            let all = [id.as_str(), short, code, &station.name, station.name_en()].map(key);
            for name in all.into_iter().filter(|name| !name.is_empty()) {
                let known = names.entry(name).or_insert(Some(id));
                *known = known.filter(|known| *known == id);
            }
        }
        names.extend(stations.keys().map(|id| (id.to_string(), Some(id))));
        Self { stations, names }
    }

    pub(super) fn station(&self, id: &StationId) -> Option<&'a Station> {
        self.stations.get(id)
    }

    /// The station that a whole cell names.
    pub(super) fn get(&self, cell: &str) -> Option<&'a StationId> {
        let name = key(cell);
        let short = KINDS.iter().filter_map(|kind| name.strip_suffix(kind));
        let mut spellings = [cell, &name].into_iter().chain(name.strip_suffix(".0")).chain(short);
        spellings.find_map(|name| self.names.get(name)).copied().flatten()
    }

    /// The stations that a title or a heading names, and the rest of its text.
    pub(super) fn within(&self, text: &str) -> (Vec<&'a StationId>, String) {
        let (mut found, mut others, mut rest) = (Vec::new(), String::new(), text);
        while let Some(letter) = rest.chars().next() {
            let is_word = |c: char| c.is_ascii_alphanumeric();
            let ends = rest.char_indices().map(|(at, c)| at + c.len_utf8()).take(24);
            let named = ends.filter_map(|end| {
                let (name, after) = rest.split_at(end);
                // A short code would be found in any date.
                let is_within_word = name.starts_with(is_word) && others.ends_with(is_word)
                    || name.ends_with(is_word) && after.starts_with(is_word);
                let is_name = name.len() >= 6
                    && !is_within_word
                    && !OTHER_THINGS.iter().any(|word| after.starts_with(word));
                Some((is_name.then(|| self.get(name))??, after))
            });
            match named.last() {
                Some((id, after)) => {
                    if !found.contains(&id) {
                        found.push(id);
                    }
                    rest = after;
                }
                None => {
                    others.push(letter);
                    rest = &rest[letter.len_utf8()..];
                }
            }
        }
        (found, others)
    }
}
