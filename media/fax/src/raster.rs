//! A gray picture becomes a fax page: upright, as large as fits A4, and black or white.

/// T.4 §2: 215 mm.
pub(crate) const ROW_PIXELS: usize = 1_728;
pub(crate) const FINE_DPI: [u32; 2] = [204, 196];
pub(crate) const PIXELS_MAX: usize = 50_000_000;
/// A4, across and down.
const PAPER_INCHES: [f32; 2] = [210.0 / 25.4, 297.0 / 25.4];
/// Darker than this is black whatever is around it.
const BLACK_BELOW: u8 = 48;
/// Else a pixel is black if it has less than this share of the brightness around it. So text stays
/// readable in a coloured cell and on a photograph's gray paper.
const INK_PERCENT_MAX: usize = 88;
/// How far that reaches: 2 mm, wider than a stroke.
const AROUND_PIXELS: usize = 16;

#[derive(Debug)]
pub(crate) struct GrayImage {
    pub(crate) width: usize,
    pub(crate) height: usize,
    /// A pixel's height by its width.
    pub(crate) pixel_aspect: f32,
    /// Row after row; 0 is black.
    pub(crate) pixels: Vec<u8>,
}

/// For each of `to` pixels, the range of the `from` pixels that it covers.
fn spans(from: usize, to: usize) -> Vec<(usize, usize)> {
    let edge = |at: usize| (at * from + to / 2) / to;
    let span = |at| {
        let start = edge(at).min(from - 1);
        (start, edge(at + 1).max(start + 1))
    };
    (0..to).map(span).collect()
}

/// Which of these pixels, row after row, are black.
fn ink(grays: &[u8], width: usize) -> impl Iterator<Item = bool> {
    // At each corner, the sum of everything above it and left of it.
    let (height, stride) = (grays.len() / width, width + 1);
    let mut sums = vec![0_u32; stride * (height + 1)];
    for (y, row) in grays.chunks(width).enumerate() {
        let mut so_far = 0;
        for (x, gray) in row.iter().enumerate() {
            so_far += u32::from(*gray);
            sums[(y + 1) * stride + x + 1] = sums[y * stride + x + 1] + so_far;
        }
    }
    grays.iter().enumerate().map(move |(at, gray)| {
        let around =
            |at: usize, end| (at.saturating_sub(AROUND_PIXELS), (at + AROUND_PIXELS + 1).min(end));
        let ((left, right), (top, bottom)) =
            (around(at % width, width), around(at / width, height));
        let above = |y: usize| sums[y * stride + right] - sums[y * stride + left];
        let (sum, count) = ((above(bottom) - above(top)) as usize, (right - left) * (bottom - top));
        *gray < BLACK_BELOW || usize::from(*gray) * count * 100 < sum * INK_PERCENT_MAX
    })
}

impl GrayImage {
    /// By a quarter, clockwise.
    fn turned(&self) -> Self {
        let (width, height) = (self.height, self.width);
        let column = |x| self.pixels.iter().skip(x).step_by(self.width).rev().copied();
        let pixels = (0..self.width).flat_map(column).collect();
        Self { width, height, pixel_aspect: self.pixel_aspect.recip(), pixels }
    }

    /// Rows of [`ROW_PIXELS`] bits, 1 for black. It has at least one pixel.
    pub(crate) fn to_bits(&self) -> Vec<u8> {
        let extent = |one: &Self| [one.width as f32, one.height as f32 * one.pixel_aspect];
        let turned = (extent(self)[0] > extent(self)[1]).then(|| self.turned());
        let image = turned.as_ref().unwrap_or(self);
        let size = extent(image);
        let scale = (PAPER_INCHES[0] / size[0]).min(PAPER_INCHES[1] / size[1]);
        let [across, down] =
            [0, 1].map(|at| ((size[at] * scale * FINE_DPI[at] as f32).round() as usize).max(1));
        let (columns, margin) = (spans(image.width, across), (ROW_PIXELS - across) / 2);
        let (mut grays, mut sums) = (Vec::with_capacity(across * down), vec![0; image.width + 1]);
        for (top, bottom) in spans(image.height, down) {
            // For each column, sum all pixels to its left in the source rows that this row covers.
            sums.fill(0);
            for row in image.pixels[top * image.width..bottom * image.width].chunks(image.width) {
                let mut so_far = 0;
                for (sum, pixel) in sums[1..].iter_mut().zip(row) {
                    so_far += usize::from(*pixel);
                    *sum += so_far;
                }
            }
            grays.extend(columns.iter().map(|(left, right)| {
                ((sums[*right] - sums[*left]) / ((right - left) * (bottom - top))) as u8
            }));
        }
        let mut bits = vec![0; down * ROW_PIXELS / 8];
        for (at, _) in ink(&grays, across).enumerate().filter(|(_, is_black)| *is_black) {
            let x = margin + at % across;
            bits[(at / across * ROW_PIXELS + x) / 8] |= 0x80 >> (x % 8);
        }
        bits
    }
}
