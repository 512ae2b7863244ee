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
use schemars::JsonSchema;
use serde::Serialize;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, mpsc};
use tokio::task::spawn_blocking;
use weir_http::problem::Problem;
use weir_http::ranges::byte_range;
use weir_model::text;

use super::recordings::AskedRecording;
use crate::service::{RecordingError, export};
use crate::state::Shared;

const EXPORT_PIECE_BYTES: usize = 64 << 10;
/// Then nobody reads the export any more.
const READER_TIMEOUT: Duration = Duration::from_secs(30);

/// Each takes a core while it runs, and calls need the others.
static EXPORTS: Semaphore = Semaphore::const_new(1);
static DECODERS: Semaphore = Semaphore::const_new(2);

#[derive(Debug, Serialize, JsonSchema)]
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
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<WaveformAnswer>, Problem> {
    let asked = AskedRecording::of(&api, &headers, &id).await?;
    let playback = api.recordings.playback(asked.id, &asked.recording, true).await?;
    let ms = playback.ms;
    let [left, right] = decoded(move || playback.peaks()).await.map_err(RecordingError::from)?;
    Ok(Json(WaveformAnswer { ms, left, right }))
}

pub(crate) async fn sound(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = AskedRecording::of(&api, &headers, &id).await?;
    let playback = Arc::new(api.recordings.playback(asked.id, &asked.recording, false).await?);
    let bytes = playback.bytes();
    let range =
        headers.get(header::RANGE).and_then(|range| byte_range(range.to_str().ok()?, bytes));
    let Range { start, end } = range.clone().unwrap_or(0..bytes);
    if start >= end {
        let whole = [(header::CONTENT_RANGE, format!("bytes */{bytes}"))];
        return Ok((StatusCode::RANGE_NOT_SATISFIABLE, whole).into_response());
    }
    api.recordings.note_use(asked.id, &asked.recording, asked.who, false).await;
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
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = AskedRecording::of(&api, &headers, &id).await?;
    let turn = EXPORTS.try_acquire().map_err(|_| {
        Problem::busy(text!(
            "另一段录音正在导出，请稍后重试",
            "another recording is being exported; try again shortly"
        ))
    })?;
    let id = asked.id;
    let (recording, facts) = api.recordings.facts_to_export(id, &asked.recording).await?;
    let playback = api.recordings.playback(id, &recording, true).await?;
    api.recordings.note_use(asked.id, &asked.recording, asked.who, true).await;
    let (pieces, mut written) = mpsc::channel(4);
    let writer = BodyWriter(Handle::current(), pieces);
    api.sites.tasks.spawn_blocking(move || {
        let _turn = turn;
        let to = BufWriter::with_capacity(EXPORT_PIECE_BYTES, &writer);
        if let Err(error) = export::write(&playback, id, &recording, &facts, to) {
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
    use weir_http::ranges::{byte_range, wave_in_ranges};

    use super::{Bytes, HeaderMap, header};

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
