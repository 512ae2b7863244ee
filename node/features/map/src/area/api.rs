//! Previewing, giving, reading and stopping area warnings, and who may do so.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use weir_core::clock_and_random::wall;
use weir_core::state::Core;
use weir_dispatch::plan::may_take_back;
use weir_http::decision::{author, key};
use weir_http::input::parse;
use weir_http::intents::{person, window};
use weir_http::problem::Problem;
use weir_http::rights::{Asker, RightResult, denied, may_command, may_read_site};
use weir_model::directory::{Action, Directory};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{Hash, PersonId, RecordId, SiteId, WallMs};
use weir_model::intent::IntentRefusal;
use weir_model::text;

use super::answer::{AreaEvidence, AreaWarning, AreaWarnings, unknown};
use super::delivery::Warning;
use super::order::{AreaOrder, PlannedPart, drawn_area};
use super::preview::{AreaPreview, Previewer};
use super::record::{AreaEvent, AreaRecord};
use super::selection::{AreaQuery, select};
use super::state::Areas;

const LISTED_MAX: usize = 50;
const PREVIEW_TURN_TIMEOUT: Duration = Duration::from_secs(5);

type Shared = State<Arc<Areas>>;

/// It takes the right to page at some site. The handlers judge each site of a list.
pub(super) fn commands(asker: &Asker<'_, Areas>, _: HeaderMap) -> RightResult {
    let mut roles =
        asker.directory.people.get(&asker.person).into_iter().flat_map(|one| &one.roles);
    match roles.any(|held| Action::Page.allowed_to(held.role)) {
        true => Ok(()),
        false => asker.may(Action::Page, &asker.core.config.site),
    }
}

pub(super) async fn preview(
    State(areas): Shared,
    headers: HeaderMap,
    Json(query): Json<AreaQuery>,
) -> Result<Json<AreaPreview>, Problem> {
    let who = person(&areas.core, &headers)?;
    let places = areas.places.gazetteer().await;
    let positions = areas.tracks.people().await;
    let turn = timeout(PREVIEW_TURN_TIMEOUT, areas.previews.clone().acquire_owned()).await;
    let turn = turn.map_err(|_| {
        Problem::busy(text!("同时预览的人太多，请重试", "too many previews at once; try again"))
    })?;
    let previewed = spawn_blocking(move || {
        let (_turn, began) = (turn, Instant::now());
        let area = drawn_area(&query.outline)?;
        let selected = select(&query, area.as_ref(), &places, &positions);
        let took_us = began.elapsed().as_micros().try_into().unwrap_or(u64::MAX);
        let previewer = Previewer {
            places: &places,
            positions: &positions,
            who: &who,
            here: &areas.core.config.site,
            reaches: &|site| areas.core.sites.reaches(site),
            known: BTreeMap::new(),
        };
        Ok::<_, weir_model::Text>(previewer.preview(query, selected, took_us))
    });
    previewed.await.map_err(Problem::internal)?.map(Json).map_err(Problem::bad_request)
}

pub(super) async fn send(
    State(areas): Shared,
    headers: HeaderMap,
    Json(mut order): Json<AreaOrder>,
) -> Result<Json<AreaWarning>, Problem> {
    let (core, who) = (&*areas.core, person(&areas.core, &headers)?);
    core.records.table()?.require_level(THIRD_LEVEL)?;
    // Line breaks and tabs come with a text that was pasted.
    order.text = order.text.split_whitespace().collect::<Vec<_>>().join(" ");
    // The key counts together with what is asked, as it does for an intent.
    let asked = (&who, &order.selection, &order.text, order.terms);
    let asked = serde_json::to_vec(&asked).map_err(Problem::internal)?;
    let hash = Hash::of(&[b"area warning", &key(&headers)?.0, &asked]);
    let id = RecordId(hash.0.first_chunk().copied().unwrap_or_default());

    let alone = areas.ordering.lock().await;
    // If the disk cannot say whether it was sent before, the sites can.
    let mut warning = Warning::new(&areas, id, core.records.get(id).await.unwrap_or_default());
    if warning.record.ordered.is_some() {
        warning.resume()?;
    } else {
        let parts = checked_parts(&order, &core.directory(), &who)?;
        for event in AreaEvent::of(&order, parts, wall().plus_ms(window(order.not_after_s)?)) {
            let text = matches!(event, AreaEvent::Ordered { .. }).then(|| order.text.clone());
            warning.write(event, Some(&who), Vec::from_iter(text)).await;
        }
        warning.send()?;
        areas.ordered.fetch_add(1, Ordering::Relaxed);
    }
    drop(alone);
    warning.await_answers().await;
    warning.shown().map(Json)
}

