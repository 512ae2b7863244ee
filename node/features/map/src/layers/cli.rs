//! The commands of `weir map` that import and manage layers.

use std::fs::File;
use std::io::{BufRead, IsTerminal, Read};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use clap::{Args, Subcommand};
use weir_http::cli::client::{Client, ClientError, escaped};
use weir_http::cli::output::{localized, paired, show, show_saved};
use weir_http::cli::target::Target;
use weir_http::cli::values::Output;
use weir_http::tr;
use weir_model::directory::Keyword;
use weir_model::text;

use super::api::{
    LAYERS_PATH, LayerDetails, LayerReceipt, LayerState, LayerView, MapLayers, unknown,
};
use super::convert::{LayerPreview, MapImportOptions};
use super::import_api::{IMPORTS_PATH, NewLayer, NewMapImport, UPLOAD_MAX_BYTES};
use super::imports::MapImport;
use super::replacement::IN_USE;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(90);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Debug, Subcommand)]
pub enum LayerCommand {
    /// Preview a file of map data and save it as a layer / 预览地图数据并保存为图层
    Import(Box<MapImportArgs>),
    /// List the layers, and which of them this node has / 列出图层及本节点是否已有
    Layers(Target),
    /// Let sites fetch a layer even over paid links / 允许站点经计费链路获取图层
    Send {
        #[command(flatten)]
        target: Target,
        /// Its name or id / 图层名称或编号
        layer: String,
        /// The sites that are to have it / 接收站点
        #[arg(required = true)]
        sites: Vec<String>,
    },
    /// Save a layer's file, to import it at a site without a link / 导出图层文件，以便带到站点导入
    Export {
        #[command(flatten)]
        target: Target,
        /// Its name or id / 图层名称或编号
        layer: String,
        /// Where to write it / 保存到的文件
        file: PathBuf,
    },
    /// Remove a layer from all nodes / 从所有节点删除图层
    Remove {
        #[command(flatten)]
        target: Target,
        /// Its name or id / 图层名称或编号
        layer: String,
    },
}

#[derive(Debug, Args)]
pub struct MapImportArgs {
    #[command(flatten)]
    target: Target,
    /// GeoJSON, KML, KMZ, a zipped Shapefile, GeoTIFF, MBTiles or PMTiles / 要导入的文件
    file: PathBuf,
    /// Declare that the file holds no state secret / 声明此文件非涉密
    #[arg(long, required = true)]
    unclassified: bool,
    /// Who made the data; the map shows it / 数据来源，显示在地图上
    #[arg(long, required_unless_present = "dry_run")]
    source: Option<String>,
    /// The number of the map's approval / 审图号
    #[arg(long, value_name = "NUMBER")]
    approval: Option<String>,
    /// The layer's name; without it, the file's / 图层名称，默认取文件名
    #[arg(long)]
    name: Option<String>,
    #[command(flatten)]
    options: MapImportOptions,
    /// Replace the layer of that name / 替换同名图层
    #[arg(long)]
    replace: bool,
    /// Replace it even if outlines come from it / 即使有轮廓取自该图层，也予以替换
    #[arg(long, requires = "replace")]
    confirmed: bool,
    /// Only show the preview / 只预览，不保存
    #[arg(long)]
    dry_run: bool,
    /// Save without asking / 不询问，直接保存
    #[arg(long, conflicts_with = "dry_run")]
    yes: bool,
}

fn client(target: &Target) -> Client<'_> {
    Client::patient(&target.socket, &target.asking, REQUEST_TIMEOUT)
}

