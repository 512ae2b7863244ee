//! Turns an uploaded file into the file of a layer: gzipped GeoJSON, or PMTiles. The format is
//! told from the content, never from the name.

mod archive;
pub(crate) mod gdal;
mod mbtiles;
mod raster;
mod shapefile;

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use weir_core::text_file;
use weir_model::directory::LayerKind;
use weir_model::id::Hash;
use weir_model::{Text, text};

use self::archive::Unpacked;
use super::formats::features::{self, FeatureSummary, SourceFeature, TEXT_MAX_BYTES, too_much};
use super::formats::grid::Grid;
use super::formats::{ImportResult, geojson, kml, pmtiles};

pub(super) const SOURCE_FILE: &str = "source";
pub(super) const LAYER_FILE: &str = "layer";
const GDAL_FOLDER: &str = "gdal";
/// The first bytes end with the application id of SQLite, which tells a GeoPackage from MBTiles.
const HEAD_BYTES: u64 = 72;

#[derive(Debug, Clone, Copy, Serialize, Deserialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub(super) enum ShapefileEncoding {
    #[value(alias = "utf-8")]
    Utf8,
    #[value(aliases = ["gb2312", "gb18030"])]
    Gbk,
}

// What is absent is taken from the file.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema, clap::Args)]
#[serde(deny_unknown_fields)]
pub(super) struct MapImportOptions {
    /// Overrides the file's grid: cgcs2000, gcj02, zone38, cm114, EPSG:4547 / 坐标系，取代文件自带的
    #[arg(long)]
    grid: Option<String>,
    /// The encoding of a Shapefile's text / 属性表的文字编码
    #[arg(long, ignore_case = true)]
    encoding: Option<ShapefileEncoding>,
    /// The attribute that names each feature / 用作要素名称的字段
    #[arg(long, value_name = "FIELD")]
    name_field: Option<String>,
    /// Which file of a zip that holds several / 压缩包中有多个文件时，导入哪一个
    #[arg(long)]
    part: Option<String>,
}

/// What a file has become.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub(super) struct LayerPreview {
    /// Such as `Shapefile`.
    pub(super) format: String,
    /// The grid in which it was read.
    pub(super) grid: String,
    pub(super) is_approximate: bool,
    pub(super) kind: LayerKind,
    /// West, south, east and north.
    pub(super) bounds: [f64; 4],
    pub(super) features: Option<FeatureSummary>,
    /// The lowest and the highest zoom level of its tiles.
    pub(super) zooms: Option<[u8; 2]>,
    pub(super) bytes: u32,
    pub(super) sha256: Hash,
}

/// The grid in which a file was read.
struct SourceGrid {
    name: String,
    is_approximate: bool,
}

impl From<Grid> for SourceGrid {
    fn from(grid: Grid) -> Self {
        Self { name: grid.to_string(), is_approximate: grid == Grid::Gcj02 }
    }
}

/// One conversion in the folder of its import.
#[derive(Clone)]
struct Job {
    folder: PathBuf,
    options: MapImportOptions,
    grid: Option<Grid>,
}

/// `parts` gets the files that a zip offers, even if the conversion fails.
pub(super) async fn convert(
    folder: &Path,
    options: MapImportOptions,
    parts: &mut Vec<String>,
) -> ImportResult<LayerPreview> {
    let grid = options.grid.as_deref().map(str::parse::<Grid>).transpose()?;
    let job = Job { folder: folder.to_owned(), options, grid };
    let head = job.blocking(Job::prepare).await?;
    let starts = |magic: &[u8]| head.starts_with(magic);
    if starts(b"PK") {
        *parts = job.blocking(archive::parts).await?;
        match job.blocking(archive::unpack).await? {
            Unpacked::Text(bytes) => job.blocking(move |job| job.read_text(&bytes)).await,
            Unpacked::Shapefile => shapefile::convert(&job).await,
        }
    } else if starts(b"PMTiles") {
        job.refuse_grid()?;
        tokio::fs::hard_link(job.source(), job.layer()).await?;
        job.describe_tiles("PMTiles", Grid::WebMercator.into()).await
    } else if starts(b"SQLite format 3") && !head.ends_with(b"GPKG") {
        mbtiles::convert(&job).await
    } else if [b"II*\0", b"MM\0*", b"II+\0", b"MM\0+"].iter().any(|magic| starts(*magic)) {
        raster::convert(&job).await
    } else if starts(shapefile::MAGIC) {
        Err(shapefile::incomplete().into())
    } else {
        job.blocking(|job| job.read_text(&read_start(&job.source(), TEXT_MAX_BYTES + 1)?)).await
    }
}

fn unknown_format() -> Text {
    text!(
        "无法识别此文件；可导入 GeoJSON、KML、KMZ、打成 zip 的 Shapefile、GeoTIFF、MBTiles 和 PMTiles",
        "this is no GeoJSON, KML, KMZ, zipped Shapefile, GeoTIFF, MBTiles or PMTiles"
    )
}

