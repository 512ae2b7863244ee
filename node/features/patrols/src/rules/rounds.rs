//! A patrol's rounds: whole intervals from its start, in each of which a report has to be made.

use std::ops::Range;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::id::{RecordId, WallMs};

/// How long a report may be on its way. A round is judged so long after its end.
pub(crate) const DELIVERY_DELAY_MS: u64 = 120_000;
pub(crate) const MINUTE_DURATION_MS: u64 = 60_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Timetable {
    pub(crate) from: WallMs,
    pub(crate) until: WallMs,
    pub(crate) interval_min: u32,
}

/// What rounds need to know of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ReportTimes {
    pub(crate) id: RecordId,
    pub(crate) link: RecordId,
    pub(crate) made: WallMs,
    pub(crate) received: WallMs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PatrolRoundState {
    Due,
    Walked,
    /// Its report was made in time, and came after the round was judged.
    Late,
    Missed,
    /// The site that takes the team's reports is out of reach.
    Unknown,
}

impl PatrolRoundState {
    /// As a node shows it. `was_rung`: the patrol's own site has found the round missed. `is_cut`:
    /// the team's reports cannot come here now.
    pub(crate) fn shown(self, was_rung: bool, is_cut: bool) -> Self {
        match self {
            // Its report was held up between two sites.
            Self::Walked if was_rung => Self::Late,
            Self::Due | Self::Missed if is_cut && !was_rung => Self::Unknown,
            _ => self,
        }
    }
}

impl Timetable {
    fn interval_ms(self) -> u64 {
        u64::from(self.interval_min.max(1)) * MINUTE_DURATION_MS
    }

    /// The times of a round. The first has the number 1.
    pub(crate) fn span(self, round: u64) -> Range<WallMs> {
        let after = |rounds: u64| self.from.plus_ms(rounds.saturating_mul(self.interval_ms()));
        after(round.saturating_sub(1))..after(round)
    }

    /// What is left after the last whole interval is no round.
    pub(crate) fn count(self) -> u64 {
        self.until.since(self.from) / self.interval_ms()
    }

    /// The number of the last round that has begun, or 0.
    pub(crate) fn begun(self, now: WallMs) -> u64 {
        match now < self.from {
            true => 0,
            false => (now.since(self.from) / self.interval_ms() + 1).min(self.count()),
        }
    }

    /// The number of the last round that is judged, or 0.
    pub(crate) fn judged(self, now: WallMs) -> u64 {
        (now.since(self.from.plus_ms(DELIVERY_DELAY_MS)) / self.interval_ms()).min(self.count())
    }

    pub(crate) fn judged_at(self, round: u64) -> WallMs {
        self.span(round).end.plus_ms(DELIVERY_DELAY_MS)
    }

    /// How a round stands by the team's reports, and the first report that came for it.
    pub(crate) fn state(
        self,
        round: u64,
        reports: &[ReportTimes],
        now: WallMs,
    ) -> (PatrolRoundState, Option<RecordId>) {
        let (span, judged_at) = (self.span(round), self.judged_at(round));
        let made = reports.iter().filter(|one| span.contains(&one.made));
        match made.min_by_key(|one| (one.received, one.id)) {
            Some(one) if one.received < judged_at => (PatrolRoundState::Walked, Some(one.id)),
            Some(one) => (PatrolRoundState::Late, Some(one.id)),
            None if now < judged_at => (PatrolRoundState::Due, None),
            None => (PatrolRoundState::Missed, None),
        }
    }

    /// The round that is to be raised as missed now. Only the last one that is judged can be, so a
    /// node that was down rings once; and none if the team has been heard from since it began.
    pub(crate) fn to_raise(self, raised: u64, reports: &[ReportTimes], now: WallMs) -> Option<u64> {
        let round = self.judged(now);
        let is_recent = now < self.judged_at(round + 1);
        (round > raised && is_recent && !self.is_heard_since(round, reports)).then_some(round)
    }

    pub(crate) fn is_heard_since(self, round: u64, reports: &[ReportTimes]) -> bool {
        reports.iter().any(|one| one.made >= self.span(round).start)
    }
}
