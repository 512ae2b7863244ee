//! `weir backup`, as it is typed.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_http::cli::target::{ConfigArg, Printing, Target};

// Which backup to read.
#[derive(Debug, Args)]
pub struct BackupArgs {
    /// The backup: a file, or a folder of daily backups / 备份文件，或每日备份的目录
    pub file: PathBuf,
    /// The secret file of `age-keygen` / 密钥文件
    #[arg(long)]
    pub key: PathBuf,
    /// Which of the daily backups; the newest by default / 第几次每日备份，默认最新一次
    #[arg(long, value_name = "NUMBER")]
    pub number: Option<u64>,
}

#[derive(Debug, Subcommand)]
pub enum BackupCommand {
    /// Back up a running node into an encrypted file / 备份运行中的节点
    Create {
        #[command(flatten)]
        target: Target,
        /// Where to; it must not exist / 写入的新文件
        file: PathBuf,
        /// Whose key opens it: a line `age1…` from `age-keygen`; may be given several times /
        /// 用哪个公钥加密，可多次给出
        #[arg(long, required = true)]
        to: Vec<String>,
    },
    /// Make the daily backup now, and wait for it / 立即执行每日备份并等待完成
    Run {
        #[command(flatten)]
        target: Target,
    },
    /// Show the last daily backup / 最近一次每日备份
    Status {
        #[command(flatten)]
        target: Target,
    },
    /// Restore a backup into a scratch folder, print its state hash / 试恢复到临时目录以检查备份
    Verify {
        #[command(flatten)]
        backup: BackupArgs,
        /// Where there is room for it; it is removed afterwards / 临时目录的位置，用后删除
        #[arg(long, value_name = "FOLDER")]
        scratch: Option<PathBuf>,
        #[command(flatten)]
        printing: Printing,
    },
    /// Begin the cluster again from a backup, with this node alone / 用备份重建集群
    Restore {
        #[command(flatten)]
        backup: BackupArgs,
        #[command(flatten)]
        config: ConfigArg,
        /// What `weir backup create` wrote on a surviving node: its journals are added, and the
        /// newest state counts; may be given several times / 幸存节点的备份文件，可多次给出
        #[arg(long, value_name = "FILE")]
        with: Vec<PathBuf>,
        /// Begin no cluster: put the site's data back, for `weir join` / 只恢复本站数据，随后 weir join
        #[arg(long, conflicts_with = "with")]
        data_only: bool,
        #[command(flatten)]
        printing: Printing,
    },
    /// The state hash of a running node, to compare with a backup's / 运行中节点的状态校验值
    Hash {
        #[command(flatten)]
        target: Target,
    },
}
