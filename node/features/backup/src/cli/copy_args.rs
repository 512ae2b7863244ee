//! `weir copy` as it is written.

use clap::Subcommand;
use weir_http::cli::target::Target;

#[derive(Debug, Subcommand)]
pub enum CopyCommand {
    /// List what has only one copy, and what is missing here / 列出只有一份的和本节点缺失的内容
    List {
        #[command(flatten)]
        target: Target,
    },
}
