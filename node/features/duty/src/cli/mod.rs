//! This feature's commands: their arguments, and what each does.

pub mod alarm;
pub mod duty;
pub mod duty_args;
pub mod replay;
pub mod task;
