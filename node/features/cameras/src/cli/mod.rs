//! This feature's commands: their arguments, and what each does.

pub mod camera;
