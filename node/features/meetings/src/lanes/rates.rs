//! The bit rates that a seat is told to send.

use weir_video::FeedDemand;

use crate::rules::layout::{LARGE_KBIT_S_MAX, SMALL_KBIT_S_MAX};
use crate::rules::scene::SendRates;

/// A large layer that nobody sees goes on for the recording, and is there when its sender speaks.
const UNSEEN_LARGE_KBIT_S_MAX: u32 = 200;
const SCREEN_KBIT_S_MAX: u32 = 900;
/// What a link carries changes all the time, and each new rate is a message to the page.
const LARGE_KBIT_S_STEP: u32 = 50;
const SMALL_KBIT_S_STEP: u32 = 10;

/// `demand`: what is wanted of the source's main stream.
pub(super) fn told(demand: FeedDemand, is_screen: bool) -> SendRates {
    let large = match (is_screen, demand.is_watched) {
        (true, _) => SCREEN_KBIT_S_MAX,
        (false, true) => LARGE_KBIT_S_MAX,
        (false, false) => UNSEEN_LARGE_KBIT_S_MAX,
    };
    let within = |most: u32, limit: Option<u32>, step: u32| {
        limit.map_or(most, |limit| most.min(limit / step * step))
    };
    SendRates {
        large_kbit_s: within(large, demand.large_kbit_s, LARGE_KBIT_S_STEP),
        small_kbit_s: within(SMALL_KBIT_S_MAX, demand.small_kbit_s, SMALL_KBIT_S_STEP),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_spends_most_while_it_is_seen_and_no_more_than_its_links_carry() {
        let rates = |is_watched, large_kbit_s, small_kbit_s, is_screen| {
            let demand = FeedDemand { is_watched, large_kbit_s, small_kbit_s, kbit_s: 1_500 };
            let rates = told(demand, is_screen);
            (rates.large_kbit_s, rates.small_kbit_s)
        };
        assert_eq!(rates(false, None, None, false), (200, 80));
        assert_eq!(rates(true, Some(9_000), Some(9_000), false), (700, 80));
        assert_eq!(rates(true, Some(378), Some(378), true), (350, 80));
        assert_eq!(rates(true, None, Some(58), true), (900, 50));
    }
}
