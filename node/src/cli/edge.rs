//! `weir edge`: the process in the DMZ, which is no node and has a file of its own.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use clap::{Args, Subcommand};
use weir_core::host::storage::raise_open_files;
use weir_edge::{Edge, EdgeConfig, EdgeSummary};
use weir_http::cli::output::show;
use weir_http::cli::target::Printing;
use weir_http::tr;
use weir_model::text;

use super::check::Faulty;
use super::run::{ask, service_runtime, start_logging};
use crate::wiring::stop_signal::StopSignal;

#[derive(Debug, Args)]
pub(crate) struct EdgeFileArg {
    /// The edge's file / 边缘网关的配置文件
    #[arg(short, long, default_value = "/etc/weir-edge/edge.toml")]
    config: PathBuf,
}

#[derive(Debug, Subcommand)]
pub(crate) enum EdgeCommand {
    /// Write an edge's file and key, and print its fingerprint / 生成配置和密钥，显示指纹
    Init {
        /// The address that mobiles open, with https and no path / 手机访问的网址
        #[arg(long)]
        url: String,
        /// A public IP address for voice and video; may be repeated / 音视频的公网地址，可重复
        #[arg(long)]
        address: Vec<IpAddr>,
        #[command(flatten)]
        file: EdgeFileArg,
        #[command(flatten)]
        printing: Printing,
    },
    /// Check an edge's file and certificate, and print its fingerprint / 检查配置和证书，显示指纹
    Check {
        #[command(flatten)]
        file: EdgeFileArg,
        #[command(flatten)]
        printing: Printing,
    },
    /// Run the edge / 运行边缘网关
    Run(EdgeFileArg),
}

pub(super) fn run(command: EdgeCommand) -> Result<()> {
    match command {
        EdgeCommand::Init { url, address, file, printing } => ask(async {
            show(printing.output, &weir_edge::init(&file.config, &url, &address)?, describe)
        }),
        EdgeCommand::Check { file, printing } => ask(async {
            let summary = weir_edge::check(&file.config)?;
            show(printing.output, &summary, describe)?;
            ensure!(summary.faults.is_empty(), Faulty(summary.faults.len()));
            Ok(())
        }),
        EdgeCommand::Run(file) => serve(&file.config),
    }
}

fn describe(EdgeSummary { url, fingerprint, faults }: &EdgeSummary) -> String {
    let mut lines = vec![url.clone(), tr!([("指纹", "fingerprint"), ": {fingerprint}"])];
    lines.extend(faults.iter().map(ToString::to_string));
    lines.join("\n")
}

fn serve(file: &Path) -> Result<()> {
    start_logging();
    let config = EdgeConfig::load(file)?;
    raise_open_files();
    let (runtime, stop) = (service_runtime()?, StopSignal::listen()?);
    runtime.block_on(async {
        let edge = Edge::bind(config).await?;
        stop.ready.cancel();
        edge.run(stop.asked.clone()).await;
        ensure!(
            stop.asked.is_cancelled(),
            text!("边缘网关意外停止；请重新启动", "the edge has failed; start it again")
        );
        Ok(())
    })
}
