//! Pages for the fax stories, and their judge. A page is a grid of black and white cells that
//! follows from a seed; poppler and libtiff's tools say what a file shows.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use weir_tests::program::run;

const COLUMNS: usize = 12;
const ROWS: usize = 16;
/// The pixels in one row of a fax.
const PIXELS: usize = 1_728;

fn is_black(seed: usize, column: usize, row: usize) -> bool {
    (column * 7 + row * row * 3 + column * row + seed * 5) % 11 < 4
}

/// A page as a sender has it, or as it came out.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Bitmap {
    pub(super) width: usize,
    pub(super) height: usize,
    black: Vec<bool>,
}

impl Bitmap {
    /// With single pixels among the cells, so that no lost byte goes unseen.
    pub(crate) fn drawn(seed: usize, height: usize) -> Self {
        let pixel = |at: usize| {
            let (x, y) = (at % PIXELS, at / PIXELS);
            is_black(seed, x * COLUMNS / PIXELS, y * ROWS / height)
                != (x == (y * 37 + seed) % PIXELS)
        };
        Self { width: PIXELS, height, black: (0..PIXELS * height).map(pixel).collect() }
    }

    /// Whether the middle of each cell is as the seed says. The grid is `share` of the width.
    pub(super) fn shows(&self, seed: usize, share: f64) -> bool {
        (0..COLUMNS * ROWS).all(|cell| {
            let (column, row) = (cell % COLUMNS, cell / COLUMNS);
            let across = (1.0 - share) / 2.0 + share * (column as f64 + 0.5) / COLUMNS as f64;
            let (x, y) =
                ((across * self.width as f64) as usize, (2 * row + 1) * self.height / (2 * ROWS));
            let around = [x - 3, x, x + 3].map(|x| self.black[y * self.width + x]);
            (around.iter().filter(|black| **black).count() >= 2) == is_black(seed, column, row)
        })
    }

    pub(super) fn has_ink(&self) -> bool {
        self.black.contains(&true)
    }

    fn packed(&self) -> Vec<u8> {
        let byte = |bits: &[bool]| bits.iter().fold(0, |byte, bit| byte << 1 | u8::from(*bit));
        self.black.chunks(8).map(byte).collect()
    }
}

/// Uncompressed, at 204 by `rows_per_inch`.
pub(crate) fn tiff(pages: &[Bitmap], rows_per_inch: u32) -> Vec<u8> {
    let mut file = b"II*\0".to_vec();
    for page in pages {
        let (data, start) = (page.packed(), file.len() as u32 + 4);
        let (length, rows) = (data.len() as u32, page.height as u32);
        let fractions = start + length;
        file.extend((fractions + 16).to_le_bytes());
        file.extend(data);
        file.extend([204, 1, rows_per_inch, 1].map(u32::to_le_bytes).concat());
        let (short, long, fraction) = (3_u16, 4, 5);
        let tags = [
            (256_u16, long, page.width as u32),
            (257, long, rows),
            (258, short, 1),
            (259, short, 1),
            (262, short, 0),
            (273, long, start),
            (278, long, rows),
            (279, long, length),
            (282, fraction, fractions),
            (283, fraction, fractions + 8),
            (296, short, 2),
        ];
        file.extend((tags.len() as u16).to_le_bytes());
        for (tag, kind, value) in tags {
            file.extend([tag, kind, 1, 0].map(u16::to_le_bytes).concat());
            file.extend(value.to_le_bytes());
        }
    }
    [file, vec![0; 4]].concat()
}

