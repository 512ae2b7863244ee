//! Any bytes as GeoJSON, as KML, as the name of a grid and as the header of a tile archive.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_map::layers::formats::grid::Grid;
use weir_map::layers::formats::{features, geojson, kml, pmtiles};

fuzz_target!(|bytes: &[u8]| {
    let _ = pmtiles::read_header(bytes, bytes.len() as u64);
    let text = String::from_utf8_lossy(bytes);
    let (grid, text) = text.split_once('\n').unwrap_or(("", &text));
    let read = [geojson::read(text), kml::read(text)];
    for source in read.into_iter().flatten() {
        let _ = features::collect(&source.features, grid.parse().unwrap_or(Grid::Gcj02), None);
    }
});
