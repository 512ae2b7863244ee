//! Prints a command's answer as text or as JSON.

use anyhow::Result;
use serde::Serialize;

use super::values::Output;

/// Prints JSON, or what `text` makes of the answer.
pub fn show<T: Serialize>(
    output: Output,
    answer: &T,
    text: impl FnOnce(&T) -> String,
) -> Result<()> {
    match output {
        Output::Json => println!("{}", serde_json::to_string(answer)?),
        Output::Text => println!("{}", text(answer).trim_end()),
    }
    Ok(())
}

/// For commands that write a file and have nothing to tell people.
pub fn show_saved(output: Output, file: &std::path::Path) {
    match output {
        Output::Json => println!("{}", serde_json::json!({ "file": file.to_string_lossy() })),
        Output::Text => {}
    }
}
