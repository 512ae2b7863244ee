//! Area warnings (区域预警). A preview turns a drawn area into a list of zones and people. That
//! list is sent back with a text, recorded, and split into intents, of which each becomes one run.

mod answer;
mod api;
pub mod cli;
mod delivery;
mod feature;
mod history;
mod order;
mod preview;
mod record;
mod selection;
mod sentences;
mod state;
#[cfg(test)]
mod tests;
mod unrecorded;
mod user_tasks;

pub use self::feature::{AreaFeature, AreaMetrics};
pub use self::history::{GivenPart, GivenWarning, given_warnings};
pub use self::state::Areas;
