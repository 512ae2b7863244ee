//! `weir journal`, as it is typed.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_core::records::searched::FactKind;
use weir_http::cli::target::{OptionalTarget, Target};

#[derive(Debug, Args)]
pub struct SearchArgs {
    #[command(flatten)]
    pub target: Target,
    /// Words to find; all must match / 关键词，须同时出现
    pub words: Vec<String>,
    /// A person's id / 人员编号
    #[arg(long = "person", id = "named", value_name = "PERSON")]
    pub person: Option<String>,
    /// Only this site / 站点
    #[arg(long)]
    pub site: Option<String>,
    /// Only this kind / 类别
    #[arg(long, value_enum)]
    pub kind: Option<FactKind>,
    /// The start, such as "2026-07-31 02:50" / 起始时间
    #[arg(long, value_parser = local_time::from_ms)]
    pub from: Option<u64>,
    /// The end, including that day or minute / 截止时间（含）
    #[arg(long, value_parser = local_time::until_ms)]
    pub until: Option<u64>,
    /// How many lines, the newest first / 条数
    #[arg(long, default_value = "50")]
    pub(crate) limit: usize,
}

#[derive(Debug, Subcommand)]
pub enum JournalCommand {
    /// The newest facts of every site this node knows of / 各站点的最新记录
    Tail {
        #[command(flatten)]
        target: Target,
        /// How many / 条数
        #[arg(long, default_value = "50")]
        limit: usize,
    },
    /// Find what happened, in all journals that this node keeps / 检索日志
    Search(SearchArgs),
    /// How far journals have come and how safely they are kept / 日志保存情况
    Kept {
        #[command(flatten)]
        target: Target,
    },
    /// Write a line into the journal / 写入一条记录
    Note {
        #[command(flatten)]
        target: Target,
        /// What it says / 内容
        text: String,
    },
    /// Erase texts and telephone numbers of facts; what happened stays / 删除记录中的文字和号码
    Erase {
        #[command(flatten)]
        target: Target,
        /// Which facts, such as n4.1.17 / 日志编号
        #[arg(required = true)]
        facts: Vec<String>,
    },
    /// Check a journal: an exported file, offline, or one that a node keeps / 校验日志
    Verify {
        #[command(flatten)]
        target: OptionalTarget,
        /// An exported journal; without it that of a node / 导出的日志文件，不填则校验节点上的
        file: Option<PathBuf>,
        /// Whose journal (number, as in n4); the node's own if absent / 哪个节点的日志，默认本节点
        #[arg(long)]
        node: Option<u64>,
    },
    /// Write a journal to a file that verifies without a cluster / 导出日志，可脱机校验
    Export {
        #[command(flatten)]
        target: Target,
        /// Where to / 写入的文件
        file: PathBuf,
        /// Whose journal (number, as in n4); the node's own if absent / 哪个节点的日志，默认本节点
        #[arg(long)]
        node: Option<u64>,
    },
}
