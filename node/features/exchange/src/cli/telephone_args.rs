//! `weir telephone` as it is written.

use clap::{Args, Subcommand};
use weir_http::cli::target::Target;

use super::conference_args::OnOff;
use crate::telephony::number_settings::VoicemailMode;

#[derive(Debug, Subcommand)]
pub enum TelephoneCommand {
    /// Those of this site, with their settings / 本站话机及其设置
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Forward its calls, or let it be quiet; what is not named stays / 设置呼叫转移与免打扰，未写的不变
    ///
    /// weir telephone set 5101 --always 5102; then `--always off` / 例：全部转移到 5102，再取消
    Set {
        #[command(flatten)]
        target: Target,
        /// The telephone, such as 5101 / 话机号码，如 5101
        number: String,
        #[command(flatten)]
        settings: TelephoneSettingArgs,
    },
}

#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
pub struct TelephoneSettingArgs {
    /// Where all its calls go, or off / 全部转移到，off 为取消
    #[arg(long, value_name = "NUMBER")]
    pub(crate) always: Option<String>,
    /// Where they go when it is busy, or off / 遇忙转移到，off 为取消
    #[arg(long, value_name = "NUMBER")]
    pub busy: Option<String>,
    /// Where they go when nobody answers, or off / 无应答转移到，off 为取消
    #[arg(long, value_name = "NUMBER")]
    pub(crate) no_answer: Option<String>,
    /// Seconds that it rings before that: 5 to 50 / 振铃时长，5 到 50 秒
    #[arg(long, value_name = "SECONDS")]
    pub after: Option<u32>,
    /// Calls to its own number do not ring; emergencies, plans and the duty room do
    /// / 免打扰：本机号码的来话不振铃，紧急呼叫、预案和值班室来话照常
    #[arg(long, value_enum)]
    pub(crate) do_not_disturb: Option<OnOff>,
    /// Let callers leave a message; sms also sends its owner a text / 语音信箱，sms 另发短信通知
    #[arg(long, value_enum)]
    pub voicemail: Option<VoicemailMode>,
    /// Its owner's mobile rings too when his console has rung for 10 s / 控制台振铃 10 秒后手机同振
    #[arg(long, value_enum)]
    pub(crate) mobile_rings: Option<OnOff>,
}
