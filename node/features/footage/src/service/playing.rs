//! Footage for a browser: pieces of MP4, and stills. Pictures are converted only for a browser that
//! cannot decode them, and sound to Opus.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::SemaphorePermit;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use weir_media_rules::camera::pipe::ConversionTarget;
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};
use weir_video::BatchError;

use super::Footage;
use super::error::FootageError;
use super::files::{ExcerptRequest, FrameRun};
use super::lookup::FootageWindow;
use super::message::{FootageReply, FootageRequest};
use crate::rules::format::Frame;
use crate::rules::part::PART_DURATION_MAX_MS;
use crate::rules::piece::{PlayablePiece, playable};

const PIECE_DURATION_MS: u64 = 6_000;
/// A piece or a still is of the first footage within this time.
pub(crate) const SEARCH_WINDOW_MS: u64 = 10 * 60_000;
const TURN_TIMEOUT: Duration = Duration::from_secs(10);
const CONVERTED: PictureConversion = PictureConversion {
    target: ConversionTarget::Video { height: 720, kbit_s: 2_000, fps: 25 },
    // Enough for another player's piece. After that, stills are better than waiting.
    place_timeout: Duration::from_secs(2),
};
/// Some seconds of a slow satellite.
const STILL: ConversionTarget =
    ConversionTarget::Still { height: 360, every_ms: 1, most_bytes: 20_000 };

#[derive(Debug, Clone, Copy)]
pub(super) struct PictureConversion {
    pub(super) target: ConversionTarget,
    /// How long a free converter is waited for.
    pub(super) place_timeout: Duration,
}

pub(crate) struct FootagePiece {
    pub(crate) times: Range<u64>,
    pub(crate) is_converted: bool,
    pub(crate) mp4: PlayablePiece,
}

/// The wall time that the times of units count from, for footage from this time on.
pub(super) fn origin_before(from_ms: u64) -> u64 {
    from_ms.saturating_sub(2 * PART_DURATION_MAX_MS)
}

/// Pictures, and sound.
pub(super) fn units(frames: Vec<Frame>, origin_ms: u64) -> (Vec<VideoUnit>, Vec<VideoUnit>) {
    let unit = |Frame { kind, codec, at_ms, is_reordered, bytes, .. }| {
        let at_ms = i32::try_from(at_ms.checked_sub_unsigned(origin_ms)?).ok()?.try_into().ok()?;
        Some(VideoUnit { kind, codec, at_ms, is_reordered, bytes: bytes.into() })
    };
    frames.into_iter().filter_map(unit).partition(|unit| unit.kind != UnitKind::Sound)
}

impl Footage {
    async fn turn(&self) -> Result<SemaphorePermit<'_>, FootageError> {
        let turn = timeout(TURN_TIMEOUT, self.readers.acquire()).await;
        turn.ok().and_then(Result::ok).ok_or(FootageError::Busy)
    }

    async fn first_footage(
        self: &Arc<Self>,
        window: &FootageWindow,
        ms: u64,
    ) -> Result<ExcerptRequest, FootageError> {
        let (index, _) = self.index(window, false).await?;
        let first = index.stretches.iter().find_map(|stretch| {
            let (from_ms, end_ms) = (stretch.from_ms, stretch.until_ms);
            Some(ExcerptRequest {
                part: stretch.footage()?,
                from_ms,
                until_ms: end_ms.min(from_ms + ms),
                end_ms,
            })
        });
        first.ok_or(FootageError::Nothing)
    }

    pub(super) async fn as_opus(
        &self,
        sound: Vec<VideoUnit>,
    ) -> Result<Vec<VideoUnit>, FootageError> {
        if sound.iter().all(|unit| unit.codec == UnitCodec::Opus) {
            return Ok(sound);
        }
        Ok(self.video.videos.convert(ConversionTarget::Opus, &sound, TURN_TIMEOUT).await?)
    }

    /// Converts each run of pictures whose codec `is_unwanted`, and leaves the others as they are.
    pub(super) async fn as_h264(
        &self,
        pictures: Vec<VideoUnit>,
        PictureConversion { target, place_timeout }: PictureConversion,
        is_unwanted: impl Fn(UnitCodec) -> bool + Send,
    ) -> Result<Vec<VideoUnit>, FootageError> {
        let (mut all, mut pictures) = (Vec::new(), pictures.into_iter().peekable());
        while let Some(codec) = pictures.peek().map(|one| one.codec) {
            let mut run = Vec::new();
            while let Some(picture) = pictures.next_if(|one| one.codec == codec) {
                run.push(picture);
            }
            if is_unwanted(codec) {
                let made = self.video.videos.convert(target, &run, place_timeout).await;
                run = made.map_err(|error| match (error, codec) {
                    (BatchError::NoPlace, UnitCodec::Vp8) => FootageError::NoVp8Converter,
                    (BatchError::NoPlace, _) => FootageError::NoConverter,
                    (error, _) => error.into(),
                })?;
            }
            all.append(&mut run);
        }
        Ok(all)
    }

    pub(crate) async fn piece(
        self: &Arc<Self>,
        window: &FootageWindow,
        plays_h265: bool,
        wants_sound: bool,
    ) -> Result<FootagePiece, FootageError> {
        let request = self.first_footage(window, PIECE_DURATION_MS).await?;
        let _turn = self.turn().await?;
        let FrameRun { mut times, frames } = self.read(request).await?;
        let origin_ms = origin_before(times.start);
        let (pictures, sound) = units(frames, origin_ms);
        let is_unplayable = move |codec: UnitCodec| {
            codec == UnitCodec::Vp8 || (codec == UnitCodec::H265 && !plays_h265)
        };
        let is_converted = pictures.iter().any(|one| is_unplayable(one.codec));
        let pictures = self.as_h264(pictures, CONVERTED, is_unplayable).await?;
        let sound = match wants_sound && request.part.traits.has_sound {
            true => Some(self.as_opus(sound).await?),
            false => None,
        };
        let until_ms = (times.end - origin_ms).min(4 * PART_DURATION_MAX_MS) as u32;
        let mp4 = spawn_blocking(move || playable(pictures, sound, until_ms)).await;
        let mp4 = mp4.ok().flatten().ok_or(FootageError::Nothing)?;
        let cut_ms = mp4.cut_ms.map(|ms| origin_ms + u64::from(ms));
        times.end = cut_ms.filter(|at_ms| *at_ms > request.from_ms).unwrap_or(times.end);
        Ok(FootagePiece { times, is_converted, mp4 })
    }

    /// A JPEG of the key frame that begins the window, and its time. The part's holder makes it.
    pub(crate) async fn still(
        self: &Arc<Self>,
        window: &FootageWindow,
    ) -> Result<(u64, Vec<u8>), FootageError> {
        let request = self.first_footage(window, 1).await?;
        let _turn = self.turn().await?;
        if self.clip_at(request).await?.is_some() {
            return self.still_of(self.read(request).await?).await;
        }
        match self.ask(request.part.holder, FootageRequest::Still(request)).await? {
            FootageReply::Still { at_ms, jpeg } => Ok((at_ms, jpeg)),
            _ => Err(FootageError::Nothing),
        }
    }

    pub(super) async fn still_of(&self, mut run: FrameRun) -> Result<(u64, Vec<u8>), FootageError> {
        run.frames.truncate(1);
        let (key, _) = units(run.frames, origin_before(run.times.start));
        let made = self.video.videos.convert(STILL, &key, TURN_TIMEOUT).await;
        Ok((run.times.start, made?.pop().ok_or(FootageError::Nothing)?.bytes))
    }
}
