//! One picture on its way from another node: asked for at the camera's node, or
//! where that one says it can be had, and asked for again as long as it is
//! wanted. Whoever sends may die; then it is asked for anew at the camera's node.

use weir_media_rules::video::{Receiver, ReceiverConfig, VideoUnit};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::NodeId;

use super::message::{RENEW_INTERVAL_MS, SendMode, SendStatus, VideoAnswer, VideoRequest};
use super::outputs::DirectorOutputs;
use super::stage::FeedId;
use super::state::SourceState;

/// An answer that has not come by then never will.
const ANSWER_TIMEOUT_MS: u64 = 5_000;
/// Before it is tried again.
const RETRY_DELAY_MS: u64 = 1_000;
/// Who sends nothing of a moving picture for so long is not relied upon.
const MOVING_PICTURE_TIMEOUT_MS: u64 = 5_000;
/// From node to node at most.
const HOPS_MAX: u8 = 3;
/// The shortest and longest interval at which other nodes' key frame requests cross the link. It
/// grows while key frames do not help, since each costs all viewers bandwidth.
const KEY_FRAME_INTERVAL_MS: (u64, u64) = (2_000, 60_000);
const KEY_FRAME_HELP_WINDOW_MS: u64 = 20_000;
/// The same for a source in layers, on the ground and over a dish. Its viewers come and go with
/// each speaker, and it makes key frames only when it is asked.
const LAYER_KEY_FRAME_INTERVAL_MS: (u64, u64) = (1_000, 1_000);
const FAR_LAYER_KEY_FRAME_INTERVAL_MS: (u64, u64) = (2_000, 4_000);
/// Requests for key frames travel in reports, so on the ground such a source gets more of these.
const LAYER_REPORT_INTERVAL_MS: u64 = 100;

/// A stream that was asked for.
#[derive(Debug)]
struct IntakeStream {
    node: NodeId,
    stream: u16,
    receiver: Receiver,
    granted: bool,
    /// When it was granted, and when anything came.
    last_packet_ms: u64,
}

#[derive(Debug)]
struct FeedRequest {
    id: u64,
    until_ms: u64,
}

/// What the node tells: whether the way crosses our own dish, and whether that one has
/// carried today what it may.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct RemotePath {
    pub(super) behind_satellite: bool,
    /// It crosses a dish at either end.
    pub(super) is_far: bool,
    pub(super) spent: bool,
    /// The cluster has format level 3.
    pub(super) is_upgraded: bool,
}

#[derive(Debug)]
pub(super) struct RemoteFeed {
    feed: FeedId,
    pub(super) node: NodeId,
    pub(super) is_layered: bool,
    /// The way from that node crosses a dish.
    pub(super) is_far: bool,
    intake: Option<IntakeStream>,
    asking: Option<FeedRequest>,
    follow: Option<NodeId>,
    hops: u8,
    next_ms: u64,
    show: SendStatus,
    pub(super) unknown_sound: Option<String>,
    refused: Option<BilingualText>,
    /// What comes in is paid for, too.
    spent: bool,
    key_due_ms: u64,
    key_every_ms: u64,
}

const COMING: SendStatus = SendStatus { sends: SendMode::Coming, trouble: None };

fn spent() -> BilingualText {
    BilingualText {
        zh: "本站卫星今日流量限额已用完，暂不接收外站画面；北京时间 8:00 起自动恢复".into(),
        en: "today's budget of this site's dish is spent: pictures of other sites go on by \
             themselves at 00:00 UTC"
            .into(),
    }
}

impl RemoteFeed {
    pub(super) fn new(now_ms: u64, feed: FeedId, node: NodeId, is_layered: bool) -> Self {
        Self {
            feed,
            node,
            is_layered,
            is_far: false,
            intake: None,
            asking: None,
            follow: None,
            hops: 0,
            next_ms: now_ms,
            show: COMING,
            unknown_sound: None,
            refused: None,
            spent: false,
            key_due_ms: 0,
            key_every_ms: KEY_FRAME_INTERVAL_MS.0,
        }
    }

    /// Who sends it, as far as anybody was found.
    pub(super) fn from(&self) -> Option<NodeId> {
        self.intake.as_ref().map(|held| held.node)
    }

