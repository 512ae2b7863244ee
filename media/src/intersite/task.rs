//! One call between sites: its owner's wishes, its stream and its time go into the
//! machine, and what that says is carried out, in order. Decides nothing.

use std::collections::VecDeque;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{BoxFuture, pending};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_util::sync::CancellationToken;
use weir_media_rules::intersite::RemoteLegEvent;
use weir_media_rules::intersite::{
    IntersiteMessage, RemoteLeg, RemoteLegCommand, RemoteLegInput, RemoteLegOutput,
};
use weir_model::id::{NodeId, SiteId};

use super::audio::AudioChannel;
use super::call::StatusRequest;
use super::call::{RemoteCall, SavedRemoteCall};
use super::registry::ResumedStream;
use super::stream::{IntersiteStream, NodeOfSite};
use crate::codec::TelephoneAudio;

/// What the owner has not taken yet.
const EVENTS_MAX: usize = 64;
/// What it wants and was not taken yet; it waits when there is more.
const COMMANDS_MAX: usize = 64;
/// Frames that the stream has not taken yet; beyond, it is as good as lost.
const FRAMES_MAX: usize = 256;
/// For a stream to open.
const STREAM_OPEN_TIMEOUT: Duration = Duration::from_secs(5);
/// For the last frames to leave, and for all to be said when the node stops.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long the task sleeps when nothing is due.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);

type OpeningStream = BoxFuture<'static, Result<IntersiteStream, String>>;
pub(super) type OpenStream = Box<dyn Fn(NodeId, Bytes) -> OpeningStream + Send + Sync>;

/// The task's ends of what it shares with its owner.
#[derive(Debug)]
pub(crate) struct TaskChannels {
    pub(crate) events: mpsc::Sender<RemoteLegEvent>,
    pub(crate) commands: mpsc::Receiver<RemoteLegCommand>,
    /// How it stands.
    status_requests: mpsc::Receiver<StatusRequest>,
}

impl TaskChannels {
    pub(crate) fn new(id: u64, peer: IpAddr) -> (Self, RemoteCall) {
        let (events, told) = mpsc::channel(EVENTS_MAX);
        let ((wants, commands), (asking, status_requests)) =
            (mpsc::channel(COMMANDS_MAX), mpsc::channel(1));
        (Self { events, commands, status_requests }, RemoteCall::new(id, peer, told, wants, asking))
    }
}

/// How it reaches the other site.
pub(super) struct RemoteSite {
    pub(super) site: SiteId,
    /// The node that drives it.
    pub(super) peer: NodeId,
    pub(super) peer_of: NodeOfSite,
    /// It may be another one now.
    pub(super) moves: watch::Receiver<()>,
    /// The end that dials opens streams; the other one is brought them.
    pub(super) open: Option<OpenStream>,
    pub(super) wires: Option<mpsc::Receiver<ResumedStream>>,
    pub(super) wire: Option<IntersiteStream>,
}

/// Drives one call between sites, and owns its stream and audio channel.
pub(super) struct RemoteCallTask {
    leg: RemoteLeg,
    audio_link: AudioChannel,
    /// What the audio link is joined to.
    connected_audio: Option<(u16, TelephoneAudio, SocketAddr)>,
    emergency: bool,
    began: Instant,
    /// How long it lasted in other hands.
    before_ms: u64,
    ends: TaskChannels,
    /// Nobody listens any more.
    ownerless: bool,
    site: RemoteSite,
    opening: Option<OpeningStream>,
    out: VecDeque<Bytes>,
    /// The node stops, and all must be said by then.
    stops_at: Option<Instant>,
}

impl RemoteCallTask {
    pub(super) fn new(
        leg: RemoteLeg,
        audio_link: AudioChannel,
        ends: TaskChannels,
        site: RemoteSite,
        emergency: bool,
        before_ms: u64,
    ) -> Self {
        Self {
            leg,
            audio_link,
            connected_audio: None,
            emergency,
            began: Instant::now(),
            before_ms,
            ends,
            ownerless: false,
            site,
            opening: None,
            out: VecDeque::new(),
            stops_at: None,
        }
    }

    fn now_ms(&self) -> u64 {
        let passed_ms = u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.before_ms.saturating_add(passed_ms)
    }

    /// As it stands.
    fn saved(&self) -> Option<SavedRemoteCall> {
        let port = self.audio_link.address()?.port();
        self.leg.is_up().then(|| SavedRemoteCall {
            site: self.site.site.clone(),
            emergency: self.emergency,
            channel: self.audio_link.channel(),
            port,
            leg: self.leg.clone(),
            at_ms: self.now_ms(),
        })
    }

