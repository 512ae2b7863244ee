//! What a new file for a layer means for the units and inundation zones that use the layer.

use std::io;
use std::path::PathBuf;

use weir_model::directory::{Directory, Extent};
use weir_model::{Text, text};

use super::state::{Layers, shapes_of};
use crate::outlines::{OutlineFinder, OutlineLayers};

/// The name of the problem that asks for a confirmation.
pub(super) const IN_USE: &str = "layer-in-use";
const NAMED_MAX: usize = 10;

/// Returns `None` unless a layer of this name exists and is in use.
pub(super) async fn warning(
    layers: &Layers,
    name: &str,
    file: PathBuf,
) -> io::Result<Option<Text>> {
    let directory = layers.core.directory();
    let Some((id, before)) = directory.layer(name) else { return Ok(None) };
    let (names, in_use) = ([id.to_string(), before.name], directory.layers_in_use());
    if !names.iter().any(|name| in_use.contains(name)) {
        return Ok(None);
    }
    let mut all = layers.outline_layers(&in_use).await;
    let read = layers.on_disk(move |_| {
        let shapes = shapes_of(&std::fs::read(file)?)?;
        all.extend(names.clone().map(|name| (name, shapes.clone())));
        Ok(Some(consequences(&directory, &all, &names)))
    });
    read.await
}

fn consequences(directory: &Directory, layers: &OutlineLayers, replaced: &[String]) -> Text {
    let finder = OutlineFinder::new(directory, layers);
    let uses = |extent: &Extent| extent.layer.as_ref().is_some_and(|one| replaced.contains(one));
    let zones = directory.inundations().filter(|(_, zone)| uses(&zone.extent));
    let zones = zones.map(|(_, zone)| (finder.of_zone(&zone.extent).is_lacking, zone.name));
    let units = finder.units.values().zip(finder.of_units()).filter(|(one, _)| uses(&one.extent));
    let units = units.map(|(one, found)| (found.is_lacking, one.name.clone()));
    let users: Vec<_> = zones.chain(units).collect();
    let lacking: Vec<_> = users.iter().filter(|one| one.0).map(|one| one.1.as_str()).collect();
    let (count, lost) = (users.len(), lacking.len());
    let Some(first) = lacking.chunks(NAMED_MAX).next() else {
        return text!(
            "{count} 个行政区或淹没区正在使用此图层；替换后，区域预警立即按新轮廓选人",
            "units or inundation zones use this layer ({count}); area warnings will go by their \
             new outlines at once"
        );
    };
    let names = first.join(", ") + if lost > NAMED_MAX { "…" } else { "" };
    text!(
        "{count} 个行政区或淹没区正在使用此图层；新文件缺少其中 {lost} 个的轮廓，\
         区域预警可能漏掉它们：{names}",
        "units or inundation zones use this layer ({count}); the new file lacks the outline of \
         {lost}, which area warnings may then miss: {names}"
    )
}
