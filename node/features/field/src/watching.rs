//! Follows the links as they are issued and end: it tells the cameras, and notes who sends.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use weir_cameras::service::FieldSource;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_model::id::RecordId;

use crate::link::{FieldUnit, Link, LinkState};
use crate::links::KnownLinks;
use crate::record::LinkEvent;
use crate::state::FieldUnits;

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// A unit that is back sooner has only lost its coverage, which is no news.
const PAUSE_MS_MIN: u64 = 120_000;

pub(crate) async fn run(units: Arc<FieldUnits>) {
    let mut wakeup = units.records.wakeup(&units.sites, LOOK_INTERVAL);
    loop {
        let is_busy = units.look().await.unwrap_or_else(|error| {
            tracing::debug!(%error, "the field links were not read");
            true
        });
        wakeup.again_if(is_busy);
        wakeup.wait().await;
    }
}

impl FieldUnits {
    /// Returns whether anything depends on the time.
    pub(crate) async fn look(&self) -> Result<bool, RecordError> {
        let mut memory = self.looking.lock().await;
        // Links still run out while the disk fails.
        let read = self.known().await.map(|known| memory.known = known);
        let known = memory.known.clone();
        let open = self.show_open(&known);
        let is_served = |link: &&Link| link.terms.served_by == self.sites.own;
        let served = known.all.values().filter(is_served).filter(|_| self.sites.has_devices());
        let (open_here, ended): (Vec<_>, Vec<_>) =
            served.partition(|link| open.contains_key(&link.unit.id));

        let ids = open_here.iter().map(|link| link.unit.id).collect();
        let is_watching = self.presences.keep(&self.live, &ids);
        memory.last_sending.retain(|id, _| ids.contains(id));
        let mut news = Vec::new();
        for link in open_here {
            let (id, now) = (link.unit.id, wall());
            let is_sending = self.video.field_demand(&link.unit.source).is_sending;
            self.note(id, |presence| presence.is_sending = is_sending);
            let before = is_sending.then(|| memory.last_sending.insert(id, now));
            if before.is_some_and(|at| at.is_none_or(|at| now.since(at) >= PAUSE_MS_MIN)) {
                news.push((link, LinkEvent::Began));
            }
        }
        for link in ended {
            if link.awaits_closing() {
                news.push((link, LinkEvent::Closed));
            } else if self.judge(|at| link.awaits_voiding(at)) {
                news.push((link, LinkEvent::Voided));
            }
        }
        for (link, event) in news {
            self.records.write(link.change(event, &self.directory())).await?;
        }
        read.map(|()| is_watching || !open.is_empty())
    }

    fn show_open(&self, known: &KnownLinks) -> Arc<BTreeMap<RecordId, FieldUnit>> {
        let open: Arc<BTreeMap<_, _>> = Arc::new(self.judge(|at| {
            let open = known.all.values().filter(|link| link.state(at) == LinkState::Open);
            open.map(|link| (link.unit.id, link.unit.clone())).collect()
        }));
        let source = |Link { unit, .. }: &Link| FieldSource {
            id: unit.source.clone(),
            site: unit.served_by.clone(),
            name: unit.name.clone(),
            is_open: open.contains_key(&unit.id),
        };
        self.video.set_field_sources(known.all.values().map(source).collect());
        self.open.send_if_modified(|shown| std::mem::replace(shown, open.clone()) != open);
        open
    }
}
