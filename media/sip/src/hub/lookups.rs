//! Looks up the names of carriers' servers at intervals, and tells the hub their addresses.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use crate::call::HubCommand;
use crate::carrier::resolve::{Lookup, ServerAddresses, ServerName};

/// Between two lookups, and after one that failed.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(300);
const LOOKUP_RETRY_DELAY: Duration = Duration::from_secs(15);

/// Tells the hub until it is gone, or `stop`.
pub(crate) async fn follow(
    mut names: watch::Receiver<BTreeSet<ServerName>>,
    hub: mpsc::WeakSender<HubCommand>,
    stop: CancellationToken,
) {
    // Without random bytes all nodes draw alike, which only shares the load less well.
    let seed = getrandom::u64().unwrap_or_default();
    let mut known: BTreeMap<ServerName, Lookup> = BTreeMap::new();
    loop {
        let wanted = names.borrow_and_update().clone();
        let found = join_all(wanted.iter().map(|name| name.look_up(known.get(name), seed)));
        let Some(found) = stop.run_until_cancelled(found).await else { return };
        known = wanted.into_iter().zip(found).collect();
        let pause = match known.values().all(|one| one.is_complete) {
            true => LOOKUP_INTERVAL,
            false => LOOKUP_RETRY_DELAY,
        };
        let found = known.iter().filter(|(_, one)| !one.addresses.is_empty());
        let addresses: ServerAddresses =
            found.map(|(name, one)| (name.clone(), one.addresses.clone())).collect();
        if !addresses.is_empty() {
            let Some(hub) = hub.upgrade() else { return };
            if hub.send(HubCommand::Resolved { addresses }).await.is_err() {
                return;
            }
        }
        tokio::select! {
            () = stop.cancelled() => return,
            changed = names.changed() => if changed.is_err() { return },
            () = sleep(pause), if !known.is_empty() => {}
        }
    }
}
