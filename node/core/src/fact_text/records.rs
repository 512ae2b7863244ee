//! What happened to alarms, recordings, emergency mode, queues and calls of others, as sentences.

use weir_dispatch::alarm::{Alarm, AlarmEvent, AlarmStage};
use weir_dispatch::water::{DaySeal, DaySealEvent};
use weir_gauges::civil_time::CivilTime;
use weir_media::queue::CallerFate;
use weir_media::recording::{Recording, RecordingEvent, RemovalCause};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Keyword;
use weir_model::intent::{AlarmAction, AlarmResponse};
use weir_model::journal::{Fact, FactBody};
use weir_model::record::RecordEntry;
use weir_rules::emergency_mode::{EmergencyMode, EmergencyModeEvent};
use weir_rules::gate_order::GateOrder;

use super::context::{Context, message};
use crate::records::queue_calls::{QueueEvent, QueueRecord};
use crate::records::sessions::SessionRecord;
use crate::records::supervision::{SupervisionEvent, SupervisionRecord};

/// Of a record's id: enough to find it.
const ID_CHARS: usize = 8;

pub(crate) fn record(fact: &Fact, about: &Context<'_>) -> BilingualText {
    known(fact, about).unwrap_or_else(|| {
        message(
            "由较新版本写入，请升级本节点以查看",
            "written by a newer version; upgrade this node to read it",
        )
    })
}

fn known(fact: &Fact, about: &Context<'_>) -> Option<BilingualText> {
    let FactBody::Record(event) = &fact.body else { return None };
    let id: String = event.record.to_string().chars().take(ID_CHARS).collect();
    let who = match event.header().who {
        Some(who) => message(format!("{} ", about.person(&who)), about.person(&who)),
        None => message("管理员", "an administrator"),
    };
    (RecordEntry::read::<Recording>(fact).map(|entry| recording(&entry, &id, &who)))
        .or_else(|| RecordEntry::read::<QueueRecord>(fact).map(|entry| queue(&entry)))
        .or_else(|| RecordEntry::read::<Alarm>(fact).map(|entry| alarm(&entry, about, &who)))
        .or_else(|| RecordEntry::read::<DaySeal>(fact).map(|entry| seal(&entry)))
        .or_else(|| crate::fact_text::duty::line(fact, about, &who))
        .or_else(|| {
            let entry = RecordEntry::read::<weir_rules::drill::DrillFindings>(fact)?;
            let [zh, en] = texts(&entry);
            Some(message(format!("【演练】实战会失败：{zh}"), format!("[drill] would fail: {en}")))
        })
        .or_else(|| crate::fact_text::recovery::line(fact, &who))
        .or_else(|| crate::fact_text::faxes::line(fact, &who))
        .or_else(|| crate::fact_text::talk::line(fact, about, &who))
        .or_else(|| {
            RecordEntry::read::<SessionRecord>(fact)
                .map(|_| message(format!("{}退出登录", who.zh), format!("{} signs out", who.en)))
        })
        .or_else(|| crate::fact_text::incidents::line(fact, about, &who))
        .or_else(|| crate::fact_text::responses::line(fact, about, &who))
        .or_else(|| crate::fact_text::messages::line(fact, about, &who))
        .or_else(|| {
            RecordEntry::read::<GateOrder>(fact)
                .map(|entry| crate::fact_text::gate_orders::line(&entry, about.directory))
        })
        .or_else(|| RecordEntry::read::<EmergencyMode>(fact).map(|entry| mode(&entry, about, &who)))
        .or_else(|| {
            RecordEntry::read::<SupervisionRecord>(fact).map(|entry| supervision(&entry, about))
        })
}

fn texts<E>(entry: &RecordEntry<E>) -> [&str; 2] {
    [0, 1].map(|nth| entry.texts.get(nth).map_or("", String::as_str))
}

