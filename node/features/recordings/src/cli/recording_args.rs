//! The arguments of `weir recording`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_core::local_time::{from_ms, until_ms};
use weir_http::cli::target::{Printing, Target};

#[derive(Debug, Args)]
pub struct OneRecording {
    #[command(flatten)]
    pub target: Target,
    /// As `weir recording list` shows it / 录音编号
    pub id: String,
}

#[derive(Debug, Args)]
pub struct OneCall {
    #[command(flatten)]
    pub target: Target,
    /// From `weir call list` / 通话编号
    pub call: String,
}

#[derive(Debug, Subcommand)]
pub enum RecordingCommand {
    /// Find recordings, the newest first / 查找录音，新的在前
    List {
        #[command(flatten)]
        target: Target,
        /// Numbers, names or words of a note; all must match / 号码、姓名或备注中的词，须全部匹配
        words: Vec<String>,
        /// Such as 2026-07-31 or "2026-07-31 08:00", in this machine's time / 起始时间，本机时区
        #[arg(long, value_parser = from_ms)]
        from: Option<u64>,
        /// A day alone counts to its end / 截止时间，只写日期则含当天
        #[arg(long, value_parser = until_ms)]
        until: Option<u64>,
        /// Only locked ones / 只列已锁定的
        #[arg(long)]
        locked: bool,
        /// At most so many / 最多列出几段
        #[arg(long, default_value = "50")]
        limit: usize,
    },
    /// Its parties, gaps, hashes and notes, and who has listened / 详情
    Show(OneRecording),
    /// Bring its parts from other sites to this node / 从其他站点调取
    Fetch(OneRecording),
    /// Keep it, whatever its age / 锁定，不再自动删除
    Lock(OneRecording),
    /// Let it be removed when its time is up / 解锁
    Unlock(OneRecording),
    /// Add a note / 添加备注
    Note {
        #[command(flatten)]
        recording: OneRecording,
        /// What it says / 内容
        text: String,
    },
    /// Write it to a tar file, with a WAV file in it / 导出为 tar 文件，内含 WAV
    Export {
        #[command(flatten)]
        recording: OneRecording,
        /// The file to write / 写入的文件
        file: PathBuf,
    },
    /// Check an exported file; needs no node / 离线校验导出的文件
    Verify {
        /// From `weir recording export` / 导出的文件
        file: PathBuf,
        /// From `weir journal export`, one for each node that recorded / 各录音节点导出的日志
        #[arg(long = "journal", id = "journal")]
        journals: Vec<PathBuf>,
        #[command(flatten)]
        printing: Printing,
    },
    /// Record a call that is under way / 开始给通话录音
    Start(OneCall),
    /// Stop that; what a rule records goes on / 停止录音，按规定的录音不停
    Stop(OneCall),
}
