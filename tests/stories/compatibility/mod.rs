//! What each release stored opens, and what was written against it goes on working. A
//! release's own data and surface lie in `tests/compatibility`; later programs may say and
//! take more, never less. Wording is free, and so is what a mend rightly changes.

mod command_line;
mod openapi;
mod shape;
mod wan;

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};

/// A folder of `tests/compatibility`.
#[derive(Clone, Copy)]
struct Release(&'static str);

/// Both call themselves 0.1.0.
const LEVEL_1: Release = Release("0.1.0");
const LEVEL_2: Release = Release("0.1.0-level-2");

impl Release {
    fn file(self, name: &str) -> Result<PathBuf> {
        let tests = std::env::var("CARGO_MANIFEST_DIR")
            .context("请用 make test 运行 / run this with make test")?;
        Ok(PathBuf::from(tests).join("compatibility").join(self.0).join(name))
    }

    fn text(self, name: &str) -> Result<String> {
        let path = self.file(name)?;
        std::fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))
    }
}

/// # Errors
/// Names everything that is no longer as it was.
fn nothing_lost(what: &str, lost: &[String]) -> Result<()> {
    ensure!(lost.is_empty(), "{what} was released otherwise:\n{}", lost.join("\n"));
    Ok(())
}
