//! How fast an outlet is given messages. It slows down when the other side says that they come too
//! fast, and stops when the account is refused: more tries would only get the account locked.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::{Instant, sleep};
use weir_model::both;

use crate::SendOutcome;

/// Between two messages after the first complaint; it doubles with each further one.
const SLOWED_INTERVAL: Duration = Duration::from_millis(250);
const SLOWED_INTERVAL_MAX: Duration = Duration::from_secs(2);
/// After a complaint; it doubles until a message is taken.
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(60);
const RETRY_AFTER_MAX: Duration = Duration::from_secs(600);
/// A message waits for a pause up to this long. During a longer one it is not begun.
const AWAITED_PAUSE_MAX: Duration = Duration::from_secs(3);
const SLOT_TIMEOUT: Duration = Duration::from_secs(20);

/// What an answer means for the message and for the outlet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SendVerdict {
    Accepted,
    /// Not taken, because messages come too fast.
    TooFast,
    /// Not taken for now. Other messages may be.
    Later,
    /// Nothing is taken until a person has seen to the account.
    Blocked,
    Refused,
    Unknown,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OutletHealth {
    /// Nothing is to be begun for now.
    pub is_paused: bool,
    /// What the other side said of the account, if it has taken nothing since.
    pub blocked: Option<String>,
    pub has_accepted: bool,
}

#[derive(Default)]
struct PaceState {
    interval: Duration,
    next: Option<Instant>,
    pause: Duration,
    /// Its end and its reason.
    paused: Option<(Instant, String)>,
    blocked: Option<String>,
    has_accepted: bool,
}

pub struct Pace {
    least_interval: Duration,
    /// From a refusal of the account until the next try.
    blocked_delay: Duration,
    state: Mutex<PaceState>,
}

impl PaceState {
    fn pause_left(&self, now: Instant) -> Duration {
        self.paused.as_ref().map_or(Duration::ZERO, |(until, _)| until.duration_since(now))
    }

    fn pause_for(&mut self, now: Instant, pause: Duration, why: &str) {
        if pause > self.pause_left(now) {
            self.paused = Some((now + pause, why.to_owned()));
        }
    }
}

impl Pace {
    pub fn new(least_interval: Duration, blocked_delay: Duration) -> Self {
        Self { least_interval, blocked_delay, state: Mutex::default() }
    }

    fn state(&self) -> MutexGuard<'_, PaceState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn health(&self) -> OutletHealth {
        let state = self.state();
        OutletHealth {
            is_paused: state.pause_left(Instant::now()) > AWAITED_PAUSE_MAX,
            blocked: state.blocked.clone(),
            has_accepted: state.has_accepted,
        }
    }

    /// Ends the pause after a refusal of the account. It stays blocked until a message is taken.
    pub fn retry_account(&self) {
        let mut state = self.state();
        if state.blocked.is_some() {
            state.paused = None;
        }
    }

    /// How long to wait before asking again; zero if the caller may send now.
    fn claim(&self, now: Instant, deadline: Instant) -> Result<Duration, String> {
        let mut state = self.state();
        let pause = state.pause_left(now);
        let wait = pause.max(state.next.map_or(Duration::ZERO, |next| next.duration_since(now)));
        if wait.is_zero() {
            state.next = Some(now + state.interval.max(self.least_interval));
        } else if pause > AWAITED_PAUSE_MAX || now + wait > deadline {
            let why = state.paused.as_ref().filter(|_| !pause.is_zero()).map(|(_, why)| why);
            let waits = both!("排队等待发送", "it waits for its turn");
            return Err(why.map_or(waits, String::as_str).into());
        }
        Ok(wait)
    }

    /// Waits until one message may be sent.
    ///
    /// # Errors
    /// With the reason, when that is too far off.
    pub async fn slot(&self) -> Result<(), String> {
        let deadline = Instant::now() + SLOT_TIMEOUT;
        loop {
            let wait = self.claim(Instant::now(), deadline)?;
            if wait.is_zero() {
                return Ok(());
            }
            sleep(wait).await;
        }
    }

    /// Takes note of an answer, and of the `Retry-After` that came with it.
    pub fn settle(
        &self,
        verdict: SendVerdict,
        why: String,
        retry_after: Option<Duration>,
    ) -> SendOutcome {
        let (mut state, now) = (self.state(), Instant::now());
        match verdict {
            SendVerdict::Accepted => {
                state.interval = state.interval * 15 / 16;
                (state.pause, state.blocked, state.has_accepted) = (Duration::ZERO, None, true);
                return SendOutcome::Accepted;
            }
            SendVerdict::Refused => return SendOutcome::Refused(why),
            SendVerdict::Unknown => return SendOutcome::Unknown(why),
            // Messages that were under way together make one complaint.
            SendVerdict::TooFast if state.pause_left(now).is_zero() => {
                state.interval = (state.interval * 2).clamp(SLOWED_INTERVAL, SLOWED_INTERVAL_MAX);
                let pause = (state.pause * 2).clamp(PAUSE_MIN, PAUSE_MAX);
                state.pause = pause;
                state.pause_for(now, pause, &why);
            }
            SendVerdict::TooFast | SendVerdict::Later => {}
            SendVerdict::Blocked => {
                state.pause_for(now, self.blocked_delay, &why);
                state.blocked = Some(why.clone());
            }
        }
        state.pause_for(now, retry_after.unwrap_or_default().min(RETRY_AFTER_MAX), &why);
        SendOutcome::NotTaken(why)
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[tokio::test(start_paused = true)]
    async fn a_gateway_with_a_limit_gets_all_with_few_refusals() {
        for (most, seconds, seconds_max) in [(5, 1, 40), (1, 1, 200), (10, 60, 900)] {
            let (pace, began) = (Pace::new(Duration::ZERO, MINUTE), Instant::now());
            let (mut taken, mut refused) = (Vec::<Instant>::new(), 0);
            while taken.len() < 100 {
                if pace.slot().await.is_err() {
                    advance(Duration::from_secs(1)).await;
                } else if taken.iter().filter(|at| at.elapsed().as_secs() < seconds).count() < most
                {
                    taken.push(Instant::now());
                    pace.settle(SendVerdict::Accepted, String::new(), None);
                } else {
                    refused += 1;
                    pace.settle(SendVerdict::TooFast, "103".into(), None);
                }
            }
            let took = began.elapsed().as_secs();
            assert!(refused <= 60 && took <= seconds_max, "{most}: {refused} in {took} s");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn nothing_is_sent_before_retry_after_or_soon_after_a_refused_account() {
        let pace = Pace::new(Duration::ZERO, MINUTE);
        pace.settle(SendVerdict::Later, "503".into(), Some(Duration::from_secs(30)));
        assert_eq!(pace.slot().await, Err("503".into()));
        advance(Duration::from_secs(28)).await;
        let began = Instant::now();
        assert_eq!((pace.slot().await, began.elapsed().as_secs()), (Ok(()), 2));
        pace.settle(SendVerdict::Blocked, "535".into(), None);
        assert_eq!(pace.slot().await, Err("535".into()));
        advance(MINUTE).await;
        assert_eq!((pace.slot().await, pace.health().blocked), (Ok(()), Some("535".into())));
        pace.settle(SendVerdict::Accepted, String::new(), None);
        assert_eq!(pace.health().blocked, None);
    }
}
