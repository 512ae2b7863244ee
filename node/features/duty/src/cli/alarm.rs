//! `weir alarm` and `weir emergency`.

use anyhow::Result;
use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show};
use weir_http::cli::target::Target;
use weir_http::input::SwitchChange;
use weir_http::{label, tr};
use weir_model::directory::Keyword;

use crate::api::alarms::{AlarmAnswer, AlarmsAnswer, InputState, ShelveRequest};
use crate::api::emergency_mode::{EmergencyModeAnswer, EmergencySite};

pub async fn alarm(command: AlarmCommand) -> Result<()> {
    match command {
        AlarmCommand::List { target } => {
            let client = Client::new(&target.socket, &target.asking);
            let all: AlarmsAnswer = client.get("/api/v1/alarms").await?;
            show(target.asking.output, &all, |all| match all.alarms.is_empty() {
                true => tr!("没有告警", "no alarms"),
                false => all.alarms.iter().map(line).collect(),
            })
        }
        AlarmCommand::Acknowledge { target, id } => {
            let path = format!("/api/v1/alarms/{}/acknowledge", escaped(&id));
            let seen: AlarmAnswer =
                Client::new(&target.socket, &target.asking).post(&path, &()).await?;
            show(target.asking.output, &seen, line)
        }
        AlarmCommand::Shelve { target, id, minutes, reason } => {
            let (path, request) = (
                format!("/api/v1/alarms/{}/shelve", escaped(&id)),
                ShelveRequest { minutes, reason },
            );
            show(
                target.asking.output,
                &Client::new(&target.socket, &target.asking).post(&path, &request).await?,
                line,
            )
        }
        AlarmCommand::Input { target, id, state } => {
            let (path, request) = (
                format!("/api/v1/alarm-inputs/{}", escaped(&id)),
                InputState { active: state == "on" },
            );
            let now: InputState =
                Client::new(&target.socket, &target.asking).put_json(&path, &request).await?;
            show(target.asking.output, &now, |_| format!("{id}  {state}"))
        }
    }
}

fn line(alarm: &AlarmAnswer) -> String {
    let AlarmAnswer { id, site, text_zh, text_en, .. } = alarm;
    let state = match alarm.cleared_ms {
        // It counts as cleared only so that acknowledging it is enough.
        _ if alarm.kind == "call_back_failed" => label!("未接通", "not reached"),
        Some(_) => label!("已恢复", "cleared"),
        None => label!("未恢复", "active"),
    };
    let seen = match &alarm.acknowledged {
        Some(seen) => format!("{}: {}", label!("已确认", "acknowledged"), seen.by()),
        None => label!("未确认", "not acknowledged").into(),
    };
    let at = local_time::shown(alarm.raised_ms);
    let (more, mut text) = (&alarm.more, format!("{id}  {at}  {site}  {state}  {seen}"));
    text.extend(more.level.map(|level| format!("  {}", paired(level.zh(), level))));
    text.extend(more.unverified.then_some(label!("  ", ("待核实", "to be verified"))));
    let plan = if more.started_plan {
        label!("已启动", "started")
    } else {
        label!("建议预案", "offers")
    };
    text.extend(more.plan.as_ref().map(|id| format!("  {plan} {id}")));
    text.extend(more.shelved.as_ref().map(|one| {
        format!("  {} {}", label!("搁置至", "shelved until"), local_time::shown(one.until_ms))
    }));
    tr!(["{text}\n  ", ("{text_zh}", "{text_en}"), "\n"])
}

pub async fn emergency(command: EmergencyCommand) -> Result<()> {
    let (target, change) = match command {
        EmergencyCommand::List { target } => (target, None),
        EmergencyCommand::On(OneSite { target, site }) => (target, Some((site, true))),
        EmergencyCommand::Off(OneSite { target, site }) => (target, Some((site, false))),
    };
    let client = Client::new(&target.socket, &target.asking);
    let now: EmergencyModeAnswer = match change {
        Some((site, on)) => {
            let path = format!("/api/v1/sites/{}/emergency-mode", escaped(&site));
            client.put_json(&path, &SwitchChange { on }).await?
        }
        None => client.get("/api/v1/emergency-mode").await?,
    };
    let line = |one: &EmergencySite| {
        let (since, by) =
            (local_time::shown(one.since_ms), one.name.as_deref().unwrap_or_default());
        format!("{}  {}  {since}  {by}\n", one.site, label!("战时模式", "emergency mode"))
    };
    show(target.asking.output, &now, |now| match now.sites.is_empty() {
        true => tr!("没有站点处于战时模式", "no site is in emergency mode"),
        false => now.sites.iter().map(line).collect(),
    })
}

#[derive(Debug, Subcommand)]
pub enum AlarmCommand {
    /// Those that are not both acknowledged and cleared / 尚未确认或尚未恢复的告警
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Say that you have seen one; needs --as / 确认告警，须用 --as 具名
    Acknowledge {
        #[command(flatten)]
        target: Target,
        /// As `weir alarm list` shows it / 告警编号
        id: String,
    },
    /// Let nobody be rung for one for a while; needs --as / 暂时搁置告警，须用 --as 具名
    Shelve {
        #[command(flatten)]
        target: Target,
        /// As `weir alarm list` shows it / 告警编号
        id: String,
        /// Up to 1440; 0 brings it back / 分钟数，0 为取消搁置
        #[arg(long)]
        minutes: u32,
        /// Why / 原因
        #[arg(long, default_value = "", hide_default_value = true)]
        reason: String,
    },
    /// Report a contact, a button or a camera's detection / 报告触点、按钮或摄像机侦测的状态
    Input {
        #[command(flatten)]
        target: Target,
        /// An `[[alarm_input]]` of this site / 告警输入编号
        id: String,
        /// Whether it is active / 是否触发
        #[arg(value_parser = ["on", "off"])]
        state: String,
    },
}

#[derive(Debug, Args)]
pub struct OneSite {
    #[command(flatten)]
    pub target: Target,
    /// Its id in the directory / 站点编号
    pub site: String,
}

#[derive(Debug, Subcommand)]
pub enum EmergencyCommand {
    /// The sites at which it is on / 处于战时模式的站点
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Reserve lines, record all calls, let urgent calls go first / 预留外线、全部录音、紧急呼叫优先
    On(OneSite),
    /// Back to office hours / 恢复平时模式
    Off(OneSite),
}
