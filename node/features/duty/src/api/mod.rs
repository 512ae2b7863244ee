//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod alarms;
pub(crate) mod duty_log;
pub mod emergency_mode;
pub(crate) mod hand_over;
pub(crate) mod rights;
pub(crate) mod roll_calls;
pub(crate) mod shifts;
