//! `weir voicemail` as it is written.

use std::path::PathBuf;

use clap::Subcommand;
use weir_http::cli::target::Target;

#[derive(Debug, Subcommand)]
pub enum VoicemailCommand {
    /// List the voice messages of this site, new ones first / 本站留言，未听的在前
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Save a message as a WAV file / 将一条留言存为 WAV 文件
    Save {
        #[command(flatten)]
        target: Target,
        /// As `weir voicemail list` shows it / 留言编号
        id: String,
        /// The file to write / 写入的文件
        file: PathBuf,
    },
    /// Remove a message / 删除一条留言
    Remove {
        #[command(flatten)]
        target: Target,
        /// As `weir voicemail list` shows it / 留言编号
        id: String,
    },
}
