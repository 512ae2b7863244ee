//! The words of `weir duty`.

use clap::{Args, Subcommand};
use serde::de::DeserializeOwned;
use weir_core::local_time;
use weir_http::cli::target::Target;
use weir_model::id::PersonId;
use weir_rules::shift::{AdditionKind, LogChannel, ReportTopic, SignerRole};

/// Parses an enum value as the API spells it; the error lists the valid values.
fn word<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_json::from_value(text.trim().replace('-', "_").into()).map_err(|error| error.to_string())
}

#[derive(Debug, Args)]
pub struct OneShift {
    #[command(flatten)]
    pub target: Target,
    /// The site; this node's by default / 站点，默认本站
    #[arg(long)]
    pub site: Option<String>,
    /// Any time within the shift, such as "2026-07-31 21:00"; now by default / 班次内的任一时刻，默认现在
    #[arg(long, value_parser = local_time::from_ms)]
    pub at: Option<u64>,
}

#[derive(Debug, Subcommand)]
pub enum DutyCommand {
    /// Who is on duty, from this shift on / 值班表
    List {
        #[command(flatten)]
        shift: OneShift,
        /// How many days / 天数
        #[arg(long, default_value_t = 7)]
        days: u32,
    },
    /// A shift's log, what is open, and its hand-over / 值班日志、未结事项与交接班
    Show(OneShift),
    /// Somebody stands in, or two swap their shifts / 替班或换班
    Replace {
        #[command(flatten)]
        shift: OneShift,
        /// The person on the schedule / 值班表上的人员
        planned: PersonId,
        /// The stand-in; name the scheduled person to undo / 替班人；写本人即撤销
        by: PersonId,
        /// For a swap: any time within the other person's shift / 换班时，对方班次内的任一时刻
        #[arg(long, value_parser = local_time::from_ms)]
        swap_with: Option<u64>,
    },
    /// Write an entry into the duty log / 记值班日志
    Write {
        #[command(flatten)]
        shift: OneShift,
        /// What happened / 内容
        content: String,
        /// telephone, fax, document, in-person or system / 方式
        #[arg(long, value_parser = word::<LogChannel>, default_value = "telephone")]
        how: LogChannel,
        /// From or to whom / 来去单位和姓名
        #[arg(long, default_value = "")]
        party: String,
        /// Follow up: list it at every hand-over until it has a result / 须跟进，办结前每班移交
        #[arg(long)]
        follow: bool,
    },
    /// Append to an entry / 追加更正、批示或结果
    Append {
        #[command(flatten)]
        shift: OneShift,
        /// From `weir duty show` / 日志编号
        entry: String,
        /// correction, instruction or result / 更正、批示或结果
        #[arg(value_parser = word::<AdditionKind>)]
        kind: AdditionKind,
        /// The text to append / 内容
        text: String,
    },
    /// Record weather, rain, water, works, dangers or damage / 填写天气、雨情、水情、工情、险情、灾情
    Conditions {
        #[command(flatten)]
        shift: OneShift,
        /// weather, rain, water, works, dangers or damage / 项目
        #[arg(value_parser = word::<ReportTopic>)]
        topic: ReportTopic,
        /// The current situation / 内容
        text: String,
    },
    /// Sign the hand-over, with all that is open now / 交接班签字，移交当前全部未结事项
    Sign {
        #[command(flatten)]
        shift: OneShift,
        /// outgoing, incoming or leader / 交班人、接班人或带班领导
        #[arg(value_parser = word::<SignerRole>)]
        role: SignerRole,
        /// A note to go with the signature / 备注
        #[arg(long, default_value = "")]
        note: String,
    },
    /// Ring duty rooms now / 立即查岗点名
    RollCall {
        #[command(flatten)]
        target: Target,
        /// The sites to call; those of the schedule by default / 站点，默认按值班表
        sites: Vec<String>,
    },
    /// Results of recent roll calls / 最近的点名结果
    RollCalls {
        #[command(flatten)]
        target: Target,
    },
}
