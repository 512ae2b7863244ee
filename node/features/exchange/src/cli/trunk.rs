//! `weir trunk`: lines to other networks, their passwords, and the way back to the old exchange.

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::show;
use weir_http::cli::secret_input;
use weir_http::cli::target::Target;
use weir_http::directory_edit::Edited;
use weir_http::site_job::{COMMAND_TIMEOUT, site_query};
use weir_http::tr;
use weir_model::text;

use crate::api::trunk_test::TrunkTested;
use crate::api::trunks::{
    BackRequest, TrunkAnswer, TrunkPasswordRequest, TrunkPasswordSaved, TrunksAnswer,
};

pub async fn run(command: TrunkCommand) -> Result<()> {
    match command {
        TrunkCommand::List { target, site } => list(&target, site.as_deref()).await,
        TrunkCommand::Password { target, number, remove } => {
            password(&target, &number, remove).await
        }
        TrunkCommand::Test { target, number } => test(&target, &number).await,
        TrunkCommand::Back { target, number } => turn(&target, &number, true).await,
        TrunkCommand::Forward { target, number } => turn(&target, &number, false).await,
    }
}

async fn list(target: &Target, site: Option<&str>) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let all: TrunksAnswer = client.get(&format!("/api/v1/trunks{}", site_query(site))).await?;
    show(target.asking.output, &all, |all| match all.trunks.is_empty() {
        true => tr!("目录中没有外线", "the directory has no lines outside"),
        false => all.trunks.iter().map(line).collect(),
    })
}

fn line(trunk: &TrunkAnswer) -> String {
    let back = if trunk.back {
        tr!(["  ", ("← 已切回", "back at the old exchange")])
    } else {
        String::new()
    };
    let said = trunk.said.as_ref().map(|said| format!("  {said}"));
    format!(
        "{:<8} {:<6} {:<9} {:>3}/{:<3} {}{back}{}\n",
        trunk.number,
        trunk.site,
        trunk.state,
        trunk.calls,
        trunk.calls_max,
        trunk.name,
        said.unwrap_or_default()
    )
}

async fn password(target: &Target, number: &str, remove: bool) -> Result<()> {
    let password = if remove { String::new() } else { secret_input::of_a_device()? };
    anyhow::ensure!(
        remove || !password.is_empty(),
        text!("密码为空，未作更改", "no password was given, nothing changed")
    );
    let client = Client::patient(&target.socket, &target.asking, COMMAND_TIMEOUT);
    let request = TrunkPasswordRequest { password };
    let saved: TrunkPasswordSaved =
        client.put_json(&format!("/api/v1/trunks/{number}/password"), &request).await?;
    show(target.asking.output, &saved, self::saved)
}

pub fn saved(saved: &TrunkPasswordSaved) -> String {
    match saved.silent.is_empty() {
        true => tr!("已保存", "saved"),
        false => {
            let silent = saved.silent.join(", ");
            tr!("已保存；{silent} 联通后自动获取", "saved; {silent} will get it when reachable")
        }
    }
}

async fn test(target: &Target, number: &str) -> Result<()> {
    let client = Client::patient(&target.socket, &target.asking, COMMAND_TIMEOUT);
    let path = format!("/api/v1/trunks/{}/test", escaped(number));
    let tested: TrunkTested = client.post(&path, &()).await?;
    if let Some(fault) = tested.fault {
        anyhow::bail!(fault);
    }
    show(target.asking.output, &tested, |_| tr!("对方已应答", "the far side answers"))
}

async fn turn(target: &Target, number: &str, back: bool) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let edited: Edited =
        client.put_json(&format!("/api/v1/trunks/{number}/back"), &BackRequest { back }).await?;
    show(target.asking.output, &edited, |_| match back {
        true => {
            tr!("其分机均改由旧交换机接通", "its numbers are called at the old exchange again")
        }
        false => {
            tr!(
                "已在本系统注册的分机由本系统接通",
                "extensions that are registered here ring here again"
            )
        }
    })
}

#[derive(Debug, Subcommand)]
pub enum TrunkCommand {
    /// All of the directory; only those of this node show a state / 目录中的外线，仅显示本节点外线的状态
    List {
        #[command(flatten)]
        target: Target,
        /// The lines of this site, with their state / 该站点的外线及其状态
        #[arg(long)]
        site: Option<String>,
    },
    /// The password of its account with the carrier, from the keyboard or standard input / 账号密码
    Password {
        #[command(flatten)]
        target: Target,
        /// The line's own number, such as 5290 / 外线在本站的号码，如 5290
        number: String,
        /// Remove the password / 删除密码
        #[arg(long)]
        remove: bool,
    },
    /// Ask its far side now, and say what failed / 立即测试，并说明故障原因
    Test {
        #[command(flatten)]
        target: Target,
        /// The line's own number, such as 5290 / 外线在本站的号码，如 5290
        number: String,
    },
    /// Call all its extensions at the old exchange again / 分机全部切回旧交换机
    Back {
        #[command(flatten)]
        target: Target,
        /// The line to the old exchange / 通往旧交换机的外线
        number: String,
    },
    /// Undo `back`: extensions that are registered here ring here / 撤销 back，已在本系统注册的分机由本系统接通
    Forward {
        #[command(flatten)]
        target: Target,
        /// The line to the old exchange / 通往旧交换机的外线
        number: String,
    },
}
