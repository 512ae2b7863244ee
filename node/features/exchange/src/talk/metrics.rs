//! The metrics of talk groups and radios.

use weir_ops::MetricKind::{Counter, Gauge};
use weir_ops::{Counted, Metrics, Scrape};

/// The metrics of one radio at this node's site. All but `is_connected` only grow.
#[derive(Debug, Clone, Default)]
pub(crate) struct RadioMetrics {
    pub(super) number: String,
    /// `None`: it is called only when it is needed.
    pub(super) is_connected: Option<bool>,
    pub(super) transmitted_ms: u64,
    pub(super) late_packets: u64,
    pub(super) cost_fen: u64,
}

#[derive(Debug, Default)]
pub(crate) struct TalkMetrics {
    /// On the line, by bearer.
    pub(super) members: Vec<Counted>,
    /// By how they ended.
    pub(super) turns: Vec<Counted>,
    pub(super) denied: u64,
    pub(super) radios: Vec<RadioMetrics>,
}

impl Metrics for TalkMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Members of talk groups on the line at this node.";
        scrape.gauge_by("weir_talk_members", help, "bearer", &self.members);
        let help = "Turns of this site's speakers, by how they ended.";
        scrape.counter_by("weir_talk_turns_total", help, "end", &self.turns);
        let help = "Floor requests that were denied.";
        scrape.counter("weir_talk_floor_denied_total", help, self.denied);
        let help = "1 while this node has a call with a radio that it keeps connected.";
        let connected = self.radios.iter().map(|one| ([one.number.as_str()], one.is_connected));
        scrape.family(Gauge, "weir_radio_connected", help, ["radio"], connected);
        let mut counter = |name, help, value: fn(&RadioMetrics) -> u64| {
            let series = self.radios.iter().map(|one| ([one.number.as_str()], value(one)));
            scrape.family(Counter, name, help, ["radio"], series);
        };
        let help = "Time for which the radio's transmitter was keyed.";
        counter("weir_radio_transmit_seconds_total", help, |one| one.transmitted_ms / 1_000);
        let help = "Packets of the radio that came too late for its jitter buffer.";
        counter("weir_radio_late_packets_total", help, |one| one.late_packets);
        counter("weir_radio_cost_fen_total", "What its calls have cost, in fen.", |one| {
            one.cost_fen
        });
    }
}
