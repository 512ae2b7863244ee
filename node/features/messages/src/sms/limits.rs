//! Which of a gateway's error codes mean "too fast". Gateways have no common code for it, so where
//! the node's file names none, it is learnt: a code is a limit if the same message is taken a
//! moment later.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::Instant;

/// Before each further try of a message that met an unknown code. Limits count by the second.
pub(crate) const PROBE_DELAYS: [Duration; 2] =
    [Duration::from_millis(1_100), Duration::from_millis(2_200)];
/// For so long a code that stayed after all tries is believed at once.
const FINAL_CODE_TTL: Duration = Duration::from_secs(60);
const CODES_MAX: usize = 16;

#[derive(Default)]
pub(crate) struct LimitCodes {
    /// Messages that were begun so far.
    pub(crate) begun: u64,
    limits: BTreeSet<String>,
    last_final: Option<(String, Instant)>,
}

impl LimitCodes {
    pub(crate) fn is_limit(&self, code: &str) -> bool {
        self.limits.contains(code)
    }

    /// A message that is the only one so far has met no limit.
    pub(crate) fn may_be_limit(&self, code: &str) -> bool {
        let is_final =
            |(known, at): &(String, Instant)| known == code && at.elapsed() < FINAL_CODE_TTL;
        self.begun > 1 && !self.last_final.as_ref().is_some_and(is_final)
    }

    pub(crate) fn note_limit(&mut self, code: String) {
        if self.limits.len() < CODES_MAX {
            self.limits.insert(code);
        }
    }

    pub(crate) fn note_final(&mut self, code: String) {
        self.last_final = Some((code, Instant::now()));
    }
}