pub async fn run(command: LayerCommand) -> Result<()> {
    match command {
        LayerCommand::Import(args) => import(&args).await,
        LayerCommand::Layers(target) => {
            let all: MapLayers = client(&target).get(LAYERS_PATH).await?;
            show(target.asking.output, &all, |all| match all.layers.is_empty() {
                true => tr!("还没有图层", "no layers yet"),
                false => all.layers.iter().map(line).collect(),
            })
        }
        LayerCommand::Send { target, layer, sites } => {
            let LayerView { id, name, source, approval, copy_to, bytes, .. } =
                find(&target, &layer).await?;
            let copy_to = copy_to.into_iter().map(String::from).chain(sites).collect();
            let details = LayerDetails { name, source, approval, copy_to };
            let path = format!("{LAYERS_PATH}/{id}");
            let receipt: LayerReceipt = client(&target).put_json(&path, &details).await?;
            let size = size(bytes);
            show(target.asking.output, &receipt, |_| {
                tr!("每个站点将获取 {size}", "each site will fetch {size}")
            })
        }
        LayerCommand::Export { target, layer, file } => {
            let url = find(&target, &layer).await?.url;
            let url = url.context(text!("本节点还没有此图层", "this node does not have it yet"))?;
            client(&target).download(&url, &file).await?;
            show_saved(target.asking.output, &file);
            Ok(())
        }
        LayerCommand::Remove { target, layer } => {
            let path = format!("{LAYERS_PATH}/{}", escaped(&layer));
            let receipt: LayerReceipt = client(&target).delete(&path).await?;
            show(target.asking.output, &receipt, |one| {
                tr!([("已删除", "removed"), " {name}"], name = one.name)
            })
        }
    }
}

async fn find(target: &Target, named: &str) -> Result<LayerView> {
    let MapLayers { layers, .. } = client(target).get(LAYERS_PATH).await?;
    let found = layers.into_iter().find(|one| one.id.as_str() == named || one.name == named);
    found.context(unknown().detail)
}

fn size(bytes: u32) -> String {
    match bytes {
        ..1_000_000 => format!("{} kB", bytes.div_ceil(1_000)),
        _ => format!("{:.1} MB", f64::from(bytes) / 1e6),
    }
}

fn line(layer: &LayerView) -> String {
    let percent = layer.bytes_here * 100 / u64::from(layer.bytes.max(1));
    let state = match layer.state {
        LayerState::Here => paired("已在本节点", "here"),
        LayerState::Fetching => format!("{} {percent}%", paired("正在获取", "fetching")),
        LayerState::HeldBack => paired("计费链路，未传送", "held back from a paid link"),
    };
    let kind = paired(layer.kind.zh(), layer.kind);
    let mut cells = vec![layer.name.clone(), kind, size(layer.bytes), state, layer.source.clone()];
    cells.extend(layer.approval.clone());
    cells.extend(layer.is_approximate.then(|| paired("近似", "approximate")));
    cells.join("  ") + "\n"
}

fn preview_lines(preview: &LayerPreview) -> String {
    let LayerPreview { format, grid, bounds: [west, south, east, north], .. } = preview;
    let mut lines = vec![
        format!("{format}, {grid}, {}", size(preview.bytes)),
        format!("{west:.5}…{east:.5}°E, {south:.5}…{north:.5}°N"),
    ];
    if preview.is_approximate {
        lines.push(tr!("换算后的位置为近似值", "the converted positions are approximate"));
    }
    if let Some([least, most]) = preview.zooms {
        lines.push(tr!([("缩放级别", "zoom levels"), " {least}–{most}"]));
    }
    if let Some(all) = &preview.features {
        let (points, paths, polygons, skipped) = (all.points, all.lines, all.polygons, all.skipped);
        lines.push(tr!(
            "点 {points}，线 {paths}，面 {polygons}，略去 {skipped}",
            "points {points}, lines {paths}, polygons {polygons}, left out {skipped}"
        ));
        let (fields, names) = (all.fields.join(", "), all.names.join(", "));
        lines.push(tr!([("字段", "fields"), ": {fields}"]));
        lines.push(match &all.name_field {
            Some(field) => tr!([("名称", "names"), " ({field}): {names}"]),
            None => {
                tr!("要素没有名称；见 --name-field", "the features get no names; see --name-field")
            }
        });
    }
    lines.join("\n")
}

