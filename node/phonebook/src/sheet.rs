//! A file as sheets of text cells, within limits.

use std::io::Cursor;

use calamine::{Data, ExcelDateTime, ExcelDateTimeType, Reader, SheetVisible, Sheets};
use serde::{Deserialize, Serialize};
use weir_model::sheet::{CellAt, Sheet};
use weir_model::text;

pub const FILE_MAX_BYTES: usize = 8 << 20;
/// Most rows in all sheets together.
const ROWS_MAX: usize = 20_000;
const COLUMNS_MAX: usize = 128;
const SHEETS_MAX: usize = 64;
const CELL_MAX_BYTES: usize = 4_096;
/// Lines that are looked at to find what stands between cells.
const SAMPLE_LINES: usize = 50;
const DAY_S: i64 = 86_400;
/// A smaller number that is formatted as a date was never meant as one.
const DATE_DAYS_MIN: i64 = 20_000;

/// Why there are no sheets.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum ReadError {
    #[error("{}", text!(
        "文件过大：最多 8 MiB、{SHEETS_MAX} 个工作表、{ROWS_MAX} 行、{COLUMNS_MAX} 列，每格 \
         {CELL_MAX_BYTES} 字节；请分成几份",
        "the file is too large: 8 MiB, {SHEETS_MAX} sheets, {ROWS_MAX} rows, {COLUMNS_MAX} \
         columns and {CELL_MAX_BYTES} bytes a cell are the most; split it"
    ))]
    TooLarge,
    #[error("{}", text!(
        "工作簿设有密码；请去掉密码后另存",
        "the workbook has a password; save it without one"
    ))]
    Password,
    #[error("{}", text!(
        "这不是工作簿，或已损坏；请用 Excel 或 WPS 另存为 xlsx",
        "this is no workbook, or a damaged one; save it as xlsx in Excel or WPS"
    ))]
    Damaged,
    #[error("{}", text!(
        "工作簿展开后过大，或已损坏；请只把名单复制到新工作簿再导入",
        "the workbook is too large once unpacked, or damaged; copy only the list into a new \
         workbook"
    ))]
    Unopened,
    #[error("{}", text!(
        "这是网页或 XML，不是表格文件；请用 Excel 或 WPS 打开后另存为 xlsx",
        "this is a web page or XML, not a table; open it in Excel or WPS and save it as xlsx"
    ))]
    Markup,
    #[error("{}", text!(
        "无法确定文件的编码；请另存为 xlsx 或 UTF-8",
        "the encoding of the file is not clear; save it as xlsx or UTF-8"
    ))]
    Encoding,
}

/// Whether it begins as workbooks do: today's, which are archives, and old ones.
pub fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0")
}

