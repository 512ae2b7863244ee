//! Busy lamps across sites. Each site puts the state of its telephones as live values, and a lamp
//! for a number of another site watches that site's value. Without one the number shows as offline.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;
use weir_consensus::live::{LiveScope, LiveValues};
use weir_core::sites::Sites;
use weir_media::call::Exchange;
use weir_model::directory::Directory;
use weir_model::id::SiteId;
use weir_sip::{LampState, RemoteLamp, RemoteLamps, Sip};

use super::Telephony;

/// Changes that come together are passed on together.
const GATHER_DELAY: Duration = Duration::from_millis(200);
/// As they are sent; a state that a later version adds shows as offline.
const STATES: [(u8, LampState); 3] =
    [(b'r', LampState::Ringing), (b'b', LampState::Busy), (b'i', LampState::Idle)];

fn key(number: &str) -> String {
    format!("lamp/{number}")
}

/// Lamps for the numbers that this directory gives to other sites.
pub(crate) fn remote(live: &LiveValues, directory: &Arc<Directory>, own: &SiteId) -> RemoteLamps {
    let (live, directory, own) = (live.clone(), directory.clone(), own.clone());
    RemoteLamps::new(move |number| {
        let extension = directory.extensions.get(number).filter(|one| one.site != own)?;
        let watch = live.watch(&extension.site, &key(number));
        Some(RemoteLamp::new(move || {
            let bytes = watch.value().map(|value| value.bytes).unwrap_or_default();
            let known = STATES.iter().find(|(byte, _)| bytes.first() == Some(byte));
            known.map_or(LampState::Offline, |(_, state)| *state)
        }))
    })
}

pub fn start(Telephony { exchange, sip, .. }: &Telephony, live: &LiveValues, sites: &Sites) {
    let put = put_own(live.clone(), sites.clone(), exchange.clone(), sip.clone());
    sites.tasks.spawn(sites.stop.clone().run_until_cancelled_owned(put));
    let refresh = refresh(live.clone(), sip.clone());
    sites.tasks.spawn(sites.stop.clone().run_until_cancelled_owned(refresh));
}

async fn refresh(live: LiveValues, sip: Sip) {
    let mut changes = live.remote_changes();
    while changes.changed().await.is_ok() {
        sip.refresh_lamps().await;
        sleep(GATHER_DELAY).await;
    }
}

async fn put_own(live: LiveValues, sites: Sites, exchange: Exchange, sip: Sip) {
    let (mut calls, mut bindings) = (exchange.changes(), sip.bindings());
    let mut before = BTreeMap::new();
    loop {
        let directory = sites.agreed.borrow().state.directory.clone();
        let registered = bindings.borrow_and_update().clone();
        calls.mark_unchanged();
        let idle = registered.iter().map(|binding| (binding.number.clone(), LampState::Idle));
        let mut now = BTreeMap::new();
        now.extend(idle.chain(exchange.lamps()));
        now.retain(|number: &String, _| {
            directory.extensions.get(number.as_str()).is_some_and(|one| one.site == sites.own)
        });
        put_changes(&live, &before, &now);
        before = now;
        let changed = tokio::select! {
            changed = calls.changed() => changed,
            changed = bindings.changed() => changed,
        };
        if changed.is_err() {
            return;
        }
        sleep(GATHER_DELAY).await;
    }
}

fn put_changes(
    live: &LiveValues,
    before: &BTreeMap<String, LampState>,
    now: &BTreeMap<String, LampState>,
) {
    for number in before.keys().filter(|number| !now.contains_key(*number)) {
        live.remove(&key(number));
    }
    for (number, state) in now.iter().filter(|(number, state)| before.get(*number) != Some(*state))
    {
        let Some((byte, _)) = STATES.iter().find(|(_, one)| one == state) else { continue };
        if let Err(error) = live.put(&key(number), &[*byte], LiveScope::Cluster, None) {
            tracing::warn!(number, "{error}");
        }
    }
}
