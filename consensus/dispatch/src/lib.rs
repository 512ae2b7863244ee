//! What a site does with orders and plans, pure: one input in, a list of outputs out. Nothing
//! here reads a clock, rolls dice or opens a socket.

pub mod alarm;
pub mod drill;
pub mod emergency_mode;
pub mod escalation;
pub mod fax;
pub mod gate_order;
pub mod incident;
pub mod message;
pub mod plan;
pub mod public_warning;
pub mod recovery;
pub mod response;
pub mod roll_call;
pub mod shift;
pub mod talk;
pub mod water;
