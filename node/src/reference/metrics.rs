//! The table of metrics, read from a scrape in Prometheus's text format.

use super::page::{Edition, Table};

pub(super) fn table(scrape: &str, edition: Edition) -> Table {
    Table {
        name: "metrics".into(),
        columns: edition.pick(
            &["Metric", "Type", "Labels", "Help", "Notes"],
            &["指标", "类型", "标签", "HELP 原文", "说明"],
        ),
        rows: scrape.split("# HELP ").filter_map(row).collect(),
    }
}

/// A family is its help line, its type line and at least one series.
fn row(family: &str) -> Option<Vec<String>> {
    let mut lines = family.lines();
    let (name, help) = lines.next()?.split_once(' ')?;
    let (_, kind) = lines.next()?.rsplit_once(' ')?;
    let labels = lines.next()?.split(['{', ',']).filter_map(|label| label.split_once('='));
    let labels: Vec<_> = labels.map(|(label, _)| format!("`{label}`")).collect();
    Some(vec![format!("`{name}`"), kind.into(), labels.join(", "), help.into()])
}
