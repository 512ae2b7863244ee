//! How radios, talk groups and emergency kits are written in a directory file.

use super::fields::{Fields, Reader};
use super::telephony::{entries, numbers};
use super::water::names;
use crate::directory::number::{narrow, plain};
use crate::directory::resource_body::ResourceBody;
use crate::directory::{Kit, Radio, Reception, Resource, TalkGroup};
use crate::id::SiteId;

fn maybe_number(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<u32> {
    read.maybe(fields, key).map(|_| read.number_or(fields, key, 0))
}

/// Keys of a telephone, however they are typed.
fn keys(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<String> {
    Some(narrow(&read.maybe_text(fields, key)?).replace([' ', '-'], "").to_ascii_uppercase())
}

pub(super) fn radio(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    let what = ["number", "name", "kind", "through", "dial", "channel", "priority"];
    let sending = ["keying", "key_on", "key_off", "lead_in_ms", "selcall", "selcall_tones"];
    let receiving =
        ["receive_detection", "squelch_on", "squelch_off", "silence_below_db", "emergency_dtmf"];
    let more = ["attack_ms", "hang_ms", "guard_ms", "fen_per_minute"];
    read.only(fields, &[what.as_slice(), &sending, &receiving, &more].concat());
    let (number, usual) = (read.extension(fields, "number", stand_in), Radio::default());
    let receive = read.maybe(fields, "receive_detection");
    let radio = Radio {
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        kind: read.word_or(fields, "kind", usual.kind),
        through: read.maybe_extension(fields, "through"),
        dial: read.maybe_text(fields, "dial").map(|dial| plain(&dial)),
        channel: read.maybe_text(fields, "channel").map(|name| narrow(&name).trim().to_owned()),
        keying: read.word_or(fields, "keying", usual.keying),
        key_on: keys(read, fields, "key_on").unwrap_or(usual.key_on),
        key_off: keys(read, fields, "key_off").unwrap_or(usual.key_off),
        receive_detection: receive
            .map(|_| read.word(fields, "receive_detection", Reception::Level)),
        squelch_on: keys(read, fields, "squelch_on").unwrap_or(usual.squelch_on),
        squelch_off: keys(read, fields, "squelch_off").unwrap_or(usual.squelch_off),
        silence_below_db: read.number_or(fields, "silence_below_db", usual.silence_below_db),
        lead_in_ms: read.number_or(fields, "lead_in_ms", usual.lead_in_ms),
        attack_ms: maybe_number(read, fields, "attack_ms"),
        hang_ms: maybe_number(read, fields, "hang_ms"),
        guard_ms: maybe_number(read, fields, "guard_ms"),
        selcall: keys(read, fields, "selcall"),
        selcall_tones: read.word_or(fields, "selcall_tones", usual.selcall_tones),
        emergency_dtmf: keys(read, fields, "emergency_dtmf"),
        priority: read.number_or(fields, "priority", usual.priority),
        fen_per_minute: read.number_or(fields, "fen_per_minute", usual.fen_per_minute),
    };
    radio.resource(number?.as_str())
}

pub(super) fn group(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    let known = [
        "number",
        "name",
        "sites",
        "members",
        "priorities",
        "floor_request",
        "talk_time_max_s",
        "open",
    ];
    read.only(fields, &known);
    let (number, usual) = (read.extension(fields, "number", stand_in), TalkGroup::default());
    let priorities = entries(read, (fields, "priorities"), |read, table, member| {
        read.number_or(table, member, 1)
    });
    let group = TalkGroup {
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        sites: names(read, fields, "sites"),
        members: numbers(read, fields, "members"),
        priorities: priorities.into_iter().map(|(member, one)| (plain(&member), one)).collect(),
        floor_request: read.word_or(fields, "floor_request", usual.floor_request),
        talk_time_max_s: read.number_or(fields, "talk_time_max_s", usual.talk_time_max_s),
        open: read.flag(fields, "open"),
    };
    group.resource(number?.as_str())
}

pub(super) fn kit(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["site", "address", "satellite_up_kbps"]);
    let site: Option<SiteId> = read.name(fields, "site", stand_in);
    let address = read.maybe_text(fields, "address");
    let kit = Kit {
        address: address.map(|typed| narrow(&typed).trim().replace('。', ".")),
        satellite_up_kbps: maybe_number(read, fields, "satellite_up_kbps"),
    };
    kit.resource(site?.as_str())
}
