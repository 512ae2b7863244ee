//! The turns that were spoken in a talk group.

use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_media::talk::BurstEnd;
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::{RecordEntry, RecordState};

use super::talk::labels;

pub(super) const TALK_TURN: Declaration<TalkBursts> = Declaration {
    lists_open: false,
    sentence: turn,
    searched: Searched {
        category: FactKind::Call,
        is_one_line: false,
        events: &[("ended", &[EventRole::Heading, EventRole::Numbers])],
    },
    after_lost_disk: AfterLostDisk::Stands,
};

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum TalkBurstEvent {
    /// Texts: the speaker's number, empty for an announcement, and the group's.
    Ended { ms: u64, end: BurstEnd, is_emergency: bool },
}

/// The turns of one conversation. Only their lines are read.
#[derive(Debug, Default)]
pub struct TalkBursts;

impl RecordState for TalkBursts {
    const KIND: &'static str = "talk_turn";
    type Event = TalkBurstEvent;

    fn fold(&mut self, _: RecordEntry<TalkBurstEvent>) {}

    fn is_open(&self) -> bool {
        false
    }
}

fn turn(entry: &RecordEntry<TalkBurstEvent>, about: &Context<'_>, _: &EventNames) -> BilingualText {
    let TalkBurstEvent::Ended { ms, end, is_emergency } = entry.event;
    let (named, seconds) = (labels(about, &entry.texts), ms.div_ceil(1_000));
    let [speaker, group] = [0, 1].map(|nth| named.get(nth).map_or("", String::as_str));
    let (zh, en) =
        if speaker.is_empty() { ("语音通知", "an announcement") } else { (speaker, speaker) };
    let (zh_end, en_end) = match end {
        BurstEnd::Released | BurstEnd::Left => ("", ""),
        BurstEnd::Preempted => ("，话权被抢占", ", and is pre-empted"),
        BurstEnd::TimedOut => ("，到达时限", ", up to the time limit"),
    };
    let (zh_mark, en_mark) = if is_emergency { ("紧急：", "emergency: ") } else { ("", "") };
    message(
        format!("{zh_mark}{zh} 在通话组 {group} 讲话 {seconds} 秒{zh_end}"),
        format!("{en_mark}{en} speaks in talk group {group} for {seconds} s{en_end}"),
    )
}
