//! The clocks of other nodes, as their replies show them. An order expires by the clock of the
//! node that carries it out, so one that a link has held back moves nothing, and the two wall
//! clocks need not agree.

use std::collections::BTreeMap;

use weir_model::id::NodeId;

/// Two clocks drift apart by well under 100 ms in this time.
const READING_AGE_MAX_MS: u64 = 600_000;

struct ClockReading {
    theirs_ms: u64,
    ours_ms: u64,
}

#[derive(Default)]
pub(crate) struct SiteClocks(BTreeMap<NodeId, ClockReading>);

impl SiteClocks {
    pub(crate) fn note(&mut self, now_ms: u64, node: NodeId, theirs_ms: u64) {
        self.0.insert(node, ClockReading { theirs_ms, ours_ms: now_ms });
    }

    /// What the node's clock shows at least. It is behind by the time that the last reply took.
    pub(crate) fn estimate(&self, now_ms: u64, node: NodeId) -> Option<u64> {
        let reading = self.0.get(&node)?;
        let age_ms = now_ms.saturating_sub(reading.ours_ms);
        (age_ms <= READING_AGE_MAX_MS).then(|| reading.theirs_ms.saturating_add(age_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_clock_runs_on_from_its_last_reading_for_ten_minutes() {
        let mut clocks = SiteClocks::default();
        clocks.note(1_000_000, NodeId(2), 50);
        assert_eq!(clocks.estimate(1_000_200, NodeId(2)), Some(250));
        assert_eq!(clocks.estimate(1_000_200, NodeId(3)), None);
        assert_eq!(clocks.estimate(1_600_001, NodeId(2)), None);
    }
}
