//! The 20 digits that name a platform, a device or a channel.

use std::fmt;

/// Eight digits of place, two of trade, three of type, one of network and six of serial number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GbId(u128);

impl GbId {
    pub fn parse(text: &str) -> Option<Self> {
        let is_id = text.len() == 20 && text.bytes().all(|byte| byte.is_ascii_digit());
        text.parse().ok().filter(|_| is_id).map(Self)
    }

    /// The first ten digits, which are the SIP domain.
    pub fn domain(self) -> String {
        format!("{:010}", self.0 / 10_000_000_000)
    }

    pub fn type_code(self) -> u16 {
        (self.0 / 10_000_000 % 1_000) as u16
    }

    /// A platform, a business group or a virtual organisation: it holds channels and is none.
    pub fn is_folder(self) -> bool {
        matches!(self.type_code(), 200 | 215 | 216)
    }

    /// The SSRC of a live stream in this domain: 0, digits 4 to 8, and four of `serial`.
    pub fn live_ssrc(self, serial: u16) -> u32 {
        (self.0 / 1_000_000_000_000 % 100_000) as u32 * 10_000 + u32::from(serial % 10_000)
    }
}

impl fmt::Display for GbId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:020}", self.0)
    }
}
