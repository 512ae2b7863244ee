//! Steering a camera and its presets, and who may do so.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_cameras::api::cameras::named;
use weir_http::decision::author;
use weir_http::input::limited;
use weir_http::problem::Problem;
use weir_http::rights::{Asker, RightResult};
use weir_media_rules::camera::steering::{Motion, SteerCommand, SteerRank, is_token};
use weir_model::directory::{Action, Camera};
use weir_model::id::{CameraId, PersonId, SiteId};
use weir_model::text;

use super::Shared;
use crate::failure::SteerFailure;
use crate::message::{HeadView, Preset, SiteAnswer, Steerer, SteeringPresets, SteeringRequest};
use crate::presets::named_presets;
use crate::service::SteeringApi;
use crate::serving::rank_at;

const CONSOLE_BYTES_MAX: usize = 40;
const PRESET_NAME_CHARS_MAX: usize = 40;
/// The largest whole number that a browser holds exactly.
const SEQUENCE_MAX: u64 = 1 << 53;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SteerableCamera {
    pub(crate) id: CameraId,
    /// Those that the directory names.
    pub(crate) presets: Vec<Preset>,
    /// A satellite lies between this node and the camera, so `move` is refused.
    pub(crate) steps_only: bool,
    pub(crate) may_steer: bool,
    pub(crate) may_save: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SteerableCameras {
    pub(crate) cameras: Vec<SteerableCamera>,
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SteerAction {
    Move,
    Step,
    Preset,
    #[default]
    Stop,
    Release,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SteerRequest {
    pub(crate) action: SteerAction,
    /// Percent of the greatest speed or step, -100 to 100: to the right.
    pub(crate) pan: Option<i32>,
    /// Upwards.
    pub(crate) tilt: Option<i32>,
    /// Closer.
    pub(crate) zoom: Option<i32>,
    /// The name of a preset of the directory, or else a token.
    pub(crate) preset: Option<String>,
    /// In place of `preset`: a preset's token, which is never read as a name.
    pub(crate) token: Option<String>,
    /// Tells one person's windows apart: up to 40 letters, digits and hyphens.
    pub(crate) console: Option<String>,
    /// Rises with each request of a console, so that one that was overtaken is refused.
    pub(crate) sequence: Option<u64>,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct SteeringQuery {
    /// As in the requests that steer.
    console: Option<String>,
}

#[derive(Debug, Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SteeringRank {
    UpperPlatform,
    Operator,
    Alarm,
    Commander,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SteeringHolder {
    pub(crate) name: String,
    pub(crate) rank: SteeringRank,
    pub(crate) is_you: bool,
    /// Then the camera is free, unless the holder steers again.
    pub(crate) left_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SteeringState {
    pub(crate) holder: Option<SteeringHolder>,
    pub(crate) steps_only: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SavePresetRequest {
    /// An ONVIF camera keeps it. GB/T 28181 knows only numbers: name those in the directory.
    pub(crate) name: String,
    /// The preset to overwrite. Without it a free one is taken.
    pub(crate) token: Option<String>,
    /// As in the requests that steer.
    pub(crate) console: Option<String>,
    pub(crate) sequence: Option<u64>,
}

/// For a camera that does not exist, the right is judged at this node's site.
fn judged_site(asker: &Asker<'_, SteeringApi>, camera: &str) -> SiteId {
    asker.directory.cameras.get(camera).map_or(&asker.core.sites.own, |one| &one.site).clone()
}

pub(crate) fn may_steer(asker: &Asker<'_, SteeringApi>, Path(camera): Path<String>) -> RightResult {
    let site = judged_site(asker, &camera);
    asker.may(Action::Configure, &site).or_else(|_| asker.may(Action::Page, &site))
}

pub(crate) fn may_save(asker: &Asker<'_, SteeringApi>, Path(camera): Path<String>) -> RightResult {
    asker.may(Action::Configure, &judged_site(asker, &camera))
}

fn holder_key(who: Option<&PersonId>, console: Option<&str>) -> Result<String, Problem> {
    let console = console.unwrap_or_default();
    let is_plain = console.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    if console.len() > CONSOLE_BYTES_MAX || !is_plain {
        return Err(Problem::bad_request(text!(
            "console 只能是至多 {CONSOLE_BYTES_MAX} 个字母、数字或连字符",
            "console takes up to {CONSOLE_BYTES_MAX} letters, digits and hyphens"
        )));
    }
    Ok(format!("person/{}/{console}", who.map_or("", PersonId::as_str)))
}

/// Without a person it came over the node's own socket, and steers as an operator.
fn steerer(
    api: &SteeringApi,
    headers: &HeaderMap,
    site: &SiteId,
    console: Option<&str>,
) -> Result<Steerer, Problem> {
    let (person, directory) = (author(api, headers)?.person, api.directory());
    let rank =
        person.as_ref().map_or(Some(SteerRank::Operator), |who| rank_at(&directory, who, site));
    let known = person.as_ref().and_then(|who| directory.people.get(who));
    Ok(Steerer {
        holder: holder_key(person.as_ref(), console)?,
        name: known.map_or_else(|| api.config.name.to_string(), |one| one.name.clone()),
        rank: rank.ok_or(SteerFailure::Denied)?,
        person,
    })
}

fn sequence(api: &SteeringApi, given: Option<u64>) -> Result<u64, SteerFailure> {
    let sequence = given.unwrap_or_else(|| api.next_sequence());
    if sequence <= SEQUENCE_MAX { Ok(sequence) } else { Err(SteerFailure::Invalid) }
}

fn is_steps_only(api: &SteeringApi, site: &SiteId) -> bool {
    api.node_of(site).is_ok_and(|node| api.is_over_satellite(node))
}

fn state(api: &SteeringApi, site: &SiteId, view: HeadView, you: &str) -> Json<SteeringState> {
    let holder = view.holder.map(|(steerer, left_ms)| SteeringHolder {
        rank: match steerer.rank {
            SteerRank::UpperPlatform if steerer.person.is_none() => SteeringRank::UpperPlatform,
            SteerRank::UpperPlatform | SteerRank::Operator => SteeringRank::Operator,
            SteerRank::Alarm(_) => SteeringRank::Alarm,
            SteerRank::Commander => SteeringRank::Commander,
        },
        is_you: steerer.holder == you,
        name: steerer.name,
        left_ms,
    });
    Json(SteeringState { holder, steps_only: is_steps_only(api, site) })
}

pub(crate) async fn list(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<SteerableCameras>, Problem> {
    let (who, directory) = (author(&api, &headers)?.person, api.directory());
    let steers = |camera: &&Camera| directory.camera_settings(camera.id.as_str()).steers;
    let answer = |Camera { id, site, .. }: &Camera| SteerableCamera {
        id: id.clone(),
        presets: named_presets(&directory, id),
        steps_only: is_steps_only(&api, site),
        may_steer: who.iter().all(|who| rank_at(&directory, who, site).is_some()),
        may_save: who.iter().all(|who| directory.best_role(who, Action::Configure, site).is_ok()),
    };
    let cameras = directory.cameras.values().filter(steers).map(answer).collect();
    Ok(Json(SteerableCameras { cameras }))
}

pub(crate) async fn show(
    State(api): Shared,
    Path(camera): Path<String>,
    Query(query): Query<SteeringQuery>,
    headers: HeaderMap,
) -> Result<Json<SteeringState>, Problem> {
    let camera = named(&camera)?;
    let you = holder_key(author(&api, &headers)?.person.as_ref(), query.console.as_deref())?;
    let view = api.show(&camera).await?;
    Ok(state(&api, &api.site_of(&camera)?, view, &you))
}

/// `None`: the camera is let go.
fn command(request: &SteerRequest, named: &[Preset]) -> Result<Option<SteerCommand>, Problem> {
    let percent = |given: Option<i32>| {
        let percent = i8::try_from(given.unwrap_or(0)).ok();
        percent.filter(|percent| (-100..=100).contains(percent)).ok_or_else(|| {
            Problem::bad_request(text!(
                "pan、tilt 和 zoom 应在 -100 至 100 之间",
                "pan, tilt and zoom go from -100 to 100"
            ))
        })
    };
    let motion = Motion::new(percent(request.pan)?, percent(request.tilt)?, percent(request.zoom)?);
    Ok(Some(match request.action {
        SteerAction::Move => SteerCommand::Move(motion),
        SteerAction::Step => SteerCommand::Step(motion),
        SteerAction::Stop => SteerCommand::Stop,
        SteerAction::Release => return Ok(None),
        SteerAction::Preset => {
            let token = match (&request.preset, &request.token) {
                (Some(wanted), None) => {
                    let known = named.iter().find(|one| one.name == *wanted);
                    Some(known.map_or(wanted, |one| &one.token))
                }
                (None, token) => token.as_ref(),
                (Some(_), Some(_)) => None,
            };
            let token = token.filter(|one| is_token(one));
            SteerCommand::Preset(token.ok_or(SteerFailure::Invalid)?.clone())
        }
    }))
}

pub(crate) async fn steer(
    State(api): Shared,
    Path(camera): Path<String>,
    headers: HeaderMap,
    Json(request): Json<SteerRequest>,
) -> Result<Json<SteeringState>, Problem> {
    let camera = named(&camera)?;
    let site = api.site_of(&camera)?;
    let by = steerer(&api, &headers, &site, request.console.as_deref())?;
    let command = command(&request, &named_presets(&api.directory(), &camera))?;
    let sequence = sequence(&api, request.sequence)?;
    let view = match command {
        Some(command) => api.send_order(&camera, &by, sequence, command).await?,
        None => api.send_release(&camera, &by).await?,
    };
    Ok(state(&api, &site, view, &by.holder))
}

pub(crate) async fn presets(
    State(api): Shared,
    Path(camera): Path<String>,
) -> Result<Json<SteeringPresets>, Problem> {
    Ok(Json(api.ask_presets(&named(&camera)?).await?))
}

pub(crate) async fn save(
    State(api): Shared,
    Path(camera): Path<String>,
    headers: HeaderMap,
    Json(request): Json<SavePresetRequest>,
) -> Result<Json<Preset>, Problem> {
    let camera = named(&camera)?;
    let site = api.site_of(&camera)?;
    let by = steerer(&api, &headers, &site, request.console.as_deref())?;
    let name = limited("name", &request.name, 1, PRESET_NAME_CHARS_MAX)?;
    let (sequence, token) = (sequence(&api, request.sequence)?, request.token);
    if token.as_deref().is_some_and(|token| !is_token(token)) {
        return Err(SteerFailure::Invalid.into());
    }
    match api.ask(&site, SteeringRequest::Save { camera, by, sequence, name, token }).await? {
        SiteAnswer::Saved(preset) => Ok(Json(preset)),
        _ => Err(SteerFailure::SiteUnreachable.into()),
    }
}
