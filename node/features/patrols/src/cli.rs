//! `weir patrol`.

use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use clap::{Args, Subcommand};
use weir_core::clock_and_random::wall;
use weir_core::local_time::shown;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show, show_saved};
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::text;

use crate::api::patrols::{self, Patrol, PatrolList, PatrolRequest, PatrolState};
use crate::api::reports::{self, PatrolReport, PatrolReports};
use crate::rules::rounds::{MINUTE_DURATION_MS, PatrolRoundState};

#[derive(Debug, Subcommand)]
pub enum PatrolCommand {
    /// Set a patrol of a dyke's section / 安排巡查
    Set(NewPatrol),
    /// List patrols and their missed rounds / 列出巡查及漏巡轮数
    List {
        #[command(flatten)]
        target: Target,
    },
    /// End a patrol / 结束巡查
    End {
        #[command(flatten)]
        target: Target,
        /// The patrol's id / 巡查编号
        id: String,
    },
    /// List the newest reports / 列出最新的巡查报告
    Reports {
        #[command(flatten)]
        target: Target,
        /// Only those that found a danger / 只列出有险情的
        #[arg(long)]
        dangers: bool,
    },
    /// Save the draft of a danger's first report / 保存险情首报草稿
    FirstReport {
        #[command(flatten)]
        target: Target,
        /// The report's id / 巡查报告编号
        id: String,
        /// A file whose name ends in .docx or .pdf / 以 .docx 或 .pdf 结尾的文件
        file: PathBuf,
    },
}

#[derive(Debug, Args)]
pub struct NewPatrol {
    #[command(flatten)]
    target: Target,
    /// The site that watches it / 负责的站点
    site: String,
    /// The dyke's section / 堤段
    section: String,
    /// The id of a field link of the team; may be repeated / 巡查队的单兵链接编号，可重复
    #[arg(long, value_name = "ID", required = true)]
    link: Vec<String>,
    /// The minutes of one round / 每轮的分钟数
    #[arg(long, value_name = "MIN")]
    every: u32,
    /// Who is rung when a round is missed / 漏巡时呼叫的负责人
    #[arg(long, value_name = "PERSON")]
    leader: String,
    /// How long it lasts; otherwise as long as its links / 持续小时数，默认到链接过期
    #[arg(long)]
    hours: Option<u16>,
}

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

fn patrol_line(patrol: &Patrol) -> String {
    let Patrol { id, site, section, interval_min, leader_name, .. } = patrol;
    let state = match patrol.state {
        PatrolState::Running => paired("进行中", "running"),
        PatrolState::Planned => paired("未开始", "planned"),
        PatrolState::Over => paired("已到期", "over"),
        PatrolState::Ended => paired("已结束", "ended"),
    };
    let missed = patrol.rounds.iter().filter(|one| one.state == PatrolRoundState::Missed).count();
    let (until, all) = (shown(patrol.until_ms), patrol.rounds.len());
    let rounds = tr!(
        "每 {interval_min} 分钟，至 {until}，最近 {all} 轮漏巡 {missed} 轮",
        "every {interval_min} min until {until}, {missed} of the last {all} rounds missed"
    );
    let is_cut = patrol.rounds.iter().any(|one| one.state == PatrolRoundState::Unknown);
    let cut = if is_cut {
        tr!("；站点失联，有的轮次不明", "; some unknown: a site is cut off")
    } else {
        String::new()
    };
    format!("{id}  {site}  {section}  {leader_name}  {state}  {rounds}{cut}")
}

fn report_line(report: &PatrolReport) -> String {
    let PatrolReport { id, site, reporter, section, chainage, .. } = report;
    let (made, (zh, en)) = (shown(report.made_ms), report.danger.words());
    let late = if report.is_late { paired("迟到", "came late") } else { String::new() };
    let (danger, remark) = (paired(zh, en), report.remark.replace('\n', " "));
    let line = format!("{id}  {made}  {site}  {reporter}  {section} {chainage}  {danger}");
    format!("{line}  {remark}  {late}").trim_end().to_owned()
}

fn lines<T>(all: &[T], line: fn(&T) -> String) -> String {
    match all {
        [] => paired("无", "none"),
        _ => all.iter().map(line).collect::<Vec<_>>().join("\n"),
    }
}

async fn set(new: NewPatrol) -> Result<()> {
    let NewPatrol { target, site, section, link: links, every: interval_min, leader, hours } = new;
    // The spare minute keeps the last round whole, although the node begins a moment later.
    let until_ms =
        hours.map(|hours| wall().plus_ms((u64::from(hours) * 60 + 1) * MINUTE_DURATION_MS).0);
    let request =
        PatrolRequest { site, section, links, interval_min, leader, from_ms: None, until_ms };
    let patrol: Patrol = client(&target).post(patrols::PATH, &request).await?;
    show(target.asking.output, &patrol, patrol_line)
}

async fn save_first_report(target: &Target, id: &str, file: &Path) -> Result<()> {
    let format = file.extension().unwrap_or_default().to_string_lossy().to_lowercase();
    if !["pdf", "docx"].contains(&format.as_str()) {
        bail!(text!("文件名须以 .docx 或 .pdf 结尾", "the file's name must end in .docx or .pdf"));
    }
    let path = format!("{}/{}/first-report?format={format}", reports::PATH, escaped(id));
    client(target).download(&path, file).await?;
    show_saved(target.asking.output, file);
    Ok(())
}

pub async fn run(command: PatrolCommand) -> Result<()> {
    match command {
        PatrolCommand::Set(new) => set(new).await,
        PatrolCommand::List { target } => {
            let all: PatrolList = client(&target).get(patrols::PATH).await?;
            show(target.asking.output, &all, |all| lines(&all.patrols, patrol_line))
        }
        PatrolCommand::End { target, id } => {
            let path = format!("{}/{}", patrols::PATH, escaped(&id));
            let patrol: Patrol = client(&target).delete(&path).await?;
            show(target.asking.output, &patrol, patrol_line)
        }
        PatrolCommand::Reports { target, dangers } => {
            let path = format!("{}?dangers={dangers}", reports::PATH);
            let all: PatrolReports = client(&target).get(&path).await?;
            show(target.asking.output, &all, |all| lines(&all.reports, report_line))
        }
        PatrolCommand::FirstReport { target, id, file } => {
            save_first_report(&target, &id, &file).await
        }
    }
}