/// Judges each part as its site will, so that nothing is sent unless all of it may be.
fn checked_parts(
    order: &AreaOrder,
    directory: &Directory,
    who: &PersonId,
) -> Result<Vec<PlannedPart>, Problem> {
    let parts = order.parts(directory).map_err(Problem::bad_request)?;
    for part in &parts {
        match part.body(order.terms, &order.text).check(directory, who, &part.targets.site) {
            Ok(()) => {}
            Err(IntentRefusal::Denied(no)) => return Err(denied(&no)),
            Err(refusal) => return Err(Problem::bad_request(refusal.message())),
        }
    }
    Ok(parts)
}

/// A warning is read with the journal of the site that gave it, or of one that carries it out.
fn may_read(core: &Core, record: &AreaRecord, who: Option<&PersonId>) -> bool {
    let (Some(ordered), directory) = (&record.ordered, core.directory()) else { return false };
    let mut sites = record.parts.values().map(|part| &part.targets.site).chain([&ordered.site]);
    who.is_none_or(|who| sites.any(|site| may_read_site(core, &directory, who, site)))
}

async fn found<'a>(
    areas: &'a Areas,
    id: &str,
    headers: &HeaderMap,
) -> Result<Warning<'a>, Problem> {
    let id = parse("warning", id)?;
    let (core, warning) = (&*areas.core, Warning::read(areas, id).await?);
    match may_read(core, &warning.record, author(core, headers)?.person.as_ref()) {
        true => Ok(warning),
        false => Err(unknown()),
    }
}

pub(super) async fn list(
    State(areas): Shared,
    headers: HeaderMap,
) -> Result<Json<AreaWarnings>, Problem> {
    let (core, who) = (&*areas.core, author(&areas.core, &headers)?.person);
    let (mut warnings, mut seen) = (Vec::new(), BTreeSet::new());
    let listed = core.records.table()?.listed::<AreaRecord>(WallMs(u64::MAX), LISTED_MAX).await?;
    let mut ids = areas.unrecorded.ids();
    ids.extend(listed.into_iter().map(|(_, id)| id));
    for id in ids {
        let warning = Warning::read(&areas, id).await?;
        if seen.insert(id) && may_read(core, &warning.record, who.as_ref()) {
            warnings.push(warning.summary()?);
        }
    }
    warnings.sort_by_key(|one| Reverse(one.ordered.at_ms));
    warnings.truncate(LISTED_MAX);
    Ok(Json(AreaWarnings { warnings }))
}

pub(super) async fn show(
    State(areas): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<AreaWarning>, Problem> {
    found(&areas, &id, &headers).await?.shown().map(Json)
}

pub(super) async fn evidence(
    State(areas): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<AreaEvidence>, Problem> {
    found(&areas, &id, &headers).await?.evidence().await.map(Json)
}

/// It takes what an abort of each part takes. A site's officer can still abort that site's runs.
pub(super) async fn stop(
    State(areas): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<AreaWarning>, Problem> {
    let (who, directory) = (person(&areas.core, &headers)?, areas.core.directory());
    let mut warning = found(&areas, &id, &headers).await?;
    for (_, intent) in warning.intents() {
        may_take_back(&directory, &who, &intent).map_err(|no| Problem::denied(no.message()))?;
    }
    if warning.record.stopped.as_ref().is_none_or(|(_, by)| *by != who) {
        warning.write(AreaEvent::Stopped, Some(&who), Vec::new()).await;
    }
    warning.withdraw(true).await?;
    warning.await_answers().await;
    warning.shown().map(Json)
}

/// Its sender may see to a warning, and so may whoever commands at the site that gave it.
pub(super) fn may_take(
    directory: &Directory,
    who: &PersonId,
    sender: &PersonId,
    site: &SiteId,
) -> RightResult {
    if who == sender { Ok(()) } else { may_command(directory, who, site) }
}

pub(super) async fn take(
    State(areas): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<AreaWarning>, Problem> {
    let who = person(&areas.core, &headers)?;
    let mut warning = found(&areas, &id, &headers).await?;
    let ordered = warning.record.ordered.as_ref().ok_or_else(unknown)?;
    may_take(&areas.core.directory(), &who, &ordered.who, &ordered.site)?;
    let parts = Vec::from_iter(warning.record.missed(wall()).map(|(index, _)| *index));
    if !parts.is_empty() {
        warning.write(AreaEvent::Taken { parts }, Some(&who), Vec::new()).await;
    }
    warning.shown().map(Json)
}
