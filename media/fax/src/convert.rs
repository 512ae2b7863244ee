//! A document that somebody wants to send becomes fax pages.

use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use weir_media_rules::fax::{DOCUMENT_FILE, FAX_PAGES_MAX, FaxJobError};

use crate::library::Library;
use crate::raster::GrayImage;
use crate::tiff::TiffFile;
use crate::{PAGES_FILE, failed, picture};

const RENDERER: &str = "pdftoppm";
const RENDERER_PACKAGE: &str = "poppler-utils";
/// Without these, Chinese text in a font that a PDF does not embed would be left out in silence.
const CHINESE_SUPPORT: [(&str, &str); 2] = [
    ("/usr/share/poppler/cMap/Adobe-GB1", "poppler-data"),
    ("/usr/share/fonts/truetype/wqy/wqy-microhei.ttc", "fonts-wqy-microhei"),
];
/// Pixels along a rendered page's longer side, whatever its paper size: 1.5 times a fax's
/// resolution.
const RENDERED_PIXELS: usize = 3_438;
/// Readers look for a PDF's first line within so many bytes.
const PDF_START_MAX_BYTES: usize = 1_024;

pub(crate) fn find_renderer() -> Result<PathBuf, FaxJobError> {
    if let Some((_, package)) = CHINESE_SUPPORT.iter().find(|(path, _)| !Path::new(path).exists()) {
        return Err(FaxJobError::NotInstalled((*package).into()));
    }
    let folders = std::env::var_os("PATH").unwrap_or_default();
    let mut programs = std::env::split_paths(&folders).map(|folder| folder.join(RENDERER));
    programs
        .find(|one| one.is_file())
        .ok_or_else(|| FaxJobError::NotInstalled(RENDERER_PACKAGE.into()))
}

struct PageWriter {
    file: TiffFile,
    count: u32,
    has_ink: bool,
}

impl PageWriter {
    fn add(&mut self, image: &GrayImage) -> Result<(), FaxJobError> {
        if self.count == FAX_PAGES_MAX {
            return Err(FaxJobError::TooManyPages);
        }
        let bits = image.to_bits();
        self.count += 1;
        self.has_ink |= bits.iter().any(|byte| *byte != 0);
        self.file.add_bits(bits).then_some(()).ok_or_else(|| failed(PAGES_FILE))
    }
}

/// From [`DOCUMENT_FILE`] to [`PAGES_FILE`].
pub(crate) fn to_pages(library: &'static Library, renderer: &Path) -> Result<(), FaxJobError> {
    let document = std::fs::read(DOCUMENT_FILE).map_err(failed)?;
    let file = TiffFile::create(library, PAGES_FILE).ok_or_else(|| failed(PAGES_FILE))?;
    let mut pages = PageWriter { file, count: 0, has_ink: false };
    if [b"II*\0", b"MM\0*"].iter().any(|start| document.starts_with(*start)) {
        let mut file = TiffFile::open(library, DOCUMENT_FILE).ok_or(FaxJobError::Unreadable)?;
        pages.add(&file.gray_page()?)?;
        while !file.is_last_page() {
            file.next_page().then_some(()).ok_or(FaxJobError::Unreadable)?;
            pages.add(&file.gray_page()?)?;
        }
    } else {
        if document.starts_with(picture::JPEG_START) {
            std::fs::write(DOCUMENT_FILE, picture::of_jpeg(&document)?).map_err(failed)?;
        } else if document.starts_with(picture::PNG_START) {
            std::fs::write(DOCUMENT_FILE, picture::of_png(&document)?).map_err(failed)?;
        } else if !document.windows(5).take(PDF_START_MAX_BYTES).any(|start| start == b"%PDF-") {
            return Err(FaxJobError::UnknownFormat);
        }
        render(renderer, &mut pages)?;
    }
    pages.has_ink.then_some(()).ok_or(FaxJobError::Blank)
}

fn command(renderer: &Path, pixels: usize) -> Command {
    let mut command = Command::new(renderer);
    command.args(["-q", "-gray", "-cropbox", "-scale-to", &pixels.to_string()]);
    command.stdin(Stdio::null()).stdout(Stdio::piped());
    command
}

fn render(renderer: &Path, pages: &mut PageWriter) -> Result<(), FaxJobError> {
    // Asking for the first page too many tells at once what rendering all would tell late.
    let beyond = (FAX_PAGES_MAX + 1).to_string();
    let probe = command(renderer, 8).args(["-f", &beyond, "-l", &beyond, DOCUMENT_FILE]).output();
    if !probe.map_err(failed)?.stdout.is_empty() {
        return Err(FaxJobError::TooManyPages);
    }
    let mut child =
        command(renderer, RENDERED_PIXELS).arg(DOCUMENT_FILE).spawn().map_err(failed)?;
    let mut output = BufReader::new(child.stdout.take().ok_or_else(|| failed(RENDERER))?);
    while !output.fill_buf().map_err(failed)?.is_empty() {
        pages.add(&read_graymap(&mut output).ok_or(FaxJobError::Unreadable)?)?;
    }
    let is_done = child.wait().map_err(failed)?.success() && pages.count > 0;
    is_done.then_some(()).ok_or(FaxJobError::Unreadable)
}

/// A binary PGM as the renderer writes it: three lines, then the pixels.
fn read_graymap(from: &mut impl BufRead) -> Option<GrayImage> {
    let mut header = String::new();
    for _ in 0..3 {
        from.by_ref().take(32).read_line(&mut header).ok()?;
    }
    let words: Vec<&str> = header.split_whitespace().collect();
    let ["P5", width, height, "255"] = words[..] else { return None };
    // The renderer rounds up.
    let side =
        |word: &str| word.parse().ok().filter(|side| (1..=RENDERED_PIXELS + 1).contains(side));
    let (width, height) = (side(width)?, side(height)?);
    let mut pixels = vec![0; width * height];
    from.read_exact(&mut pixels).ok()?;
    Some(GrayImage { width, height, pixel_aspect: 1.0, pixels })
}
