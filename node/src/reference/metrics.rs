//! The table of metrics, as the core and the features name them.

use weir_ops::{Family, Metrics, Scrape};

use super::page::{Edition, Table};
use crate::api::metrics::CoreMetrics;
use crate::features::Node;

pub(super) fn table(scrape: &Scrape, edition: Edition) -> Table {
    Table {
        name: "metrics".into(),
        columns: edition.pick(
            &["Metric", "Type", "Labels", "Help", "Notes"],
            &["指标", "类型", "标签", "HELP 原文", "说明"],
        ),
        rows: scrape.families().iter().map(row).collect(),
    }
}

pub(super) fn all() -> Scrape {
    let mut scrape = Scrape::default();
    CoreMetrics::default().report(&mut scrape);
    Node::name_metrics(&mut scrape);
    scrape
}

fn row(Family { name, kind, labels, help, .. }: &Family) -> Vec<String> {
    let mut labels: Vec<_> = labels.iter().map(|label| format!("`{label}`")).collect();
    labels.sort();
    vec![format!("`{name}`"), format!("{kind:?}").to_lowercase(), labels.join(", "), help.clone()]
}
