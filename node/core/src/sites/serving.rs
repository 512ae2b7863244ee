//! Whether this node serves its site, as a change that loops can wait for. A lease runs out without
//! a word, so it is sampled here for all of them.

use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use super::Sites;
use crate::wakeup::{Wakeup, tick_after};

/// As short as the interval of the quickest loop.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(250);
/// The sample is taken so long before a tick, so that loops act on it at that very tick.
const SAMPLE_LEAD_DURATION: Duration = Duration::from_millis(10);

/// The last answer of [`Sites::has_devices`]; clones share it.
#[derive(Clone, Default)]
pub struct LastServing(watch::Sender<bool>);

impl LastServing {
    /// Every answer is noted, not only the samples. A loop that has skipped its work during a lapse
    /// between two samples is thus woken again.
    pub(super) fn note(&self, serves: bool) -> bool {
        self.0.send_if_modified(|last| std::mem::replace(last, serves) != serves);
        serves
    }
}

impl Sites {
    /// Wakes when the directory, the members or anything else that is agreed on changes, and when
    /// this node begins or ceases to serve its site. It does not wake when a peer falls silent.
    pub fn wakeup(&self, interval: Duration) -> Wakeup {
        Wakeup::new(interval).on(self.agreed.clone()).on(self.last_serving.0.subscribe())
    }

    /// Whether there is any other node. Its silence can only be sampled.
    pub fn has_peers(&self) -> bool {
        self.agreed.borrow().state.members.keys().any(|node| *node != self.me)
    }

    /// Samples for ever, but only while another node could serve the site.
    pub async fn sample_serving(self) {
        let mut members = Wakeup::new(SAMPLE_INTERVAL).on(self.agreed.clone());
        loop {
            let _noted = self.has_devices();
            if self.holds.is_none() && self.others_here().is_empty() {
                members.wait().await;
            } else {
                let tick = tick_after(Instant::now() + SAMPLE_LEAD_DURATION, SAMPLE_INTERVAL);
                sleep_until(tick - SAMPLE_LEAD_DURATION).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lapse_between_two_samples_is_a_change() {
        let last = LastServing::default();
        last.note(true);
        let changes = last.0.subscribe();
        assert!(last.note(true) && !changes.has_changed().unwrap());
        assert!(!last.note(false) && last.note(true));
        assert!(changes.has_changed().unwrap());
    }
}
