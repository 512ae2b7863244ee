//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub(crate) mod incident_reports;
pub(crate) mod incident_summary;
mod incident_timeline;
pub(crate) mod incidents;
pub mod journal;
pub(crate) mod journal_search;
pub(crate) mod rights;
