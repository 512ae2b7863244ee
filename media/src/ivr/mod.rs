//! IVR: calls that the node itself answers, as a mailbox does. It plays sounds, hears keys and
//! records. It knows no menus: whoever holds the session says what comes next. It refuses callers
//! without G.711.

mod port;
mod recording;

use std::collections::VecDeque;
use std::pin::pin;

use bytes::Bytes;
use tokio::sync::mpsc;
use tokio::time::{Duration, Instant};
use weir_media_rules::dtmf::{self, Collector, DtmfMethod};
use weir_media_rules::intersite::{
    AudioCapabilities, AudioEndpoint, Path, RemoteLegCommand, RemoteLegEvent,
};
use weir_media_rules::sip::sdp::{Direction, PayloadKind, Session};
use weir_model::directory::Codec;

use crate::audio::Music;
pub use crate::audio::beep;
pub use crate::leg::{IvrCall, IvrDialler};
use crate::leg::{IvrSlot, SavedIvrCall, random_session_id};
use crate::rtp::MediaPort;
use crate::rtp::local_participant::LocalParticipant;
use port::IvrPort;
pub use weir_media_rules::busy_tone::BusyToneDetector;
pub use weir_media_rules::steady_tone::SteadyToneDetector;
use weir_model::both;

/// Keys that are kept while the session waits for something else.
const PRESSED_MAX: usize = 32;
/// The voice is recorded in the telephone's own codec, or nearly.
const PATH: Path = Path { same: false, wide: false };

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

    /// What its session said last, in the life before. `None`: the call is new.
    pub fn resume_state(&self) -> Option<&str> {
        self.resumed.as_ref()?.0.resume_state.as_deref()
    }

    /// `None`: there is no codec or no port for it, and it was refused.
    pub fn answer(self) -> Option<IvrSession> {
        self.answer_resumably(None)
    }

    /// With a resume state the call outlives this node.
    pub fn answer_resumably(mut self, resume_state: Option<String>) -> Option<IvrSession> {
        if let Some((mut saved, port)) = self.resumed.take().map(|resumed| *resumed) {
            // The relay has moved with it.
            saved.endpoint.move_to(port.address().ip());
            saved.audio.towards.set_ip(port.address().ip());
            return self.into_session(saved, port);
        }
        let Ok(port) = self.ports.pair() else {
            self.refuse(503, both!("线路已满，请稍后再拨", "all lines are taken; try again later"));
            return None;
        };
        let mut endpoint = AudioEndpoint::new(random_session_id(), port.address(), PATH);
        let agreed = self.offers.iter().find_map(|offer| {
            let session = narrow(endpoint.read_offer(offer).ok()?.0);
            endpoint.answer(&session, &capabilities())
        });
        let Some((sdp, audio)) = agreed else {
            self.refuse(
                488,
                both!("话机没有 G.711 编码，请检查设置", "the telephone lacks G.711; set it up"),
            );
            return None;
        };
        let (call, to, from) = (self.call, self.to.clone(), self.from.clone());
        let saved = SavedIvrCall {
            port: port.address().port(),
            call,
            to,
            from,
            endpoint,
            audio,
            resume_state,
        };
        let session = self.into_session(saved, port)?;
        session.events.try_send(RemoteLegEvent::Answered { sdp }).ok()?;
        Some(session)
    }

    fn into_session(self, saved: SavedIvrCall, port: MediaPort) -> Option<IvrSession> {
        let (endpoint, port) = (saved.endpoint.clone(), IvrPort::new(port, saved.audio.clone())?);
        let Self { events, commands, slot, .. } = self;
        slot.change(|slot| *slot = Some(saved));
        let (keys, pressed) = (Collector::default(), VecDeque::new());
        let (began, is_over) = (Instant::now(), false);
        Some(IvrSession { endpoint, port, events, commands, slot, keys, pressed, began, is_over })
    }
}

/// An answered call. Dropped, it is hung up.
#[derive(Debug)]
pub struct IvrSession {
    endpoint: AudioEndpoint,
    port: IvrPort,
    events: mpsc::Sender<RemoteLegEvent>,
    commands: mpsc::Receiver<RemoteLegCommand>,
    slot: IvrSlot,
    /// Some telephones tell a key in two ways.
    keys: Collector,
    /// While nothing was played.
    pressed: VecDeque<char>,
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
        if let Some(key) = self.pressed.pop_front() {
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

    /// The same, but the key is left for whatever listens next. `false`: the caller has hung up.
    pub async fn play_until_key(&mut self, sound: &Music) -> bool {
        let end = self.play(sound).await;
        if let IvrEvent::Key(key) = end {
            self.pressed.push_front(key);
        }
        end != IvrEvent::HungUp
    }

    /// Begins a sound, which goes on while something else is waited for.
    pub fn play_meanwhile(&mut self, sound: &Music) {
        self.port.play(sound);
    }

    pub fn has_hung_up(&self) -> bool {
        self.is_over
    }

    /// From now on this goes round wherever nothing else is played.
    pub fn set_music(&mut self, music: Option<Music>) {
        self.port.stop();
        self.port.set_music(music);
    }

    /// It is saved with the call's next change.
    pub fn set_resume_state(&self, resume_state: String) {
        self.slot.change(|slot| {
            slot.iter_mut().for_each(|saved| saved.resume_state = Some(resume_state.clone()))
        });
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
                    Some(IvrEvent::Key(key)) if self.pressed.len() < PRESSED_MAX => {
                        self.pressed.push_back(key);
                    }
                    _ => {}
                }
            }
        }
    }

    /// Waits for a key.
    pub async fn key(&mut self, within: Duration) -> IvrEvent {
        if let Some(key) = self.pressed.pop_front() {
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
        if let Some(key) = self.pressed.pop_front() {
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
    /// pressed. It ends when these are not taken any more. An exchange's tone counts as hanging
    /// up.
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
                        self.slot.change(|slot| {
                            if let Some(saved) = slot {
                                (saved.endpoint, saved.audio) =
                                    (self.endpoint.clone(), audio.clone());
                            }
                        });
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
