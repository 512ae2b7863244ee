//! The list that a shift hands over: which matters it names, in what order, and how many.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::id::{RecordId, SiteId};
use weir_rules::fax::FaxState;
use weir_rules::shift::{OpenItemKind, Shift};

/// Items of one kind that are named; the rest is counted.
const ITEMS_PER_KIND_MAX: usize = 50;
const ITEM_CHARS_MAX: usize = 300;

#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub(crate) struct OpenItem {
    pub(crate) key: String,
    pub(crate) kind: OpenItemKind,
    pub(crate) text_zh: String,
    pub(crate) text_en: String,
    /// For an open matter, the start of the shift in which it was logged.
    pub(crate) shift_ms: Option<u64>,
    pub(crate) entry: Option<String>,
}

pub(crate) fn item(kind: OpenItemKind, id: impl std::fmt::Display, zh: &str, en: &str) -> OpenItem {
    let [text_zh, text_en] = [zh, en].map(|text| match text.char_indices().nth(ITEM_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    });
    let key = format!("{kind:?}/{id}").to_lowercase();
    OpenItem { key, kind, text_zh, text_en, shift_ms: None, entry: None }
}

fn capped(mut items: Vec<OpenItem>) -> Vec<OpenItem> {
    if let Some(kind) = items.get(ITEMS_PER_KIND_MAX).map(|one| one.kind) {
        let more = items.split_off(ITEMS_PER_KIND_MAX).len();
        items.push(item(kind, "more", &format!("另有 {more} 项"), &format!("and {more} more")));
    }
    items
}

fn kind_rank(kind: OpenItemKind) -> u8 {
    match kind {
        OpenItemKind::EmergencyMode => 0,
        OpenItemKind::Alarm => 1,
        OpenItemKind::Response => 2,
        OpenItemKind::Order => 3,
        OpenItemKind::Run => 4,
        OpenItemKind::Matter => 5,
        OpenItemKind::Fax => 6,
        OpenItemKind::Line => 7,
        OpenItemKind::Site => 8,
        OpenItemKind::MissedCall => 9,
    }
}

/// Received faxes come first, since a mailing may fill the list.
pub(crate) fn fax_rank(state: Option<FaxState>) -> u8 {
    u8::from(state != Some(FaxState::Received))
}

/// Groups the items by kind and caps each group. Within a kind they keep their order.
pub(crate) fn arranged(items: impl Iterator<Item = OpenItem>) -> Vec<OpenItem> {
    let mut kinds: BTreeMap<u8, Vec<OpenItem>> = BTreeMap::new();
    for one in items {
        kinds.entry(kind_rank(one.kind)).or_default().push(one);
    }
    kinds.into_values().flat_map(capped).collect()
}

/// The open matters of all shifts of a site, the oldest first.
pub(crate) fn matters(shifts: &[(RecordId, Shift)], site: &SiteId) -> Vec<OpenItem> {
    let mut items = Vec::new();
    for (_, shift) in shifts {
        let Some((_, starts)) = shift.of.as_ref().filter(|(of, _)| of == site) else {
            continue;
        };
        for (id, entry) in shift.open_matters() {
            let matter = item(OpenItemKind::Matter, id, &entry.content.text, &entry.content.text);
            items.push((
                entry.at,
                OpenItem { shift_ms: Some(starts.0), entry: Some(id.clone()), ..matter },
            ));
        }
    }
    items.sort_by_key(|(at, _)| *at);
    items.into_iter().map(|(_, item)| item).collect()
}

#[cfg(test)]
mod tests {
    use weir_model::id::WallMs;
    use weir_rules::shift::{AuthoredText, LogChannel, LogEntry};

    use super::*;

    fn keys(items: &[OpenItem]) -> Vec<&str> {
        items.iter().map(|one| one.key.as_str()).collect()
    }

    #[test]
    fn fifty_of_a_kind_are_named_and_crowd_out_no_other_kind() {
        let listed = |alarms: usize| {
            let others = [OpenItemKind::Fax, OpenItemKind::EmergencyMode];
            let alarms = (0..alarms).map(|nth| item(OpenItemKind::Alarm, nth, "", ""));
            arranged(alarms.chain(others.map(|kind| item(kind, "x", "", ""))))
        };
        assert_eq!(keys(&listed(1)), ["emergencymode/x", "alarm/0", "fax/x"]);
        assert_eq!(keys(&listed(50)[50..]), ["alarm/49", "fax/x"]);
        assert_eq!(keys(&listed(52)[50..]), ["alarm/49", "alarm/more", "fax/x"]);
        assert_eq!(listed(52)[51].text_en, "and 2 more");
        assert!(fax_rank(Some(FaxState::Received)) < fax_rank(Some(FaxState::Failed)));
    }

    #[test]
    fn a_text_is_cut_after_300_characters() {
        let full = "水".repeat(300);
        let cut = item(OpenItemKind::Matter, 1, &format!("{full}位"), &full);
        assert_eq!((cut.text_zh, cut.text_en), (format!("{full}…"), full));
    }

    #[test]
    fn a_site_hands_over_its_own_followed_matters_with_the_oldest_first() {
        let shift = |(site, at_ms, follow): (&str, u64, bool)| {
            let (mut shift, at) = (Shift::default(), WallMs(at_ms));
            let entry = LogEntry {
                content: AuthoredText { at, who: None, text: String::new() },
                at,
                how: LogChannel::Telephone,
                party: String::new(),
                proposal: String::new(),
                handler: String::new(),
                follow,
                source: None,
            };
            shift.of = Some((site.parse().unwrap(), at));
            shift.entries.insert(at_ms.to_string(), entry);
            (RecordId([0; 16]), shift)
        };
        let shifts = [("R3", 4, true), ("HQ", 3, true), ("R3", 2, false), ("R3", 1, true)];
        let site: SiteId = "R3".parse().unwrap();
        assert_eq!(keys(&matters(&shifts.map(shift), &site)), ["matter/1", "matter/4"]);
    }
}
