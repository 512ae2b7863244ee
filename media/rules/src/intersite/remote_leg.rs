//! One end of a call between sites: the end that dials, or the one that is
//! called. One input in, outputs out. It refuses to tell its owner anything
//! after `Refused`, `Silent` or `Ended`, and to do anything after
//! [`Output::Over`].

use core::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::media::{AudioEndpoint, NegotiatedAudio};
use super::message::{
    CallKey, CloseReason, IntersiteMedia, IntersiteMessage, IntersiteSetup, MessageBody, short,
};
use super::order::{RemoteLegEvent, RemoteLegInput, RemoteLegOutput};
use super::sequencer::MessageSequencer;
use super::stream::StreamState;
use crate::sip::sdp::{Audio, SdpError, Session};

/// For the other end to hear that the call is over.
const CLOSE_TIMEOUT_MS: u64 = 10_000;
/// Until words that are not essential are let fall.
const UNACKED_HIGH_WATER_COUNT: usize = 48;
/// Without a stream for so long a call that rings is over, and one that is
/// talked.
pub const RINGING_STREAM_TIMEOUT_MS: u64 = 10_000;
pub const ESTABLISHED_STREAM_TIMEOUT_MS: u64 = 30_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum RemoteLegRole {
    Dials,
    IsCalled,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum RemoteLegState {
    Ringing,
    Talking,
    /// Our owner knows that it is over; the other end may not.
    Leaving {
        until_ms: u64,
    },
    Over,
}

/// What the other end wants of our bridge, and it has not answered yet.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct PendingChange {
    pub(super) offered: Audio,
    pub(super) until_ms: u64,
}

/// The state machine for one end of a call between sites.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RemoteLeg {
    pub(super) role: RemoteLegRole,
    pub(super) key: CallKey,
    pub(super) end: AudioEndpoint,
    pub(super) talk: MessageSequencer,
    #[serde(rename = "road")]
    pub(super) stream: StreamState,
    pub(super) state: RemoteLegState,
    pub(super) now_ms: u64,
    /// The number that the other end's frames carry, and ours.
    pub(super) channel: u16,
    pub(super) theirs: Option<u16>,
    /// Since when nothing was heard for want of a stream.
    pub(super) lost_ms: Option<u64>,
    /// Since when the oldest word has waited to be heard.
    pub(super) unheard_ms: Option<u64>,
    pub(super) tries: u32,
    /// There was a stream once.
    pub(super) opened: bool,
    pub(super) answer_by_ms: Option<u64>,
    pub(super) trying: bool,
    /// What our bridge offered, and the other end has not answered: first the
    /// call itself.
    #[serde(rename = "asked")]
    pub(super) remote_offer: Option<Box<Session>>,
    /// What it offered meanwhile.
    pub(super) waiting: Option<String>,
    #[serde(rename = "wanted")]
    pub(super) pending_change: Option<Box<PendingChange>>,
    #[serde(rename = "joined")]
    connected_audio: Option<(u16, NegotiatedAudio)>,
    /// The other end has said so, and that it is over comes next.
    #[serde(skip)]
    pub(super) completed_elsewhere: bool,
    #[serde(skip)]
    out: Vec<RemoteLegOutput>,
}

/// What a call to another site is.
#[derive(Debug, Clone)]
pub struct OutgoingSetup {
    pub key: CallKey,
    pub from: String,
    pub from_name: String,
    pub dialled: String,
    pub emergency: bool,
    pub max_forwards: u8,
    /// The local bridge's SDP offer.
    pub offer: String,
    /// The number that the other end's frames are to carry.
    pub channel: u16,
    pub answer_within_ms: u64,
}

impl RemoteLeg {
    fn new(
        now_ms: u64,
        role: RemoteLegRole,
        key: CallKey,
        end: AudioEndpoint,
        channel: u16,
    ) -> Self {
        Self {
            role,
            key,
            end,
            talk: MessageSequencer::new(),
            stream: StreamState::Up,
            state: RemoteLegState::Ringing,
            now_ms,
            channel,
            theirs: None,
            lost_ms: None,
            unheard_ms: None,
            tries: 0,
            opened: false,
            answer_by_ms: None,
            trying: false,
            remote_offer: None,
            waiting: None,
            pending_change: None,
            connected_audio: None,
            completed_elsewhere: false,
            out: Vec::new(),
        }
    }

