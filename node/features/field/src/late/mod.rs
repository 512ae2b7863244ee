//! What a mobile has recorded without coverage. Its page records all the time, in files of some
//! seconds that each stand alone, and uploads those that touch a gap in the footage. Only what
//! fills a gap is stored, so a repeated upload changes nothing.

mod choice;
mod inbox;
#[cfg(test)]
mod tests;

use std::fmt::Display;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::Json;
use axum::body::Bytes;
use axum::extract::{FromRequestParts, Path, Query, State};
use axum::http::StatusCode;
use axum::http::request::Parts;
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;
use weir_core::clock_and_random::wall;
use weir_core::endpoint::Registry;
use weir_core::files::site_files::lock;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_footage::service::Footage;
use weir_http::feature::Feature;
use weir_http::problem::Problem;
use weir_http::route::{GET, PUT, Route, guest};
use weir_http::user_task::TaskSource;
use weir_model::text;
use weir_ops::doctor::Snapshot;
use weir_video::camera::{DemuxError, Sources};

use self::choice::{TimedRecording, open_time};
use self::inbox::{Inbox, InboxRefusal, RECORDING_MAX_BYTES, RecordingName, RecordingPiece};
use crate::{FieldLinks, FieldUnit, problems};

const PIECE_MAX_BYTES: usize = 256 << 10;
const DEMUXERS_MAX: usize = 2;
const TURN_TIMEOUT: Duration = Duration::from_secs(10);

pub struct LateRecordings {
    links: Arc<FieldLinks>,
    footage: Arc<Footage>,
    sources: Arc<Sources>,
    inbox: Mutex<Inbox>,
    demuxers: Semaphore,
    /// Held from looking for gaps until they are filled.
    storing: Semaphore,
}

weir_core::extends!(LateRecordings, links: FieldLinks);

impl LateRecordings {
    pub fn new(links: &Arc<FieldLinks>, footage: &Arc<Footage>, sources: &Arc<Sources>) -> Self {
        Self {
            links: links.clone(),
            footage: footage.clone(),
            sources: sources.clone(),
            inbox: Mutex::default(),
            demuxers: Semaphore::new(DEMUXERS_MAX),
            storing: Semaphore::new(1),
        }
    }
}

pub struct LateFeature;

impl Feature for LateFeature {
    type State = LateRecordings;
    type Metrics = ();
    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<LateRecordings>> {
        vec![
            guest(GET, "/g/{site}/field/gaps", gaps),
            guest(PUT, "/g/{site}/field/recordings/{began_ms}", upload).up_to(PIECE_MAX_BYTES),
        ]
    }

    fn user_tasks() -> Vec<TaskSource<LateRecordings>> {
        Vec::new()
    }

    fn endpoints(_: &Arc<LateRecordings>, _: &mut Registry) {}

    fn start(_: &Arc<LateRecordings>, _: &Tasks) {}

    fn maintain(_: &Arc<LateRecordings>, _: &Tasks) {}

    async fn metrics(_: &LateRecordings) {}

    async fn findings(_: &LateRecordings, _: &mut Snapshot) {}
}

/// The unit of a link that may still deliver. It is judged before the body is read.
struct AdmittedLate(FieldUnit);

impl FromRequestParts<Arc<LateRecordings>> for AdmittedLate {
    type Rejection = Problem;

