//! A node that begins to serve its site goes on where the one before stopped: it offers nobody
//! until all callers have their tickets again, and takes today's figures from the journal.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;
use weir_consensus::site::RecordError;
use weir_media::queue::day_began_ms;
use weir_model::id::WallMs;

use super::{Hotline, HotlineState, now_ms};
use crate::records::queue_calls::QueueRecord;

/// Calls are resumed one by one, and another site first waits for its last report to time out.
const TICKETS_DELAY_MS: u64 = 5_000;
/// For the journal, which holds the call backs, to open.
const CALL_BACKS_TIMEOUT_MS: u64 = 15_000;
/// By then the last facts of the node before are in the table.
const LAST_FACTS_DELAY_MS: u64 = 15_000;
/// Most open callers that are read, across all sites whose journals are kept here.
const CALLERS_MAX: usize = 100_000;
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
const RETRY_DELAY: Duration = Duration::from_secs(2);

impl HotlineState {
    /// Whether tickets may still be missing.
    pub(crate) fn is_restoring(&self, now_ms: u64) -> bool {
        let delay_ms = if self.has_call_backs { TICKETS_DELAY_MS } else { CALL_BACKS_TIMEOUT_MS };
        self.serves_since_ms.is_none_or(|since_ms| now_ms.abs_diff(since_ms) < delay_ms)
    }
}

/// Counts today's callers of this site who left before `since_ms`.
async fn restore_figures(hotline: &Hotline, since_ms: u64) -> Result<(), RecordError> {
    let (table, began_ms) = (hotline.records.table()?, day_began_ms(now_ms()));
    let listed =
        table.listed::<QueueRecord>(WallMs(since_ms.saturating_sub(1)), CALLERS_MAX).await?;
    let mut callers = Vec::new();
    for (_, id) in listed.into_iter().take_while(|(at, _)| at.0 >= began_ms) {
        let left = table.get::<QueueRecord>(id).await?.left;
        let left = left.filter(|left| left.site == hotline.sites.own);
        callers.extend(left.map(|left| (left.queue, left.fate, left.waited_ms)));
    }
    let mut state = hotline.look();
    if state.serves_since_ms == Some(since_ms) && day_began_ms(now_ms()) == began_ms {
        state.site.restore_callers(callers);
    }
    Ok(())
}

pub(crate) async fn follow(hotline: Arc<Hotline>) {
    let mut restored = None;
    let mut wakeup = hotline.sites.wakeup(LOOK_INTERVAL);
    loop {
        let since_ms = hotline.look().serves_since_ms;
        let due = since_ms.map(|since_ms| (since_ms, now_ms() > since_ms + LAST_FACTS_DELAY_MS));
        if let Some((since_ms, _)) = due.filter(|_| due != restored) {
            // A disk that fails says so elsewhere.
            match restore_figures(&hotline, since_ms).await {
                Ok(()) => restored = due,
                Err(_) => sleep(RETRY_DELAY).await,
            }
        }
        // The figures are final once they were read with the last facts.
        wakeup.again_if(since_ms.is_some_and(|since_ms| restored != Some((since_ms, true))));
        wakeup.wait().await;
    }
}
