//! The words of `weir response` and `weir warning`.

use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::target::Target;
use weir_http::cli::values::keyword;
use weir_model::directory::{IncidentKind, Level, ResponseHazard, ResponseLevel};
use weir_model::id::PersonId;

#[derive(Debug, Args)]
pub struct OneResponse {
    #[command(flatten)]
    pub target: Target,
    /// The site that declares it / 发布响应的站点
    pub(crate) declarer: String,
    /// flood, drought or typhoon / 类型：防洪、抗旱、防台风
    #[arg(long, default_value = "flood", value_parser = keyword::<ResponseHazard>)]
    pub hazard: ResponseHazard,
}

#[derive(Debug, Args)]
pub struct ApprovalOptions {
    /// Who approved it / 批准人
    #[arg(long)]
    pub(crate) approved_by: PersonId,
    /// The document's number / 文号
    #[arg(long)]
    pub document: String,
}

#[derive(Debug, Subcommand)]
pub enum ResponseCommand {
    /// List the responses in force / 当前的应急响应
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Declare a level, or change to it / 启动或调整响应
    Declare {
        #[command(flatten)]
        response: OneResponse,
        /// IV, III, II or I / 级别
        #[arg(value_parser = keyword::<ResponseLevel>)]
        level: ResponseLevel,
        #[command(flatten)]
        approval: ApprovalOptions,
        /// Where it holds, in words / 区域
        #[arg(long)]
        area: Option<String>,
        /// A site concerned; by default all that report to it / 涉及的站点，默认为下属各站
        #[arg(long = "site")]
        sites: Vec<String>,
    },
    /// End a response / 终止响应
    End {
        #[command(flatten)]
        response: OneResponse,
        #[command(flatten)]
        approval: ApprovalOptions,
    },
    /// Report how a site stands / 报告情况
    Report {
        #[command(flatten)]
        response: OneResponse,
        /// The site that reports / 报告的站点
        site: String,
        /// The report / 内容
        text: String,
    },
    /// Note that somebody has come on duty / 登记到岗
    Attend {
        #[command(flatten)]
        response: OneResponse,
        /// Who / 人员
        who: PersonId,
        /// Has left instead / 登记离岗
        #[arg(long)]
        left: bool,
    },
}

#[derive(Debug, Subcommand)]
pub enum WarningCommand {
    /// List public warnings, those in force first / 预警列表
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Put a public warning on record / 发布预警
    Issue {
        #[command(flatten)]
        target: Target,
        /// Such as flood or flash_flood / 类型，如洪水、山洪
        #[arg(value_parser = keyword::<IncidentKind>)]
        kind: IncidentKind,
        /// blue, yellow, orange or red / 级别
        #[arg(value_parser = keyword::<Level>)]
        level: Level,
        /// The words for the public / 内容
        text: String,
        /// A site concerned; repeat for several / 涉及的站点，可写多次
        #[arg(long = "site", required = true)]
        sites: Vec<String>,
        /// Where it holds, in words / 区域
        #[arg(long)]
        area: String,
        /// In whose name / 发布单位
        #[arg(long)]
        authority: String,
        /// When it runs out / 有效期至
        #[arg(long, value_parser = local_time::until_ms)]
        until: u64,
        /// The warning in force whose place it takes / 变更哪一条预警
        #[arg(long)]
        replaces: Option<String>,
    },
    /// Write a warning as CAP 1.2 / 导出 CAP 文件
    Cap {
        #[command(flatten)]
        target: Target,
        /// From `weir warning list` / 预警编号
        id: String,
        /// The XML file to write / 写入的文件
        file: std::path::PathBuf,
    },
    /// Lift a warning before it runs out / 解除预警
    Lift {
        #[command(flatten)]
        target: Target,
        /// From `weir warning list` / 预警编号
        id: String,
    },
}
