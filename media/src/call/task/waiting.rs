//! Who is put on hold or parked at this site hears music until somebody talks to him.

use tokio::sync::oneshot;
use weir_media_rules::call::Side;

use super::CallTask;
use crate::audio::Music;
use crate::rtp::relay;

/// Who waits, and the music that was asked for.
#[derive(Debug, Default)]
pub(super) struct Waiting {
    /// The caller waits until somebody takes the call.
    pub(super) is_parked: bool,
    sides: [bool; 2],
    music: Option<Music>,
    pub(super) asked: Option<oneshot::Receiver<Option<Music>>>,
}

impl Waiting {
    pub(super) fn new(is_parked: bool) -> Self {
        Self { is_parked, ..Self::default() }
    }
}

pub(super) fn relay_side(side: Side) -> relay::Side {
    match side {
        Side::A => relay::Side::A,
        Side::B => relay::Side::B,
    }
}

impl CallTask {
    /// Another exchange, or a carrier, has music of its own; and each site plays for its own
    /// people, so that none crosses the link.
    fn hears_music(&self, side: Side) -> bool {
        if self.waiting.is_parked && self.rejoin.as_ref().is_some_and(|rejoin| rejoin.waits()) {
            return side == Side::A;
        }
        let holder = if side == Side::A { Side::B } else { Side::A };
        let is_ivr = side == Side::B && self.legs.is_ivr();
        !is_ivr
            && self.bridge.is_on_hold(side)
            && !self.legs.is_remote(side)
            && self.person(holder).1.is_none()
    }

    pub(super) fn update_music(&mut self) {
        let sides = [Side::A, Side::B].map(|side| self.hears_music(side));
        if sides == self.waiting.sides {
            return;
        }
        let before = std::mem::replace(&mut self.waiting.sides, sides);
        if self.waiting.music.is_none() && self.waiting.asked.is_none() {
            let (reply, asked) = oneshot::channel();
            let music = (self.parts.music)();
            self.waiting.asked = Some(asked);
            // Whoever waited may be gone.
            self.parts.tasks.spawn(async move { _ = reply.send(music.await) });
        }
        for ((side, waits), waited) in [Side::A, Side::B].into_iter().zip(sides).zip(before) {
            if waits != waited {
                let music = self.waiting.music.clone().filter(|_| waits);
                self.relay.play(relay_side(side), music);
            }
        }
    }

    /// Never comes back when none was asked for.
    pub(super) async fn next_music(
        asked: &mut Option<oneshot::Receiver<Option<Music>>>,
    ) -> Option<Music> {
        match asked {
            Some(music) => {
                let music = music.await;
                *asked = None;
                music.ok().flatten()
            }
            None => std::future::pending().await,
        }
    }

    pub(super) fn play_music(&mut self, music: Option<Music>) {
        self.waiting.music = music;
        for (side, waits) in [Side::A, Side::B].into_iter().zip(self.waiting.sides) {
            if waits {
                self.relay.play(relay_side(side), self.waiting.music.clone());
            }
        }
    }
}
