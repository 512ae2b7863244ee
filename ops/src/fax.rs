//! Faxes as Prometheus sees them.

use prometheus::Registry;

use crate::media::{Counted, by_word, gauge};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FaxMetrics {
    pub is_available: bool,
    /// Faxes that this node's site has yet to send.
    pub waiting: u64,
    pub unhandled: u64,
    /// By how they ended.
    pub calls: Vec<Counted>,
}

pub(crate) fn fax(registry: &Registry, reading: &FaxMetrics) -> prometheus::Result<()> {
    let help = "1 while this node can send and receive faxes.";
    gauge(registry, "weir_fax_available", help, reading.is_available.into())?;
    gauge(registry, "weir_faxes_waiting", "Faxes that the site has yet to send.", reading.waiting)?;
    let help = "Faxes that the site has received and nobody has handled.";
    gauge(registry, "weir_faxes_unhandled", help, reading.unhandled)?;
    let help = "Fax calls of this node, by how they ended.";
    by_word(registry, "weir_fax_calls_total", help, "result", &reading.calls)
}
