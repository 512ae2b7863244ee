//! `weir config check`: whether a node could start with its file, and what to mend before.

use std::path::Path;

use anyhow::Result;
use clap::Subcommand;
use weir_core::config::Config;
use weir_http::cli::output::show;
use weir_http::cli::target::{ConfigArg, Printing};
use weir_http::cli::values::Output;
use weir_http::tr;
use weir_model::{Text, text};

use crate::config_check::{self, reader};

/// The file has faults; they have been printed.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!("{number} 处需要改正", "{number} to correct", number = .0))]
pub(super) struct Faulty(pub(super) usize);

pub(super) fn run(command: ConfigCommand) -> Result<()> {
    let ConfigCommand::Check { config, printing } = command;
    check(&config.config, printing.output)
}

fn check(path: &Path, output: Output) -> Result<()> {
    let config = Config::load(path)?;
    let faults = config_check::faults(&config).into_iter();
    let faults = faults.chain(reader::kept_out(path, &config));
    let faults: Vec<Text> = faults.map(Text::of).collect();
    show(output, &faults, |faults| match faults.is_empty() {
        true => tr!("{path} 可用", "{path} can be used", path = path.display()),
        false => faults.iter().map(|fault| format!("{fault}\n")).collect(),
    })?;
    if faults.is_empty() { Ok(()) } else { Err(Faulty(faults.len()).into()) }
}

#[derive(Debug, Subcommand)]
pub(crate) enum ConfigCommand {
    /// Check it for mistakes, without starting the node / 检查配置
    Check {
        #[command(flatten)]
        config: ConfigArg,
        #[command(flatten)]
        printing: Printing,
    },
}
