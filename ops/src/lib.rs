//! What the NOC sees and `weir doctor` finds, from plain values that the node passes
//! in. It refuses to know where they come from: no crate of ours is named here.

mod api_tokens;
mod backup;
mod condition;
mod copies;
pub mod doctor;
mod fax;
mod feature_metric;
mod media;
mod metrics;
mod queues;
mod records;
mod sample;
mod talk;
mod water;

pub use api_tokens::ApiTokenMetrics;
pub use backup::BackupCondition;
pub use condition::ConditionReading;
pub use copies::{CopyCounts, CopyMetrics};
pub use fax::FaxMetrics;
pub use feature_metric::FeatureMetric;
pub use media::{
    CarrierReading, ConsolesReading, Counted, IntersiteReading, MediaReading, SoundsReading,
    VideoReading,
};
pub use metrics::{CONTENT_TYPE, PeerReading, Reading, render};
pub use queues::{QueueReading, QueuesReading};
pub use records::RecordsReading;
pub use sample::sample_reading;
pub use talk::{RadioMetrics, TalkMetrics};
pub use water::{OrderAndResponseMetrics, WaterMetrics};