/// A4 pages with these contents, and a Chinese font that is named and not embedded.
pub(super) fn pdf_of(contents: &[String], (width, height): (u32, u32)) -> Vec<u8> {
    let kids: String = (0..contents.len()).map(|nth| format!("{} 0 R ", 4 + 2 * nth)).collect();
    let mut objects = vec![
        "<< /Type /Catalog /Pages 2 0 R >>".to_owned(),
        format!("<< /Type /Pages /Kids [{kids}] /Count {} >>", contents.len()),
        "<< /Type /Font /Subtype /Type0 /BaseFont /STSong-Light /Encoding /UniGB-UCS2-H \
         /DescendantFonts [<< /Type /Font /Subtype /CIDFontType0 /BaseFont /STSong-Light \
         /CIDSystemInfo << /Registry (Adobe) /Ordering (GB1) /Supplement 2 >> >>] >>"
            .to_owned(),
    ];
    for content in contents {
        objects.push(format!(
            "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 {width} {height}] /Contents {} 0 R \
             /Resources << /Font << /Song 3 0 R >> >> >>",
            objects.len() + 2
        ));
        objects.push(format!("<< /Length {} >>\nstream\n{content}\nendstream", content.len()));
    }
    let (mut file, mut table) = ("%PDF-1.4\n".to_owned(), "0000000000 65535 f \n".to_owned());
    for (number, object) in (1..).zip(&objects) {
        table += &format!("{:010} 00000 n \n", file.len());
        file += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    let (count, start) = (objects.len() + 1, file.len());
    format!(
        "{file}xref\n0 {count}\n{table}trailer\n<< /Size {count} /Root 1 0 R >>\nstartxref\n\
             {start}\n%%EOF\n"
    )
    .into()
}

pub(super) const A4: (u32, u32) = (595, 842);
/// What A4 takes of a fax's 215 mm.
pub(super) const A4_SHARE: f64 = 210.0 / 215.15;

/// The grid of a seed over an A4 page, in the red of a document's head.
pub(super) fn grid(seed: usize) -> String {
    let cells = (0..COLUMNS * ROWS).map(|cell| (cell % COLUMNS, cell / COLUMNS));
    let black = cells.filter(|(column, row)| is_black(seed, *column, *row));
    let drawn: String = black.map(|(x, y)| format!("{x} {} 1 1 re f\n", ROWS - 1 - y)).collect();
    format!("0 g {} 0 0 {} 0 0 cm\n{drawn}", 595.0 / COLUMNS as f64, 842.0 / ROWS as f64)
}

pub(crate) fn pdf(seeds: &[usize]) -> Vec<u8> {
    pdf_of(&seeds.iter().copied().map(grid).collect::<Vec<_>>(), A4)
}

/// At half the size, with opacity: white is a transparent black. Its data is not compressed.
pub(super) fn png(page: &Bitmap) -> Vec<u8> {
    let pixel = |black: &bool| [0, 0, 0, if *black { 255 } else { 0 }];
    let row = |row: &[bool]| {
        [0].into_iter().chain(row.iter().step_by(2).flat_map(pixel)).collect::<Vec<u8>>()
    };
    let (mut data, (mut low, mut high)) = (vec![0x78, 0x01], (1_u32, 0_u32));
    for row in page.black.chunks(page.width).step_by(2).map(row) {
        let length = row.len() as u16;
        data.extend([&[0], &length.to_le_bytes()[..], &(!length).to_le_bytes(), &row].concat());
        for byte in row {
            low = (low + u32::from(byte)) % 65_521;
            high = (high + low) % 65_521;
        }
    }
    data.extend([1, 0, 0, 255, 255].into_iter().chain((high << 16 | low).to_be_bytes()));
    let size =
        [page.width, page.height].map(|side| (side.div_ceil(2) as u32).to_be_bytes()).concat();
    // Nobody here looks at the checksums of chunks.
    let chunk = |name: &[u8], body: &[u8]| {
        [&(body.len() as u32).to_be_bytes(), name, body, &[0; 4]].concat()
    };
    let header = chunk(b"IHDR", &[&size[..], &[8, 6, 0, 0, 0]].concat());
    [b"\x89PNG\r\n\x1a\n".to_vec(), header, chunk(b"IDAT", &data), chunk(b"IEND", &[])].concat()
}

fn text(path: &Path) -> &str {
    path.to_str().unwrap_or_default()
}

fn bitmap(file: &[u8]) -> Result<Bitmap> {
    let mut lines = file.splitn(3, |byte| *byte == b'\n');
    ensure!(lines.next() == Some(b"P4"), "no bitmap");
    let size = String::from_utf8_lossy(lines.next().context("no size")?);
    let (width, height) = size.split_once(' ').context("no size")?;
    let (width, height): (usize, usize) = (width.parse()?, height.parse()?);
    let rows = lines.next().context("no pixels")?.chunks(width.div_ceil(8));
    let black =
        rows.flat_map(|row| (0..width).map(|x| row[x / 8] & 0x80 >> (x % 8) != 0)).collect();
    Ok(Bitmap { width, height, black })
}

/// The bitmaps that a tool of poppler writes.
async fn written_by(tool: &str, options: &[&str], pdf: &Path) -> Result<Vec<Bitmap>> {
    let folder = tempfile::tempdir()?;
    let root = folder.path().join("page");
    run(tool, options.iter().copied().chain([text(pdf), text(&root)])).await?.ended_with(0)?;
    let mut files: Vec<PathBuf> =
        std::fs::read_dir(&folder)?.flatten().map(|file| file.path()).collect();
    files.sort();
    files.iter().map(|file| bitmap(&std::fs::read(file)?)).collect()
}

/// As a reader shows the pages, at 100 pixels an inch.
pub(super) async fn rendered(pdf: &Path) -> Result<Vec<Bitmap>> {
    written_by("pdftoppm", &["-mono", "-r", "100"], pdf).await
}

/// The pixels that a PDF holds.
pub(super) async fn images(pdf: &Path) -> Result<Vec<Bitmap>> {
    written_by("pdfimages", &[], pdf).await
}

/// What a fax machine has printed.
pub(super) async fn printed(tiff: &Path) -> Result<Vec<Bitmap>> {
    let pdf = tiff.with_extension("pdf");
    run("tiff2pdf", ["-z", "-n", "-o", text(&pdf), text(tiff)]).await?.ended_with(0)?;
    images(&pdf).await
}
