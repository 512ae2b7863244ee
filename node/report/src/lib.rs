//! An incident's report, set on A4 as PDF and as Word. The crate reads no file and no clock: the
//! same report always gives the same bytes.

mod brief;
mod chart;
mod docx;
mod font;
mod jpeg;
mod layout;
mod pdf;
mod style;
#[cfg(test)]
mod tests;
mod text;

pub use brief::{Brief, Item, Section};
pub use chart::{Chart, Colour};
pub use docx::docx;
pub use pdf::{missing_letters, pdf};

/// Where Debian's `fonts-wqy-microhei` puts the font that [`pdf()`] is meant for.
pub const FONT_PATH: &str = "/usr/share/fonts/truetype/wqy/wqy-microhei.ttc";
/// Where `fonts-wqy-zenhei` puts its font, which has the rare characters of names too.
pub const WIDER_FONT_PATH: &str = "/usr/share/fonts/truetype/wqy/wqy-zenhei.ttc";

/// More columns would leave no room for words on A4.
const COLUMNS_MAX: usize = 16;

/// Every string is plain text: a line break breaks the line, and nothing is markup.
#[derive(Clone, Debug, PartialEq)]
pub struct Report {
    pub title: String,
    /// "zh-CN" or "en".
    pub lang: &'static str,
    pub brief: Option<Brief>,
    /// Labels and their values, under the title.
    pub head: Vec<(String, String)>,
    /// Paragraphs under the head.
    pub remarks: Vec<String>,
    pub columns: Vec<Column>,
    pub rows: Vec<Row>,
    /// On each page, beside the page's number.
    pub footer: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    pub title: String,
    /// The column's width, relative to the other columns' shares.
    pub share: u16,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// Missing cells are empty; surplus cells become further lines of the last column.
    pub cells: Vec<String>,
    /// A JPEG, shown in the last cell under its text.
    pub picture: Option<Vec<u8>>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReportError {
    #[error("{}", weir_model::text!(
        "字体无法使用，请重新安装 fonts-wqy-microhei，或改为导出 Word",
        "the font cannot be used; reinstall fonts-wqy-microhei, or export as Word"
    ))]
    Font,
    #[error("{}", weir_model::text!(
        "表格有 {count} 列，请使用 1 至 {COLUMNS_MAX} 列",
        "the table has {count} columns; use 1 to {COLUMNS_MAX}",
        count = .0
    ))]
    Columns(usize),
    #[error("{}", weir_model::text!(
        "页脚或列标题过长，页面容不下正文，请缩短",
        "the footer or a column's title leaves no room on the page; shorten it"
    ))]
    NoRoom,
    #[error("{}", weir_model::text!(
        "无法生成文件（{error}），请减少记录或图片后重试",
        "the file cannot be packed ({error}); try again with fewer rows or pictures",
        error = .0
    ))]
    Packing(String),
}

impl From<std::io::Error> for ReportError {
    fn from(error: std::io::Error) -> Self {
        Self::Packing(error.to_string())
    }
}
