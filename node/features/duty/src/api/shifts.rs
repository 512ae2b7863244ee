//! Who is on duty when, and standing in for each other. It works at every site by itself.

use std::collections::BTreeSet;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::problem::Problem;
use weir_http::site_asker::SiteAsker;
use weir_messages::api::faxes::FaxAsker;
use weir_model::id::{PersonId, SiteId, WallMs};
use weir_model::text;
use weir_rules::shift::{ShiftChange, SiteShift};

use super::duty_log::ShiftDetail;
use crate::api::duty_log::NOTE_PREFIX;
use crate::state::{DutyApi, Shared};
use crate::store::{change_shift, written_shifts};

const DAY_MS: u64 = 86_400_000;
const DAYS_MAX: u64 = 62;
/// How far ahead a shift can be named.
const AHEAD_MAX_MS: u64 = 800 * DAY_MS;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ShiftMember")]
pub(crate) struct ShiftMemberAnswer {
    pub(crate) person: PersonId,
    pub(crate) name: String,
    /// Whom the schedule names.
    pub(crate) planned: PersonId,
    pub(crate) planned_name: String,
    pub(crate) extension: Option<String>,
    pub(crate) mobile: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Shift")]
pub(crate) struct ShiftAnswer {
    pub(crate) starts_ms: u64,
    pub(crate) ends_ms: u64,
    pub(crate) leader: Option<ShiftMemberAnswer>,
    pub(crate) officers: Vec<ShiftMemberAnswer>,
    pub(crate) substitutes: Vec<ShiftMemberAnswer>,
    pub(crate) entry_count: usize,
    /// Notes of the journal, which the log shows too and `entry_count` leaves out.
    #[serde(default)]
    pub(crate) note_count: usize,
    pub(crate) handed_over: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct DutySiteAnswer {
    pub(crate) site: SiteId,
    pub(crate) now_ms: u64,
    pub(crate) utc_offset_minutes: i16,
    pub(crate) scheduled: bool,
    pub(crate) may_write: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ShiftsAnswer {
    #[serde(flatten)]
    pub(crate) of: DutySiteAnswer,
    pub(crate) shifts: Vec<ShiftAnswer>,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct ShiftRange {
    from_ms: Option<u64>,
    days: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReplacementRequest {
    pub(crate) planned: PersonId,
    pub(crate) by: PersonId,
    /// A shift in which the two change places the other way round.
    pub(crate) swap_with_ms: Option<u64>,
}

/// A request about the duty of one site.
pub(crate) struct DutyRequest<'a> {
    pub(crate) api: &'a DutyApi,
    pub(crate) asker: SiteAsker,
}

weir_core::extends!(DutyRequest<'_>, asker: SiteAsker);

impl<'a> DutyRequest<'a> {
    pub(crate) fn new(api: &'a DutyApi, site: &str, headers: &HeaderMap) -> Result<Self, Problem> {
        Ok(Self { api, asker: SiteAsker::new(api, site, headers)? })
    }

    pub(crate) fn faxes(&self) -> FaxAsker<'_> {
        FaxAsker { api: &self.api.messages, asker: self.asker.clone() }
    }

    pub(crate) fn answer(&self) -> DutySiteAnswer {
        let schedule = self.directory.duty_schedule(&self.site);
        DutySiteAnswer {
            site: self.site.clone(),
            now_ms: self.now.0,
            scheduled: schedule
                .as_ref()
                .is_some_and(|one| !one.teams.is_empty() || !one.shifts.is_empty()),
            utc_offset_minutes: schedule.unwrap_or_default().utc_offset_minutes(),
            may_write: self.writer().is_ok(),
        }
    }

    pub(crate) async fn shift_at(&self, at: WallMs) -> Result<SiteShift, Problem> {
        if at.since(self.now) > AHEAD_MAX_MS {
            return Err(Problem::bad_request(text!(
                "时间太远，请核对",
                "that is too far ahead; check the time"
            )));
        }
        Ok(self.api.records.shift(&self.directory, &self.site, at).await?)
    }

    /// As a path names it.
    pub(crate) async fn shift(&self, named: &str) -> Result<SiteShift, Problem> {
        let at = if named == "now" { Ok(self.now) } else { named.parse().map(WallMs) };
        let unread = text!(
            "班次应为 now 或毫秒时间",
            "give the shift as `now` or as a time in milliseconds"
        );
        self.shift_at(at.map_err(|_| Problem::bad_request(unread))?).await
    }

    pub(crate) async fn write(
        &self,
        shift: &SiteShift,
        change: ShiftChange,
        texts: Vec<String>,
    ) -> Result<(), Problem> {
        let who = Some(self.writer()?);
        Ok(change_shift(&self.api.records, &self.directory, shift, who, change, texts).await?)
    }

    pub(crate) fn line(&self, shift: &SiteShift) -> ShiftAnswer {
        let (planned, team) = (&shift.planned.team, shift.team());
        let seat = |planned: &PersonId| {
            let person = shift.record.seated(planned);
            let contacts = self.directory.people.get(person).map(|one| &one.contacts);
            ShiftMemberAnswer {
                person: person.clone(),
                name: self.name(person),
                planned: planned.clone(),
                planned_name: self.name(planned),
                extension: contacts.and_then(|one| one.extension.as_ref()).map(ToString::to_string),
                mobile: contacts.and_then(|one| one.mobile.clone()),
            }
        };
        let substitutes = planned.substitutes.iter().map(seat);
        let note_count =
            shift.record.entries.keys().filter(|id| id.starts_with(NOTE_PREFIX)).count();
        ShiftAnswer {
            starts_ms: shift.planned.starts.0,
            ends_ms: shift.planned.ends.0,
            leader: planned.leader.as_ref().map(seat),
            officers: planned.officers.iter().map(seat).collect(),
            substitutes: substitutes.filter(|one| team.substitutes.contains(&one.person)).collect(),
            entry_count: shift.record.entries.len() - note_count,
            note_count,
            handed_over: shift.record.is_handed_over(),
        }
    }
}

pub(crate) async fn list(
    State(api): Shared,
    Path(site): Path<String>,
    Query(range): Query<ShiftRange>,
    headers: HeaderMap,
) -> Result<Json<ShiftsAnswer>, Problem> {
    let asked = DutyRequest::new(&api, &site, &headers)?;
    let days = range.days.unwrap_or(7);
    if !(1..=DAYS_MAX).contains(&days) {
        return Err(Problem::bad_request(text!(
            "days 须为 1 至 {DAYS_MAX}",
            "days must be 1 to {DAYS_MAX}"
        )));
    }
    let schedule = asked.directory.duty_schedule(&asked.site).unwrap_or_default();
    let previous = schedule.shift_at(asked.now).starts.0.saturating_sub(1);
    let from = asked.shift_at(WallMs(range.from_ms.unwrap_or(previous))).await?.planned.starts;
    let until = from.plus_ms(days * DAY_MS);
    let planned = std::iter::successors(Some(from), |starts| Some(schedule.shift_at(*starts).ends));
    let mut starts: BTreeSet<WallMs> = planned.take_while(|starts| *starts < until).collect();
    // Those of earlier schedules keep their logs.
    let written = written_shifts(&api.records, &asked.site, until.min(asked.now)).await?;
    starts.extend(written.into_iter().filter(|starts| (from..until).contains(starts)));
    let mut shifts = Vec::new();
    for starts in starts {
        let shift = api.records.shift(&asked.directory, &asked.site, starts).await?;
        if schedule.shift_at(starts).starts == starts || !shift.record.entries.is_empty() {
            let shift = if starts <= asked.now { asked.with_notes(shift).await? } else { shift };
            shifts.push(asked.line(&shift));
        }
    }
    Ok(Json(ShiftsAnswer { of: asked.answer(), shifts }))
}

pub(crate) async fn replace(
    State(api): Shared,
    Path((site, shift)): Path<(String, String)>,
    headers: HeaderMap,
    Json(request): Json<ReplacementRequest>,
) -> Result<Json<ShiftDetail>, Problem> {
    let asked = DutyRequest::new(&api, &site, &headers)?;
    asked.writer()?;
    let (shift, ReplacementRequest { planned, by, swap_with_ms }) =
        (asked.shift(&shift).await?, request);
    let (directory, now) = (&*asked.directory, asked.now);
    let change = shift.stand_in(&planned, &by, directory, now).map_err(Problem::against_rule)?;
    if let Some((at, leaving)) = swap_with_ms.zip(shift.swapped_out(&planned, &by)) {
        let other = asked.shift_at(WallMs(at)).await?;
        let back = other.return_of_swap(leaving, &by, directory, now);
        if let Some(back) = back.map_err(Problem::against_rule)? {
            asked.write(&other, back, Vec::new()).await?;
        }
    }
    if let Some(change) = change {
        asked.write(&shift, change, Vec::new()).await?;
    }
    asked.detail(&shift).await
}
