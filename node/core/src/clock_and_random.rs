//! Clock and dice: the edge at which time and chance enter. Rules below take
//! both as arguments.

use std::sync::atomic::{AtomicU64, Ordering};

use weir_model::id::{RequestKey, WallMs};
use weir_model::text;

/// It stays 0 in the program.
static STEPPED_MS: AtomicU64 = AtomicU64::new(0);

/// The time of everything that people see, order and judge.
pub fn wall() -> WallMs {
    weir_transport::wall().plus_ms(STEPPED_MS.load(Ordering::Relaxed))
}

/// For tests: sets [`wall`] forward for the whole process.
#[doc(hidden)]
pub fn step_wall(by_ms: u64) {
    STEPPED_MS.fetch_add(by_ms, Ordering::Relaxed);
}

/// The host's random source failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!(
    "系统随机数不可用，请检查主机",
    "the system gives no randomness; check the host"
))]
pub struct NoRandomSource;

/// # Errors
/// When the system has no randomness to give.
pub fn mint() -> Result<[u8; 16], NoRandomSource> {
    random_bytes()
}

pub fn random_bytes<const N: usize>() -> Result<[u8; N], NoRandomSource> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(|_| NoRandomSource)?;
    Ok(bytes)
}

pub fn request_key() -> Result<RequestKey, NoRandomSource> {
    mint().map(RequestKey)
}
