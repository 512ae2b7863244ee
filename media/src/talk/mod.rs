//! Talk groups and radios with their sockets. One thread runs `weir_media_rules::talk` every 20 ms
//! for all terminals of the site, and each terminal's call is a task of its owner. Who is in which
//! group is told to it.

mod call;
mod io;
mod member;
mod outgoing;
mod speaker;
mod worker;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::thread;
use weir_media_rules::paging::VoiceFrame;
pub use weir_media_rules::talk::{
    BurstEnd, EndedBurst, FloorStatus, GroupSetup, KeyState, Membership, TalkEvent, TalkMessage,
    TerminalId, TerminalKind, TerminalStatus,
};
use weir_model::codec;
use weir_model::directory::RadioKind;
use weir_model::id::SiteId;

pub use crate::leg::OutgoingRadioCall;
pub use crate::leg::SavedTalkMember;
pub use call::{RingFailure, TalkDial};
pub use member::{MemberEnd, TalkMember};
pub use speaker::LiveSpeakerFailure;

use crate::audio::Clip;
use crate::call::CallSave;
use crate::codec::g711;
use crate::conference::{Ask, PeerOf};
use crate::intersite::audio::IntersiteAudioThread;
use crate::leg::Dialler;
use crate::recording::CallRecorder;
use crate::rtp::Ports;
use worker::{TalkCommands, TalkWorker};

const COMMAND_TIMEOUT: Duration = Duration::from_secs(2);
/// For the floor to be free; the rules give up first.
const ANNOUNCEMENT_GRANT_TIMEOUT: Duration = Duration::from_secs(100);
/// Against the jitter of a satellite telephone's way.
const SATELLITE_JITTER_DELAY_MS: u32 = 120;

/// What talk groups are made of.
pub struct TalkParts {
    pub site: SiteId,
    pub dialler: Dialler,
    pub ports: Ports,
    pub audio_links: IntersiteAudioThread,
    pub ask: Ask,
    pub peer_of: PeerOf,
    pub recorder: Option<CallRecorder>,
    /// What finds no room here is lost.
    pub events: mpsc::Sender<TalkEvent>,
    /// Weak, because its task ends with the last sender, and the node waits for that.
    pub saves: mpsc::WeakSender<CallSave>,
}

/// What the thread shows of itself.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkStatus {
    pub floors: Vec<FloorStatus>,
    pub terminals: BTreeMap<TerminalId, TerminalStatus>,
    /// The sites that groups are shared with, and how many of those groups have a speaker.
    pub links: BTreeMap<SiteId, u32>,
}

/// A handle; clones share the thread.
#[derive(Clone)]
pub struct TalkThread(Arc<TalkShared>);

struct TalkShared {
    parts: TalkParts,
    commands: TalkCommands,
    status: watch::Sender<Arc<TalkStatus>>,
    last_terminal: AtomicU64,
    tasks: TaskTracker,
}

/// Decodes an A-law clip into frames.
fn frames(clip: &Clip) -> Vec<VoiceFrame> {
    let frames = clip.payload.as_chunks().0.iter();
    frames.map(|frame| frame.map(g711::a_decode)).collect()
}

/// Takes a terminal out when it is dropped.
struct TerminalGuard(TalkThread, TerminalId);

impl Drop for TerminalGuard {
    fn drop(&mut self) {
        let id = self.1;
        self.0.0.commands.push_always(move |worker| worker.remove(id));
    }
}

