//! Why a call is refused, as its caller and the site's operators are told.

/// Why a call leads nowhere.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Declined {
    /// As the caller is answered.
    pub code: u16,
    /// For a person: Chinese and English, with what to do.
    pub reason: String,
}

/// A telephone of this site whose call was led nowhere, with what it was told.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedCall {
    pub from: String,
    pub dialled: String,
    /// 403: it has no right to call there.
    pub code: u16,
    /// Chinese and English.
    pub reason: String,
    /// It has as many calls outside as it may have.
    pub at_limit: bool,
}
