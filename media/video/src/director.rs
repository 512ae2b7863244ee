//! Decides which picture goes where: what is asked of cameras and of other nodes,
//! what is answered to them, and what is sent. It does nothing itself: it reads
//! neither clock nor dice, opens nothing and waits for nobody; what it wants done
//! it puts down as [`Output`]s. One stream of a camera crosses a satellite,
//! whoever watches: others are told who has it already.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use weir_media_rules::video::{VideoDatagram, VideoUnit, read};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{CameraId, ConferenceId, NodeId};

use super::context::DirectorContext;
use super::feed::{CameraFeed, FeedSource};
use super::message::{VideoAnswer, VideoRequest, refused};
use super::outputs::{CameraReport, DirectorOutput, DirectorOutputs};
use super::peer_feed::{Asker, PeerFeed};
use super::stage::{FeedDemand, FeedId, FeedStage};
use super::state::SourceState;
use super::stats::VideoStats;

const SURVEY_INTERVAL_MS: u64 = 100;
const REVIEW_INTERVAL_MS: u64 = 1_000;
/// Streams that one node sends. A meeting takes about a dozen for each site.
pub(super) const STREAMS_OUT_MAX: usize = 256;
/// Pictures that it takes from others or from its own cameras.
pub(super) const PICTURES_MAX: usize = 128;

/// Cameras that were asked for while there were too many, and wait.
const WAITING_MAX: usize = 256;

/// What is watched at this node, by people and by other nodes.
#[derive(Default)]
pub(super) struct WatchRegistry(Mutex<Stages>);

#[derive(Default)]
struct Stages {
    shown: BTreeMap<FeedId, Arc<FeedStage>>,
    /// As long as somebody asks for them, and until there is room.
    waiting: BTreeMap<FeedId, Weak<FeedStage>>,
    /// The meeting that each source in layers belongs to.
    meetings: BTreeMap<CameraId, ConferenceId>,
}

impl Stages {
    fn is_full(&self) -> bool {
        self.shown.len() >= PICTURES_MAX
    }

    /// Puts on a camera; whoever waited for it sees it, too.
    fn show(&mut self, camera: &FeedId) -> Arc<FeedStage> {
        let waited = self.waiting.remove(camera).and_then(|stage| stage.upgrade());
        let stage = waited.unwrap_or_else(|| Arc::new(FeedStage::new(SourceState::Asking)));
        stage.set(SourceState::Asking);
        self.shown.insert(camera.clone(), stage.clone());
        stage
    }
}

impl WatchRegistry {
    fn stages(&self) -> MutexGuard<'_, Stages> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `None`: there are too many.
    pub(super) fn stage(&self, camera: impl Into<FeedId>) -> Option<Arc<FeedStage>> {
        let (camera, mut stages) = (&camera.into(), self.stages());
        match stages.shown.get(camera) {
            Some(stage) => Some(stage.clone()),
            None if stages.is_full() => None,
            None => Some(stages.show(camera)),
        }
    }

    /// For people: where there are too many, it says so and waits until there is room.
    pub(super) fn watch(&self, camera: impl Into<FeedId>) -> Arc<FeedStage> {
        let camera = &camera.into();
        if let Some(stage) = self.stage(camera.clone()) {
            return stage;
        }
        let mut stages = self.stages();
        // Somebody else may have opened it since.
        if let Some(stage) = stages.shown.get(camera) {
            return stage.clone();
        }
        let waits = stages.waiting.get(camera).and_then(Weak::upgrade);
        waits.unwrap_or_else(|| {
            let stage = Arc::new(FeedStage::new(SourceState::Refused(too_many())));
            stages.waiting.retain(|_, waits| waits.strong_count() > 0);
            if stages.waiting.len() < WAITING_MAX {
                stages.waiting.insert(camera.clone(), Arc::downgrade(&stage));
            }
            stage
        })
    }

    pub(super) fn demand(&self, camera: &CameraId) -> FeedDemand {
        let stages = self.stages();
        stages.shown.get(&FeedId::from(camera)).map(|stage| stage.demand()).unwrap_or_default()
    }