    pub(super) fn is(&self, node: NodeId, stream: u16) -> bool {
        self.intake.as_ref().is_some_and(|held| (held.node, held.stream) == (node, stream))
    }

    pub(super) fn show(&self) -> SendStatus {
        match &self.intake {
            Some(held) if held.granted => self.show.clone(),
            _ => COMING,
        }
    }

    pub(super) fn source_state(&self) -> SourceState {
        match (&self.intake, &self.refused) {
            _ if self.spent => SourceState::Refused(spent()),
            (Some(held), _) if held.granted => SourceState::Fed(self.show.clone()),
            (_, Some(why)) => SourceState::Refused(why.clone()),
            _ => SourceState::Asking,
        }
    }

    /// Asks when it is time. `way`: to a node.
    pub(super) fn survey(
        &mut self,
        now_ms: u64,
        way: impl Fn(NodeId) -> RemotePath,
        out: &mut DirectorOutputs,
    ) {
        let path = way(self.node);
        (self.spent, self.is_far) = (path.spent, path.is_far);
        if self.spent {
            self.leave(out);
            self.drop_held(out);
            (self.asking, self.next_ms) = (None, now_ms);
            return;
        }
        if self.asking.as_ref().is_some_and(|asking| now_ms >= asking.until_ms) {
            self.asking = None;
            self.failed(now_ms, out);
        }
        let moving = self.show.sends == SendMode::Moving && self.show.trouble.is_none();
        let silent = self.intake.as_ref().is_some_and(|held| {
            held.granted
                && held.node != self.node
                && now_ms >= held.last_packet_ms + MOVING_PICTURE_TIMEOUT_MS
        });
        if moving && silent && self.asking.is_none() {
            self.leave(out);
            self.drop_held(out);
            self.next_ms = now_ms;
        }
        if self.asking.is_none() && now_ms >= self.next_ms {
            self.send_request(now_ms, way, out);
        }
    }

    fn send_request(
        &mut self,
        now_ms: u64,
        way: impl Fn(NodeId) -> RemotePath,
        out: &mut DirectorOutputs,
    ) {
        let FeedId { camera, is_second } = self.feed.clone();
        let (to, request) = match &self.intake {
            Some(held) if held.granted => {
                (held.node, VideoRequest::Renew { camera, stream: held.stream })
            }
            _ => {
                let (node, stream) = (self.follow.unwrap_or(self.node), out.stream());
                self.drop_held(out);
                let RemotePath { behind_satellite, is_upgraded, .. } = way(node);
                let mut config = ReceiverConfig::default();
                if self.is_layered && !self.is_far {
                    config.report_ms = LAYER_REPORT_INTERVAL_MS;
                }
                let receiver = Receiver::new(stream, config);
                // What is sent may be here before the answer is.
                let held =
                    IntakeStream { node, stream, receiver, granted: false, last_packet_ms: now_ms };
                self.intake = Some(held);
                let request = match is_upgraded {
                    true => VideoRequest::WatchAll { camera, stream, behind_satellite, is_second },
                    false => VideoRequest::Watch { camera, stream, behind_satellite },
                };
                (node, request)
            }
        };
        let id = out.request(to, request);
        self.asking = Some(FeedRequest { id, until_ms: now_ms + ANSWER_TIMEOUT_MS });
        self.next_ms = now_ms + RENEW_INTERVAL_MS;
    }

    pub(super) fn awaits(&self, id: u64) -> bool {
        self.asking.as_ref().is_some_and(|asking| asking.id == id)
    }

