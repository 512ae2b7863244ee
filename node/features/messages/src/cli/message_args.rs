//! The words of `weir message`.

use clap::{Args, Subcommand};
use weir_http::cli::target::Target;

#[derive(Debug, Args)]
pub struct OneMessage {
    #[command(flatten)]
    pub target: Target,
    /// From `weir message list` / 消息编号
    pub id: String,
}

#[derive(Debug, Args)]
pub struct MessageOptions {
    #[command(flatten)]
    pub target: Target,
    /// What it says / 内容
    pub text: Option<String>,
    /// A recipient, roster, person, mobile number, e-mail address or fax:NUMBER; repeat for
    /// several / 收件方、名单、人员、手机号、邮箱或 fax:号码，可写多次
    #[arg(long, required = true)]
    pub to: Vec<String>,
    /// For e-mail and fax / 标题
    #[arg(long)]
    pub subject: Option<String>,
    /// A template of the directory / 模板
    #[arg(long)]
    pub(crate) template: Option<String>,
    /// Send this gate order, by its number or id / 发送这份调度令
    #[arg(long)]
    pub order: Option<String>,
    /// Give up after so many seconds / 有效期（秒）
    #[arg(long, value_name = "SECONDS")]
    pub(crate) expires_in: Option<u32>,
}

#[derive(Debug, Subcommand)]
pub enum MessageCommand {
    /// List messages, the newest first / 消息列表
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Show how far a message has come with each addressee / 查看每个收件人的状态
    Show(OneMessage),
    /// Send a text or a gate order / 发送消息或调度令
    Send(MessageOptions),
    /// Stop what has not left yet / 取消尚未发出的部分
    Cancel(OneMessage),
    /// Send it again to those for whom it failed or expired / 向失败或过期的收件人重发
    Resend {
        #[command(flatten)]
        message: OneMessage,
        /// To this one instead, by its number in `weir message show` / 指定收件人序号，可写多次
        #[arg(long = "addressee")]
        addressees: Vec<usize>,
    },
}
