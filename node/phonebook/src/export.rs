//! The people of the directory as a telephone book that imports again without a change.

use rust_xlsxwriter::{Format, Workbook, XlsxError};
use weir_model::directory::{Directory, Lang};

use crate::matching::listing_of;

/// In Chinese and English, and how wide each column is.
const COLUMNS: [(&str, &str, u8); 8] = [
    ("单位", "Unit", 24),
    ("姓名", "Name", 14),
    ("职务", "Duty", 20),
    ("手机", "Mobile", 30),
    ("办公电话", "Office", 30),
    ("分机", "Extension", 10),
    ("备注", "Note", 24),
    ("账号", "Account", 20),
];
/// The country codes of E.164 with two digits. All others but 1 and 7 have three.
const TWO_DIGIT_COUNTRIES: &str = "20 27 30 31 32 33 34 36 39 40 41 43 44 45 46 47 48 49 51 52 53 \
    54 55 56 57 58 60 61 62 63 64 65 66 81 82 84 86 90 91 92 93 94 95 98";

/// With blanks, so that no spreadsheet takes it for a quantity.
fn spaced(number: &str) -> String {
    let is_country = |code: &str| number.get(1..3) == Some(code);
    let cuts: &[usize] = match number.as_bytes() {
        [b'1', ..] if number.len() == 11 => &[7, 3],
        [b'+', b'8', b'6', b'1', b'3'..=b'9', ..] if number.len() == 14 => &[10, 6, 3],
        [b'+', b'1' | b'7', _, ..] => &[2],
        [b'+', _, _, _, ..] if TWO_DIGIT_COUNTRIES.split(' ').any(is_country) => &[3],
        [b'0', b'1' | b'2', ..] if number.len() > 8 => &[3],
        _ if number.len() > 8 => &[4],
        _ => &[],
    };
    let mut text = number.to_owned();
    cuts.iter().filter(|cut| number.is_char_boundary(**cut)).for_each(|cut| text.insert(*cut, ' '));
    text
}

/// The headings, and then everybody by unit.
fn rows(directory: &Directory, lang: Lang) -> Vec<[String; 8]> {
    let numbers =
        |all: &[String]| all.iter().map(|one| spaced(one)).collect::<Vec<_>>().join(" / ");
    let people = directory.people.values().map(|person| {
        let one = listing_of(directory, person);
        let extension = person.contacts.extension.as_ref().map(ToString::to_string);
        let (mobiles, offices) = (numbers(&one.mobiles), numbers(&one.offices));
        let duties = one.duties.join("; ");
        [
            one.unit,
            one.name,
            duties,
            mobiles,
            offices,
            extension.unwrap_or_default(),
            one.note,
            one.id,
        ]
    });
    let mut rows: Vec<_> = people.collect();
    rows.sort_by(|one, two| one[0].cmp(&two[0]));
    rows.insert(0, COLUMNS.map(|(zh, en, _)| if lang == Lang::En { en } else { zh }.to_owned()));
    rows
}

/// Every cell is text.
///
/// # Errors
/// When the workbook cannot be made.
pub fn export_workbook(directory: &Directory, lang: Lang) -> Result<Vec<u8>, XlsxError> {
    let mut book = Workbook::new();
    let sheet = book.add_worksheet();
    sheet
        .set_name(if lang == Lang::En { "Telephone book" } else { "通讯录" })?
        .set_freeze_panes(1, 0)?;
    let text = Format::new().set_num_format("@");
    let heading = text.clone().set_bold();
    for (column, (.., width)) in (0..).zip(COLUMNS) {
        sheet.set_column_width(column, width)?.set_column_format(column, &text)?;
    }
    for (row, cells) in (0..).zip(rows(directory, lang)) {
        for (column, cell) in (0..).zip(cells) {
            sheet.write_string_with_format(
                row,
                column,
                cell,
                if row == 0 { &heading } else { &text },
            )?;
        }
    }
    book.save_to_buffer()
}

/// UTF-8 with the mark by which Excel knows it. No cell begins as a formula does.
///
/// # Errors
/// When the text cannot be made.
pub fn export_csv(directory: &Directory, lang: Lang) -> Result<Vec<u8>, csv::Error> {
    let mut text = "\u{feff}".as_bytes().to_vec();
    let mut writer =
        csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(&mut text);
    for row in rows(directory, lang) {
        let is_formula = |cell: &str| cell.trim_start().starts_with(['=', '+', '-', '@']);
        writer.write_record(row.map(|cell| {
            if is_formula(&cell) { format!("'{}", cell.trim_start()) } else { cell }
        }))?;
    }
    writer.flush()?;
    drop(writer);
    Ok(text)
}
