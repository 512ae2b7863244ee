//! The footage that a backup holds: what incidents pin at this site, and the copies of what they
//! pin at others.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use weir_consensus::blob::{BlobId, BlobName};
use weir_core::files::footage::FootageFiles;

pub(super) const FOOTAGE_STORES: [&str; 2] = ["footage/parts", "footage/copies"];
/// For a node that has just started to read what is pinned.
const LIST_TIMEOUT: Duration = Duration::from_secs(60);

/// Waits until it is known what is pinned, if there is any footage.
pub(super) async fn wait_for_pins(footage: &FootageFiles) {
    let days = footage.parts.on_disk(|store| store.days()).await;
    if days.is_ok_and(|days| !days.is_empty()) {
        let mut pinned = footage.backed_up.subscribe();
        let _reported = timeout(LIST_TIMEOUT, pinned.wait_for(Option::is_some)).await.is_ok();
    }
}

/// Paths in the data folder, the newest of the site's own first. It blocks.
pub(super) fn paths(footage: &FootageFiles, unread: &mut Vec<String>) -> Vec<String> {
    let [parts, copies] = FOOTAGE_STORES;
    let pinned: Option<Arc<Vec<BlobId>>> = footage.backed_up.borrow().clone();
    if pinned.is_none() && !footage.parts.days().is_ok_and(|days| days.is_empty()) {
        unread.push(parts.into());
    }
    let kept = footage.copies.list().unwrap_or_else(|error| {
        unread.push(format!("{copies} ({error})"));
        Vec::new()
    });
    let own = pinned.iter().flat_map(|all| all.iter()).map(|blob| (parts, *blob));
    let all = own.chain(kept.into_iter().rev().map(|(blob, _)| (copies, blob)));
    all.map(|(store, blob)| format!("{store}/{}", blob.path().display())).collect()
}
