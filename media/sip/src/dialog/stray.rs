//! 2xx answers to an INVITE that this life of the node did not send. Where the call goes on, they
//! get their ACK. Where it does not, the telephone kept ringing after its node or its caller was
//! gone: it gets an ACK and a BYE, but not at once, for this node after its restart, or the
//! site's other node, may be about to take the call over.

use std::collections::VecDeque;

/// How long a call may take to be taken over; a telephone repeats its answer for 32 seconds.
const TAKEOVER_TIMEOUT_MS: u64 = 6_000;
/// How long an answer is remembered, and how many are.
const STRAY_ANSWER_MAX_AGE_MS: u64 = 32_000;
const STRAY_ANSWERS_MAX: usize = 64;

/// Answers that belong to no call here, by Call-ID, each with when it came first.
#[derive(Debug, Default)]
pub(crate) struct StrayAnswers(VecDeque<(String, u64)>);

impl StrayAnswers {
    /// Whether nobody will go on with this call.
    pub(crate) fn is_orphan(&mut self, now_ms: u64, call_id: &str) -> bool {
        self.0.retain(|(_, since_ms)| since_ms.saturating_add(STRAY_ANSWER_MAX_AGE_MS) > now_ms);
        if let Some((_, since_ms)) = self.0.iter().find(|(known, _)| known == call_id) {
            return since_ms.saturating_add(TAKEOVER_TIMEOUT_MS) <= now_ms;
        }
        if self.0.len() >= STRAY_ANSWERS_MAX {
            self.0.pop_front();
        }
        self.0.push_back((call_id.to_owned(), now_ms));
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_nobodys_when_it_still_comes_after_six_seconds() {
        let mut strays = StrayAnswers::default();
        let heard = [0, 500, 1_500, 3_500, 7_500].map(|at_ms| strays.is_orphan(at_ms, "a"));
        assert_eq!(heard, [false, false, false, false, true]);
        (0..1_000).for_each(|n| assert!(!strays.is_orphan(7_600, &n.to_string())));
        assert!(strays.0.len() <= STRAY_ANSWERS_MAX);
    }
}
