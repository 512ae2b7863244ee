//! Where everything stands on the pages of a PDF, in points from a page's upper left corner.

use std::collections::VecDeque;

use crate::brief::{BULLET_WIDTH, Part, Role};
use crate::chart::{CHART_HEIGHT, Chart, Drawing, LABEL_HEIGHT, LABEL_SIZE, Stroke};
use crate::font::Font;
use crate::jpeg::Jpeg;
use crate::style::{
    self, BODY_SIZE, BODY_WIDTH, CELL_PADDING, FOOTER_MARGIN, FOOTER_SIZE, Ink, LABEL_WIDTH,
    LINE_SPACING, PAGE_HEIGHT, SIDE_MARGIN, TABLE_SIZE, TITLE_SIZE, TOP_MARGIN,
};
use crate::{Report, ReportError, text};

const PARAGRAPH_GAP: f32 = 6.0;
const PAGE_NUMBER_WIDTH: f32 = 110.0;
/// Limits the footer and the table's head, so that any line or picture fits between them.
const REPEATED_HEIGHT_MAX: f32 = 200.0;
/// A taller row is split rather than moved to the next page, which would leave a large gap.
const UNSPLIT_HEIGHT_MAX: f32 = 280.0;

#[derive(Clone)]
pub(crate) enum Shape<'a> {
    Line { text: String, size: f32, ink: Ink },
    Picture(Jpeg<'a>),
    Cell { shaded: bool },
    RedRule,
    Stroke(Stroke),
}

#[derive(Clone)]
pub(crate) struct Block<'a> {
    pub(crate) shape: Shape<'a>,
    pub(crate) left: f32,
    pub(crate) top: f32,
    pub(crate) width: f32,
    pub(crate) height: f32,
}

/// What is still to be placed of one cell or paragraph, from the top down.
type Stack<'a> = VecDeque<Block<'a>>;

struct Layout<'a> {
    font: &'a Font<'a>,
    full_pages: Vec<Vec<Block<'a>>>,
    page: Vec<Block<'a>>,
    top: f32,
    bottom: f32,
}

pub(crate) fn pages<'a>(
    report: &'a Report,
    font: &'a Font<'a>,
) -> Result<Vec<Vec<Block<'a>>>, ReportError> {
    let widths = style::column_widths(report)?;
    let mut layout =
        Layout { font, full_pages: Vec::new(), page: Vec::new(), top: TOP_MARGIN, bottom: 0.0 };
    let room = BODY_WIDTH - PAGE_NUMBER_WIDTH;
    let footer = layout.lines(&report.footer, room, FOOTER_SIZE, Ink::Plain);
    if height(&footer) > REPEATED_HEIGHT_MAX {
        return Err(ReportError::NoRoom);
    }
    let footer_top = PAGE_HEIGHT - FOOTER_MARGIN - height(&footer);
    layout.bottom = footer_top - 2.0 * PARAGRAPH_GAP;
    layout.opening(report);
    if !widths.is_empty() {
        layout.table(report, &widths)?;
    }
    layout.turn_page();

    let mut pages = std::mem::take(&mut layout.full_pages);
    let (count, [before, between, after]) = (pages.len(), style::page_words(report));
    for (index, page) in pages.iter_mut().enumerate() {
        let number = format!("{before}{}{between}{count}{after}", index + 1);
        let mut number = layout.lines(&number, BODY_WIDTH, FOOTER_SIZE, Ink::Plain);
        number.iter_mut().for_each(|line| line.left = BODY_WIDTH - line.width);
        for mut stack in [footer.clone(), number] {
            place(&mut stack, page, (SIDE_MARGIN, footer_top), PAGE_HEIGHT);
        }
    }
    Ok(pages)
}