    /// `None`: no answer came.
    pub(super) fn answered(
        &mut self,
        now_ms: u64,
        answer: Option<VideoAnswer>,
        out: &mut DirectorOutputs,
    ) {
        self.asking = None;
        self.unknown_sound = match &answer {
            Some(VideoAnswer::SentWithoutSound { codec, .. }) => Some(codec.clone()),
            Some(_) => None,
            None => self.unknown_sound.take(),
        };
        match answer {
            Some(VideoAnswer::Sent { show } | VideoAnswer::SentWithoutSound { show, .. }) => {
                (self.show, self.refused, self.hops) = (show, None, 0);
                if let Some(held) = &mut self.intake
                    && !held.granted
                {
                    (held.granted, held.last_packet_ms) = (true, now_ms);
                }
            }
            Some(VideoAnswer::Follow { node }) => {
                self.drop_held(out);
                self.hops += 1;
                if self.hops > HOPS_MAX {
                    (self.hops, self.follow, self.next_ms) = (0, None, now_ms + RETRY_DELAY_MS);
                } else {
                    (self.follow, self.next_ms) = (Some(node), now_ms);
                }
            }
            Some(VideoAnswer::Refused { why }) => {
                self.drop_held(out);
                self.refused = Some(why);
                self.next_ms = now_ms + RENEW_INTERVAL_MS;
            }
            Some(VideoAnswer::Gone | VideoAnswer::Left) => {
                self.drop_held(out);
                self.next_ms = now_ms;
            }
            None => self.failed(now_ms, out),
        }
    }

    /// As long as the picture comes in, an answer that does not is no reason to
    /// give it up.
    fn failed(&mut self, now_ms: u64, out: &mut DirectorOutputs) {
        let comes = |held: &IntakeStream| {
            held.granted && now_ms < held.last_packet_ms + MOVING_PICTURE_TIMEOUT_MS
        };
        if !self.intake.as_ref().is_some_and(comes) {
            self.drop_held(out);
        }
        self.next_ms = now_ms + RETRY_DELAY_MS;
    }

    /// The next is asked for at the camera's node.
    fn drop_held(&mut self, out: &mut DirectorOutputs) {
        self.follow = None;
        if let Some(held) = self.intake.take() {
            out.stats.add(&held.receiver.counters());
        }
    }

    fn leave(&self, out: &mut DirectorOutputs) {
        if let Some(held) = &self.intake {
            let (camera, stream) = (self.feed.camera.clone(), held.stream);
            // Nobody waits for the answer; without it the lease ends by itself.
            out.request(held.node, VideoRequest::Leave { camera, stream });
        }
    }

    pub(super) fn close(mut self, out: &mut DirectorOutputs) {
        self.leave(out);
        self.drop_held(out);
    }

    pub(super) fn take(&mut self, now_ms: u64, datagram: &[u8]) {
        if let Some(held) = &mut self.intake {
            held.last_packet_ms = now_ms;
            // It counts what it refuses.
            let _ = held.receiver.take(now_ms, datagram);
        }
    }

    /// Somebody who takes it from here needs a key frame.
    pub(super) fn ask_for_key(&mut self, now_ms: u64) {
        let Some(held) = self.intake.as_mut().filter(|_| now_ms >= self.key_due_ms) else { return };
        let (least, most) = match (self.is_layered, self.is_far) {
            (true, false) => LAYER_KEY_FRAME_INTERVAL_MS,
            (true, true) => FAR_LAYER_KEY_FRAME_INTERVAL_MS,
            (false, _) => KEY_FRAME_INTERVAL_MS,
        };
        let again = self.key_due_ms > 0 && now_ms < self.key_due_ms + KEY_FRAME_HELP_WINDOW_MS;
        self.key_every_ms = if again { (self.key_every_ms * 2).min(most) } else { least };
        self.key_due_ms = now_ms + self.key_every_ms;
        held.receiver.ask_for_key();
    }

    /// What can be shown now, and how many milliseconds ago it was taken.
    pub(super) fn flow(&mut self, now_ms: u64, out: &mut DirectorOutputs) -> Vec<(VideoUnit, u64)> {
        let Some(held) = &mut self.intake else { return Vec::new() };
        let units = held.receiver.poll(now_ms).into_iter();
        let aged = |unit: VideoUnit| {
            let age_ms = held.receiver.age_ms(now_ms, &unit);
            (unit, age_ms)
        };
        let units = units.map(aged).collect();
        if let Some(report) = held.receiver.report(now_ms) {
            out.send(held.node, report.write());
        }
        units
    }

    pub(super) fn add_to(&self, stats: &mut super::stats::VideoStats) {
        if let Some(held) = &self.intake {
            stats.streams_in += 1;
            stats.add(&held.receiver.counters());
        }
    }
}
