//! Moves a site's files between this node and one other place until both have them. Every node
//! fetches what it lacks; only the one that serves the site sends to the keeper.

use std::time::{Duration, Instant};

use weir_core::clock_and_random;
use weir_core::files::message::{CopyReply, CopyRequest, ask};
use weir_core::files::site_files::{PIECE_BYTES, lock};
use weir_model::cluster::keepers::CopyAllowance;
use weir_model::id::NodeId;

use super::Copies;
use super::inventory::{CopyPlace, CopyStep, DatedFile};

const ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// After so long a place that costs nothing to ask is asked again about every file.
const DOUBT_INTERVAL: Duration = Duration::from_secs(24 * 3_600);
pub(crate) const ASKED_FILES_MAX: usize = 256;
/// What asking about one file takes of an allowance.
const ASKED_FILE_BYTES: u64 = 80;
/// In one round, so that a new file does not wait behind all old ones.
const MOVED_FILES_MAX: usize = 8;

impl Copies {
    /// For ever.
    pub(crate) async fn spread(&self, place: CopyPlace) {
        let (mut listed, mut known, mut known_at) = (self.listed.subscribe(), None, Instant::now());
        let mut compared = Vec::new();
        let mut wakeup = self.sites.wakeup(ROUND_INTERVAL);
        loop {
            listed.mark_unchanged();
            let places = self.files.places();
            let (mut nodes, allowance) = match place {
                CopyPlace::Partner => (places.partners.clone(), CopyAllowance::Unlimited),
                CopyPlace::Keeper => (Vec::from_iter(places.keeper_node), places.allowance()),
            };
            let is_free =
                places.receiving_site().is_some_and(|one| places.free_ways.contains(&one));
            lock(&self.inventory).is_keeper_metered = !is_free;
            let way = Some((nodes.clone(), allowance, places.is_upgraded));
            let is_old =
                allowance == CopyAllowance::Unlimited && known_at.elapsed() >= DOUBT_INTERVAL;
            if known != way || is_old {
                (known, known_at) = (way, Instant::now());
                lock(&self.inventory).doubt(place, known_at);
            }
            // Nodes come into reach, and retries and allowances fall due, without a word.
            wakeup.again_if(!nodes.is_empty());
            nodes.retain(|node| self.sites.is_reachable(*node));
            // A partner that is new, or was away, need not wait for the next comparison.
            if let Some(tables) = &self.tables
                && place == CopyPlace::Partner
                && compared != nodes
            {
                compared.clone_from(&nodes);
                tables.compare(&self.sites).await;
            }
            if nodes.is_empty() || !self.round(place, &nodes, allowance).await {
                tokio::select! {
                    Ok(()) = listed.changed() => {}
                    () = wakeup.wait() => {}
                }
            }
        }
    }

    /// Whether more may be due at once.
    async fn round(&self, place: CopyPlace, nodes: &[NodeId], allowance: CopyAllowance) -> bool {
        let due = |step, most| lock(&self.inventory).due(place, step, most, Instant::now());
        let unknown = due(CopyStep::Ask, ASKED_FILES_MAX);
        let (bytes, mut is_busy) = (unknown.len() as u64 * ASKED_FILE_BYTES, false);
        if bytes > 0 && self.files.meter.spend(allowance, bytes, clock_and_random::wall()).await {
            is_busy = unknown.len() == ASKED_FILES_MAX;
            self.ask_about(place, nodes, unknown).await;
        }
        let sends = place == CopyPlace::Keeper && self.sites.has_devices();
        for step in [CopyStep::Fetch, CopyStep::Send] {
            let is_passive = step == CopyStep::Send && !sends;
            for file in due(step, if is_passive { usize::MAX } else { MOVED_FILES_MAX }) {
                let (first_piece, now) =
                    (file.1.bytes.min(PIECE_BYTES as u64), clock_and_random::wall());
                if !self.files.meter.has_left(allowance, first_piece, now).await {
                    break;
                }
                let is_done = !is_passive && self.carry(step, file, nodes).await;
                lock(&self.inventory).moved(place, file, is_done, Instant::now());
                is_busy |= is_done;
            }
        }
        is_busy
    }

    async fn ask_about(&self, place: CopyPlace, nodes: &[NodeId], files: Vec<DatedFile>) {
        // An older partner cannot be asked; what is lacking here is simply tried there.
        let is_upgraded = self.files.places().is_upgraded;
        let mut found = (!is_upgraded).then(|| vec![true; files.len()]);
        let request = CopyRequest::Has(files.iter().map(|(_, file)| *file).collect());
        for &node in nodes.iter().filter(|_| is_upgraded) {
            if let Some(CopyReply::Has(there)) = ask(&self.sites, node, &request).await {
                let found = found.get_or_insert_with(|| vec![false; files.len()]);
                found.iter_mut().zip(there).for_each(|(found, there)| *found |= there);
            }
        }
        let (mut inventory, now) = (lock(&self.inventory), Instant::now());
        match found {
            Some(found) => {
                files.into_iter().zip(found).for_each(|one| inventory.answered(place, one, now))
            }
            None => files.into_iter().for_each(|file| inventory.moved(place, file, false, now)),
        }
    }

    /// Whether both ends have the file now.
    async fn carry(&self, step: CopyStep, (_, file): DatedFile, nodes: &[NodeId]) -> bool {
        if let (CopyStep::Send, Some(keeper)) = (step, nodes.first()) {
            let taken = ask(&self.sites, *keeper, &CopyRequest::Take(file)).await;
            return matches!(taken, Some(CopyReply::Done));
        }
        self.files.copy(file, &self.sites.own, nodes).await.unwrap_or_else(|error| {
            tracing::warn!(%error, kind = file.kind.word(), "副本未能取回 / a copy was not fetched");
            false
        })
    }
}
