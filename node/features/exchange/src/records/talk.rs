//! Talk calls in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::numbers::talk_label;
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::RecordEntry;
use weir_rules::talk::{TalkAttendance, TalkCall, TalkCallEvent, TalkCallKind};

pub(super) const TALK_CALL: Declaration<TalkCall> = Declaration {
    lists_open: true,
    sentence: call,
    searched: Searched {
        category: FactKind::Call,
        is_one_line: true,
        events: &[("opened", &[EventRole::Heading])],
    },
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: |one, now| one.running(now).is_some(),
        concerns: |one, site, now| one.running(now).is_some_and(|call| call.site == *site),
    },
};

/// In Chinese and English.
pub fn call_kind(kind: TalkCallKind) -> (&'static str, &'static str) {
    match kind {
        TalkCallKind::GroupCall => ("组呼", "group call"),
        TalkCallKind::RollCall => ("点名", "roll call"),
        TalkCallKind::AllCall => ("全呼", "all call"),
        TalkCallKind::Temporary => ("临时组", "temporary group"),
        TalkCallKind::Bridge => ("桥接", "bridge"),
    }
}

pub fn attendance(attendance: TalkAttendance) -> (&'static str, &'static str) {
    match attendance {
        TalkAttendance::Present => ("已报到", "present"),
        TalkAttendance::Silent => ("已接通，未应答", "connected, no reply"),
        TalkAttendance::Busy => ("占线", "busy"),
        TalkAttendance::NoAnswer => ("未接听", "no answer"),
        TalkAttendance::NotRegistered => ("不在线", "offline"),
        TalkAttendance::NotReached => ("站点未回报", "no report from its site"),
        TalkAttendance::Waiting => ("等待中", "waiting"),
    }
}

pub(super) fn labels(about: &Context<'_>, numbers: &[String]) -> Vec<String> {
    numbers.iter().map(|number| talk_label(about.directory, number)).collect()
}

fn call(
    entry: &RecordEntry<TalkCallEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let by_itself = message("系统", "the system");
    let BilingualText { zh, en } = if entry.who.is_some() { who } else { &by_itself };
    let members = labels(about, &entry.texts).join(", ");
    match &entry.event {
        TalkCallEvent::Opened { kind, group, .. } => {
            let (name, members) =
                entry.texts.split_first().map_or(("", &[][..]), |(name, rest)| (name, rest));
            let group = format!("{name} {}", talk_label(about.directory, group));
            let ((kind_zh, kind_en), group) = (call_kind(*kind), group.trim());
            let members = labels(about, members).join(", ");
            let (zh_list, en_list) = if members.is_empty() { ("", "") } else { ("：", ": ") };
            message(
                format!("{zh}发起{kind_zh} {group}{zh_list}{members}"),
                format!("{en} opens the {kind_en} {group}{en_list}{members}"),
            )
        }
        TalkCallEvent::Member { is_in } if is_in.on => message(
            format!("{zh}把 {members} 加入通话组"),
            format!("{en} adds {members} to a talk group"),
        ),
        TalkCallEvent::Member { .. } => message(
            format!("{zh}把 {members} 移出通话组"),
            format!("{en} takes {members} out of a talk group"),
        ),
        TalkCallEvent::Answered { attendance: state } => {
            let (zh, en) = attendance(*state);
            message(format!("点名，{zh}：{members}"), format!("roll call, {en}: {members}"))
        }
        TalkCallEvent::Closed => {
            message(format!("{zh}结束对讲呼叫"), format!("{en} ends a talk call"))
        }
    }
}
