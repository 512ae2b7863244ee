//! IVR: calls that the node itself answers, as a mailbox does. It plays sounds, hears keys and
//! records. It knows no menus: whoever holds the session says what comes next. It refuses callers
//! without G.711.

mod port;
mod recording;

use std::net::IpAddr;
use std::pin::pin;

use bytes::Bytes;
use tokio::sync::mpsc;
use tokio::time::{Duration, Instant};
use weir_media_rules::dtmf::{self, Collector, DtmfMethod};
use weir_media_rules::intersite::{
    AudioCapabilities, AudioEndpoint, Path, RemoteLegCommand, RemoteLegEvent,
};
use weir_media_rules::leg::NotPlaced;
use weir_media_rules::sip::sdp::{Direction, PayloadKind, Session};
use weir_model::directory::Codec;
use weir_model::id::CallId;

use crate::intersite::RemoteCall;
use crate::leg::{DialOrder, random_call_id};
use crate::rtp::Ports;
use crate::rtp::mixer::LocalParticipant;
use crate::rtp::relay::Music;
use port::IvrPort;
pub use port::beep;

/// Commands and events of one call that were not looked at yet.
const QUEUE_MAX: usize = 16;
/// The voice is recorded in the telephone's own codec, or nearly.
const PATH: Path = Path { same: false, wide: false };

/// Where calls go that the node answers.
#[derive(Debug, Clone)]
pub struct IvrDialler {
    pub ports: Ports,
    pub calls: mpsc::Sender<IvrCall>,
}

impl IvrDialler {
    pub(crate) fn dial(&self, order: DialOrder) -> Result<RemoteCall, NotPlaced> {
        let ((events, told), (orders, commands)) =
            (mpsc::channel(QUEUE_MAX), mpsc::channel(QUEUE_MAX));
        // It ends with its node: nobody is told how it stands.
        let (status, _) = mpsc::channel(1);
        let id = id();
        let address: IpAddr = self.ports.address();
        let DialOrder { id: call, dial, from, from_name, offer, fallback_offer, .. } = order;
        let ports = self.ports.clone();
        let offers = [Some(offer), fallback_offer].into_iter().flatten().collect();
        let to = dial.number;
        let call = IvrCall { call, to, from, from_name, offers, ports, events, commands };
        self.calls.try_send(call).map_err(|_| NotPlaced::Full)?;
        Ok(RemoteCall::new(id, address, told, orders, status))
    }
}

fn id() -> u64 {
    let [a, b, c, d, ..] = random_call_id().0;
    u64::from(u32::from_be_bytes([a, b, c, d]) >> 1)
}

/// A call that rings. Dropped, it is refused.
#[derive(Debug)]
pub struct IvrCall {
    /// Of which this is the side that is called.
    pub call: CallId,
    pub to: String,
    pub from: String,
    pub from_name: String,
    /// SDP, the better one first.
    offers: Vec<String>,
    ports: Ports,
    events: mpsc::Sender<RemoteLegEvent>,
    commands: mpsc::Receiver<RemoteLegCommand>,
}

/// What ends a sound, or a recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IvrEvent {
    /// It was played to its end, or has recorded all that it may.
    Finished,
    Key(char),
    /// Nobody has spoken for a while.
    Silence,
    HungUp,
}

/// Only G.711 and keys.
fn narrow(mut session: Session) -> Session {
    session.audio.formats.retain(|format| {
        matches!(format.kind, PayloadKind::Pcma | PayloadKind::Pcmu | PayloadKind::Event)
    });
    session
}

fn capabilities() -> AudioCapabilities {
    let codecs = vec![Codec::Pcma, Codec::Pcmu];
    AudioCapabilities { codecs, events: true, direction: Direction::Both }
}

impl IvrCall {
    pub fn refuse(self, code: u16, reason: &str) {
        let refused = RemoteLegEvent::Refused { code, reason: reason.into() };
        // Whoever called is gone if there is no room.
        let _ = self.events.try_send(refused);
    }

    /// `None`: there is no codec or no port for it, and it was refused.
    pub fn answer(self) -> Option<IvrSession> {
        let Ok(port) = self.ports.pair() else {
            self.refuse(503, "线路已满，请稍后再拨 / all lines are taken; try again later");
            return None;
        };
        let mut endpoint = AudioEndpoint::new(id(), port.address(), PATH);
        let agreed = self.offers.iter().find_map(|offer| {
            let session = narrow(endpoint.read_offer(offer).ok()?.0);
            endpoint.answer(&session, &capabilities())
        });
        let Some((sdp, audio)) = agreed else {
            self.refuse(
                488,
                "话机没有 G.711 编码，请检查设置 / the telephone lacks G.711; set it up",
            );
            return None;
        };
        self.events.try_send(RemoteLegEvent::Answered { sdp }).ok()?;
        let port = IvrPort::new(port, audio)?;
        let Self { events, commands, .. } = self;
        let (keys, pressed) = (Collector::default(), None);
        let (began, is_over) = (Instant::now(), false);
        Some(IvrSession { endpoint, port, events, commands, keys, pressed, began, is_over })
    }
}

/// An answered call. Dropped, it is hung up.
#[derive(Debug)]
pub struct IvrSession {
    endpoint: AudioEndpoint,
    port: IvrPort,
    events: mpsc::Sender<RemoteLegEvent>,
    commands: mpsc::Receiver<RemoteLegCommand>,
    /// Some telephones tell a key in two ways.
    keys: Collector,
    /// While nothing was played.
    pressed: Option<char>,
    began: Instant,
    is_over: bool,
}

