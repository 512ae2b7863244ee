//! Where the run of a live broadcast finds its voice. Either may come first.

use std::collections::BTreeMap;
use std::sync::Arc;

use tokio::sync::watch;
use tokio::time::timeout;
use weir_media::audio::LiveFeed;

use super::START_TIMEOUT;

/// Twelve digits, which can be dialled, for the id of a run or its intent.
pub fn voice_key(id: [u8; 16]) -> String {
    format!("{:012}", u128::from_be_bytes(id) % 1_000_000_000_000)
}

/// By key; clones share it. There is one for each call that the node has answered.
#[derive(Clone, Default)]
pub struct LiveFeeds(Arc<watch::Sender<BTreeMap<String, LiveFeed>>>);

/// Dropped, the feed ends and is not found any more.
pub struct OfferedFeed(LiveFeeds, String);

impl LiveFeeds {
    /// `None`: this run has its voice already.
    pub fn offer(&self, key: &str, feed: &LiveFeed) -> Option<OfferedFeed> {
        let is_new = self.0.send_if_modified(|feeds| {
            !feeds.contains_key(key) && feeds.insert(key.to_owned(), feed.clone()).is_none()
        });
        is_new.then(|| OfferedFeed(self.clone(), key.to_owned()))
    }

    /// `None`: the voice has not come in time.
    pub async fn find(&self, key: &str) -> Option<LiveFeed> {
        let mut feeds = self.0.subscribe();
        let found = timeout(START_TIMEOUT, feeds.wait_for(|all| all.contains_key(key))).await;
        found.ok()?.ok()?.get(key).cloned()
    }
}

impl Drop for OfferedFeed {
    fn drop(&mut self) {
        self.0.0.send_modify(|feeds| feeds.remove(&self.1).iter().for_each(LiveFeed::end));
    }
}
