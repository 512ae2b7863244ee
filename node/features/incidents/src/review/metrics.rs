//! How many follow-up actions are open and overdue.

use std::time::Duration;

use tokio::time::timeout;
use weir_core::clock_and_random::wall;
use weir_core::records::Records;
use weir_ops::{Metrics, Scrape};

use super::store;

/// A scrape does not wait for a disk that hangs.
const READ_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub struct ReviewMetrics {
    pub(super) open: Option<u64>,
    pub(super) overdue: Option<u64>,
}

impl ReviewMetrics {
    pub(crate) async fn read(records: &Records) -> Self {
        let Ok(Ok(all)) = timeout(READ_TIMEOUT, store::open(records)).await else {
            return Self::default();
        };
        let items: Vec<_> = all.iter().flat_map(|one| one.review.items()).collect();
        Self {
            open: Some(items.iter().filter(|item| item.pending().is_some()).count() as u64),
            overdue: Some(items.iter().filter(|item| item.is_overdue(wall())).count() as u64),
        }
    }
}

impl Metrics for ReviewMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Open follow-up actions that this node knows of.";
        scrape.gauge("weir_incident_actions_open", help, self.open);
        let help = "Open follow-up actions whose due date has passed.";
        scrape.gauge("weir_incident_actions_overdue", help, self.overdue);
    }
}
