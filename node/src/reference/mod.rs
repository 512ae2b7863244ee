//! Tests that keep the tables in `docs/*/reference` equal to what the program declares. With
//! `WEIR_WRITE_REFERENCE=1` they rewrite a stale page instead of failing.

mod commands;
mod directory;
mod metrics;
mod node_file;
mod page;

use anyhow::{Context, Result, ensure};
use clap::CommandFactory;

use self::page::{Edition, Table};
use crate::cli::Args;

fn check(name: &str, tables: impl Fn(Edition) -> Vec<Table>) -> Result<()> {
    let node = std::env::var("CARGO_MANIFEST_DIR").context("run this with cargo")?;
    let may_write = std::env::var("WEIR_WRITE_REFERENCE").is_ok_and(|value| value == "1");
    let mut unexplained = Vec::new();
    for edition in [Edition::English, Edition::Chinese] {
        let path = format!("{node}/../docs/{}/reference/{name}.md", edition.pick("en", "zh"));
        let old = std::fs::read_to_string(&path).context(path.clone())?;
        let new = page::refresh(&old, tables(edition)).context(path.clone())?;
        if new != old {
            ensure!(may_write, "{path} is stale; run this test with WEIR_WRITE_REFERENCE=1");
            std::fs::write(&path, &new)?;
        }
        unexplained.extend(page::empty_rows(&new).map(|key| format!("{key} in {path}")));
    }
    ensure!(unexplained.is_empty(), "explain {}", unexplained.join(", "));
    Ok(())
}

#[test]
fn the_manual_lists_every_command() -> Result<()> {
    check("commands", |edition| commands::tables(Args::command(), edition))
}

#[test]
fn the_manual_lists_every_key_of_the_directory() -> Result<()> {
    let schema = serde_json::to_value(weir_model::directory::schema())?;
    check("directory", |edition| directory::tables(&schema, edition))
}

#[test]
fn the_manual_lists_every_key_of_the_node_file() -> Result<()> {
    check("node-file", node_file::tables)
}

#[test]
fn the_manual_lists_every_metric() -> Result<()> {
    let scrape = metrics::all();
    scrape.text().context("the name of a metric is invalid or taken twice")?;
    check("metrics", |edition| vec![metrics::table(&scrape, edition)])
}