    /// Another node drives the other site: whether that is new.
    fn goes_to(&mut self, peer: NodeId) -> bool {
        if peer == self.site.peer {
            return false;
        }
        if let Err(error) = self.audio_link.moved(peer) {
            tracing::warn!(%error, "the sound of a call does not follow it");
        }
        self.site.peer = peer;
        if let Some((channel, telephone, towards)) = self.connected_audio {
            self.audio_link.join(channel, telephone, Some(towards));
        }
        true
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        let mut input = Some(RemoteLegInput::Begin);
        loop {
            let mut next = input.take();
            while let Some(input) = next.take() {
                for output in self.leg.step(self.now_ms(), input) {
                    if matches!(output, RemoteLegOutput::Over) {
                        return self.leave().await;
                    }
                    // Only the first follow-up input counts; it tells the machine all that it
                    // needs.
                    next = next.or(self.carry_out(output));
                }
            }
            if self.stops_at.is_some_and(|at| Instant::now() >= at) {
                return;
            }
            input = self.next_input(&stop).await;
        }
    }

    /// The last words are still on their way.
    async fn leave(mut self) {
        let Some(wire) = self.site.wire.take() else { return };
        let out = std::mem::take(&mut self.out);
        let sent = async {
            for frame in out {
                if wire.outgoing.send(frame).await.is_err() {
                    return;
                }
            }
        };
        let _late_is_lost = timeout(CLOSE_TIMEOUT, sent).await;
    }

    fn carry_out(&mut self, output: RemoteLegOutput) -> Option<RemoteLegInput> {
        match output {
            RemoteLegOutput::Open { first } => {
                self.let_go();
                let Some(first) = bytes(&first) else { return Some(RemoteLegInput::NotOpened) };
                let opening = self.site.open.as_ref().map(|open| open(self.site.peer, first));
                self.opening = opening.map(|opening| -> OpeningStream {
                    Box::pin(async {
                        let late = || "it takes too long".to_owned();
                        timeout(STREAM_OPEN_TIMEOUT, opening).await.unwrap_or_else(|_| Err(late()))
                    })
                });
                self.opening.is_none().then_some(RemoteLegInput::NotOpened)
            }
            RemoteLegOutput::Send(message) => {
                self.out.extend(self.site.wire.as_ref().and_then(|_| bytes(&message)));
                (self.out.len() > FRAMES_MAX).then(|| {
                    self.let_go();
                    RemoteLegInput::Lost
                })
            }
            RemoteLegOutput::Cut => {
                self.let_go();
                None
            }
            RemoteLegOutput::Notify(event) => match self.ends.events.try_send(event) {
                Ok(()) => None,
                // An owner that takes nothing has forgotten the call.
                Err(_) => Some(RemoteLegInput::Command(RemoteLegCommand::HangUp { reason: None })),
            },
            RemoteLegOutput::ConnectAudio { channel, telephone, towards } => {
                let weir_media_rules::intersite::Telephone { codec, payload_type, event_type } =
                    telephone;
                let telephone = TelephoneAudio { codec, payload_type, event_type };
                self.connected_audio = Some((channel, telephone, towards));
                self.audio_link.join(channel, telephone, Some(towards));
                None
            }
            // Seen by whoever called this.
            RemoteLegOutput::Over => None,
        }
    }

    fn let_go(&mut self) {
        (self.site.wire, self.opening) = (None, None);
        self.out.clear();
    }

    /// Waits for what comes next.
    async fn next_input(&mut self, stop: &CancellationToken) -> Option<RemoteLegInput> {
        let in_ms = |ms: u64| Duration::from_millis(ms.saturating_sub(self.before_ms));
        let wake = self.leg.next_ms().map(|ms| self.began + in_ms(ms));
        let wake = wake.unwrap_or_else(|| Instant::now() + IDLE_INTERVAL);
        let wake = self.stops_at.map_or(wake, |at| at.min(wake));
        let remote_site = &mut self.site;
        let (incoming, outgoing) = match &mut remote_site.wire {
            Some(IntersiteStream { incoming, outgoing }) => (Some(incoming), Some(&*outgoing)),
            None => (None, None),
        };
        let (wires, opening) = (remote_site.wires.as_mut(), self.opening.as_mut());
        let waits = !self.out.is_empty();
        let turn = tokio::select! {
            biased;
            () = stop.cancelled(), if self.stops_at.is_none() => TaskInput::Stop,
            command = self.ends.commands.recv(), if !self.ownerless => TaskInput::Command(command),
            Some(asked) = self.ends.status_requests.recv() => TaskInput::StatusRequest(asked),
            Ok(()) = remote_site.moves.changed() => TaskInput::Moved,
            sent = send(outgoing, &mut self.out), if waits => TaskInput::Sent(sent),
            resumed = brought(wires) => TaskInput::Brought(resumed),
            opened = opened(opening) => TaskInput::Opened(opened),
            frame = heard(incoming) => TaskInput::Frame(frame),
            () = sleep_until(wake) => TaskInput::Woken,
        };
        self.handle_input(turn)
    }

