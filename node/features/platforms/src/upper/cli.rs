//! `weir upper`.

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::text;

use super::api::{PATH, UpperPlatformStatus, UpperPlatforms};
use super::status::{UpperState, UpperStream, UpperTransport};

#[derive(Debug, Subcommand)]
pub enum UpperCommand {
    /// Their state, and the pictures that they are sent / 级联状态和正在上送的画面
    List {
        #[command(flatten)]
        target: Target,
    },
}

pub async fn run(command: UpperCommand) -> Result<()> {
    let UpperCommand::List { target } = command;
    let all: UpperPlatforms = Client::new(&target.socket, &target.asking).get(PATH).await?;
    show(target.asking.output, &all, |all| match all.platforms.is_empty() {
        true => tr!("目录中没有上级平台", "the directory has no upper platform"),
        false => all.platforms.iter().map(lines).collect(),
    })
}

fn lines(upper: &UpperPlatformStatus) -> String {
    let UpperPlatformStatus { id, name, site, address, channels, .. } = upper;
    let state = match upper.state {
        UpperState::Registering => text!("注册中", "registering"),
        UpperState::Registered => text!("已注册", "registered"),
        UpperState::Failed => text!("失败", "failed"),
        UpperState::Off => text!("未开通", "off"),
        UpperState::Unknown => text!("未知", "unknown"),
    };
    let offered = text!("共享 {channels} 路", "{channels} offered");
    let mut lines = format!("{id:<16} {site:<6} {address:<21} {state:<11}  {offered}  {name}\n");
    lines.extend(upper.problem.iter().map(|problem| format!("  {problem}\n")));
    lines.extend(upper.streams.iter().map(stream_line));
    lines
}

fn stream_line(stream: &UpperStream) -> String {
    let UpperStream { camera, channel, to, sent_bytes, .. } = stream;
    let transport = if stream.transport == UpperTransport::Tcp { "TCP" } else { "UDP" };
    format!("  {channel} {camera:<20} {transport} {to}  {} kB\n", sent_bytes / 1_000)
}
