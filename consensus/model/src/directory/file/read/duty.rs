//! How a duty schedule is written in a directory file.

use super::fields::{Fields, Reader};
use super::records::NOBODY;
use crate::directory::number::narrow;
use crate::directory::resource_body::ResourceBody;
use crate::directory::{DutySchedule, DutyTeam, Resource};
use crate::id::SiteId;

fn team(read: &mut Reader, fields: &Fields<'_>) -> DutyTeam {
    read.only(fields, &["leader", "officers", "substitutes"]);
    let officers = read.list(fields, "officers");
    let substitutes = read.list_or_none(fields, "substitutes");
    DutyTeam {
        leader: read.maybe_name(fields, "leader"),
        officers: read.names(officers, NOBODY),
        substitutes: read.names(substitutes, NOBODY),
    }
}

pub(super) fn schedule(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    let shifts = ["site", "first_day", "starts", "utc_offset", "teams", "alarm_after_s"];
    read.only(fields, &[shifts.as_slice(), &["roll_calls", "roll_call_sites"]].concat());
    let site: Option<SiteId> = read.name(fields, "site", stand_in);
    let usual = DutySchedule::default();
    let teams = read.list_or_none(fields, "teams");
    let teams = read.tables(fields, "teams", teams);
    let sites = read.list_or_none(fields, "roll_call_sites");
    let text = |text: String| narrow(&text).trim().to_owned();
    let schedule = DutySchedule {
        first_day: read.maybe_text(fields, "first_day").map_or(usual.first_day, text),
        starts: match read.maybe(fields, "starts") {
            Some(_) => read.texts(fields, "starts"),
            None => usual.starts,
        },
        utc_offset: read.maybe_text(fields, "utc_offset").map_or(usual.utc_offset, text),
        teams: teams.iter().map(|fields| team(read, fields)).collect(),
        alarm_after_s: read.number_or(fields, "alarm_after_s", usual.alarm_after_s),
        roll_calls: read.texts(fields, "roll_calls"),
        roll_call_sites: read.names(sites, NOBODY),
    };
    schedule.resource(site?.as_str())
}
