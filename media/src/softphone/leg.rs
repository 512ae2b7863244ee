//! One call of a console, as rules: what its bridge is told, what its person sees,
//! and when its sound goes where. One input in, outputs out; time is an argument.
//! It refuses to tell the bridge anything after the call has ended, and to let a
//! person do what the call's state does not allow.

use std::net::SocketAddr;

use weir_media_rules::intersite::{
    AudioCapabilities, AudioEndpoint, CloseReason, NegotiatedAudio, Path, RemoteLegCommand,
    RemoteLegEvent, Telephone,
};
use weir_media_rules::sip::reason::Reason;
use weir_media_rules::sip::sdp::{Audio, Direction, PayloadKind, SdpError, Session};
use weir_model::directory::Codec;

use super::texts::ConsoleTexts;
use crate::intersite::{MERGED_STATUS, REFER_STATUS_TYPE};

/// For the far side to agree to a hold.
const HOLD_TIMEOUT_MS: u64 = 20_000;
/// A hold that was not agreed to is asked for again after this, so many times.
const HOLD_RETRY_DELAY_MS: u64 = 1_500;
const TRIES_MAX: u8 = 5;
/// Sound is coded anew where telephones have nothing in common with a browser,
/// and none of theirs is worth that but G.711.
const PATH: Path = Path { same: false, wide: false };

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ConsoleLegState {
    /// Out: nobody rings yet. In: never.
    Dialling,
    Ringing,
    Talking,
    Ended,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ConsoleLegOutput {
    Notify(RemoteLegEvent),
    /// The relay's sound looks like this, and it takes ours there.
    ConnectAudio(Telephone, SocketAddr),
    /// Send these keys beside the sound.
    Press(Vec<u8>),
}

/// The call's state does not allow it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WrongState;

/// A hold, or its end, that the far side has not answered.
#[derive(Debug, Clone)]
struct PendingHold {
    offered: Audio,
    is_held: bool,
    until_ms: u64,
}

/// The state machine of one call at a console.
#[derive(Debug)]
pub(super) struct ConsoleLeg {
    pub(super) out: bool,
    pub(super) state: ConsoleLegState,
    /// Its person holds it.
    pub(super) is_held: bool,
    /// The other side does.
    pub(super) is_held_by_remote: bool,
    /// Sound comes before the answer.
    pub(super) early: bool,
    pub(super) why: Option<ConsoleTexts>,
    /// Why the last transfer has left the call here.
    pub(super) transfer_failure: Option<ConsoleTexts>,
    end: AudioEndpoint,
    /// The bridge's offer of a call that rings here.
    remote_offer: Option<Box<Session>>,
    /// Ours, of a call that we make.
    offered: Option<Box<Audio>>,
    pending_hold: Option<Box<PendingHold>>,
    /// What the far side knows of our hold.
    notified_held: bool,
    retry_ms: Option<u64>,
    tries: u8,
    telephone: Option<Telephone>,
    outputs: Vec<ConsoleLegOutput>,
}

fn said(direction: Direction) -> AudioCapabilities {
    let codecs = vec![Codec::Opus, Codec::Pcma, Codec::Pcmu];
    AudioCapabilities { codecs, events: true, direction }
}

/// A browser speaks Opus: whoever knows that as well hears it as it is.
fn prefer_opus(session: &mut Session) {
    session.audio.formats.sort_by_key(|format| format.kind != PayloadKind::Opus);
}

/// The code of a key in RFC 4733 §3.2.
pub(super) fn key(digit: char) -> Option<u8> {
    let place = "0123456789*#".find(digit)?;
    u8::try_from(place).ok()
}

impl ConsoleLeg {
    fn new(out: bool, session: u64, at: SocketAddr) -> Self {
        Self {
            out,
            state: ConsoleLegState::Ringing,
            is_held: false,
            is_held_by_remote: false,
            early: false,
            why: None,
            transfer_failure: None,
            end: AudioEndpoint::new(session, at, PATH),
            remote_offer: None,
            offered: None,
            pending_hold: None,
            notified_held: false,
            retry_ms: None,
            tries: 0,
            telephone: None,
            outputs: Vec::new(),
        }
    }

    /// A call that the person makes, and its offer. `at`: where we take sound.
    ///
    /// # Errors
    /// Never, as long as there is a codec of ours.
    pub(super) fn dials(session: u64, at: SocketAddr) -> Result<(Self, String), SdpError> {
        let mut leg = Self::new(true, session, at);
        leg.state = ConsoleLegState::Dialling;
        let offer = leg.end.offer(&said(Direction::Both));
        let (offered, sdp) = offer.ok_or(SdpError::NoFormat)?;
        leg.offered = Some(Box::new(offered));
        Ok((leg, sdp))
    }

    /// A call that rings here.
    ///
    /// # Errors
    /// When the offer has nothing that a browser's sound could become.
    pub(super) fn rings(session: u64, at: SocketAddr, offer: &str) -> Result<Self, SdpError> {
        let mut leg = Self::new(false, session, at);
        let (mut session, _) = leg.end.read_offer(offer)?;
        prefer_opus(&mut session);
        leg.remote_offer = Some(Box::new(session));
        leg.notify(RemoteLegEvent::Ringing { code: 180, sdp: String::new() });
        Ok(leg)
    }

    pub(super) fn take(&mut self) -> Vec<ConsoleLegOutput> {
        std::mem::take(&mut self.outputs)
    }

    /// Whether its sound is heard, and the person's.
    pub(super) fn sounds(&self) -> Option<bool> {
        match self.state {
            ConsoleLegState::Talking if !self.is_held => Some(true),
            ConsoleLegState::Dialling | ConsoleLegState::Ringing if self.early => Some(false),
            ConsoleLegState::Talking
            | ConsoleLegState::Dialling
            | ConsoleLegState::Ringing
            | ConsoleLegState::Ended => None,
        }
    }

    pub(super) fn is_over(&self) -> bool {
        self.state == ConsoleLegState::Ended
    }

    fn notify(&mut self, event: RemoteLegEvent) {
        self.outputs.push(ConsoleLegOutput::Notify(event));
    }

    fn end(&mut self, why: ConsoleTexts) {
        self.state = ConsoleLegState::Ended;
        (self.is_held, self.is_held_by_remote, self.early) = (false, false, false);
        (self.pending_hold, self.retry_ms) = (None, None);
        self.why.get_or_insert(why);
    }

    fn join(&mut self, settled: &NegotiatedAudio) {
        self.telephone = Some(settled.telephone);
        self.outputs.push(ConsoleLegOutput::ConnectAudio(settled.telephone, settled.towards));
    }

    /// What our side wants, whatever the far side leaves room for.
    fn will(&self) -> Direction {
        if self.is_held { Direction::SendOnly } else { Direction::Both }
    }

    /// What the bridge wants.
    pub(super) fn handle_command(&mut self, now_ms: u64, command: RemoteLegCommand) {
        match command {
            _ if self.is_over() => {}
            RemoteLegCommand::Ring { code, sdp } => self.remote_rings(code, sdp.as_deref()),
            RemoteLegCommand::Answer { sdp } => self.remote_answers(now_ms, &sdp),
            RemoteLegCommand::Refuse { code, reason: words } => match self.state {
                ConsoleLegState::Dialling | ConsoleLegState::Ringing => {
                    self.end(ConsoleTexts::of_refusal(code, &words))
                }
                ConsoleLegState::Talking | ConsoleLegState::Ended => self.declined(now_ms),
            },
            RemoteLegCommand::Reinvite { sdp } => self.remote_changes(&sdp),
            RemoteLegCommand::AcceptReinvite { sdp } => self.agreed(now_ms, &sdp),
            // It hangs up after a transfer, as a telephone does.
            RemoteLegCommand::Info { content_type, body } if content_type == REFER_STATUS_TYPE => {
                let why = match String::from_utf8_lossy(&body).parse::<u16>() {
                    Ok(200) => ConsoleTexts::transferred(),
                    Ok(MERGED_STATUS) => ConsoleTexts::merged(),
                    status => {
                        let failed = status.ok().filter(|code| *code >= 300);
                        self.transfer_failure = failed.map(ConsoleTexts::not_transferred);
                        return;
                    }
                };
                self.notify(RemoteLegEvent::Ended { why: CloseReason::HungUp });
                self.end(why);
            }
            // A browser has no use for it.
            RemoteLegCommand::Info { .. } => {}
            RemoteLegCommand::HangUp { reason } => {
                let elsewhere = reason == Some(Reason::CompletedElsewhere);
                let words = match (self.state, self.out) {
                    (ConsoleLegState::Ringing, false) if elsewhere => ConsoleTexts::elsewhere(),
                    (ConsoleLegState::Ringing, false) => ConsoleTexts::missed(),
                    _ if reason == Some(Reason::Preempted) => ConsoleTexts::preempted(),
                    _ if reason == Some(Reason::Busy) => ConsoleTexts::of_refusal(486, ""),
                    _ if reason == Some(Reason::Unreached) => ConsoleTexts::of_refusal(480, ""),
                    _ => ConsoleTexts::hung_up_there(),
                };
                self.end(words);
            }
        }
    }

    fn remote_rings(&mut self, code: u16, sdp: Option<&str>) {
        let waits = matches!(self.state, ConsoleLegState::Dialling | ConsoleLegState::Ringing);
        let Some(offered) = self.offered.as_ref().filter(|_| waits) else { return };
        if code != 183 || self.state == ConsoleLegState::Ringing {
            self.state = ConsoleLegState::Ringing;
        }
        let heard = sdp.map(|sdp| self.end.read_answer(sdp, offered));
        match heard {
            Some(Ok((_, settled))) => {
                self.early = true;
                self.join(&settled);
            }
            Some(Err(_)) => {}
            // What it hears next is its own ringing tone.
            None => self.early = false,
        }
    }

    fn remote_answers(&mut self, now_ms: u64, sdp: &str) {
        let waits = matches!(self.state, ConsoleLegState::Dialling | ConsoleLegState::Ringing);
        let Some(offered) = self.offered.take().filter(|_| waits) else { return };
        match self.end.read_answer(sdp, &offered) {
            Ok((said, settled)) => {
                (self.state, self.early) = (ConsoleLegState::Talking, false);
                self.is_held_by_remote = !said.direction.receives();
                self.join(&settled);
                self.notify(RemoteLegEvent::Acked);
                self.settle(now_ms);
            }
            Err(_) => {
                self.notify(RemoteLegEvent::Ended { why: CloseReason::Fault });
                self.end(ConsoleTexts::of_refusal(488, ""));
            }
        }
    }

    /// The far side wants another session.
    fn remote_changes(&mut self, sdp: &str) {
        if self.state != ConsoleLegState::Talking || self.pending_hold.is_some() {
            return self.notify(RemoteLegEvent::ReinviteRejected { code: 491 });
        }
        let answered = self.end.read_offer(sdp).ok().and_then(|(mut session, heard)| {
            prefer_opus(&mut session);
            let answer = self.end.answer(&session, &said(self.will()))?;
            Some((heard.direction, answer))
        });
        match answered {
            Some((direction, (sdp, settled))) => {
                self.is_held_by_remote = !direction.receives();
                self.join(&settled);
                self.notify(RemoteLegEvent::ReinviteAccepted { sdp });
            }
            None => self.notify(RemoteLegEvent::ReinviteRejected { code: 488 }),
        }
    }

    /// The far side agrees to what we wanted.
    fn agreed(&mut self, now_ms: u64, sdp: &str) {
        let Some(wanted) = self.pending_hold.take() else { return };
        match self.end.read_answer(sdp, &wanted.offered) {
            Ok((_, settled)) => {
                (self.notified_held, self.tries) = (wanted.is_held, 0);
                self.join(&settled);
                self.settle(now_ms);
            }
            Err(_) => self.try_again(now_ms),
        }
    }

    fn declined(&mut self, now_ms: u64) {
        if self.pending_hold.take().is_some() {
            self.try_again(now_ms);
        }
    }

    /// The far side asked at the same time, or does not like to be held: its
    /// person hears nothing either way.
    fn try_again(&mut self, now_ms: u64) {
        self.tries = self.tries.saturating_add(1);
        if self.tries < TRIES_MAX {
            self.retry_ms = Some(now_ms.saturating_add(HOLD_RETRY_DELAY_MS));
        }
    }

    /// Tells the far side of a hold that it does not know of.
    fn settle(&mut self, now_ms: u64) {
        self.retry_ms = None;
        if self.state != ConsoleLegState::Talking
            || self.pending_hold.is_some()
            || self.notified_held == self.is_held
        {
            return;
        }
        let Some((offered, sdp)) = self.end.offer(&said(self.will())) else { return };
        let until_ms = now_ms.saturating_add(HOLD_TIMEOUT_MS);
        self.pending_hold =
            Some(Box::new(PendingHold { offered, is_held: self.is_held, until_ms }));
        self.notify(RemoteLegEvent::Reinvite { sdp });
    }

    /// The person answers.
    pub(super) fn answer(&mut self) -> Result<(), WrongState> {
        if self.out || self.state != ConsoleLegState::Ringing {
            return Err(WrongState);
        }
        let asked = self.remote_offer.take().ok_or(WrongState)?;
        let Some((sdp, settled)) = self.end.answer(&asked, &said(Direction::Both)) else {
            self.notify(RemoteLegEvent::Refused { code: 488, reason: "no codec in common".into() });
            self.end(ConsoleTexts::of_refusal(488, ""));
            return Ok(());
        };
        self.state = ConsoleLegState::Talking;
        self.is_held_by_remote = !asked.audio.direction.receives();
        self.join(&settled);
        self.notify(RemoteLegEvent::Answered { sdp });
        Ok(())
    }

    /// The person hangs up, cancels or refuses.
    pub(super) fn hang_up(&mut self) -> Result<(), WrongState> {
        match (self.state, self.out) {
            (ConsoleLegState::Ended, _) => return Err(WrongState),
            (ConsoleLegState::Ringing, false) => {
                self.notify(RemoteLegEvent::Refused {
                    code: 603,
                    reason: "refused at the console".into(),
                });
                self.end(ConsoleTexts::refused_here());
            }
            (
                ConsoleLegState::Dialling | ConsoleLegState::Ringing | ConsoleLegState::Talking,
                _,
            ) => {
                self.notify(RemoteLegEvent::Ended { why: CloseReason::HungUp });
                self.end(ConsoleTexts::hung_up_here());
            }
        }
        Ok(())
    }

    pub(super) fn hold(&mut self, now_ms: u64, held: bool) -> Result<(), WrongState> {
        if self.state != ConsoleLegState::Talking {
            return Err(WrongState);
        }
        (self.is_held, self.tries) = (held, 0);
        self.settle(now_ms);
        Ok(())
    }

    /// Keys, beside the sound or, to who knows no events, as INFO.
    pub(super) fn press(&mut self, digits: &str) -> Result<(), WrongState> {
        let telephone =
            self.telephone.filter(|_| self.state == ConsoleLegState::Talking && !self.is_held);
        let telephone = telephone.ok_or(WrongState)?;
        if telephone.event_type.is_some() {
            self.outputs.push(ConsoleLegOutput::Press(digits.chars().filter_map(key).collect()));
            return Ok(());
        }
        for digit in digits.chars() {
            let body = format!("Signal={digit}\r\nDuration=100\r\n").into_bytes();
            self.notify(RemoteLegEvent::Info {
                content_type: "application/dtmf-relay".into(),
                body,
            });
        }
        Ok(())
    }

    /// The browser is gone, or the node stops; nobody hung up.
    pub(super) fn lose(&mut self, why: CloseReason) {
        match (self.state, self.out) {
            (ConsoleLegState::Ended, _) => return,
            (ConsoleLegState::Ringing, false) => {
                self.notify(RemoteLegEvent::Refused { code: 480, reason: why.reason().into() });
            }
            // Who only dials has nobody in the line.
            (ConsoleLegState::Dialling | ConsoleLegState::Ringing, _) => {
                self.notify(RemoteLegEvent::Ended { why: CloseReason::HungUp });
            }
            (ConsoleLegState::Talking, _) => self.notify(RemoteLegEvent::Ended { why }),
        }
        self.end(ConsoleTexts::lost());
    }

    pub(super) fn next_ms(&self) -> Option<u64> {
        let wanted = self.pending_hold.as_ref().map(|wanted| wanted.until_ms);
        [wanted, self.retry_ms].into_iter().flatten().min()
    }

    pub(super) fn tick(&mut self, now_ms: u64) {
        if self.pending_hold.take_if(|wanted| now_ms >= wanted.until_ms).is_some() {
            self.try_again(now_ms);
        }
        if self.retry_ms.is_some_and(|at_ms| now_ms >= at_ms) {
            self.settle(now_ms);
        }
    }
}
