//! The sound of a recording: its waveform, a WAV file in byte ranges, and the exported archive.
//! None is ever whole in memory, and whoever is given sound is written down.

use std::io::{self, BufWriter, Write};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::body::{Body, Bytes};
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use serde::Serialize;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, mpsc};
use tokio::task::spawn_blocking;

use super::Problem;
use super::decision::Shared;
use super::recordings::AskedRecording;
use crate::recordings::{RecordingError, export};

const EXPORT_PIECE_BYTES: usize = 64 << 10;
/// Then nobody reads the export any more.
const READER_TIMEOUT: Duration = Duration::from_secs(30);

/// Each takes a core while it runs, and calls need the others.
static EXPORTS: Semaphore = Semaphore::const_new(1);
static DECODERS: Semaphore = Semaphore::const_new(2);

#[derive(Debug, Serialize)]
pub(crate) struct WaveformAnswer {
    ms: u64,
    left: Vec<u8>,
    right: Vec<u8>,
}

async fn decoded<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    let _turn = DECODERS.acquire().await;
    spawn_blocking(work).await.map_err(io::Error::other)?
}

pub(crate) async fn waveform(
    State(node): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<WaveformAnswer>, Problem> {
    let asked = AskedRecording::of(&node, &headers, &id).await?;
    let playback = node.recordings.playback((asked.id, &asked.recording), true).await?;
    let ms = playback.ms;
    let [left, right] = decoded(move || playback.peaks()).await.map_err(RecordingError::from)?;
    Ok(Json(WaveformAnswer { ms, left, right }))
}

/// One range of RFC 9110 §14.1.2. `None`: anything else, which is answered with the whole.
fn byte_range(asked: &str, bytes: u64) -> Option<Range<u64>> {
    let (first, last) = asked.strip_prefix("bytes=")?.trim().split_once('-')?;
    let range = match (first, last) {
        ("", suffix) => bytes.saturating_sub(suffix.parse().ok()?)..bytes,
        (first, "") => first.parse().ok()?..bytes,
        (first, last) => {
            let (first, last): (u64, u64) = (first.parse().ok()?, last.parse().ok()?);
            (first <= last).then(|| first..bytes.min(last.saturating_add(1)))?
        }
    };
    Some(range)
}

/// A WAV file that is whole in memory, or the range of it that is asked for.
pub(super) fn wave_in_ranges(headers: &HeaderMap, wave: Bytes) -> Response {
    let bytes = wave.len();
    let about = [(header::CONTENT_TYPE, "audio/wav"), (header::ACCEPT_RANGES, "bytes")];
    let range =
        headers.get(header::RANGE).and_then(|range| byte_range(range.to_str().ok()?, bytes as u64));
    let Some(range) = range else { return (about, wave).into_response() };
    let [start, end] = [range.start, range.end].map(|at| usize::try_from(at).unwrap_or(bytes));
    if start >= end {
        let whole = [(header::CONTENT_RANGE, format!("bytes */{bytes}"))];
        return (StatusCode::RANGE_NOT_SATISFIABLE, whole).into_response();
    }
    let part = [(header::CONTENT_RANGE, format!("bytes {start}-{}/{bytes}", end - 1))];
    (StatusCode::PARTIAL_CONTENT, part, about, wave.slice(start..end)).into_response()
}

pub(crate) async fn sound(
    State(node): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = AskedRecording::of(&node, &headers, &id).await?;
    let playback = Arc::new(node.recordings.playback((asked.id, &asked.recording), false).await?);
    let bytes = playback.bytes();
    let range =
        headers.get(header::RANGE).and_then(|range| byte_range(range.to_str().ok()?, bytes));
    let Range { start, end } = range.clone().unwrap_or(0..bytes);
    if start >= end {
        let whole = [(header::CONTENT_RANGE, format!("bytes */{bytes}"))];
        return Ok((StatusCode::RANGE_NOT_SATISFIABLE, whole).into_response());
    }
    node.recordings.note_use((asked.id, &asked.recording), asked.who, false).await;
    let pieces = stream::try_unfold(start, move |offset| {
        let playback = playback.clone();
        async move {
            if offset >= end {
                return Ok::<_, io::Error>(None);
            }
            let mut piece = decoded(move || playback.read(offset)).await?;
            piece.truncate(usize::try_from(end - offset).unwrap_or(usize::MAX));
            let next = offset + piece.len() as u64;
            Ok(Some((piece, next)))
        }
    });
    let about = [
        (header::CONTENT_TYPE, "audio/wav".to_owned()),
        (header::ACCEPT_RANGES, "bytes".to_owned()),
        (header::CONTENT_LENGTH, (end - start).to_string()),
    ];
    let whole = (about, Body::from_stream(pieces));
    Ok(match range {
        Some(_) => {
            let part = [(header::CONTENT_RANGE, format!("bytes {start}-{}/{bytes}", end - 1))];
            (StatusCode::PARTIAL_CONTENT, part, whole).into_response()
        }
        None => whole.into_response(),
    })
}

/// From a thread that may wait, to a connection.
struct BodyWriter(Handle, mpsc::Sender<io::Result<Bytes>>);

impl BodyWriter {
    fn send(&self, piece: io::Result<Bytes>) -> io::Result<()> {
        let sent = self.0.block_on(self.1.send_timeout(piece, READER_TIMEOUT));
        sent.map_err(|_| io::ErrorKind::BrokenPipe.into())
    }
}

impl Write for &BodyWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.send(Ok(Bytes::copy_from_slice(bytes))).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub(crate) async fn export(
    State(node): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = AskedRecording::of(&node, &headers, &id).await?;
    let turn = EXPORTS.try_acquire().map_err(|_| {
        Problem::busy("另一段录音正在导出，请稍后重试 / another recording is being exported; try again shortly")
    })?;
    let id = asked.id;
    let (recording, facts) = node.recordings.facts_to_export((id, &asked.recording)).await?;
    let playback = node.recordings.playback((id, &recording), true).await?;
    node.recordings.note_use((asked.id, &asked.recording), asked.who, true).await;
    let (pieces, mut written) = mpsc::channel(4);
    let writer = BodyWriter(Handle::current(), pieces);
    node.sites.pumps.spawn_blocking(move || {
        let _turn = turn;
        let to = BufWriter::with_capacity(EXPORT_PIECE_BYTES, &writer);
        if let Err(error) = export::write(&playback, (id, &recording), &facts, to) {
            // The connection breaks off, so that half a file is not taken for a whole one.
            let _gone = writer.send(Err(error));
        }
    });
    let name = format!("attachment; filename=\"weir-recording-{}.tar\"", asked.id);
    let about =
        [(header::CONTENT_TYPE, "application/x-tar".into()), (header::CONTENT_DISPOSITION, name)];
    let body = Body::from_stream(stream::poll_fn(move |context| written.poll_recv(context)));
    Ok((about, body).into_response())
}

#[cfg(test)]
mod tests {
    use super::{Bytes, HeaderMap, byte_range, header, wave_in_ranges};

    #[test]
    fn a_voice_message_is_given_from_where_the_player_seeks() {
        let answer = |range: &str| {
            let mut headers = HeaderMap::new();
            headers.insert(header::RANGE, range.parse().unwrap());
            wave_in_ranges(&headers, Bytes::from_static(&[0; 10]))
        };
        assert_eq!(answer("bytes=4-").headers()[header::CONTENT_RANGE], "bytes 4-9/10");
        let statuses = ["bytes=4-", "bytes=10-", "x"].map(|range| answer(range).status().as_u16());
        assert_eq!(statuses, [206, 416, 200]);
    }

    #[test]
    fn ranges_are_those_of_rfc_9110() {
        let asked = ["bytes=0-499", "bytes=-500", "bytes=9500-", "bytes=9500-99999"];
        let ranges = asked.map(|asked| byte_range(asked, 10_000));
        assert_eq!(ranges, [0..500, 9_500..10_000, 9_500..10_000, 9_500..10_000].map(Some));
        for other in ["bytes=0-0,-1", "bytes=5-2", "items=0-1", "bytes=-", "bytes=x-"] {
            assert_eq!(byte_range(other, 10_000), None, "{other}");
        }
    }
}
