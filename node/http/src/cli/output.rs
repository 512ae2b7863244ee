//! Prints a command's answer as text in its user's language, or as JSON.

use std::fmt::Display;
use std::sync::OnceLock;

use anyhow::Result;
use serde::Serialize;
use weir_model::Text;
use weir_model::bilingual::{Language, render};

use super::values::Output;

static LANGUAGE: OnceLock<Language> = OnceLock::new();

/// Sets the language of the person at the command line. Only the first choice counts.
pub fn choose_language(language: Language) {
    LANGUAGE.get_or_init(|| language);
}

pub fn language() -> Option<Language> {
    LANGUAGE.get().copied()
}

/// A text, an error or a string from the node, as the person at the command line reads it.
pub fn localized(text: impl Display) -> String {
    Text::of(text).in_language(language()).to_owned()
}

/// Takes what [`weir_model::text!`] takes, and makes a string in the language of the person at the
/// command line. It is for printing, never for a request or a file.
#[macro_export]
macro_rules! tr {
    ($($text:tt)+) => {
        $crate::cli::output::localized(::weir_model::text!($($text)+))
    };
}

/// A short label in a table, in the language of the person at the command line. Where both are
/// shown, a space parts them. What stands around a pair in brackets is shown in either language.
#[macro_export]
macro_rules! label {
    (@forms $before:literal, $both:expr, $zh:literal, $en:literal $(, $after:literal)?) => {
        $crate::cli::output::chosen(
            concat!($before, $both $(, $after)?),
            concat!($before, $zh $(, $after)?),
            concat!($before, $en $(, $after)?),
        )
    };
    (en = $en:literal, zh = $zh:literal) => {
        $crate::label!("", (en = $en, zh = $zh))
    };
    ($before:literal, (en = $en:literal, zh = $zh:literal)) => {
        $crate::label!(@forms $before, concat!($en, " ", $zh), $zh, $en)
    };
    ($before:literal, ($zh:literal, $en:literal) $(, $after:literal)?) => {
        $crate::label!(@forms $before, concat!($zh, " ", $en), $zh, $en $(, $after)?)
    };
    ($zh:literal, $en:literal) => {
        $crate::label!("", ($zh, $en))
    };
}

/// Like [`label!`](crate::label), for words that are not literals.
pub fn paired(zh: impl Display, en: impl Display) -> String {
    chosen(format!("{zh} {en}"), zh.to_string(), en.to_string())
}

/// Whole lines, of which the Chinese come first where both languages are shown.
pub fn stacked(zh: impl Display, en: impl Display) -> String {
    chosen(format!("{zh}{en}"), zh.to_string(), en.to_string())
}

#[doc(hidden)]
pub fn chosen<T>(both: T, zh: T, en: T) -> T {
    match language() {
        None => both,
        Some(Language::Chinese) => zh,
        Some(Language::English) => en,
    }
}

/// Prints JSON, or what `text` makes of the answer.
pub fn show<T: Serialize>(
    output: Output,
    answer: &T,
    text: impl FnOnce(&T) -> String,
) -> Result<()> {
    match output {
        Output::Json => println!("{}", serde_json::to_string(answer)?),
        Output::Text => println!("{}", render(language(), || text(answer)).trim_end()),
    }
    Ok(())
}

/// For commands that write a file and have nothing to tell people.
pub fn show_saved(output: Output, file: &std::path::Path) {
    match output {
        Output::Json => println!("{}", serde_json::json!({ "file": file.to_string_lossy() })),
        Output::Text => {}
    }
}
