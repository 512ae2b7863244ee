//! What a metered satellite uplink has carried today, and what is left of the day's budget.
//! Once it is spent, pictures that leave become stills and none are taken in; calls, pages and
//! everything that is decided go on. It refuses to forget over a restart. A day begins at
//! 00:00 UTC.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_transport::Link;

use crate::clock_and_random;

pub const DAY_MS: u64 = 24 * 3600 * 1000;
const BUDGET_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// This part of the budget may be forgotten by a node that dies.
const UNSAVED_BUDGET_PART: u64 = 1_000;
/// IP and UDP, of every packet.
const HEADERS_BYTES: u64 = 28;

/// Whether today's budget of the node's satellite link is used up.
static SPENT: AtomicBool = AtomicBool::new(false);

/// Whether it has carried today what it may.
pub fn is_spent() -> bool {
    SPENT.load(Ordering::Relaxed)
}

/// As it lies on disk.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedUse {
    day: u64,
    pub(crate) bytes: u64,
}

impl SavedUse {
    pub(crate) fn on(self, day: u64) -> Self {
        if self.day == day { self } else { Self { day, bytes: 0 } }
    }
}

#[derive(Debug, Default)]
pub struct Budget {
    bytes: OnceLock<u64>,
    used: AtomicU64,
}

impl Budget {
    /// What today's traffic may be and is; `None`: nobody set a limit.
    pub fn today(&self) -> Option<(u64, u64)> {
        self.bytes.get().map(|most| (*most, self.used.load(Ordering::Relaxed)))
    }

    /// Counts until stopped.
    pub async fn keep(
        self: Arc<Self>,
        file: PathBuf,
        most: u64,
        link: Link,
        stop: CancellationToken,
    ) {
        let _first = self.bytes.set(most);
        let (mut used, mut before) = (read(&file).await, 0);
        let mut written = used;
        loop {
            let carried = carried(&link);
            used = used.on(clock_and_random::wall().0 / DAY_MS);
            used.bytes += carried.saturating_sub(before);
            before = carried;
            self.used.store(used.bytes, Ordering::Relaxed);
            let spent = used.bytes >= most;
            SPENT.store(spent, Ordering::Relaxed);
            link.spare_uplink(spent);
            let over = stop.is_cancelled();
            if over
                || used.day != written.day
                || used.bytes >= written.bytes + most / UNSAVED_BUDGET_PART
            {
                write(&file, used).await;
                written = used;
            }
            if over {
                return;
            }
            tokio::select! {
                () = stop.cancelled() => {}
                // The link's byte counters can only be sampled.
                () = sleep(BUDGET_CHECK_INTERVAL) => {}
            }
        }
    }
}

/// With headers, both ways, since the node started.
fn carried(link: &Link) -> u64 {
    let all = link.peers().into_iter().map(|peer| peer.traffic);
    all.map(|one| {
        one.sent_bytes
            + one.received_bytes
            + (one.sent_packets + one.received_packets) * HEADERS_BYTES
    })
    .sum()
}

pub(crate) async fn read(file: &Path) -> SavedUse {
    let text = tokio::fs::read(file).await.unwrap_or_default();
    // Lost or torn: the day begins anew, at most.
    serde_json::from_slice(&text).unwrap_or_default()
}

pub(crate) async fn write(file: &Path, used: SavedUse) {
    let Ok(text) = serde_json::to_vec(&used) else { return };
    let fresh = file.with_extension("new");
    let written = async {
        tokio::fs::write(&fresh, text).await?;
        tokio::fs::rename(&fresh, file).await
    };
    if let Err(error) = written.await {
        tracing::warn!(
            %error,
            "卫星流量用量未能记录，重启后从零计起；请检查数据盘 / what the uplink has carried is \
             not written down; see to the data disk"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_read_as_they_were_written() {
        record_samples::check_json::<SavedUse>("uplink");
    }
}
