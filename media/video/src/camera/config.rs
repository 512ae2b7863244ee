//! Which camera, and how to reach it.

use std::fmt;
use std::time::Duration;

use super::login_attempts::LoginAttempts;
use super::process::WorkerProgram;
use super::rung::CameraRung;

/// Which camera, and how to reach it.
#[derive(Clone)]
pub struct CameraConfig {
    /// `rtsp://host[:port]/path`, without a name and a password.
    pub url: String,
    pub user: Option<String>,
    pub password: Option<String>,
    /// The address has changed to this host since a name and a password were saved for it, so
    /// they are not shown there.
    pub other_host: Option<String>,
    /// Logins that it has refused so far.
    pub login_attempts: LoginAttempts,
    /// Where it begins.
    pub rung: CameraRung,
    /// A camera that sent nothing for so long is lost: 0.5 to 60 s.
    pub silent: Duration,
    pub worker: WorkerProgram,
}

impl fmt::Debug for CameraConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { url, rung, silent, .. } = self;
        write!(f, "CameraConfig({url} {rung:?} {silent:?})")
    }
}
