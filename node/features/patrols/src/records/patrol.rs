//! A patrol as a record: its schedule, and what the site did about rounds that were missed.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::bilingual::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{PersonId, RecordId, SiteId};
use weir_model::record::{RecordEntry, RecordState};

use super::keep_first;
use crate::rules::rounds::Timetable;

pub(super) const PATROL: Declaration<PatrolRecord> = Declaration {
    lists_open: true,
    sentence,
    searched: Searched::under(FactKind::Duty),
    after_lost_disk: AfterLostDisk::Stands,
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PatrolTerms {
    pub(crate) site: SiteId,
    pub(crate) links: Vec<RecordId>,
    pub(crate) leader: PersonId,
    pub(crate) timetable: Timetable,
    /// The sites that are sent its facts: the chain of command, and those that serve its links.
    pub(crate) told: Vec<SiteId>,
}

/// What came of ringing a team's leader. A later variant overrules an earlier one.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum LeaderCall {
    Ringing,
    Unknown,
    NotReached,
    Confirmed,
}

/// The first text of each fact is the section.
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(crate) enum PatrolEvent {
    Set {
        terms: PatrolTerms,
    },
    /// It is written before the leader is rung.
    Missed {
        round: u64,
    },
    Rung {
        round: u64,
        call: LeaderCall,
    },
    /// The team is heard from again after this round was missed.
    Heard {
        round: u64,
        was_in_time: bool,
    },
    /// A person has ended it.
    Ended,
    /// Its last round is judged.
    Closed,
    /// It was closed by a clock that has since been set back.
    Resumed,
}

#[derive(Debug, Default)]
pub(crate) struct PatrolRecord {
    pub(crate) set: Option<RecordEntry<PatrolEvent>>,
    pub(crate) ended: Option<RecordEntry<PatrolEvent>>,
    pub(crate) missed: BTreeMap<u64, LeaderCall>,
    /// The last missed round after which the team was heard from.
    pub(crate) heard: u64,
    closings: u64,
    resumptions: u64,
}

impl RecordState for PatrolRecord {
    const KIND: &'static str = "patrol";
    type Event = PatrolEvent;

    fn fold(&mut self, entry: RecordEntry<PatrolEvent>) {
        match entry.event {
            PatrolEvent::Set { .. } => keep_first(&mut self.set, entry),
            PatrolEvent::Missed { round } => self.note_call(round, LeaderCall::Ringing),
            PatrolEvent::Rung { round, call } => self.note_call(round, call),
            PatrolEvent::Heard { round, .. } => self.heard = self.heard.max(round),
            PatrolEvent::Ended => keep_first(&mut self.ended, entry),
            PatrolEvent::Closed => self.closings += 1,
            PatrolEvent::Resumed => self.resumptions += 1,
        }
    }

    fn is_open(&self) -> bool {
        self.set.is_some() && self.ended.is_none() && self.closings <= self.resumptions
    }

    fn level(_: &PatrolEvent) -> u8 {
        THIRD_LEVEL
    }
}

impl PatrolRecord {
    fn note_call(&mut self, round: u64, call: LeaderCall) {
        let known = self.missed.entry(round).or_insert(call);
        *known = call.max(*known);
    }

    pub(crate) fn terms(&self) -> Option<&PatrolTerms> {
        let PatrolEvent::Set { terms } = &self.set.as_ref()?.event else { return None };
        Some(terms)
    }

    pub(crate) fn section(&self) -> &str {
        self.set.as_ref().map_or("", |entry| texts(entry)[0])
    }

    /// The number of the last round up to `judged` that was raised as missed, or 0. A later one was
    /// raised by a clock that was ahead.
    pub(crate) fn last_missed(&self, judged: u64) -> u64 {
        self.missed.range(..=judged).next_back().map_or(0, |(round, _)| *round)
    }
}

fn sentence(
    entry: &RecordEntry<PatrolEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let [section, _] = texts(entry);
    let of_round = |round: &u64, (zh, en): (&str, &str)| {
        message(
            format!("{section} 第 {round} 轮巡查：{zh}"),
            format!("round {round} of the patrol of {section}: {en}"),
        )
    };
    match &entry.event {
        PatrolEvent::Set { terms } => {
            let (leader, n) = (about.person(&terms.leader), terms.timetable.interval_min);
            message(
                format!("{}安排巡查 {section}：每 {n} 分钟一轮，负责人 {leader}", who.zh),
                format!("{} sets a patrol of {section} every {n} min, led by {leader}", who.en),
            )
        }
        PatrolEvent::Missed { round } => of_round(round, ("未收到报告", "no report has come")),
        PatrolEvent::Rung { round, call } => of_round(
            round,
            match call {
                LeaderCall::Confirmed => ("负责人已确认", "the leader has confirmed"),
                LeaderCall::NotReached => ("负责人未叫应", "the leader was not reached"),
                LeaderCall::Ringing | LeaderCall::Unknown => {
                    ("是否叫应负责人不明", "it is unknown whether the leader was reached")
                }
            },
        ),
        PatrolEvent::Heard { round, was_in_time: true } => {
            of_round(round, ("已按时巡查，报告迟到", "it was walked in time; its report came late"))
        }
        PatrolEvent::Heard { round, .. } => {
            of_round(round, ("此后已恢复报告", "the team has reported since"))
        }
        PatrolEvent::Ended => message(
            format!("{}结束 {section} 的巡查", who.zh),
            format!("{} ends the patrol of {section}", who.en),
        ),
        PatrolEvent::Closed => {
            message(format!("{section} 的巡查到期"), format!("the patrol of {section} is over"))
        }
        PatrolEvent::Resumed => message(
            format!("时钟已回拨，{section} 的巡查继续"),
            format!("the clock was set back, and the patrol of {section} goes on"),
        ),
    }
}
