//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod backup;
pub(crate) mod copies;
pub(crate) mod recovery;
