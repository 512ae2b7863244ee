//! Packets that do not pass because somebody rehearses a cut. Where nobody does, it costs
//! one look at a flag. It refuses to outlive its process.

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

/// What a rehearsal takes away.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cut {
    /// Every link of the node.
    Everything,
    /// What goes to or comes from this host, or by this address of ours.
    Host(IpAddr),
}

/// Decides which packets are dropped while a cut link is rehearsed.
#[derive(Debug, Default)]
pub(crate) struct Cuts {
    any: AtomicBool,
    what: Mutex<Option<Cut>>,
}

impl Cuts {
    pub(crate) fn set(&self, cut: Option<Cut>) {
        *self.what.lock().unwrap_or_else(PoisonError::into_inner) = cut;
        self.any.store(cut.is_some(), Ordering::Release);
    }

    pub(crate) fn is_any(&self) -> bool {
        self.any.load(Ordering::Acquire)
    }

    pub(crate) fn takes(&self, remote: SocketAddr, local: Option<IpAddr>) -> bool {
        let what = *self.what.lock().unwrap_or_else(PoisonError::into_inner);
        match what.filter(|_| self.is_any()) {
            None => false,
            Some(Cut::Everything) => true,
            Some(Cut::Host(host)) => {
                let same = |ip: IpAddr| ip.to_canonical() == host.to_canonical();
                same(remote.ip()) || local.is_some_and(same)
            }
        }
    }
}
