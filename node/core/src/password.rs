//! Passwords as hashes that are slow to guess (Argon2id, RFC 9106). A password
//! lives here for one computation; it is never kept, logged or sent on. At most
//! two computations run at once: each takes 19 MiB and a core, and calls come
//! first.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use argon2::password_hash::{PasswordHash, SaltString};
use argon2::{Argon2, Params, PasswordHasher, PasswordVerifier};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use weir_model::cluster::Phc;
use weir_model::text;

use crate::clock_and_random;

/// Shortest password, in characters.
pub(crate) const PASSWORD_CHARS_MIN: usize = 8;
/// Longest password, in bytes.
pub(crate) const PASSWORD_BYTES_MAX: usize = 512;
const HASHES_AT_ONCE_MAX: usize = 2;
/// Computations that may wait for their turn; more are sent away.
const HASHES_WAITING_MAX: usize = 16;
const PASSWORD_CHECK_TIMEOUT: Duration = Duration::from_secs(10);
/// What a stored hash may ask of this node: memory in KiB, passes, lanes.
const MOST_COST: (u32, u32, u32) = (256 << 10, 16, 4);

/// A password as somebody typed it.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
pub struct Password(String);

/// Logs never show it.
impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password(…)")
    }
}

impl Password {
    pub fn new(text: String) -> Self {
        Self(text)
    }

    pub fn is_long_enough(&self) -> bool {
        self.0.chars().count() >= PASSWORD_CHARS_MIN && self.0.len() <= PASSWORD_BYTES_MAX
    }

    pub fn matches(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
pub enum Unchecked {
    #[error("{}", text!(
        "登录请求过多，请稍后重试",
        "too many sign-ins at once; try again shortly"
    ))]
    Busy,
    #[error("{}", text!(
        [("无法计算密码散列", "the password could not be hashed"), ": {what}"],
        what = .0
    ))]
    Failed(String),
}

/// Where passwords are hashed and checked. Clones share the turns.
#[derive(Debug, Clone)]
pub struct Passwords {
    turns: Arc<Semaphore>,
    places: Arc<Semaphore>,
    /// Checked where there is no such person, so that the answer takes as long.
    nobody: Phc,
}

impl Passwords {
    /// # Errors
    /// When the system has no randomness to give.
    pub fn new() -> Result<Self, Unchecked> {
        let nobody = hash(&Password::new(String::new()))?;
        let [turns, places] = [HASHES_AT_ONCE_MAX, HASHES_AT_ONCE_MAX + HASHES_WAITING_MAX]
            .map(|most| Arc::new(Semaphore::new(most)));
        Ok(Self { turns, places, nobody })
    }

    /// # Errors
    /// When too many wait already, or the system gives no randomness.
    pub async fn hash(&self, password: Password) -> Result<Phc, Unchecked> {
        self.in_turn(move || hash(&password)).await?
    }

    /// Whether it is the person's; `None` is nobody's, and takes as long.
    ///
    /// # Errors
    /// When too many wait already.
    pub async fn check(&self, password: Password, phc: Option<Phc>) -> Result<bool, Unchecked> {
        let known = phc.is_some();
        let phc = phc.unwrap_or_else(|| self.nobody.clone());
        let right = self.in_turn(move || check(&password, &phc)).await?;
        Ok(known && right)
    }

    async fn in_turn<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Unchecked> {
        let place = self.places.clone().try_acquire_owned().map_err(|_| Unchecked::Busy)?;
        let turn =
            tokio::time::timeout(PASSWORD_CHECK_TIMEOUT, self.turns.clone().acquire_owned()).await;
        let turn = turn.map_err(|_| Unchecked::Busy)?.map_err(|_| Unchecked::Busy)?;
        // It goes on when whoever asked has hung up, and holds its turn until it has ended.
        let work = move || {
            let _held = (place, turn);
            work()
        };
        let done = tokio::task::spawn_blocking(work).await;
        done.map_err(|error| Unchecked::Failed(error.to_string()))
    }
}

fn hash(password: &Password) -> Result<Phc, Unchecked> {
    let failed = |error: &dyn fmt::Display| Unchecked::Failed(error.to_string());
    let salt = clock_and_random::mint().map_err(|error| failed(&error))?;
    let salt = SaltString::encode_b64(&salt).map_err(|error| failed(&error))?;
    let hash = Argon2::default().hash_password(password.0.as_bytes(), &salt);
    Ok(Phc::new(hash.map_err(|error| failed(&error))?.to_string()))
}

fn check(password: &Password, phc: &Phc) -> bool {
    let Ok(hash) = PasswordHash::new(phc.secret()) else { return false };
    let Ok(params) = Params::try_from(&hash) else { return false };
    let (memory, passes, lanes) = MOST_COST;
    let dear = params.m_cost() > memory || params.t_cost() > passes || params.p_cost() > lanes;
    !dear && Argon2::default().verify_password(password.0.as_bytes(), &hash).is_ok()
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use tokio::sync::oneshot;
    use tokio::time::timeout;

    use super::*;

    #[tokio::test]
    async fn who_hangs_up_gives_no_turn_to_others_while_his_password_is_hashed() {
        let passwords = Passwords::new().unwrap();
        let (begun, has_begun) = oneshot::channel();
        let (end, ends) = mpsc::channel::<()>();
        let asked = passwords.in_turn(move || {
            begun.send(()).unwrap();
            ends.recv()
        });
        tokio::select! {
            _ = asked => panic!("it has not ended"),
            begun = has_begun => begun.unwrap(),
        }
        assert_eq!(passwords.turns.available_permits(), HASHES_AT_ONCE_MAX - 1);
        assert_eq!(
            passwords.places.available_permits(),
            HASHES_AT_ONCE_MAX + HASHES_WAITING_MAX - 1
        );
        end.send(()).unwrap();
        let all = u32::try_from(HASHES_AT_ONCE_MAX).unwrap();
        drop(
            timeout(PASSWORD_CHECK_TIMEOUT, passwords.turns.acquire_many(all))
                .await
                .unwrap()
                .unwrap(),
        );
    }
}
