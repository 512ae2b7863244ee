//! Setting, listing and ending patrols. Who may page at a site may set and end its patrols.

use std::ops::RangeInclusive;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_core::records::RecordChange;
use weir_field::FieldUnit;
use weir_http::decision::{author, key};
use weir_http::input::{known_site, limited, parse};
use weir_http::problem::Problem;
use weir_http::rights::may_command;
use weir_http::signed_by::SignedBy;
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::record::RecordEntry;
use weir_model::text;

use super::ReadableSites;
use super::guest::NAME_CHARS_MAX;
use crate::leader::CALL_DURATION;
use crate::records::patrol::{LeaderCall, PatrolEvent, PatrolRecord, PatrolTerms};
use crate::rules::rounds::{PatrolRoundState, ReportTimes, Timetable};
use crate::state::{OPEN_PATROLS_MAX, Patrols, Shared, listed, of_team};

pub(crate) const PATH: &str = "/api/v1/patrols";
const INTERVALS_MIN: RangeInclusive<u32> = 10..=1_440;
const LINKS_MAX: usize = 8;
const SHOWN_ROUNDS_MAX: u64 = 48;
/// Beside the open ones, a list has so many of the patrols that were set in the last two weeks.
const PAST_PATROLS_MAX: usize = 200;
const PAST_AGE_MAX_MS: u64 = 14 * 86_400_000;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PatrolRequest {
    pub(crate) site: String,
    pub(crate) section: String,
    /// The team's field links. A report through any of them counts.
    pub(crate) links: Vec<String>,
    pub(crate) interval_min: u32,
    /// The person who is rung when a round is missed.
    pub(crate) leader: String,
    /// Now, if it is not given or has passed.
    pub(crate) from_ms: Option<u64>,
    /// When the last of its links runs out, unless an earlier time is given.
    pub(crate) until_ms: Option<u64>,
}

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PatrolState {
    Running,
    Planned,
    Over,
    Ended,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PatrolLink {
    id: String,
    name: String,
    /// If not, nobody can report through it.
    is_open: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PatrolRound {
    number: u64,
    from_ms: u64,
    until_ms: u64,
    pub(crate) state: PatrolRoundState,
    report: Option<String>,
    call: Option<LeaderCall>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Patrol {
    pub(crate) id: String,
    pub(crate) site: SiteId,
    pub(crate) section: String,
    links: Vec<PatrolLink>,
    pub(crate) interval_min: u32,
    leader: String,
    pub(crate) leader_name: String,
    from_ms: u64,
    pub(crate) until_ms: u64,
    pub(crate) state: PatrolState,
    set: SignedBy,
    ended: Option<SignedBy>,
    /// The last 48 that have begun, the oldest first.
    pub(crate) rounds: Vec<PatrolRound>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Patrols")]
pub(crate) struct PatrolList {
    now_ms: u64,
    /// Those that run come first.
    pub(crate) patrols: Vec<Patrol>,
}

/// A patrol that was ended owes no round from then on.
fn shown_rounds(record: &PatrolRecord, timetable: Timetable, now: WallMs) -> RangeInclusive<u64> {
    let until = record.ended.as_ref().map_or(timetable.until, |one| one.at.min(timetable.until));
    let last = Timetable { until, ..timetable }.begun(now);
    last.saturating_sub(SHOWN_ROUNDS_MAX) + 1..=last
}

fn first_shown(record: &PatrolRecord, now: WallMs) -> Option<WallMs> {
    let timetable = record.terms()?.timetable;
    Some(timetable.span(*shown_rounds(record, timetable, now).start()).start)
}

fn rounds(
    record: &PatrolRecord,
    timetable: Timetable,
    reports: &[ReportTimes],
    now: WallMs,
    is_cut: bool,
) -> Vec<PatrolRound> {
    let round = |number| {
        let (span, (state, report)) =
            (timetable.span(number), timetable.state(number, reports, now));
        // A node that died during the call has written no outcome.
        let is_over = now.since(timetable.judged_at(number)) > CALL_DURATION.as_secs() * 2_000;
        let call = record.missed.get(&number).map(|call| match call {
            LeaderCall::Ringing if is_over => LeaderCall::Unknown,
            _ => *call,
        });
        let state = state.shown(call.is_some(), is_cut);
        let report = report.map(|id| id.to_string());
        PatrolRound { number, from_ms: span.start.0, until_ms: span.end.0, state, report, call }
    };
    shown_rounds(record, timetable, now).map(round).collect()
}

impl Patrols {
    /// Whether a site that takes reports of these links is out of reach.
    pub(crate) async fn is_cut_from(&self, links: &[RecordId]) -> bool {
        for link in links {
            let Ok(Some(unit)) = self.unit(*link).await else { continue };
            if unit.served_by != self.sites.own && !self.sites.reaches(&unit.served_by) {
                return true;
            }
        }
        false
    }

    async fn shown(
        &self,
        id: RecordId,
        record: &PatrolRecord,
        reports: &[ReportTimes],
    ) -> Result<Patrol, Problem> {
        let (terms, set) =
            record.terms().zip(record.set.as_ref()).ok_or_else(Problem::nothing_here)?;
        let (directory, now, timetable) = (self.directory(), wall(), terms.timetable);
        let signed = |one: &RecordEntry<_>| SignedBy::new(&directory, one.at, one.who.as_ref());
        let mut links = Vec::new();
        for link in &terms.links {
            let name = self.unit(*link).await?.map(|unit| unit.name).unwrap_or_default();
            let is_open = self.open_unit(*link).await?.is_some();
            links.push(PatrolLink { id: link.to_string(), name, is_open });
        }
        let is_cut = self.is_cut_from(&terms.links).await;
        let state = match record.ended {
            Some(_) => PatrolState::Ended,
            None if now < timetable.from => PatrolState::Planned,
            None if now < timetable.until => PatrolState::Running,
            None => PatrolState::Over,
        };
        Ok(Patrol {
            id: id.to_string(),
            site: terms.site.clone(),
            section: record.section().to_owned(),
            links,
            interval_min: timetable.interval_min,
            leader: terms.leader.to_string(),
            leader_name: SignedBy::new(&directory, now, Some(&terms.leader)).by().to_owned(),
            from_ms: timetable.from.0,
            until_ms: timetable.until.0,
            state,
            set: signed(set),
            ended: record.ended.as_ref().map(signed),
            rounds: rounds(record, timetable, &of_team(reports, &terms.links), now, is_cut),
        })
    }

    async fn answer(&self, id: RecordId) -> Result<Json<Patrol>, Problem> {
        let (record, now) = (self.records.get(id).await?, wall());
        let reports = self.made_since(first_shown(&record, now).unwrap_or(now)).await?;
        self.shown(id, &record, &reports).await.map(Json)
    }

    /// Returns who asks.
    fn may_set(&self, headers: &HeaderMap, site: &SiteId) -> Result<Option<PersonId>, Problem> {
        let who = author(self, headers)?.person;
        who.iter().try_for_each(|who| may_command(&self.directory(), who, site))?;
        Ok(who)
    }

    async fn team(&self, site: &SiteId, links: &[String]) -> Result<Vec<FieldUnit>, Problem> {
        if !(1..=LINKS_MAX).contains(&links.len()) {
            return Err(Problem::bad_request(text!(
                "请选择 1 至 {LINKS_MAX} 个单兵链接",
                "choose 1 to {LINKS_MAX} field links"
            )));
        }
        let mut team = Vec::new();
        for link in links {
            let unit = self.open_unit(parse("link", link)?).await?.filter(|one| one.site == *site);
            team.push(unit.ok_or_else(|| {
                Problem::bad_request(text!(
                    "链接 {link} 已失效或不属于站点 {site}，请另选或重新签发",
                    "link {link} is not open or does not work for {site}; choose or issue another"
                ))
            })?);
        }
        team.sort_by_key(|one| one.id);
        team.dedup_by_key(|one| one.id);
        Ok(team)
    }

    async fn terms(&self, site: SiteId, request: &PatrolRequest) -> Result<PatrolTerms, Problem> {
        let (team, directory) = (self.team(&site, &request.links).await?, self.directory());
        let leader = directory.people.get(request.leader.as_str());
        let leader = leader.ok_or_else(|| Problem::person_unknown(&request.leader))?;
        if leader.callable().is_empty() {
            return Err(Problem::bad_request(text!(
                "{name} 没有分机或手机号，无法呼叫；请补充号码或另选负责人",
                "{name} has no extension or mobile to ring; add one, or choose another leader",
                name = leader.name
            )));
        }
        let runs_out = team.iter().map(|one| one.expires).max().unwrap_or_default();
        let mut told = directory.chain_of_command(&site);
        told.extend(team.iter().map(|one| one.served_by.clone()));
        Ok(PatrolTerms {
            site,
            links: team.iter().map(|one| one.id).collect(),
            leader: leader.id.clone(),
            timetable: request.timetable(runs_out, wall())?,
            told,
        })
    }
}

impl PatrolRequest {
    fn timetable(&self, runs_out: WallMs, now: WallMs) -> Result<Timetable, Problem> {
        let timetable = Timetable {
            from: self.from_ms.map_or(now, WallMs).max(now),
            until: self.until_ms.map_or(runs_out, WallMs),
            interval_min: self.interval_min,
        };
        let why = if !INTERVALS_MIN.contains(&self.interval_min) {
            text!("间隔须为 10 至 1440 分钟", "the interval takes 10 to 1440 minutes").to_string()
        } else if timetable.until > runs_out {
            text!(
                "链接在巡查结束前就会过期，请提前结束时间，或签发有效期更长的链接",
                "the links run out before the patrol ends; end it sooner, or issue a longer link"
            )
            .to_string()
        } else if timetable.count() == 0 {
            text!(
                "起止时间之间容不下一轮巡查，请缩短间隔或推迟结束时间",
                "not one round fits between start and end; shorten the interval, or end later"
            )
            .to_string()
        } else {
            return Ok(timetable);
        };
        Err(Problem::bad_request(why))
    }
}

pub(crate) async fn set(
    State(patrols): Shared,
    headers: HeaderMap,
    Json(request): Json<PatrolRequest>,
) -> Result<Json<Patrol>, Problem> {
    let site = known_site(&patrols.directory(), &request.site)?;
    let who = patrols.may_set(&headers, &site)?;
    // The id is the idempotency key, so a repeated request finds its own record.
    let id = RecordId(key(&headers)?.0);
    if let Some(known) = patrols.records.get::<PatrolRecord>(id).await?.terms() {
        patrols.may_set(&headers, &known.site)?;
        return patrols.answer(id).await;
    }
    let section = limited("section", &request.section, 1, NAME_CHARS_MAX)?;
    let terms = patrols.terms(site, &request).await?;
    if patrols.open_patrols().await?.len() >= OPEN_PATROLS_MAX {
        return Err(Problem::busy(text!(
            "进行中的巡查过多，请先结束一些",
            "too many patrols are open; end some first"
        )));
    }
    let told = terms.told.clone();
    let mut change = RecordChange::<PatrolRecord>::new(id, PatrolEvent::Set { terms });
    (change.header.listed, change.texts) = (Some(wall()), vec![section]);
    patrols.records.write(change.by(who).to(told)).await?;
    patrols.answer(id).await
}

pub(crate) async fn end(
    State(patrols): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<Patrol>, Problem> {
    let id = parse("id", &id)?;
    let record: PatrolRecord = patrols.records.get(id).await?;
    let terms = record.terms().ok_or_else(Problem::nothing_here)?;
    let who = patrols.may_set(&headers, &terms.site)?;
    if record.ended.is_none() {
        let mut change = RecordChange::<PatrolRecord>::new(id, PatrolEvent::Ended);
        change.texts = vec![record.section().to_owned()];
        patrols.records.write(change.by(who).to(terms.told.clone())).await?;
    }
    patrols.answer(id).await
}

pub(crate) async fn list(
    State(patrols): Shared,
    headers: HeaderMap,
) -> Result<Json<PatrolList>, Problem> {
    let (readable, now) = (ReadableSites::of(&patrols, &headers)?, wall());
    let mut all = patrols.open_patrols().await?;
    let span = (WallMs(now.0.saturating_sub(PAST_AGE_MAX_MS)), WallMs(u64::MAX));
    for (_, id) in listed::<PatrolRecord>(&patrols.records, span, PAST_PATROLS_MAX).await? {
        if all.iter().all(|(open, _)| *open != id) {
            all.push((id, patrols.records.get(id).await?));
        }
    }
    all.retain(|(_, one)| one.terms().is_some_and(|terms| readable.has(&terms.site)));
    let since = all.iter().filter_map(|(_, one)| first_shown(one, now)).min();
    let (reports, mut shown) = (patrols.made_since(since.unwrap_or(now)).await?, Vec::new());
    for (id, record) in &all {
        shown.push(patrols.shown(*id, record, &reports).await?);
    }
    shown.sort_by_key(|one| (one.state.min(PatrolState::Over), std::cmp::Reverse(one.from_ms)));
    Ok(Json(PatrolList { now_ms: now.0, patrols: shown }))
}
