//! A device that sends its stream to the node, by whichever protocol. It is let in by its camera's
//! own key, for as long as that key stays. It keeps its connection when the worker is replaced.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;
use weir_media_rules::camera::{SourceFormat, is_flv_config};
use weir_model::id::{CameraId, Hash};

use super::config::CameraAddress;
use super::sources::{OpenSource, Sources};
use super::state::CameraState;
use super::unpack::{SourceFault, UnpackSession};

/// A mobile network may stall for seconds.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Between two starts of the worker.
const RESTART_INTERVAL: Duration = Duration::from_secs(1);

/// The index of a track, and a packet of it.
pub(crate) type PushedPacket = (u8, Vec<u8>);

/// A device that has shown the right key.
pub struct Pusher {
    sources: Arc<Sources>,
    camera: CameraId,
    key: Hash,
    open: Arc<OpenSource>,
}

impl Sources {
    /// Hashes are compared, so that the time it takes says nothing of the key.
    fn has_key(&self, camera: &CameraId, key: &Hash) -> bool {
        (self.push_key)(camera).is_some_and(|right| Hash::of(&[right.as_bytes()]) == *key)
    }

    /// `None`: there is no such camera at this site, or its key is another.
    pub fn admit(self: &Arc<Self>, camera: &str, key: &str) -> Option<Pusher> {
        let key = Hash::of(&[key.as_bytes()]);
        let admitted = camera.parse().ok().and_then(|camera: CameraId| {
            let open = self.open(&CameraAddress::Push(camera.clone()), SILENCE_TIMEOUT);
            if self.has_key(&camera, &key) {
                return Some(Pusher { sources: self.clone(), camera, key, open });
            }
            // Whoever watches learns why. A stream that runs is not disturbed.
            if open.source.state() == CameraState::NotPushed {
                open.source.show(CameraState::WrongKey, String::new());
            }
            None
        });
        self.pushes_refused.fetch_add(u64::from(admitted.is_none()), Ordering::Relaxed);
        admitted
    }
}

impl Pusher {
    /// Until the device leaves or is to be sent away. It sets `wants_key` for a key frame.
    pub(crate) async fn run(
        self,
        format: SourceFormat,
        packets: mpsc::Receiver<PushedPacket>,
        wants_key: &AtomicBool,
    ) {
        let (source, camera) = (&self.open.source, &self.camera);
        let displaced: CancellationToken = self.sources.stop.child_token();
        source.take_over(displaced.clone());
        source.show(CameraState::Connecting, String::new());
        tracing::info!(%camera, "a device pushes / 设备开始推流");
        let ended = displaced.run_until_cancelled(self.pass(format, packets, wants_key)).await;
        if let Some((state, why)) = ended.filter(|_| !displaced.is_cancelled()) {
            tracing::info!(%camera, ?state, "a device pushes no more / 设备推流结束");
            source.show(state, why);
        }
    }

    async fn pass(
        &self,
        format: SourceFormat,
        mut packets: mpsc::Receiver<PushedPacket>,
        wants_key: &AtomicBool,
    ) -> SourceFault {
        let source = &self.open.source;
        let (mut session, mut configs) = (None, BTreeMap::<u8, Vec<u8>>::new());
        let (mut heard, mut may_start) = (Instant::now(), Instant::now());
        let mut checks = interval(CHECK_INTERVAL);
        checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                packet = packets.recv() => {
                    let Some((track, packet)) = packet else { break };
                    heard = Instant::now();
                    if session.is_none() && heard >= may_start {
                        may_start = heard + RESTART_INTERVAL;
                        let new = match self.sources.unpack(format.clone(), source) {
                            Ok(new) => session.insert(new),
                            Err(fault) => return fault,
                        };
                        configs.iter().for_each(|(track, tag)| new.essential_packet(*track, tag));
                    }
                    // RTMP sends these once, and a new worker needs them.
                    let tag = packet.get(size_of::<u32>()..).unwrap_or_default();
                    if format == SourceFormat::Flv && is_flv_config(track, tag) {
                        session.iter().for_each(|one| one.essential_packet(track, &packet));
                        configs.insert(track, packet);
                    } else {
                        session.iter().for_each(|one| one.packet(track, &packet));
                    }
                }
                (state, why) = UnpackSession::ended(session.as_ref()) => {
                    if state != CameraState::Restarting {
                        return (state, why);
                    }
                    session = None;
                    source.show(state, why);
                }
                () = source.key.notified() => wants_key.store(true, Ordering::Relaxed),
                _ = checks.tick() => {
                    if !self.sources.has_key(&self.camera, &self.key) {
                        return (CameraState::WrongKey, String::new());
                    }
                    if heard.elapsed() >= SILENCE_TIMEOUT {
                        break;
                    }
                }
            }
        }
        (CameraState::NotPushed, String::new())
    }
}
