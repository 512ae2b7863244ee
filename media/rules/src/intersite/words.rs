//! What the two owners of a call want of each other, through the words between
//! their ends. Refuses two changes of one side at once: the later one waits.

use super::media::NegotiatedAudio;
use super::message::{
    AudioCapabilities, CloseReason, INFO_MAX_BYTES, IntersiteMedia, MessageBody, is_refusal, short,
};
use super::order::{RemoteLegCommand, RemoteLegEvent};
use super::remote_leg::{PendingChange, RemoteLeg, RemoteLegRole, RemoteLegState};
use crate::sip::reason::Reason;

/// For an owner to answer a change.
const CHANGE_ANSWER_TIMEOUT_MS: u64 = 20_000;
/// Least room of an INFO's kind, so that what we say can be read.
const KIND_MAX_BYTES: usize = 128;

/// Said before [`MessageBody::Ended`] to the end that rings in vain. An older one takes no INFO
/// before the answer, and goes by what follows.
fn completed_elsewhere() -> MessageBody {
    let body = format!("Reason: {}\r\n", Reason::CompletedElsewhere.value());
    // RFC 3420.
    MessageBody::Info { kind: "message/sipfrag".into(), body: body.into_bytes() }
}

fn closing(reason: Option<Reason>) -> CloseReason {
    match reason {
        Some(Reason::MediaLost) => CloseReason::Lost,
        Some(Reason::NodeStopped) => CloseReason::Stopped,
        Some(Reason::NotAcceptable) => CloseReason::Fault,
        Some(Reason::CompletedElsewhere | Reason::Preempted | Reason::Busy | Reason::Unreached)
        | None => CloseReason::HungUp,
    }
}

impl RemoteLeg {
    pub(super) fn handle_command(&mut self, command: RemoteLegCommand) {
        match (self.state, self.role) {
            (RemoteLegState::Leaving { .. } | RemoteLegState::Over, _) => {}
            (RemoteLegState::Ringing, RemoteLegRole::Dials) => match command {
                RemoteLegCommand::HangUp { reason } => {
                    if reason == Some(Reason::CompletedElsewhere) {
                        self.send(completed_elsewhere());
                    }
                    self.close(closing(reason));
                }
                // Nothing of this can come before the answer.
                RemoteLegCommand::Ring { .. }
                | RemoteLegCommand::Answer { .. }
                | RemoteLegCommand::Refuse { .. }
                | RemoteLegCommand::Reinvite { .. }
                | RemoteLegCommand::AcceptReinvite { .. }
                | RemoteLegCommand::Info { .. } => {}
            },
            (RemoteLegState::Ringing, RemoteLegRole::IsCalled) => {
                self.command_while_ringing(command)
            }
            (RemoteLegState::Talking, _) => self.command_while_established(command),
        }
    }

    fn command_while_ringing(&mut self, command: RemoteLegCommand) {
        match command {
            RemoteLegCommand::Ring { code, sdp } => self.ring(code, sdp.as_deref()),
            RemoteLegCommand::Answer { sdp } => self.answer(&sdp),
            RemoteLegCommand::Refuse { code, reason: words } => {
                let code = if is_refusal(code) { code } else { 500 };
                self.leave(MessageBody::Refused { code, reason: short(&words) });
            }
            RemoteLegCommand::HangUp { reason } => self.close(closing(reason)),
            RemoteLegCommand::Reinvite { .. }
            | RemoteLegCommand::AcceptReinvite { .. }
            | RemoteLegCommand::Info { .. } => {}
        }
    }

    fn ring(&mut self, code: u16, sdp: Option<&str>) {
        if let Some((capabilities, settled)) = sdp.and_then(|sdp| self.settle(sdp)) {
            let media = IntersiteMedia { capabilities, channel: self.channel };
            self.send(MessageBody::Early(media));
            self.connect_audio(settled);
            // At a 180 there may be none: the caller's own telephone rings until there is.
            if code != 180 {
                return;
            }
        }
        if (101..=199).contains(&code) {
            self.send(MessageBody::Ring { code });
        }
    }

    /// Our bridge's answer to what it was offered last.
    fn settle(&mut self, sdp: &str) -> Option<(AudioCapabilities, NegotiatedAudio)> {
        let wanted = self.pending_change.as_ref()?;
        self.end.read_answer(sdp, &wanted.offered).ok()
    }