/// How a recording ends by itself.
#[derive(Debug, Clone, Copy)]
pub struct RecordingLimits {
    pub max: Duration,
    /// So long nobody may have spoken.
    pub silence: Duration,
}

impl IvrSession {
    /// Plays a sound. A key ends it.
    pub async fn play(&mut self, sound: &Music) -> IvrEvent {
        if let Some(key) = self.pressed.take() {
            return IvrEvent::Key(key);
        }
        self.port.play(sound);
        loop {
            if let Some(event) = self.step(None).await {
                self.port.stop();
                return event;
            }
            if !self.port.is_playing() {
                return IvrEvent::Finished;
            }
        }
    }

    /// Waits for something else. A key that is pressed meanwhile ends the next sound. `None`: the
    /// caller has hung up.
    pub async fn wait_for<T>(&mut self, work: impl Future<Output = T>) -> Option<T> {
        let mut work = pin!(work);
        loop {
            tokio::select! {
                biased;
                done = &mut work => return Some(done),
                event = self.step(None) => match event {
                    Some(IvrEvent::HungUp) => return None,
                    Some(IvrEvent::Key(key)) => self.pressed = Some(key),
                    _ => {}
                }
            }
        }
    }

    /// Waits for a key.
    pub async fn key(&mut self, within: Duration) -> IvrEvent {
        if let Some(key) = self.pressed.take() {
            return IvrEvent::Key(key);
        }
        let until = Instant::now() + within;
        while Instant::now() < until {
            if let Some(event) = self.step(None).await {
                return event;
            }
        }
        IvrEvent::Silence
    }

    /// From now on the caller hears this wherever nothing is played, and speaks into it.
    pub fn join(&mut self, sound: Option<LocalParticipant>) {
        self.port.join(sound);
    }

    /// Waits for a key, or until what was joined is over.
    pub async fn converse(&mut self) -> IvrEvent {
        if let Some(key) = self.pressed.take() {
            return IvrEvent::Key(key);
        }
        while self.port.is_joined() {
            if let Some(event) = self.step(None).await {
                return event;
            }
        }
        IvrEvent::Finished
    }

    /// Records what the caller says, in A-law, second by second into `blocks`, until `#` is
    /// pressed. It ends when these are not taken any more.
    pub async fn record(
        &mut self,
        limits: RecordingLimits,
        blocks: &mpsc::Sender<Bytes>,
    ) -> IvrEvent {
        let mut recorder = recording::Recorder::new(limits);
        let end = loop {
            match self.step(Some(&mut recorder)).await {
                // Another key is an accident, or a voice that sounds like one.
                None | Some(IvrEvent::Key('0'..='9' | '*' | 'A'..='D')) => {}
                Some(event) => break event,
            }
            if let Some(block) = recorder.next_block()
                && blocks.send(block).await.is_err()
            {
                break IvrEvent::Finished;
            }
            if let Some(event) = recorder.end() {
                break event;
            }
        };
        let rest = recorder.rest();
        if !rest.is_empty() {
            // Whoever wrote the others has ended; the caller of this knows.
            let _ = blocks.send(rest).await;
        }
        end
    }

    /// The next 20 ms.
    async fn step(&mut self, recorder: Option<&mut recording::Recorder>) -> Option<IvrEvent> {
        if self.is_over {
            return Some(IvrEvent::HungUp);
        }
        loop {
            tokio::select! {
                biased;
                command = self.commands.recv() => {
                    if let Some(event) = self.obey(command) {
                        return Some(event);
                    }
                }
                () = self.port.next_frame() => break,
            }
        }
        let (key, method) = self.port.step(recorder)?;
        self.count(key, method, 0)
    }

    fn count(&mut self, key: char, method: DtmfMethod, held_ms: u64) -> Option<IvrEvent> {
        let now_ms = u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.keys.record(now_ms, key, method, held_ms).map(IvrEvent::Key)
    }

    fn obey(&mut self, command: Option<RemoteLegCommand>) -> Option<IvrEvent> {
        match command {
            None | Some(RemoteLegCommand::HangUp { .. }) => {
                self.is_over = true;
                Some(IvrEvent::HungUp)
            }
            Some(RemoteLegCommand::Reinvite { sdp }) => {
                let session =
                    self.endpoint.read_offer(&sdp).ok().map(|(session, _)| narrow(session));
                let agreed =
                    session.and_then(|session| self.endpoint.answer(&session, &capabilities()));
                let answer = match agreed {
                    Some((sdp, audio)) => {
                        self.port.connect(audio);
                        RemoteLegEvent::ReinviteAccepted { sdp }
                    }
                    None => RemoteLegEvent::ReinviteRejected { code: 488 },
                };
                // Nobody who is gone waits for it.
                let _ = self.events.try_send(answer);
                None
            }
            Some(RemoteLegCommand::Info { content_type, body }) => {
                let key = dtmf::info::read(&content_type, &body)?;
                self.count(key.digit, DtmfMethod::Info, key.duration_ms.into())
            }
            // What the bridge says to callers only.
            Some(
                RemoteLegCommand::Ring { .. }
                | RemoteLegCommand::Answer { .. }
                | RemoteLegCommand::Refuse { .. }
                | RemoteLegCommand::AcceptReinvite { .. },
            ) => None,
        }
    }
}
