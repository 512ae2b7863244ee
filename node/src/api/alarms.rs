//! Alarms of all sites whose facts have come here, and acknowledging one by name.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use weir_consensus::site::RecordError;
use weir_dispatch::alarm::Alarm;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId, WallMs};

use super::Problem;
use super::decision::{Shared, author};
use crate::duty::lost_sites::{CUT_OFF, SITE_LOST};
use crate::node::Node;

/// Who did something, and when.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SignedBy {
    pub(crate) at_ms: u64,
    /// `None`: the administrator at the node's own socket.
    pub(crate) who: Option<String>,
    pub(crate) name: Option<String>,
}

impl SignedBy {
    pub(super) fn new(directory: &Directory, at: WallMs, who: Option<&PersonId>) -> Self {
        let name = who.and_then(|who| directory.people.get(who)).map(|one| one.name.clone());
        Self { at_ms: at.0, who: who.map(ToString::to_string), name }
    }

    /// For a line of the command line.
    pub(crate) fn by(&self) -> &str {
        self.name.as_deref().or(self.who.as_deref()).unwrap_or("管理员 administrator")
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct AlarmAnswer {
    pub(crate) id: String,
    pub(crate) site: String,
    pub(crate) kind: String,
    pub(crate) raised_ms: u64,
    pub(crate) text_zh: String,
    pub(crate) text_en: String,
    pub(crate) acknowledged: Option<SignedBy>,
    pub(crate) cleared_ms: Option<u64>,
}

/// Those that are not yet both acknowledged and cleared, the newest first.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct AlarmsAnswer {
    pub(crate) alarms: Vec<AlarmAnswer>,
}

fn answer(directory: &Directory, id: RecordId, alarm: &Alarm) -> Option<AlarmAnswer> {
    let raised = alarm.raised.as_ref()?;
    let seen = alarm.acknowledged.as_ref();
    Some(AlarmAnswer {
        id: id.to_string(),
        site: raised.site.to_string(),
        kind: raised.kind.clone(),
        raised_ms: raised.at.0,
        text_zh: raised.text.zh.clone(),
        text_en: raised.text.en.clone(),
        acknowledged: seen.map(|(at, who)| SignedBy::new(directory, *at, Some(who))),
        cleared_ms: alarm.cleared().map(|at| at.0),
    })
}

pub(crate) fn shown(node: &Node) -> AlarmsAnswer {
    let (directory, open) = (node.directory(), node.records.alarms());
    let all = open.iter().filter_map(|(id, one)| answer(&directory, *id, one));
    let concerns = |one: &AlarmAnswer| {
        one.site == node.config.site.as_str() || ![SITE_LOST, CUT_OFF].contains(&&*one.kind)
    };
    AlarmsAnswer { alarms: all.filter(concerns).collect() }
}

pub(crate) async fn list(State(node): Shared) -> Json<AlarmsAnswer> {
    Json(shown(&node))
}

pub(crate) async fn acknowledge(
    State(node): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<AlarmAnswer>, Problem> {
    let unknown = || {
        let detail = "没有这条告警，请刷新；见 weir alarm list / there is no such alarm; see weir alarm list";
        Problem::new(StatusCode::NOT_FOUND, "alarm-unknown", "告警不存在 / no such alarm", detail)
    };
    let who = author(&node, &headers)?.person.ok_or_else(Problem::who)?;
    let id = id.parse().map_err(|_| unknown())?;
    let alarm = node.records.acknowledge(id, who).await?;
    alarm.and_then(|alarm| answer(&node.directory(), id, &alarm)).map(Json).ok_or_else(unknown)
}

impl From<RecordError> for Problem {
    fn from(error: RecordError) -> Self {
        match error {
            RecordError::NotUpgraded => Self::not_upgraded(error.to_string()),
            RecordError::Busy(_) => Self::busy(error.to_string()),
            RecordError::Unrecorded | RecordError::Disk(_) | RecordError::Journal(_) => {
                Self::internal(error.to_string())
            }
        }
    }
}
