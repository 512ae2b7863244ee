//! Levels, flows and other measured amounts, exact to a thousandth, and how people write them.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::number::narrow;
use crate::text;

/// No sum or difference of a day's amounts overflows.
const THOUSANDTHS_MAX: i64 = 1_000_000_000_000;

/// In thousandths of its unit. Files and JSON hold it as text, so that it stays exact.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Amount(i64);

/// Why a text is no amount.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum AmountError {
    #[error("{}", text!("不是数值，请写成 73.41 的形式", "it is no number; write it like 73.41"))]
    NoNumber,
    #[error("{}", text!(
        "无法确定逗号是小数点还是千分位，请用小数点，不写千分位",
        "the comma may mark decimals or thousands; use a point, and no separators"
    ))]
    Comma,
    #[error("{}", text!("数值过大，请核对", "the number is too large; check it"))]
    TooLarge,
}

impl Amount {
    pub const ZERO: Self = Self(0);

    /// What lies beyond a billion becomes a billion.
    pub const fn from_thousandths(thousandths: i64) -> Self {
        Self(match thousandths {
            ..-1_000_000_000_000 => -THOUSANDTHS_MAX,
            THOUSANDTHS_MAX.. => THOUSANDTHS_MAX,
            _ => thousandths,
        })
    }

    /// `digits` with so many decimals, rounded half away from zero.
    pub fn from_digits(digits: i128, decimals: u32) -> Option<Self> {
        let thousandths = match decimals.checked_sub(3) {
            None => digits.checked_mul(10_i128.pow(3 - decimals))?,
            Some(more) => {
                let divisor = 10_i128.checked_pow(more)?;
                digits.checked_add(digits.signum() * (divisor / 2))? / divisor
            }
        };
        let thousandths = i64::try_from(thousandths).ok()?;
        (-THOUSANDTHS_MAX..=THOUSANDTHS_MAX).contains(&thousandths).then_some(Self(thousandths))
    }

    pub fn from_f64(value: f64) -> Self {
        Self::from_thousandths((value * 1_000.0).round() as i64)
    }

    pub const fn thousandths(self) -> i64 {
        self.0
    }

    pub fn to_f64(self) -> f64 {
        self.0 as f64 / 1_000.0
    }
}

impl std::ops::Add for Amount {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self::from_thousandths(self.0 + other.0)
    }
}

impl std::ops::Sub for Amount {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self::from_thousandths(self.0 - other.0)
    }
}

/// The digits before and behind the decimal mark.
fn split_at_mark(text: &str) -> Result<(String, &str), AmountError> {
    let marks = |mark| text.matches(mark).count();
    let last = text.rfind([',', '.']).and_then(|at| text.split_at_checked(at));
    let Some((whole, rest)) = last else { return Ok((text.to_owned(), "")) };
    let (mark, other) = if rest.starts_with('.') { ('.', ',') } else { (',', '.') };
    let (whole, decimals, separator) = match (marks(mark), marks(other)) {
        (1, 0)
            if mark == ',' && rest.len() == 4 && (1..=3).contains(&whole.len()) && whole != "0" =>
        {
            return Err(AmountError::Comma);
        }
        (1, _) => (whole, &rest[1..], other),
        (_, 0) if mark == ',' => (text, "", mark),
        _ => return Err(AmountError::NoNumber),
    };
    match whole.split(separator).skip(1).all(|group| group.len() == 3) {
        true => Ok((whole.replace(separator, ""), decimals)),
        false => Err(AmountError::NoNumber),
    }
}

impl FromStr for Amount {
    type Err = AmountError;

    fn from_str(text: &str) -> Result<Self, AmountError> {
        let text = narrow(text).replace('。', ".").replace(['\u{2212}', '\u{2013}'], "-");
        let text = text.trim();
        let (sign, text) = match text.strip_prefix('-') {
            Some(rest) => (-1, rest),
            None => (1, text.strip_prefix('+').unwrap_or(text)),
        };
        let groups: Vec<&str> = text.split(|c: char| c.is_whitespace() || c == '\'').collect();
        let is_group =
            |group: &&str| group.split(['.', ',']).next().is_some_and(|one| one.len() == 3);
        if !groups.iter().skip(1).all(is_group) {
            return Err(AmountError::NoNumber);
        }
        let text = groups.concat();
        let (whole, decimals) = split_at_mark(&text)?;
        let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        if !is_digits(&whole) || !is_digits(decimals) || whole.len() + decimals.len() == 0 {
            return Err(AmountError::NoNumber);
        }
        // The fourth decimal decides how it is rounded.
        let decimals = decimals.get(..4).unwrap_or(decimals);
        let digits: i128 =
            format!("{whole}{decimals}").parse().map_err(|_| AmountError::TooLarge)?;
        Self::from_digits(sign * digits, decimals.len() as u32).ok_or(AmountError::TooLarge)
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, size) = (if self.0 < 0 { "-" } else { "" }, self.0.unsigned_abs());
        let text = format!("{sign}{}.{:03}", size / 1_000, size % 1_000);
        f.pad(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

impl TryFrom<String> for Amount {
    type Error = AmountError;
    fn try_from(text: String) -> Result<Self, AmountError> {
        text.parse()
    }
}

impl From<Amount> for String {
    fn from(amount: Amount) -> String {
        amount.to_string()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn an_amount_is_the_same_however_it_is_typed_and_never_guessed() {
        for (text, thousandths) in [
            ("73.41", 73_410),
            (" ７３．４１ ", 73_410),
            ("73。41", 73_410),
            ("73,41", 73_410),
            ("0,125", 125),
            ("1,800.5", 1_800_500),
            ("1.800,5", 1_800_500),
            ("1 800", 1_800_000),
            ("1,800,000", 1_800_000_000),
            ("−5.3", -5_300),
            ("136.20000000000002", 136_200),
            ("0.0005", 1),
            (".5", 500),
        ] {
            assert_eq!(text.parse(), Ok(Amount(thousandths)), "{text}");
        }
        assert_eq!("73,412".parse::<Amount>(), Err(AmountError::Comma));
        for text in ["", "-", ".", "7 3", "73.4.1", "1,80,0", "73m", "1e3", "NaN", "9999999999"] {
            assert!(text.parse::<Amount>().is_err(), "{text}");
        }
    }

    proptest! {
        #[test]
        fn what_is_written_reads_back_and_no_text_panics(
            thousandths: i64,
            text in "[0-9,. '+-]{0,60}|\\PC{0,20}",
        ) {
            let amount = Amount::from_thousandths(thousandths % (2 * THOUSANDTHS_MAX));
            prop_assert_eq!(amount.to_string().parse(), Ok(amount));
            let _ = text.parse::<Amount>();
        }
    }
}
