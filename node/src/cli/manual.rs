//! Man pages and completions as the command line is now, for whoever makes a package.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use clap_complete::Shell;

#[derive(Debug, clap::Args)]
pub(crate) struct ManualArgs {
    /// Where they go / 写入的目录
    pub(super) folder: PathBuf,
}

pub(crate) fn write(command: &clap::Command, folder: &Path) -> Result<()> {
    std::fs::create_dir_all(folder)
        .and_then(|()| clap_mangen::generate_to(command.clone(), folder))
        .with_context(|| folder.display().to_string())?;
    for shell in [Shell::Bash, Shell::Zsh, Shell::Fish] {
        clap_complete::generate_to(shell, &mut command.clone(), "weir", folder)?;
    }
    Ok(())
}
