//! `weir call`: who talks with whom at this site, and ending a call.

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::{label, tr};
use weir_model::directory::claimed;

use crate::api::calls::{CallAnswer, CallOver};

pub async fn run(command: CallCommand) -> Result<()> {
    match command {
        CallCommand::List { target } => {
            let client = Client::new(&target.socket, &target.asking);
            let calls: Vec<CallAnswer> = client.get("/api/v1/calls").await?;
            show(target.asking.output, &calls, |calls| match calls.is_empty() {
                true => tr!("没有通话", "no calls"),
                false => calls.iter().map(line).collect(),
            })
        }
        CallCommand::End { target, id } => {
            let client = Client::new(&target.socket, &target.asking);
            let over: CallOver = client.delete(&format!("/api/v1/calls/{id}")).await?;
            show(target.asking.output, &over, |over| {
                tr!(["{id} ", ("已结束", "ended")], id = over.id)
            })
        }
    }
}

fn line(call: &CallAnswer) -> String {
    let at = call.at.as_ref().map(|site| format!(" @{site}")).unwrap_or_default();
    let urgent = if call.emergency { label!(" ", ("紧急", "EMERGENCY")) } else { "" };
    let recorded = if call.recorded { label!(" ", ("录音中", "recorded")) } else { "" };
    let doubt =
        if claimed(&call.from).is_some() { label!(" ", ("未验证", "unverified")) } else { "" };
    format!(
        "{}  {:<8} → {:<8} {:<16} {}{at}{urgent}{doubt}{recorded}\n",
        call.id,
        call.from,
        call.dialled,
        call.by.clone().unwrap_or_else(|| call.rings.join(",")),
        call.state
    )
}

#[derive(Debug, Subcommand)]
pub enum CallCommand {
    /// Who talks with whom / 当前通话
    List {
        #[command(flatten)]
        target: Target,
    },
    /// End a call / 结束通话
    End {
        #[command(flatten)]
        target: Target,
        /// From `weir call list` / 通话编号
        id: String,
    },
}
