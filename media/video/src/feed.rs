//! One camera's picture at this node: where it comes from, who watches it here,
//! and to whom it goes on.

use std::collections::BTreeMap;
use std::sync::Arc;

use weir_media_rules::video::VideoUnit;
use weir_model::id::NodeId;

use super::context::DirectorContext;
use super::local_camera::{CAMERA_IDLE_TIMEOUT_MS, LocalCamera, View, view};
use super::message::{SendMode, SendStatus, VideoAnswer};
use super::outputs::{CameraSource, DirectorOutputs};
use super::peer_feed::PeerFeed;
use super::remote_feed::{RemoteFeed, RemotePath};
use super::stage::{FeedDemand, FeedId, FeedStage};
use super::state::SourceState;
use crate::camera::Status;

/// From another node it costs the link, and is given up sooner than a camera.
const REMOTE_IDLE_TIMEOUT_MS: u64 = 2_000;
/// A dish carries one picture of a meeting, and the next speaker's waits for its room.
const FAR_LAYERS_IDLE_TIMEOUT_MS: u64 = 50;

#[derive(Debug)]
pub(super) enum FeedSource {
    NoCamera,
    NoRoute,
    Local(LocalCamera),
    Away(RemoteFeed),
}

/// Where a camera's picture is to be had.
enum CameraPlace {
    NoCamera,
    NoRoute,
    Local(CameraSource),
    Away(NodeId),
}

fn camera_place(context: &DirectorContext, source: Option<CameraSource>) -> CameraPlace {
    match source {
        None => CameraPlace::NoCamera,
        Some(CameraSource { receiver: Some(node), .. }) => CameraPlace::Away(node),
        Some(source) if source.site == context.site => CameraPlace::Local(source),
        Some(source) => {
            (context.peer_of)(&source.site).map_or(CameraPlace::NoRoute, CameraPlace::Away)
        }
    }
}

pub(super) struct CameraFeed {
    pub(super) camera: FeedId,
    pub(super) frames: Arc<FeedStage>,
    pub(super) source: FeedSource,
    pub(super) outlets: Vec<PeerFeed>,
    last_watched_ms: u64,
}

impl CameraFeed {
    pub(super) fn new(now_ms: u64, camera: FeedId, frames: Arc<FeedStage>) -> Self {
        let (source, outlets) = (FeedSource::NoCamera, Vec::new());
        Self { camera, frames, source, outlets, last_watched_ms: now_ms }
    }

    /// The directory may have changed since: cameras move, and are given others'
    /// addresses.
    pub(super) fn align(
        &mut self,
        now_ms: u64,
        context: &DirectorContext,
        out: &mut DirectorOutputs,
    ) {
        let source = (context.cameras)(&self.camera);
        let is_layered = source.as_ref().is_some_and(CameraSource::is_layered);
        let next = match (camera_place(context, source), &self.source) {
            (CameraPlace::NoCamera, FeedSource::NoCamera)
            | (CameraPlace::NoRoute, FeedSource::NoRoute) => return,
            (CameraPlace::Local(source), FeedSource::Local(home)) if home.source == source => {
                return;
            }
            (CameraPlace::Away(node), FeedSource::Away(intake)) if intake.node == node => return,
            (CameraPlace::NoCamera, _) => FeedSource::NoCamera,
            (CameraPlace::NoRoute, _) => FeedSource::NoRoute,
            (CameraPlace::Local(source), _) => FeedSource::Local(LocalCamera::new(source)),
            (CameraPlace::Away(node), _) => {
                FeedSource::Away(RemoteFeed::new(now_ms, self.camera.clone(), node, is_layered))
            }
        };
        self.frames.cut();
        match std::mem::replace(&mut self.source, next) {
            FeedSource::Local(home) => home.close(out),
            FeedSource::Away(intake) => intake.close(out),
            FeedSource::NoCamera | FeedSource::NoRoute => {}
        }
    }

    /// Whether it is a source in layers that sends to this node.
    pub(super) fn has_layers(&self) -> bool {
        matches!(&self.source, FeedSource::Local(home) if home.source.is_layered())
    }

    /// What is said to who gets it from here.
    pub(super) fn answer(&self, outlet: &PeerFeed) -> VideoAnswer {
        let show = self.show(outlet);
        match self.unknown_sound().filter(|_| outlet.asker.takes_all) {
            Some(codec) => VideoAnswer::SentWithoutSound { show, codec },
            None => VideoAnswer::Sent { show },
        }
    }

    fn unknown_sound(&self) -> Option<String> {
        match &self.source {
            FeedSource::Local(home) => home.unknown_sound(),
            FeedSource::Away(intake) => intake.unknown_sound.clone(),
            FeedSource::NoCamera | FeedSource::NoRoute => None,
        }
    }

    fn show(&self, outlet: &PeerFeed) -> SendStatus {
        match &self.source {
            FeedSource::Local(home) => home.show(view(outlet.rung), outlet.sends()),
            FeedSource::Away(intake) => intake.show(),
            FeedSource::NoCamera | FeedSource::NoRoute => {
                SendStatus { sends: SendMode::Coming, trouble: None }
            }
        }
    }

