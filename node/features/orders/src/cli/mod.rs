//! This feature's commands: their arguments, and what each does.

pub mod gate_order;
pub mod gate_order_args;
pub mod response;
pub mod response_args;
