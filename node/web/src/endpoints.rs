//! Tells other nodes the address of this node's console.

use std::sync::Arc;

use weir_core::config::console_url::ConsoleUrl;
use weir_core::endpoint::Registry;
use weir_core::served;
use weir_core::state::Core;

use crate::other_consoles::{ConsoleEndpoint, ConsoleMessage};

pub(crate) fn endpoints(core: &Arc<Core>, registry: &mut Registry) {
    let url = Arc::new(ConsoleUrl::of(&core.config).map(|url| url.0));
    registry.lenient_request(served!(ConsoleEndpoint), &url, |url, _, _| async move {
        Some(ConsoleMessage { url: Option::clone(&url) })
    });
}