    pub(super) fn set_meetings(&self, meetings: BTreeMap<CameraId, ConferenceId>) {
        self.stages().meetings = meetings;
    }

    /// Lets in who waits, as far as there is room.
    fn admit(&self) {
        let mut stages = self.stages();
        let Stages { waiting, shown, .. } = &mut *stages;
        waiting.retain(|camera, waits| waits.strong_count() > 0 && !shown.contains_key(camera));
        while !stages.is_full() {
            let Some(camera) = stages.waiting.keys().next().cloned() else { return };
            stages.show(&camera);
        }
    }

    /// Whether anybody but the director holds it.
    fn is_watched(stage: &Arc<FeedStage>) -> bool {
        // The roster's own, and the feed's.
        Arc::strong_count(stage) > 2
    }

    /// `false`: somebody has come to watch meanwhile.
    fn forget(&self, camera: &FeedId) -> bool {
        let mut stages = self.stages();
        if stages.shown.get(camera).is_some_and(Self::is_watched) {
            return false;
        }
        stages.shown.remove(camera);
        true
    }
}

fn too_many() -> BilingualText {
    BilingualText {
        zh: "本节点同时观看的画面已达上限；请关闭一些，随后自动打开".into(),
        en: "as many pictures as this node shows are open; close some, and it opens by itself"
            .into(),
    }
}

pub(super) struct Director {
    context: DirectorContext,
    roster: Arc<WatchRegistry>,
    feeds: BTreeMap<FeedId, CameraFeed>,
    out: DirectorOutputs,
    survey_ms: u64,
    review_ms: u64,
}

impl Director {
    pub(super) fn new(context: DirectorContext, roster: Arc<WatchRegistry>, stream: u16) -> Self {
        let (feeds, out) = (BTreeMap::new(), DirectorOutputs::new(stream));
        Self { context, roster, feeds, out, survey_ms: 0, review_ms: 0 }
    }

    pub(super) fn outputs(&mut self) -> Vec<DirectorOutput> {
        std::mem::take(&mut self.out.outputs)
    }

    /// Nothing has to be done before something comes.
    pub(super) fn is_idle(&self) -> bool {
        self.feeds.is_empty()
    }

    /// Somebody has come to watch, and is not to wait for the next survey.
    pub(super) fn look(&mut self, now_ms: u64) {
        self.survey_ms = now_ms;
        self.tick(now_ms);
    }

    /// Every 10 ms or so.
    pub(super) fn tick(&mut self, now_ms: u64) {
        let review = now_ms >= self.review_ms;
        if review {
            self.review_ms = now_ms + REVIEW_INTERVAL_MS;
            self.review(now_ms);
        }
        // What was chosen is asked of the cameras before anything else is.
        if review || now_ms >= self.survey_ms {
            self.survey_ms = now_ms + SURVEY_INTERVAL_MS;
            self.survey(now_ms);
        }
        self.feeds.values_mut().for_each(|feed| feed.flow(now_ms, &mut self.out));
    }

    fn survey(&mut self, now_ms: u64) {
        self.roster.admit();
        let wanted: Vec<FeedId> = self.roster.stages().shown.keys().cloned().collect();
        for camera in wanted {
            self.feed(now_ms, &camera);
        }
        let mut over = Vec::new();
        for feed in self.feeds.values_mut() {
            let watched = WatchRegistry::is_watched(&feed.frames);
            let wanted = feed.survey(now_ms, watched, &self.context, &mut self.out);
            if !wanted && self.roster.forget(&feed.camera) {
                over.push(feed.camera.clone());
            }
        }
        for camera in over {
            if let Some(feed) = self.feeds.remove(&camera) {
                feed.close(&mut self.out);
            }
        }
    }

