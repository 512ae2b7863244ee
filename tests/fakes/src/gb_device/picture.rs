//! H.264 without an encoder: a picture of flat macroblocks. Each is skipped, predicted from an
//! equal neighbour, or written as raw samples (ITU-T H.264, 7.3.5).

use weir_fakes::head::Axes;

pub(crate) const FPS: u32 = 10;
const START: [u8; 4] = [0, 0, 0, 1];

/// Y, Cb and Cr.
type Cell = [u8; 3];

/// A sky of the camera's colour with a blinking corner, and on the water a buoy that moves against
/// the head's turn.
pub(crate) struct Scene<'a> {
    pub(crate) colour: &'a [f64],
    pub(crate) at: Axes,
    pub(crate) is_lit: bool,
}

impl Scene<'_> {
    /// `x` and `y` go from 0 to 1.
    fn cell(&self, x: f64, y: f64) -> Cell {
        let [pan, tilt, zoom] = self.at;
        let reach = 0.06 + zoom.max(0.0) * 0.1;
        let is_buoy = (x - 0.5 + pan * 0.45).abs() < reach && (y - 0.8 - tilt * 0.15).abs() < 0.09;
        let rgb: &[f64] = match (x, y) {
            (..0.25, ..0.25) if self.is_lit => &[255.0; 3],
            (_, ..0.6) => self.colour,
            _ if is_buoy => &[250.0, 210.0, 30.0],
            _ => &[30.0, 70.0, 90.0],
        };
        let mix =
            |base: f64, [r, g, b]: [f64; 3]| (base + r * rgb[0] + g * rgb[1] + b * rgb[2]) as u8;
        [
            mix(16.5, [0.257, 0.504, 0.098]),
            mix(128.5, [-0.148, -0.291, 0.439]),
            mix(128.5, [0.439, -0.368, -0.071]),
        ]
    }
}

#[derive(Default)]
struct Bits(Vec<bool>);

impl Bits {
    fn put(&mut self, value: usize, count: u32) -> &mut Self {
        self.0.extend((0..count).rev().map(|nth| (value >> nth) & 1 == 1));
        self
    }

    /// Exp-Golomb codes. A signed 0 is written like an unsigned one.
    fn codes(&mut self, values: &[usize]) -> &mut Self {
        for value in values {
            self.put(value + 1, 2 * (value + 1).ilog2() + 1);
        }
        self
    }

    fn align(&mut self) {
        self.0.resize(self.0.len().next_multiple_of(8), false);
    }

    fn unit(&mut self, header: u8) -> Vec<u8> {
        self.put(1, 1).align();
        let mut unit = [&START[..], &[header]].concat();
        for bits in self.0.chunks(8) {
            let byte = bits.iter().fold(0, |byte, bit| (byte << 1) | u8::from(*bit));
            if byte <= 3 && unit.ends_with(&[0, 0]) {
                unit.push(3);
            }
            unit.push(byte);
        }
        unit
    }
}

pub(crate) struct Encoder {
    columns: usize,
    rows: usize,
    shown: Vec<Cell>,
    since_key: usize,
    keys: usize,
}

impl Encoder {
    /// 320 × 176, or 160 × 96 for the second stream.
    pub(crate) fn new(is_second: bool) -> Self {
        let (columns, rows) = if is_second { (10, 6) } else { (20, 11) };
        Self { columns, rows, shown: Vec::new(), since_key: 0, keys: 0 }
    }

    /// In the form of Annex B. The first must be a key frame.
    pub(crate) fn frame(&mut self, scene: &Scene<'_>, is_key: bool) -> Vec<u8> {
        let middle = |nth: usize, count: usize| (nth as f64 + 0.5) / count as f64;
        let (columns, rows) = (self.columns, self.rows);
        let cell = |nth| scene.cell(middle(nth % columns, columns), middle(nth / columns, rows));
        let cells: Vec<Cell> = (0..columns * rows).map(cell).collect();
        let mut slice = Bits::default();
        if is_key {
            (self.since_key, self.keys) = (0, self.keys + 1);
            slice.codes(&[0, 7, 0]).put(0, 8).codes(&[self.keys % 2]).put(0, 2);
        } else {
            self.since_key += 1;
            slice.codes(&[0, 5, 0]).put(self.since_key % 256, 8).put(0, 3);
        }
        // No change of quantiser, and no deblocking.
        slice.codes(&[0, 1]);
        self.macroblocks(&mut slice, &cells, is_key);
        self.shown = cells;
        if !is_key {
            return slice.unit(0x41);
        }
        let (mut sps, mut pps) = (Bits::default(), Bits::default());
        sps.put(0x42_c01e, 24).codes(&[0, 4, 2, 1]).put(0, 1);
        sps.codes(&[columns - 1, rows - 1]).put(0b1100, 4);
        pps.codes(&[0, 0]).put(0, 2).codes(&[0, 0, 0]).put(0, 3).codes(&[0, 0, 0]).put(0b100, 3);
        [sps.unit(0x67), pps.unit(0x68), slice.unit(0x65)].concat()
    }

    fn macroblocks(&self, slice: &mut Bits, cells: &[Cell], is_key: bool) {
        let (mut skipped, mut is_raw) = (0, vec![false; cells.len()]);
        let intra = if is_key { 0 } else { 5 };
        for (nth, cell) in cells.iter().enumerate() {
            if !is_key {
                if self.shown[nth] == *cell {
                    skipped += 1;
                    continue;
                }
                slice.codes(&[std::mem::take(&mut skipped)]);
            }
            let left = (nth % self.columns > 0).then(|| nth - 1);
            let above = nth.checked_sub(self.columns);
            let equals = |other: Option<usize>| other.is_some_and(|other| cells[other] == *cell);
            if equals(left) || equals(above) {
                let (luma, chroma) = if equals(left) { (2, 1) } else { (1, 2) };
                slice.codes(&[intra + luma, chroma, 0]);
                // "No coefficients", in the table that the neighbours choose (9.2.1).
                let is_beside_raw = left.into_iter().chain(above).any(|other| is_raw[other]);
                let (code, length) = if is_beside_raw { (0b11, 6) } else { (1, 1) };
                slice.put(code, length);
            } else {
                is_raw[nth] = true;
                slice.codes(&[intra + 25]).align();
                for (sample, count) in cell.iter().zip([256, 64, 64]) {
                    (0..count).for_each(|_| _ = slice.put(usize::from(*sample), 8));
                }
            }
        }
        if skipped > 0 {
            slice.codes(&[skipped]);
        }
    }
}

/// Cuts `bytes` before each occurrence of `mark`.
fn cut<'a>(bytes: &'a [u8], mark: &[u8]) -> Vec<&'a [u8]> {
    let starts = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(mark));
    let edges: Vec<usize> = starts.chain([bytes.len()]).collect();
    edges.windows(2).map(|edge| &bytes[edge[0]..edge[1]]).collect()
}

pub(crate) fn units(frame: &[u8]) -> Vec<&[u8]> {
    cut(frame, &START)
}

/// Each frame must begin with an access unit delimiter.
pub(crate) fn frames_of_h265(film: &[u8]) -> Vec<Vec<u8>> {
    cut(film, &[0, 0, 0, 1, 0x46, 1]).into_iter().map(<[u8]>::to_vec).collect()
}
