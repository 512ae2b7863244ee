//! One view of a camera of this site: as the director sees it.
//! What it makes goes into a bounded box; where that is full, pictures are
//! lost up to the next key frame.

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, AtomicU32, AtomicU64, Ordering};
use std::sync::mpsc::SyncSender;
use std::time::Duration;

use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::{CancellationToken, DropGuard};
use weir_media_rules::video::{Rung, UnitKind, VideoUnit};
use weir_model::cluster::refusal::BilingualText;

use super::message::{CameraFault, CameraFaultKind};
use super::outputs::{CameraReport, CameraSource};
use crate::camera::{
    self, Camera, CameraAddress, CameraConfig, CameraState, CameraSubscriber, Sources, Status,
};

/// A camera that sent nothing for so long is lost.
const CAMERA_TIMEOUT: Duration = Duration::from_secs(5);
/// What is known of a camera is said again so often: the box may have been full.
const STATUS_INTERVAL: Duration = Duration::from_secs(1);
/// Encoders do not hit their rate to the bit.
const ENCODER_PERCENT: u64 = 85;

/// What the director needs of a camera. It ends when this is dropped.
pub(super) trait CameraView: Send {
    fn rung(&self, rung: Rung);
    fn key(&self);
}

/// Opens a view. A camera that cannot be opened says why through the sink.
pub(super) type OpenCameraView =
    Arc<dyn Fn(CameraSource, Rung, ViewSink) -> Box<dyn CameraView> + Send + Sync>;

#[derive(Debug)]
pub(super) enum CameraViewEvent {
    Unit(VideoUnit),
    Report(CameraReport),
}

/// From which view, and what.
pub(super) type ViewOutput = (u64, CameraViewEvent);

/// Where a view's pictures go.
#[derive(Clone)]
pub(super) struct ViewSink {
    pub(super) view: u64,
    pub(super) lost: Arc<AtomicU64>,
    pub(super) into: SyncSender<ViewOutput>,
    /// Whether a delta frame is of any use.
    follows: bool,
}

impl ViewSink {
    pub(super) fn new(view: u64, into: SyncSender<ViewOutput>, lost: Arc<AtomicU64>) -> Self {
        Self { view, lost, into, follows: true }
    }

    /// `false`: a key frame is needed.
    pub(super) fn unit(&mut self, unit: VideoUnit) -> bool {
        if unit.kind == UnitKind::Delta && !self.follows {
            return false;
        }
        let is_sound = unit.kind == UnitKind::Sound;
        let is_sent = self.into.try_send((self.view, CameraViewEvent::Unit(unit))).is_ok();
        self.lost.fetch_add(u64::from(!is_sent), Ordering::Relaxed);
        self.follows = if is_sound { self.follows } else { is_sent };
        self.follows
    }

    pub(super) fn report(&self, news: CameraReport) {
        if self.into.try_send((self.view, CameraViewEvent::Report(news))).is_err() {
            self.lost.fetch_add(1, Ordering::Relaxed);
        }
    }
}

/// Which wishes' pictures are passed on. Another bit rate goes on with the same stream:
/// what was made for the one before and is still under way is needed.
struct WantedRung {
    first: AtomicU32,
    height: AtomicU8,
}

impl WantedRung {
    /// The first wish of a camera has the number 1.
    fn new(rung: Rung) -> Self {
        Self { first: AtomicU32::new(1), height: AtomicU8::new(rung.height()) }
    }

    fn turn(&self, rung: Rung, order: u32) {
        if self.height.swap(rung.height(), Ordering::Relaxed) != rung.height() {
            self.first.store(order, Ordering::Relaxed);
        }
    }

    fn has(&self, order: u32) -> bool {
        order >= self.first.load(Ordering::Relaxed)
    }
}

struct WorkerView {
    camera: Camera,
    requested_rung: Arc<WantedRung>,
    _end: DropGuard,
}

/// There is no camera behind it.
struct NoCameraView;

impl CameraView for WorkerView {
    fn rung(&self, rung: Rung) {
        self.requested_rung.turn(rung, self.camera.rung(turned(rung)));
    }

    fn key(&self) {
        self.camera.key();
    }
}

impl CameraView for NoCameraView {
    fn rung(&self, _: Rung) {}

    fn key(&self) {}
}