    /// The feed of that camera, a new one if need be. `None`: there are too many.
    fn feed(&mut self, now_ms: u64, camera: &FeedId) -> Option<&mut CameraFeed> {
        if !self.feeds.contains_key(camera) {
            let stage = self.roster.stage(camera.clone())?;
            let mut feed = CameraFeed::new(now_ms, camera.clone(), stage);
            feed.align(now_ms, &self.context, &mut self.out);
            self.feeds.insert(camera.clone(), feed);
        }
        self.feeds.get_mut(camera)
    }

    fn review(&mut self, now_ms: u64) {
        self.give_turns(now_ms);
        let rates = self.rates(None);
        for feed in self.feeds.values_mut() {
            feed.align(now_ms, &self.context, &mut self.out);
            feed.review(now_ms, &rates);
        }
    }

    /// A dish carries one source of each meeting: the one that was asked for last, the new
    /// speaker's. Meetings share the dish equally, like any other streams.
    fn give_turns(&mut self, now_ms: u64) {
        let layered = self.feeds.values_mut().filter(|feed| feed.has_layers());
        let outlets = layered.flat_map(|feed| {
            let meeting = self.roster.stages().meetings.get(&feed.camera.camera).copied();
            feed.outlets.iter_mut().map(move |outlet| (meeting, outlet))
        });
        let mut far: Vec<_> = outlets.filter(|(_, outlet)| outlet.asker.dish.is_some()).collect();
        far.sort_by_key(|(_, outlet)| Reverse(outlet.began_ms));
        let mut taken = BTreeSet::new();
        for (meeting, outlet) in far {
            let has_turn = taken.insert((outlet.asker.dish.clone(), meeting));
            outlet.set_turn(now_ms, has_turn);
        }
    }

    /// The node of each stream that takes a part of its way.
    fn receivers(&self) -> impl Iterator<Item = NodeId> {
        self.outlets().filter(|outlet| !outlet.is_waiting()).map(|outlet| outlet.asker.peer)
    }

    fn outlets(&self) -> impl Iterator<Item = &PeerFeed> {
        self.feeds.values().flat_map(|feed| &feed.outlets)
    }

    /// What each stream to a node may take: equal parts of the way there.
    fn rates(&self, newcomer: Option<NodeId>) -> BTreeMap<NodeId, u64> {
        let mut counts = BTreeMap::new();
        for peer in self.receivers().chain(newcomer) {
            *counts.entry(peer).or_insert(0_u64) += 1;
        }
        let share = |(peer, count): (NodeId, u64)| (peer, (self.context.budget)(peer) / count);
        counts.into_iter().map(share).collect()
    }

    pub(super) fn handle_request(
        &mut self,
        now_ms: u64,
        from: NodeId,
        request: VideoRequest,
    ) -> VideoAnswer {
        self.out.stats.asked += 1;
        let dish = (self.context.dish)(from);
        let asker = |stream, behind_satellite, takes_all| Asker {
            peer: from,
            stream,
            dish,
            behind_satellite,
            takes_all,
        };
        let answer = match request {
            VideoRequest::Watch { camera, stream, behind_satellite } => {
                self.open(now_ms, &FeedId::from(&camera), asker(stream, behind_satellite, false))
            }
            VideoRequest::WatchAll { camera, stream, behind_satellite, is_second } => {
                let feed = FeedId { camera, is_second };
                self.open(now_ms, &feed, asker(stream, behind_satellite, true))
            }
            VideoRequest::Renew { camera, stream } => {
                let feed = self.sent_under(from, camera, stream);
                self.renew(now_ms, from, &feed, stream)
            }
            VideoRequest::Leave { camera, stream } => {
                let feed = self.sent_under(from, camera, stream);
                if let Some(feed) = self.feeds.get_mut(&feed) {
                    feed.outlets.retain(|o| (o.asker.peer, o.asker.stream) != (from, stream));
                }
                VideoAnswer::Left
            }
        };
        match &answer {
            VideoAnswer::Follow { .. } => self.out.stats.followed += 1,
            VideoAnswer::Refused { .. } => self.out.stats.refused += 1,
            VideoAnswer::Sent { .. }
            | VideoAnswer::SentWithoutSound { .. }
            | VideoAnswer::Gone
            | VideoAnswer::Left => {}
        }
        answer
    }