    fn handle_input(&mut self, turn: TaskInput) -> Option<RemoteLegInput> {
        match turn {
            TaskInput::Stop => {
                self.stops_at = Some(Instant::now() + CLOSE_TIMEOUT);
                Some(RemoteLegInput::Stop)
            }
            TaskInput::Command(Some(command)) => Some(RemoteLegInput::Command(command)),
            TaskInput::Command(None) => {
                self.ownerless = true;
                Some(RemoteLegInput::Command(RemoteLegCommand::HangUp { reason: None }))
            }
            TaskInput::StatusRequest(asked) => {
                // Who is not told knows that it is over.
                if let Some(kept) = self.saved() {
                    let _gone = asked.send(kept);
                }
                None
            }
            TaskInput::Moved => {
                let peer = (self.site.peer_of)(&self.site.site)?;
                self.goes_to(peer).then(|| {
                    self.let_go();
                    RemoteLegInput::Lost
                })
            }
            TaskInput::Sent(true) => None,
            TaskInput::Sent(false) | TaskInput::Frame(None) => {
                self.let_go();
                Some(RemoteLegInput::Lost)
            }
            TaskInput::Brought(ResumedStream { from, expects, wire }) => {
                self.let_go();
                self.goes_to(from);
                self.site.wire = Some(wire);
                Some(RemoteLegInput::Resumed { expects })
            }
            TaskInput::Opened(Ok(wire)) => {
                (self.opening, self.site.wire) = (None, Some(wire));
                Some(RemoteLegInput::Opened)
            }
            TaskInput::Opened(Err(error)) => {
                self.opening = None;
                tracing::info!(error, "no stream to another site");
                Some(RemoteLegInput::NotOpened)
            }
            TaskInput::Frame(Some(frame)) => Some(match IntersiteMessage::read(&frame) {
                Ok(message) => RemoteLegInput::Frame(message),
                Err(error) => {
                    tracing::warn!(
                        %error,
                        "无法读懂另一站点的消息，请升级版本较旧的节点 / another site says what cannot be \
                         read; upgrade the older node"
                    );
                    RemoteLegInput::Garbage
                }
            }),
            TaskInput::Woken => Some(RemoteLegInput::Tick),
        }
    }
}

/// What came next.
enum TaskInput {
    Stop,
    Command(Option<RemoteLegCommand>),
    StatusRequest(StatusRequest),
    Moved,
    /// `false`: the stream takes nothing any more.
    Sent(bool),
    Brought(ResumedStream),
    Opened(Result<IntersiteStream, String>),
    Frame(Option<Bytes>),
    Woken,
}

fn bytes(message: &IntersiteMessage) -> Option<Bytes> {
    match message.bytes() {
        Ok(bytes) => Some(bytes.into()),
        Err(error) => {
            tracing::error!(%error, "a word between sites is too long");
            None
        }
    }
}

/// The first frame of the queue, once there is room for it.
async fn send(outgoing: Option<&mpsc::Sender<Bytes>>, out: &mut VecDeque<Bytes>) -> bool {
    let Some(outgoing) = outgoing else { return pending().await };
    let Ok(room) = outgoing.reserve().await else { return false };
    if let Some(frame) = out.pop_front() {
        room.send(frame);
    }
    true
}

/// Dropping an unfinished wait loses nothing; so below.
async fn brought(wires: Option<&mut mpsc::Receiver<ResumedStream>>) -> ResumedStream {
    match wires {
        Some(wires) => match wires.recv().await {
            Some(resumed) => resumed,
            None => pending().await,
        },
        None => pending().await,
    }
}

async fn opened(opening: Option<&mut OpeningStream>) -> Result<IntersiteStream, String> {
    match opening {
        Some(opening) => opening.await,
        None => pending().await,
    }
}

async fn heard(incoming: Option<&mut mpsc::Receiver<Bytes>>) -> Option<Bytes> {
    match incoming {
        Some(incoming) => incoming.recv().await,
        None => pending().await,
    }
}
