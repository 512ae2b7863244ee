//! The language that a person reads, and formatting in it.

use std::cell::Cell;

/// A language that a client may ask for. Where it is optional, `None` means both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    Chinese,
    English,
}

impl Language {
    /// Reads a tag such as `zh` or `en-GB` (RFC 5646).
    pub fn from_tag(tag: &str) -> Option<Self> {
        let primary = tag.split('-').next()?;
        let is_named = |language: &Self| primary.eq_ignore_ascii_case(language.tag());
        [Self::Chinese, Self::English].into_iter().find(is_named)
    }

    pub fn tag(self) -> &'static str {
        match self {
            Self::Chinese => "zh",
            Self::English => "en",
        }
    }
}

thread_local! {
    // `Display` takes no argument, so this carries the language to a text inside an error inside
    // another text. It is `None` outside `render`.
    static RENDERING: Cell<Option<Language>> = const { Cell::new(None) };
}

/// Makes a string for a person: every text that `format` displays comes out in `language`.
///
/// `format` must do nothing but format. It cannot await, so the language reaches no other task.
pub fn render(language: Option<Language>, format: impl FnOnce() -> String) -> String {
    struct Restore(Option<Language>);
    impl Drop for Restore {
        fn drop(&mut self) {
            RENDERING.set(self.0);
        }
    }
    let _outer = Restore(RENDERING.replace(language));
    format()
}

pub(super) fn rendering() -> Option<Language> {
    RENDERING.get()
}
