//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod faxes;
pub(crate) mod messages;
pub(crate) mod outlet_jobs;
pub(crate) mod outlets;
