//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod cameras;
pub(crate) mod passwords;
pub mod pushing;
pub mod watching;
