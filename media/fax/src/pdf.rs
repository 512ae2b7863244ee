//! Fax pages as a PDF. Their Group 4 data goes in as it is and comes out again to be sent, so the
//! one stored file shows exactly what went over the line.

use pdf_writer::writers::ImageXObject;
use pdf_writer::{Content, Filter, Name, Pdf, Rect, Ref};

const POINTS_PER_INCH: f32 = 72.0;
/// Keys of our own in an image's dictionary, which readers pass over.
const DPI_KEYS: [&str; 2] = ["WeirDpiAcross", "WeirDpiDown"];
const STREAM_START: &[u8] = b">>\nstream\n";

/// Sizes are across, then down.
#[derive(Debug)]
pub(crate) struct CodedPage {
    pub(crate) size: [u32; 2],
    pub(crate) dpi: [u32; 2],
    pub(crate) data: Vec<u8>,
}

/// A PDF in which each page is one image.
pub(crate) struct ImagePdf {
    file: Pdf,
    next: Ref,
    pages: Vec<Ref>,
}

impl ImagePdf {
    const CATALOG: Ref = Ref::new(1);
    const TREE: Ref = Ref::new(2);

    pub(crate) fn new() -> Self {
        Self { file: Pdf::new(), next: Ref::new(3), pages: Vec::new() }
    }

    /// A PostScript function from so many components to one.
    pub(crate) fn function(&mut self, components: usize, code: &str) -> Ref {
        let id = self.next.bump();
        let mut function = self.file.post_script_function(id, code.as_bytes());
        function.domain([0.0, 1.0].repeat(components)).range([0.0, 1.0]);
        id
    }

    /// `describe` says how the data is coded.
    pub(crate) fn page(
        &mut self,
        size: [u32; 2],
        dpi: [u32; 2],
        data: &[u8],
        describe: impl FnOnce(&mut ImageXObject<'_>),
    ) {
        self.windows(size, dpi, size[1], &[0], data, describe);
    }

    /// An image over several pages, each of which shows `rows` of its rows from one of `tops` on.
    pub(crate) fn windows(
        &mut self,
        size: [u32; 2],
        dpi: [u32; 2],
        rows: u32,
        tops: &[u32],
        data: &[u8],
        describe: impl FnOnce(&mut ImageXObject<'_>),
    ) {
        let (image_id, name) = (self.next.bump(), Name(b"Page"));
        let points = |pixels: u32, axis: usize| pixels as f32 * POINTS_PER_INCH / dpi[axis] as f32;
        let (width, height) = (points(size[0], 0), points(rows, 1));
        for top in tops {
            let ([page_id, content_id], mut content) =
                ([(); 2].map(|()| self.next.bump()), Content::new());
            let bottom = points(top + rows, 1) - points(size[1], 1);
            content.transform([width, 0.0, 0.0, points(size[1], 1), 0.0, bottom]).x_object(name);
            self.file.stream(content_id, &content.finish());
            let mut page = self.file.page(page_id);
            page.parent(Self::TREE)
                .media_box(Rect::new(0.0, 0.0, width, height))
                .contents(content_id);
            page.resources().x_objects().pair(name, image_id);
            self.pages.push(page_id);
        }
        let mut image = self.file.image_xobject(image_id, data);
        image.width(size[0].cast_signed()).height(size[1].cast_signed());
        describe(&mut image);
    }

    pub(crate) fn finish(mut self) -> Vec<u8> {
        let count = i32::try_from(self.pages.len()).unwrap_or(i32::MAX);
        self.file.catalog(Self::CATALOG).pages(Self::TREE);
        self.file.pages(Self::TREE).kids(self.pages).count(count);
        self.file.finish()
    }
}

pub(crate) fn write(pages: &[CodedPage]) -> Vec<u8> {
    let mut pdf = ImagePdf::new();
    for CodedPage { size, dpi, data } in pages {
        pdf.page(*size, *dpi, data, |image| {
            image.bits_per_component(1).color_space().device_gray();
            image.filter(Filter::CcittFaxDecode);
            image.decode_parms().k(-1).columns(size[0].cast_signed()).rows(size[1].cast_signed());
            for (key, value) in DPI_KEYS.iter().zip(dpi) {
                image.pair(Name(key.as_bytes()), value.cast_signed());
            }
        });
    }
    pdf.finish()
}

/// The pages of a PDF that [`write`] has made; it reads no other.
pub(crate) fn read(mut rest: &[u8]) -> Vec<CodedPage> {
    let mut pages = Vec::new();
    while let Some(at) = rest.windows(STREAM_START.len()).position(|one| one == STREAM_START) {
        let (head, body) = rest.split_at(at + STREAM_START.len());
        let head = String::from_utf8_lossy(head);
        let number = |key: &str| -> Option<u32> {
            head.rsplit_once(&format!("/{key} "))?.1.split_whitespace().next()?.parse().ok()
        };
        let length = number("Length").map(|length| length as usize);
        let Some((data, after)) = length.and_then(|length| body.split_at_checked(length)) else {
            return Vec::new();
        };
        if let ([Some(width), Some(rows)], [Some(across), Some(down)]) =
            (["Width", "Height"].map(number), DPI_KEYS.map(number))
        {
            pages.push(CodedPage { size: [width, rows], dpi: [across, down], data: data.to_vec() });
        }
        rest = after;
    }
    pages
}
