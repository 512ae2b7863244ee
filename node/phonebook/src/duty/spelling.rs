//! Ways to write a day that are brought into the usual one before it is read.

use weir_model::directory::narrow;
use weir_model::sheet::Sheet;

/// How many empty or equal cells may stand between a date and the next one.
const GAP_CELLS_MAX: isize = 8;

/// A month and a day of it.
type MonthDay = (u8, u8);

/// Writes 二〇二七年十二月 as 2027年12月. Numerals that are no part of a date stay.
pub(super) fn in_digits(text: &str) -> String {
    let digit = |letter: char| {
        let mut pairs = "〇○零元一二三四五六七八九".chars().zip("0001123456789".chars());
        pairs.find(|(numeral, _)| *numeral == letter).map(|(_, digit)| digit)
    };
    let (mut written, mut numerals) = (String::new(), String::new());
    for letter in text.chars() {
        if letter == '十' || digit(letter).is_some() {
            numerals.push(letter);
            continue;
        }
        if "年月日号".contains(letter) {
            written.extend(numerals.starts_with('十').then_some('1'));
            written.extend(numerals.chars().filter_map(digit));
            written.extend(numerals.ends_with('十').then_some('0'));
        } else {
            written.push_str(&numerals);
        }
        numerals.clear();
        written.push(letter);
    }
    written + &numerals
}

/// The days that a cell such as `7.1` may mean. A workbook keeps 7.10 as the number 7.1.
fn dotted_days(cell: &str) -> Option<Vec<MonthDay>> {
    let cell = narrow(cell);
    let (month, digits) = cell.trim().split_once('.')?;
    let (month, day): MonthDay = (month.parse().ok()?, digits.parse().ok()?);
    let tenfold = ["1", "2", "3"].contains(&digits).then(|| (month, 10 * day));
    let exists = (1..=12).contains(&month) && (1..=31).contains(&day);
    exists.then(|| [(month, day)].into_iter().chain(tenfold).collect())
}

fn is_day_before((month, day): MonthDay, next: MonthDay) -> bool {
    next == (month, day + 1) || (day >= 28 && next == (month % 12 + 1, 1))
}

/// What a cell such as `7.1` means, if it can mean two days and a date beside it fits only one.
fn day_by_neighbours(rows: &[Vec<String>], row: usize, column: usize) -> Option<MonthDay> {
    let own = rows.get(row)?.get(column)?;
    let mut days = dotted_days(own).filter(|days| days.len() > 1)?;
    let neighbour = |[down, right]: [isize; 2]| {
        let mut cells = (1..=GAP_CELLS_MAX).filter_map(|far| {
            let cells = rows.get(row.checked_add_signed(far * down)?)?;
            cells.get(column.checked_add_signed(far * right)?)
        });
        dotted_days(cells.find(|cell| !cell.trim().is_empty() && *cell != own)?)
    };
    let [before, after] = [-1, 1].map(|step| {
        [[step, 0], [0, step]].into_iter().filter_map(neighbour).flatten().collect::<Vec<_>>()
    });
    days.retain(|day| {
        before.iter().any(|one| is_day_before(*one, *day))
            || after.iter().any(|one| is_day_before(*day, *one))
    });
    days.pop().filter(|_| days.is_empty())
}

/// Writes `7.1` as 7月1日 or 7月10日 wherever the dates beside it leave no doubt.
pub(super) fn with_dotted_days_settled(sheet: &Sheet) -> Sheet {
    let mut settled = sheet.clone();
    for (row, cells) in settled.rows.iter_mut().enumerate() {
        for (column, cell) in cells.iter_mut().enumerate() {
            if let Some((month, day)) = day_by_neighbours(&sheet.rows, row, column) {
                *cell = format!("{month}月{day}日");
            }
        }
    }
    settled
}
