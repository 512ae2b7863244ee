//! How each kind of record but the plan is written in a directory file.

use std::collections::BTreeSet;

use super::fields::{Fields, Reader, is_word};
use crate::directory::fault::fault;
use crate::directory::limits::SPEAKERS_PER_ZONE_MAX;
use crate::directory::number::{narrow, plain};
use crate::directory::person_details::{PersonDetails, office_number};
use crate::directory::resource_body::ResourceBody;
use crate::directory::{
    AudioFile, AutoAnswer, Calendar, Camera, Codec, Contacts, DirectNumbers, ExtensionKind,
    ExtensionRecord, Lang, LinkKind, Person, Recording, Resource, RingGroup, Role, RoleKind,
    Roster, RosterMember, Scope, Season, Site, SiteClass, SiteLink, SiteSettings, Speaker,
    SpeakerProfile, Trunk, Zone,
};
use crate::id::{AudioId, Extension, Hash, PersonId, SiteId, ZoneId};

/// Stands in for a name that is missing or wrong.
pub(super) const NOBODY: &str = "unknown";

pub(super) fn site(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Site> {
    let known = [
        "id",
        "name_zh",
        "name_en",
        "prefix",
        "class",
        "links",
        "nodes",
        "journal_to",
        "music",
        "reports_to",
        "copy_mb_per_day",
    ];
    read.only(fields, &known);
    let id = read.name(fields, "id", stand_in);
    let name_zh = read.text(fields, "name_zh");
    let name_en = read.maybe_text(fields, "name_en");
    let prefix = plain(&read.text(fields, "prefix"));
    let class = read.word(fields, "class", SiteClass::Reservoir);
    let links = read.list_or_none(fields, "links");
    let links = read.tables(fields, "links", links);
    let links = links.iter().filter_map(|link| site_link(read, link)).collect();
    let nodes = read.list(fields, "nodes");
    let nodes = read.names(nodes, NOBODY);
    Some(Site { id: id?, name_zh, name_en, prefix, class, links, nodes })
}

/// What a site says that its record has no room for.
pub(super) fn site_settings(
    read: &mut Reader,
    fields: &Fields<'_>,
    site: &SiteId,
) -> Option<Resource> {
    let journal_to = read.list_or_none(fields, "journal_to");
    let journal_to: Vec<SiteId> = read.names(journal_to, NOBODY);
    let music = read.maybe_name(fields, "music");
    let reports_to = read.maybe_name(fields, "reports_to");
    let allowance = read.maybe(fields, "copy_mb_per_day");
    let copy_mb_per_day = allowance.map(|_| read.number(fields, "copy_mb_per_day", 1));
    let settings = SiteSettings { journal_to, music, reports_to, copy_mb_per_day };
    (settings != SiteSettings::default()).then(|| settings.resource(site))?
}

/// A record of a function that this program may not know.
pub(super) fn resource(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["name", "version", "body"]);
    let name = read.name(fields, "name", &format!("unknown/{stand_in}"));
    let version = u16::try_from(read.number(fields, "version", 1)).unwrap_or(u16::MAX);
    Some(Resource { name: name?, version, body: read.text(fields, "body") })
}

fn site_link(read: &mut Reader, fields: &Fields<'_>) -> Option<SiteLink> {
    let known = ["to", "kind", "rtt_ms", "up_kbps", "down_kbps", "loss_ppm", "metered"];
    read.only(fields, &known);
    let to = read.name(fields, "to", NOBODY);
    let kind = read.word(fields, "kind", LinkKind::Fibre);
    let rtt_ms = read.number(fields, "rtt_ms", 0);
    let up_kbps = read.number(fields, "up_kbps", 1);
    let down_kbps = read.number(fields, "down_kbps", 1);
    let loss_ppm = read.number_or(fields, "loss_ppm", 0);
    let metered = read.flag(fields, "metered");
    Some(SiteLink { to: to?, kind, rtt_ms, up_kbps, down_kbps, loss_ppm, metered })
}

