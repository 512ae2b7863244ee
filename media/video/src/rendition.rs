//! A camera as viewers of certain abilities can play it, by what carries it to them. It takes the
//! first of these that works: the stream as it is, the camera's other stream, a shared conversion
//! to H.264. Failing all, it says that only stills are left. It chooses again when codecs change.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{Notify, OwnedSemaphorePermit};
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::DropGuard;
use weir_media_rules::camera::pipe::ConversionTarget;
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};
use weir_model::id::CameraId;

use super::Videos;
use super::stage::{FeedId, FeedStage, PictureUnits, Watch, lacks_idr};
use super::state::{SourceState, WatchState};
use super::transcode::{Transcode, UnwrappedTime};
use crate::camera::Converter;

const REVIEW_INTERVAL: Duration = Duration::from_millis(250);
/// Before sound is converted again after a failure.
const SOUND_RETRY_DELAY: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum SoundAbility {
    /// Nobody listens, so nothing is converted.
    #[default]
    Muted,
    Opus,
    OpusAndG711,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ViewerAbilities {
    /// It is one picture among many, for which the second stream is enough.
    pub is_small: bool,
    pub plays_h265: bool,
    pub plays_vp8: bool,
    pub sound: SoundAbility,
}

/// What brings a rendition to its viewers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ViewerCarrier {
    /// It shows frames in the order in which they come, so it cannot carry B-frames.
    Webrtc,
    Mp4,
}

/// From the best to the worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RenditionWay {
    /// The stream that was asked for.
    Direct,
    OtherStream,
    Transcoded,
    /// The budget for conversions is spent.
    Stills,
}

struct RenditionShared {
    stage: FeedStage,
    key: Notify,
    chosen: Mutex<(Watch, RenditionWay)>,
}

/// It ends when the last clone is dropped.
#[derive(Clone)]
pub struct Rendition {
    shared: Arc<RenditionShared>,
    _end: Arc<DropGuard>,
}

impl Rendition {
    /// Begins with the last key frame and what followed, where that is known.
    pub fn units(&self) -> PictureUnits {
        self.shared.stage.units()
    }

    pub fn ask_for_key(&self) {
        self.shared.key.notify_one();
    }

    /// The stream that it is made from, and how.
    pub fn chosen(&self) -> (Watch, RenditionWay) {
        self.shared.chosen.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Whether sound has come out of it lately.
    pub fn has_sound(&self) -> bool {
        self.shared.stage.sound(self.chosen().0.now_ms()).is_some()
    }
}

impl Videos {
    /// `has_second`: the camera has a second stream that this node may ask for.
    pub fn render(
        &self,
        camera: &CameraId,
        abilities: ViewerAbilities,
        carrier: ViewerCarrier,
        has_second: bool,
    ) -> Rendition {
        let feed = |is_second| FeedId { camera: camera.clone(), is_second };
        let first = self.watch_feed(feed(has_second && abilities.is_small));
        let shared = Arc::new(RenditionShared {
            stage: FeedStage::new(SourceState::Asking),
            key: Notify::new(),
            chosen: Mutex::new((first.clone(), RenditionWay::Direct)),
        });
        let task = RenditionTask {
            videos: self.clone(),
            shared: shared.clone(),
            abilities,
            carrier,
            units: first.units(),
            lacks_idr: false,
            first,
            other_feed: has_second.then(|| feed(!abilities.is_small)),
            other: None,
            transcode: None,
            sound: None,
            sound_time: UnwrappedTime::default(),
            sound_retry: Instant::now(),
        };
        let stop = self.sources.stop.child_token();
        self.sources.tasks.spawn(stop.clone().run_until_cancelled_owned(task.run()));
        Rendition { shared, _end: Arc::new(stop.drop_guard()) }
    }
}

struct RenditionTask {
    videos: Videos,
    shared: Arc<RenditionShared>,
    abilities: ViewerAbilities,
    carrier: ViewerCarrier,
    units: PictureUnits,
    /// The last key frame among them was only a recovery point.
    lacks_idr: bool,
    first: Watch,
    /// The camera's other stream, until it is known to be of no use.
    other_feed: Option<FeedId>,
    other: Option<Watch>,
    transcode: Option<Arc<Transcode>>,
    sound: Option<(Converter, OwnedSemaphorePermit)>,
    sound_time: UnwrappedTime,
    sound_retry: Instant,
}

fn has_failed(watch: &Watch) -> bool {
    matches!(
        watch.state(),
        WatchState::Camera { .. } | WatchState::NoSuchCamera | WatchState::Refused { .. }
    )
}

impl RenditionTask {
    async fn run(mut self) {
        let mut reviews = interval(REVIEW_INTERVAL);
        reviews.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let shared = self.shared.clone();
        loop {
            tokio::select! {
                Some(unit) = self.units.next() => self.take(unit),
                made = Converter::next(self.sound.as_mut().map(|one| &mut one.0)) => match made {
                    Ok(unit) => self.publish(Arc::new(unit.to_video_unit())),
                    Err(why) => self.lose_sound(&why),
                },
                () = shared.key.notified() => match &self.transcode {
                    Some(transcode) => transcode.ask_for_key(),
                    None => self.other.as_ref().unwrap_or(&self.first).ask_for_key(),
                },
                _ = reviews.tick() => self.review(),
            }
        }
    }

