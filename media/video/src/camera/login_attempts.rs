//! How often a camera refused a login. Cameras lock an account after a few wrong passwords, also
//! for people who have the right one: after [`ATTEMPTS_MAX`] refusals no more attempts are made
//! until somebody has saved the passwords again. All views of a camera share the count.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use weir_media_rules::rtsp::Login;

const ATTEMPTS_MAX: u8 = 3;
/// Logins that are remembered: more than a site has cameras.
const KNOWN_MAX: usize = 1_024;

/// Address, user and password.
type LoginKey = (String, String, String);

#[derive(Debug, Clone, Copy, Default)]
struct LoginCount {
    refused: u8,
    under_way: u8,
}

/// Clones share it.
#[derive(Clone, Default)]
pub(crate) struct LoginAttempts(Arc<Mutex<BTreeMap<LoginKey, LoginCount>>>);

impl fmt::Debug for LoginAttempts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "LoginAttempts({})", self.counts().len())
    }
}

/// Why a password is not sent now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LoginBlocked {
    /// It was refused too often.
    Refused,
    /// Others are trying it.
    Waits,
}

impl LoginAttempts {
    fn counts(&self) -> MutexGuard<'_, BTreeMap<LoginKey, LoginCount>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A person has looked at the passwords: each may be tried again.
    pub(crate) fn forget(&self) {
        self.counts().values_mut().for_each(|count| count.refused = 0);
    }

    /// Permits one attempt.
    pub(super) fn begin(&self, url: &str, login: &Login) -> Result<LoginAttempt, LoginBlocked> {
        let key = (url.to_owned(), login.user.clone(), login.password.clone());
        let mut counts = self.counts();
        counts.retain(|_, count| count.refused > 0 || count.under_way > 0);
        if counts.len() >= KNOWN_MAX && !counts.contains_key(&key) {
            return Err(LoginBlocked::Waits);
        }
        let count = counts.entry(key.clone()).or_default();
        if count.refused >= ATTEMPTS_MAX {
            return Err(LoginBlocked::Refused);
        }
        if count.refused + count.under_way >= ATTEMPTS_MAX {
            return Err(LoginBlocked::Waits);
        }
        count.under_way += 1;
        Ok(LoginAttempt { attempts: self.clone(), key })
    }
}

/// One attempt under way.
pub(super) struct LoginAttempt {
    attempts: LoginAttempts,
    key: LoginKey,
}

impl LoginAttempt {
    /// Whether it was refused too often by now.
    pub(super) fn ends(self, was_refused: bool) -> bool {
        let mut counts = self.attempts.counts();
        let Some(count) = counts.get_mut(&self.key) else { return false };
        count.refused = if was_refused { count.refused.saturating_add(1) } else { 0 };
        count.refused >= ATTEMPTS_MAX
    }
}

impl Drop for LoginAttempt {
    fn drop(&mut self) {
        if let Some(count) = self.attempts.counts().get_mut(&self.key) {
            count.under_way = count.under_way.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_password_is_shown_three_times_whoever_watches() {
        let (attempts, url) = (LoginAttempts::default(), "rtsp://gate/live");
        let login = |password: &str| Login { user: "site".into(), password: password.into() };
        let wrong = login("1");
        // Two views at once, and one that was cut off before the camera said anything.
        drop(attempts.begin(url, &wrong));
        let [one, other] =
            [attempts.begin(url, &wrong), attempts.begin(url, &wrong)].map(Result::unwrap);
        let third = attempts.begin(url, &wrong).unwrap();
        assert_eq!(attempts.begin(url, &wrong).err(), Some(LoginBlocked::Waits));
        assert_eq!([one, other, third].map(|one| one.ends(true)), [false, false, true]);
        assert_eq!(attempts.begin(url, &wrong).err(), Some(LoginBlocked::Refused));
        assert!(!attempts.begin(url, &login("2")).unwrap().ends(false));
        attempts.forget();
        assert!(!attempts.begin(url, &wrong).unwrap().ends(true));
    }
}
