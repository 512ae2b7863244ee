//! The metrics of faxes.

use weir_ops::{Counted, Metrics, Scrape};

#[derive(Debug, Default)]
pub(crate) struct FaxMetrics {
    pub(super) is_available: bool,
    /// Faxes that this node's site has yet to send.
    pub(super) waiting: u64,
    pub(super) unhandled: u64,
    /// By how they ended.
    pub(super) calls: Vec<Counted>,
}

impl Metrics for FaxMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "1 while this node can send and receive faxes.";
        scrape.gauge("weir_fax_available", help, self.is_available);
        scrape.gauge("weir_faxes_waiting", "Faxes that the site has yet to send.", self.waiting);
        let help = "Faxes that the site has received and nobody has handled.";
        scrape.gauge("weir_faxes_unhandled", help, self.unhandled);
        let help = "Fax calls of this node, by how they ended.";
        scrape.counter_by("weir_fax_calls_total", help, "result", &self.calls);
    }
}
