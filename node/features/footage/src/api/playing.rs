//! Footage itself: pieces for a player, stills, and exported clips.

use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::Deserialize;
use weir_core::local_time::site_time;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_model::id::WallMs;

use super::{Shared, WindowQuery};
use crate::rules::record::HOUR_DURATION_MS;
use crate::service::Footage;
use crate::service::export::EXPORT_DURATION_MAX_MS;
use crate::service::lookup::FootageWindow;
use crate::service::playing::{FootagePiece, SEARCH_WINDOW_MS};

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct MomentQuery {
    /// In a gap, the first footage of the next ten minutes is given.
    at_ms: u64,
    /// The player can decode H.265.
    #[serde(default)]
    h265: bool,
    /// A piece has its sound, as Opus.
    #[serde(default)]
    sound: bool,
    /// Where a time has footage twice, the second.
    #[serde(default)]
    other: bool,
    /// Where it was recorded, if the directory says another site or none.
    site: Option<String>,
}

impl MomentQuery {
    fn window(
        &self,
        footage: &Footage,
        headers: &HeaderMap,
        camera: &str,
    ) -> Result<FootageWindow, Problem> {
        let (from_ms, until_ms) =
            (Some(self.at_ms), Some(self.at_ms.saturating_add(SEARCH_WINDOW_MS)));
        let query = WindowQuery { from_ms, until_ms, other: self.other, site: self.site.clone() };
        query.window(footage, headers, camera, HOUR_DURATION_MS)
    }
}

pub(crate) async fn piece(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<MomentQuery>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let window = query.window(&footage, &headers, &camera)?;
    let FootagePiece { times, is_converted, mp4 } =
        footage.piece(&window, query.h265, query.sound).await?;
    let about = [
        ("content-type", mp4.media_type),
        ("x-weir-from-ms", times.start.to_string()),
        ("x-weir-until-ms", times.end.to_string()),
        ("x-weir-way", if is_converted { "transcoded" } else { "direct" }.to_owned()),
    ];
    Ok((about, mp4.bytes).into_response())
}

pub(crate) async fn still(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<MomentQuery>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (at_ms, jpeg) = footage.still(&query.window(&footage, &headers, &camera)?).await?;
    let about = [("content-type", "image/jpeg".to_owned()), ("x-weir-from-ms", at_ms.to_string())];
    Ok((about, jpeg).into_response())
}

pub(crate) async fn export(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<WindowQuery>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let window = query.window(&footage, &headers, &camera, EXPORT_DURATION_MAX_MS)?;
    let began =
        site_time(&footage.directory(), &window.site, WallMs(window.from_ms), "%Y%m%d-%H%M%S");
    let name = format!("attachment; filename=\"{}-{began}.mp4\"", window.source);
    let file = footage.export(window, author(&footage, &headers)?.person).await?;
    let about = [("content-type", "video/mp4".to_owned()), ("content-disposition", name)];
    Ok((about, Body::from_stream(file)).into_response())
}
