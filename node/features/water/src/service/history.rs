//! A site whose disk was replaced fetches all earlier readings of its stations from a centre: the
//! newest days first, in turns, and at half the pace of other readings over a satellite. Only
//! format level 3 records a replaced disk, so no older node is asked.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;
use weir_consensus::series::history::{HISTORY_END, HistoryReply, HistoryRequest};
use weir_core::endpoint::{CallOptions, Endpoint, SizedReply, call_with};
use weir_core::sites::budget::Budget;
use weir_dispatch::water::DaySeal;
use weir_model::id::{NodeId, SiteId};
use weir_transport::{Class, Urgency};

use super::Water;
use super::fetching::{ANSWER_TIMEOUT, RETRY_DELAY, SATELLITE_BYTES_PER_MS, has_room};

/// Between two requests on the ground.
const REQUEST_DELAY: Duration = Duration::from_millis(50);
/// After a centre has had no room for it.
const PUT_OFF_DELAY: Duration = Duration::from_secs(30);

weir_core::endpoint! {
    pub(crate) HistoryEndpoint: HistoryRequest => HistoryReply,
        CallOptions::new(Class::Control, Urgency::Bulk, ANSWER_TIMEOUT.saturating_mul(3));
}

/// After `None` the other node asks again later.
pub(crate) async fn answer(
    water: &Water,
    budget: &Budget,
    from: NodeId,
    request: HistoryRequest,
) -> Option<HistoryReply> {
    let site = water.sites.site_of(from)?;
    let is_its = water
        .book()
        .get(&request.station)
        .is_some_and(|station| station.sites().any(|one| *one == site));
    if !is_its || water.records.is_restoring() || !has_room(water, budget, from) {
        return None;
    }
    water.store.history(&request).await.ok()
}

/// The centres that keep this site's readings, the one that it reports to first.
fn centres(water: &Water) -> Vec<SiteId> {
    let (directory, own) = (water.directory(), &water.sites.own);
    let all = directory.sites.keys().filter(|site| directory.is_centre(site)).cloned();
    let is_other = |site: &SiteId| site != own && water.sites.peer_of(site).is_some();
    directory.reports_to(own).into_iter().chain(all).filter(is_other).collect()
}

/// For the station that has come back least far. The site's other node gets it all from this one.
async fn next_request(water: &Water) -> io::Result<Option<HistoryRequest>> {
    let is_replaced = water.records.recovery().record.loss.is_some();
    if !is_replaced || !water.sites.has_devices() || centres(water).is_empty() {
        return Ok(None);
    }
    let (book, mut next) = (water.book(), None::<HistoryRequest>);
    for (id, _) in book.iter().filter(|(_, station)| water.receives(station)) {
        let before = water.store.history_before(id).await?;
        if before > next.as_ref().map_or(HISTORY_END, |next| next.before) {
            next = Some(HistoryRequest { station: id.clone(), before });
        }
    }
    Ok(next)
}

/// Whether earlier readings of this site's stations are still to come back.
pub(crate) async fn is_awaited(water: &Water) -> io::Result<bool> {
    Ok(water.records.is_restoring() || next_request(water).await?.is_some())
}

pub(crate) async fn run(water: Arc<Water>) {
    loop {
        let pause = fetch(&water).await.unwrap_or_else(|error| {
            tracing::debug!(%error, "earlier readings were not fetched");
            RETRY_DELAY
        });
        sleep(pause).await;
    }
}

/// Returns how long to wait before the next request.
async fn fetch(water: &Water) -> anyhow::Result<Duration> {
    // Alarms and seals come back with the journals, and would otherwise be made a second time.
    if water.records.is_restoring() || !water.store.takes_writes() {
        return Ok(RETRY_DELAY);
    }
    let (Some(request), sites) = (next_request(water).await?, &water.sites) else {
        return Ok(RETRY_DELAY);
    };
    let node_of = |site: &SiteId| sites.peer_of(site).filter(|node| sites.is_reachable(*node));
    let Some(node) = centres(water).iter().find_map(node_of) else { return Ok(RETRY_DELAY) };
    let asked = call_with::<HistoryEndpoint>(&sites.link, node, &request, HistoryEndpoint::OPTIONS);
    let SizedReply { reply, bytes } = match asked.await {
        Err(error) if error.is_declined() => return Ok(PUT_OFF_DELAY),
        answer => answer?,
    };
    let (HistoryReply { days }, station) = (reply, &request.station);
    let mut is_changed = false;
    for (day, block) in &days {
        // A day that came back with less than its seal covers is to show as differing.
        let seals =
            water.records.get::<DaySeal>(DaySeal::id(station, *day)).await?.hashes.is_empty();
        match water.store.restore_day(station, *day, block, node, seals).await {
            Ok(is_new) => is_changed |= is_new,
            Err(error) if error.kind() == io::ErrorKind::QuotaExceeded => {}
            Err(error) => return Err(error.into()),
        }
    }
    if is_changed {
        water.note_change(station);
    }
    let oldest = days.iter().map(|(day, _)| *day).filter(|day| *day < request.before).min();
    water.store.save_history_before(station, oldest.unwrap_or(HISTORY_END)).await?;
    let over_satellite = Duration::from_millis(2 * bytes as u64 / SATELLITE_BYTES_PER_MS);
    Ok(REQUEST_DELAY + sites.dish(node).map_or(Duration::ZERO, |_| over_satellite))
}
