//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub(crate) mod recording_sound;
pub mod recordings;