fn read_start(file: &Path, max_bytes: u64) -> io::Result<Vec<u8>> {
    let mut start = Vec::new();
    File::open(file)?.take(max_bytes).read_to_end(&mut start)?;
    Ok(start)
}

pub(super) fn hash_of(file: &Path) -> io::Result<Hash> {
    let (mut file, mut hasher, mut buffer) = (File::open(file)?, Sha256::new(), vec![0; 1 << 16]);
    while let read @ 1.. = file.read(&mut buffer)? {
        hasher.update(&buffer[..read]);
    }
    Ok(Hash(hasher.finalize().into()))
}

impl Job {
    fn source(&self) -> PathBuf {
        self.folder.join(SOURCE_FILE)
    }

    fn layer(&self) -> PathBuf {
        self.folder.join(LAYER_FILE)
    }

    /// GDAL may write only here. Once it has run, the node opens nothing in this folder, where a
    /// link could lead anywhere.
    fn gdal_folder(&self) -> PathBuf {
        self.folder.join(GDAL_FOLDER)
    }

    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> ImportResult<T> + Send + 'static,
    ) -> ImportResult<T> {
        let job = self.clone();
        tokio::task::spawn_blocking(move || work(&job)).await.map_err(io::Error::other)?
    }

    /// Removes what an earlier preview left, and returns the first bytes of the upload.
    fn prepare(&self) -> ImportResult<Vec<u8>> {
        let _absent = (fs::remove_file(self.layer()), fs::remove_dir_all(self.gdal_folder()));
        fs::create_dir(self.gdal_folder())?;
        Ok(read_start(&self.source(), HEAD_BYTES)?)
    }

    fn refuse_grid(&self) -> ImportResult<()> {
        match self.grid {
            None | Some(Grid::WebMercator | Grid::Degrees) => Ok(()),
            Some(grid) => Err(text!(
                "这类瓦片无法从 {grid} 转换；请改用 GeoTIFF 或 Shapefile",
                "these tiles cannot be converted from {grid}; use a GeoTIFF or a Shapefile"
            )
            .into()),
        }
    }

    fn read_text(&self, bytes: &[u8]) -> ImportResult<LayerPreview> {
        let first = bytes.iter().find(|byte| byte.is_ascii_graphic());
        let is_kml = *first.filter(|one| b"<{".contains(one)).ok_or_else(unknown_format)? == b'<';
        if bytes.len() as u64 > TEXT_MAX_BYTES {
            return Err(too_much().into());
        }
        let unreadable = || text!("请把文件另存为 UTF-8", "save the file as UTF-8");
        let text = text_file::text(bytes).ok_or_else(unreadable)?;
        let (format, read) = match is_kml {
            true => ("KML", kml::read(&text)?),
            false => ("GeoJSON", geojson::read(&text)?),
        };
        let grid = match (self.grid, read.crs) {
            (None, Some(named)) => named.parse()?,
            (chosen, _) => chosen.unwrap_or(Grid::Degrees),
        };
        self.store_features(format, &read.features, grid)
    }

    fn store_features(
        &self,
        format: &str,
        source: &[SourceFeature],
        grid: Grid,
    ) -> ImportResult<LayerPreview> {
        let (all, summary) = features::collect(source, grid, self.options.name_field.as_deref())?;
        let json = serde_json::to_vec(&all).map_err(io::Error::other)?;
        if json.len() as u64 > TEXT_MAX_BYTES {
            return Err(too_much().into());
        }
        let packed = pmtiles::gzip(&json)?;
        fs::write(self.layer(), &packed)?;
        let SourceGrid { name: grid, is_approximate } = grid.into();
        Ok(LayerPreview {
            format: format.into(),
            grid,
            is_approximate,
            kind: LayerKind::Features,
            bounds: all.bbox,
            features: Some(summary),
            zooms: None,
            bytes: u32::try_from(packed.len()).map_err(|_| too_much())?,
            sha256: Hash::of_file(&packed),
        })
    }

    async fn describe_tiles(
        &self,
        format: &'static str,
        grid: SourceGrid,
    ) -> ImportResult<LayerPreview> {
        let describe = move |job: &Self| {
            let (file, bytes) = (job.layer(), job.layer().metadata()?.len());
            let head = read_start(&file, pmtiles::HEADER_BYTES as u64)?;
            let header = pmtiles::read_header(&head, bytes)?;
            // Syncing gigabytes takes longer than the request that saves them may.
            File::open(&file)?.sync_all()?;
            Ok(LayerPreview {
                format: format.into(),
                grid: grid.name,
                is_approximate: grid.is_approximate,
                kind: header.kind,
                bounds: header.bounds,
                features: None,
                zooms: Some(header.zooms),
                bytes: u32::try_from(bytes).map_err(|_| pmtiles::too_large())?,
                sha256: hash_of(&file)?,
            })
        };
        self.blocking(describe).await
    }
}