fn turned(rung: Rung) -> camera::CameraRung {
    let kbit_s = |bps: u64| u32::try_from(bps * ENCODER_PERCENT / 100_000).unwrap_or(u32::MAX);
    match rung {
        // A view of nothing is not opened.
        Rung::Passthrough | Rung::Nothing => camera::CameraRung::ORIGINAL,
        Rung::Medium { bps } => camera::CameraRung::p360(kbit_s(bps)),
        Rung::Small { bps } => camera::CameraRung::p180(kbit_s(bps)),
        Rung::Still { every_ms, bytes } => {
            let fits = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
            camera::CameraRung::still_within(fits(every_ms), fits(bytes))
        }
    }
}

fn trouble(kind: CameraFaultKind, said: &BilingualText) -> CameraReport {
    CameraReport { trouble: Some(CameraFault::new(kind, said)), ..CameraReport::default() }
}

pub(super) fn report(status: &Status) -> CameraReport {
    let kind = match status.state {
        CameraState::Connecting | CameraState::Playing => {
            let source_bps = (status.source_bps > 0).then_some(status.source_bps);
            let (remark, unknown_sound) = (status.remark(), status.unknown_sound.clone());
            return CameraReport { trouble: None, remark, unknown_sound, source_bps };
        }
        CameraState::Lost | CameraState::NoPackets | CameraState::DeviceSilent => {
            CameraFaultKind::Lost
        }
        CameraState::Unreachable | CameraState::NotPushed | CameraState::DeviceOffline => {
            CameraFaultKind::Unreachable
        }
        CameraState::Unauthorized
        | CameraState::Locked
        | CameraState::NoLogin
        | CameraState::OtherHost
        | CameraState::UnknownProof
        | CameraState::WrongKey
        | CameraState::Forbidden => CameraFaultKind::Unauthorized,
        CameraState::NoAnswer
        | CameraState::NoStream
        | CameraState::Busy
        | CameraState::Refused
        | CameraState::DeviceRefuses
        | CameraState::NoTcp => CameraFaultKind::NoStream,
        CameraState::Unsupported
        | CameraState::NoKeyFrame
        | CameraState::Damaged
        | CameraState::TooLong => CameraFaultKind::Unsupported,
        CameraState::Broken | CameraState::Restarting => CameraFaultKind::Broken,
    };
    trouble(kind, &status.message())
}

/// To be called within a runtime.
pub(super) fn worker_view(
    sources: &Arc<Sources>,
    address: CameraAddress,
    rung: Rung,
    sink: ViewSink,
) -> Box<dyn CameraView> {
    let config = CameraConfig { address, rung: turned(rung), silent: CAMERA_TIMEOUT };
    let camera = match Camera::start(&config, sources) {
        Ok(camera) => camera,
        Err(error) => {
            let said = BilingualText::read(&error.to_string());
            sink.report(trouble(CameraFaultKind::Unreachable, &said));
            return Box::new(NoCameraView);
        }
    };
    let requested_rung = Arc::new(WantedRung::new(rung));
    let stop = sources.stop.child_token();
    let pump =
        ViewPump { sink, requested_rung: requested_rung.clone(), status: camera.watch_status() };
    sources.tasks.spawn(pump.run(camera.subscribe(), stop.clone()));
    Box::new(WorkerView { camera, requested_rung, _end: stop.drop_guard() })
}

struct ViewPump {
    sink: ViewSink,
    requested_rung: Arc<WantedRung>,
    status: tokio::sync::watch::Receiver<Status>,
}

impl ViewPump {
    async fn run(mut self, mut viewer: CameraSubscriber, stop: CancellationToken) {
        let mut again = interval(STATUS_INTERVAL);
        again.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                next = viewer.next() => {
                    let Some(next) = next else { break };
                    if self.requested_rung.has(next.order) {
                        self.sink.unit(next.to_video_unit());
                    }
                }
                changed = self.status.changed() => {
                    if changed.is_err() {
                        break;
                    }
                    let said = report(&self.status.borrow_and_update());
                    self.sink.report(said);
                }
                _ = again.tick() => {
                    let said = report(&self.status.borrow());
                    self.sink.report(said);
                }
                () = stop.cancelled() => break,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_bit_rate_loses_no_frame_that_is_under_way() {
        let wanted = WantedRung::new(Rung::Medium { bps: 400_000 });
        wanted.turn(Rung::Medium { bps: 300_000 }, 2);
        assert!(wanted.has(1) && wanted.has(2));
        // Another stream: it begins with a key frame.
        wanted.turn(Rung::Small { bps: 100_000 }, 3);
        assert!(!wanted.has(2) && wanted.has(3));
    }
}
