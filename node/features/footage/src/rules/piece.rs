//! Some seconds of footage as fragmented MP4 that stands by itself, for a browser's player.

use weir_media_rules::camera::{Mp4Muxer, sound_samples};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

/// One packet of Opus (RFC 6716 §3.1), and how long it lasts.
const SILENCE: [u8; 3] = [0xf8, 0xff, 0xfe];
const SILENCE_DURATION_MS: u32 = 20;
/// A shorter hole in the sound is jitter.
const HOLE_MIN_MS: u32 = 300;
const SAMPLES_PER_MS: u32 = 48;

#[derive(Debug)]
pub(crate) struct PlayablePiece {
    /// With its codecs.
    pub(crate) media_type: String,
    pub(crate) bytes: Vec<u8>,
    /// The time of the picture with which another coding begins. That is left to the next piece.
    pub(crate) cut_ms: Option<u32>,
}

/// Opus without holes up to `until_ms`, since a browser waits for ever at one.
pub(super) fn without_holes(sound: Vec<VideoUnit>, from_ms: u32, until_ms: u32) -> Vec<VideoUnit> {
    let silence = |from_ms: u32, until_ms: u32| {
        (from_ms..until_ms).step_by(SILENCE_DURATION_MS as usize).map(|at_ms| VideoUnit {
            kind: UnitKind::Sound,
            codec: UnitCodec::Opus,
            at_ms,
            is_reordered: false,
            bytes: SILENCE.into(),
        })
    };
    let (mut whole, mut end_ms) = (Vec::new(), from_ms);
    let times = from_ms..until_ms + HOLE_MIN_MS;
    for unit in sound.into_iter().filter(|unit| times.contains(&unit.at_ms)) {
        if unit.at_ms >= end_ms + HOLE_MIN_MS {
            whole.extend(silence(end_ms, unit.at_ms));
        }
        end_ms = unit.at_ms + sound_samples(unit.codec, &unit.bytes).unwrap_or(0) / SAMPLES_PER_MS;
        whole.push(unit);
    }
    whole.extend(silence(end_ms, until_ms));
    whole
}

/// Pictures in their order, with the sound between them by its time.
pub(crate) fn interleaved(pictures: Vec<VideoUnit>, sound: Vec<VideoUnit>) -> Vec<VideoUnit> {
    let (mut all, mut sound) = (Vec::new(), sound.into_iter().peekable());
    for picture in pictures {
        all.extend(std::iter::from_fn(|| sound.next_if(|unit| unit.at_ms < picture.at_ms)));
        all.push(picture);
    }
    all.extend(sound);
    all
}

/// `sound` is Opus. `None`: no picture can be decoded.
pub(crate) fn playable(
    pictures: Vec<VideoUnit>,
    sound: Option<Vec<VideoUnit>>,
    until_ms: u32,
) -> Option<PlayablePiece> {
    let (from_ms, has_sound) = (pictures.first()?.at_ms, sound.is_some());
    let sound = sound.map(|sound| without_holes(sound, from_ms, until_ms)).unwrap_or_default();
    let (mut muxer, mut piece) = (Mp4Muxer::default(), None::<PlayablePiece>);
    for unit in interleaved(pictures, sound) {
        let Some(made) = muxer.unit(&unit, has_sound) else { continue };
        match (made.media_type, piece.as_mut()) {
            (Some(media_type), None) => {
                piece = Some(PlayablePiece { media_type, bytes: made.bytes, cut_ms: None });
            }
            (Some(_), Some(piece)) => {
                piece.cut_ms = Some(unit.at_ms);
                break;
            }
            (None, Some(piece)) => piece.bytes.extend_from_slice(&made.bytes),
            (None, None) => {}
        }
    }
    piece
}
