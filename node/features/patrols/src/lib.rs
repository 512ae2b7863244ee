//! Patrols of dykes (巡堤查险): what a team reports through its field link, the alarm and the first
//! report of a danger, and the rounds that a team owes.

mod alarms;
mod api;
pub mod attachments;
pub mod cli;
pub mod feature;
pub mod leader;
pub mod records;
mod routes;
pub mod rules;
pub mod state;
#[cfg(test)]
mod tests;
mod watcher;