impl<'a> Layout<'a> {
    fn lines(&self, text: &str, room: f32, size: f32, ink: Ink) -> Stack<'a> {
        let letter_width = |letter| self.font.width(letter) * size;
        let lines = text::printable_lines(text, |letter| self.font.glyph(letter).is_some());
        let wrapped = lines.iter().flat_map(|line| text::wrap(line, room, letter_width));
        let block = |text: String| {
            let width = text.chars().map(letter_width).sum();
            let left = if ink == Ink::Title { (room - width) / 2.0 } else { 0.0 };
            let shape = Shape::Line { text, size, ink };
            Block { shape, left, top: 0.0, width, height: size * LINE_SPACING }
        };
        wrapped.map(block).collect()
    }

    fn turn_page(&mut self) {
        self.full_pages.push(std::mem::take(&mut self.page));
        self.top = TOP_MARGIN;
    }

    fn chart(&mut self, chart: &Chart) {
        let (Drawing { strokes, labels, .. }, top) = (Drawing::of(chart), self.top);
        let block = |shape| Block { shape, left: SIDE_MARGIN, top, width: 0.0, height: 0.0 };
        self.page.extend(strokes.into_iter().map(Shape::Stroke).map(block));
        for label in labels {
            let (left, top) = (SIDE_MARGIN + label.left, top + label.top);
            let room = BODY_WIDTH - label.left + SIDE_MARGIN / 2.0;
            let line = self.lines(&label.text, room, LABEL_SIZE, Ink::Plain).pop_front();
            self.page.extend(line.map(|line| Block { left, top, height: LABEL_HEIGHT, ..line }));
        }
        self.top += CHART_HEIGHT;
    }

    fn part(&mut self, part: &Part<'_>) {
        let (role, text) = match part {
            Part::Chart(chart) => return self.chart(chart),
            Part::Paragraph(role, text) => (*role, text),
        };
        if role == Role::Subtitle {
            let (shape, top, height) = (Shape::RedRule, self.top, role.gap_above());
            self.page.push(Block { shape, left: SIDE_MARGIN, top, width: BODY_WIDTH, height });
        }
        self.top += role.gap_above();
        // A heading is not the last line of its page.
        if role == Role::Heading && self.top + 2.0 * role.size() * LINE_SPACING > self.bottom {
            self.turn_page();
        }
        let bullet =
            role.bullet().map(|(mark, ink)| self.lines(mark, BULLET_WIDTH, role.size(), ink));
        let lines = self.lines(text, BODY_WIDTH - role.indent(), role.size(), role.ink());
        self.flow(&mut [(0.0, bullet.unwrap_or_default()), (role.indent(), lines)]);
    }

    /// The brief or else the title, then the head and the remarks.
    fn opening(&mut self, report: &Report) {
        if let Some(brief) = &report.brief {
            let font = self.font;
            let [first, rest] =
                brief.parts(report, &|one| font.glyph(one).map(|_| font.width(one)));
            first.iter().for_each(|part| self.part(part));
            self.turn_page();
            rest.iter().for_each(|part| self.part(part));
        } else {
            let mut title = self.lines(&report.title, BODY_WIDTH, TITLE_SIZE, Ink::Title);
            let shape = Shape::RedRule;
            title.push_back(Block { shape, left: 0.0, top: 0.0, width: BODY_WIDTH, height: 20.0 });
            self.flow(&mut [(0.0, title)]);
        }
        for (label, value) in &report.head {
            let label = self.lines(label, LABEL_WIDTH - PARAGRAPH_GAP, BODY_SIZE, Ink::Bold);
            let value = self.lines(value, BODY_WIDTH - LABEL_WIDTH, BODY_SIZE, Ink::Plain);
            self.flow(&mut [(0.0, label), (LABEL_WIDTH, value)]);
            self.top += PARAGRAPH_GAP / 2.0;
        }
        for remark in &report.remarks {
            self.top += PARAGRAPH_GAP;
            self.flow(&mut [(0.0, self.lines(remark, BODY_WIDTH, BODY_SIZE, Ink::Plain))]);
        }
        self.top += 2.0 * PARAGRAPH_GAP;
    }

    /// Sets stacks side by side, each at its indent, over as many pages as they take.
    fn flow(&mut self, stacks: &mut [(f32, Stack<'a>)]) {
        loop {
            let top = self.top;
            for (indent, stack) in stacks.iter_mut() {
                let end = place(stack, &mut self.page, (SIDE_MARGIN + *indent, top), self.bottom);
                self.top = self.top.max(end);
            }
            if stacks.iter().all(|(_, stack)| stack.is_empty()) {
                return;
            }
            self.turn_page();
        }
    }

    fn cells(&self, texts: &[String], widths: &[f32], ink: Ink) -> Vec<Stack<'a>> {
        let cells = texts.iter().zip(widths);
        cells.map(|(text, w)| self.lines(text, w - 2.0 * CELL_PADDING, TABLE_SIZE, ink)).collect()
    }

    fn table(&mut self, report: &'a Report, widths: &[f32]) -> Result<(), ReportError> {
        let titles: Vec<String> = report.columns.iter().map(|c| c.title.clone()).collect();
        let head = self.cells(&titles, widths, Ink::Bold);
        if row_height(&head) > REPEATED_HEIGHT_MAX {
            return Err(ReportError::NoRoom);
        }
        let mut head_due = true;
        for row in &report.rows {
            let (texts, picture) = style::row_content(report, row);
            let mut cells = self.cells(&texts, widths, Ink::Plain);
            if let (Some(picture), Some(cell), Some(&column_width)) =
                (picture, cells.last_mut(), widths.last())
            {
                if texts.last().is_some_and(String::is_empty) {
                    cell.clear();
                }
                let (width, height) = style::picture_size(&picture, column_width);
                let shape = Shape::Picture(picture);
                cell.push_back(Block { shape, left: 0.0, top: 0.0, width, height });
            }
            while cells.iter().any(|cell| !cell.is_empty()) {
                let head_height = if head_due { row_height(&head) } else { 0.0 };
                if self.top + head_height + first_part_height(&cells) > self.bottom {
                    self.turn_page();
                    head_due = true;
                }
                if std::mem::take(&mut head_due) {
                    self.row_part(&mut head.clone(), widths, true);
                }
                self.row_part(&mut cells, widths, false);
                if cells.iter().any(|cell| !cell.is_empty()) {
                    self.turn_page();
                    head_due = true;
                }
            }
        }
        if report.rows.is_empty() {
            if self.top + row_height(&head) + 1.0 > self.bottom {
                self.turn_page();
            }
            self.row_part(&mut head.clone(), widths, true);
        }
        Ok(())
    }

    /// Sets as much of a row as fits on this page.
    fn row_part(&mut self, cells: &mut [Stack<'a>], widths: &[f32], shaded: bool) {
        let (top, mut left, mut end) = (self.top, SIDE_MARGIN, self.top);
        let mut content = Vec::new();
        for (cell, width) in cells.iter_mut().zip(widths) {
            let corner = (left + CELL_PADDING, top + CELL_PADDING);
            end = end.max(place(cell, &mut content, corner, self.bottom - CELL_PADDING));
            left += width;
        }
        self.top = end + CELL_PADDING;
        left = SIDE_MARGIN;
        for &width in widths {
            let shape = Shape::Cell { shaded };
            self.page.push(Block { shape, left, top, width, height: self.top - top });
            left += width;
        }
        self.page.append(&mut content);
    }
}

/// Moves blocks onto the page while they end above `bottom`, and returns where the last one ends.
fn place<'a>(
    stack: &mut Stack<'a>,
    page: &mut Vec<Block<'a>>,
    (left, mut top): (f32, f32),
    bottom: f32,
) -> f32 {
    // The tolerance absorbs rounding between measuring a row and placing it.
    while let Some(block) = stack.pop_front_if(|block| top + block.height <= bottom + 0.1) {
        let height = block.height;
        page.push(Block { left: left + block.left, top, ..block });
        top += height;
    }
    top
}

fn height(stack: &Stack<'_>) -> f32 {
    stack.iter().map(|block| block.height).sum()
}

fn row_height(cells: &[Stack<'_>]) -> f32 {
    cells.iter().map(height).fold(0.0, f32::max) + 2.0 * CELL_PADDING
}

/// The room that a row needs to start on a page: all of a short row, three lines of a tall one.
fn first_part_height(cells: &[Stack<'_>]) -> f32 {
    let first = |count| {
        let heights = cells.iter().map(|cell| cell.iter().take(count).map(|b| b.height).sum());
        heights.fold(0.0, f32::max) + 2.0 * CELL_PADDING
    };
    // Measuring no further keeps a row of many pages from taking quadratic time.
    let whole = first((UNSPLIT_HEIGHT_MAX / TABLE_SIZE) as usize);
    if whole <= UNSPLIT_HEIGHT_MAX { whole } else { first(3) }
}
