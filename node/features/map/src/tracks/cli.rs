//! `weir tracker`: people and vehicles that report their positions.

use anyhow::{Result, bail};
use clap::{Args, Subcommand};
use weir_core::local_time::shown;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::id::{CameraId, PersonId};
use weir_model::text;

use super::api::{FieldDutyReceipt, FieldDutyRequest, NewTracker, TrackerKey, TrackerReceipt};
use super::routes::{POSITIONS, TRACKERS};
use super::sighting::ReportFault;
use super::view::{TrackedPosition, TrackedPositions, TrackerLine, TrackerList};

#[derive(Debug, Subcommand)]
pub enum TrackerCommand {
    /// Show where people and vehicles on duty are / 显示出勤人员和车辆的位置
    Positions(Target),
    /// List consents and vehicles / 列出已同意共享位置的人员和车辆
    List(Target),
    /// Record a consent that a person has signed / 登记本人签字的书面同意
    AddPerson {
        #[command(flatten)]
        target: Target,
        /// Who has signed / 签字人
        #[arg(value_name = "PERSON")]
        signer: PersonId,
        /// The number under which the consent is filed / 同意书的存档编号
        #[arg(long)]
        document: String,
    },
    /// Add a vehicle to this node's site / 为本站添加车辆
    AddVehicle {
        #[command(flatten)]
        target: Target,
        /// Its name or number plate / 名称或车牌
        name: String,
        /// Its JT/T 808 number or GB/T 28181 id / 车载终端的终端手机号或国标编号
        #[arg(long, value_name = "NUMBER")]
        terminal: Option<String>,
    },
    /// Begin a duty, during which positions are taken / 开始出勤，其间接收位置
    Start {
        #[command(flatten)]
        which: TrackerArgs,
        /// How long it lasts; without it, until the shift ends / 小时数，不填则到本班结束
        #[arg(long)]
        hours: Option<u32>,
        /// A body camera that is carried and reports the position / 携带并上报位置的执法记录仪
        #[arg(long)]
        camera: Option<CameraId>,
    },
    /// End a duty, and forget the position / 结束出勤并清除位置
    Stop(TrackerArgs),
    /// Issue a key for an app and print it, once / 签发定位密钥，只显示一次
    Key(TrackerArgs),
    /// Revoke an app's key / 吊销定位密钥
    Revoke(TrackerArgs),
    /// Withdraw a consent, or remove a vehicle / 撤回同意或移除车辆
    Remove(TrackerArgs),
}

#[derive(Debug, Args)]
pub struct TrackerArgs {
    #[command(flatten)]
    target: Target,
    /// A person, a vehicle's name, or an id from the list / 人员、车辆名称或列表中的编号
    tracker: String,
}

impl TrackerArgs {
    async fn path(&self, end: &str) -> Result<String> {
        let TrackerList { mut trackers, .. } = client(&self.target).get(TRACKERS).await?;
        let name = self.tracker.as_str();
        trackers.retain(|one| {
            one.id == name || one.name == name || one.person.iter().any(|id| id.as_str() == name)
        });
        match trackers.as_slice() {
            [one] => Ok(format!("{TRACKERS}/{}{end}", one.id)),
            [] => bail!(text!(
                "未登记 {name}；见 weir tracker list",
                "{name} is not in weir tracker list"
            )),
            _ => bail!(text!(
                "有多个 {name}；请用 weir tracker list 中的编号",
                "several are called {name}; give the id from weir tracker list"
            )),
        }
    }

    async fn delete(&self, end: &str, said: String) -> Result<()> {
        let done: TrackerReceipt = client(&self.target).delete(&self.path(end).await?).await?;
        show(self.target.asking.output, &done, |_| said.clone())
    }
}

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

