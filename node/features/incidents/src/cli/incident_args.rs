//! The words of `weir incident`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::target::{Printing, Target};
use weir_http::cli::values::keyword;
use weir_model::directory::IncidentKind;
use weir_model::id::Hash;

use crate::review::cli::ReviewCommand;

#[derive(Debug, Args)]
pub struct OneIncident {
    #[command(flatten)]
    pub target: Target,
    /// From `weir incident list` / 事件编号
    pub id: String,
}

#[derive(Debug, Subcommand)]
pub enum IncidentCommand {
    /// List incidents: open ones first, then the newest / 事件列表
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Open an incident; its start may be in the past / 建立事件，可事后补建
    Open {
        #[command(flatten)]
        target: Target,
        /// The title / 名称
        title: String,
        /// Such as flood, flash_flood, pollution or diversion / 类型，如洪水、山洪、水污染、计划分洪
        #[arg(long, value_parser = keyword::<IncidentKind>)]
        kind: Option<IncidentKind>,
        /// A site concerned; repeat for several / 涉及的站点，可写多次
        #[arg(long = "site", required = true)]
        sites: Vec<String>,
        /// The start, such as "2026-07-31 02:00"; now by default / 开始时间，默认现在
        #[arg(long, value_parser = local_time::from_ms)]
        from: Option<u64>,
    },
    /// Show an incident's timeline / 时间线
    Show(OneIncident),
    /// Show its water, response, gate orders and warnings in brief / 事件概要：水情、响应、调度、预警
    Summary(OneIncident),
    /// Add a note / 添加记录
    Note {
        #[command(flatten)]
        incident: OneIncident,
        /// The text of the note / 内容
        text: String,
    },
    /// Add what a camera shows now / 截取摄像机画面
    Picture {
        #[command(flatten)]
        incident: OneIncident,
        /// From `weir camera list` / 摄像机编号
        camera: String,
    },
    /// Close an incident / 结束事件
    Close {
        #[command(flatten)]
        incident: OneIncident,
        /// The end; now by default / 结束时间，默认现在
        #[arg(long, value_parser = local_time::until_ms)]
        until: Option<u64>,
    },
    #[command(flatten)]
    Review(ReviewCommand),
    /// Write its report, or a bundle that verifies offline / 导出报告或可脱机校验的证据包
    Export {
        #[command(flatten)]
        incident: OneIncident,
        /// Ending in .pdf, .docx, or .tar for the bundle / 文件名以 .pdf、.docx 或 .tar（证据包）结尾
        file: PathBuf,
        /// In English / 英文
        #[arg(long)]
        english: bool,
    },
    /// Check a bundle, without a cluster / 脱机校验证据包
    Verify {
        /// From `weir incident export` / 证据包
        file: PathBuf,
        /// The exporting node's public key, from `weir status -o json` / 导出节点的公钥
        #[arg(long)]
        key: Option<Hash>,
        #[command(flatten)]
        printing: Printing,
    },
}