impl TalkThread {
    /// To be called within a runtime. The thread ends with `stop`, and `tasks` waits for it.
    ///
    /// # Errors
    /// When the host has no thread left.
    pub fn start(
        parts: TalkParts,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> std::io::Result<Self> {
        let (commands, status, last_terminal) = Default::default();
        let tasks = tasks.clone();
        let shared = Arc::new(TalkShared { parts, commands, status, last_terminal, tasks });
        let (inside, runtime) = (shared.clone(), tokio::runtime::Handle::current());
        let thread = std::thread::Builder::new().name("weir-talk".into()).spawn(move || {
            let _entered = runtime.enter();
            thread::run("talk", &inside.commands.restarts, TalkWorker::new(inside.clone()));
        })?;
        shared.commands.set_thread(thread.thread().clone());
        let stopping = shared.clone();
        shared.tasks.spawn(async move {
            stop.cancelled().await;
            stopping.commands.stop();
            let joined = tokio::task::spawn_blocking(move || thread.join());
            if !matches!(joined.await, Ok(Ok(()))) {
                tracing::error!("对讲线程异常退出 / the thread of talk groups has failed");
            }
        });
        Ok(Self(shared))
    }

    pub fn status(&self) -> watch::Receiver<Arc<TalkStatus>> {
        self.0.status.subscribe()
    }

    /// How often the thread has failed and begun anew.
    pub fn restarts(&self) -> u64 {
        self.0.commands.restarts.deaths()
    }

    /// A group without sites is a call to a radio, which the exchange records.
    pub fn set_groups(&self, groups: BTreeMap<String, GroupSetup>) {
        self.0.commands.push_always(|worker| worker.set_groups(groups));
    }

    pub fn set_reach(&self, reach: BTreeSet<SiteId>) {
        self.0.commands.push_always(|worker| worker.set_reach(reach));
    }

    pub fn set_terminal(
        &self,
        id: TerminalId,
        number: String,
        kind: TerminalKind,
        memberships: Vec<Membership>,
    ) {
        self.0.commands.push_always(move |worker| {
            // Its call may have ended meanwhile.
            let Some(terminal) = worker.io.terminals.get_mut(&id) else { return };
            if matches!(&kind, TerminalKind::Radio(radio) if radio.kind == RadioKind::Satellite) {
                terminal.port.set_jitter_ms(SATELLITE_JITTER_DELAY_MS);
            }
            let has_keys =
                matches!(&kind, TerminalKind::Radio(radio) if radio.emergency_dtmf.is_some());
            terminal.port.always_detect_tones(has_keys);
            worker.site.set_terminal(worker.now_ms, id, &number, kind, memberships);
        });
    }

    /// A console's key: the number of the press, its group while it is down, and whether it is an
    /// emergency.
    pub fn set_key(&self, id: TerminalId, key: (u64, Option<String>, bool)) {
        self.0.commands.push(move |worker| worker.site.set_key(worker.now_ms, id, key));
    }

    fn release_key(&self, id: TerminalId) {
        self.0.commands.push(move |worker| worker.site.release_key(worker.now_ms, id));
    }

    fn new_terminal(&self) -> TerminalGuard {
        let id = self.0.last_terminal.fetch_add(1, Ordering::Relaxed);
        TerminalGuard(self.clone(), TerminalId(id))
    }

    /// Plays a clip in A-law once the floor is free; whether all of it was played. Dropped, it
    /// stops.
    pub async fn announce(&self, into: Membership, clip: &Clip) -> bool {
        let (terminal, (done, announced)) = (self.new_terminal(), oneshot::channel());
        let (id, frames) = (terminal.1, frames(clip));
        self.0.commands.push(move |worker| {
            worker.announcements.insert(id, done);
            worker.site.announce(worker.now_ms, id, into, &frames);
        });
        let within = ANNOUNCEMENT_GRANT_TIMEOUT + 2 * Duration::from_millis(clip.ms.into());
        matches!(timeout(within, announced).await, Ok(Ok(true)))
    }

    /// Answers another site. Empty: it asks again.
    pub async fn handle_request(&self, from: SiteId, body: &[u8]) -> Bytes {
        let Ok(message) = codec::decode::<TalkMessage>(body) else { return Bytes::new() };
        let (reply, replied) = oneshot::channel();
        self.0.commands.push(move |worker| {
            let TalkWorker { site, io, now_ms, .. } = worker;
            site.handle_message(*now_ms, &from, &message, io);
            let _nobody_waits = reply.send(site.reply(*now_ms, &from, io));
        });
        let reply = timeout(COMMAND_TIMEOUT, replied).await.ok().and_then(Result::ok);
        reply.and_then(|reply| codec::encode(&reply).ok()).map(Bytes::from).unwrap_or_default()
    }
}