    fn answer(&mut self, sdp: &str) {
        let Some((capabilities, settled)) = self.settle(sdp) else {
            self.notify(RemoteLegEvent::Ended { why: CloseReason::Fault });
            let reason = "Not Acceptable Here".into();
            return self.leave(MessageBody::Refused { code: 488, reason });
        };
        self.pending_change = None;
        self.state = RemoteLegState::Talking;
        let media = IntersiteMedia { capabilities, channel: self.channel };
        self.send(MessageBody::Answered(media));
        self.connect_audio(settled);
    }

    fn command_while_established(&mut self, command: RemoteLegCommand) {
        match command {
            RemoteLegCommand::Reinvite { sdp } => self.change(sdp),
            RemoteLegCommand::AcceptReinvite { sdp } => {
                let settled = self.settle(&sdp);
                if self.pending_change.take().is_none() {
                    return;
                }
                match settled {
                    Some((said, settled)) => {
                        self.send(MessageBody::Agree(said));
                        self.connect_audio(settled);
                    }
                    None => self.send(MessageBody::Decline { code: 488 }),
                }
            }
            RemoteLegCommand::Refuse { code, .. } => {
                if self.pending_change.take().is_some() {
                    let code = if (400..=699).contains(&code) { code } else { 500 };
                    self.send(MessageBody::Decline { code });
                }
            }
            RemoteLegCommand::Info { content_type, body } => {
                let plain =
                    content_type.bytes().all(|byte| byte.is_ascii_graphic() || byte == b' ');
                let short = content_type.len() <= KIND_MAX_BYTES && !content_type.is_empty();
                if plain && short && content_type.len() + body.len() <= INFO_MAX_BYTES {
                    self.send(MessageBody::Info { kind: content_type, body });
                }
            }
            RemoteLegCommand::HangUp { reason } => self.close(closing(reason)),
            RemoteLegCommand::Ring { .. } | RemoteLegCommand::Answer { .. } => {}
        }
    }

    fn change(&mut self, sdp: String) {
        if self.remote_offer.is_some() {
            // Every wish is answered, also one that a newer one took the place of.
            if self.waiting.replace(sdp).is_some() {
                self.notify(RemoteLegEvent::ReinviteRejected { code: 491 });
            }
            return;
        }
        match self.end.read_offer(&sdp) {
            Ok((session, said)) => {
                self.remote_offer = Some(Box::new(session));
                self.send(MessageBody::Change(said));
            }
            Err(error) => self.notify(RemoteLegEvent::ReinviteRejected { code: error.code() }),
        }
    }

    fn next_change(&mut self) {
        if let Some(sdp) = self.waiting.take() {
            self.change(sdp);
        }
    }

    /// A word of the other end, heard for the first time.
    pub(super) fn handle_message(&mut self, body: MessageBody) {
        match (self.state, self.role) {
            (RemoteLegState::Leaving { .. } | RemoteLegState::Over, _) => {}
            (RemoteLegState::Ringing, RemoteLegRole::Dials) => self.message_while_dialling(body),
            (RemoteLegState::Ringing, RemoteLegRole::IsCalled) => {
                if body == completed_elsewhere() {
                    self.completed_elsewhere = true;
                } else if let MessageBody::Ended { why } = body {
                    let elsewhere = self.completed_elsewhere && why == CloseReason::HungUp;
                    self.notify(match elsewhere {
                        true => RemoteLegEvent::CompletedElsewhere,
                        false => RemoteLegEvent::Ended { why },
                    });
                    self.over();
                }
            }
            (RemoteLegState::Talking, _) => self.message_while_established(body),
        }
    }

