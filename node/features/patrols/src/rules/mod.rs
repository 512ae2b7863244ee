//! The rules of patrols. They do no I/O; time is an argument.

pub mod chainage;
pub(crate) mod danger;
pub(crate) mod rounds;
#[cfg(test)]
mod tests;
