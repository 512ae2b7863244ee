//! When a call in which nobody is heard counts as dead. Refuses to end one in which one
//! side still sends anything, and one that is held: there the silent telephone is asked how it
//! stands, and one that lost its power does not answer.

use super::CallStatus;

/// How long neither side may send RTP or RTCP: long enough for a switch that restarts.
pub const SILENCE_MAX_MS: u64 = 90_000;
/// The same where a line to the public network is taken, which is worth money.
pub const OUTSIDE_SILENCE_MAX_MS: u64 = 30_000;
/// A telephone that sends nothing for so long is asked whether it is still there, and then so
/// often. It may take 32 seconds to answer: a dead one is out of the call within two minutes.
const ASK_INTERVAL_MS: u64 = 60_000;
/// The same while the call is on hold, when nobody need send.
const ASK_HELD_INTERVAL_MS: u64 = 300_000;

/// What is known of one call at some moment.
#[derive(Debug, Clone, Copy)]
pub struct CallAudio {
    pub shown: CallStatus,
    /// Since each side was heard last; `None`: never.
    pub last_packet_ago_ms: [Option<u64>; 2],
    /// One side is another site, of whose telephone nothing is known here.
    pub is_intersite: bool,
}

/// What is to be done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SilenceAction {
    /// It is to be looked at again after so long.
    GoesOn {
        look_in_ms: u64,
    },
    /// Ask these sides' telephones for a refresh of their sessions: who is gone does not answer.
    Refresh([bool; 2]),
    Dead,
}

/// Decides when a silent call is dead. Its timer restarts after a takeover.
#[derive(Debug, Clone, Copy)]
pub struct SilenceMonitor {
    max_ms: u64,
    shown: CallStatus,
    since_ms: u64,
    refreshed_ms: [Option<u64>; 2],
}

impl SilenceMonitor {
    pub fn new(now_ms: u64, max_ms: u64) -> Self {
        let (shown, refreshed_ms) = (CallStatus::Ringing, [None; 2]);
        Self { max_ms: max_ms.max(1), shown, since_ms: now_ms, refreshed_ms }
    }

    pub fn check(&mut self, now_ms: u64, sound: CallAudio) -> SilenceAction {
        if self.shown != sound.shown {
            // Who comes back from a hold begins to send.
            (self.shown, self.since_ms) = (sound.shown, now_ms);
        }
        let since_ms = now_ms.saturating_sub(self.since_ms);
        let silent_ms =
            sound.last_packet_ago_ms.map(|ago_ms| ago_ms.unwrap_or(since_ms).min(since_ms));
        let both_ms = silent_ms.into_iter().min().unwrap_or(since_ms);
        let left_ms = match sound.shown {
            CallStatus::Talking if !sound.is_intersite => self.max_ms.saturating_sub(both_ms),
            CallStatus::Talking | CallStatus::Held => u64::MAX,
            // Nobody has to be heard, and others count the time.
            CallStatus::Ringing | CallStatus::Over => {
                return SilenceAction::GoesOn { look_in_ms: self.max_ms };
            }
        };
        if left_ms == 0 {
            SilenceAction::Dead
        } else {
            self.refresh_silent(now_ms, silent_ms, left_ms)
        }
    }

