//! Calling one person out: ring, speak as soon as somebody answers, again and
//! again until the right key is pressed. Neither ringing nor an answer is an
//! acknowledgement: colour-ring, secretary services and voice-mail do both. It
//! refuses to ring longer than it was told to, or to talk to a machine for
//! ever.

#[cfg(test)]
mod tests;

/// Silence between two repetitions of the announcement.
pub const REPEAT_DELAY_MS: u64 = 800;
/// The announcement is heard so often before nobody is believed to listen.
pub const PLAYS_MIN: u64 = 3;
/// Shortest and longest time that somebody who answered has for the key.
const TALK_MIN_MS: u64 = 30_000;
const TALK_MAX_MS: u64 = 120_000;
/// What says the key comes last, however long the announcement is: then there is time to press.
const KEY_PRESS_TIMEOUT_MS: u64 = 10_000;
/// A gateway says at once that it has a call; a dead one must not hold up the next line.
pub(crate) const GATEWAY_TIMEOUT_MS: u64 = 5_000;
/// Who does not come is rung for longer. Gateways say 180 before they have tried, and 480 when
/// their own line fails.
pub(crate) const GIVE_UP_RING_MIN_MS: u64 = 10_000;
/// No network finds out so soon that somebody is busy: the line itself has no channel left. Only
/// an office's own exchange may know, and then it does no harm to try them again.
pub(crate) const BUSY_LINE_DELAY_MAX_MS: u64 = 1_000;
/// How often a telephone that is spoken to is asked whether it is still there: one that lost its
/// power keeps no line from others until a long announcement ends.
const ASK_INTERVAL_MS: u64 = 60_000;
/// After so many other keys nobody there knows what they are asked.
const WRONG_MAX: u8 = 3;

/// What is asked of this call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CalloutRules {
    /// The key that acknowledges.
    pub ack: char,
    /// Somebody must have answered by then.
    pub ring_ms: u64,
    /// How long the announcement is.
    pub clip_ms: u64,
    /// It goes through a line to other networks.
    pub is_through_trunk: bool,
    /// So it does, and there is another way.
    pub others: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CalloutInput {
    /// The far side has the call, and says nothing more yet.
    Trying,
    /// 180: a telephone rings. At a 183 there may be nobody.
    Ringing,
    Answered,
    /// The answer cannot be spoken to.
    Unplayable,
    Refused {
        code: u16,
    },
    /// No final answer.
    NoAnswer,
    /// The far side hung up, or its connection was lost.
    Ended,
    /// Nothing was sent: not registered, no trunk.
    Unreachable,
    /// A key, counted once however it came.
    Key(char),
    /// The order was withdrawn.
    Stop,
    Tick,
}

/// Carried out in order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CalloutOutput {
    /// From the beginning, and again until the call ends.
    Speak,
    /// Whether the far side is still there: one that is not ends the call.
    Refresh,
    HangUp,
    /// The last; said once.
    Over(CalloutOutcome),
}

/// How it ended. Only [`Outcome::Acknowledged`] means that a person knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CalloutOutcome {
    Acknowledged {
        rang_ms: u64,
        spoke_ms: u64,
    },
    /// Somebody or something answered and pressed nothing.
    NotAcknowledged,
    WrongKey,
    NoAnswer {
        /// Their telephone rang: by another way it would only ring again.
        rang: bool,
    },
    Busy,
    Refused {
        code: u16,
    },
    /// Every channel of the line was in use: nobody was rung.
    NoTrunkChannel {
        /// By a 486 an exchange may also mean the person.
        surely: bool,
    },
    Unreachable,
    Stopped,
}

