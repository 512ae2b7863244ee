//! The words of `weir queue`.

use clap::{Args, Subcommand, ValueEnum};
use weir_http::cli::target::Target;

#[derive(Debug, Args)]
pub struct OneAgent {
    #[command(flatten)]
    pub target: Target,
    /// An agent's extension at this node's site / 本站坐席的分机号
    pub number: String,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum PauseArg {
    Rest,
    Meal,
    Training,
    Paperwork,
    Other,
}

#[derive(Debug, Subcommand)]
pub enum QueueCommand {
    /// Who waits, the agents, and today's figures / 排队情况、坐席与今日指标
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Sign an agent in, or end a pause or wrap-up / 坐席签入或示闲
    Ready(OneAgent),
    /// Pause an agent / 坐席小休
    Pause {
        #[command(flatten)]
        agent: OneAgent,
        /// Why / 原因
        #[arg(long, value_enum, default_value = "rest")]
        reason: PauseArg,
    },
    /// Sign an agent out / 坐席签出
    SignOut(OneAgent),
}
