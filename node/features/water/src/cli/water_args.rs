//! The words of `weir station` and `weir reading`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::target::Target;
use weir_http::cli::values::keyword;
use weir_model::directory::Element;

use crate::api::reading_imports::RainDayChoice;

#[derive(Debug, Args)]
pub struct OneStation {
    #[command(flatten)]
    pub target: Target,
    /// From `weir station list` / 测站编号
    pub station: String,
}

#[derive(Debug, Args)]
pub struct TimeRange {
    /// The start, such as "2026-07-31 02:00" / 开始时间
    #[arg(long, value_parser = local_time::from_ms)]
    pub from: Option<u64>,
    /// The end; now by default / 结束时间，默认现在
    #[arg(long, value_parser = local_time::until_ms)]
    pub until: Option<u64>,
}

#[derive(Debug, Subcommand)]
pub enum StationCommand {
    /// List stations with their newest readings / 测站及最新数据
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Show a station's limits, rain and estimates / 限值、雨量与估算
    Show(OneStation),
    /// Estimate the level for some releases / 估算不同泄量下的水位
    Outlook {
        #[command(flatten)]
        station: OneStation,
        /// In m³/s; repeat to compare / 泄量，可写多次
        #[arg(long = "release", required = true)]
        releases: Vec<String>,
        /// In m³/s; the newest by default / 入库流量，默认用最新值
        #[arg(long)]
        inflow: Option<String>,
    },
    /// Compare stored days with their seals in the journal / 对照日志校验已封存的数据
    Verify {
        #[command(flatten)]
        station: OneStation,
        #[command(flatten)]
        times: TimeRange,
    },
}

#[derive(Debug, Subcommand)]
pub enum ReadingCommand {
    /// List a station's readings; of the last day by default / 历史数据，默认最近一天
    List {
        #[command(flatten)]
        station: OneStation,
        /// Such as level, inflow or rain / 要素
        #[arg(long, default_value = "level", value_parser = keyword::<Element>)]
        element: Element,
        #[command(flatten)]
        times: TimeRange,
    },
    /// Type in a reading; needs --as / 人工录入，须用 --as 具名
    Add {
        #[command(flatten)]
        station: OneStation,
        /// Such as level, inflow or rain / 要素
        #[arg(value_parser = keyword::<Element>)]
        element: Element,
        /// In the element's unit / 数值
        #[arg(allow_negative_numbers = true)]
        value: String,
        /// When it was read; now by default / 观测时间，默认现在
        #[arg(long, value_parser = local_time::from_ms)]
        at: Option<u64>,
        /// The minutes in which the rain fell / 雨量的时段，分钟
        #[arg(long, default_value_t = 0)]
        minutes: u16,
        /// What a level is measured from; the station's datum by default / 水位的基面，默认同测站
        #[arg(long)]
        datum: Option<String>,
        /// It is right, although it is far from the other readings / 虽与其他数据相差很大，确认属实
        #[arg(long)]
        confirmed: bool,
    },
    /// Import readings from CSV or a workbook / 从 CSV 或工作簿导入
    Import {
        #[command(flatten)]
        target: Target,
        /// A row for each time, a column for each element / 每行一个时间，每列一个要素
        file: PathBuf,
        /// For a file without a column of stations / 文件没有测站列时指明测站
        #[arg(long)]
        station: Option<String>,
        /// Whether a day's rain starts or ends at 08:00 of its date / 日雨量从当日 8 时起，还是到当日 8 时止
        #[arg(long)]
        rain_day: Option<RainDayChoice>,
        /// Only say what it holds / 只检查，不导入
        #[arg(long)]
        dry_run: bool,
    },
    /// List the files that this node has imported / 本节点的导入记录
    Imports {
        #[command(flatten)]
        target: Target,
    },
    /// Take back all readings that an import added / 撤回一次导入
    Withdraw {
        #[command(flatten)]
        target: Target,
        /// From `weir reading imports` / 导入编号
        import: u64,
    },
    /// Show how readings come in, and frames that were not taken / 接收状况与异常报文
    Intake {
        #[command(flatten)]
        target: Target,
    },
}
