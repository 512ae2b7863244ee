//! Writes laid-out pages as PDF 1.7, with the glyphs that they use (ISO 32000-1, section 9.7).

use std::collections::BTreeMap;
use std::io::Write;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::types::{
    CidFontType, FontFlags, LineJoinStyle, SystemInfo, TextRenderingMode, UnicodeCmap,
};
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str, TextStr};
use subsetter::GlyphRemapper;

use crate::chart::{Pen, Stroke};
use crate::font::Font;
use crate::jpeg::Jpeg;
use crate::layout::{self, Block, Shape};
use crate::style::{self, Ink, PAGE_HEIGHT, PAGE_WIDTH};
use crate::{Report, ReportError, text};

const FONT_RESOURCE: Name<'_> = Name(b"F");
const IDENTITY: SystemInfo<'_> =
    SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };
const RED: [f32; 3] = [0.8, 0.0, 0.0];

/// The report as PDF. `font` is the file at [`FONT_PATH`](crate::FONT_PATH), or another TrueType
/// font with a `cmap` of format 12.
pub fn pdf(report: &Report, font: &[u8]) -> Result<Vec<u8>, ReportError> {
    let font = Font::read(font).ok_or(ReportError::Font)?;
    let mut writer = Writer { file: Pdf::new(), next_id: Ref::new(1), codes: BTreeMap::new() };
    let [catalog, info, tree, font_id] = writer.ids();
    let pages = layout::pages(report, &font)?;
    let pages = pages.iter().map(|blocks| writer.page(blocks, tree, &font, font_id));
    let pages = pages.collect::<Result<Vec<Ref>, _>>()?;
    writer.embed(&font, font_id)?;

    let mut file = writer.file;
    file.pages(tree).count(pages.len() as i32).kids(pages);
    file.catalog(catalog).pages(tree).lang(TextStr(style::language_tag(report)));
    file.document_info(info)
        .title(TextStr(&text::single_line(&report.title)))
        .producer(TextStr("Weir"));
    Ok(file.finish())
}

/// How many letters of the report this font would print as their codes.
pub fn missing_letters(report: &Report, font: &[u8]) -> Result<usize, ReportError> {
    let font = Font::read(font).ok_or(ReportError::Font)?;
    let count = |block: &Block<'_>| match &block.shape {
        Shape::Line { text, .. } => text.matches("[U+").count(),
        _ => 0,
    };
    Ok(layout::pages(report, &font)?.iter().flatten().map(count).sum())
}

struct Writer {
    file: Pdf,
    next_id: Ref,
    /// Each letter has its own code, so letters that share a glyph are still copied correctly.
    codes: BTreeMap<char, u16>,
}

impl Writer {
    fn ids<const N: usize>(&mut self) -> [Ref; N] {
        std::array::from_fn(|_| self.next_id.bump())
    }

