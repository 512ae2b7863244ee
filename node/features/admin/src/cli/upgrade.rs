//! `weir upgrade`: which nodes run the new program, and the moment from which the old one is
//! no longer enough.

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;

use crate::api::upgrade::{FinishUpgrade, MemberLevel, UpgradeAnswer, UpgradeFinished};

#[derive(Debug, Subcommand)]
pub enum UpgradeCommand {
    /// Which nodes run the new program / 各节点程序版本
    Status {
        #[command(flatten)]
        target: Target,
    },
    /// Use the new data format, once every node is upgraded; there is no way back / 启用新数据格式，不可退回
    Finish {
        #[command(flatten)]
        target: Target,
        /// Leave this node behind until it is upgraded; may be repeated / 不等待该节点，可重复
        #[arg(long)]
        without: Vec<String>,
    },
}

pub async fn run(command: UpgradeCommand) -> Result<()> {
    match command {
        UpgradeCommand::Status { target } => status(&target).await,
        UpgradeCommand::Finish { target, without } => finish(&target, without).await,
    }
}

async fn status(target: &Target) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let answer: UpgradeAnswer = client.get("/api/v1/upgrade").await?;
    show(target.asking.output, &answer, |answer| {
        let UpgradeAnswer { level, newest, members } = answer;
        let line = |one: &MemberLevel| {
            let state = match one.reads {
                None => tr!([(en = "no answer", zh = "无应答")]),
                Some(reads) if reads < *newest => tr!([(en = "older program", zh = "程序较旧")]),
                Some(_) => tr!([(en = "ready", zh = "就绪")]),
            };
            format!("{:<12} {:<8} {state}\n", one.name, one.site)
        };
        let members: String = members.iter().map(line).collect();
        let next = match level < newest {
            true => {
                tr!("全部就绪后执行 weir upgrade finish", "once all are ready: weir upgrade finish")
            }
            false => tr!("无需操作", "nothing to do"),
        };
        tr!([
            (en = "format {level} of {newest}", zh = "数据格式第 {level} 级，共 {newest} 级"),
            "\n{members}{next}\n"
        ])
    })
}

async fn finish(target: &Target, without: Vec<String>) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let wanted = FinishUpgrade { without };
    let finished: UpgradeFinished = client.post("/api/v1/upgrade", &wanted).await?;
    show(target.asking.output, &finished, |finished| {
        let level = finished.level;
        tr!([("数据格式现为第 {level} 级", "the cluster writes format {level} from now on"), "\n"])
    })
}