impl CalloutOutcome {
    /// A word for facts and screens.
    pub fn code(self) -> String {
        match self {
            Self::Acknowledged { .. } => "acknowledged".into(),
            Self::NotAcknowledged => "not_acknowledged".into(),
            Self::WrongKey => "wrong_key".into(),
            Self::NoAnswer { .. } => "no_answer".into(),
            Self::Busy => "busy".into(),
            Self::Refused { code } => format!("refused {code}"),
            Self::NoTrunkChannel { .. } => "no_line".into(),
            Self::Unreachable => "unreachable".into(),
            Self::Stopped => "ceased".into(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CalloutState {
    Rings { since_ms: u64, rang: bool },
    Speaks { rang_ms: u64, since_ms: u64, wrong: u8 },
    Over,
}

/// The state machine that rings one person and repeats an announcement until it is acknowledged.
#[derive(Debug, Clone)]
pub struct Callout {
    rules: CalloutRules,
    state: CalloutState,
    /// There is another way, and on this one nothing at all was heard yet.
    mute: bool,
    /// When it is to be asked next whether the far side is still there.
    refresh_ms: u64,
}

impl Callout {
    /// The INVITE is about to be sent.
    pub fn new(now_ms: u64, rules: CalloutRules) -> Self {
        let state = CalloutState::Rings { since_ms: now_ms, rang: false };
        Self { rules, state, mute: rules.others, refresh_ms: u64::MAX }
    }

    /// When it wants a [`Input::Tick`]; `None` when it is over.
    pub fn next_ms(&self) -> Option<u64> {
        match self.state {
            CalloutState::Rings { since_ms, .. } => Some(since_ms.saturating_add(self.ring_ms())),
            CalloutState::Speaks { since_ms, .. } => {
                Some(since_ms.saturating_add(self.talk_ms()).min(self.refresh_ms))
            }
            CalloutState::Over => None,
        }
    }

    fn ring_ms(&self) -> u64 {
        if self.mute { self.rules.ring_ms.min(GATEWAY_TIMEOUT_MS) } else { self.rules.ring_ms }
    }

    fn talk_ms(&self) -> u64 {
        let once_ms = self.rules.clip_ms.saturating_add(REPEAT_DELAY_MS);
        let talk_ms = once_ms.saturating_mul(PLAYS_MIN).clamp(TALK_MIN_MS, TALK_MAX_MS);
        talk_ms.max(once_ms.saturating_add(KEY_PRESS_TIMEOUT_MS))
    }

    pub fn step(&mut self, now_ms: u64, input: CalloutInput) -> Vec<CalloutOutput> {
        match self.state {
            CalloutState::Rings { since_ms, rang } => self.rings(now_ms, since_ms, rang, input),
            CalloutState::Speaks { rang_ms, since_ms, wrong } => {
                self.speaks(now_ms, rang_ms, since_ms, wrong, input)
            }
            CalloutState::Over => Vec::new(),
        }
    }

    fn rings(
        &mut self,
        now_ms: u64,
        since_ms: u64,
        rang: bool,
        input: CalloutInput,
    ) -> Vec<CalloutOutput> {
        let rang_ms = now_ms.saturating_sub(since_ms);
        match input {
            CalloutInput::Answered => {
                self.state = CalloutState::Speaks { rang_ms, since_ms: now_ms, wrong: 0 };
                self.refresh_ms = now_ms.saturating_add(ASK_INTERVAL_MS);
                vec![CalloutOutput::Speak]
            }
            CalloutInput::Refused { code: code @ (480 | 486 | 500..=503) }
                if self.rules.is_through_trunk && !rang && rang_ms < BUSY_LINE_DELAY_MAX_MS =>
            {
                self.over(CalloutOutcome::NoTrunkChannel { surely: code >= 500 })
            }
            CalloutInput::Refused { code: 486 | 600 } => self.over(CalloutOutcome::Busy),
            // 408 and 480 are what networks say for a person who does not come.
            CalloutInput::Refused { code: 408 | 480 } | CalloutInput::NoAnswer => {
                self.over(CalloutOutcome::NoAnswer { rang: rang && rang_ms >= GIVE_UP_RING_MIN_MS })
            }
            // Perhaps only the line was lost.
            CalloutInput::Ended => self.over(CalloutOutcome::NoAnswer { rang: false }),
            CalloutInput::Refused { code } => self.over(CalloutOutcome::Refused { code }),
            CalloutInput::Unreachable => self.over(CalloutOutcome::Unreachable),
            CalloutInput::Unplayable => self.hang_up(CalloutOutcome::Refused { code: 488 }),
            CalloutInput::Stop => self.hang_up(CalloutOutcome::Stopped),
            CalloutInput::Tick if rang_ms >= self.ring_ms() => {
                let silent = CalloutOutcome::NoAnswer { rang };
                self.hang_up(if self.mute { CalloutOutcome::Unreachable } else { silent })
            }
            CalloutInput::Trying | CalloutInput::Ringing => {
                self.mute = false;
                let rang = rang || input == CalloutInput::Ringing;
                self.state = CalloutState::Rings { since_ms, rang };
                Vec::new()
            }
            // A key before the answer belongs to early media: to a machine.
            CalloutInput::Tick | CalloutInput::Key(_) => Vec::new(),
        }
    }

    fn speaks(
        &mut self,
        now_ms: u64,
        rang_ms: u64,
        since_ms: u64,
        wrong: u8,
        input: CalloutInput,
    ) -> Vec<CalloutOutput> {
        let spoke_ms = now_ms.saturating_sub(since_ms);
        match input {
            CalloutInput::Key(key) if key == self.rules.ack => {
                self.hang_up(CalloutOutcome::Acknowledged { rang_ms, spoke_ms })
            }
            CalloutInput::Key(_) if wrong + 1 >= WRONG_MAX => {
                self.hang_up(CalloutOutcome::WrongKey)
            }
            // The announcement, which says the key, goes on from where it is.
            CalloutInput::Key(_) => {
                self.state = CalloutState::Speaks { rang_ms, since_ms, wrong: wrong + 1 };
                Vec::new()
            }
            CalloutInput::Unplayable => self.hang_up(CalloutOutcome::Refused { code: 488 }),
            CalloutInput::Stop => self.hang_up(CalloutOutcome::Stopped),
            CalloutInput::Tick if spoke_ms >= self.talk_ms() => {
                let outcome = if wrong > 0 {
                    CalloutOutcome::WrongKey
                } else {
                    CalloutOutcome::NotAcknowledged
                };
                self.hang_up(outcome)
            }
            CalloutInput::Tick if now_ms >= self.refresh_ms => {
                self.refresh_ms = now_ms.saturating_add(ASK_INTERVAL_MS);
                vec![CalloutOutput::Refresh]
            }
            CalloutInput::Ended
            | CalloutInput::Refused { .. }
            | CalloutInput::NoAnswer
            | CalloutInput::Unreachable => {
                let outcome = if wrong > 0 {
                    CalloutOutcome::WrongKey
                } else {
                    CalloutOutcome::NotAcknowledged
                };
                self.over(outcome)
            }
            CalloutInput::Tick
            | CalloutInput::Trying
            | CalloutInput::Ringing
            | CalloutInput::Answered => Vec::new(),
        }
    }

    fn over(&mut self, outcome: CalloutOutcome) -> Vec<CalloutOutput> {
        self.state = CalloutState::Over;
        vec![CalloutOutput::Over(outcome)]
    }

    fn hang_up(&mut self, outcome: CalloutOutcome) -> Vec<CalloutOutput> {
        self.state = CalloutState::Over;
        vec![CalloutOutput::HangUp, CalloutOutput::Over(outcome)]
    }
}
