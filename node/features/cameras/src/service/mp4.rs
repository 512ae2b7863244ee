//! Cameras as fragmented MP4 in one HTTP answer, for browsers that WebRTC does not reach. A browser
//! opens six connections to a host at most, so a whole wall shares one. Each piece follows a `free`
//! box that says whose it is; with one camera the answer is thus an ordinary MP4 stream.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Bytes;
use futures_util::stream::{self, Stream, StreamExt};
use serde_json::json;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};
use weir_media_rules::camera::{Mp4Muxer, Mp4Piece};
use weir_model::id::CameraId;
use weir_video::{PictureUnits, Rendition, SoundAbility, ViewerAbilities, ViewerCarrier};

use super::{CameraUnavailable, NodeVideo};

/// Pictures that are sent in this way at once.
const PLAYERS_MAX: usize = 256;
/// A rendition stays at least so long after it was asked for, since a changing wall asks anew.
const LINGER_DURATION: Duration = Duration::from_secs(3);
/// An MP4 names its tracks first, so sound is waited for: so long in all, and so long after the
/// picture has come.
const SOURCE_TIMEOUT: Duration = Duration::from_secs(10);
const SOUND_TIMEOUT: Duration = Duration::from_secs(3);
const SOUND_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// An empty box this often shows the browser that the connection lives.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(3);
/// A reader that takes nothing for so long is gone. TCP would take many minutes to say so.
const READER_TIMEOUT: Duration = Duration::from_secs(10);
const EMPTY_BOX: &[u8] = b"\0\0\0\x08free";

struct Mp4Player {
    camera: CameraId,
    rendition: Rendition,
    wants_sound: bool,
    units: Option<PictureUnits>,
    muxer: Mp4Muxer,
    _counted: Arc<()>,
}

impl Mp4Player {
    async fn wait_for_sound(&self) {
        let (began, mut moving_since) = (Instant::now(), None);
        while self.wants_sound && !self.rendition.has_sound() && began.elapsed() < SOURCE_TIMEOUT {
            let source = self.rendition.chosen().0;
            let waited =
                source.codec().map(|_| moving_since.get_or_insert_with(Instant::now).elapsed());
            let patience = if source.sound().is_some() { SOUND_TIMEOUT } else { SOUND_TIMEOUT / 6 };
            if waited.is_some_and(|waited| waited >= patience) {
                return;
            }
            sleep(SOUND_POLL_INTERVAL).await;
        }
    }

    async fn next(mut self) -> Option<(Bytes, Self)> {
        if self.units.is_none() {
            self.wait_for_sound().await;
            let units = self.units.insert(self.rendition.units());
            if !units.has_past() {
                self.rendition.ask_for_key();
            }
        }
        loop {
            let unit = self.units.as_mut()?.next().await?;
            let piece = self.muxer.unit(&unit, self.wants_sound && self.rendition.has_sound());
            let Some(piece) = piece else { continue };
            return Some((labelled(&self.camera, unit.at_ms, &piece)?, self));
        }
    }
}

/// The MP4's own timeline hides skipped frames, so only `at_ms` shows a delay.
fn labelled(camera: &CameraId, at_ms: u32, piece: &Mp4Piece) -> Option<Bytes> {
    let Mp4Piece { media_type, bytes } = piece;
    let about =
        json!({ "camera": camera, "bytes": bytes.len(), "type": media_type, "at_ms": at_ms });
    let about = about.to_string();
    let length = u32::try_from(EMPTY_BOX.len() + about.len()).ok()?.to_be_bytes();
    Some([&length[..], b"free", about.as_bytes(), bytes].concat().into())
}

/// Ends, and so lets go of the players, when the reader has left or takes nothing any more.
async fn forward(mut pieces: impl Stream<Item = Bytes> + Unpin, reader: mpsc::Sender<Bytes>) {
    loop {
        let piece = tokio::select! {
            piece = pieces.next() => piece,
            () = reader.closed() => None,
        };
        let Some(piece) = piece else { return };
        if reader.send_timeout(piece, READER_TIMEOUT).await.is_err() {
            return;
        }
    }
}

impl NodeVideo {
    /// It ends when it is dropped or the node stops. A slow reader skips to a key frame.
    pub(crate) fn play(
        &self,
        wanted: Vec<(CameraId, ViewerAbilities)>,
    ) -> Result<impl Stream<Item = Bytes> + Send + use<>, CameraUnavailable> {
        if self.players() + wanted.len() > PLAYERS_MAX {
            return Err(CameraUnavailable::Offer(weir_video::webrtc::OfferError::Full(
                PLAYERS_MAX,
            )));
        }
        let keepalive = stream::repeat(()).then(|()| async {
            sleep(KEEPALIVE_INTERVAL).await;
            Bytes::from_static(EMPTY_BOX)
        });
        let (mut streams, is_wall) = (vec![keepalive.boxed()], wanted.len() > 1);
        for (camera, abilities) in wanted {
            // A camera that has left the directory does not take a whole wall with it.
            if is_wall && self.has_second(&camera).is_err() {
                continue;
            }
            let player = self.with_rendition(
                &camera,
                abilities,
                ViewerCarrier::Mp4,
                LINGER_DURATION,
                |open| Mp4Player {
                    camera: camera.clone(),
                    rendition: open.rendition.clone(),
                    wants_sound: abilities.sound != SoundAbility::Muted,
                    units: None,
                    muxer: Mp4Muxer::default(),
                    _counted: open.players.clone(),
                },
            )?;
            streams.push(stream::unfold(player, Mp4Player::next).boxed());
        }
        let (reader, mut pieces) = mpsc::channel(1);
        let forwarded = forward(stream::select_all(streams), reader);
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(forwarded));
        Ok(stream::poll_fn(move |context| pieces.poll_recv(context)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_piece_follows_a_box_that_says_whose_it_is_and_when_it_was_taken() {
        let piece = Mp4Piece { media_type: None, bytes: b"piece".to_vec() };
        let sent = labelled(&"gates".parse().unwrap(), u32::MAX, &piece).unwrap();
        let (label, rest) =
            sent.split_at(u32::from_be_bytes(*sent.first_chunk().unwrap()) as usize);
        assert_eq!((&label[4..8], rest), (&b"free"[..], &b"piece"[..]));
        let about: serde_json::Value = serde_json::from_slice(&label[8..]).unwrap();
        assert_eq!(
            about,
            json!({ "camera": "gates", "bytes": 5, "type": null, "at_ms": u32::MAX })
        );
    }
}
