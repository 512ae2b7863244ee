//! Plain H.264 in place of VP8, H.265, B-frames or a stream without IDR pictures: one
//! converter for a stream, however many watch, and no more than the node's budget allows.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use tokio::sync::{Notify, OwnedSemaphorePermit};
use tokio::time::sleep;
use tokio_util::sync::DropGuard;
use weir_media_rules::camera::pipe::{ConversionTarget, ConvertOrder};
use weir_media_rules::video::{UnitKind, VideoUnit};

use super::stage::{FeedId, FeedStage, PictureUnits, Watch};
use super::state::SourceState;
use crate::camera::{Converter, Sources};

const TARGET: ConversionTarget = ConversionTarget::Video { height: 720, kbit_s: 1_500, fps: 25 };
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Turns the time of units, which wraps, into nanoseconds that do not. The lowest 32 bits of the
/// milliseconds stay the same.
#[derive(Debug, Default)]
pub(super) struct UnwrappedTime(Option<u64>);

impl UnwrappedTime {
    pub(super) fn ns(&mut self, at_ms: u32) -> u64 {
        let last_ms = self.0.unwrap_or((1 << 32) + u64::from(at_ms));
        let step_ms = at_ms.wrapping_sub(last_ms as u32).cast_signed();
        self.0.insert(last_ms.saturating_add_signed(step_ms.into())).saturating_mul(1_000_000)
    }
}

/// It ends when the last rendition lets go of it.
pub(super) struct Transcode {
    stage: Arc<FeedStage>,
    key: Arc<Notify>,
    _place: OwnedSemaphorePermit,
    _end: DropGuard,
}

impl Transcode {
    pub(super) fn units(&self) -> PictureUnits {
        self.stage.units()
    }

    pub(super) fn ask_for_key(&self) {
        self.key.notify_one();
    }
}

#[derive(Default)]
pub(super) struct Transcodes(Mutex<BTreeMap<FeedId, Weak<Transcode>>>);

impl Transcodes {
    /// `None`: the budget is spent.
    pub(super) fn of(&self, watch: &Watch, sources: &Arc<Sources>) -> Option<Arc<Transcode>> {
        let mut running = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        running.retain(|_, transcode| transcode.strong_count() > 0);
        if let Some(shared) = running.get(&watch.feed).and_then(Weak::upgrade) {
            return Some(shared);
        }
        let place = sources.transcode_place()?;
        let (stage, key) =
            (Arc::new(FeedStage::new(SourceState::Asking)), Arc::<Notify>::default());
        let stop = sources.stop.child_token();
        let task = run(sources.clone(), watch.clone(), stage.clone(), key.clone());
        sources.tasks.spawn(stop.clone().run_until_cancelled_owned(task));
        let transcode = Arc::new(Transcode { stage, key, _place: place, _end: stop.drop_guard() });
        running.insert(watch.feed.clone(), Arc::downgrade(&transcode));
        Some(transcode)
    }
}

async fn run(sources: Arc<Sources>, watch: Watch, stage: Arc<FeedStage>, key: Arc<Notify>) {
    let mut last = None;
    while let Err(why) = convert(&sources, &watch, &stage, &key).await {
        if last.as_ref() != Some(&why) {
            let camera = watch.camera();
            tracing::warn!(%camera, why, "a camera's converter has failed / 摄像机转码进程出错");
        }
        last = Some(why);
        stage.cut();
        sleep(RETRY_DELAY).await;
    }
}

async fn convert(
    sources: &Sources,
    watch: &Watch,
    stage: &FeedStage,
    key: &Notify,
) -> Result<(), String> {
    let mut converter = Converter::start(sources)?;
    let (mut units, mut time) = (watch.units(), UnwrappedTime::default());
    let (backlog, newest_ms) = units.backlog();
    converter.begin(TARGET, backlog, newest_ms.map_or(0, |at_ms| time.ns(at_ms)));
    if backlog == 0 {
        watch.ask_for_key();
    }
    loop {
        tokio::select! {
            unit = units.next() => {
                let Some(unit) = unit else { return Ok(()) };
                let VideoUnit { kind, codec, at_ms, bytes, .. } = &*unit;
                match kind {
                    UnitKind::Key | UnitKind::Delta => {
                        converter.feed(*kind, *codec, time.ns(*at_ms), bytes);
                    }
                    UnitKind::Sound => stage.publish(watch.now_ms(), unit),
                    UnitKind::Still => {}
                }
            }
            made = Converter::next(Some(&mut converter)) => {
                stage.publish(watch.now_ms(), Arc::new(made?.to_video_unit()));
            }
            () = key.notified() => converter.order(ConvertOrder::Key),
        }
    }
}
