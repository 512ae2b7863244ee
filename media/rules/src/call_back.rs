//! Calls that are made once both telephones are free, because one of them has called the other in
//! vain. It refuses to ring anybody while either of them talks, and forgets whoever has waited too
//! long.

use std::collections::BTreeMap;

/// How long both must have been free: people hang up and dial again.
const FREE_MIN_MS: u64 = 3_000;
const WAIT_MAX_MS: u64 = 45 * 60_000;
/// How long others wait who want the same one: whoever was first is rung meanwhile.
const NEXT_DELAY_MS: u64 = 30_000;
const WAITING_MAX: usize = 256;

#[derive(Debug, Clone, PartialEq, Eq)]
struct Wanted {
    to: String,
    until_ms: u64,
    /// Its person talks there, or has since: who did not answer may be away.
    has_talked: bool,
    free_since_ms: Option<u64>,
}

/// By who wants to be called back; one call each.
#[derive(Debug, Clone, Default)]
pub struct CallBacks {
    waiting: BTreeMap<String, Wanted>,
}

impl CallBacks {
    /// In the place of any other. `has_talked`: `to` has used its telephone since. Whether there is
    /// room for it.
    pub fn add(&mut self, now_ms: u64, from: &str, to: &str, has_talked: bool) -> bool {
        if self.waiting.len() >= WAITING_MAX && !self.waiting.contains_key(from) {
            return false;
        }
        let until_ms = now_ms.saturating_add(WAIT_MAX_MS);
        let (to, free_since_ms) = (to.to_owned(), None);
        let wanted = Wanted { to, until_ms, has_talked, free_since_ms };
        self.waiting.insert(from.to_owned(), wanted);
        true
    }

    /// Whether there was one.
    pub fn remove(&mut self, from: &str) -> bool {
        self.waiting.remove(from).is_some()
    }

    /// Whoever talks with whom he wanted need not be called.
    pub fn forget_connected(&mut self, is_connected: impl Fn(&str, &str) -> bool) {
        self.waiting.retain(|from, wanted| !is_connected(from, &wanted.to));
    }

    /// Who is to be called now, and with whom he is to be connected. None of them waits any more.
    pub fn take_due(
        &mut self,
        now_ms: u64,
        is_busy: impl Fn(&str) -> bool,
    ) -> Vec<(String, String)> {
        self.waiting.retain(|_, wanted| wanted.until_ms > now_ms);
        let mut due: Vec<(String, String)> = Vec::new();
        for (from, wanted) in &mut self.waiting {
            let talks = is_busy(&wanted.to);
            wanted.has_talked |= talks;
            let is_free = wanted.has_talked && !talks && !is_busy(from);
            wanted.free_since_ms = is_free.then(|| wanted.free_since_ms.unwrap_or(now_ms));
            let is_due =
                wanted.free_since_ms.is_some_and(|since_ms| since_ms + FREE_MIN_MS <= now_ms);
            // Nobody is rung for two at once.
            let is_taken = || due.iter().any(|(a, b)| [a, b].iter().any(|one| **one == wanted.to));
            if is_due && !is_taken() {
                due.push((from.clone(), wanted.to.clone()));
            }
        }
        for (from, to) in &due {
            self.waiting.remove(from);
            for other in self.waiting.values_mut().filter(|other| other.to == *to) {
                other.free_since_ms = Some(now_ms.saturating_add(NEXT_DELAY_MS));
            }
        }
        due
    }

