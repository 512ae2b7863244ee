//! What a telephone number means, however it is written: with blanks, hyphens,
//! full-width digits or a country code, copied from a contact card or from a screen
//! of ours. Telephones, consoles, plans and the API all read numbers here. It knows
//! neither the directory nor any line, and takes no letter for a digit.

use core::net::IpAddr;
use std::fmt;

use super::number::plain;
use crate::text;

/// Emergency numbers of this country: general, police, fire, ambulance, traffic police.
pub const EMERGENCY: [&str; 5] = ["112", "110", "119", "120", "122"];
/// Those that people bring with them from elsewhere. A telephone of the directory may
/// have one of them.
const EMERGENCY_ABROAD: [&str; 3] = ["911", "999", "000"];
/// Longest text that is looked at, in bytes.
const TEXT_MAX_BYTES: usize = 128;
/// Most digits of a number.
const DIGITS_MAX: usize = 32;
/// Before a number of another country.
pub(super) const INTERNATIONAL: &str = "00";
/// Before a number of another area.
pub(super) const NATIONAL: char = '0';
pub(super) const CHINA: &str = "86";

/// Where the telephones of a site stand in the public network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Numbering {
    country: String,
    /// Without the 0 before it; empty: not known.
    area: String,
}

/// Why a site's country or area code cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NumberingError {
    #[error("{}", text!(
        "国家代码 {what:?} 无效，请写 1 到 3 位数字，如 \"86\"",
        "{what:?} is no country code; write 1 to 3 digits, such as \"86\"",
        what = .0
    ))]
    Country(String),
    #[error("{}", text!(
        "区号 {what:?} 无效，请写 2 到 5 位数字，如 \"0716\"",
        "{what:?} is no area code; write 2 to 5 digits, such as \"0716\"",
        what = .0
    ))]
    Area(String),
}

/// A number as it was meant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dialable {
    /// What was dialled: digits, `*` and `#`, perhaps after a `+`.
    pub digits: String,
    /// The same as a line of this country dials it.
    pub national: String,
}

impl Default for Numbering {
    fn default() -> Self {
        Self { country: CHINA.into(), area: String::new() }
    }
}

impl fmt::Display for Dialable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.digits)
    }
}

impl Numbering {
    /// # Errors
    /// When a code is none; `area` may be empty.
    pub fn new(country: &str, area: &str) -> Result<Self, NumberingError> {
        let code = |text: &str| {
            let plain = digits(text)?;
            let plain = plain.trim_start_matches(['+', NATIONAL]).to_owned();
            plain.bytes().all(|byte| byte.is_ascii_digit()).then_some(plain)
        };
        let country = code(country)
            .filter(|code| (1..=3).contains(&code.len()))
            .ok_or_else(|| NumberingError::Country(country.into()))?;
        let area = match area.trim() {
            "" => String::new(),
            said => code(said)
                .filter(|code| (1..=4).contains(&code.len()))
                .ok_or_else(|| NumberingError::Area(area.into()))?,
        };
        Ok(Self { country, area })
    }

    pub(super) fn country(&self) -> &str {
        &self.country
    }

    /// What somebody at the site means by `text`. `None`: it is no number.
    pub fn read(&self, text: &str) -> Option<Dialable> {
        let digits = digits(text)?;
        let national = self.national(&digits);
        Some(Dialable { digits, national })
    }

