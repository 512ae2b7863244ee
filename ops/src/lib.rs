//! The text of a scrape and what `weir doctor` finds, from plain values that the node passes in.

mod backup;
mod copies;
pub mod doctor;
mod scrape;

pub use backup::BackupCondition;
pub use copies::CopyCounts;
pub use scrape::{CONTENT_TYPE, Counted, Family, MetricKind, MetricValue, Metrics, Scrape};