    /// Which of a camera's streams goes to that node under that number; else the main one.
    fn sent_under(&self, peer: NodeId, camera: CameraId, stream: u16) -> FeedId {
        let second = FeedId { camera, is_second: true };
        let mut outlets = self.feeds.get(&second).into_iter().flat_map(|feed| &feed.outlets);
        let is_second = outlets.any(|o| (o.asker.peer, o.asker.stream) == (peer, stream));
        FeedId { is_second, ..second }
    }

    fn renew(&mut self, now_ms: u64, from: NodeId, camera: &FeedId, stream: u16) -> VideoAnswer {
        let Some(feed) = self.feeds.get_mut(camera) else { return VideoAnswer::Gone };
        let is = |o: &&mut PeerFeed| (o.asker.peer, o.asker.stream) == (from, stream);
        if let Some(outlet) = feed.outlets.iter_mut().find(is) {
            outlet.renew(now_ms);
        }
        let sent = feed.outlets.iter().find(|o| (o.asker.peer, o.asker.stream) == (from, stream));
        if let Some(outlet) = sent {
            return feed.answer(outlet);
        }
        let dish = (self.context.dish)(from);
        let other = |o: &&PeerFeed| dish.is_some() && o.asker.dish == dish && o.asker.peer != from;
        let relay = feed.outlets.iter().find(other);
        relay.map_or(VideoAnswer::Gone, |relay| VideoAnswer::Follow { node: relay.asker.peer })
    }

    fn open(&mut self, now_ms: u64, camera: &FeedId, asker: Asker) -> VideoAnswer {
        if (self.context.cameras)(camera).is_none() {
            return refused(
                "该节点的目录中没有这个摄像机；请核对编号",
                "that node's directory has no such camera; check its id",
            );
        }
        let (peer, stream) = (asker.peer, asker.stream);
        let same = |o: &PeerFeed| (o.asker.peer, o.asker.stream) == (peer, stream);
        // It chooses its numbers: what went under this one before is over.
        for feed in self.feeds.values_mut().filter(|feed| feed.camera != *camera) {
            feed.outlets.retain(|outlet| !same(outlet));
        }
        let Some(feed) = self.feed(now_ms, camera) else { return full() };
        if let FeedSource::Away(intake) = &feed.source
            && intake.from() == Some(peer)
        {
            return refused(
                "画面正是从提问的节点取来的；稍后自动重试",
                "the picture comes from the asking node itself; it tries again by itself",
            );
        }
        if let Some(outlet) = feed.outlets.iter_mut().find(|o| same(o)) {
            outlet.renew(now_ms);
        } else if let Some(no) = self.begin(now_ms, camera, asker) {
            return no;
        }
        let feed = self.feeds.get(camera);
        let sent = feed.and_then(|feed| Some(feed.answer(feed.outlets.iter().find(|o| same(o))?)));
        sent.unwrap_or(VideoAnswer::Gone)
    }

    /// Sends to whoever asked, or says why not.
    fn begin(&mut self, now_ms: u64, camera: &FeedId, asker: Asker) -> Option<VideoAnswer> {
        let feed = self.feeds.get_mut(camera)?;
        // It began anew, and knows nothing of the stream before.
        feed.outlets.retain(|outlet| outlet.asker.peer != asker.peer);
        let crosses = |o: &PeerFeed| asker.dish.is_some() && o.asker.dish == asker.dish;
        if let Some(relay) = feed.outlets.iter().find(|o| crosses(o)) {
            if asker.behind_satellite || !relay.asker.behind_satellite {
                return Some(VideoAnswer::Follow { node: relay.asker.peer });
            }
            // From behind a dish it would cross that one again to everybody else.
            feed.outlets.retain(|outlet| !crosses(outlet));
        }
        if self.outlets().count() >= STREAMS_OUT_MAX {
            return Some(full());
        }
        let rate_bps = self.rates(Some(asker.peer)).get(&asker.peer).copied().unwrap_or(0);
        let feed = self.feeds.get_mut(camera)?;
        let is_far = asker.dish.is_some();
        feed.add(now_ms, PeerFeed::new(now_ms, asker, rate_bps));
        if feed.has_layers() {
            self.survey_ms = now_ms;
            if is_far {
                self.review(now_ms);
                // The budget learns only after a tick that the stream before has made way.
                self.review_ms = now_ms + SURVEY_INTERVAL_MS;
            }
        }
        None
    }

