//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod broadcasts;
pub mod calls;
pub mod conference_opening;
pub mod conferences;
pub(crate) mod queues;
pub(crate) mod rights;
pub mod talk;
pub(crate) mod telephones;
pub(crate) mod trunk_jobs;
pub(crate) mod trunk_test;
pub mod trunks;
pub(crate) mod voicemail;
