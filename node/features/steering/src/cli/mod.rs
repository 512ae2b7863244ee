//! This feature's commands: their arguments, and what each does.

pub(crate) mod onvif;
mod steer;

pub use onvif::{OnvifCommand, run_onvif};
pub use steer::{SteerCommandLine, run_steer};

/// Longer than a site may take over a camera, and the way there.
const ANSWER_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(30);
