//! The steps of an import: declare, upload in pieces, preview as often as needed, and save.

use std::os::unix::fs::FileExt;
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{NoContent, Response};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::mint;
use weir_core::records::RecordChange;
use weir_http::decision::author;
use weir_http::problem::{Problem, conflict};
use weir_model::directory::{Change, Directory, LayerKind, MapLayer};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{LayerId, RecordId};
use weir_model::text;

use super::api::{LayerDetails, LayerReceipt, SharedLayers, edit, name_taken, require_unused};
use super::convert::{LAYER_FILE, LayerPreview, MapImportOptions, SOURCE_FILE};
use super::formats::ImportError;
use super::formats::pmtiles::too_large;
use super::imports::{MapImport, OpenImport};
use super::records::{LayerEvent, LayerRecord};
use super::replacement;
use super::serving::{not_found, send};
use super::state::Layers;

pub(super) const IMPORTS_PATH: &str = "/api/v1/map/imports";
pub(super) const UPLOAD_MAX_BYTES: usize = 4 << 20;
/// A request for a preview waits so long for it, which spares small files a second request.
const PREVIEW_TIMEOUT: Duration = Duration::from_secs(3);
const ROOM_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewMapImport {
    /// The length of the file.
    pub(super) bytes: u64,
    /// The declaration that the file holds no state secret (非涉密).
    pub(super) unclassified: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(super) struct UploadOffset {
    /// Where in the file this piece begins.
    offset: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewLayer {
    pub(super) details: LayerDetails,
    /// Whether it may take the place of a layer with the same name.
    #[serde(default)]
    pub(super) replace: bool,
    /// Whether it may do so although outlines come from that layer. Without it, the problem
    /// `layer-in-use` says which of them would be lost.
    #[serde(default)]
    pub(super) confirmed: bool,
}

fn disk_failed(error: std::io::Error) -> Problem {
    conflict(ImportError::from(error).0)
}

fn no_room() -> Problem {
    conflict(text!("本节点的磁盘空间不足", "this node's disk has too little room"))
}

fn fresh_id() -> Result<RecordId, Problem> {
    mint().map(RecordId).map_err(|_| Problem::no_randomness())
}

fn find(layers: &Layers, id: &str, headers: &HeaderMap) -> Result<Arc<OpenImport>, Problem> {
    layers.imports.get(id, author(&layers.core, headers)?.person.as_ref()).ok_or_else(|| {
        not_found(text!("此次导入已结束，请重新导入", "this import has ended; begin it again"))
    })
}

fn previewed(status: &MapImport) -> Result<&LayerPreview, Problem> {
    status.preview.as_ref().ok_or_else(|| conflict(text!("请先预览", "make a preview first")))
}

pub(super) async fn begin(
    State(layers): SharedLayers,
    headers: HeaderMap,
    Json(NewMapImport { bytes, unclassified }): Json<NewMapImport>,
) -> Result<Json<MapImport>, Problem> {
    let core = &layers.core;
    if !unclassified {
        return Err(Problem::bad_request(text!(
            "须先声明此文件非涉密；涉密数据不得导入",
            "declare first that the file is unclassified; classified data must not be imported"
        )));
    }
    if core.sites.agreed.borrow().state.level() < THIRD_LEVEL {
        return Err(Problem::not_upgraded(text!(
            "导入地图前，请先执行 weir upgrade finish",
            "run weir upgrade finish before you import maps"
        )));
    }
    if bytes > u32::MAX.into() {
        return Err(Problem::bad_request(too_large()));
    }
    if !core.files.has_room_for(2 * bytes).await {
        return Err(no_room());
    }
    let status = MapImport { id: fresh_id()?.to_string(), bytes, ..MapImport::default() };
    let owner = author(core, &headers)?.person;
    layers.imports.begin(status.clone(), owner, &core.sites.stop).await.map_err(disk_failed)?;
    Ok(Json(status))
}

pub(super) async fn upload(
    State(layers): SharedLayers,
    Path(id): Path<String>,
    Query(UploadOffset { offset }): Query<UploadOffset>,
    headers: HeaderMap,
    piece: Bytes,
) -> Result<Json<MapImport>, Problem> {
    let import = find(&layers, &id, &headers)?;
    let mut status = import.status.lock().await;
    let (end, MapImport { received, bytes, .. }) =
        (offset.saturating_add(piece.len() as u64), &*status);
    if offset > *received || end > *bytes {
        return Err(conflict(text!(
            "已收到 {received} 字节，共 {bytes} 字节；请从该处续传",
            "{received} of {bytes} bytes have come; go on from there"
        )));
    }
    if end > *received {
        if !layers.core.files.has_room_for(0).await {
            return Err(no_room());
        }
        let file = import.folder.join(SOURCE_FILE);
        let open = move || std::fs::File::options().write(true).open(file);
        layers.on_disk(move |_| open()?.write_all_at(&piece, offset)).await.map_err(disk_failed)?;
        status.received = end;
    }
    Ok(Json(status.clone()))
}

pub(super) async fn preview(
    State(layers): SharedLayers,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(options): Json<MapImportOptions>,
) -> Result<Json<MapImport>, Problem> {
    let import = find(&layers, &id, &headers)?;
    let mut status = import.status.lock().await;
    if status.is_converting || status.received < status.bytes {
        return Err(conflict(text!(
            "文件仍在上传或转换",
            "the file is still coming or converting"
        )));
    }
    (status.is_converting, status.preview, status.failure) = (true, None, None);
    drop(status);
    let task = layers.core.sites.tasks.spawn(convert(layers.clone(), import.clone(), options));
    let _goes_on = tokio::time::timeout(PREVIEW_TIMEOUT, task).await;
    Ok(Json(import.status.lock().await.clone()))
}

/// Tiles can take many times the room of their source, and must leave the journal its own.
async fn convert(layers: Arc<Layers>, import: Arc<OpenImport>, options: MapImportOptions) {
    let disk_fills = async {
        while layers.core.files.has_room_for(0).await {
            tokio::time::sleep(ROOM_INTERVAL).await;
        }
    };
    let directory = layers.core.directory();
    tokio::select! {
        () = layers.imports.convert(&import, options, &directory) => return,
        () = import.ended.cancelled() => return,
        () = disk_fills => {}
    }
    let _removed_later = tokio::fs::remove_dir_all(&import.folder).await;
    let mut status = import.status.lock().await;
    (status.is_converting, status.failure) = (false, Some(no_room().detail));
}

pub(super) async fn status(
    State(layers): SharedLayers,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<MapImport>, Problem> {
    Ok(Json(find(&layers, &id, &headers)?.status.lock().await.clone()))
}

pub(super) async fn preview_file(
    State(layers): SharedLayers,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let import = find(&layers, &id, &headers)?;
    let kind = previewed(&*import.status.lock().await)?.kind;
    send(&import.folder.join(LAYER_FILE), kind, &headers).await
}

pub(super) async fn end(
    State(layers): SharedLayers,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<NoContent, Problem> {
    find(&layers, &id, &headers)?;
    layers.imports.end(&id).await;
    Ok(NoContent)
}

/// A file that the directory already names is only taken in. That needs no majority, so a layer
/// can be carried to a cut-off site, and a repeated request finds its own layer.
pub(super) async fn save(
    State(layers): SharedLayers,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(new): Json<NewLayer>,
) -> Result<Json<LayerReceipt>, Problem> {
    let import = find(&layers, &id, &headers)?;
    let status = import.status.lock().await;
    let (preview, directory) = (previewed(&status)?, layers.core.directory());
    let known = directory.layers().find(|(_, one)| one.sha256 == preview.sha256);
    let is_changed = known.is_none();
    let (id, layer) = known.map_or_else(|| entry(&layers, &directory, preview, &new), Ok)?;
    let file = import.folder.join(LAYER_FILE);
    if is_changed && !new.confirmed {
        let warning = replacement::warning(&layers, &layer.name, file.clone()).await;
        if let Some(warning) = warning.map_err(disk_failed)? {
            let title = text!("图层正在使用，未替换", "the layer is in use, and was not replaced");
            return Err(Problem::new(StatusCode::CONFLICT, replacement::IN_USE, title, warning));
        }
    }
    layers.adopt(file, layer.sha256).await.map_err(disk_failed)?;
    let event = LayerEvent::Imported { sha256: layer.sha256 };
    let mut line = RecordChange::<LayerRecord>::new(fresh_id()?, event);
    if is_changed {
        edit(&layers, &headers, &directory, layer.record(&id).map(Change::Put)).await?;
    }
    line.texts = [layer.name.clone(), layer.source].into_iter().chain(layer.approval).collect();
    layers.core.records.write_or_log(line.by(author(&layers.core, &headers)?.person)).await;
    Ok(Json(LayerReceipt { id, name: layer.name, is_changed }))
}

fn entry(
    layers: &Layers,
    directory: &Directory,
    preview: &LayerPreview,
    new: &NewLayer,
) -> Result<(LayerId, MapLayer), Problem> {
    let mut layer = MapLayer {
        name: String::new(),
        source: String::new(),
        approval: None,
        unclassified: true,
        approximate: preview.is_approximate,
        copy_to: Vec::new(),
        kind: preview.kind,
        sha256: preview.sha256,
        bytes: preview.bytes,
        imported_at: Some(layers.core.sites.own.clone()),
    };
    new.details.write_to(&mut layer, directory)?;
    let Some((id, before)) = directory.layer(&layer.name) else {
        let id = format!("layer-{}", directory.version + 1);
        let id = if directory.layer(&id).is_some() { fresh_id()?.to_string() } else { id };
        return Ok((id.parse().map_err(Problem::internal)?, layer));
    };
    if !new.replace {
        return Err(name_taken(&layer.name));
    }
    if layer.kind != LayerKind::Features {
        require_unused(directory, &[id.as_str(), &before.name])?;
    }
    if layer.copy_to.is_empty() {
        layer.copy_to = before.copy_to;
    }
    Ok((id, MapLayer { name: before.name, ..layer }))
}