pub async fn run(command: TrackerCommand) -> Result<()> {
    match command {
        TrackerCommand::Positions(target) => {
            let all: TrackedPositions = client(&target).get(POSITIONS).await?;
            show(target.asking.output, &all.positions, |all| lines(all, position_line))
        }
        TrackerCommand::List(target) => {
            let all: TrackerList = client(&target).get(TRACKERS).await?;
            show(target.asking.output, &all.trackers, |all| lines(all, tracker_line))
        }
        TrackerCommand::AddPerson { target, signer, document } => {
            add(&target, NewTracker::Person { person: signer, document }).await
        }
        TrackerCommand::AddVehicle { target, name, terminal } => {
            add(&target, NewTracker::Vehicle { name, terminal }).await
        }
        TrackerCommand::Start { which, hours, camera } => {
            let (path, request) = (which.path("/duty").await?, FieldDutyRequest { hours, camera });
            let duty: FieldDutyReceipt = client(&which.target).put_json(&path, &request).await?;
            show(which.target.asking.output, &duty, |duty| duty_text(Some(duty.until_ms)))
        }
        TrackerCommand::Key(which) => {
            let path = which.path("/key").await?;
            let issued: TrackerKey = client(&which.target).post(&path, &()).await?;
            show(which.target.asking.output, &issued, |issued| issued.key.clone())
        }
        TrackerCommand::Stop(which) => which.delete("/duty", duty_text(None)).await,
        TrackerCommand::Revoke(which) => which.delete("/key", tr!("已吊销", "revoked")).await,
        TrackerCommand::Remove(which) => which.delete("", tr!("已移除", "removed")).await,
    }
}

async fn add(target: &Target, new: NewTracker) -> Result<()> {
    let added: TrackerReceipt = client(target).post(TRACKERS, &new).await?;
    show(target.asking.output, &added, |_| {
        tr!("已登记；用 weir tracker start 开始出勤", "recorded; weir tracker start begins a duty")
    })
}

fn lines<T>(all: &[T], line: fn(&T) -> String) -> String {
    match all.is_empty() {
        true => tr!("没有人员或车辆", "no people or vehicles"),
        false => all.iter().map(line).collect::<Vec<_>>().join("\n"),
    }
}

fn duty_text(until_ms: Option<u64>) -> String {
    match until_ms.map(shown) {
        Some(end) => tr!("出勤至 {end}", "on duty until {end}"),
        None => tr!("未出勤", "off duty"),
    }
}

fn tracker_line(one: &TrackerLine) -> String {
    let device = match (&one.terminal, one.has_key) {
        (Some(number), true) => tr!("终端 {number}", "terminal {number}"),
        (Some(number), false) => {
            tr!("终端 {number} 尚未注册", "terminal {number} has not registered")
        }
        (None, true) => tr!("有密钥", "has a key"),
        (None, false) => tr!("无密钥", "no key"),
    };
    format!("{}  {}  {}  {}  {device}", one.id, one.site, one.name, duty_text(one.on_duty_until_ms))
}

fn position_line(one: &TrackedPosition) -> String {
    let mut words = vec![one.site.to_string(), one.name.clone()];
    words.extend(one.is_sos.then(|| tr!("求救", "SOS")));
    if let Some(position) = one.position {
        let age_s = position.age_ms.div_ceil(1_000);
        words.extend([position.at.to_string(), tr!("{age_s} 秒前", "{age_s} s ago")]);
        words.extend(position.is_approximate.then(|| tr!("近似", "approximate")));
        words.extend(position.is_clock_wrong.then(|| tr!("设备时钟不准", "its clock is wrong")));
    } else {
        words.push(tr!("还没有位置", "no position yet"));
    }
    words.extend(one.fault.map(|fault| match fault {
        ReportFault::NoFix => tr!("未定位", "no fix"),
        ReportFault::WrongTime => tr!("上报时间不符", "reports a wrong time"),
    }));
    words.extend(one.is_out_of_reach.then(|| tr!("收不到该站位置", "its site is out of reach")));
    words.join("  ")
}
