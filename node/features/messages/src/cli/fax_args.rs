//! The words of `weir fax`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::target::Target;

#[derive(Debug, Args)]
pub struct OneFax {
    #[command(flatten)]
    pub target: Target,
    /// From `weir fax list` / 传真编号
    pub id: String,
}

#[derive(Debug, Subcommand)]
pub enum FaxCommand {
    /// List faxes, the newest first / 传真列表
    List {
        #[command(flatten)]
        target: Target,
        /// Only those that somebody has to see to / 只列待办的传真
        #[arg(long)]
        open: bool,
        /// Only those of this site / 只列该站点的传真
        #[arg(long)]
        site: Option<String>,
        /// Only those up to this time / 只列此时间之前的传真
        #[arg(long, value_parser = local_time::until_ms)]
        until: Option<u64>,
    },
    /// Send a PDF, TIFF, PNG or JPEG / 发送传真
    Send {
        #[command(flatten)]
        target: Target,
        /// An outside number, or a fax machine's extension / 外线号码，或传真机的分机号
        number: String,
        /// The document / 文件
        file: PathBuf,
        /// What it is about / 事由
        #[arg(long)]
        subject: Option<String>,
        /// Until when it is tried; two hours if absent / 发送期限，默认两小时
        #[arg(long, value_parser = local_time::until_ms)]
        until: Option<u64>,
    },
    /// Show one with its attempts / 查看传真及每次拨号
    Show(OneFax),
    /// Save its pages as a PDF / 保存为 PDF
    Save {
        #[command(flatten)]
        fax: OneFax,
        /// Where the PDF goes / 保存到的文件
        file: PathBuf,
    },
    /// Take on a received fax as its handler / 办理收到的传真
    Handle {
        #[command(flatten)]
        fax: OneFax,
        /// What was done / 办理情况
        #[arg(long)]
        note: Option<String>,
    },
    /// Note that its receipt was confirmed by telephone / 登记电话确认
    Confirm {
        #[command(flatten)]
        fax: OneFax,
        /// Who said that it has arrived / 对方确认人
        #[arg(long)]
        with: String,
        /// Anything else / 备注
        #[arg(long)]
        note: Option<String>,
    },
    /// Send it again, or forward a received one / 重发，或转发收到的传真
    Again {
        #[command(flatten)]
        fax: OneFax,
        /// Another number / 改发到的号码
        #[arg(long)]
        to: Option<String>,
        /// Until when it is tried; two hours if absent / 发送期限，默认两小时
        #[arg(long, value_parser = local_time::until_ms)]
        until: Option<u64>,
    },
    /// Stop sending it, or give it up / 取消发送
    Cancel(OneFax),
}
