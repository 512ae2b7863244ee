//! The keys of the node's file, taken from its parser. Every table refuses an unknown key with a
//! list of the keys that it knows, so offering one at each path reveals the whole tree.

use serde_json::{Value, json};
use weir_core::config::Config;

use super::page::{Edition, Table};

/// Paths use this for the items of an array of tables.
const ITEM: &str = "[]";
/// Paths use this for the entries of a table that is keyed by extension.
const EXTENSION: &str = "5101";

pub(super) fn tables(edition: Edition) -> Vec<Table> {
    let mut tables = Vec::new();
    collect(&[], edition, &mut tables);
    tables
}

/// Adds the table at `path` and those inside it. Returns false if `path` holds a plain value.
fn collect(path: &[&str], edition: Edition, tables: &mut Vec<Table>) -> bool {
    let Some(keys) = known_keys(path) else { return false };
    let mut rows = Vec::new();
    for key in &keys {
        let ways: [&[&str]; 3] = [&[key], &[key, ITEM], &[key, EXTENSION]];
        if !ways.iter().any(|way| collect(&[path, way].concat(), edition, tables)) {
            rows.push(vec![format!("`{key}`")]);
        }
    }
    let name = match path {
        [] => "node.toml".to_owned(),
        [array @ .., ITEM] => format!("[[{}]]", array.join(".")),
        _ => format!("[{}]", path.join(".")),
    };
    let columns = edition.pick(&["Key", "Default", "Meaning"], &["键", "默认值", "含义"]);
    // Arrays of one type, such as robots and webhooks, share a table.
    match tables.last_mut().filter(|last| path.ends_with(&[ITEM]) && last.rows == rows) {
        Some(last) => last.name = format!("{} {name}", last.name),
        None => tables.push(Table { name, columns, rows }),
    }
    true
}

fn known_keys(path: &[&str]) -> Option<Vec<String>> {
    let wrap = |inner: Value, key: &&str| match *key {
        ITEM => json!([inner]),
        key => json!({ key: inner }),
    };
    let file = path.iter().rfold(json!({ "?": 0 }), wrap);
    let refusal = serde_json::from_value::<Config>(file).err()?.to_string();
    let known = refusal.strip_prefix("unknown field `?`")?;
    Some(known.split('`').skip(1).step_by(2).map(String::from).collect())
}
