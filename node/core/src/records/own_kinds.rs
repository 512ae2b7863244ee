//! The kinds of record that every feature relies on: alarms, emergency mode and a site's recovery.

use weir_dispatch::alarm::{Alarm, AlarmEvent, AlarmStage};
use weir_dispatch::recovery::{RecoveryEvent, SiteRecovery};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::{RecordEntry, RecordState};
use weir_rules::emergency_mode::{EmergencyMode, EmergencyModeEvent};

use super::kind::{AfterLostDisk, Declaration, RecordKind};
use super::searched::{EventRole, FactKind, Searched};
use crate::fact_text::context::{Context, EventNames, message};
use crate::fact_text::records::texts;
use crate::local_time::site_time;

pub(super) const RECORDS: &[RecordKind] = &[&ALARM, &EMERGENCY_MODE, &RECOVERY];

const ALARM: Declaration<Alarm> = Declaration {
    lists_open: true,
    sentence: alarm,
    searched: Searched {
        category: FactKind::Alarm,
        is_one_line: true,
        events: &[
            ("raised", &[EventRole::Heading, EventRole::DutyLog]),
            ("acknowledged", &[EventRole::Outcome]),
            ("cleared", &[EventRole::Outcome]),
        ],
    },
    after_lost_disk: AfterLostDisk::Stands,
};

const EMERGENCY_MODE: Declaration<EmergencyMode> = Declaration {
    lists_open: true,
    sentence: mode,
    searched: Searched {
        category: FactKind::Alarm,
        is_one_line: false,
        events: &[("switched", &[EventRole::DutyLog])],
    },
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: |one, _| one.is_open(),
        concerns: |one, site, _| one.site.as_ref() == Some(site),
    },
};

const RECOVERY: Declaration<SiteRecovery> = Declaration {
    lists_open: false,
    sentence: recovery,
    searched: Searched::under(FactKind::System),
    after_lost_disk: AfterLostDisk::Stands,
};

fn alarm(
    entry: &RecordEntry<AlarmEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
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

fn mode(
    entry: &RecordEntry<EmergencyModeEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let EmergencyModeEvent::Switched { site, mode } = &entry.event;
    let BilingualText { zh: name_zh, en: name_en } = about.site(site);
    let (zh, en) = if mode.on { ("开启", "on") } else { ("关闭", "off") };
    message(
        format!("{}{zh}{name_zh}的战时模式", who.zh),
        format!("{} turns emergency mode {en} at {name_en}", who.en),
    )
}

pub(crate) fn recovery(
    entry: &RecordEntry<RecoveryEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let BilingualText { zh, en } = who;
    match &entry.event {
        RecoveryEvent::Fetched { loss } => {
            let end = site_time(about.directory, &entry.site, loss.end.at, "%Y-%m-%d %H:%M:%S");
            let last = loss.end.id;
            message(
                format!("更换磁盘后取回本站日志 [{last}]，至 {end}"),
                format!("after a lost disk, the site's journal [{last}] is back up to {end}"),
            )
        }
        RecoveryEvent::Doubted { kind, record, .. } => {
            let (zh, en) = doubted(kind);
            message(
                format!("{zh}在更换磁盘时未办结，情况不明 [{record}]"),
                format!(
                    "{en} was open when the disk was lost; how it stands is unknown [{record}]"
                ),
            )
        }
        RecoveryEvent::Confirmed { record, .. } => message(
            format!("{zh}已核实一项更换磁盘时未办结的事项 [{record}]"),
            format!("{en} confirms how a matter [{record}] stands that was open on the lost disk"),
        ),
        RecoveryEvent::Numbered { year, serial, .. } => message(
            format!("{zh}确认 {year} 年调度令已编至 {serial} 号"),
            format!("{en} confirms that the last gate order of {year} was number {serial}"),
        ),
    }
}

fn doubted(kind: &str) -> (&'static str, &'static str) {
    match kind {
        "emergency_mode" => ("战时模式", "emergency mode"),
        "gate_order" => ("一份调度令", "a gate order"),
        "incident" => ("一起事件", "an incident"),
        "response" => ("一次应急响应", "a response"),
        "talk_call" => ("一次组呼", "a group call"),
        "warning" => ("一条预警", "a warning"),
        _ => ("一个事项", "a matter"),
    }
}
