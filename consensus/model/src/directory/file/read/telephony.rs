//! How the rules of a site's telephone exchange are written in a directory file.

use std::collections::BTreeMap;

use super::fields::{Fields, Reader};
use super::records::NOBODY;
use crate::directory::number::{narrow, plain};
use crate::directory::resource_body::ResourceBody;
use crate::directory::shared_number::is_dialable;
use crate::directory::{
    CallQueue, DialUp, FaxNumber, Keyword, Menu, MenuStep, RecordingPolicy, Resource, RoleKind,
    SupervisionRule,
};
use crate::id::{Extension, RosterId, SiteId};

/// However they are written; one that is no number stands in as one that nobody has.
pub(super) fn numbers(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Vec<Extension> {
    let number = |text: &String| Extension::new(plain(text)).or_else(|_| Extension::new(NOBODY));
    read.texts(fields, key).iter().map(number).filter_map(Result::ok).collect()
}

/// `None`: the key is absent.
fn words<W: Keyword>(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<Vec<W>> {
    read.maybe(fields, key)?;
    let entries = read.list(fields, key);
    Some(entries.into_iter().filter_map(|(path, value)| read.as_word(value, path)).collect())
}

pub(super) fn dial_up(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["speaker", "number", "wait_s"]);
    let speaker = read.extension(fields, "speaker", stand_in);
    let dial_up = DialUp {
        number: plain(&read.text(fields, "number")),
        wait_s: read.number_or(fields, "wait_s", DialUp::default().wait_s),
    };
    dial_up.resource(speaker?.as_str())
}

pub(super) fn fax(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["number", "site", "name", "station_id", "t38", "abroad"]);
    let number = read.extension(fields, "number", stand_in);
    let station_id = read.maybe_text(fields, "station_id");
    let fax = FaxNumber {
        site: read.name(fields, "site", NOBODY),
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        station_id: station_id
            .map(|id| narrow(&id).replace(['-', '(', ')'], " ").trim().to_owned()),
        t38: read.maybe(fields, "t38").is_none() || read.flag(fields, "t38"),
        abroad: read.flag(fields, "abroad"),
    };
    fax.resource(number?.as_str())
}

pub(super) fn recording(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    let what = ["site", "all", "dispatch", "emergency", "people", "numbers", "plans", "by_key"];
    let how = ["notice", "listeners", "keep_days", "disk_percent", "copy_to"];
    read.only(fields, &[what.as_slice(), &how].concat());
    let site: Option<SiteId> = read.name(fields, "site", stand_in);
    let (usual, dispatch) = (RecordingPolicy::default(), read.maybe(fields, "dispatch"));
    let (people, plans) = (read.list_or_none(fields, "people"), read.list_or_none(fields, "plans"));
    let policy = RecordingPolicy {
        all: read.flag(fields, "all"),
        dispatch: dispatch.and_then(|word| read.as_word(word, fields.path_to("dispatch"))),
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

/// A table whose keys the file chooses.
pub(super) fn entries<T>(
    read: &mut Reader,
    (fields, key): (&Fields<'_>, &str),
    value: impl Fn(&mut Reader, &Fields<'_>, &str) -> T,
) -> BTreeMap<String, T> {
    let Some(table) = read.maybe_table(fields, key) else { return BTreeMap::new() };
    let keys = table.table.keys().map(|key| key.get_ref());
    keys.map(|key| (narrow(key).trim().to_owned(), value(read, &table, key))).collect()
}

/// A name, or a number however it is written.
fn target(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<String> {
    let text = read.maybe_text(fields, key)?;
    Some(if is_dialable(&text) { plain(&text) } else { narrow(&text).trim().to_owned() })
}

pub(super) fn queue(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    let who = ["number", "site", "name", "agents", "order", "skills", "skill_wait_s", "ring_s"];
    let waiting = ["wrap_up_s", "say", "announce_s", "target_s", "wait_s", "callers_max"];
    let instead =
        ["then", "voicemail", "call_back", "menu", "menu_threshold", "calendar", "closed"];
    read.only(fields, &[who.as_slice(), &waiting, &instead].concat());
    let (number, usual) = (read.extension(fields, "number", stand_in), CallQueue::default());
    let queue = CallQueue {
        site: read.name(fields, "site", NOBODY),
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        agents: numbers(read, fields, "agents"),
        order: read.word_or(fields, "order", usual.order),
        skills: entries(read, (fields, "skills"), numbers),
        skill_wait_s: read.number_or(fields, "skill_wait_s", usual.skill_wait_s),
        ring_s: read.number_or(fields, "ring_s", usual.ring_s),
        wrap_up_s: read.number_or(fields, "wrap_up_s", usual.wrap_up_s),
        say: read.maybe_text(fields, "say"),
        announce_s: read.number_or(fields, "announce_s", usual.announce_s),
        target_s: read.number_or(fields, "target_s", usual.target_s),
        wait_s: read.number_or(fields, "wait_s", usual.wait_s),
        callers_max: read.number_or(fields, "callers_max", usual.callers_max),
        then: target(read, fields, "then"),
        voicemail: read.maybe_extension(fields, "voicemail"),
        call_back: read.flag(fields, "call_back"),
        menu: target(read, fields, "menu"),
        menu_threshold: read.number_or(fields, "menu_threshold", usual.menu_threshold),
        calendar: read.maybe_text(fields, "calendar"),
        closed: target(read, fields, "closed"),
    };
    queue.resource(number?.as_str())
}

fn step(read: &mut Reader, fields: &Fields<'_>) -> MenuStep {
    let known = ["id", "calendar", "closed", "play", "say", "keys", "collect", "skill", "then"];
    read.only(fields, &known);
    let to = |read: &mut Reader, keys: &Fields<'_>, key: &str| target(read, keys, key);
    let keys = entries(read, (fields, "keys"), to).into_iter();
    MenuStep {
        id: target(read, fields, "id"),
        calendar: read.maybe_text(fields, "calendar"),
        closed: target(read, fields, "closed"),
        play: read.maybe_name(fields, "play"),
        say: read.maybe_text(fields, "say"),
        keys: keys.filter_map(|(key, to)| Some((key, to?))).collect(),
        collect: read.number_or(fields, "collect", 0),
        skill: target(read, fields, "skill"),
        then: target(read, fields, "then"),
    }
}

pub(super) fn menu(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["number", "site", "name", "step"]);
    let number = read.extension(fields, "number", stand_in);
    let steps = read.list(fields, "step");
    let steps = read.tables(fields, "step", steps);
    let menu = Menu {
        site: read.name(fields, "site", NOBODY),
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        steps: steps.iter().map(|fields| step(read, fields)).collect(),
    };
    menu.resource(number?.as_str())
}