pub(super) fn person(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Person> {
    read.only(
        fields,
        &["id", "name", "roles", "rank", "contacts", "unit", "duties", "note", "room"],
    );
    let id = read.name(fields, "id", stand_in);
    let name = read.text(fields, "name");
    let roles = read.list_or_none(fields, "roles");
    let roles = read.tables(fields, "roles", roles);
    let roles: Vec<Role> = roles.iter().map(|held| role(read, held)).collect();
    let best = Person::best_rank(&roles);
    let rank = read.number_or(fields, "rank", best.into());
    // Beyond a byte is beyond every rank; the check says so.
    let rank = u8::try_from(rank).unwrap_or(u8::MAX);
    let contacts = read.maybe_table(fields, "contacts");
    let contacts = contacts.map(|fields| {
        read.only(&fields, &["extension", "mobile", "sms", "other_mobiles", "offices"]);
        let extension = read.maybe_extension(&fields, "extension");
        let mut number = |key| read.maybe_text(&fields, key).map(|text| plain(&text));
        Contacts { extension, mobile: number("mobile"), sms: number("sms") }
    });
    Some(Person { id: id?, name, roles, rank, contacts: contacts.unwrap_or_default() })
}

/// What is said of a person that the record has no room for.
pub(super) fn person_details(
    read: &mut Reader,
    fields: &Fields<'_>,
    person: &PersonId,
) -> Option<Resource> {
    let contacts = read.maybe_table(fields, "contacts");
    let mut numbers = |key, written: fn(&str) -> String| {
        let texts = contacts.as_ref().map(|contacts| read.texts(contacts, key));
        texts.unwrap_or_default().iter().map(|text| written(text)).collect()
    };
    let details = PersonDetails {
        other_mobiles: numbers("other_mobiles", plain),
        offices: numbers("offices", office_number),
        unit: read.maybe_text(fields, "unit").unwrap_or_default(),
        duties: read.labels(fields, "duties"),
        note: read.maybe_text(fields, "note").unwrap_or_default(),
        room: read.flag(fields, "room"),
    };
    (details != PersonDetails::default()).then(|| details.resource(person.as_str()))?
}

/// `{ role = "site_duty", sites = ["R3"] }`, or `sites = "all"`.
fn role(read: &mut Reader, fields: &Fields<'_>) -> Role {
    read.only(fields, &["role", "sites"]);
    let role = read.word(fields, "role", RoleKind::SiteDuty);
    let all = read.maybe(fields, "sites").and_then(|sites| sites.get_ref().as_str());
    let sites = match all {
        Some(word) if is_word(word, "all") => Scope::All,
        Some(_) | None => {
            let sites = read.list(fields, "sites");
            Scope::Sites(read.names::<SiteId, BTreeSet<_>>(sites, NOBODY))
        }
    };
    Role { role, sites }
}

pub(super) fn extension(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<ExtensionRecord> {
    read.only(fields, &["number", "site", "kind", "owner"]);
    let number = read.extension(fields, "number", stand_in);
    let site = read.name(fields, "site", NOBODY);
    let kind = read.word(fields, "kind", ExtensionKind::DeskPhone);
    let owner = read.maybe_name(fields, "owner");
    Some(ExtensionRecord { number: number?, site: site?, kind, owner })
}

/// A line outside: its number in the site's plan, and how it is reached.
/// As a printed number is copied, or a name with its domain.
fn account(text: &str) -> String {
    let text = narrow(text);
    let is_number = |c: char| c.is_ascii_digit() || matches!(c, '+' | '-' | '(' | ')' | ' ');
    if text.chars().all(is_number) { plain(&text) } else { text.trim().to_owned() }
}

const TRUNK_KEYS: &[&str] = &[
    "number",
    "site",
    "name",
    "servers",
    "transport",
    "account",
    "auth_user",
    "dns",
    "domain",
    "peers",
    "shown",
    "hidden",
    "own_number_only",
    "identity",
    "format",
    "prefix",
    "numbers",
    "other_numbers",
    "calls_max",
    "reserved",
    "cost",
    "blocked",
    "shared",
    "extensions",
    "back",
];

pub(super) fn trunk(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<(ExtensionRecord, Resource)> {
    read.only(fields, TRUNK_KEYS);
    let number = read.extension(fields, "number", stand_in);
    let site = read.name(fields, "site", NOBODY);
    let usual = Trunk::default();
    let numbers = read.list_or_none(fields, "numbers");
    let numbers = read.tables(fields, "numbers", numbers);
    let numbers = numbers.iter().map(|entry| {
        read.only(entry, &["outside", "inside", "count"]);
        let [outside, inside] = ["outside", "inside"].map(|key| plain(&read.text(entry, key)));
        DirectNumbers { outside, inside, count: read.number_or(entry, "count", 1) }
    });
    let numbers = numbers.collect();
    let settings = Trunk {
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        servers: read.texts(fields, "servers"),
        transport: read.word_or(fields, "transport", usual.transport),
        account: read.maybe_text(fields, "account").map(|text| account(&text)),
        auth_user: read.maybe_text(fields, "auth_user").map(|text| account(&text)),
        dns: read.maybe_text(fields, "dns").map(|text| narrow(&text).trim().to_owned()),
        domain: read.maybe_text(fields, "domain").map(|text| narrow(&text).trim().to_owned()),
        peers: read.texts(fields, "peers"),
        shown: read.maybe_text(fields, "shown").map(|text| plain(&text)),
        hidden: read.flag(fields, "hidden"),
        own_number_only: read.flag(fields, "own_number_only"),
        identity: read.word_or(fields, "identity", usual.identity),
        format: read.word_or(fields, "format", usual.format),
        prefix: read.maybe_text(fields, "prefix").map(|text| narrow(&text)).unwrap_or_default(),
        numbers,
        other_numbers: read.maybe_text(fields, "other_numbers").map(|text| plain(&text)),
        calls_max: read.number_or(fields, "calls_max", usual.calls_max),
        reserved: read.maybe(fields, "reserved").map(|_| read.number(fields, "reserved", 0)),
        cost: read.number_or(fields, "cost", usual.cost),
        blocked: read.texts(fields, "blocked"),
        shared: read.flag(fields, "shared"),
        extensions: read.texts(fields, "extensions"),
        back: read.flag(fields, "back"),
    };
    let number = number?;
    let resource = settings.resource(&number)?;
    Some((
        ExtensionRecord { number, site: site?, kind: ExtensionKind::Trunk, owner: None },
        resource,
    ))
}

pub(super) fn calendar(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["id", "hours", "holidays", "workdays", "season", "utc_offset"]);
    let id: Option<AudioId> = read.name(fields, "id", stand_in);
    let seasons = read.list_or_none(fields, "season");
    let seasons = read.tables(fields, "season", seasons);
    let season = |fields: &Fields<'_>| {
        read.only(fields, &["from", "to", "hours"]);
        let (from, to) = (read.text(fields, "from"), read.text(fields, "to"));
        Season { from, to, hours: read.texts(fields, "hours") }
    };
    let seasons = seasons.iter().map(season).collect();
    let usual = Calendar::default();
    let calendar = Calendar {
        hours: read.texts(fields, "hours"),
        holidays: read.texts(fields, "holidays"),
        workdays: read.texts(fields, "workdays"),
        seasons,
        utc_offset: read.maybe_text(fields, "utc_offset").unwrap_or(usual.utc_offset),
    };
    calendar.resource(id?.as_str())
}

pub(super) fn ring_group(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    let known = ["number", "site", "name", "members", "order", "ring_s", "then"];
    read.only(fields, &[known.as_slice(), &["calendar", "closed"]].concat());
    let number = read.extension(fields, "number", stand_in);
    let site = read.name(fields, "site", NOBODY);
    let usual = RingGroup::default();
    let members = read.texts(fields, "members");
    let members = members.iter().map(|text| Extension::new(plain(text)));
    let group = RingGroup {
        site,
        name: read.maybe_text(fields, "name").unwrap_or_default(),
        members: members.filter_map(Result::ok).collect(),
        order: read.word_or(fields, "order", usual.order),
        ring_s: read.number_or(fields, "ring_s", usual.ring_s),
        then: read.maybe_text(fields, "then").map(|text| plain(&text)),
        calendar: read.maybe_text(fields, "calendar"),
        closed: read.maybe_text(fields, "closed").map(|text| plain(&text)),
    };
    group.resource(number?.as_str())
}

pub(super) fn zone(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Zone> {
    read.only(fields, &["id", "site", "name_zh", "name_en", "speakers"]);
    let id: ZoneId = read.name(fields, "id", stand_in)?;
    let site = read.name(fields, "site", NOBODY);
    let name_zh = read.text(fields, "name_zh");
    let name_en = read.text(fields, "name_en");
    let many = read.maybe(fields, "speakers").is_some_and(|value| value.get_ref().is_table());
    let speakers = if many {
        let row = read.maybe_table(fields, "speakers");
        row.map_or_else(Vec::new, |row| row_of_speakers(read, &row, &id))
    } else {
        let list = read.list(fields, "speakers");
        let tables = read.tables(fields, "speakers", list);
        tables.iter().filter_map(|fields| speaker(read, fields)).collect()
    };
    Some(Zone { id, site: site?, name_zh, name_en, speakers })
}

fn speaker(read: &mut Reader, fields: &Fields<'_>) -> Option<Speaker> {
    read.only(fields, &["id", "extension", "codecs", "auto_answer"]);
    let id = read.name(fields, "id", NOBODY);
    let extension = read.extension(fields, "extension", NOBODY);
    let profile = profile(read, fields);
    Some(Speaker { id: id?, extension: extension?, profile })
}

fn profile(read: &mut Reader, fields: &Fields<'_>) -> SpeakerProfile {
    let codecs = match read.maybe(fields, "codecs") {
        None => vec![Codec::Pcma, Codec::Pcmu],
        Some(_) => {
            let words = read.list(fields, "codecs");
            words.into_iter().filter_map(|(path, value)| read.as_word(value, path)).collect()
        }
    };
    SpeakerProfile {
        codecs,
        auto_answer: read.word_or(fields, "auto_answer", AutoAnswer::CallInfo),
    }
}

/// `{ count = 9, first = "5451" }`: speakers `5403-01` to `5403-09` of zone
/// 5403, at 5451 to 5459.
fn row_of_speakers(read: &mut Reader, fields: &Fields<'_>, zone: &ZoneId) -> Vec<Speaker> {
    read.only(fields, &["count", "first", "codecs", "auto_answer"]);
    let count = read.number(fields, "count", 0);
    let first = plain(&read.text(fields, "first"));
    let profile = profile(read, fields);
    let most = u32::try_from(SPEAKERS_PER_ZONE_MAX).unwrap_or(u32::MAX);
    if !(1..=most).contains(&count) {
        let fault = fault!(
            OutOfRange,
            "扬声器数 {count} 超出范围",
            "{count} speakers are out of range",
            "写 1 到 {most} 之间的数",
            "write a number from 1 to {most}",
        );
        settle(read, fields, "count", fault);
        return Vec::new();
    }
    let width = first.len();
    let start = first.parse::<u64>().ok().filter(|_| first.bytes().all(|b| b.is_ascii_digit()));
    let numbers = start.filter(|_| width <= 16).map(|start| start..start + u64::from(count));
    let row: Option<Vec<_>> = numbers.and_then(|numbers| {
        let one = |(nth, number): (usize, u64)| {
            let extension = format!("{number:0width$}");
            let id = format!("{zone}-{:02}", nth + 1).parse().ok()?;
            let extension = Some(extension).filter(|digits| digits.len() == width)?;
            Some(Speaker { id, extension: extension.parse().ok()?, profile: profile.clone() })
        };
        numbers.enumerate().map(one).collect()
    });
    if row.is_none() {
        let fault = fault!(
            BadValue,
            "从 {first:?} 起数不出 {count} 个号码",
            "{count} numbers cannot be counted from {first:?}",
            "写第一个号码，例如 \"5451\"，后面留够位数",
            "write the first number, such as \"5451\", with room to count up",
        );
        settle(read, fields, "first", fault);
    }
    row.unwrap_or_default()
}

/// Notes a fault of a row of speakers, unless its key was noted as missing or
/// wrong; nothing more is said about the row.
fn settle(
    read: &mut Reader,
    fields: &Fields<'_>,
    key: &str,
    fault: crate::directory::fault::Fault,
) {
    let path = fields.path_to(key);
    if let Some((name, _)) = fields.table.get_key_value(key)
        && !read.is_settled(&path)
    {
        read.fault(name.span().start, path, fault);
    }
    read.settle(fields.path.clone());
}

pub(super) fn roster(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Roster> {
    read.only(fields, &["id", "site", "members"]);
    let id = read.name(fields, "id", stand_in);
    let site = read.maybe_name(fields, "site");
    let members = read.list(fields, "members");
    let members = read.tables(fields, "members", members);
    let members = members.iter().filter_map(|fields| {
        read.only(fields, &["person", "substitutes"]);
        let person = read.name(fields, "person", NOBODY);
        let substitutes = read.list_or_none(fields, "substitutes");
        Some(RosterMember { person: person?, substitutes: read.names(substitutes, NOBODY) })
    });
    let members = members.collect();
    Some(Roster { id: id?, site, members })
}

pub(super) fn camera(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Camera> {
    read.only(fields, &["id", "site", "name", "url"]);
    let id = read.name(fields, "id", stand_in);
    let site = read.name(fields, "site", NOBODY);
    let name = read.text(fields, "name");
    let url = read.text(fields, "url");
    Some(Camera { id: id?, site: site?, name, url })
}

pub(super) fn audio(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<AudioFile> {
    read.only(fields, &["id", "lang", "text", "recording"]);
    let id = read.name(fields, "id", stand_in);
    let lang = read.word(fields, "lang", Lang::ZhCn);
    let text = read.announced(fields, "text");
    let recording = read.maybe_table(fields, "recording").map(|fields| {
        read.only(&fields, &["path", "sha256"]);
        let path = read.text(&fields, "path");
        Recording { path, sha256: sha256(read, &fields) }
    });
    Some(AudioFile { id: id?, lang, text, recording })
}

/// Whoever applies the file hashes what has none.
fn sha256(read: &mut Reader, fields: &Fields<'_>) -> Hash {
    if read.maybe(fields, "sha256").is_none() {
        return Recording::UNHASHED;
    }
    let text = read.text(fields, "sha256");
    let path = fields.path_to("sha256");
    let hash = text.parse();
    if let (Err(_), Some((key, _))) = (&hash, fields.table.get_key_value("sha256"))
        && !read.is_settled(&path)
    {
        let fault = fault!(
            BadValue,
            "SHA-256 不是 64 位十六进制数",
            "the SHA-256 is not 64 hexadecimal digits",
            "删去这一行，由 weir 计算",
            "remove it, weir finds it out",
        );
        read.fault(key.span().start, path, fault);
    }
    hash.unwrap_or_default()
}
