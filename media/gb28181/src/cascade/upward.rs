//! Our own requests: registration, keep-alives, and messages at the pace of their answers.

use super::{Cascade, CascadeOutput, CascadeState, UpwardId};
use crate::manscdp::{Manscdp, ManscdpBody};

/// A little longer than a transaction.
const REQUEST_TIMEOUT_MS: u64 = 35_000;
const MISSED_KEEPALIVES_MAX: u32 = 3;
const RETRY_DELAY_MS: u64 = 5_000;
const RETRY_DELAY_MAX_MS: u64 = 60_000;
/// A burst of pages overflows the other side's UDP buffer, and channels go missing.
const WINDOW_MAX: usize = 8;
const PENDING_MAX: usize = 256;

#[derive(Debug)]
pub(super) struct PendingRequest {
    purpose: RequestPurpose,
    pub(super) until_ms: u64,
}

#[derive(Debug)]
enum RequestPurpose {
    Register,
    Keepalive,
    Alarm(Box<Manscdp>),
    Other,
}

impl Cascade {
    fn begin(&mut self, purpose: RequestPurpose) -> UpwardId {
        let id = UpwardId(self.next_number());
        let until_ms = self.now_ms + REQUEST_TIMEOUT_MS;
        self.pending.insert(id, PendingRequest { purpose, until_ms });
        id
    }

    fn send(&mut self, purpose: RequestPurpose, message: Manscdp) {
        let (request, message) = (self.begin(purpose), Box::new(message));
        self.out.push(match message.body {
            ManscdpBody::CatalogNotify(_) => CascadeOutput::Notify(request, message),
            _ => CascadeOutput::Message(request, message),
        });
    }

    pub(super) fn respond(&mut self, message: Manscdp) {
        if self.pending.len() < PENDING_MAX {
            self.send(RequestPurpose::Other, message);
        }
    }

    pub(super) fn send_due(&mut self) {
        let now_ms = self.now_ms;
        let late = self.pending.iter().filter(|(_, request)| request.until_ms <= now_ms);
        let late: Vec<UpwardId> = late.map(|(id, _)| *id).collect();
        for request in late {
            self.take_answer(request, 408, None);
        }
        if self.register_ms.take_if(|at_ms| *at_ms <= now_ms).is_some() {
            let request = self.begin(RequestPurpose::Register);
            self.out.push(CascadeOutput::Register { request, expires_s: self.config.expires_s });
        }
        if self.keepalive_ms.is_some_and(|at_ms| at_ms <= now_ms) {
            self.keepalive_ms = Some(self.next_keepalive_ms());
            let message = self.notice(self.config.id, ManscdpBody::Keepalive { is_ok: true });
            self.send(RequestPurpose::Keepalive, message);
        }
        while self.state == CascadeState::Registered && self.pending.len() < WINDOW_MAX {
            if let Some(alarm) = self.alarms.pop_front() {
                self.send(RequestPurpose::Alarm(Box::new(alarm.clone())), alarm);
            } else if let Some(page) = self.pages.pop_front() {
                self.send(RequestPurpose::Other, page);
            } else {
                break;
            }
        }
    }

    fn next_keepalive_ms(&self) -> u64 {
        self.now_ms + u64::from(self.config.keepalive_s.max(1)) * 1_000
    }

    pub(super) fn take_answer(&mut self, request: UpwardId, code: u16, expires_s: Option<u32>) {
        let Some(PendingRequest { purpose, .. }) = self.pending.remove(&request) else { return };
        match (purpose, code) {
            (RequestPurpose::Register, 200..=299) => {
                let granted_s = expires_s.filter(|it| *it > 0).unwrap_or(self.config.expires_s);
                let renewal_ms = (u64::from(granted_s) * 750).max(RETRY_DELAY_MS);
                self.register_ms = Some(self.now_ms + renewal_ms);
                self.keepalive_ms = self.keepalive_ms.or(Some(self.next_keepalive_ms()));
                (self.register_failures, self.missed_keepalives) = (0, 0);
                self.enter(CascadeState::Registered);
            }
            (RequestPurpose::Keepalive, 200..=299) => self.missed_keepalives = 0,
            // A platform that has restarted says in one of these ways that it does not know us.
            (RequestPurpose::Register, _) | (RequestPurpose::Keepalive, 401 | 403 | 404) => {
                self.fail(code);
            }
            (RequestPurpose::Keepalive, _) => {
                self.missed_keepalives += 1;
                if self.missed_keepalives >= MISSED_KEEPALIVES_MAX {
                    self.fail(code);
                }
            }
            (RequestPurpose::Alarm(alarm), 408) => self.alarms.push_front(*alarm),
            (RequestPurpose::Alarm(_) | RequestPurpose::Other, _) => {}
        }
    }

    pub(super) fn fail(&mut self, code: u16) {
        self.let_go();
        let delay_ms = (RETRY_DELAY_MS << self.register_failures.min(4)).min(RETRY_DELAY_MAX_MS);
        self.register_failures = self.register_failures.saturating_add(1);
        self.register_ms = Some(self.now_ms + delay_ms);
        self.enter(CascadeState::Failed(code));
    }

    pub(super) fn stop(&mut self) {
        self.let_go();
        if self.state == CascadeState::Registered {
            let request = UpwardId(self.next_number());
            self.out.push(CascadeOutput::Register { request, expires_s: 0 });
        }
        self.enter(CascadeState::Stopped);
    }

    /// Without the upper platform no BYE and no command to stop would ever come.
    fn let_go(&mut self) {
        self.close_streams(|_| true);
        self.stop_moving(|_, _| true);
        for request in std::mem::take(&mut self.pending).into_values().rev() {
            if let RequestPurpose::Alarm(alarm) = request.purpose {
                self.alarms.push_front(*alarm);
            }
        }
        self.pages.clear();
        (self.register_ms, self.keepalive_ms, self.subscribed_until_ms) = (None, None, 0);
    }

    fn enter(&mut self, state: CascadeState) {
        if std::mem::replace(&mut self.state, state) != state {
            self.out.push(CascadeOutput::State(state));
        }
    }
}
