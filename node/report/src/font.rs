//! The few tables of a TrueType font that setting text needs: `cmap`, `head`, `hhea` and `hmtx`.
//! Chinese and English need no shaping, so a letter is one glyph with one width.

const SUPERSCRIPTS: &str = "⁰¹²³⁴⁵⁶⁷⁸⁹";

/// The first font of a file or a collection.
pub(crate) struct Font<'a> {
    pub(crate) bytes: &'a [u8],
    /// The groups of `cmap` format 12, ascending: first letter, last letter and first glyph.
    groups: &'a [[u8; 12]],
    /// Width and left bearing; glyphs beyond the last have its width.
    metrics: &'a [[u8; 4]],
    units_per_em: f32,
    /// Left, bottom, right and top, in ems.
    pub(crate) bounds: [f32; 4],
}

impl<'a> Font<'a> {
    pub(crate) fn read(bytes: &'a [u8]) -> Option<Self> {
        table(bytes, b"glyf")?;
        let head = table(bytes, b"head")?;
        let units_per_em = f32::from(u16_at(head, 18).filter(|&units| units >= 16)?);
        let bound = |at| Some(f32::from(u16_at(head, at)?.cast_signed()) / units_per_em);
        let metrics_count = usize::from(u16_at(table(bytes, b"hhea")?, 34)?);
        let font = Self {
            bytes,
            groups: groups(table(bytes, b"cmap")?)?,
            metrics: table(bytes, b"hmtx")?.as_chunks().0.get(..metrics_count)?,
            units_per_em,
            bounds: [bound(36)?, bound(38)?, bound(40)?, bound(42)?],
        };
        // Missing letters are written with these.
        " [U+0123456789ABCDEF]".chars().all(|letter| font.glyph(letter).is_some()).then_some(font)
    }

    /// Whether it is a superscript digit that the font lacks, and is set as a small raised digit.
    pub(crate) fn is_raised(&self, letter: char) -> bool {
        SUPERSCRIPTS.contains(letter) && self.own_glyph(letter).is_none()
    }

    pub(crate) fn glyph(&self, letter: char) -> Option<u16> {
        self.own_glyph(letter).or_else(|| {
            let mut digits = SUPERSCRIPTS.chars().zip('0'..='9');
            self.own_glyph(digits.find(|(raised, _)| *raised == letter)?.1)
        })
    }

    fn own_glyph(&self, letter: char) -> Option<u16> {
        let code = u32::from(letter);
        let index = self.groups.partition_point(|group| u32_at(group, 4) < Some(code));
        let group = self.groups.get(index)?;
        let glyph = u32_at(group, 8)?.checked_add(code.checked_sub(u32_at(group, 0)?)?)?;
        u16::try_from(glyph).ok().filter(|&glyph| glyph != 0)
    }

    /// In ems.
    pub(crate) fn width(&self, letter: char) -> f32 {
        let glyph = usize::from(self.glyph(letter).unwrap_or(0));
        let metric = self.metrics.get(glyph).or(self.metrics.last());
        f32::from(metric.and_then(|metric| u16_at(metric, 0)).unwrap_or(0)) / self.units_per_em
    }
}

fn table<'a>(file: &'a [u8], tag: &[u8; 4]) -> Option<&'a [u8]> {
    let font = if file.starts_with(b"ttcf") { file.get(size_at(file, 12)?..)? } else { file };
    let records = font.get(12..)?.as_chunks::<16>().0.get(..usize::from(u16_at(font, 4)?))?;
    let record = records.iter().find(|record| record.starts_with(tag))?;
    file.get(size_at(record, 8)?..)?.get(..size_at(record, 12)?)
}

fn groups(cmap: &[u8]) -> Option<&[[u8; 12]]> {
    let records = cmap.get(4..)?.as_chunks::<8>().0.get(..usize::from(u16_at(cmap, 2)?))?;
    let mut subtables = records.iter().filter_map(|record| cmap.get(size_at(record, 4)?..));
    let subtable = subtables.find(|subtable| u16_at(subtable, 0) == Some(12))?;
    subtable.get(16..)?.as_chunks().0.get(..size_at(subtable, 12)?)
}

fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    Some(u16::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

fn size_at(bytes: &[u8], at: usize) -> Option<usize> {
    usize::try_from(u32_at(bytes, at)?).ok()
}
