//! This feature's commands: their arguments, and what each does.

pub mod recording;
pub mod recording_args;
