//! What a site does with orders and plans, pure: one input in, a list of outputs out. Nothing
//! here reads a clock, rolls dice or opens a socket.

pub mod alarm;
pub mod escalation;
pub mod plan;
pub mod recovery;
pub mod water;