    fn page(
        &mut self,
        blocks: &[Block<'_>],
        tree: Ref,
        face: &Font<'_>,
        font: Ref,
    ) -> Result<Ref, ReportError> {
        let mut content = Content::new();
        let mut pictures = Vec::new();
        for block in blocks {
            let Block { left, width, height, .. } = *block;
            let bottom = PAGE_HEIGHT - block.top - height;
            content.save_state();
            match &block.shape {
                Shape::Line { text, size, ink } => {
                    let baseline = bottom + height / 2.0 - 0.35 * size;
                    let letters: Vec<char> = text.chars().collect();
                    let runs =
                        letters.chunk_by(|one, next| face.is_raised(*one) == face.is_raised(*next));
                    let runs = runs.map(|run| {
                        Ok((run.iter().all(|one| face.is_raised(*one)), self.encode(run)?))
                    });
                    let runs = runs.collect::<Result<Vec<_>, ReportError>>()?;
                    show(&mut content, &runs, left, baseline, *size, *ink);
                }
                Shape::Picture(picture) => {
                    let name = format!("P{}", pictures.len());
                    content.transform([width, 0.0, 0.0, height, left, bottom]);
                    content.x_object(Name(name.as_bytes()));
                    pictures.push((name, self.picture(picture)));
                }
                Shape::Cell { shaded } => {
                    content.set_line_width(0.5).set_fill_gray(if *shaded { 0.92 } else { 1.0 });
                    content.rect(left, bottom, width, height).fill_nonzero_and_stroke();
                }
                Shape::Stroke(stroke) => draw(&mut content, stroke, left, bottom),
                Shape::RedRule => {
                    content.set_fill_color_space(Name(b"DeviceRGB")).set_fill_color(RED);
                    content.rect(left, bottom + height * 0.6, width, 1.5).fill_nonzero();
                }
            }
            content.restore_state();
        }
        let [id, content_id] = self.ids();
        self.compressed(content_id, &content.finish())?;
        let mut page = self.file.page(id);
        page.parent(tree).media_box(Rect::new(0.0, 0.0, PAGE_WIDTH, PAGE_HEIGHT));
        let mut resources = page.contents(content_id).resources();
        resources.fonts().pair(FONT_RESOURCE, font);
        resources.x_objects().pairs(pictures.iter().map(|(name, id)| (Name(name.as_bytes()), *id)));
        Ok(id)
    }

    fn encode(&mut self, text: &[char]) -> Result<Vec<u8>, ReportError> {
        let mut encoded = Vec::new();
        for &letter in text {
            let next = u16::try_from(self.codes.len() + 1).map_err(|_| ReportError::Font)?;
            encoded.extend(self.codes.entry(letter).or_insert(next).to_be_bytes());
        }
        Ok(encoded)
    }

    fn picture(&mut self, picture: &Jpeg<'_>) -> Ref {
        let [id] = self.ids();
        let mut image = self.file.image_xobject(id, picture.bytes);
        image.filter(Filter::DctDecode);
        image.width(picture.width.into()).height(picture.height.into()).bits_per_component(8);
        image.color_space_name(Name(if picture.grey { b"DeviceGray" } else { b"DeviceRGB" }));
        id
    }

    fn compressed(&mut self, id: Ref, bytes: &[u8]) -> Result<(), ReportError> {
        self.file.stream(id, &deflate(bytes)?).filter(Filter::FlateDecode);
        Ok(())
    }

    fn embed(&mut self, font: &Font<'_>, id: Ref) -> Result<(), ReportError> {
        let mut letters: Vec<(u16, char)> = self.codes.iter().map(|(l, c)| (*c, *l)).collect();
        letters.sort_unstable();
        let mut glyphs = GlyphRemapper::new();
        let mut glyph_of_code = vec![0, 0];
        let mut unicode = UnicodeCmap::new(Name(b"Custom"), IDENTITY);
        for &(code, letter) in &letters {
            glyph_of_code.extend(glyphs.remap(font.glyph(letter).unwrap_or(0)).to_be_bytes());
            unicode.pair(code, letter);
        }
        let subset = subsetter::subset(font.bytes, 0, &glyphs).map_err(|_| ReportError::Font)?;
        let name = subset_name(&subset);
        let name = Name(name.as_bytes());

        let [cid_id, descriptor_id, subset_id, glyphs_id, unicode_id] = self.ids();
        self.compressed(glyphs_id, &glyph_of_code)?;
        self.compressed(unicode_id, &unicode.finish())?;
        self.file
            .stream(subset_id, &deflate(&subset)?)
            .filter(Filter::FlateDecode)
            .pair(Name(b"Length1"), subset.len() as i32);
        self.file
            .type0_font(id)
            .base_font(name)
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(cid_id)
            .to_unicode(unicode_id);
        let mut cid = self.file.cid_font(cid_id);
        cid.subtype(CidFontType::Type2).base_font(name).system_info(IDENTITY);
        cid.font_descriptor(descriptor_id).cid_to_gid_map_stream(glyphs_id);
        cid.widths().consecutive(1, letters.iter().map(|&(_, letter)| font.width(letter) * 1e3));
        cid.finish();
        let [left, bottom, right, top] = font.bounds.map(|ems| ems * 1e3);
        let mut descriptor = self.file.font_descriptor(descriptor_id);
        descriptor.name(name).flags(FontFlags::SYMBOLIC).bbox(Rect::new(left, bottom, right, top));
        // The usual proportions of a Chinese font; readers draw their selection by them.
        descriptor.italic_angle(0.0).ascent(880.0).descent(-120.0).cap_height(710.0).stem_v(80.0);
        descriptor.font_file2(subset_id);
        Ok(())
    }
}

fn draw(content: &mut Content, stroke: &Stroke, left: f32, top: f32) {
    let [red, green, blue] = stroke.colour.map(|part| f32::from(part) / 255.0);
    content.set_fill_rgb(red, green, blue).set_stroke_rgb(red, green, blue);
    content.set_line_width(stroke.pen.width()).set_line_join(LineJoinStyle::RoundJoin);
    if stroke.pen == Pen::Dashed {
        content.set_dash_pattern([3.0, 2.0], 0.0);
    }
    for (nth, (x, y)) in stroke.points.iter().enumerate() {
        match nth {
            0 => content.move_to(left + x, top - y),
            _ => content.line_to(left + x, top - y),
        };
    }
    match stroke.pen {
        Pen::Fill => content.fill_nonzero(),
        Pen::Solid(_) | Pen::Dashed => content.stroke(),
    };
}

/// `runs`: codes of letters, and whether they are raised.
fn show(content: &mut Content, runs: &[(bool, Vec<u8>)], x: f32, y: f32, size: f32, ink: Ink) {
    if ink == Ink::Title {
        let [red, green, blue] = RED;
        content.set_fill_rgb(red, green, blue).set_stroke_rgb(red, green, blue);
    }
    if ink != Ink::Plain {
        // The font has one weight; an outline makes it bold.
        content.set_line_width(size / 36.0).set_text_rendering_mode(TextRenderingMode::FillStroke);
    }
    content.begin_text().next_line(x, y);
    for (is_raised, codes) in runs {
        let (scale, rise) = if *is_raised { (0.6, 0.35) } else { (1.0, 0.0) };
        content.set_font(FONT_RESOURCE, size * scale).set_rise(size * rise).show(Str(codes));
    }
    content.end_text();
}

/// Six capitals tell subsets apart when reports are merged (ISO 32000-1, section 9.6.4).
fn subset_name(subset: &[u8]) -> String {
    let mut crc = flate2::Crc::new();
    crc.update(subset);
    let capital = |place| char::from(b'A' + (crc.sum() / 26_u32.pow(place) % 26) as u8);
    (0..6).map(capital).chain("+Report".chars()).collect()
}

fn deflate(bytes: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::new(3));
    encoder.write_all(bytes)?;
    encoder.finish()
}