    fn message_while_dialling(&mut self, body: MessageBody) {
        match body {
            MessageBody::Ring { code } => {
                self.notify(RemoteLegEvent::Ringing { code, sdp: String::new() })
            }
            MessageBody::Early(media) => {
                if let Some(sdp) = self.sounds(&media) {
                    self.notify(RemoteLegEvent::Ringing { code: 183, sdp });
                }
            }
            MessageBody::Answered(media) => match self.sounds(&media) {
                Some(sdp) => {
                    self.remote_offer = None;
                    self.answer_by_ms = None;
                    self.send(MessageBody::Confirmed);
                    self.notify(RemoteLegEvent::Answered { sdp });
                    self.state = RemoteLegState::Talking;
                }
                None => {
                    let reason = "Not Acceptable Here".into();
                    self.notify(RemoteLegEvent::Refused { code: 488, reason });
                    self.leave(MessageBody::Ended { why: CloseReason::Fault });
                }
            },
            MessageBody::Refused { code, reason: words } => {
                self.notify(RemoteLegEvent::Refused { code, reason: words });
                self.over();
            }
            MessageBody::Ended { why } => {
                self.notify(RemoteLegEvent::Refused { code: 480, reason: why.reason().into() });
                self.over();
            }
            // These messages concern an answered call or the stream itself.
            MessageBody::Confirmed
            | MessageBody::Change(_)
            | MessageBody::Agree(_)
            | MessageBody::Decline { .. }
            | MessageBody::Info { .. }
            | MessageBody::Setup(_)
            | MessageBody::Ack
            | MessageBody::Resume { .. }
            | MessageBody::Unknown => {}
        }
    }

    /// The other side's sound: what our bridge is told of it.
    fn sounds(&mut self, media: &IntersiteMedia) -> Option<String> {
        let asked = self.remote_offer.as_ref()?;
        let (sdp, settled) = self.end.answer(asked, &media.capabilities)?;
        self.theirs = Some(media.channel);
        self.connect_audio(settled);
        Some(sdp)
    }

    fn message_while_established(&mut self, word: MessageBody) {
        match word {
            MessageBody::Confirmed if self.role == RemoteLegRole::IsCalled => {
                self.notify(RemoteLegEvent::Acked)
            }
            MessageBody::Change(said) => self.changed(&said),
            MessageBody::Agree(said) => {
                let Some(asked) = self.remote_offer.take() else { return };
                match self.end.answer(&asked, &said) {
                    Some((sdp, settled)) => {
                        self.connect_audio(settled);
                        self.notify(RemoteLegEvent::ReinviteAccepted { sdp });
                    }
                    None => self.notify(RemoteLegEvent::ReinviteRejected { code: 488 }),
                }
                self.next_change();
            }
            MessageBody::Decline { code } => {
                if self.remote_offer.take().is_some() {
                    self.notify(RemoteLegEvent::ReinviteRejected { code });
                    self.next_change();
                }
            }
            MessageBody::Info { kind: content_type, body } => {
                self.notify(RemoteLegEvent::Info { content_type, body })
            }
            // A refusal of what we took for answered: it is over as well.
            MessageBody::Refused { .. } => {
                self.notify(RemoteLegEvent::Ended { why: CloseReason::Fault });
                self.over();
            }
            MessageBody::Ended { why } => {
                self.notify(RemoteLegEvent::Ended { why });
                self.over();
            }
            // These messages concern an unanswered call or the stream itself.
            MessageBody::Confirmed
            | MessageBody::Ring { .. }
            | MessageBody::Early(_)
            | MessageBody::Answered(_)
            | MessageBody::Setup(_)
            | MessageBody::Ack
            | MessageBody::Resume { .. }
            | MessageBody::Unknown => {}
        }
    }

    fn changed(&mut self, said: &AudioCapabilities) {
        if self.pending_change.is_some() {
            // An honest end waits for our answer.
            return self.send(MessageBody::Decline { code: 491 });
        }
        match self.end.offer(said) {
            Some((offered, sdp)) => {
                let until_ms = self.now_ms.saturating_add(CHANGE_ANSWER_TIMEOUT_MS);
                self.pending_change = Some(Box::new(PendingChange { offered, until_ms }));
                self.notify(RemoteLegEvent::Reinvite { sdp });
            }
            None => self.send(MessageBody::Decline { code: 488 }),
        }
    }

    /// The other end has forgotten the call, or never knew it.
    pub(super) fn unknown(&mut self) {
        match self.state {
            RemoteLegState::Ringing => {
                let reason = "the other site knows nothing of the call".into();
                self.notify(RemoteLegEvent::Refused { code: 480, reason });
            }
            RemoteLegState::Talking => {
                self.notify(RemoteLegEvent::Ended { why: CloseReason::Lost })
            }
            RemoteLegState::Leaving { .. } | RemoteLegState::Over => {}
        }
        self.over();
    }
}
