//! This feature's commands: their arguments, and what each does.

pub mod water;
pub mod water_args;
