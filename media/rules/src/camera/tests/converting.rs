//! A converter on a processor that is too slow for it.

use std::collections::VecDeque;

use super::*;

/// Converts a minute at 25 frames a second, after `past` frames that come at once. Returns the
/// number of each frame that is shown, and how many milliseconds old it is by then.
fn convert(past: u64, key_every: u64, decode_ms: u64, encode_ms: u64) -> Vec<(u64, u64)> {
    let mut backlog = ConversionBacklog::new(past as u32);
    let (mut queue, mut shown) = (VecDeque::new(), Vec::new());
    let (mut free_ms, mut decoded) = (past * 40, None);
    for new in 0..past + 1_500 {
        if backlog.admit(new.is_multiple_of(key_every), new * 40 * MS) {
            queue.push_back(new);
        }
        free_ms = free_ms.max(new * 40);
        while free_ms < (new + 1) * 40 {
            let Some(frame) = queue.pop_front() else { break };
            let is_key = frame.is_multiple_of(key_every);
            let fate = backlog.take(is_key, frame * 40 * MS);
            if fate != FrameFate::Skipped {
                assert!(is_key || decoded == Some(frame - 1), "{frame} builds on a skipped frame");
                (decoded, free_ms) = (Some(frame), free_ms + decode_ms);
            }
            if fate == FrameFate::Shown {
                free_ms += encode_ms;
                shown.push((frame, free_ms - frame * 40));
            }
        }
    }
    shown
}

#[test]
fn a_conversion_that_falls_behind_shows_nothing_late_and_goes_on_at_key_frames() {
    for (past, key_every, decode_ms) in [(0, 50, 100), (250, 300, 60), (0, 500, 300), (0, 1, 90)] {
        let shown = convert(past, key_every, decode_ms, 50);
        assert!(shown.iter().all(|(_, age_ms)| *age_ms < 2_000), "{shown:?}");
        assert!(shown.iter().filter(|(frame, _)| *frame >= 1_000).count() >= 5, "{shown:?}");
    }
}

#[test]
fn a_quick_conversion_catches_up_with_a_long_past_and_then_loses_nothing() {
    let shown = convert(250, 5_000, 10, 10);
    assert!(shown[0].0 < 400 && shown.windows(2).all(|two| two[0].0 + 1 == two[1].0), "{shown:?}");
    assert_eq!(shown.last(), Some(&(1_749, 20)));
}
