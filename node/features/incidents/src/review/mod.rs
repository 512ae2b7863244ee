//! An incident's review: its lessons (经验教训) and follow-up actions (整改事项).

mod answers;
pub(crate) mod api;
pub(crate) mod cli;
pub(crate) mod journal;
pub(crate) mod metrics;
pub(crate) mod record;
mod rules;
mod store;
#[cfg(test)]
mod tests;
pub(crate) mod user_tasks;
