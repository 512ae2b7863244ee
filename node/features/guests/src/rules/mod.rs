//! What is decided without I/O. Time is an argument, in milliseconds on a clock that is never set.

pub(crate) mod allowance;
pub(crate) mod answer;
pub(crate) mod flows;
#[cfg(test)]
mod tests;