    /// When to look again, even if no call begins or ends.
    pub fn next_ms(&self) -> Option<u64> {
        let waiting = self.waiting.values();
        let next = waiting.map(|one| match one.free_since_ms {
            Some(since_ms) => since_ms.saturating_add(FREE_MIN_MS).min(one.until_ms),
            None => one.until_ms,
        });
        next.min()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    fn pair(from: &str, to: &str) -> (String, String) {
        (from.into(), to.into())
    }

    #[test]
    fn who_wanted_it_is_called_once_both_have_been_free_for_a_moment() {
        let mut call_backs = CallBacks::default();
        assert!(call_backs.add(0, "5101", "5102", false));
        assert!(call_backs.take_due(0, |one| one == "5102").is_empty());
        assert_eq!(call_backs.next_ms(), Some(WAIT_MAX_MS));
        assert!(call_backs.take_due(1_000, |_| false).is_empty());
        assert_eq!(call_backs.next_ms(), Some(1_000 + FREE_MIN_MS));
        // He has dialled again.
        assert!(call_backs.take_due(2_000, |one| one == "5102").is_empty());
        assert!(call_backs.take_due(9_000, |one| one == "5101").is_empty());
        assert!(call_backs.take_due(10_000, |_| false).is_empty());
        assert_eq!(call_backs.take_due(10_000 + FREE_MIN_MS, |_| false), [pair("5101", "5102")]);
        assert!(
            call_backs.take_due(20_000, |_| false).is_empty() && call_backs.next_ms().is_none()
        );
    }

    #[test]
    fn who_did_not_answer_is_called_when_he_has_used_his_telephone() {
        let mut call_backs = CallBacks::default();
        call_backs.add(0, "5101", "5102", false);
        assert!(call_backs.take_due(60_000, |_| false).is_empty());
        assert!(call_backs.take_due(70_000, |one| one == "5102").is_empty());
        assert!(call_backs.take_due(80_000, |_| false).is_empty());
        assert_eq!(call_backs.take_due(90_000, |_| false).len(), 1);
    }

    #[test]
    fn who_has_used_his_telephone_meanwhile_is_called_at_once_unless_both_have_talked() {
        let mut call_backs = CallBacks::default();
        call_backs.add(0, "5101", "5102", true);
        call_backs.take_due(0, |_| false);
        assert_eq!(call_backs.take_due(FREE_MIN_MS, |_| false), [pair("5101", "5102")]);
        call_backs.add(0, "5101", "5102", true);
        call_backs.forget_connected(|a, b| (a, b) == ("5101", "5102"));
        assert_eq!(call_backs.next_ms(), None);
    }

    #[test]
    fn two_who_wait_for_one_are_called_one_after_the_other_and_nobody_waits_for_ever() {
        let mut call_backs = CallBacks::default();
        call_backs.add(0, "5101", "5109", false);
        call_backs.add(0, "5102", "5109", false);
        call_backs.take_due(0, |one| one == "5109");
        call_backs.take_due(1, |_| false);
        assert_eq!(call_backs.take_due(FREE_MIN_MS + 1, |_| false), [pair("5101", "5109")]);
        assert!(call_backs.take_due(FREE_MIN_MS + 2, |_| false).is_empty(), "5101 is rung still");
        let later_ms = 2 * FREE_MIN_MS + 1 + NEXT_DELAY_MS;
        assert_eq!(call_backs.take_due(later_ms, |_| false), [pair("5102", "5109")]);
        call_backs.add(0, "5103", "5109", false);
        assert!(call_backs.take_due(WAIT_MAX_MS, |_| false).is_empty());
        assert_eq!(call_backs.next_ms(), None);
    }

    proptest! {
        #[test]
        fn nobody_is_called_who_talks_and_nobody_twice(
            steps in proptest::collection::vec((0_u8..3, 0_u8..4, 0_u8..4, 0_u64..4_000), 0..80)
        ) {
            let (mut call_backs, mut busy) = (CallBacks::default(), BTreeSet::new());
            let (mut now_ms, mut wanted) = (0, BTreeMap::new());
            for (step, a, b, later_ms) in steps {
                let (a, b) = (a.to_string(), b.to_string());
                now_ms += later_ms;
                match step {
                    0 if a != b => {
                        call_backs.add(now_ms, &a, &b, false);
                        wanted.insert(a, b);
                    }
                    1 => _ = busy.insert(a),
                    _ => _ = busy.remove(&a),
                }
                for (from, to) in call_backs.take_due(now_ms, |one| busy.contains(one)) {
                    prop_assert!(!busy.contains(&from) && !busy.contains(&to));
                    prop_assert_eq!(wanted.remove(&from), Some(to));
                }
            }
        }
    }
}
