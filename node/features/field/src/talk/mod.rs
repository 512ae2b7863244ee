//! Talk-back: a dispatcher calls a field unit. On request, the serving node has the unit's page
//! connect a line like a console's, under a random number. Dialling that number makes an ordinary
//! call, which the node answers for the unit. The unit has no way to give its line an order.

mod api;
mod feature;
mod line;
mod refusal;
mod rules;
#[cfg(test)]
mod tests;

pub use feature::TalkFeature;
pub use line::UnitLines;
