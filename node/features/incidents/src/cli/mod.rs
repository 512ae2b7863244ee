//! This feature's commands: their arguments, and what each does.

pub mod incident;
pub mod incident_args;
pub mod journal;
pub mod journal_args;
pub(crate) mod search;
mod summary;