    /// The end that dials.
    ///
    /// # Errors
    /// When the offer has nothing that the way carries.
    pub fn dial(
        now_ms: u64,
        dialling: OutgoingSetup,
        end: AudioEndpoint,
    ) -> Result<Self, SdpError> {
        let OutgoingSetup { key, channel, .. } = dialling;
        let mut far = Self::new(now_ms, RemoteLegRole::Dials, key, end, channel);
        let (session, capabilities) = far.end.read_offer(&dialling.offer)?;
        far.remote_offer = Some(Box::new(session));
        far.answer_by_ms = Some(now_ms.saturating_add(dialling.answer_within_ms));
        far.stream = StreamState::Down { retry_ms: now_ms };
        far.lost_ms = Some(now_ms);
        far.send(MessageBody::Setup(IntersiteSetup {
            call: key,
            from: dialling.from,
            from_name: dialling.from_name,
            dialled: dialling.dialled,
            emergency: dialling.emergency,
            max_forwards: dialling.max_forwards,
            media: IntersiteMedia { capabilities, channel },
        }));
        Ok(far)
    }

    /// The end that is called, with what it is to offer its bridge. `channel`: the
    /// number that the other end's frames are to carry.
    ///
    /// # Errors
    /// When the other telephone has nothing that the way carries.
    pub fn called(
        now_ms: u64,
        setup: &IntersiteSetup,
        channel: u16,
        end: AudioEndpoint,
    ) -> Result<(Self, String), SdpError> {
        let mut far = Self::new(now_ms, RemoteLegRole::IsCalled, setup.call, end, channel);
        let (offered, sdp) = far.end.offer(&setup.media.capabilities).ok_or(SdpError::NoFormat)?;
        far.pending_change = Some(Box::new(PendingChange { offered, until_ms: u64::MAX }));
        far.theirs = Some(setup.media.channel);
        far.talk.receive(1);
        far.request_acknowledgement();
        Ok((far, sdp))
    }

    /// The same end in other hands, as it was written down: without its stream, and perhaps
    /// without the last words. It and its bridge are found at `ip`.
    pub fn in_other_hands(mut self, ip: IpAddr) -> Self {
        let before = self.end.move_to(ip);
        if let Some((_, NegotiatedAudio { towards, .. })) = &mut self.connected_audio
            && towards.ip() == before
        {
            towards.set_ip(ip);
        }
        self.talk.change_hands();
        self.stream = StreamState::Down { retry_ms: self.now_ms };
        (self.lost_ms, self.tries, self.opened) = (Some(self.now_ms), 0, true);
        self
    }

    /// Names the leg, and whether the other end has dialled it.
    pub fn key(&self) -> (CallKey, bool) {
        (self.key, self.role == RemoteLegRole::IsCalled)
    }

    /// Whether anybody talks or rings.
    pub fn is_up(&self) -> bool {
        matches!(self.state, RemoteLegState::Ringing | RemoteLegState::Talking)
    }

    /// What to tell the end that dials when its call is not even taken up.
    pub fn refusal(code: u16, words: &str) -> IntersiteMessage {
        let code = if (400..=699).contains(&code) { code } else { 500 };
        let body = MessageBody::Refused { code, reason: short(words) };
        IntersiteMessage { number: 1, expects: 2, body }
    }

    /// What to tell an end that wants to go on with a call that nobody here knows.
    pub fn unknown_call() -> IntersiteMessage {
        IntersiteMessage { number: 0, expects: 1, body: MessageBody::Unknown }
    }

    /// Takes one input; [`Input::Begin`] before all others.
    pub fn step(&mut self, now_ms: u64, input: RemoteLegInput) -> Vec<RemoteLegOutput> {
        self.now_ms = self.now_ms.max(now_ms);
        if self.state != RemoteLegState::Over {
            self.take(input);
            self.due();
        }
        std::mem::take(&mut self.out)
    }

