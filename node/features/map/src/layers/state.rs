//! The files of the layers at this node.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::timeout;
use weir_consensus::blob::{BlobName, HashedBlobs};
use weir_core::state::Core;
use weir_model::directory::{LayerKind, MapLayer};
use weir_model::geo::Shape;
use weir_model::id::Hash;

use super::formats::features::{FeatureCollection, StoredGeometry, TEXT_MAX_BYTES};
use super::formats::pmtiles::gunzip;
use super::imports::Imports;
use super::tianditu::Tianditu;
use crate::outlines::OutlineLayers;

pub(super) const FOLDER: &str = "map/layers";
const DISK_TIMEOUT: Duration = Duration::from_secs(30);

type NamedShapes = Arc<Vec<(String, Shape)>>;

pub struct Layers {
    pub(super) core: Arc<Core>,
    pub(super) store: HashedBlobs,
    pub(super) imports: Imports,
    pub(super) tianditu: Option<Tianditu>,
    shapes: Mutex<BTreeMap<Hash, NamedShapes>>,
}

impl Layers {
    pub fn new(core: Arc<Core>) -> Arc<Self> {
        Arc::new(Self {
            store: HashedBlobs::unlimited(core.config.data.join(FOLDER)),
            imports: Imports::new(core.config.data.join("map/work")),
            tianditu: core.config.tianditu.clone().map(Tianditu::new),
            shapes: Mutex::default(),
            core,
        })
    }

    pub(super) async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&HashedBlobs) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        timeout(DISK_TIMEOUT, self.store.on_disk(work)).await?
    }

    pub(super) async fn has(&self, layer: &MapLayer) -> bool {
        let hash = layer.sha256;
        self.on_disk(move |store| Ok(store.has(hash))).await.unwrap_or(false)
    }

    /// How much has come of a file that is being fetched.
    pub(super) async fn received_bytes(&self, layer: &MapLayer) -> u64 {
        let part = self.core.config.data.join(FOLDER).join(layer.sha256.incoming_path());
        self.on_disk(move |_| part.metadata()).await.map_or(0, |one| one.len())
    }

    /// Takes a converted file in. It is durable on return.
    pub(super) async fn adopt(&self, file: PathBuf, hash: Hash) -> io::Result<()> {
        let folder = self.core.config.data.join(FOLDER);
        let adopt = move |store: &HashedBlobs| {
            std::fs::create_dir_all(&folder)?;
            std::fs::File::open(&file)?.sync_all()?;
            // The one that is here may be damaged.
            store.remove(hash)?;
            std::fs::hard_link(file, store.path(hash))?;
            folder.ancestors().take(3).try_for_each(|one| std::fs::File::open(one)?.sync_all())
        };
        self.on_disk(adopt).await
    }

    /// Those of the named layers that this node has.
    pub(crate) async fn outline_layers(&self, named: &BTreeSet<String>) -> OutlineLayers {
        let mut layers = OutlineLayers::new();
        for name in named {
            layers.extend(self.polygons(name).await.map(|all| (name.clone(), all)));
        }
        layers
    }

    /// The polygons of the layer with this id or name, each with the name of its feature. Returns
    /// `None` unless it is a layer of features whose file is at this node.
    pub async fn polygons(&self, layer: &str) -> Option<NamedShapes> {
        let directory = self.core.directory();
        let (_, layer) =
            directory.layer(layer).filter(|(_, one)| one.kind == LayerKind::Features)?;
        let (hash, mut known) =
            (layer.sha256, timeout(DISK_TIMEOUT, self.shapes.lock()).await.ok()?);
        if let Some(shapes) = known.get(&hash) {
            return Some(shapes.clone());
        }
        let shapes = self.on_disk(move |store| read_shapes(store, hash)).await.ok()?;
        known.retain(|hash, _| directory.layers().any(|(_, one)| one.sha256 == *hash));
        known.insert(hash, shapes.clone());
        Some(shapes)
    }
}

fn read_shapes(store: &HashedBlobs, hash: Hash) -> io::Result<NamedShapes> {
    let packed =
        store.piece(hash, 0, TEXT_MAX_BYTES.min(store.path(hash).metadata()?.len()) as usize)?;
    if Hash::of_file(&packed) != hash {
        set_aside(store, hash)?;
        return Err(io::ErrorKind::InvalidData.into());
    }
    shapes_of(&packed)
}

pub(super) fn shapes_of(packed: &[u8]) -> io::Result<NamedShapes> {
    let all: FeatureCollection = serde_json::from_slice(&gunzip(packed, TEXT_MAX_BYTES)?)?;
    let shapes = all.features.into_iter().filter_map(|one| match one.geometry {
        StoredGeometry::Polygons(polygons) => {
            Some((one.properties.name, Shape::new(polygons).ok()?))
        }
        StoredGeometry::Points(_) | StoredGeometry::Lines(_) => None,
    });
    Ok(Arc::new(shapes.collect()))
}

pub(super) fn set_aside(store: &HashedBlobs, hash: Hash) -> io::Result<()> {
    tracing::error!(%hash, "图层文件损坏，将重新获取 / a layer is damaged and will be fetched again");
    store.set_aside(hash)
}
