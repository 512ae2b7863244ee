//! The words of `weir order`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::target::Target;
use weir_http::cli::values::keyword;
use weir_model::directory::GateOrderKind;
use weir_model::id::{PersonId, StationId};

const CHANNELS: [&str; 4] = ["console", "telephone", "fax", "message"];

#[derive(Debug, Args)]
pub struct OneOrder {
    #[command(flatten)]
    pub target: Target,
    /// Its number, or its id from `weir order list` / 文号或编号
    pub order: String,
}

#[derive(Debug, Args)]
pub struct NotedOrder {
    #[command(flatten)]
    pub order: OneOrder,
    /// A note, or the reason / 说明或原因
    #[arg(long)]
    pub note: Option<String>,
}

#[derive(Debug, Args)]
pub struct ReadOrder {
    #[command(flatten)]
    pub order: OneOrder,
    /// The draft that you read, from `weir order show` / 所读稿件的版次
    #[arg(long, default_value_t = 0)]
    pub revision: u64,
}

#[derive(Debug, Args)]
pub struct FigureOptions {
    /// In m³/s / 出库流量
    #[arg(long)]
    pub(crate) outflow: Option<String>,
    /// In m / 水库水位
    #[arg(long)]
    pub level: Option<String>,
    /// How many gates are open / 开闸孔数
    #[arg(long)]
    pub(crate) gates: Option<String>,
    /// How many turbines run / 机组台数
    #[arg(long)]
    pub(crate) turbines: Option<String>,
}

#[derive(Debug, Args)]
pub struct DraftOptions {
    #[command(flatten)]
    pub target: Target,
    /// The site that carries it out / 执行站点
    pub to: String,
    /// release, diversion or other / 类别
    #[arg(long, value_parser = keyword::<GateOrderKind>)]
    pub kind: Option<GateOrderKind>,
    #[command(flatten)]
    pub(crate) figures: FigureOptions,
    /// What else is ordered / 调度要求
    #[arg(long)]
    pub(crate) instruction: Option<String>,
    /// When it is to be carried out; now by default / 执行时间，默认现在
    #[arg(long, value_parser = local_time::from_ms)]
    pub at: Option<u64>,
    /// The reservoir or gate; the site's name by default / 调度对象
    #[arg(long)]
    pub(crate) object: Option<String>,
    /// Why / 依据
    #[arg(long)]
    pub(crate) basis: Option<String>,
    /// Who else is to know / 抄送
    #[arg(long)]
    pub copies: Option<String>,
    /// The number of a government's approval / 批准文号
    #[arg(long)]
    pub(crate) approval: Option<String>,
    /// The year's next by default / 文号，默认顺排
    #[arg(long)]
    pub number: Option<String>,
    /// Whose readings it is compared with / 用于对照的测站
    #[arg(long)]
    pub station: Option<StationId>,
    /// People downstream are warned first / 须先完成下游预警
    #[arg(long)]
    pub warn: bool,
    /// The number of the order that it replaces / 替代哪一号
    #[arg(long)]
    pub replaces: Option<String>,
}

#[derive(Debug, Args)]
pub struct CallOptions {
    /// Whoever took it has read it back / 已复诵
    #[arg(long)]
    pub(crate) read_back: bool,
    /// The call's recording, from `weir recording list` / 通话录音编号
    #[arg(long)]
    pub recording: Option<String>,
}

#[derive(Debug, Subcommand)]
pub enum GateOrderCommand {
    /// List orders: open ones first, then the newest / 调度令列表
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Show an order and all that was done about it / 查看调度令及办理经过
    Show(OneOrder),
    /// Draft an order of this site / 拟稿
    Draft(Box<DraftOptions>),
    /// Write down an order that was given by telephone / 登记电话调度令
    Spoken {
        #[command(flatten)]
        draft: Box<DraftOptions>,
        /// The site that gave it / 发令站点
        #[arg(long)]
        from: String,
        /// Who gave it / 发令人
        #[arg(long)]
        speaker: PersonId,
        #[command(flatten)]
        call: CallOptions,
    },
    /// Review another's draft / 审核
    Review(ReadOrder),
    /// Sign an order, which issues it / 签发
    Sign(ReadOrder),
    /// Sign for an order, or for its withdrawal / 签收
    SignFor {
        #[command(flatten)]
        order: OneOrder,
        /// How it came / 下达方式
        #[arg(long, default_value = "console", value_parser = CHANNELS)]
        channel: String,
        /// Who took it, if not you / 接令人
        #[arg(long)]
        receiver: Option<String>,
        /// For its withdrawal / 签收作废通知
        #[arg(long)]
        withdrawal: bool,
        #[command(flatten)]
        call: CallOptions,
    },
    /// Note that people downstream have been warned / 登记下游预警已完成
    Warn(NotedOrder),
    /// Note that it is being carried out / 开始执行
    Begin(NotedOrder),
    /// Report what came of it / 执行反馈
    Report {
        #[command(flatten)]
        order: NotedOrder,
        #[command(flatten)]
        figures: FigureOptions,
        /// When it was done; now by default / 完成时间，默认现在
        #[arg(long, value_parser = local_time::from_ms)]
        at: Option<u64>,
    },
    /// Close an order that deviates, with what was found / 核实偏差后办结
    Close(NotedOrder),
    /// Withdraw an order or a draft / 作废
    Withdraw(NotedOrder),
    /// Write it as the bureau's form / 打印
    Print {
        #[command(flatten)]
        order: OneOrder,
        /// Ending in .pdf or .docx / 文件名以 .pdf 或 .docx 结尾
        file: PathBuf,
    },
}
