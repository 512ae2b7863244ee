//! Video meetings (视频会商): a conference, a record, and the browsers that have seats in it.
//!
//! A seat's sound is a `line` into the conference. What it sends travels in `lanes`, and what it
//! sees comes in `slots`.

mod api;
pub mod cli;
pub mod feature;
mod inviting;
mod journal;
mod keeping;
mod known;
mod lanes;
mod line;
mod links;
mod opening;
mod ordering;
mod problems;
mod room;
mod routes;
mod rules;
mod seating;
mod slots;
mod staging;
mod state;
mod telling;
#[cfg(test)]
mod tests;
mod user_tasks;

pub use state::Meetings;
