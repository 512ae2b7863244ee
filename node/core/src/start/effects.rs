//! Hides the type of a site's effects, so that the site's task is compiled once.

use std::time::Duration;

use weir_consensus::site::{EffectReport, Effects};
use weir_dispatch::plan::EffectOrder;
use weir_model::intent::Mode;
use weir_model::journal::EffectKey;

/// It must also forward the methods that have a default, except the simulation's.
pub(super) struct AnyEffects(pub(super) Box<dyn Effects>);

impl Effects for AnyEffects {
    fn begin(&self, order: EffectOrder, ends_in: Duration, report: EffectReport) {
        self.0.begin(order, ends_in, report);
    }

    fn stop(&self, key: &EffectKey, mode: Mode) {
        self.0.stop(key, mode);
    }

    fn ask(&self, key: EffectKey, mode: Mode, within: Duration, report: EffectReport) {
        self.0.ask(key, mode, within, report);
    }

    fn outlast_the_disk(&self) -> bool {
        self.0.outlast_the_disk()
    }
}
