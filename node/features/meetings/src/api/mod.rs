//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub(crate) mod answers;
pub(crate) mod guest;
pub(crate) mod links;
pub(crate) mod meetings;
pub(crate) mod seats;

pub(crate) const PATH: &str = "/api/v1/meetings";
