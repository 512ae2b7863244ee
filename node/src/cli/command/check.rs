//! `weir config check`: whether a node could start with its file, and what to mend before.

use std::path::Path;

use anyhow::Result;

use super::cluster::show;
use crate::cli::Output;
use crate::config::{self, Config};

/// The file has faults; they have been printed.
#[derive(Debug, thiserror::Error)]
#[error("{0} 处需要改正 / {0} to correct")]
struct Faulty(usize);

pub(super) fn check(path: &Path, output: Output) -> Result<()> {
    let config = Config::load(path)?;
    let faults = config::check::faults(&config).into_iter();
    let faults = faults.chain(config::check::kept_out(path, &config));
    let faults: Vec<String> = faults.map(|one| one.to_string()).collect();
    show(output, &faults, |faults| match faults.is_empty() {
        true => format!("{0} 可用 / {0} can be used", path.display()),
        false => faults.join("\n"),
    })?;
    if faults.is_empty() { Ok(()) } else { Err(Faulty(faults.len()).into()) }
}
