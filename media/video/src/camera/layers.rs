//! A browser that sends its picture in a large and a small layer (simulcast, RFC 8853). Each layer
//! is a source. Browsers pause a layer when they lack bandwidth or processor, and some send only
//! one, so a source whose own layer does not come shows the other.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval};
use weir_media_rules::camera::SourceFormat;
use weir_model::id::CameraId;

use super::config::CameraAddress;
use super::push::PushedPacket;
use super::sources::{OpenSource, Sources};
use super::state::CameraState;
use super::unpack::{SourceFault, UnpackSession};

/// A layer is paused when only the other has come for so long.
const PAUSE_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The same for a layer that has never come.
const FIRST_PACKET_TIMEOUT: Duration = Duration::from_millis(300);
/// A screen on which nothing moves still sends a frame about every second.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(5);
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Before unpacking starts again after a fault.
const RESTART_DELAY: Duration = Duration::from_secs(1);
/// Browsers probe the bandwidth with packets that hold no more, also on a paused layer.
const RTP_HEADER_BYTES: usize = 12;

/// Tells when one layer has to stand in for the other.
#[derive(Debug, Default)]
struct LayerPauses {
    /// Whether the last packets were all of the small layer or all of the large, and since when.
    run: Option<(bool, Instant)>,
    has_both: bool,
}

impl LayerPauses {
    /// Notes a packet. Returns whether the other layer is paused.
    fn is_alone(&mut self, now: Instant, is_small: bool) -> bool {
        self.has_both |= self.run.take_if(|(was_small, _)| *was_small != is_small).is_some();
        let (_, since) = *self.run.get_or_insert((is_small, now));
        now >= since + if self.has_both { PAUSE_TIMEOUT } else { FIRST_PACKET_TIMEOUT }
    }
}

/// One of the two sources, and what it is made of now.
struct LayerStream {
    open: Arc<OpenSource>,
    shows_small: bool,
    session: Option<UnpackSession>,
    may_start: Instant,
}

impl LayerStream {
    /// The other layer has numbers and times of its own, so it is unpacked anew.
    fn show(&mut self, is_small: bool) {
        if std::mem::replace(&mut self.shows_small, is_small) != is_small {
            self.session = None;
            self.open.source.stage.cut();
            self.open.source.key.notify_one();
        }
    }

    fn take(&mut self, sources: &Sources, format: &SourceFormat, (track, packet): &PushedPacket) {
        if self.session.is_none() && Instant::now() >= self.may_start {
            match sources.unpack(format.clone(), &self.open.source) {
                Ok(session) => self.session = Some(session),
                Err(fault) => self.fail(fault),
            }
        }
        self.session.iter().for_each(|session| session.packet(*track, packet));
    }

    fn fail(&mut self, (state, why): SourceFault) {
        (self.session, self.may_start) = (None, Instant::now() + RESTART_DELAY);
        self.open.source.show(state, why);
    }

    /// Waits until a key frame is wanted or unpacking fails. It may be cancelled.
    async fn serve(&mut self, wants_key: &[AtomicBool; 2]) {
        let fault = tokio::select! {
            fault = UnpackSession::ended(self.session.as_ref()) => Some(fault),
            () = self.open.source.key.notified() => None,
        };
        match fault {
            Some(fault) => self.fail(fault),
            None => wants_key[usize::from(self.shows_small)].store(true, Ordering::Relaxed),
        }
    }
}

/// A sender of layers that the caller has admitted. No key opens its sources.
pub struct LayerPusher {
    sources: Arc<Sources>,
    /// The large one first.
    streams: [LayerStream; 2],
}

impl Sources {
    /// To be called within a runtime.
    pub fn layer_pusher(self: &Arc<Self>, camera: &CameraId) -> LayerPusher {
        let streams = [false, true].map(|is_small| {
            let address = CameraAddress::Layer { camera: camera.clone(), is_small };
            let open = self.open(&address, SILENCE_TIMEOUT);
            LayerStream { open, shows_small: is_small, session: None, may_start: Instant::now() }
        });
        LayerPusher { sources: self.clone(), streams }
    }
}

impl LayerPusher {
    /// Until the sender leaves or another displaces it. Each packet comes with whether it is of the
    /// small layer. `wants_key` is set for a key frame of the large layer and of the small.
    pub(crate) async fn run(
        mut self,
        format: SourceFormat,
        packets: mpsc::Receiver<(bool, PushedPacket)>,
        wants_key: &[AtomicBool; 2],
    ) {
        let displaced = self.sources.stop.child_token();
        self.streams.iter().for_each(|stream| stream.open.source.take_over(displaced.clone()));
        self.show(CameraState::Connecting);
        displaced.run_until_cancelled(self.pass(&format, packets, wants_key)).await;
        if !displaced.is_cancelled() {
            self.show(CameraState::NotPushed);
        }
    }

    fn show(&self, state: CameraState) {
        self.streams.iter().for_each(|stream| stream.open.source.show(state, String::new()));
    }

    async fn pass(
        &mut self,
        format: &SourceFormat,
        mut packets: mpsc::Receiver<(bool, PushedPacket)>,
        wants_key: &[AtomicBool; 2],
    ) {
        let (mut pauses, mut heard) = (LayerPauses::default(), Instant::now());
        let mut checks = interval(CHECK_INTERVAL);
        checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let [large, small] = &mut self.streams;
            tokio::select! {
                packet = packets.recv() => {
                    let Some((is_small, packet)) = packet else { return };
                    if packet.1.len() > RTP_HEADER_BYTES {
                        heard = Instant::now();
                        self.streams[usize::from(is_small)].show(is_small);
                        if pauses.is_alone(heard, is_small) {
                            self.streams[usize::from(!is_small)].show(is_small);
                        }
                    }
                    let showing = self.streams.iter_mut().filter(|one| one.shows_small == is_small);
                    showing.for_each(|stream| stream.take(&self.sources, format, &packet));
                }
                () = large.serve(wants_key) => {}
                () = small.serve(wants_key) => {}
                _ = checks.tick() => {
                    if heard.elapsed() >= SILENCE_TIMEOUT {
                        self.show(CameraState::NotPushed);
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The times of the packets that stand in for the other layer.
    fn alone(packets: impl IntoIterator<Item = (u64, bool)>) -> Vec<u64> {
        let (mut pauses, began) = (LayerPauses::default(), Instant::now());
        let packets = packets.into_iter().filter(|(at_ms, is_small)| {
            pauses.is_alone(began + Duration::from_millis(*at_ms), *is_small)
        });
        packets.map(|(at_ms, _)| at_ms).collect()
    }

    #[test]
    fn a_layer_stands_in_soon_for_one_that_never_came_and_later_for_one_that_pauses() {
        assert_eq!(alone((0..5).map(|nth| (nth * 100, false))), [300, 400]);
        let paused = (1..19).map(|nth| (nth * 100, true));
        let resumed = [(1_900, false), (2_000, true)];
        assert_eq!(
            alone([(0, false)].into_iter().chain(paused).chain(resumed)),
            [1_600, 1_700, 1_800]
        );
    }

    #[test]
    fn a_screen_that_sends_both_layers_rarely_has_paused_neither() {
        let packets = (0..9).flat_map(|nth| [(nth * 4_000, false), (nth * 4_000 + 5, true)]);
        assert!(alone(packets).is_empty());
    }
}
