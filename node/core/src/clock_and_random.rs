//! Clock and dice: the edge at which time and chance enter. Rules below take
//! both as arguments.

use weir_model::id::RequestKey;
use weir_model::text;
pub use weir_transport::wall;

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
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|_| NoRandomSource)?;
    Ok(bytes)
}

pub fn request_key() -> Result<RequestKey, NoRandomSource> {
    mint().map(RequestKey)
}
