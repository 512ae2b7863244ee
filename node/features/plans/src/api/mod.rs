//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub(crate) mod drills;
pub(crate) mod orders;
mod plan_changes;
pub mod plan_reports;
pub mod plans;
pub(crate) mod rights;
pub mod sounds;
