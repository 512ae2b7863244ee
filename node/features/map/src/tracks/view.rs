//! Trackers and their positions as they are read, and who may do what with each.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::may_command;
use weir_model::directory::{Directory, Person};
use weir_model::id::{CameraId, PersonId, RecordId, SiteId, WallMs};

use super::device::{BodyCamera, body_cameras};
use super::record::Tracker;
use super::service::{Tracks, duty_key};
use super::sighting::{LastPosition, ReportFault};

/// A person or a vehicle on duty.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TrackedPosition {
    pub(super) id: String,
    pub(super) name: String,
    /// A vehicle has none.
    pub(super) person: Option<PersonId>,
    pub(super) site: SiteId,
    pub(super) position: Option<LastPosition>,
    pub(super) fault: Option<ReportFault>,
    /// A site to which it reports is cut off, or a satellite has no room for its positions.
    pub(super) is_out_of_reach: bool,
    /// It has sent an SOS that is not acknowledged, or was so within the last half hour.
    #[serde(default)]
    pub(super) is_sos: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TrackedPositions {
    pub(super) positions: Vec<TrackedPosition>,
}

/// A person who has consented, or a vehicle.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TrackerLine {
    pub(super) id: String,
    pub(super) name: String,
    /// A vehicle has none.
    pub(super) person: Option<PersonId>,
    pub(super) site: SiteId,
    pub(super) since_ms: u64,
    /// The reference of a written consent.
    pub(super) document: Option<String>,
    /// The number of a JT/T 808 terminal.
    pub(super) terminal: Option<String>,
    /// An app has been given a key, or the terminal has registered.
    pub(super) has_key: bool,
    pub(super) on_duty_until_ms: Option<u64>,
    /// The body camera that is carried on this duty.
    pub(super) camera: Option<CameraId>,
    /// Whether the reader may begin a duty and get a key.
    pub(super) may_start: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TrackerList {
    pub(super) trackers: Vec<TrackerLine>,
    /// Whether the reader may add vehicles and written consents at this node's site.
    may_add: bool,
    /// The cameras whose GB/T 28181 device is asked for positions.
    body_cameras: Vec<BodyCamera>,
    /// When a duty ends that is begun without hours.
    shift_ends_ms: u64,
    /// The ports at which this node takes reports, if they are open.
    osmand_port: Option<u16>,
    jt808_port: Option<u16>,
}

// In these rules, `who` is `None` for the administrator at the node's socket.
impl Tracker {
    pub(super) fn is_of(&self, who: Option<&PersonId>) -> bool {
        who.is_some() && self.of.person.as_ref() == who
    }

    pub(super) fn may_stop(&self, directory: &Directory, who: Option<&PersonId>) -> bool {
        let commands = |who| self.sites.iter().any(|at| may_command(directory, who, at).is_ok());
        self.is_of(who) || who.is_none_or(commands)
    }

    pub(super) fn may_start(&self, directory: &Directory, who: Option<&PersonId>) -> bool {
        self.is_of(who) || (!self.of.is_self_managed && self.may_stop(directory, who))
    }

    /// Patrols cross the borders of sites, so a role at any site counts. Administrators and
    /// auditors have no need to know where people are.
    fn is_shown_to(&self, directory: &Directory, who: Option<&PersonId>) -> bool {
        let watches =
            |one: &Person| one.is_viewer() || one.roles.iter().any(|held| held.role.commands());
        self.is_of(who) || who.is_none_or(|who| directory.people.get(who).is_some_and(watches))
    }

    pub(super) fn name(&self, directory: &Directory) -> String {
        self.of.person.as_ref().map_or_else(|| self.label.clone(), |one| directory.name_of(one))
    }
}

impl Tracks {
    /// Everybody who shares a position now. `None`: no position has come yet.
    pub async fn people(&self) -> BTreeMap<PersonId, Option<LastPosition>> {
        let mut all = self.positions(None).await.unwrap_or_default();
        // Somebody may have consented on both sides of a cut. The newest position is put in last.
        all.sort_by_key(|one| one.position.map(|position| std::cmp::Reverse(position.age_ms)));
        all.into_iter().filter_map(|one| Some((one.person?, one.position))).collect()
    }

    async fn positions(&self, who: Option<&PersonId>) -> Result<Vec<TrackedPosition>, Problem> {
        self.demand(&self.trackers().await?).await;
        let (all, directory) = (self.trackers().await?, self.directory());
        let shown = all.iter().filter(|(_, one)| one.is_shown_to(&directory, who));
        Ok(shown.filter_map(|(id, one)| self.position(*id, one)).collect())
    }

    /// Returns `None` if it is not on duty.
    pub(super) fn position(&self, id: RecordId, tracker: &Tracker) -> Option<TrackedPosition> {
        let sighting = self.sighting(&duty_key(id, self.duty(tracker)?));
        let is_lost = |site| !self.sites.reaches(site) || self.state().unwatched.contains(site);
        let is_sos = self.shows_sos(id);
        Some(TrackedPosition {
            is_sos,
            id: id.to_string(),
            name: tracker.name(&self.directory()),
            person: tracker.of.person.clone(),
            site: tracker.of.site.clone(),
            position: sighting.position(self.now_ms()),
            fault: sighting.fault(),
            is_out_of_reach: tracker.sites.iter().filter(|at| **at != self.sites.own).any(is_lost),
        })
    }

    pub(super) fn shift_ends(&self) -> WallMs {
        self.directory().duty_schedule(&self.sites.own).unwrap_or_default().shift_at(wall()).ends
    }
}

pub(super) async fn positions(
    State(tracks): State<Arc<Tracks>>,
    headers: HeaderMap,
) -> Result<Json<TrackedPositions>, Problem> {
    let who = author(&tracks, &headers)?.person;
    let mut positions = tracks.positions(who.as_ref()).await?;
    positions.sort_by(|a, b| (&a.site, &a.name).cmp(&(&b.site, &b.name)));
    Ok(Json(TrackedPositions { positions }))
}

pub(super) async fn trackers(
    State(tracks): State<Arc<Tracks>>,
    headers: HeaderMap,
) -> Result<Json<TrackerList>, Problem> {
    let (who, all) = (author(&tracks, &headers)?.person, tracks.trackers().await?);
    let (who, directory) = (who.as_ref(), tracks.directory());
    let filled = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
    let line = |(id, one): (&RecordId, &Tracker)| TrackerLine {
        id: id.to_string(),
        name: one.name(&directory),
        person: one.of.person.clone(),
        site: one.of.site.clone(),
        since_ms: one.of.at.0,
        document: one.of.person.as_ref().and(filled(&one.label)),
        terminal: filled(&one.terminal),
        has_key: one.key.value.is_some(),
        on_duty_until_ms: tracks.duty(one).map(|duty| duty.until.0),
        camera: tracks.camera_of(one).cloned(),
        may_start: one.may_start(&directory, who),
    };
    let own =
        all.iter().filter(|(_, one)| one.may_stop(&directory, who) && !one.has_left(&directory));
    let mut trackers: Vec<_> = own.map(line).collect();
    trackers.sort_by(|a, b| (&a.site, &a.name).cmp(&(&b.site, &b.name)));
    Ok(Json(TrackerList {
        trackers,
        may_add: who.is_none_or(|who| may_command(&directory, who, &tracks.sites.own).is_ok()),
        body_cameras: body_cameras(&directory),
        shift_ends_ms: tracks.shift_ends().0,
        osmand_port: tracks.config.tracking.osmand.map(|at| at.port()),
        jt808_port: tracks.config.tracking.jt808.map(|at| at.port()),
    }))
}
