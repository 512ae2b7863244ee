//! Alarms, shifts, the duty log, roll calls, and the list of what waits for a person.

pub mod alarms;
pub mod api;
pub mod cli;
pub mod feature;
mod metrics;
pub mod records;
pub mod replay;
pub mod routes;
mod rules;
pub mod service;
pub mod state;
mod store;
#[cfg(test)]
mod tests;
pub mod user_task_state;
mod user_tasks;
