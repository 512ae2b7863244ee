//! Live speech as players take it. All loudspeakers of a site get the same frame at the same time,
//! so that a village hears no echo; one that is dialled later hears it all from the start.

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use tokio_util::sync::CancellationToken;
use weir_media_rules::paging::{Playout, VoiceFrame};
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;

use super::chime::chime;
use super::clip::FRAME_MS;
use crate::codec::VoiceEncoder;
use crate::codec::format::Format;

/// Live speech that all loudspeakers of a site play in step. Clones share it.
#[derive(Clone, Default)]
pub struct LiveFeed {
    state: Arc<Mutex<FeedState>>,
    ended: CancellationToken,
}

/// Without the sound itself.
impl fmt::Debug for LiveFeed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LiveFeed(..)")
    }
}

#[derive(Default)]
struct FeedState {
    playout: Playout,
    /// As they are played, from the first on.
    frames: Vec<VoiceFrame>,
    /// The same in G.722, whose encoder must see them in order.
    wide: Vec<Bytes>,
    encoder: VoiceEncoder,
    /// How many the foremost player has taken.
    played: usize,
}

/// How long a feed is that has ended.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FeedLength {
    pub(crate) ms: u64,
    /// The part of `ms` that is not played yet.
    pub(crate) left_ms: u64,
}

impl LiveFeed {
    pub const CODECS: [Codec; 3] = [Codec::Pcma, Codec::Pcmu, Codec::G722];

    pub fn with_chime() -> Self {
        let feed = Self::default();
        feed.state().frames.extend(chime());
        feed
    }

    fn state(&self) -> MutexGuard<'_, FeedState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn push(&self, frame: VoiceFrame) {
        self.state().playout.push(frame);
    }

    /// Nothing more is said; what was said is still played.
    pub fn end(&self) {
        let FeedState { playout, frames, .. } = &mut *self.state();
        playout.end();
        frames.extend(std::iter::from_fn(|| playout.pop()));
        self.ended.cancel();
    }

    pub(crate) async fn ended(&self) -> FeedLength {
        self.ended.cancelled().await;
        let (state, ms) = (self.state(), |frames: usize| frames as u64 * u64::from(FRAME_MS));
        let left = state.frames.len().saturating_sub(state.played);
        FeedLength { ms: ms(state.frames.len()), left_ms: ms(left) }
    }

    /// The frame with which a player joins the others.
    pub(crate) fn present(&self) -> usize {
        self.state().played.saturating_sub(1)
    }

    /// `None`: it has ended before this one.
    pub(crate) fn frame(&self, at: usize, codec: Codec) -> Option<Bytes> {
        let FeedState { playout, frames, wide, encoder, played } = &mut *self.state();
        while frames.len() <= at {
            frames.push(playout.pop()?);
        }
        *played = (*played).max(at + 1);
        if codec != Codec::G722 {
            return encoder.encode(Format::of(codec).kind(), frames.get(at)?).map(Bytes::from);
        }
        while wide.len() <= at {
            wide.push(encoder.encode(PayloadKind::G722, frames.get(wide.len())?)?.into());
        }
        wide.get(at).cloned()
    }
}
