//! Keeps the gazetteer current with the directory and with the layers that it names.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio::sync::Mutex;
use weir_core::state::Core;

use super::gazetteer::Gazetteer;
use crate::layers::Layers;
use crate::outlines::OutlineLayers;

pub struct Places {
    pub core: Arc<Core>,
    layers: Arc<Layers>,
    cached: Mutex<CachedGazetteer>,
}

weir_core::extends!(Places, core: Core);

#[derive(Default)]
struct CachedGazetteer {
    gazetteer: Arc<Gazetteer>,
    /// The layers that its directory names.
    named: BTreeSet<String>,
    /// Those of them that this node had.
    layers: OutlineLayers,
}

impl Places {
    pub fn new(core: Arc<Core>, layers: Arc<Layers>) -> Arc<Self> {
        Arc::new(Self { core, layers, cached: Mutex::default() })
    }

    pub async fn gazetteer(&self) -> Arc<Gazetteer> {
        let mut cached = self.cached.lock().await;
        let directory = self.core.directory();
        let is_current = cached.gazetteer.directory.version == directory.version;
        let named = if is_current { cached.named.clone() } else { directory.layers_in_use() };
        let layers = self.layers.outline_layers(&named).await;
        if is_current
            && layers.values().map(Arc::as_ptr).eq(cached.layers.values().map(Arc::as_ptr))
        {
            return cached.gazetteer.clone();
        }
        let build = move || {
            let gazetteer = Arc::new(Gazetteer::with_layers(directory, &layers));
            CachedGazetteer { gazetteer, named, layers }
        };
        // The task fails only while the node stops.
        if let Ok(built) = tokio::task::spawn_blocking(build).await {
            *cached = built;
        }
        cached.gazetteer.clone()
    }
}