fn recording(entry: &RecordEntry<RecordingEvent>, id: &str, who: &BilingualText) -> BilingualText {
    let (BilingualText { zh, en }, [first, second]) = (who, texts(entry));
    let (zh, en) = match &entry.event {
        RecordingEvent::Begun { .. } => (
            format!("开始录音 {id}：{first} → {second}"),
            format!("recording {id} begins: {first} → {second}"),
        ),
        RecordingEvent::Saved { saved, .. } => {
            let (seconds, hash) = (saved.ms.div_ceil(1_000), saved.sha256);
            (
                format!("录音 {id} 已保存 {seconds} 秒，SHA-256 {hash}"),
                format!("{seconds} s of recording {id} are saved, SHA-256 {hash}"),
            )
        }
        RecordingEvent::Copied { .. } => (
            format!("录音 {id} 的副本已存入本站"),
            format!("a copy of recording {id} is kept here"),
        ),
        RecordingEvent::Removed { why: RemovalCause::Age, .. } => {
            (format!("录音 {id} 到期删除"), format!("recording {id} is removed: its time is up"))
        }
        RecordingEvent::Removed { why: RemovalCause::Room, .. } => (
            format!("录音超出磁盘份额，删除最早的 {id}"),
            format!("recordings exceed their share of the disk; the oldest, {id}, is removed"),
        ),
        RecordingEvent::Locked { lock } if lock.on => {
            (format!("{zh}锁定录音 {id}"), format!("{en} locks recording {id}"))
        }
        RecordingEvent::Locked { .. } => {
            (format!("{zh}解锁录音 {id}"), format!("{en} unlocks recording {id}"))
        }
        RecordingEvent::Noted => (
            format!("{zh}备注录音 {id}：{first}"),
            format!("{en} notes on recording {id}: {first}"),
        ),
        RecordingEvent::Listened { exported: true } => {
            (format!("{zh}导出录音 {id}"), format!("{en} exports recording {id}"))
        }
        RecordingEvent::Listened { exported: false } => {
            (format!("{zh}收听录音 {id}"), format!("{en} listens to recording {id}"))
        }
    };
    message(zh, en)
}

fn alarm(
    entry: &RecordEntry<AlarmEvent>,
    about: &Context<'_>,
    who: &BilingualText,
) -> BilingualText {
    let [zh, en] = texts(entry);
    match &entry.event {
        AlarmEvent::Rung { person } => {
            let name = about.person(person);
            message(format!("告警无人确认，呼叫 {name}"), format!("{name} is rung for an alarm"))
        }
        AlarmEvent::Raised { .. } => message(format!("告警：{zh}"), format!("alarm: {en}")),
        AlarmEvent::Acknowledged => {
            message(format!("{}确认告警", who.zh), format!("{} acknowledges an alarm", who.en))
        }
        AlarmEvent::Shelved { until } if *until <= entry.at => message(
            format!("{}取消搁置告警", who.zh),
            format!("{} brings back a shelved alarm", who.en),
        ),
        AlarmEvent::Shelved { until } => {
            let minutes = until.since(entry.at).div_ceil(60_000);
            message(
                format!("{}搁置告警 {minutes} 分钟：{zh}", who.zh),
                format!("{} shelves an alarm for {minutes} min: {zh}", who.en),
            )
        }
        AlarmEvent::Escalated { stage, run } => {
            let (zh, en) = match stage {
                AlarmStage::Plan => ("启动预案".into(), "its plan".into()),
                AlarmStage::Conference => ("召开会商".into(), "a conference".into()),
                AlarmStage::Call(0) => ("呼叫当班人员".into(), "a call to the shift".into()),
                AlarmStage::Call(nth) => (
                    format!("呼叫第 {nth} 级名单"),
                    format!("a call to roster {nth} above the shift"),
                ),
            };
            match run {
                Some(_) => message(format!("因告警{zh}"), format!("an alarm starts {en}")),
                None => message(format!("未能因告警{zh}"), format!("an alarm fails to start {en}")),
            }
        }
        AlarmEvent::Merged => message(
            "告警与换盘前的告警重复，已合并",
            "an alarm is merged into the same one from before the disk was replaced",
        ),
        // Not 恢复: a doubt also ends when the water proves it true.
        AlarmEvent::Cleared => message("告警结束", "an alarm is cleared"),
    }
}

/// What is asked for an alarm, as the object of a sentence.
pub(crate) fn response(response: &AlarmResponse, about: &Context<'_>) -> BilingualText {
    match &response.action {
        AlarmAction::Call { roster, text } => {
            message(format!("呼叫 {roster}：{text}"), format!("call {roster}: {text}"))
        }
        AlarmAction::Conference(_) => message("因告警召开会商", "open a conference for an alarm"),
        AlarmAction::Launch { plan, version } => {
            let plan = about.plan(plan, *version);
            message(format!("因告警启动{}", plan.zh), format!("start {} for an alarm", plan.en))
        }
        AlarmAction::Stop { .. } => {
            message("告警已有人处理，停止呼叫", "stop calling: the alarm is dealt with")
        }
    }
}