    fn take(&mut self, input: RemoteLegInput) {
        match input {
            RemoteLegInput::Command(command) => self.handle_command(command),
            RemoteLegInput::Frame(message) => self.frame(message),
            RemoteLegInput::Opened => self.opened(),
            RemoteLegInput::NotOpened => self.not_opened(),
            RemoteLegInput::Garbage => self.fault(),
            RemoteLegInput::Lost => self.lost(),
            RemoteLegInput::Resumed { expects } => self.resumed(expects),
            RemoteLegInput::Stop => self.close(CloseReason::Stopped),
            RemoteLegInput::Begin => {
                if let Some(joined) = self.connected_audio.take() {
                    self.connect_audio_again(joined);
                }
                if self.role == RemoteLegRole::IsCalled {
                    self.note(MessageBody::Ack);
                }
            }
            RemoteLegInput::Tick => {}
        }
    }

    /// When to send an [`Input::Tick`] at the latest.
    pub fn next_ms(&self) -> Option<u64> {
        let all = match self.state {
            RemoteLegState::Over => return None,
            RemoteLegState::Leaving { until_ms } => {
                [Some(until_ms), self.stream_due_ms(), None, None]
            }
            RemoteLegState::Ringing => {
                [self.lost_by_ms(), self.stream_due_ms(), self.answer_by_ms, None]
            }
            RemoteLegState::Talking => {
                let wanted = self.pending_change.as_ref().map(|wanted| wanted.until_ms);
                [self.lost_by_ms(), self.stream_due_ms(), wanted, None]
            }
        };
        // Nothing may be due: then the driver is woken by others.
        all.into_iter().flatten().min()
    }

    /// When it is over for want of a stream.
    fn lost_by_ms(&self) -> Option<u64> {
        let without = match self.state {
            RemoteLegState::Talking => ESTABLISHED_STREAM_TIMEOUT_MS,
            RemoteLegState::Ringing | RemoteLegState::Leaving { .. } | RemoteLegState::Over => {
                RINGING_STREAM_TIMEOUT_MS
            }
        };
        Some(self.lost_ms?.saturating_add(without))
    }

    fn due(&mut self) {
        let now_ms = self.now_ms;
        let is_due = |at_ms: Option<u64>| at_ms.is_some_and(|at_ms| now_ms >= at_ms);
        match self.state {
            RemoteLegState::Ringing if is_due(self.lost_by_ms()) => self.give_up_ringing(),
            RemoteLegState::Ringing if is_due(self.answer_by_ms) => {
                self.notify(RemoteLegEvent::NoAnswer);
                self.leave(MessageBody::Ended { why: CloseReason::HungUp });
            }
            RemoteLegState::Talking if is_due(self.lost_by_ms()) => {
                self.notify_lost();
                self.over();
            }
            RemoteLegState::Talking => {
                if self.pending_change.take_if(|wanted| now_ms >= wanted.until_ms).is_some() {
                    self.send(MessageBody::Decline { code: 500 });
                }
            }
            RemoteLegState::Leaving { until_ms } if now_ms >= until_ms => self.over(),
            RemoteLegState::Ringing | RemoteLegState::Leaving { .. } | RemoteLegState::Over => {}
        }
        self.handle_stream_due();
    }

    fn give_up_ringing(&mut self) {
        match self.role {
            RemoteLegRole::Dials => {
                self.notify_lost();
                // It may have been answered there meanwhile: nobody is left in the
                // line if the stream comes back.
                let by_ms = self
                    .lost_ms
                    .unwrap_or(self.now_ms)
                    .saturating_add(ESTABLISHED_STREAM_TIMEOUT_MS);
                self.leave(MessageBody::Ended { why: CloseReason::Lost });
                if self.state != RemoteLegState::Over {
                    self.state = RemoteLegState::Leaving { until_ms: by_ms };
                }
            }
            RemoteLegRole::IsCalled => {
                self.notify_lost();
                self.over();
            }
        }
    }

    /// A call that was never answered is refused, to the end that dials.
    fn notify_lost(&mut self) {
        let event = match (self.state, self.role) {
            (RemoteLegState::Ringing, RemoteLegRole::Dials) => {
                RemoteLegEvent::Refused { code: 480, reason: CloseReason::Lost.reason().into() }
            }
            _ => RemoteLegEvent::Ended { why: CloseReason::Lost },
        };
        self.notify(event);
    }

