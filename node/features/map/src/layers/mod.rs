//! Map data: its import, its files at each node, and Tianditu through the node.

mod api;
pub mod cli;
mod convert;
mod feature;
pub mod formats;
mod import_api;
mod imports;
mod records;
mod replacement;
mod routes;
mod serving;
mod spreading;
mod state;
#[cfg(test)]
pub(crate) mod tests;
mod tianditu;
mod upkeep;

pub use self::convert::gdal::{MapWorkerArgs, run_worker};
pub use self::feature::LayersFeature;
pub use self::state::Layers;
