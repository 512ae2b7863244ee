//! Writes the hash of each finished day of this site's stations into the journal.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::records::RecordChange;
use weir_dispatch::water::{Day, DaySeal, DaySealEvent};
use weir_model::id::WallMs;

use super::{Water, history};

const SEAL_INTERVAL: Duration = Duration::from_secs(5);
/// At a time, so that years of imported readings do not crowd the journal's link.
const DAYS_MAX: usize = 20;
/// For the last reports of a day to arrive.
const SEAL_DELAY_MS: u64 = 3_600_000;

pub(crate) async fn run(water: Arc<Water>) {
    loop {
        // Days end by the wall clock, and the interval spreads out the seals of an import.
        sleep(SEAL_INTERVAL).await;
        // A disk that fails says so elsewhere, and the days stay unsealed.
        let _failed = seal_some(&water).await;
    }
}

async fn seal_some(water: &Water) -> Result<(), RecordError> {
    // A day that is only partly back would get a second seal.
    if history::is_awaited(water).await? {
        return Ok(());
    }
    let before = Day::of(WallMs(clock_and_random::wall().0.saturating_sub(SEAL_DELAY_MS)));
    for (station, day) in water.store.unsealed(before, DAYS_MAX).await? {
        let (id, sha256) = (DaySeal::id(&station, day), water.store.hash(&station, day).await?);
        if !water.records.get::<DaySeal>(id).await?.hashes.contains(&sha256) {
            let event = DaySealEvent::Sealed { station: station.clone(), day, sha256 };
            water.records.write(RecordChange::<DaySeal>::new(id, event)).await?;
        }
        water.store.sealed(&station, day, sha256).await?;
    }
    Ok(())
}
