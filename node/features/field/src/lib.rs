//! Field units (单兵): mobiles that a signed, expiring and revocable link admits.
//!
//! [`FieldLinks`] knows the links and admits guests. [`FieldUnits`] adds their live pictures.

mod answers;
mod api;
pub mod cli;
pub mod feature;
mod guest;
mod issuing;
pub mod late;
mod link;
mod links;
mod presence;
mod problems;
mod record;
mod routes;
mod sms;
mod state;
pub mod talk;
#[cfg(test)]
mod tests;
mod watching;

pub use issuing::IssueRequest;
pub use link::FieldUnit;
pub use links::FieldLinks;
pub use presence::UnitPosition;
pub use record::RECORDS;
pub use state::FieldUnits;
