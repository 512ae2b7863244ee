//! The metrics of running plans and their sounds.

use weir_core::state::Core;
use weir_ops::{Metrics, Scrape};

#[derive(Debug, Default)]
pub struct PlanMetrics {
    running: u64,
    sounds: u64,
    sounds_staged: u64,
}

impl Metrics for PlanMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_activations_running", "Plans running here.", self.running);
        scrape.gauge("weir_sounds", "Sounds that the directory names.", self.sounds);
        scrape.gauge(
            "weir_sounds_staged",
            "Of them, those that lie at this node.",
            self.sounds_staged,
        );
    }
}

pub(crate) fn measure(core: &Core) -> PlanMetrics {
    let site = core.site.view().borrow().clone();
    let running = site.picture.activations.iter().filter(|run| run.ended.is_none());
    let staged = weir_http::sounds::staged(core);
    let own = staged.get(&core.membership.node());
    PlanMetrics {
        running: running.count() as u64,
        sounds: own.map_or(0, |own| own.of.into()),
        sounds_staged: own.map_or(0, |own| own.have.into()),
    }
}
