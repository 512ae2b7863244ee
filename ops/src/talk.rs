//! Talk groups and radios as Prometheus sees them.

use prometheus::{IntCounter, IntCounterVec, IntGaugeVec, Opts, Registry};

use crate::media::{Counted, by_word};

/// The metrics of one radio at this node's site. All but `is_connected` only grow.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RadioMetrics {
    pub number: String,
    /// `None`: it is called only when it is needed.
    pub is_connected: Option<bool>,
    pub transmitted_ms: u64,
    pub late_packets: u64,
    pub cost_fen: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkMetrics {
    /// On the line, by bearer.
    pub members: Vec<Counted>,
    /// By how they ended.
    pub turns: Vec<Counted>,
    pub denied: u64,
    pub radios: Vec<RadioMetrics>,
}

pub(crate) fn talk(registry: &Registry, reading: &TalkMetrics) -> prometheus::Result<()> {
    let help = "Members of talk groups on the line at this node.";
    let members = IntGaugeVec::new(Opts::new("weir_talk_members", help), &["bearer"])?;
    for (bearer, count) in &reading.members {
        members.with_label_values(&[bearer]).set(i64::try_from(*count).unwrap_or(i64::MAX));
    }
    registry.register(Box::new(members))?;
    let help = "Turns of this site's speakers, by how they ended.";
    by_word(registry, "weir_talk_turns_total", help, "end", &reading.turns)?;
    let denied =
        IntCounter::new("weir_talk_floor_denied_total", "Floor requests that were denied.")?;
    denied.inc_by(reading.denied);
    registry.register(Box::new(denied))?;
    radios(registry, &reading.radios)
}

fn radios(registry: &Registry, radios: &[RadioMetrics]) -> prometheus::Result<()> {
    let help = "1 while this node has a call with a radio that it keeps connected.";
    let connected = IntGaugeVec::new(Opts::new("weir_radio_connected", help), &["radio"])?;
    for radio in radios {
        if let Some(is_connected) = radio.is_connected {
            connected.with_label_values(&[&radio.number]).set(is_connected.into());
        }
    }
    registry.register(Box::new(connected))?;
    let counter = |name, help, value: fn(&RadioMetrics) -> u64| {
        let counter = IntCounterVec::new(Opts::new(name, help), &["radio"])?;
        radios.iter().for_each(|one| counter.with_label_values(&[&one.number]).inc_by(value(one)));
        registry.register(Box::new(counter))
    };
    let help = "Time for which the radio's transmitter was keyed.";
    counter("weir_radio_transmit_seconds_total", help, |one| one.transmitted_ms / 1_000)?;
    let help = "Packets of the radio that came too late for its jitter buffer.";
    counter("weir_radio_late_packets_total", help, |one| one.late_packets)?;
    counter("weir_radio_cost_fen_total", "What its calls have cost, in fen.", |one| one.cost_fen)
}
