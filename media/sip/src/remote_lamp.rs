//! Lamps for telephones of other sites. The node says which numbers those are, and how they stand.

use std::fmt;
use std::sync::Arc;

use weir_media_rules::sip::lamp::LampState;

type WatchNumber = dyn Fn(&str) -> Option<RemoteLamp> + Send + Sync;

/// Begins to watch a number, if it is of another site; by default none is.
#[derive(Clone, Default)]
pub struct RemoteLamps(Option<Arc<WatchNumber>>);

/// How that telephone stands now. It is watched until this is dropped.
pub struct RemoteLamp(Box<dyn Fn() -> LampState + Send + Sync>);

impl RemoteLamps {
    pub fn new(watch: impl Fn(&str) -> Option<RemoteLamp> + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(watch)))
    }

    pub(super) fn watch(&self, number: &str) -> Option<RemoteLamp> {
        self.0.as_ref()?(number)
    }
}

impl RemoteLamp {
    pub fn new(state: impl Fn() -> LampState + Send + Sync + 'static) -> Self {
        Self(Box::new(state))
    }

    pub(super) fn state(&self) -> LampState {
        self.0()
    }
}

impl fmt::Debug for RemoteLamps {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RemoteLamps(..)")
    }
}

impl fmt::Debug for RemoteLamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RemoteLamp(..)")
    }
}