    /// Whom to ask, if anybody; else when to look again, after `left_ms` at most.
    fn refresh_silent(&mut self, now_ms: u64, silent_ms: [u64; 2], left_ms: u64) -> SilenceAction {
        let held = self.shown == CallStatus::Held;
        let interval_ms = if held { ASK_HELD_INTERVAL_MS } else { ASK_INTERVAL_MS };
        let patience_ms = self.max_ms.min(ASK_INTERVAL_MS);
        let (mut sides, mut look_in_ms) = ([false; 2], left_ms);
        for ((side, silent_ms), asked_ms) in
            sides.iter_mut().zip(silent_ms).zip(&mut self.refreshed_ms)
        {
            let next_ms = asked_ms.map_or(0, |asked_ms| asked_ms.saturating_add(interval_ms));
            match patience_ms.saturating_sub(silent_ms).max(next_ms.saturating_sub(now_ms)) {
                0 => (*side, *asked_ms) = (true, Some(now_ms)),
                wait_ms => look_in_ms = look_in_ms.min(wait_ms),
            }
        }
        if sides.contains(&true) {
            SilenceAction::Refresh(sides)
        } else {
            SilenceAction::GoesOn { look_in_ms }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const S: u64 = 1_000;

    /// Looks whenever it is to be looked at; what was done, and when, until `until_ms`.
    fn watched(
        until_ms: u64,
        is_intersite: bool,
        sound: impl Fn(u64) -> (CallStatus, [Option<u64>; 2]),
    ) -> Vec<(u64, SilenceAction)> {
        let (mut silence, mut now_ms, mut done) =
            (SilenceMonitor::new(0, SILENCE_MAX_MS), 0, Vec::new());
        while now_ms < until_ms {
            let (shown, last_packet_ago_ms) = sound(now_ms);
            match silence.check(now_ms, CallAudio { shown, last_packet_ago_ms, is_intersite }) {
                SilenceAction::GoesOn { look_in_ms } => {
                    assert!(look_in_ms > 0, "looks for nothing at {now_ms}");
                    now_ms += look_in_ms;
                }
                verdict => {
                    done.push((now_ms, verdict));
                    if verdict == SilenceAction::Dead {
                        break;
                    }
                    now_ms += S;
                }
            }
        }
        done
    }

    #[test]
    fn two_telephones_that_lost_their_power_end_within_two_minutes() {
        // Both spoke for ten seconds.
        let both = |now_ms: u64| {
            let ago = Some(now_ms.saturating_sub(10 * S));
            (CallStatus::Talking, [ago; 2])
        };
        let asked = SilenceAction::Refresh([true, true]);
        assert_eq!(
            watched(600 * S, false, both),
            [(70 * S, asked), (100 * S, SilenceAction::Dead)]
        );
        // Neither was ever heard.
        let never = |_| (CallStatus::Talking, [None; 2]);
        assert_eq!(
            watched(600 * S, false, never),
            [(60 * S, asked), (90 * S, SilenceAction::Dead)]
        );
    }

    #[test]
    fn one_side_that_still_sends_keeps_the_call_and_the_other_is_asked_each_minute() {
        for (silent, asked) in [(0, [true, false]), (1, [false, true])] {
            // Its last word came after 100 seconds.
            let sound = |now_ms: u64| {
                let mut ago_ms = [Some(20); 2];
                ago_ms[silent] = Some(now_ms.saturating_sub(100 * S));
                (CallStatus::Talking, ago_ms)
            };
            let done = watched(300 * S, false, sound);
            let asks = [160, 220, 280].map(|at_s| (at_s * S, SilenceAction::Refresh(asked)));
            assert_eq!(done, asks);
        }
    }

    #[test]
    fn two_who_are_heard_are_never_asked() {
        let both = |_| (CallStatus::Talking, [Some(20), Some(5 * S)]);
        assert_eq!(watched(24 * 3_600 * S, false, both), []);
    }

    #[test]
    fn a_held_call_is_asked_how_it_stands_and_never_ended_for_its_silence() {
        let held = |now_ms| (CallStatus::Held, [Some(now_ms); 2]);
        let asked = watched(800 * S, false, held);
        let asked: Vec<u64> = asked
            .into_iter()
            .map(|(at_ms, verdict)| {
                assert_eq!(verdict, SilenceAction::Refresh([true, true]));
                at_ms
            })
            .collect();
        assert_eq!(asked, [60 * S, 360 * S, 660 * S]);
    }

    #[test]
    fn who_comes_back_from_a_hold_has_time_to_speak() {
        let resumed = |now_ms: u64| {
            let shown = if now_ms < 600 * S { CallStatus::Held } else { CallStatus::Talking };
            (shown, [Some(now_ms); 2])
        };
        let done = watched(1_000 * S, false, resumed);
        let dead = done.iter().find(|(_, verdict)| *verdict == SilenceAction::Dead);
        assert!(dead.is_some_and(|(at_ms, _)| *at_ms >= 690 * S), "{done:?}");
    }

    #[test]
    fn a_call_between_sites_ends_by_what_its_own_telephone_answers() {
        let silent = |now_ms| (CallStatus::Talking, [Some(now_ms), None]);
        let asks = [60, 120, 180].map(|at_s| (at_s * S, SilenceAction::Refresh([true, true])));
        assert_eq!(watched(200 * S, true, silent), asks);
    }
}