    fn source_state(&self) -> SourceState {
        match &self.source {
            FeedSource::NoCamera => SourceState::NoCamera,
            FeedSource::NoRoute => SourceState::NoRoute,
            FeedSource::Local(home) => {
                SourceState::Fed(home.show(Some(View::Own), SendMode::Moving))
            }
            FeedSource::Away(intake) => intake.source_state(),
        }
    }

    /// `watched`: somebody here does. Whether anybody wants it still.
    pub(super) fn survey(
        &mut self,
        now_ms: u64,
        watched: bool,
        context: &DirectorContext,
        out: &mut DirectorOutputs,
    ) -> bool {
        self.outlets.retain(|outlet| !outlet.is_over(now_ms));
        let idle_ms = match &self.source {
            FeedSource::Local(_) => CAMERA_IDLE_TIMEOUT_MS,
            FeedSource::Away(intake) if intake.is_layered && intake.is_far => {
                FAR_LAYERS_IDLE_TIMEOUT_MS
            }
            _ => REMOTE_IDLE_TIMEOUT_MS,
        };
        let is_watched = watched || !self.outlets.is_empty();
        if is_watched {
            self.last_watched_ms = now_ms;
        }
        let ways_bps: Vec<u64> = self.outlets.iter().map(PeerFeed::carries_bps).collect();
        self.frames.set_demand(FeedDemand::new(is_watched, &ways_bps));
        match &mut self.source {
            FeedSource::Local(home) => {
                home.arrange(now_ms, watched, &self.outlets, &self.frames, out);
            }
            FeedSource::Away(intake) => {
                let way = |node: NodeId| {
                    let (dish, is_upgraded) = ((context.dish)(node), (context.is_upgraded)());
                    let behind_satellite = dish.as_ref() == Some(&context.site);
                    let spent = behind_satellite && (context.spent)();
                    RemotePath { behind_satellite, is_far: dish.is_some(), spent, is_upgraded }
                };
                intake.survey(now_ms, way, out);
            }
            FeedSource::NoCamera | FeedSource::NoRoute => {}
        }
        self.frames.set(self.source_state());
        self.frames.remark(match &self.source {
            FeedSource::Local(home) => home.remark(),
            FeedSource::Away(_) | FeedSource::NoCamera | FeedSource::NoRoute => {
                Status { unknown_sound: self.unknown_sound(), ..Status::default() }.remark()
            }
        });
        now_ms < self.last_watched_ms + idle_ms
    }

    /// Every second: how good the ways are. `share`: of the way to a node.
    pub(super) fn review(&mut self, now_ms: u64, rates: &BTreeMap<NodeId, u64>) {
        for at in 0..self.outlets.len() {
            let peer = self.outlets[at].asker.peer;
            if let Some(rate_bps) = rates.get(&peer) {
                self.outlets[at].set_rate(*rate_bps);
            }
            self.choose(now_ms, at);
        }
    }

    fn choose(&mut self, now_ms: u64, at: usize) {
        let FeedSource::Local(home) = &self.source else { return };
        let Some(outlet) = self.outlets.get_mut(at) else { return };
        let before = view(outlet.rung);
        let changed = outlet.choose(now_ms, home.camera_bps());
        let now = view(outlet.rung);
        if changed && now != before && now == Some(View::Own) {
            outlet.catch_up(now_ms, &self.frames.past());
        }
    }

    pub(super) fn add(&mut self, now_ms: u64, mut outlet: PeerFeed) {
        if let FeedSource::Away(_) = self.source {
            outlet.catch_up(now_ms, &self.frames.past());
        }
        self.outlets.push(outlet);
        self.choose(now_ms, self.outlets.len() - 1);
    }

    /// A picture of a camera here.
    pub(super) fn unit(&mut self, now_ms: u64, view_id: u64, unit: VideoUnit) {
        if let FeedSource::Local(home) = &self.source {
            home.unit(now_ms, view_id, &Arc::new(unit), &self.frames, &mut self.outlets);
        }
    }

    /// Every few milliseconds: what is due goes on.
    pub(super) fn flow(&mut self, now_ms: u64, out: &mut DirectorOutputs) {
        match &mut self.source {
            FeedSource::Local(home) => home.keys(now_ms, &self.outlets, &self.frames, out),
            FeedSource::Away(intake) => {
                for (unit, age_ms) in intake.flow(now_ms, out) {
                    let unit = Arc::new(unit);
                    out.stats.units += 1;
                    self.outlets.iter_mut().for_each(|outlet| outlet.unit(now_ms, &unit));
                    self.frames.publish(now_ms.saturating_sub(age_ms), unit);
                }
                if self.frames.take_key_request() || self.outlets.iter().any(PeerFeed::needs_key) {
                    intake.ask_for_key(now_ms);
                }
            }
            FeedSource::NoCamera | FeedSource::NoRoute => {}
        }
        self.outlets.iter_mut().for_each(|outlet| outlet.flow(now_ms, out));
    }

    pub(super) fn close(self, out: &mut DirectorOutputs) {
        match self.source {
            FeedSource::Local(home) => home.close(out),
            FeedSource::Away(intake) => intake.close(out),
            FeedSource::NoCamera | FeedSource::NoRoute => {}
        }
    }
}