    /// Our owner is told, if it still listens.
    pub(super) fn notify(&mut self, event: RemoteLegEvent) {
        if matches!(self.state, RemoteLegState::Ringing | RemoteLegState::Talking) {
            self.out.push(RemoteLegOutput::Notify(event));
        }
    }

    pub(super) fn push(&mut self, output: RemoteLegOutput) {
        self.out.push(output);
    }

    /// Counts a word, and sends it when there is a stream.
    pub(super) fn send(&mut self, body: MessageBody) {
        if matches!(body, MessageBody::Info { .. })
            && self.talk.waiting() >= UNACKED_HIGH_WATER_COUNT
        {
            return;
        }
        match self.talk.send(body) {
            Ok(message) => {
                self.unheard_ms.get_or_insert(self.now_ms);
                if self.stream == StreamState::Up {
                    self.push(RemoteLegOutput::Send(message));
                }
            }
            // It has heard nothing for a long time, and is not going to.
            Err(_) => {
                self.notify_lost();
                self.over();
            }
        }
    }

    pub(super) fn note(&mut self, body: MessageBody) {
        if self.stream == StreamState::Up {
            let note: IntersiteMessage = self.talk.note(body);
            self.push(RemoteLegOutput::Send(note));
        }
    }

    /// The last word; it is over when that was heard.
    pub(super) fn leave(&mut self, body: MessageBody) {
        // First, so that nothing more is told, whatever becomes of the word.
        self.state =
            RemoteLegState::Leaving { until_ms: self.now_ms.saturating_add(CLOSE_TIMEOUT_MS) };
        self.send(body);
    }

    pub(super) fn over(&mut self) {
        if self.state != RemoteLegState::Over {
            self.state = RemoteLegState::Over;
            self.out.push(RemoteLegOutput::Over);
        }
    }

    /// Our owner, or our node, wants no more of it.
    pub(super) fn close(&mut self, why: CloseReason) {
        match (self.state, self.role) {
            (RemoteLegState::Ringing, RemoteLegRole::Dials)
                if !self.opened && self.stream != StreamState::Opening =>
            {
                self.over();
            }
            (RemoteLegState::Ringing, RemoteLegRole::IsCalled) => {
                let reason = "Service Unavailable".into();
                self.leave(MessageBody::Refused { code: 503, reason });
            }
            (RemoteLegState::Ringing, RemoteLegRole::Dials) | (RemoteLegState::Talking, _) => {
                self.leave(MessageBody::Ended { why });
            }
            (RemoteLegState::Leaving { .. } | RemoteLegState::Over, _) => {}
        }
    }

    /// The other end says what cannot be.
    pub(super) fn fault(&mut self) {
        match (self.state, self.role) {
            (RemoteLegState::Ringing, RemoteLegRole::Dials) => {
                self.notify(RemoteLegEvent::Refused {
                    code: 500,
                    reason: CloseReason::Fault.reason().into(),
                });
            }
            (RemoteLegState::Ringing, RemoteLegRole::IsCalled) | (RemoteLegState::Talking, _) => {
                self.notify(RemoteLegEvent::Ended { why: CloseReason::Fault });
            }
            (RemoteLegState::Leaving { .. } | RemoteLegState::Over, _) => return self.over(),
        }
        self.leave(MessageBody::Ended { why: CloseReason::Fault });
    }

    pub(super) fn connect_audio(&mut self, settled: NegotiatedAudio) {
        let Some(channel) = self.theirs else { return };
        let joined = (channel, settled);
        if self.connected_audio.as_ref() != Some(&joined) {
            self.connect_audio_again(joined);
        }
    }

    fn connect_audio_again(&mut self, joined: (u16, NegotiatedAudio)) {
        let NegotiatedAudio { telephone, towards } = joined.1;
        self.out.push(RemoteLegOutput::ConnectAudio { channel: joined.0, telephone, towards });
        self.connected_audio = Some(joined);
    }
}
