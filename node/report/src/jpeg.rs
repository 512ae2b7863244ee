//! The markers of a JPEG (ITU-T T.81, annex B): its size, and whether it is complete and of a kind
//! that both PDF readers and Word show. The pixels are not decoded.

/// A reader of the report has to hold the decoded picture in memory.
const PIXELS_MAX: u32 = 100_000_000;

const QUANTISATION_TABLES: u8 = 0xDB;
const START_OF_SCAN: u8 = 0xDA;
const END_OF_IMAGE: u8 = 0xD9;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Jpeg<'a> {
    /// Without anything that followed the end of the image.
    pub(crate) bytes: &'a [u8],
    pub(crate) width: u16,
    pub(crate) height: u16,
    pub(crate) grey: bool,
}

impl<'a> Jpeg<'a> {
    pub(crate) fn read(bytes: &'a [u8]) -> Option<Self> {
        let mut rest = bytes.strip_prefix(&[0xFF, 0xD8])?;
        let (mut frame, mut has_tables, mut has_scan) = (None, false, false);
        loop {
            rest = rest.strip_prefix(&[0xFF])?;
            let (&marker, after) = rest.split_first()?;
            if marker == 0xFF {
                continue;
            }
            if marker == END_OF_IMAGE {
                let bytes = bytes.get(..bytes.len() - after.len())?;
                return frame.filter(|_| has_scan).map(|frame| Self { bytes, ..frame });
            }
            let length = usize::from(u16::from_be_bytes(*after.first_chunk()?));
            let segment = after.get(2..length)?;
            rest = after.get(length..)?;
            match marker {
                // Baseline, extended and progressive frames with Huffman codes.
                0xC0..=0xC2 if frame.is_none() => frame = Some(Self::frame(segment)?),
                QUANTISATION_TABLES => has_tables = true,
                START_OF_SCAN if has_tables && frame.is_some() => {
                    has_scan = true;
                    rest = after_scan(rest)?;
                }
                // Huffman tables, the restart interval, applications' data and comments.
                0xC4 | 0xDD | 0xE0..=0xEF | 0xFE => {}
                _ => return None,
            }
        }
    }

    fn frame(segment: &[u8]) -> Option<Self> {
        let [8, h0, h1, w0, w1, count @ (1 | 3), ref components @ ..] = *segment else {
            return None;
        };
        let (width, height) = (u16::from_be_bytes([w0, w1]), u16::from_be_bytes([h0, h1]));
        let pixels = u32::from(width) * u32::from(height);
        (components.len() == 3 * usize::from(count) && (1..=PIXELS_MAX).contains(&pixels))
            .then_some(Self { bytes: &[], width, height, grey: count == 1 })
    }
}

/// Skips coded data, in which 0xFF is followed only by zero, fill or a restart marker.
fn after_scan(data: &[u8]) -> Option<&[u8]> {
    let is_marker = |pair: &[u8]| matches!(pair, [0xFF, 0x01..=0xCF | 0xD8..=0xFE]);
    data.get(data.windows(2).position(is_marker).filter(|&length| length > 0)?..)
}