async fn import(args: &MapImportArgs) -> Result<()> {
    ensure!(
        args.yes || args.dry_run || std::io::stdin().is_terminal(),
        text!("请用 --dry-run 预览，用 --yes 保存", "preview with --dry-run, and save with --yes")
    );
    let unread = || text!([("读不到", "cannot read"), " {file}"], file = args.file.display());
    let (file, client) = (File::open(&args.file).with_context(unread)?, client(&args.target));
    ensure!(file.metadata()?.is_file(), unread());
    let new = NewMapImport { bytes: file.metadata()?.len(), unclassified: args.unclassified };
    let MapImport { id, .. } = client.post(IMPORTS_PATH, &new).await?;
    let path = format!("{IMPORTS_PATH}/{id}");
    let steps = async {
        for offset in (0..new.bytes).step_by(UPLOAD_MAX_BYTES) {
            let mut piece = Vec::new();
            (&file).take(UPLOAD_MAX_BYTES as u64).read_to_end(&mut piece).with_context(unread)?;
            client.put::<MapImport>(&format!("{path}/file?offset={offset}"), piece.into()).await?;
        }
        preview_and_save(&client, &path, args).await
    };
    let done = steps.await;
    let _ends_by_itself = client.delete::<()>(&path).await;
    done
}

async fn preview_and_save(client: &Client<'_>, path: &str, args: &MapImportArgs) -> Result<()> {
    let mut status: MapImport = client.post(&format!("{path}/preview"), &args.options).await?;
    if status.is_converting {
        eprintln!("{}", localized(text!("正在转换…", "converting…")));
    }
    // The node bounds the time of a conversion.
    while status.is_converting {
        tokio::time::sleep(POLL_INTERVAL).await;
        status = client.get(path).await?;
    }
    let preview = status.preview.ok_or_else(|| anyhow!(status.failure.unwrap_or_default()))?;
    if let Some(caution) = status.caution {
        eprintln!("{}", localized(caution));
    }
    let output = args.target.asking.output;
    match output {
        _ if args.dry_run => return show(output, &preview, preview_lines),
        Output::Text => show(output, &preview, preview_lines)?,
        Output::Json => eprintln!("{}", preview_lines(&preview)),
    }
    ensure!(args.yes || is_confirmed()?, text!("未保存", "not saved"));
    let stem = || args.file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let details = LayerDetails {
        name: args.name.clone().unwrap_or_else(stem),
        source: args.source.clone().unwrap_or_default(),
        approval: args.approval.clone(),
        copy_to: Vec::new(),
    };
    let new = NewLayer { details, replace: args.replace, confirmed: args.confirmed };
    let path = format!("{path}/save");
    let receipt: LayerReceipt = match client.post(&path, &new).await {
        Err(ClientError::Problem(problem)) if problem.kind.ends_with(IN_USE) => {
            eprintln!("{}", localized(problem.detail));
            ensure!(
                !args.yes && is_confirmed()?,
                text!("未保存；确需替换，请加 --confirmed", "not saved; --confirmed replaces it")
            );
            client.post(&path, &NewLayer { confirmed: true, ..new }).await?
        }
        answer => answer?,
    };
    show(output, &receipt, |LayerReceipt { name, is_changed, .. }| match is_changed {
        true => tr!([("已保存", "saved"), " {name}"]),
        false => tr!(
            "此文件即图层 {name}，现已在本节点；来源和审图号未改动",
            "this file is the layer {name}; it is here now, with its source and approval unchanged"
        ),
    })
}

fn is_confirmed() -> Result<bool> {
    eprint!("{}", tr!([("保存？", "save?"), " [y/N] "]));
    let mut typed = String::new();
    std::io::stdin().lock().take(64).read_line(&mut typed)?;
    Ok(matches!(typed.trim(), "y" | "Y" | "yes" | "是"))
}
