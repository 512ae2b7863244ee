//! Man pages and completions as the command line is now, for whoever makes a package.

use std::path::Path;

use anyhow::{Context, Result};
use clap::CommandFactory;
use clap_complete::Shell;

use super::Args;

pub(crate) fn write(folder: &Path) -> Result<()> {
    let command = Args::command();
    std::fs::create_dir_all(folder)
        .and_then(|()| clap_mangen::generate_to(command.clone(), folder))
        .with_context(|| folder.display().to_string())?;
    for shell in [Shell::Bash, Shell::Zsh, Shell::Fish] {
        clap_complete::generate_to(shell, &mut command.clone(), "weir", folder)?;
    }
    Ok(())
}
