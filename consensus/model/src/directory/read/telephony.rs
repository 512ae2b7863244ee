//! How the rules of a site's telephone exchange are written in a directory file.

use super::fields::{Fields, Reader};
use super::records::NOBODY;
use crate::directory::number::plain;
use crate::directory::resource_body::ResourceBody;
use crate::directory::{Keyword, RecordingPolicy, Resource, RoleKind, SupervisionRule};
use crate::id::{Extension, RosterId, SiteId};

/// However they are written; one that is no number stands in as one that nobody has.
fn numbers(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Vec<Extension> {
    let number = |text: &String| Extension::new(plain(text)).or_else(|_| Extension::new(NOBODY));
    read.texts(fields, key).iter().map(number).filter_map(Result::ok).collect()
}

/// `None`: the key is absent.
fn words<W: Keyword>(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<Vec<W>> {
    read.maybe(fields, key)?;
    let entries = read.list(fields, key);
    Some(entries.into_iter().filter_map(|(path, value)| read.as_word(value, path)).collect())
}

pub(super) fn recording(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    let what = ["site", "all", "emergency", "people", "numbers", "plans", "by_key"];
    let how = ["notice", "listeners", "keep_days", "disk_percent", "copy_to"];
    read.only(fields, &[what.as_slice(), &how].concat());
    let site: Option<SiteId> = read.name(fields, "site", stand_in);
    let usual = RecordingPolicy::default();
    let (people, plans) = (read.list_or_none(fields, "people"), read.list_or_none(fields, "plans"));
    let policy = RecordingPolicy {
        all: read.flag(fields, "all"),
        emergency: read.flag(fields, "emergency"),
        people: read.names(people, NOBODY),
        numbers: numbers(read, fields, "numbers"),
        plans: read.names(plans, NOBODY),
        by_key: read.flag(fields, "by_key"),
        notice: read.word_or(fields, "notice", usual.notice),
        listeners: words(read, fields, "listeners").unwrap_or(usual.listeners),
        keep_days: read.number_or(fields, "keep_days", usual.keep_days),
        disk_percent: read.number_or(fields, "disk_percent", usual.disk_percent),
        copy_to: read.maybe_name(fields, "copy_to"),
    };
    policy.resource(site?.as_str())
}

pub(super) fn supervision(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    read.only(fields, &["id", "role", "verbs", "targets", "announce"]);
    let id: Option<RosterId> = read.name(fields, "id", stand_in);
    let rule = SupervisionRule {
        role: read.word(fields, "role", RoleKind::Commander),
        verbs: words(read, fields, "verbs").unwrap_or_default(),
        targets: words(read, fields, "targets").unwrap_or_default(),
        announce: words(read, fields, "announce").unwrap_or_default(),
    };
    rule.resource(id?.as_str())
}
