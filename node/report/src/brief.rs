//! The first page of a report, for somebody who reads no other. What does not fit is counted
//! there and listed in full on the pages behind it.

use crate::chart::{CHART_HEIGHT, Chart};
use crate::style::{self, BODY_WIDTH, Ink, LINE_SPACING, PAGE_HEIGHT, TOP_MARGIN};
use crate::{Report, text};

/// The rest is left to a word processor, whose measures differ a little.
const FILLED_HEIGHT_MAX: f32 = PAGE_HEIGHT - 2.0 * TOP_MARGIN - 10.0;
pub(crate) const BULLET_WIDTH: f32 = 12.0;

/// What stands before a report's head and table, which then become its appendix.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Brief {
    pub subtitle: String,
    /// They share the first page, which has room for five, one of them with a chart.
    pub sections: Vec<Section>,
    /// They follow the first page, at any length.
    pub chapters: Vec<Section>,
    pub appendix_title: String,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Section {
    pub title: String,
    pub lead: Option<String>,
    pub chart: Option<Chart>,
    /// The most important first.
    pub items: Vec<Item>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub text: String,
    pub is_marked: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Role {
    Title,
    Subtitle,
    Heading,
    Lead,
    Item,
    MarkedItem,
    Remainder,
}

#[derive(Clone)]
pub(crate) enum Part<'a> {
    Paragraph(Role, String),
    Chart(&'a Chart),
}

impl Role {
    pub(crate) fn size(self) -> f32 {
        match self {
            Self::Title => 18.0,
            Self::Heading => 12.0,
            Self::Lead => 10.0,
            Self::Subtitle | Self::Item | Self::MarkedItem | Self::Remainder => 9.0,
        }
    }

    /// On the first page, a longer paragraph ends in an ellipsis.
    fn lines_max(self) -> usize {
        if matches!(self, Self::Title | Self::Subtitle) { 2 } else { 3 }
    }

    /// A subtitle has the red rule in this gap.
    pub(crate) fn gap_above(self) -> f32 {
        match self {
            Self::Subtitle => 10.0,
            Self::Heading => 7.0,
            _ => 1.0,
        }
    }

    pub(crate) fn ink(self) -> Ink {
        match self {
            Self::Title => Ink::Title,
            Self::Heading => Ink::Bold,
            _ => Ink::Plain,
        }
    }

    /// The mark survives a fax and a black-and-white printer.
    pub(crate) fn bullet(self) -> Option<(&'static str, Ink)> {
        match self {
            Self::Item => Some(("·", Ink::Bold)),
            Self::MarkedItem => Some(("▲", Ink::Title)),
            _ => None,
        }
    }

    pub(crate) fn indent(self) -> f32 {
        if self.bullet().is_some() || self == Self::Remainder { BULLET_WIDTH } else { 0.0 }
    }
}

impl Section {
    fn opening(&self) -> Vec<Part<'_>> {
        let mut parts = vec![Part::Paragraph(Role::Heading, self.title.clone())];
        parts.extend(self.lead.clone().map(|lead| Part::Paragraph(Role::Lead, lead)));
        parts.extend(self.chart.as_ref().map(Part::Chart));
        parts
    }
}

impl Item {
    fn part(&self) -> Part<'_> {
        let role = if self.is_marked { Role::MarkedItem } else { Role::Item };
        Part::Paragraph(role, self.text.clone())
    }
}

/// A letter's width in ems; `None` if the font lacks it.
pub(crate) type Widths<'a> = &'a dyn Fn(char) -> Option<f32>;

/// Parts as they stand on the first page.
#[derive(Default)]
struct Fitted<'a> {
    parts: Vec<Part<'a>>,
    height: f32,
    items: usize,
    is_clipped: bool,
}

impl<'a> Fitted<'a> {
    fn of(parts: Vec<Part<'a>>, widths: Widths<'_>) -> Self {
        let mut fitted = Self { parts, ..Self::default() };
        for part in &mut fitted.parts {
            let Part::Paragraph(role, words) = part else {
                fitted.height += CHART_HEIGHT;
                continue;
            };
            let (room, size) = (BODY_WIDTH - role.indent(), role.size());
            let wrap = |line: &str| text::wrap(line, room, |one| widths(one).unwrap_or(1.0) * size);
            *words = text::printable_lines(words, |one| widths(one).is_some()).join(" ");
            let lines = wrap(words);
            if lines.len() > role.lines_max() {
                let fitting = lines[..role.lines_max()].concat().chars().count();
                *words = words.chars().take(fitting.saturating_sub(4)).chain(['…']).collect();
                fitted.is_clipped = true;
            }
            fitted.height += role.gap_above() + wrap(words).len() as f32 * size * LINE_SPACING;
        }
        fitted
    }
}

impl Brief {
    /// The sections take turns at the room, so that a long one crowds out no other.
    fn fit(&self, mut room: f32, widths: Widths<'_>) -> Vec<Fitted<'_>> {
        let remainder = Role::Remainder.gap_above() + Role::Remainder.size() * LINE_SPACING;
        let mut all = Vec::new();
        for section in &self.sections {
            let opening = Fitted::of(section.opening(), widths);
            room -= opening.height + if section.items.is_empty() { 0.0 } else { remainder };
            all.push(opening);
        }
        let mut has_grown = true;
        while std::mem::take(&mut has_grown) {
            for (section, fitted) in self.sections.iter().zip(&mut all) {
                let Some(item) = section.items.get(fitted.items) else { continue };
                let next = Fitted::of(vec![item.part()], widths);
                let is_last = fitted.items + 1 == section.items.len();
                let needed = next.height - if is_last { remainder } else { 0.0 };
                if needed <= room {
                    (room, has_grown) = (room - needed, true);
                    fitted.parts.extend(next.parts);
                    fitted.items += 1;
                    fitted.is_clipped |= next.is_clipped;
                }
            }
        }
        all
    }

    /// The first page, and what follows it up to the appendix's title.
    pub(crate) fn parts(&self, report: &Report, widths: Widths<'_>) -> [Vec<Part<'_>>; 2] {
        let top = [(Role::Title, &report.title), (Role::Subtitle, &self.subtitle)];
        let top = top.map(|(role, words)| Part::Paragraph(role, words.clone()));
        let Fitted { parts: mut first, height, .. } = Fitted::of(top.into(), widths);
        let mut rest = Vec::new();
        for chapter in &self.chapters {
            rest.extend(chapter.opening());
            rest.extend(chapter.items.iter().map(Item::part));
        }
        let fitted = self.fit(FILLED_HEIGHT_MAX - height, widths);
        for (section, fitted) in self.sections.iter().zip(fitted) {
            let (title, more) = (&section.title, section.items.len() - fitted.items);
            let (remainder, title) = match style::is_chinese(report) {
                true => (format!("另有 {more} 项，见后页。"), format!("{title}（全部）")),
                false => {
                    (format!("and {more} more, listed overleaf."), format!("{title}, in full"))
                }
            };
            first.extend(fitted.parts);
            first.extend((more > 0).then_some(Part::Paragraph(Role::Remainder, remainder)));
            if more > 0 || fitted.is_clipped {
                rest.push(Part::Paragraph(Role::Heading, title));
                rest.extend(section.lead.clone().map(|lead| Part::Paragraph(Role::Lead, lead)));
                rest.extend(section.items.iter().map(Item::part));
            }
        }
        rest.push(Part::Paragraph(Role::Heading, self.appendix_title.clone()));
        [first, rest]
    }
}
