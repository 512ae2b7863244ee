//! How order policies and response levels are written in a directory file.

use super::fields::{Fields, Reader};
use super::water::{names, tables, words};
use crate::directory::resource_body::ResourceBody;
use crate::directory::{
    AlarmLevel, IncidentKind, IncidentMeasures, LevelMeasures, OrderPolicy, OrderSigner, Resource,
    ResponseLevel, ResponsePolicy, RoleKind,
};
use crate::id::SiteId;

fn role(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<RoleKind> {
    read.maybe(fields, key).map(|_| read.word(fields, key, RoleKind::Commander))
}

fn signer(read: &mut Reader, fields: &Fields<'_>) -> OrderSigner {
    read.only(fields, &["person", "role", "sites", "kinds", "outflow_max", "by_telephone"]);
    OrderSigner {
        person: read.maybe_name(fields, "person"),
        role: role(read, fields, "role"),
        sites: names(read, fields, "sites"),
        kinds: words(read, fields, "kinds"),
        outflow_max: read.maybe_amount(fields, "outflow_max"),
        by_telephone: read.flag(fields, "by_telephone"),
    }
}

pub(super) fn order_policy(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    let named = ["site", "authority", "prefix", "review", "signer", "warning_plan"];
    let limits = ["sign_for_within_s", "report_within_s", "written_within_s", "tolerance_percent"];
    read.only(fields, &[named.as_slice(), &limits].concat());
    let (site, usual) = (read.name::<SiteId>(fields, "site", stand_in), OrderPolicy::default());
    let policy = OrderPolicy {
        authority: read.maybe_text(fields, "authority"),
        prefix: read.maybe_text(fields, "prefix"),
        review: read.maybe(fields, "review").is_none() || read.flag(fields, "review"),
        signers: tables(read, (fields, "signer"), signer),
        sign_for_within_s: read.number_or(fields, "sign_for_within_s", usual.sign_for_within_s),
        report_within_s: read.number_or(fields, "report_within_s", usual.report_within_s),
        written_within_s: read.number_or(fields, "written_within_s", usual.written_within_s),
        tolerance_percent: read.number_or(fields, "tolerance_percent", usual.tolerance_percent),
        warning_plan: read.maybe_name(fields, "warning_plan"),
    };
    policy.resource(site?.as_str())
}

fn level(read: &mut Reader, fields: &Fields<'_>) -> LevelMeasures {
    let keys =
        ["level", "approver", "rosters", "strength", "report_every_min", "plans", "proposed_by"];
    read.only(fields, &keys);
    LevelMeasures {
        level: read.word(fields, "level", ResponseLevel::Four),
        approver: role(read, fields, "approver"),
        rosters: names(read, fields, "rosters"),
        strength: read.number_or(fields, "strength", 0),
        report_every_min: read.number_or(fields, "report_every_min", 0),
        plans: names(read, fields, "plans"),
        proposed_by: read.word_or(fields, "proposed_by", AlarmLevel::Off),
    }
}

fn incident(read: &mut Reader, fields: &Fields<'_>) -> IncidentMeasures {
    read.only(fields, &["kind", "plans"]);
    let kind = read.word(fields, "kind", IncidentKind::Other);
    IncidentMeasures { kind, plans: names(read, fields, "plans") }
}

pub(super) fn response(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    read.only(fields, &["site", "level", "incident"]);
    let site = read.name::<SiteId>(fields, "site", stand_in);
    let levels = tables(read, (fields, "level"), level);
    let incidents = tables(read, (fields, "incident"), incident);
    ResponsePolicy { levels, incidents }.resource(site?.as_str())
}
