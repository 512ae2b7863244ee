//! The decisions about footage. They do no I/O, and time is an argument.

pub mod format;
pub(crate) mod index;
pub(crate) mod part;
pub(crate) mod piece;
pub(crate) mod record;
pub(crate) mod recorder;
pub(crate) mod retention;
pub mod seek;
#[cfg(test)]
pub(crate) mod tests;
