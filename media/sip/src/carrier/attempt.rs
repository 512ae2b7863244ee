//! One try of a call through a line, and whether another one could succeed where it failed.
//! Refuses to ring a person twice: what has rung, or was answered, is not tried again.

use super::LineToCarrier;
use crate::event::{CallEvent, Ending};
use crate::outgoing::OutgoingCall;

/// Servers that one call is offered to.
const SERVERS_TRIED_MAX: usize = 4;

/// What the next try does differently.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Remedy {
    /// RFC 3263 §4.3.
    NextServer,
    /// The line's own number is shown in place of the caller's.
    OwnNumber,
    /// The line registers first: the server has restarted, or is not the one it registered at
    /// (3GPP TS 24.229 §5.1.2A.1.6).
    Register,
}

/// How far a try has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    Silence,
    Trying,
    /// Early media: a ringing tone, or the network's announcement.
    Sound,
    Rang,
}

#[derive(Debug)]
pub(crate) struct LineAttempt {
    pub(crate) call: OutgoingCall,
    pub(crate) line: String,
    pub(crate) dial: String,
    pub(crate) server: usize,
    /// The number shown is that of a caller from outside.
    pub(crate) shows_caller: bool,
    /// Tries before this one.
    pub(crate) count: u32,
    pub(crate) until_ms: u64,
    /// How many registrations the line had made when this try was sent.
    pub(crate) registrations: u64,
    may_register: bool,
    servers: usize,
    servers_left: usize,
    progress: Progress,
}

impl LineAttempt {
    pub(crate) fn new(
        now_ms: u64,
        carrier: &LineToCarrier,
        call: &OutgoingCall,
        line: &str,
        dial: &str,
    ) -> Self {
        let within_ms = u64::try_from(call.answer_within.as_millis()).unwrap_or(u64::MAX);
        let servers = carrier.addresses.len().max(1);
        Self {
            call: call.clone(),
            line: line.to_owned(),
            dial: dial.to_owned(),
            server: carrier.line.server(),
            shows_caller: carrier.may_show_caller(call),
            count: 0,
            until_ms: now_ms.saturating_add(within_ms),
            registrations: carrier.line.accepted(),
            may_register: carrier.registers(),
            servers,
            servers_left: servers.min(SERVERS_TRIED_MAX) - 1,
            progress: Progress::Silence,
        }
    }

    /// Takes note of an event. `Some`: it is a failure that the owner need not hear of.
    pub(crate) fn judge(&mut self, event: &CallEvent) -> Option<Remedy> {
        self.progress = self.progress.max(match event {
            CallEvent::Trying => Progress::Trying,
            CallEvent::Ringing { code: 180, .. } | CallEvent::Answered { .. } => Progress::Rang,
            CallEvent::Ringing { .. } => Progress::Sound,
            _ => Progress::Silence,
        });
        let (is_server_failure, is_number_refused) = match event {
            CallEvent::NoAnswer | CallEvent::Ended { ending: Ending::Lost, .. } => {
                (self.progress == Progress::Silence, false)
            }
            // These are about who is called.
            CallEvent::Refused { code: 408 | 480 | 486 | 487 | 600, .. } => (false, false),
            CallEvent::Refused { code: 403, .. } => (false, self.progress < Progress::Rang),
            // Carriers do not agree on a code for a number that is not the line's.
            CallEvent::Refused { code, .. } if self.progress < Progress::Sound => {
                (*code == 503, true)
            }
            _ => (false, false),
        };
        let next = (is_server_failure && self.servers_left > 0).then_some(Remedy::NextServer);
        let is_line_unknown = self.progress < Progress::Sound
            && matches!(event, CallEvent::Refused { code: 403 | 504, .. });
        next.or((is_number_refused && self.shows_caller).then_some(Remedy::OwnNumber))
            .or((is_line_unknown && self.may_register).then_some(Remedy::Register))
    }

    pub(crate) fn apply(&mut self, remedy: Remedy) {
        (self.count, self.progress) = (self.count + 1, Progress::Silence);
        match remedy {
            Remedy::NextServer => {
                self.server = (self.server + 1) % self.servers;
                self.servers_left = self.servers_left.saturating_sub(1);
            }
            Remedy::OwnNumber => self.shows_caller = false,
            Remedy::Register => self.may_register = false,
        }
    }
}