    async fn from_request_parts(
        parts: &mut Parts,
        late: &Arc<LateRecordings>,
    ) -> Result<Self, Problem> {
        let unit = late.links.admit_late(&parts.headers).await?;
        // A pair's other node has no footage of the unit, and would take all its time for a gap.
        if late.links.sites.has_devices() { Ok(Self(unit)) } else { Err(problems::stands_by()) }
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct TimeSpan {
    from_ms: u64,
    until_ms: u64,
}

#[derive(Debug, Serialize)]
struct FootageGaps {
    now_ms: u64,
    gaps: Vec<TimeSpan>,
}

#[derive(Debug, Deserialize)]
struct PiecePlace {
    offset: usize,
    total_bytes: usize,
}

#[derive(Debug, Serialize)]
struct UploadProgress {
    /// The offset of the piece that is wanted next.
    received_bytes: usize,
    /// What the footage lacked of this recording is on the disk.
    is_stored: bool,
}

async fn gaps(
    State(late): State<Arc<LateRecordings>>,
    AdmittedLate(unit): AdmittedLate,
    Query(asked): Query<TimeSpan>,
) -> Result<Json<FootageGaps>, Problem> {
    let missing = missing(&late, &unit, asked.from_ms..asked.until_ms).await?;
    let gaps = missing.iter().map(|gap| TimeSpan { from_ms: gap.start, until_ms: gap.end });
    Ok(Json(FootageGaps { now_ms: wall().0, gaps: gaps.collect() }))
}

/// `began_ms` is by the node's clock, and names the recording.
async fn upload(
    State(late): State<Arc<LateRecordings>>,
    Path((_site, began_ms)): Path<(String, u64)>,
    Query(PiecePlace { offset, total_bytes }): Query<PiecePlace>,
    AdmittedLate(unit): AdmittedLate,
    bytes: Bytes,
) -> Result<Json<UploadProgress>, Problem> {
    let name = RecordingName { link: unit.id, began_ms, total_bytes };
    let piece = RecordingPiece { name, issued: unit.issued, offset, bytes: &bytes };
    let received_bytes = lock(&late.inbox).put(wall(), piece).map_err(refused)?;
    if received_bytes < total_bytes {
        return Ok(Json(UploadProgress { received_bytes, is_stored: false }));
    }
    let _place = turn(&late.demuxers).await?;
    let file = lock(&late.inbox).take(name).ok_or_else(busy)?;
    let demuxed = late.sources.demux(&file).await;
    let demuxed = demuxed.map_err(|error| not_demuxed(&unit, error))?;
    store(&late, &unit, TimedRecording::new(began_ms, demuxed)).await?;
    Ok(Json(UploadProgress { received_bytes, is_stored: true }))
}

/// Only a time at which the link was open can be missing. The mobile deletes what is not, so a
/// clock that was set back must not pass for that.
async fn missing(
    late: &LateRecordings,
    unit: &FieldUnit,
    time: Range<u64>,
) -> Result<Vec<Range<u64>>, Problem> {
    let time = open_time(unit.issued.0..unit.expires.0, time, wall().0).ok_or_else(|| {
        Problem::busy(text!(
            "这段录像的时间晚于节点的时钟，仍留在手机上；请告知值班室核对时钟",
            "this recording is ahead of the node's clock and stays on the mobile; have the duty \
             room check that clock"
        ))
    })?;
    if time.is_empty() {
        return Ok(Vec::new());
    }
    late.footage.missing(&unit.source, time).await.map_err(not_stored)
}

async fn store(
    late: &LateRecordings,
    unit: &FieldUnit,
    recording: TimedRecording,
) -> Result<(), Problem> {
    let _alone = turn(&late.storing).await?;
    let missing = missing(late, unit, recording.span()).await?;
    let frames = recording.filling(&missing);
    if frames.is_empty() {
        return Ok(());
    }
    late.footage.deliver(unit.source.clone(), frames).await.map_err(not_stored)
}

async fn turn(places: &Semaphore) -> Result<SemaphorePermit<'_>, Problem> {
    timeout(TURN_TIMEOUT, places.acquire()).await.ok().and_then(Result::ok).ok_or_else(busy)
}

fn busy() -> Problem {
    Problem::busy(text!(
        "正在接收其他补传录像；请保持页面打开，稍后自动重试",
        "other recordings are being taken in; keep the page open, and it tries again"
    ))
}

fn refused(refusal: InboxRefusal) -> Problem {
    match refusal {
        InboxRefusal::TooLarge => Problem::too_large(RECORDING_MAX_BYTES),
        InboxRefusal::Misplaced => Problem::bad_request(text!(
            "分片超出了录像的长度；请核对 offset 和 total_bytes",
            "the piece ends beyond its recording; check offset and total_bytes"
        )),
        InboxRefusal::Full => busy(),
        InboxRefusal::OverAllowance => Problem::busy(text!(
            "此链接补传的数据过多；请保持页面打开，稍后自动重试",
            "this link has delivered too much for now; keep the page open, and it tries again"
        )),
    }
}

fn not_demuxed(unit: &FieldUnit, error: DemuxError) -> Problem {
    let why = match error {
        DemuxError::Failed(why) => return not_stored(why),
        DemuxError::Damaged(why) => why,
    };
    tracing::warn!(source = %unit.source, why, "补传的录像已损坏 / a delivered recording is damaged");
    let detail = text!(
        "这段录像无法读取（{why}），其余不受影响；如反复出现，请换用其他浏览器",
        "this recording cannot be read ({why}), and the others are not affected; if it happens \
         again, use another browser",
        why = why
    );
    let title = text!("录像已损坏", "the recording is damaged");
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "recording-damaged", title, detail)
}

/// The cause is for the node's log, and not for a guest.
fn not_stored(cause: impl Display) -> Problem {
    tracing::warn!(
        %cause,
        "补传的录像未能保存，请运行 weir doctor / a delivered recording was not stored; run weir doctor"
    );
    Problem::busy(text!(
        "录像暂时无法保存，仍留在手机上；请保持页面打开，并告知值班室",
        "the recording cannot be stored now and stays on the mobile; keep the page open, and tell \
         the duty room"
    ))
}
