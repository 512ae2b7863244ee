//! `weir rehearse`: a fault on a quiet day, so that the bad night holds no surprise.

use std::net::IpAddr;

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;

use crate::api::rehearsal::Rehearse;
use crate::rehearsal::{RehearsedFault, RunningRehearsal};

#[derive(Debug, Subcommand)]
pub enum RehearseCommand {
    /// Cut this node off from all others, or on one way only / 断开链路
    Link {
        #[command(flatten)]
        target: Target,
        /// Seconds until it is as before, at most an hour / 持续多少秒，最多一小时
        #[arg(long = "for", value_name = "SECONDS", default_value = "60")]
        seconds: u64,
        /// Only what goes by this address, of a peer or of this node / 只断开经过该地址的
        #[arg(long, value_name = "ADDRESS")]
        host: Option<IpAddr>,
    },
    /// Let this node stand still, as a dead one does / 停止响应
    Node {
        #[command(flatten)]
        target: Target,
        /// Seconds until it goes on, at most a minute / 持续多少秒，最多一分钟
        #[arg(long = "for", value_name = "SECONDS", default_value = "10")]
        seconds: u64,
    },
    /// End a cut early / 提前恢复
    End {
        #[command(flatten)]
        target: Target,
    },
}

pub async fn run(command: RehearseCommand) -> Result<()> {
    let (target, rehearse) = match command {
        RehearseCommand::End { target } => {
            let client = Client::new(&target.socket, &target.asking);
            let ended: bool = client.delete("/api/v1/rehearsal").await?;
            return show(target.asking.output, &ended, |ended| match ended {
                true => tr!("正在恢复", "ending"),
                false => tr!("没有进行中的演练", "nothing is rehearsed"),
            });
        }
        RehearseCommand::Link { target, seconds, host } => {
            (target, Rehearse { fault: RehearsedFault::Link, host, for_s: seconds })
        }
        RehearseCommand::Node { target, seconds } => {
            (target, Rehearse { fault: RehearsedFault::Node, host: None, for_s: seconds })
        }
    };
    let client = Client::new(&target.socket, &target.asking);
    let running: RunningRehearsal = client.post("/api/v1/rehearsal", &rehearse).await?;
    show(target.asking.output, &running, |_| {
        tr!(
            "演练已开始，{for_s} 秒后自动恢复",
            "begun; as before in {for_s} s by itself",
            for_s = rehearse.for_s
        )
    })
}
