//! Live values: small things that are true now and worthless later, such as whether a telephone is
//! busy. They are never stored. A key belongs to the site that put it, and is read under that
//! site's name, so no site can speak for another. Nothing is sent while nobody watches.

mod driver;
mod message;
mod meter;
mod own;
mod remote;
#[cfg(test)]
mod tests;
mod value;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use weir_model::id::SiteId;

use driver::Dish;
pub use driver::LiveNetwork;
#[cfg(test)]
pub(crate) use message::LiveReply;
pub use message::LiveRequest;
use own::OwnValues;
use remote::RemoteValues;
pub use value::{LiveError, LiveScope};

/// A value as it is read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveValue {
    pub bytes: Vec<u8>,
    /// Since it was put, without the time on the link.
    pub age: Duration,
    pub site: SiteId,
}

#[derive(Default)]
struct LiveState {
    own: OwnValues,
    remote: BTreeMap<SiteId, RemoteValues>,
    dishes: BTreeMap<SiteId, Arc<Dish>>,
}

struct LiveShared {
    site: SiteId,
    network: Arc<dyn LiveNetwork>,
    state: Mutex<LiveState>,
    own_changes: watch::Sender<()>,
    remote_changes: watch::Sender<()>,
    began: Instant,
    stop: CancellationToken,
}

/// Short-lived values that sites publish and watch, such as whether a telephone is busy. Clones
/// share them. [`Self::run`] has to run.
#[derive(Clone)]
pub struct LiveValues(Arc<LiveShared>);

/// Values of another site are kept up to date until this is dropped.
pub struct LiveWatch {
    values: LiveValues,
    site: SiteId,
    prefix: String,
}

impl LiveValues {
    pub fn new(site: SiteId, network: Arc<dyn LiveNetwork>, stop: CancellationToken) -> Self {
        let ((state, own_changes, remote_changes), began) = (Default::default(), Instant::now());
        let shared = LiveShared { site, network, state, own_changes, remote_changes, began, stop };
        Self(Arc::new(shared))
    }

    fn state(&self) -> MutexGuard<'_, LiveState> {
        self.0.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn now_ms(&self) -> u64 {
        ms(self.0.began.elapsed())
    }

    /// `ttl`: `None` is until it is removed, or this site is cut off from its watcher.
    ///
    /// # Errors
    /// When it is too long, or the site has too many; the value before it stays.
    pub fn put(
        &self,
        key: &str,
        bytes: &[u8],
        scope: LiveScope,
        ttl: Option<Duration>,
    ) -> Result<(), LiveError> {
        self.state().own.put(self.now_ms(), key, bytes, scope, ttl.map(ms))?;
        self.0.own_changes.send_replace(());
        Ok(())
    }

    pub fn remove(&self, key: &str) {
        self.state().own.remove(key);
        self.0.own_changes.send_replace(());
    }

    /// `None`: there is none, it has expired, or it is of another site and not watched.
    pub fn get(&self, site: &SiteId, key: &str) -> Option<LiveValue> {
        let (state, now_ms) = (self.state(), self.now_ms());
        let value = match *site == self.0.site {
            true => state.own.get(now_ms, key)?,
            false => state.remote.get(site)?.get(now_ms, key)?,
        };
        let age = Duration::from_millis(value.age_ms(now_ms));
        Some(LiveValue { bytes: value.bytes.clone(), age, site: site.clone() })
    }

    /// The keys of a site that begin so.
    pub fn watch(&self, site: &SiteId, prefix: &str) -> LiveWatch {
        if *site != self.0.site {
            self.state().remote.entry(site.clone()).or_default().watch(prefix);
        }
        LiveWatch { values: self.clone(), site: site.clone(), prefix: prefix.to_owned() }
    }

    /// Wakes when a watched value of another site may have changed or expired.
    pub fn remote_changes(&self) -> watch::Receiver<()> {
        self.0.remote_changes.subscribe()
    }
}

impl LiveWatch {
    /// The value whose key is the prefix itself.
    pub fn value(&self) -> Option<LiveValue> {
        self.values.get(&self.site, &self.prefix)
    }
}

impl Drop for LiveWatch {
    fn drop(&mut self) {
        if let Some(remote) = self.values.state().remote.get_mut(&self.site) {
            remote.unwatch(&self.prefix);
        }
    }
}

fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