fn clock(seconds: i64) -> String {
    format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

/// Workbooks hold dates and times of day as numbers of days.
fn cell_text(cell: &Data, is_of_1904: bool) -> String {
    let seconds = match cell {
        Data::DateTime(time) => (time.as_f64() * DAY_S as f64).round() as i64,
        Data::DurationIso(text) if text.starts_with("PT") && text.ends_with('S') => {
            return text.replace(['H', 'M'], ":").replace(['P', 'T', 'S'], "");
        }
        _ => return cell.to_string(),
    };
    let (days, of_day) = (seconds / DAY_S, seconds % DAY_S);
    if (0..=DAY_S).contains(&seconds) {
        return clock(seconds);
    }
    if !(DATE_DAYS_MIN..5 * DATE_DAYS_MIN).contains(&days) {
        return cell.to_string();
    }
    let date = ExcelDateTime::new(days as f64, ExcelDateTimeType::DateTime, is_of_1904);
    let (year, month, day, ..) = date.to_ymd_hms_milli();
    let date = format!("{year}-{month:02}-{day:02}");
    if of_day == 0 { date } else { format!("{date} {}", clock(of_day)) }
}

/// A sheet without its cells.
fn outline(book: &mut Sheets<Cursor<&[u8]>>, name: &str) -> Sheet {
    let (merged, is_of_1904) = match book {
        Sheets::Xls(book) => (book.merge_cells_by_sheet_name(name).ok(), book.has_1904_epoch()),
        Sheets::Xlsx(book) => (book.merge_cells_by_sheet_name(name).ok(), book.has_1904_epoch()),
        Sheets::Xlsb(book) => (book.merge_cells_by_sheet_name(name).ok(), book.has_1904_epoch()),
        Sheets::Ods(_) => (None, false),
    };
    let at = |(row, column): (u32, u32)| CellAt { row: row as usize, column: column as usize };
    let merged = merged.iter().flatten().map(|area| (at(area.start), at(area.end))).collect();
    Sheet { name: name.to_owned(), merged, is_of_1904, ..Sheet::default() }
}

/// A small workbook may unpack to any size, so this is for a process with a limit on memory.
///
/// # Errors
/// When it cannot be opened, or is beyond a limit.
pub fn read_workbook(bytes: &[u8]) -> Result<Vec<Sheet>, ReadError> {
    let mut book = calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(|_| {
        let as_xlsx = calamine::Xlsx::new(Cursor::new(bytes)).err();
        let as_xls = calamine::Xls::new(Cursor::new(bytes)).err();
        let is_locked = matches!(as_xlsx, Some(calamine::XlsxError::Password))
            || matches!(as_xls, Some(calamine::XlsError::Password));
        if is_locked { ReadError::Password } else { ReadError::Damaged }
    })?;
    let mut sheets = Vec::new();
    for about in book.sheets_metadata().to_vec() {
        if about.typ != calamine::SheetType::WorkSheet {
            continue;
        }
        let range = book.worksheet_range(&about.name).map_err(|_| ReadError::Damaged)?;
        let sheet = outline(&mut book, &about.name);
        let (top, left) = range.start().unwrap_or_default();
        let mut rows: Vec<Vec<String>> = Vec::new();
        for (row, column, cell) in range.used_cells() {
            let (row, column) = (row + top as usize, column + left as usize);
            if row >= ROWS_MAX || column >= COLUMNS_MAX {
                return Err(ReadError::TooLarge);
            }
            rows.resize(rows.len().max(row + 1), Vec::new());
            // Cells come row by row, from the left.
            rows[row].resize(column, String::new());
            rows[row].push(cell_text(cell, sheet.is_of_1904));
        }
        let is_hidden = about.visible != SheetVisible::Visible;
        sheets.push(Sheet { is_hidden, rows, ..sheet });
    }
    bounded(sheets)
}

/// Cells between commas, tabs or semicolons.
///
/// # Errors
/// When it is markup, or beyond a limit.
pub fn read_text(text: &str) -> Result<Vec<Sheet>, ReadError> {
    if text.trim_start().starts_with('<') {
        return Err(ReadError::Markup);
    }
    let mut text = text.replace("\r\n", "\n").replace('\r', "\n");
    let lines_with =
        |mark: char| text.lines().take(SAMPLE_LINES).filter(|one| one.contains(mark)).count();
    // On a tie the last mark wins: tabs are never part of a cell, while commas often are.
    let mark = ['，', '|', ';', ',', '\t'].into_iter().max_by_key(|mark| lines_with(*mark));
    let delimiter = mark.and_then(|mark| u8::try_from(mark).ok()).unwrap_or_else(|| {
        text = text.replace('，', ",");
        b','
    });
    let mut builder = csv::ReaderBuilder::new();
    let builder = builder.delimiter(delimiter).has_headers(false).flexible(true);
    let (mut reader, mut record) = (builder.from_reader(text.as_bytes()), csv::StringRecord::new());
    let (mut rows, mut end) = (Vec::new(), 0);
    while reader.read_record(&mut record).map_err(|_| ReadError::Encoding)? {
        // The reader passes over empty lines, which a spreadsheet counts.
        let empty = text.bytes().skip(end).take_while(|byte| *byte == b'\n').count();
        end = usize::try_from(reader.position().byte()).unwrap_or(usize::MAX);
        let used = record.len() - record.iter().rev().take_while(|cell| cell.is_empty()).count();
        if rows.len() + empty >= ROWS_MAX || used > COLUMNS_MAX {
            return Err(ReadError::TooLarge);
        }
        rows.resize(rows.len() + empty, Vec::new());
        rows.push(record.iter().take(used).map(str::to_owned).collect());
    }
    bounded(vec![Sheet { rows, ..Sheet::default() }])
}

fn bounded(sheets: Vec<Sheet>) -> Result<Vec<Sheet>, ReadError> {
    let rows = || sheets.iter().flat_map(|sheet| &sheet.rows);
    let fits = sheets.len() <= SHEETS_MAX
        && rows().count() <= ROWS_MAX
        && rows().flatten().all(|cell| cell.len() <= CELL_MAX_BYTES);
    if fits { Ok(sheets) } else { Err(ReadError::TooLarge) }
}
