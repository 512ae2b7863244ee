//! The words of `weir voice`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use weir_http::cli::target::{ConfigArg, Printing};

#[derive(Debug, Subcommand)]
pub enum VoiceCommand {
    /// Install the natural voice, Kokoro v1.0, for this node / 为本节点安装自然语音
    ///
    /// Downloads honour HF_ENDPOINT, PIP_INDEX_URL, npm's registry, https_proxy and SSL_CERT_FILE.
    /// / 下载时遵循 HF_ENDPOINT、PIP_INDEX_URL、npm 的源设置、https_proxy 和 SSL_CERT_FILE。
    Install {
        #[command(flatten)]
        config: ConfigArg,
        /// Take the files from this folder instead of the model hub / 从该文件夹安装，不从网上下载
        #[arg(long, value_name = "FOLDER")]
        from: Option<PathBuf>,
        /// Where it goes; the service cannot see home folders / 安装位置；服务读不到个人主目录
        #[arg(long, value_name = "FOLDER", default_value = "/opt/weir-voice")]
        to: PathBuf,
        /// Who speaks, such as zm_yunyang; zf_xiaoxiao if absent / 音色，默认 zf_xiaoxiao
        #[arg(long)]
        voice: Option<String>,
        #[command(flatten)]
        args: VoiceArgs,
    },
    /// Download all that `install --from` needs on a machine without a network / 下载语音，供离线安装
    Fetch {
        /// Where the files go / 存放文件的文件夹
        folder: PathBuf,
        #[command(flatten)]
        args: VoiceArgs,
    },
}

#[derive(Debug, Args)]
pub struct VoiceArgs {
    /// Another model's files, as sha256sum lists them / 其他模型的文件清单，即 sha256sum 的输出
    #[arg(long, value_name = "FILE")]
    pub(crate) checksums: Option<PathBuf>,
    /// The Python that runs the voice / 运行语音的 Python
    #[arg(long, value_name = "PROGRAM", default_value = "/usr/bin/python3")]
    pub(crate) python: PathBuf,
    #[command(flatten)]
    pub printing: Printing,
}
