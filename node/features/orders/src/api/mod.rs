//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod gate_orders;
pub(crate) mod public_warnings;
pub(crate) mod responses;
