//! `weir guests`: how mobiles on the public internet reach this node.

use anyhow::Result;
use clap::Subcommand;
use serde::Serialize;
use weir_core::config::Config;
use weir_core::host::ownership::Ownership;
use weir_edge::TunnelKey;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::{ConfigArg, Printing, Target};
use weir_http::tr;
use weir_model::id::SiteId;

use crate::api::{EdgeConnection, EdgeState, EdgeStatus, STATUS};
use crate::config::key_file;
use crate::entrance::EdgeEntrance;

#[derive(Debug, Subcommand)]
pub enum GuestsCommand {
    /// The edges that this node dials / 本节点连接的边缘网关
    Status {
        #[command(flatten)]
        target: Target,
    },
    /// The public URL for a site's guests / 站点的公网入口
    Entrance {
        /// The site's id / 站点编号
        site: SiteId,
        #[command(flatten)]
        target: Target,
    },
    /// This node's fingerprint for an edge's file; the node need not run / 本节点的指纹，供边缘网关配置
    Fingerprint {
        #[command(flatten)]
        config: ConfigArg,
        #[command(flatten)]
        printing: Printing,
    },
}

#[derive(Serialize)]
struct NodeFingerprint {
    site: SiteId,
    fingerprint: String,
}

pub async fn run(command: GuestsCommand) -> Result<()> {
    match command {
        GuestsCommand::Status { target } => {
            let status = Client::new(&target.socket, &target.asking).get(STATUS).await?;
            show(target.asking.output, &status, lines)
        }
        GuestsCommand::Entrance { site, target } => {
            let client = Client::new(&target.socket, &target.asking);
            let found: EdgeEntrance = client.get(&format!("{STATUS}/entrances/{site}")).await?;
            show(target.asking.output, &found, |found| found.url.clone())
        }
        GuestsCommand::Fingerprint { config, printing } => {
            let config = Config::load(&config.config)?;
            let _given_back = Ownership::of(&config.data);
            let fingerprint = TunnelKey::load_or_create(&key_file(&config))?.fingerprint();
            let own = NodeFingerprint { site: config.site, fingerprint: fingerprint.to_string() };
            show(printing.output, &own, |own| own.fingerprint.clone())
        }
    }
}

fn lines(status: &EdgeStatus) -> String {
    if status.edges.is_empty() {
        return tr!(
            "未设置边缘网关；如有需要，请在节点文件中加上 [[edge.dial]]",
            "no edge is set up; to use one, add [[edge.dial]] to the node's file"
        );
    }
    let fingerprint = status.fingerprint.as_deref().unwrap_or("-");
    let allowed = if status.allowed.is_empty() { "-".into() } else { status.allowed.join(", ") };
    let head = [
        tr!("本节点的指纹：{fingerprint}", "this node's fingerprint: {fingerprint}"),
        tr!("允许：{allowed}", "allowed: {allowed}"),
    ];
    let all: Vec<_> = head.into_iter().chain(status.edges.iter().map(line)).collect();
    all.join("\n")
}

fn line(edge: &EdgeConnection) -> String {
    let EdgeConnection { address, streams, flows, .. } = edge;
    let [carrier, url] = [&edge.carrier, &edge.url].map(|one| one.as_deref().unwrap_or("-"));
    let seconds = edge.for_ms / 1_000;
    let state = match edge.state {
        EdgeState::Connected => tr!(
            "已连接 {seconds} 秒（{carrier}），{url}，连接 {streams}，音视频通路 {flows}",
            "connected for {seconds} s ({carrier}), {url}, streams {streams}, flows {flows}"
        ),
        EdgeState::Connecting => tr!("未连接 {seconds} 秒", "not connected for {seconds} s"),
        EdgeState::Standby => tr!("备用：本站由另一节点服务", "standby: the other node serves"),
    };
    let fault = edge.fault.as_ref().map(|fault| format!("\n  {fault}")).unwrap_or_default();
    format!("{address}  {state}{fault}")
}