fn seal(entry: &RecordEntry<DaySealEvent>) -> BilingualText {
    let DaySealEvent::Sealed { station, day, sha256 } = &entry.event;
    let (year, [month, day, ..]) = CivilTime::of(day.start(), 0).fields();
    message(
        format!("测站 {station} {year}-{month:02}-{day:02} 的数据已封存，SHA-256 {sha256}"),
        format!(
            "the readings of {station} on {year}-{month:02}-{day:02} are sealed, SHA-256 {sha256}"
        ),
    )
}

fn mode(
    entry: &RecordEntry<EmergencyModeEvent>,
    about: &Context<'_>,
    who: &BilingualText,
) -> BilingualText {
    let EmergencyModeEvent::Switched { site, mode } = &entry.event;
    let BilingualText { zh: name_zh, en: name_en } = about.site(site);
    let (zh, en) = if mode.on { ("开启", "on") } else { ("关闭", "off") };
    message(
        format!("{}{zh}{name_zh}的战时模式", who.zh),
        format!("{} turns emergency mode {en} at {name_en}", who.en),
    )
}

fn supervision(entry: &RecordEntry<SupervisionEvent>, about: &Context<'_>) -> BilingualText {
    let [by, of] = texts(entry);
    let by =
        entry.who.as_ref().map_or(by.to_owned(), |who| format!("{} ({by})", about.person(who)));
    match entry.event {
        SupervisionEvent::Used { verb, announced } => {
            let (zh, en) =
                if announced { ("已告知", "announced") } else { ("未告知", "unannounced") };
            message(
                format!("{by} {} {of} 的通话，{zh}通话人", verb.zh()),
                format!("{by} is allowed to {} the call of {of}, {en}", verb.en()),
            )
        }
        SupervisionEvent::Refused { verb } => message(
            format!("{by} 无权{} {of} 的通话，已拒绝", verb.zh()),
            format!("{by} may not {} the call of {of}, and is refused", verb.en()),
        ),
        SupervisionEvent::LinkPreempted => message(
            format!("战时模式：{by} 的呼叫占用了 {of} 的卫星话路"),
            format!("emergency mode: the call of {by} takes the satellite channel of {of}"),
        ),
        SupervisionEvent::Preempted => message(
            format!("战时模式：{by} 的呼叫占用了 {of} 的外线"),
            format!("emergency mode: the call of {by} takes the outside line of {of}"),
        ),
    }
}

fn queue(entry: &RecordEntry<QueueEvent>) -> BilingualText {
    let [from, _] = texts(entry);
    match &entry.event {
        QueueEvent::Left { queue, fate, waited_ms, agent, .. } => {
            let (seconds, agent) = (waited_ms / 1_000, agent.as_deref().unwrap_or_default());
            let (zh, en) = match fate {
                CallerFate::Answered => {
                    (&*format!("由 {agent} 接听"), &*format!("is answered by {agent}"))
                }
                CallerFate::Abandoned => ("挂机", "hangs up"),
                CallerFate::Overflowed => ("转往别处", "is sent elsewhere"),
                CallerFate::CallBack => ("登记回呼", "asks to be called back"),
                CallerFate::TurnedAway => ("未能排队", "is turned away"),
            };
            message(
                format!("队列 {queue}：{from} 等待 {seconds} 秒后{zh}"),
                format!("queue {queue}: {from} {en} after {seconds} s"),
            )
        }
        QueueEvent::CalledBack { agent } => message(
            format!("坐席 {agent} 回呼来电者"),
            format!("agent {agent} calls a caller back"),
        ),
        QueueEvent::CallBackDropped => message("一次回呼未能进行", "a call back is not made"),
        QueueEvent::AgentPaused { queue, agent } => message(
            format!("队列 {queue}：坐席 {agent} 连续未应答，已置为小休"),
            format!("queue {queue}: agent {agent} does not answer, and is paused"),
        ),
    }
}
