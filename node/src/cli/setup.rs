//! `weir init` and `weir join`: how a node becomes a member of a cluster.

use weir_admin::cli::identity;
use weir_backup::cli::rejoin;
use weir_core::config::Config;
use weir_core::host::ownership::Ownership;
use weir_http::cli::target::{ConfigArg, Printing};
use weir_http::cli::values::{ProfileArg, RoleArg};

#[derive(Debug, clap::Args)]
pub(crate) struct InitArgs {
    #[command(flatten)]
    config: ConfigArg,
    /// Timing: lan up to 20 ms between voters, wan up to 100 ms / 投票节点间时延，lan 20 毫秒内，wan
    /// 100 毫秒内
    #[arg(long, value_enum, default_value = "wan")]
    profile: ProfileArg,
    #[command(flatten)]
    printing: Printing,
}

#[derive(Debug, clap::Args)]
pub(crate) struct JoinArgs {
    #[command(flatten)]
    config: ConfigArg,
    /// From `weir token create` / 令牌
    #[arg(long, env = "WEIR_TOKEN", hide_env_values = true)]
    token: String,
    /// voter only where the token allows it, and on a terrestrial link / 投票节点或学习节点
    #[arg(long, value_enum, default_value = "learner")]
    role: RoleArg,
    /// Join again after a restore, with all that the stopped node has stored
    /// / 集群恢复后重新加入，保留本节点的全部数据
    #[arg(long)]
    keep_data: bool,
    #[command(flatten)]
    printing: Printing,
}

pub(super) async fn init(args: InitArgs) -> anyhow::Result<()> {
    let config = Config::load(&args.config.config)?;
    let _given_back = Ownership::of(&config.data);
    identity::init(&config, args.profile.into(), args.printing.output).await
}

pub(super) async fn join(args: JoinArgs) -> anyhow::Result<()> {
    let JoinArgs { config, token, role, keep_data, printing } = args;
    let config = Config::load(&config.config)?;
    let _given_back = Ownership::of(&config.data);
    match keep_data {
        true => rejoin::run(&config, &token, role.into(), printing.output).await,
        false => identity::join(&config, &token, role.into(), printing.output).await,
    }
}