    pub(super) fn answered(&mut self, now_ms: u64, id: u64, answer: Option<VideoAnswer>) {
        let intakes = self.feeds.values_mut().filter_map(|feed| match &mut feed.source {
            FeedSource::Away(intake) => Some(intake),
            FeedSource::Local(_) | FeedSource::NoCamera | FeedSource::NoRoute => None,
        });
        if let Some(intake) = intakes.into_iter().find(|intake| intake.awaits(id)) {
            intake.answered(now_ms, answer, &mut self.out);
        }
    }

    pub(super) fn datagram(&mut self, now_ms: u64, from: NodeId, datagram: &[u8]) {
        self.out.stats.datagrams_in += 1;
        self.out.stats.bytes_in += u64::try_from(datagram.len()).unwrap_or(0);
        let taken = match read(datagram) {
            Ok(VideoDatagram::Symbol(symbol)) => self.feeds.values_mut().any(|feed| {
                let FeedSource::Away(intake) = &mut feed.source else { return false };
                let ours = intake.is(from, symbol.stream);
                if ours {
                    intake.take(now_ms, datagram);
                }
                ours
            }),
            Ok(VideoDatagram::Report(report)) => {
                let is =
                    |o: &&mut PeerFeed| (o.asker.peer, o.asker.stream) == (from, report.stream);
                let mut outlets = self.feeds.values_mut().flat_map(|feed| &mut feed.outlets);
                outlets.find(is).map(|outlet| outlet.handle_report(&report)).is_some()
            }
            Err(_) => false,
        };
        self.out.stats.datagrams_strange += u64::from(!taken);
    }

    fn local_feed(&mut self, view_id: u64) -> Option<&mut CameraFeed> {
        let has = |feed: &&mut CameraFeed| match &feed.source {
            FeedSource::Local(home) => home.has(view_id),
            FeedSource::Away(_) | FeedSource::NoCamera | FeedSource::NoRoute => false,
        };
        self.feeds.values_mut().find(has)
    }

    /// A picture of a camera here, through one of its views.
    pub(super) fn unit(&mut self, now_ms: u64, view_id: u64, unit: VideoUnit) {
        if let Some(feed) = self.local_feed(view_id) {
            feed.unit(now_ms, view_id, unit);
            self.out.stats.units += 1;
        }
    }

    pub(super) fn camera(&mut self, view_id: u64, news: CameraReport) {
        if let Some(CameraFeed { source: FeedSource::Local(home), .. }) = self.local_feed(view_id) {
            home.report(view_id, news);
        }
    }

    /// Those to whom pictures are sent now.
    pub(super) fn peers(&self) -> Vec<NodeId> {
        let mut peers: Vec<NodeId> = self.receivers().collect();
        peers.sort_unstable();
        peers.dedup();
        peers
    }

    pub(super) fn stats(&self) -> VideoStats {
        let number = |count: usize| u64::try_from(count).unwrap_or(u64::MAX);
        let mut stats = VideoStats {
            feeds: number(self.feeds.len()),
            streams_out: number(self.outlets().count()),
            ..self.out.stats
        };
        for feed in self.feeds.values() {
            match &feed.source {
                FeedSource::Local(home) => stats.cameras += home.count(),
                FeedSource::Away(intake) => intake.add_to(&mut stats),
                FeedSource::NoCamera | FeedSource::NoRoute => {}
            }
        }
        stats
    }
}

fn full() -> VideoAnswer {
    refused(
        "该节点转送的画面已达上限，请先关闭一些",
        "as many pictures as that node sends are under way; close some first",
    )
}
