//! Readings between nodes. A centre fetches from the sites that report to it and from the other
//! centres; a site fetches its own stations from its centre and from their further sites. So a
//! reading crosses a satellite once, however many centres there are.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::{AbortHandle, JoinSet};
use tokio::time::sleep;
use weir_consensus::series::Arrival;
use weir_consensus::series::changes::{SeriesReader, SeriesReply, SeriesRequest};
use weir_core::clock_and_random;
use weir_core::endpoint::{CallOptions, Endpoint, SizedReply, call_with};
use weir_core::sites::budget::Budget;
use weir_dispatch::water::{Day, Series};
use weir_model::id::{NodeId, SiteId, StationId};
use weir_transport::{Class, Urgency};

use super::Water;

const SOURCES_INTERVAL: Duration = Duration::from_secs(1);
/// How long a request waits for a change.
const GROUND_LONG_POLL_TIMEOUT: Duration = Duration::from_secs(20);
const SATELLITE_LONG_POLL_TIMEOUT: Duration = Duration::from_secs(60);
/// Beyond that.
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_secs(20);
pub(crate) const RETRY_DELAY: Duration = Duration::from_secs(2);
/// Readings that come together travel together.
const GATHER_DELAY: Duration = Duration::from_millis(100);
/// 8 kbit/s.
pub(crate) const SATELLITE_BYTES_PER_MS: u64 = 1;
/// A site judges by these. Older ones it needs back only on a new disk, which asks for them.
const JUDGED_DAYS: i32 = 3;

fn hold(water: &Water, node: NodeId) -> Duration {
    if water.sites.dish(node).is_some() {
        SATELLITE_LONG_POLL_TIMEOUT
    } else {
        GROUND_LONG_POLL_TIMEOUT
    }
}

/// Whether the link to a node takes more than the newest readings today.
pub(crate) fn has_room(water: &Water, budget: &Budget, node: NodeId) -> bool {
    water.sites.dish(node).is_none() || budget.today().is_none_or(|(most, used)| used < most)
}

weir_core::endpoint! {
    pub(crate) SeriesEndpoint: SeriesRequest => SeriesReply,
        CallOptions::new(Class::Control, Urgency::Bulk, ANSWER_TIMEOUT);
}

/// After `None` the other node asks again later.
pub(crate) async fn answer(
    water: &Water,
    budget: &Budget,
    from: NodeId,
    request: SeriesRequest,
) -> Option<SeriesReply> {
    let site = water.sites.site_of(from)?;
    // Without knowing what the other site is, its cursor would pass readings that it is owed.
    if !water.directory().sites.contains_key(&site) {
        return None;
    }
    let keeps_all = site == water.sites.own || water.directory().is_centre(&site);
    let wants = |id: &StationId| {
        keeps_all
            || water.book().get(id).is_some_and(|station| station.sites().any(|one| *one == site))
    };
    let from_day =
        if keeps_all { Day(0) } else { Day::of(clock_and_random::wall()).plus(-JUDGED_DAYS) };
    let takes_backlog = has_room(water, budget, from);
    let reader = SeriesReader { node: from, wants: &wants, from_day, takes_backlog };
    water.store.changes(request, &reader, hold(water, from)).await.ok()
}

