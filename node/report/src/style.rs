//! What PDF and Word have in common: measures in points, fixed words, and what a row shows.

use crate::jpeg::Jpeg;
use crate::{COLUMNS_MAX, Report, ReportError, Row};

pub(crate) const PAGE_WIDTH: f32 = 595.3;
pub(crate) const PAGE_HEIGHT: f32 = 841.9;
pub(crate) const SIDE_MARGIN: f32 = 56.7;
pub(crate) const TOP_MARGIN: f32 = 68.0;
/// From the lower edge of the paper to the footer.
pub(crate) const FOOTER_MARGIN: f32 = 40.0;
pub(crate) const BODY_WIDTH: f32 = PAGE_WIDTH - 2.0 * SIDE_MARGIN;
pub(crate) const LABEL_WIDTH: f32 = 100.0;
pub(crate) const CELL_PADDING: f32 = 4.0;

pub(crate) const TITLE_SIZE: f32 = 20.0;
pub(crate) const BODY_SIZE: f32 = 10.5;
pub(crate) const TABLE_SIZE: f32 = 9.0;
pub(crate) const FOOTER_SIZE: f32 = 8.0;
pub(crate) const LINE_SPACING: f32 = 1.45;

const COLUMN_WIDTH_MIN: f32 = 22.0;
const PICTURE_HEIGHT_MAX: f32 = 200.0;

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Ink {
    Plain,
    Bold,
    /// Bold and red.
    Title,
}

/// A letter's width in ems where the font is not known, with room for a wide substitute.
pub(crate) fn estimated_width(letter: char) -> f32 {
    match letter {
        ' ' | '.' | ',' | ':' | ';' | '-' | '(' | ')' | 'f' | 'i' | 'j' | 'l' | 't' => 0.38,
        'M' | 'W' | 'm' | 'w' => 1.0,
        'a'..='z' | '0'..='9' => 0.64,
        'A'..='Z' => 0.78,
        _ => 1.0,
    }
}

pub(crate) fn is_chinese(report: &Report) -> bool {
    report.lang.starts_with("zh")
}

pub(crate) fn language_tag(report: &Report) -> &'static str {
    if is_chinese(report) { "zh-CN" } else { "en-GB" }
}

/// The words before, between and after a page's number and the number of pages.
pub(crate) fn page_words(report: &Report) -> [&'static str; 3] {
    if is_chinese(report) { ["第 ", " 页，共 ", " 页"] } else { ["Page ", " of ", ""] }
}

/// Empty if the report has no table.
pub(crate) fn column_widths(report: &Report) -> Result<Vec<f32>, ReportError> {
    let count = report.columns.len();
    if count > COLUMNS_MAX || (count == 0 && !report.rows.is_empty()) {
        return Err(ReportError::Columns(count));
    }
    let shares = || report.columns.iter().map(|column| f32::from(column.share.max(1)));
    let total: f32 = shares().sum();
    let too_narrow = shares().any(|share| BODY_WIDTH * share / total < COLUMN_WIDTH_MIN);
    let floor = if too_narrow { COLUMN_WIDTH_MIN } else { 0.0 };
    let shared = BODY_WIDTH - floor * count as f32;
    Ok(shares().map(|share| floor + shared * share / total).collect())
}

/// One text for each column, and the row's picture if it can be shown.
pub(crate) fn row_content<'a>(report: &Report, row: &'a Row) -> (Vec<String>, Option<Jpeg<'a>>) {
    let last = report.columns.len().saturating_sub(1);
    let mut cells: Vec<String> = row.cells.iter().take(last).cloned().collect();
    cells.resize(last, String::new());
    let mut lines: Vec<&str> = row.cells.iter().skip(last).map(String::as_str).collect();
    let picture = row.picture.as_deref().and_then(Jpeg::read);
    if row.picture.is_some() && picture.is_none() {
        lines.push(if is_chinese(report) {
            "（图片已损坏或格式不受支持，无法显示。）"
        } else {
            "(The picture is damaged or in an unsupported format and cannot be shown.)"
        });
    }
    lines.retain(|line| !line.is_empty());
    cells.push(lines.join("\n"));
    (cells, picture)
}

/// Width and height of a picture in a column, at one point a pixel at most.
pub(crate) fn picture_size(picture: &Jpeg<'_>, column_width: f32) -> (f32, f32) {
    let (width, height) = (f32::from(picture.width), f32::from(picture.height));
    let room = column_width - 2.0 * CELL_PADDING;
    let scale = (room / width).min(PICTURE_HEIGHT_MAX / height).min(1.0);
    ((width * scale).max(1.0), (height * scale).max(1.0))
}
