//! `weir recovery` as it is written.

use clap::Subcommand;
use weir_http::cli::target::Target;

#[derive(Debug, Subcommand)]
pub enum RecoveryCommand {
    /// What has come back, what is lost and what is unknown / 已取回、已缺失和待核实的内容
    Show {
        #[command(flatten)]
        target: Target,
    },
    /// Say that you have checked how things really stand; needs --as / 确认已核实，须用 --as 具名
    Confirm {
        #[command(flatten)]
        target: Target,
        /// As `weir recovery show` lists them / 事项编号
        #[arg(required_unless_present = "last_order")]
        ids: Vec<String>,
        /// Serial number of this year's last gate order from this site, or 0 / 本年最后一份调度令的序号，没有填 0
        #[arg(long)]
        last_order: Option<u32>,
    },
}
