//! The number in a cell, without what offices write around it.

use weir_model::directory::{Amount, AmountError, narrow};
use weir_model::{Text, text};

use super::unit::{plain, unit};

const NUMBER_MAX: f64 = 1e12;
/// What stands where nothing was measured, or nothing could be.
const NO_VALUE: &str = "m null nan na n/a none 缺 缺测 缺报 未测 未报 停测 漏测 无 无数据 暂无 故障 检修 河干 库干 渠干 \
    干涸 断流 无水 连底冻 封冻 冰冻 微量 t";
/// Whether the water rises, falls or stands.
const TRENDS: &str = "↑↓→↗↘⬆⬇▲▼△▽涨落平()\u{fe0f} ";

/// How the numbers of a sheet are written.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct NumberStyle {
    has_decimal_commas: bool,
    has_decimal_points: bool,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct CellNumber {
    pub(super) number: f64,
    pub(super) unit: Option<&'static str>,
    /// Its comma was taken to mark thousands.
    pub(super) has_thousands: bool,
}

pub(super) fn is_no_value(cell: &str) -> bool {
    let cell = narrow(cell).trim().to_lowercase();
    cell.chars().all(|c| "-—–―−/\\…*× ".contains(c)) || NO_VALUE.split(' ').any(|word| word == cell)
}

/// Its digits, and the unit behind them.
fn split(cell: &str) -> (String, Option<&'static str>) {
    let cell = narrow(cell).replace(['\u{2212}', '\u{2013}'], "-").replace('。', ".");
    let is_trend = |c: char| TRENDS.contains(c);
    let cell = cell.trim().trim_start_matches(|c| c == '\'' || (c != '(' && is_trend(c)));
    let cell = cell.trim_end_matches(is_trend);
    let end = cell.find(|c: char| c.is_alphabetic() || "°℃㎥㎜㎝".contains(c));
    let parts = end.map(|end| cell.split_at(end));
    match parts.and_then(|(digits, rest)| Some((digits, unit(&plain(rest))?))) {
        Some((digits, unit)) => (digits.trim_end_matches(is_trend).trim().to_owned(), Some(unit)),
        None => (cell.to_owned(), None),
    }
}

pub(super) fn is_number(cell: &str) -> bool {
    let (digits, _) = split(cell);
    digits.parse::<f64>().is_ok_and(f64::is_finite)
        || !matches!(digits.parse::<Amount>(), Err(AmountError::NoNumber))
}

/// How many digits end a number behind its last `mark`.
fn decimals(digits: &str, mark: char) -> Option<usize> {
    let (_, digits) = digits.rsplit_once(mark)?;
    digits.bytes().all(|byte| byte.is_ascii_digit()).then_some(digits.len())
}

impl NumberStyle {
    pub(super) fn of<'a>(cells: impl Iterator<Item = &'a str>) -> Self {
        let mut style = Self::default();
        for cell in cells.filter(|cell| cell.contains([',', '.', '，']) && is_number(cell)) {
            let (digits, _) = split(cell);
            style.has_decimal_commas |= matches!(decimals(&digits, ','), Some(1 | 2));
            style.has_decimal_points |= matches!(decimals(&digits, '.'), Some(1 | 2));
        }
        style
    }

    /// `is_often_large`: thousands are usual for the element in this unit, and three decimals are
    /// not. An error is in Chinese and English.
    pub(super) fn read(self, cell: &str, is_often_large: bool) -> Result<CellNumber, Text> {
        let (digits, unit) = split(cell);
        if self.has_decimal_commas && !digits.contains(',') && decimals(&digits, '.') == Some(3) {
            return Err(text!(
                "表中另有以逗号作小数点的数，无法确定这个点的含义，请统一写法",
                "other numbers have a decimal comma, so this point may mark thousands; write all \
                 alike"
            ));
        }
        let takes_thousands =
            !self.has_decimal_commas && (self.has_decimal_points || is_often_large);
        // An amount has three decimals, which are too few before the unit is converted.
        let (exact, amount) = (|text: &str| text.parse::<f64>().ok(), digits.parse::<Amount>());
        let has_thousands = amount == Err(AmountError::Comma) && takes_thousands;
        let ungrouped = digits.replace(|c: char| c.is_whitespace() || c == '\'', "");
        let has_decimal_comma =
            ungrouped.matches(',').count() == 1 && ungrouped.rfind(',') > ungrouped.rfind('.');
        let number = match amount {
            Ok(_) if has_decimal_comma => exact(&ungrouped.replace('.', "").replace(',', ".")),
            Ok(_) => exact(&ungrouped.replace(',', "")),
            Err(_) if has_thousands => exact(&ungrouped.replace(',', "")),
            Err(_) => exact(&digits),
        };
        let number = number.filter(|number| number.abs() < NUMBER_MAX);
        let number =
            number.ok_or_else(|| Text::of(amount.err().unwrap_or(AmountError::NoNumber)))?;
        Ok(CellNumber { number, unit, has_thousands })
    }
}
