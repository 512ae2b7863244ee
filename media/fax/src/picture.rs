//! A JPEG or a PNG as a PDF. PDF has both codings, so only their headers are read here, and the
//! renderer decodes them like any other document.

use pdf_writer::types::Predictor;
use pdf_writer::{Filter, Name};
use weir_media_rules::fax::{FAX_PAGES_MAX, FaxJobError};

use crate::pdf::ImagePdf;
use crate::raster::PIXELS_MAX;

pub(crate) const JPEG_START: &[u8] = b"\xff\xd8\xff";
pub(crate) const PNG_START: &[u8] = b"\x89PNG\r\n\x1a\n";
/// Square pixels; the page is scaled to the paper afterwards.
const DPI: [u32; 2] = [200; 2];
/// A picture so many times as high as wide is longer than any telephone's screen.
const LONG_PICTURE_WIDTHS: u32 = 3;
/// From gray or colour with its opacity to gray on white paper.
const GRAY_ON_WHITE: &str = "{ exch 1 exch sub mul 1 exch sub }";
const COLOUR_ON_WHITE: &str =
    "{ 4 1 roll 0.114 mul exch 0.587 mul add exch 0.299 mul add 1 exch sub mul 1 exch sub }";

fn checked(size: [u32; 2]) -> Result<[u32; 2], FaxJobError> {
    match u64::from(size[0]) * u64::from(size[1]) {
        0 => Err(FaxJobError::Unreadable),
        pixels if pixels > PIXELS_MAX as u64 => Err(FaxJobError::TooManyPixels),
        _ => Ok(size),
    }
}

/// The rows of a page, and the first row of each. A long screenshot would shrink to a strip, so it
/// is cut into pages that overlap by a line or two.
fn cuts([width, height]: [u32; 2]) -> Result<(u32, Vec<u32>), FaxJobError> {
    if height / width < LONG_PICTURE_WIDTHS {
        return Ok((height, vec![0]));
    }
    let rows = width * 297 / 210;
    let (step, overlap) = (rows - rows / 20, rows / 20);
    match (height - overlap).div_ceil(step) {
        pages if pages > FAX_PAGES_MAX => Err(FaxJobError::TooManyPages),
        pages => Ok((rows, (0..pages).map(|page| page * step).collect())),
    }
}

/// Its size and the number of its components, if it is whole.
fn jpeg_frame(file: &[u8]) -> Option<([u32; 2], u8)> {
    let mut rest = file.get(2..)?;
    loop {
        match *rest {
            [0xff, 0xff, ..] => rest = &rest[1..],
            [0xff, 0xc0..=0xc2, _, _, 8, h0, h1, w0, w1, components, ..] => {
                let size = [[w0, w1], [h0, h1]].map(|one| u16::from_be_bytes(one).into());
                return rest.windows(2).any(|end| end == b"\xff\xd9").then_some((size, components));
            }
            [0xff, _, high, low, ..] => {
                rest = rest.get(2 + usize::from(u16::from_be_bytes([high, low]))..)?;
            }
            _ => return None,
        }
    }
}

pub(crate) fn of_jpeg(file: &[u8]) -> Result<Vec<u8>, FaxJobError> {
    let frame = jpeg_frame(file).filter(|(_, components)| matches!(components, 1 | 3));
    let ((size, components), mut pdf) = (frame.ok_or(FaxJobError::Unreadable)?, ImagePdf::new());
    let (rows, tops) = cuts(checked(size)?)?;
    pdf.windows(size, DPI, rows, &tops, file, |image| {
        let space = image.bits_per_component(8).color_space();
        if components == 1 {
            space.device_gray()
        } else {
            space.device_rgb()
        }
        image.filter(Filter::DctDecode);
    });
    Ok(pdf.finish())
}

#[derive(Default)]
struct PngChunks<'a> {
    header: &'a [u8],
    palette: &'a [u8],
    opacities: &'a [u8],
    data: Vec<u8>,
}

impl<'a> PngChunks<'a> {
    /// `None`: the file is cut short.
    fn read(file: &'a [u8]) -> Option<Self> {
        let (mut rest, mut chunks) = (file.get(PNG_START.len()..)?, Self::default());
        loop {
            let (length, after) = rest.split_first_chunk()?;
            let (name, after) = after.split_first_chunk::<4>()?;
            let (body, after) = after.split_at_checked(u32::from_be_bytes(*length) as usize)?;
            match name {
                b"IHDR" => chunks.header = body,
                b"PLTE" => chunks.palette = body,
                b"tRNS" => chunks.opacities = body,
                b"IDAT" => chunks.data.extend(body),
                b"IEND" => return Some(chunks),
                _ => {}
            }
            rest = after.get(4..)?;
        }
    }

    fn palette_on_white(&self) -> Vec<u8> {
        let on_white = |(at, value): (usize, &u8)| {
            let opacity = u16::from(self.opacities.get(at / 3).copied().unwrap_or(255));
            u8::try_from(255 - u16::from(255 - value) * opacity / 255).unwrap_or(255)
        };
        let mut palette: Vec<u8> = self.palette.iter().enumerate().map(on_white).collect();
        palette.resize(256 * 3, 255);
        palette
    }
}

pub(crate) fn of_png(file: &[u8]) -> Result<Vec<u8>, FaxJobError> {
    let chunks = PngChunks::read(file).ok_or(FaxJobError::Unreadable)?;
    // The last byte says that it is not interlaced, which PDF does not know.
    let [w0, w1, w2, w3, h0, h1, h2, h3, bits @ (1 | 2 | 4 | 8 | 16), kind, 0, 0, 0] =
        *chunks.header
    else {
        return Err(FaxJobError::Unreadable);
    };
    let size = checked([[w0, w1, w2, w3], [h0, h1, h2, h3]].map(u32::from_be_bytes))?;
    let mut pdf = ImagePdf::new();
    let (components, to_gray) = match kind {
        0 | 3 => (1_u8, None),
        2 => (3, None),
        4 => (2, Some(pdf.function(2, GRAY_ON_WHITE))),
        6 => (4, Some(pdf.function(4, COLOUR_ON_WHITE))),
        _ => return Err(FaxJobError::Unreadable),
    };
    let (rows, tops) = cuts(size)?;
    pdf.windows(size, DPI, rows, &tops, &chunks.data, |image| {
        let space = image.bits_per_component(bits.into()).color_space();
        match (kind, to_gray) {
            (_, Some(function)) => {
                let names = [b"A", b"B", b"C", b"D"].map(|name| Name(name));
                let mut space = space.device_n(names.into_iter().take(components.into()));
                space.alternate_color_space().device_gray();
                space.tint_ref(function);
            }
            (0, _) => space.device_gray(),
            (3, _) => space.indexed(Name(b"DeviceRGB"), 255, &chunks.palette_on_white()),
            _ => space.device_rgb(),
        }
        image.filter(Filter::FlateDecode);
        let mut coding = image.decode_parms();
        coding.predictor(Predictor::PngOptimum).colors(components.into());
        coding.bits_per_component(bits.into()).columns(size[0].cast_signed());
    });
    Ok(pdf.finish())
}
