//! The process in the DMZ that mobiles on the internet reach, and the tunnel that nodes dial to it.
//!
//! A node uses [`Dialer`] and the [`Tunnel`] that it yields; `weir edge run` uses [`Edge`].

mod dmz;
mod error;
pub mod rules;
#[cfg(test)]
mod tests;
mod tunnel;

pub use self::dmz::config::EdgeConfig;
pub use self::dmz::setup::{EdgeSummary, check, init};
pub use self::dmz::{Edge, EdgeAddresses};
pub use self::error::EdgeError;
pub use self::rules::flows::FLOWS_PER_SESSION_MAX;
pub use self::rules::wire::{
    FlowId, HTTP_STREAMS_MAX, SESSIONS_MAX, STREAMS_MAX, StreamKind, Welcome,
};
pub use self::tunnel::dial::{DialError, Dialer, TunnelState};
pub use self::tunnel::key::{Fingerprint, TunnelKey};
pub use self::tunnel::node_end::{Carrier, GuestStream, Tunnel};
pub use self::tunnel::session::{IceSession, RegisterError};

/// No holder of a lock here leaves its value half changed, so a poisoned one is still good.
fn lock<T>(mutex: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}
