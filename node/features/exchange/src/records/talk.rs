//! Turns, talk calls and emergency kits as sentences.

use weir_media::talk::BurstEnd;
use weir_model::cluster::refusal::BilingualText;
use weir_model::journal::Fact;
use weir_model::record::RecordEntry;
use weir_rules::talk::{TalkAttendance, TalkCall, TalkCallEvent, TalkCallKind};

use super::context::{Context, message};
use crate::numbers::talk_label;
use crate::records::kits::{KitEvent, KitRecord};
use crate::records::talk_bursts::{TalkBurstEvent, TalkBursts};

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

pub(crate) fn line(fact: &Fact, about: &Context<'_>, who: &BilingualText) -> Option<BilingualText> {
    (RecordEntry::read::<TalkBursts>(fact).map(|entry| turn(&entry, about)))
        .or_else(|| RecordEntry::read::<TalkCall>(fact).map(|entry| call(&entry, about, who)))
        .or_else(|| RecordEntry::read::<KitRecord>(fact).map(|entry| kit(&entry.event, about, who)))
}

fn labels(about: &Context<'_>, numbers: &[String]) -> Vec<String> {
    numbers.iter().map(|number| talk_label(about.directory, number)).collect()
}

fn turn(entry: &RecordEntry<TalkBurstEvent>, about: &Context<'_>) -> BilingualText {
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

fn call(
    entry: &RecordEntry<TalkCallEvent>,
    about: &Context<'_>,
    who: &BilingualText,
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

fn kit(event: &KitEvent, about: &Context<'_>, who: &BilingualText) -> BilingualText {
    let (site, zh, en) = match event {
        KitEvent::Issued { site, .. } => (site, "发放", "issues"),
        KitEvent::Revoked { site } => (site, "吊销", "revokes"),
    };
    let name = about.site(site);
    message(
        format!("{}{zh}应急箱：{}", who.zh, name.zh),
        format!("{} {en} the emergency kit {}", who.en, name.en),
    )
}