    fn plays(&self, codec: Option<UnitCodec>, is_reordered: bool) -> bool {
        (self.abilities.plays_h265 || codec != Some(UnitCodec::H265))
            && (self.abilities.plays_vp8 || codec != Some(UnitCodec::Vp8))
            && (self.carrier == ViewerCarrier::Mp4 || !is_reordered)
    }

    fn can_play(&self, stream: &Watch) -> bool {
        self.plays(stream.codec(), stream.is_reordered()) && !stream.lacks_idr()
    }

    fn publish(&self, unit: Arc<VideoUnit>) {
        self.shared.stage.publish(self.first.now_ms(), unit);
    }

    fn take(&mut self, unit: Arc<VideoUnit>) {
        self.lacks_idr = lacks_idr(&unit).unwrap_or(self.lacks_idr);
        let plays = self.plays(Some(unit.codec), unit.is_reordered) && !self.lacks_idr;
        match (unit.kind, unit.codec, self.abilities.sound) {
            (UnitKind::Sound, _, SoundAbility::Muted) => {}
            (UnitKind::Sound, UnitCodec::Aac, _)
            | (UnitKind::Sound, UnitCodec::Alaw | UnitCodec::Mulaw, SoundAbility::Opus) => {
                self.convert_sound(&unit);
            }
            (kind, ..) if plays || kind == UnitKind::Sound => self.publish(unit),
            (UnitKind::Key, ..) => self.review(),
            _ => {}
        }
    }

    fn convert_sound(&mut self, unit: &VideoUnit) {
        if self.sound.is_none() && Instant::now() >= self.sound_retry {
            let Ok(place) = self.videos.sound_places.clone().try_acquire_owned() else { return };
            match Converter::start(&self.videos.sources) {
                Ok(mut converter) => {
                    converter.begin(ConversionTarget::Opus, 0, 0);
                    self.sound = Some((converter, place));
                }
                Err(why) => self.lose_sound(&why),
            }
        }
        if let Some((converter, _)) = &self.sound {
            converter.feed(unit.kind, unit.codec, self.sound_time.ns(unit.at_ms), &unit.bytes);
        }
    }

    fn lose_sound(&mut self, why: &str) {
        let camera = self.first.camera();
        tracing::warn!(%camera, why, "a camera's sound cannot be converted / 摄像机声音无法转码");
        (self.sound, self.sound_retry) = (None, Instant::now() + SOUND_RETRY_DELAY);
    }

    /// The stream to begin from. The other one is open only while it may be needed.
    fn stream(&mut self) -> Watch {
        let is_down = has_failed(&self.first);
        let is_needed = match is_down {
            true => self.first.feed.is_second,
            false => !self.can_play(&self.first),
        };
        let Some(feed) = self.other_feed.clone().filter(|_| is_needed) else {
            self.other = None;
            return self.first.clone();
        };
        let other = self.other.get_or_insert_with(|| self.videos.watch_feed(feed)).clone();
        if !is_down && !self.can_play(&other) {
            (self.other_feed, self.other) = (None, None);
        }
        let is_better = is_down || (self.other.is_some() && !has_failed(&other));
        if is_better { other } else { self.first.clone() }
    }

    fn review(&mut self) {
        let stream = self.stream();
        let is_playable = self.can_play(&stream);
        let Videos { transcodes, sources, .. } = &self.videos;
        // A camera that is down leaves its place in the budget to others.
        let is_needless = is_playable || has_failed(&stream);
        let transcode = if is_needless { None } else { transcodes.of(&stream, sources) };
        let way = match &transcode {
            Some(_) => RenditionWay::Transcoded,
            None if !is_needless => RenditionWay::Stills,
            None if stream.feed == self.first.feed => RenditionWay::Direct,
            None => RenditionWay::OtherStream,
        };
        let mut chosen = self.shared.chosen.lock().unwrap_or_else(PoisonError::into_inner);
        let is_other = (&chosen.0.feed, chosen.1) != (&stream.feed, way);
        if is_other {
            self.units = transcode.as_ref().map_or_else(|| stream.units(), |one| one.units());
        }
        // What is kept for newcomers must be of now.
        if is_other || matches!(stream.state(), WatchState::Lost { .. }) {
            self.shared.stage.cut();
        }
        (*chosen, self.transcode) = ((stream, way), transcode);
    }
}
