//! Which node a command is for, and how it prints. What is said here of a group of options would
//! show up as the description of commands that have none of their own: plain comments.

use std::path::{Path, PathBuf};

use clap::Args;

use super::values::Output;

/// Where a node that was installed as the manual says listens.
const SOCKET: &str = "/var/lib/weir/weir.sock";

#[derive(Debug, Args)]
pub struct ConfigArg {
    /// The node's file / 节点配置文件
    #[arg(short, long, env = "WEIR_CONFIG", default_value = "/etc/weir/node.toml")]
    pub config: PathBuf,
}

// Which running node to talk to, on whose behalf, and how to print.
#[derive(Debug, Args)]
pub struct Target {
    /// The node's Unix socket / 节点的套接字
    #[arg(short, long, env = "WEIR_SOCKET", default_value = SOCKET)]
    pub socket: PathBuf,
    #[command(flatten)]
    pub asking: Asking,
}

// The same for what can also be done without a node.
#[derive(Debug, Args)]
pub struct OptionalTarget {
    /// The node's Unix socket; without it that of the node on this machine / 节点的套接字，不填则为本机节点
    #[arg(short, long, env = "WEIR_SOCKET")]
    socket: Option<PathBuf>,
    #[command(flatten)]
    pub asking: Asking,
}

impl OptionalTarget {
    pub fn socket(&self) -> &Path {
        self.socket.as_deref().unwrap_or(Path::new(SOCKET))
    }

    /// Whether somebody named the node.
    pub fn is_named(&self) -> bool {
        self.socket.is_some()
    }
}

#[derive(Debug, Args)]
pub struct Asking {
    /// The person of the directory who asks / 以目录中何人的名义
    #[arg(long = "as", value_name = "PERSON")]
    pub person: Option<String>,
    /// The same request under the same key is carried out once / 同一请求号只执行一次
    #[arg(long, value_name = "KEY")]
    pub idempotency_key: Option<String>,
    /// Words for people, or one JSON value / 输出文字，或一个 JSON 值
    #[arg(short, long, value_enum, default_value = "text")]
    pub output: Output,
}

// For commands that ask no node.
#[derive(Debug, Clone, Copy, Args)]
pub struct Printing {
    /// Words for people, or one JSON value / 输出文字，或一个 JSON 值
    #[arg(short, long, value_enum, default_value = "text")]
    pub output: Output,
}
