//! Releasing the footage that an incident pins, and pinning it again.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::records::RecordChange;
use weir_http::decision::author;
use weir_http::problem::{Problem, conflict};
use weir_http::rights::{Asker, RightResult};
use weir_model::directory::Action;
use weir_model::id::RecordId;
use weir_model::text;
use weir_rules::incident::{Incident, IncidentExtent};

use super::Shared;
use crate::rules::record::{FootageUse, FootageUseEvent};
use crate::service::Footage;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FootagePins {
    /// With `false` the incident's footage goes by age and quota, like any other.
    pub(crate) is_pinned: bool,
}

/// Evidence may go after it, so it takes the right to erase texts of the journal.
pub(crate) fn may_change(asker: &Asker<'_, Footage>, _: HeaderMap) -> RightResult {
    asker.may_everywhere(Action::EditDirectory)
}

pub(crate) async fn change(
    State(footage): Shared,
    Path(incident): Path<String>,
    headers: HeaderMap,
    Json(FootagePins { is_pinned }): Json<FootagePins>,
) -> Result<Json<FootagePins>, Problem> {
    let id: RecordId = incident.parse().map_err(|_| Problem::nothing_here())?;
    let incident: Incident = footage.records.get(id).await?;
    let defined = incident.definition.ok_or_else(Problem::nothing_here)?;
    let IncidentExtent { sites, from, until: Some(until), .. } = defined.extent else {
        return Err(conflict(text!(
            "进行中的事件总是锁定其录像；请先结束该事件",
            "an open incident always pins its footage; close it first"
        )));
    };
    let event = FootageUseEvent::Pinned { from, until, is_pinned };
    let change = RecordChange::<FootageUse>::new(FootageUse::pins_id(id), event);
    footage.records.write(change.by(author(&footage, &headers)?.person).to(sites)).await?;
    Ok(Json(FootagePins { is_pinned }))
}
