//! Shifts, their logs and roll calls in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::local_time::site_time;
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::RecordEntry;
use weir_rules::roll_call::{Attendance, RollCall, RollCallEvent};
use weir_rules::shift::{AdditionKind, LogChannel, ReportTopic, Shift, ShiftChange, ShiftEvent};

pub const RECORDS: &[RecordKind] = &[&SHIFT, &ROLL_CALL];

const SHIFT: Declaration<Shift> = Declaration {
    lists_open: true,
    sentence: shift,
    searched: Searched::under(FactKind::Duty),
    after_lost_disk: AfterLostDisk::Stands,
};

const ROLL_CALL: Declaration<RollCall> = Declaration {
    lists_open: true,
    sentence: roll_call,
    searched: Searched {
        category: FactKind::Duty,
        is_one_line: true,
        events: &[("called", &[EventRole::Heading]), ("result", &[EventRole::DutyLog])],
    },
    after_lost_disk: AfterLostDisk::Stands,
};

/// In Chinese and English.
type Label = (&'static str, &'static str);

pub fn attendance(attendance: Attendance) -> Label {
    match attendance {
        Attendance::Waiting => ("等待呼叫", "waiting"),
        Attendance::Ringing => ("正在呼叫", "ringing"),
        Attendance::Present => ("在岗", "present"),
        Attendance::Answered => ("有人应答，未核验身份", "answered, without a code"),
        Attendance::WrongCode => ("登录码不符", "wrong code"),
        Attendance::Absent => ("无人应答", "absent"),
        Attendance::NoTelephone => ("话机离线", "no telephone on line"),
        Attendance::NotReached => ("站点失联", "site not reached"),
        Attendance::Unknown => ("结果未知", "unknown"),
    }
}

pub fn log_channel(how: LogChannel) -> Label {
    match how {
        LogChannel::Telephone => ("电话", "telephone"),
        LogChannel::Fax => ("传真", "fax"),
        LogChannel::Document => ("文件", "document"),
        LogChannel::InPerson => ("当面", "in person"),
        LogChannel::System => ("系统", "system"),
    }
}

pub fn report_topic(topic: ReportTopic) -> Label {
    match topic {
        ReportTopic::Weather => ("天气", "weather"),
        ReportTopic::Rain => ("雨情", "rain"),
        ReportTopic::Water => ("水情", "water"),
        ReportTopic::Works => ("工情", "works"),
        ReportTopic::Dangers => ("险情", "dangers"),
        ReportTopic::Damage => ("灾情", "damage"),
    }
}

fn addition(kind: AdditionKind) -> Label {
    match kind {
        AdditionKind::Correction => ("更正", "corrects"),
        AdditionKind::Instruction => ("批示", "instructs"),
        AdditionKind::Result => ("填写办理结果", "notes the result"),
    }
}

/// An entry that is written more than this after its event names the time of the event.
const LATE_ENTRY_DELAY_MS: u64 = 5 * 60_000;

fn shift(
    entry: &RecordEntry<ShiftEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let (site, BilingualText { zh, en }) = (about.site(&entry.event.site), who);
    let texts: Vec<&str> =
        entry.texts.iter().map(String::as_str).filter(|one| !one.is_empty()).collect();
    let text = texts.join(" · ");
    let starts =
        || site_time(about.directory, &entry.event.site, entry.event.starts, "%m-%d %H:%M");
    let (zh, en) = match &entry.event.change {
        ShiftChange::Staffed { team, .. } => {
            let names: Vec<String> = team.on_duty().map(|one| about.person(one)).collect();
            (
                format!("按值班表当班：{}", names.join("、")),
                format!("scheduled: {}", names.join(", ")),
            )
        }
        ShiftChange::Replaced { planned, by, .. } if planned == by => {
            let (name, shift) = (about.person(by), starts());
            (
                format!("{zh}撤销替班，{shift} 起的班仍由 {name} 值"),
                format!("{en} gives {name} the shift of {shift} back"),
            )
        }
        ShiftChange::Replaced { planned, by, .. } => {
            let (planned, by, shift) = (about.person(planned), about.person(by), starts());
            (
                format!("{zh}安排 {by} 替 {planned} 值 {shift} 起的班"),
                format!("{en} has {by} stand in for {planned} in the shift of {shift}"),
            )
        }
        ShiftChange::Reported { topic, .. } => {
            let topic = report_topic(*topic);
            (format!("{zh}记录{}：{text}", topic.0), format!("{en} reports on {}: {text}", topic.1))
        }
        ShiftChange::Logged { how, at, .. } if entry.at.since(*at) > LATE_ENTRY_DELAY_MS => {
            let how = log_channel(*how);
            let at = site_time(about.directory, &entry.event.site, *at, "%m-%d %H:%M");
            (
                format!("{zh}补记 {at} 的值班日志（{}）：{text}", how.0),
                format!("{en} logs for {at} ({}): {text}", how.1),
            )
        }
        ShiftChange::Logged { how, .. } => {
            let how = log_channel(*how);
            (
                format!("{zh}记值班日志（{}）：{text}", how.0),
                format!("{en} logs ({}): {text}", how.1),
            )
        }
        ShiftChange::Added { kind, .. } => {
            let did = addition(*kind);
            (format!("{zh}{}：{text}", did.0), format!("{en} {}: {text}", did.1))
        }
        ShiftChange::Listed { .. } => {
            let [zh, en] = [0, 1].map(|nth| texts.get(nth).copied().unwrap_or_default());
            (format!("移交事项：{zh}"), format!("handed over: {en}"))
        }
        ShiftChange::Signed { role, .. } => {
            let role = role.label();
            (format!("{}{zh}签字 {text}", role.0), format!("{en} signs as {} {text}", role.1))
        }
    };
    message(
        format!("{}值班：{}", site.zh, zh.trim_end()),
        format!("duty at {}: {}", site.en, en.trim_end()),
    )
}

fn roll_call(
    entry: &RecordEntry<RollCallEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let site = about.site(&entry.site);
    match &entry.event {
        RollCallEvent::Called { sites } => {
            let count = sites.len();
            let by =
                if entry.who.is_some() { who.clone() } else { message("定时", "the schedule") };
            message(
                format!("{}查岗点名，共 {count} 个值班室", by.zh),
                format!("roll call by {}; duty rooms: {count}", by.en),
            )
        }
        RollCallEvent::Ringing => message(
            format!("查岗点名：呼叫{}值班室", site.zh),
            format!("roll call: the duty room of {} is rung", site.en),
        ),
        RollCallEvent::Result { attendance: state, person, .. } => {
            let name = person.as_ref().map(|one| about.person(one) + " ").unwrap_or_default();
            let (zh, en) = attendance(*state);
            message(
                format!("查岗点名：{} {name}{zh}", site.zh),
                format!("roll call at {}: {name}{en}", site.en),
            )
        }
        RollCallEvent::Closed => message("查岗点名结束", "the roll call is over"),
    }
}