    /// The emergency number that `text` stands for, with or without the codes of country
    /// and area, or the 9 that leads outside.
    pub fn emergency(&self, text: &str) -> Option<&'static str> {
        let number = self.read(text)?;
        let known = |number: &str| {
            let own = number.strip_prefix(NATIONAL).unwrap_or(number);
            let own = own.strip_prefix(&self.area).filter(|_| !self.area.is_empty());
            let mut all = EMERGENCY.into_iter().chain(EMERGENCY_ABROAD);
            all.find(|one| *one == number || own == Some(*one))
        };
        known(&number.national).or_else(|| known(&self.national(number.digits.strip_prefix('9')?)))
    }

    /// Without this country's code, and with `00` instead of a `+` before others.
    fn national(&self, digits: &str) -> String {
        let abroad = digits.strip_prefix('+').or_else(|| {
            // 000 is somebody in need, not a country.
            digits.strip_prefix(INTERNATIONAL).filter(|rest| !rest.starts_with(NATIONAL))
        });
        let Some(abroad) = abroad.filter(|rest| !rest.is_empty()) else { return digits.into() };
        let Some(own) = abroad.strip_prefix(self.country.as_str()) else {
            return format!("{INTERNATIONAL}{abroad}");
        };
        // Some write the 0 of the area behind the country code, too.
        let own = own.strip_prefix(NATIONAL).unwrap_or(own);
        let has_no_area = self.is_mobile(own) || self.is_short(own) || is_service(own);
        let mut help = EMERGENCY.into_iter().chain(EMERGENCY_ABROAD);
        match has_no_area || help.any(|one| one == own) {
            true => own.into(),
            false => format!("{NATIONAL}{own}"),
        }
    }

    /// Whether both reach the same subscriber.
    pub fn is_same(&self, one: &str, other: &str) -> bool {
        let (Some(one), Some(other)) = (self.read(one), self.read(other)) else { return false };
        self.subscriber(&one.national) == self.subscriber(&other.national)
    }

    /// The same text for all ways to write a subscriber's number; what is no number stays.
    pub fn one_form(&self, text: &str) -> String {
        self.read(text).map_or_else(|| text.into(), |number| self.subscriber(&number.national))
    }

    /// A number of this country in one form, with its area code where it has one.
    fn subscriber(&self, national: &str) -> String {
        let bare = national.strip_prefix(NATIONAL).unwrap_or(national);
        if self.is_mobile(bare) {
            return bare.into();
        }
        match self.is_local(national) && !self.area.is_empty() {
            true => format!("{NATIONAL}{}{national}", self.area),
            false => national.into(),
        }
    }

    /// Whether a number can only be one of the public network, though no 9 stands before
    /// it: a mobile, one with an area or country code, a local subscriber, a hotline.
    pub fn is_outside(&self, national: &str) -> bool {
        if let Some(abroad) = national.strip_prefix(INTERNATIONAL) {
            return (7..=15).contains(&abroad.len()) && is_number(abroad);
        }
        let bare = national.strip_prefix(NATIONAL);
        let mobile = self.is_mobile(bare.unwrap_or(national));
        if mobile || self.is_short(national) || is_service(national) {
            return true;
        }
        match bare {
            Some(area) => (8..=12).contains(&area.len()) && is_number(area),
            None => self.is_local(national),
        }
    }

    pub(super) fn is_mobile(&self, bare: &str) -> bool {
        let range = matches!(bare.as_bytes(), [b'1', b'3'..=b'9', ..]);
        self.country == CHINA && range && bare.len() == 11 && is_number(bare)
    }

    /// Hotlines, networks and the power company: 12345, 10086, 95598. With a 9 before them they
    /// are read as all others: 912345.
    fn is_short(&self, national: &str) -> bool {
        let long = if national.starts_with('9') { 6 } else { 5 };
        let range = ["10", "11", "12", "95", "96"].iter().any(|range| national.starts_with(range));
        self.country == CHINA
            && range
            && (5..=long).contains(&national.len())
            && is_number(national)
    }

    /// Seven or eight digits: no telephone of a site has so many.
    pub(super) fn is_local(&self, national: &str) -> bool {
        let range = matches!(national.as_bytes(), [b'2'..=b'8', ..]);
        self.country == CHINA && range && matches!(national.len(), 7 | 8) && is_number(national)
    }
}

/// 400 and 800 numbers have no area.
pub(super) fn is_service(national: &str) -> bool {
    let service = national.starts_with("400") || national.starts_with("800");
    service && national.len() == 10 && is_number(national)
}

pub(super) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// What is left of a number without what only helps the eye (RFC 3966 §5.1.1).
fn digits(text: &str) -> Option<String> {
    if text.len() > TEXT_MAX_BYTES {
        return None;
    }
    let text = claimed(text.trim()).unwrap_or(text);
    let text = text.split(';').next()?.trim();
    // Many telephones send the key that ends dialling; a comma is a pause.
    let text = text.strip_suffix(['#', '\u{ff03}']).unwrap_or(text).replace([',', '\u{ff0c}'], " ");
    let number = plain(&text);
    let keys = number.strip_prefix('+').unwrap_or(&number);
    let is_key = |byte: u8| byte.is_ascii_digit() || matches!(byte, b'*' | b'#');
    let fits = (1..=DIGITS_MAX).contains(&keys.len()) && keys.bytes().all(is_key);
    fits.then_some(number)
}

/// How a caller is written down who has shown no password: the number that it says is its
/// own, and where it is. `?5101@10.3.0.17`
pub fn unproven(number: &str, address: IpAddr) -> String {
    format!("?{number}@{}", address.to_canonical())
}

/// The number in what [`unproven`] wrote. `None`: somebody else did.
pub fn claimed(text: &str) -> Option<&str> {
    text.strip_prefix('?')?.split('@').next()
}