/// The nodes in reach that this one fetches from.
fn sources(water: &Water) -> BTreeSet<NodeId> {
    let (book, directory, sites) = (water.book(), water.directory(), &water.sites);
    // Earlier readings would raise alarms again whose facts have not come back yet.
    if book.is_empty() || water.records.is_restoring() {
        return BTreeSet::new();
    }
    let node_of = |site: &SiteId| sites.peer_of(site).filter(|node| sites.is_reachable(*node));
    let centres = directory.sites.keys().filter(|site| directory.is_centre(site));
    let in_reach = |site: &SiteId| *site == sites.own || node_of(site).is_some();
    let first_centre = centres.clone().find(|site| in_reach(site));
    let centre_of =
        |site: &SiteId| directory.reports_to(site).filter(in_reach).or(first_centre.cloned());
    let own = book.values().filter(|station| water.receives(station));
    let mut wanted: BTreeSet<SiteId> = own.flat_map(|station| station.sites()).cloned().collect();
    if directory.is_centre(&sites.own) {
        let receiving: BTreeSet<&SiteId> =
            book.values().flat_map(|station| station.sites()).collect();
        let reporting =
            receiving.into_iter().filter(|site| centre_of(site).as_ref() == Some(&sites.own));
        wanted.extend(centres.chain(reporting).cloned());
    } else if !wanted.is_empty() {
        wanted.extend(centre_of(&sites.own));
    }
    wanted.remove(&sites.own);
    let here = sites
        .others_here()
        .into_iter()
        .map(|member| member.id)
        .filter(|node| sites.is_reachable(*node));
    // The site's other node gets everything from the one that serves.
    wanted.iter().filter(|_| sites.has_devices()).filter_map(node_of).chain(here).collect()
}

pub(crate) async fn run(water: Arc<Water>) {
    let (mut tasks, mut running) = (JoinSet::new(), BTreeMap::<NodeId, AbortHandle>::new());
    let mut wakeup = water.records.wakeup(&water.sites, SOURCES_INTERVAL);
    loop {
        let wanted = sources(&water);
        running.extract_if(.., |node, _| !wanted.contains(node)).for_each(|(_, task)| task.abort());
        for node in wanted {
            running.entry(node).or_insert_with(|| tasks.spawn(follow(water.clone(), node)));
        }
        while tasks.try_join_next().is_some() {}
        wakeup.again_if(water.sites.has_peers() && !water.book().is_empty());
        wakeup.wait().await;
    }
}

async fn follow(water: Arc<Water>, node: NodeId) {
    let mut request =
        SeriesRequest { after: water.store.cursor(node).await.unwrap_or_default(), newest: 0 };
    loop {
        let pause = match fetch(&water, node, &mut request).await {
            Ok(bytes) if water.sites.dish(node).is_some() => {
                GATHER_DELAY + Duration::from_millis(bytes as u64 / SATELLITE_BYTES_PER_MS)
            }
            Ok(_) => GATHER_DELAY,
            Err(error) => {
                tracing::debug!(%node, %error, "readings were not fetched");
                RETRY_DELAY
            }
        };
        sleep(pause).await;
    }
}

/// Returns the length of the reply.
async fn fetch(water: &Water, node: NodeId, request: &mut SeriesRequest) -> anyhow::Result<usize> {
    let options = SeriesEndpoint::OPTIONS.held_for(hold(water, node));
    let SizedReply { reply: SeriesReply { reached, newest, blocks }, bytes } =
        call_with::<SeriesEndpoint>(&water.sites.link, node, request, options).await?;
    let (book, mut failed) = (water.book(), None);
    // A reading and its correction are stored together, and so are judged together.
    let mut days = BTreeMap::<_, BTreeSet<_>>::new();
    for (id, block) in &blocks {
        for reading in block.readings() {
            days.entry((id, Day::of(reading.at))).or_default().insert(reading);
        }
    }
    for ((id, _), readings) in days {
        let seals = book.get(id).is_some_and(|station| water.receives(station));
        let (arrival, readings) = (Arrival { from: Some(node), seals }, Vec::from_iter(readings));
        // Only what this site may have to judge is worth its memory.
        let stored = match seals {
            true => water.store.put_or_hold(id, readings, &arrival, Series::merge).await,
            false => water.store.put(id, readings, &arrival, Series::merge).await,
        };
        if !stored.as_ref().is_ok_and(Vec::is_empty) {
            water.note_change(id);
        }
        failed = failed.or(stored.err().filter(|one| one.kind() != io::ErrorKind::QuotaExceeded));
    }
    // A disk that takes no write keeps its old position, from which the next start fetches again.
    if water.store.takes_writes() {
        failed.map_or(Ok(()), Err)?;
        if reached != request.after {
            water.store.save_cursor(node, reached).await?;
        }
    }
    *request = SeriesRequest { after: reached, newest };
    Ok(bytes)
}
