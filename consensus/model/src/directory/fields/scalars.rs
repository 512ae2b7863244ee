//! How single values are written: texts, names, numbers, flags and words.

use std::fmt::Display;
use std::str::FromStr;

use serde::Serialize;
use serde_json::{Value as Json, json};

use super::field::Syntax;
use super::reader::{Reader, Value};
use super::schema::Schema;
use crate::directory::amount::Amount;
use crate::directory::keyword::Keyword;
use crate::directory::number::{narrow, plain};
use crate::directory::spoken::half_width_braces;
use crate::id::Extension;

/// Stands in for a name that is missing or wrong.
pub(super) const NOBODY: &str = "unknown";

/// A text, normalised by the function.
pub(crate) struct Normalized(pub(crate) fn(&str) -> String);

/// A text that is kept as it is written.
pub(crate) const TEXT: Normalized = Normalized(str::to_owned);
/// A short text that means the same on any keyboard.
pub(crate) const SHORT_TEXT: Normalized = Normalized(short);
/// A telephone number, however it is written.
pub(crate) const DIALLED: Normalized = Normalized(plain);
/// A text that people hear or are sent: a Chinese keyboard writes `{minutes}` with braces of its
/// own, and they mean the same.
pub(crate) const ANNOUNCED: Normalized = Normalized(half_width_braces);

/// The text in half-width characters, without blanks around it.
pub(crate) fn short(text: &str) -> String {
    narrow(text).trim().to_owned()
}

impl Syntax<String> for Normalized {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<String> {
        read.as_text(value, path).map(self.0)
    }

    fn stand_in(&self) -> Option<String> {
        Some(String::new())
    }

    fn write(&self, value: &String) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("string")
    }
}

/// An id, or another name that parses.
pub(crate) struct Name;

impl<N: FromStr<Err: Display> + Serialize> Syntax<N> for Name {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<N> {
        let text = short(read.as_text(value, path)?);
        read.parse_name(&text, value, path)
    }

    fn stand_in(&self) -> Option<N> {
        NOBODY.parse().ok()
    }

    fn write(&self, value: &N) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("string")
    }
}

/// A number of the cluster's own, however it is written.
pub(crate) struct OwnNumber;

impl Syntax<Extension> for OwnNumber {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<Extension> {
        let text = plain(read.as_text(value, path)?);
        read.parse_name(&text, value, path)
    }

    fn stand_in(&self) -> Option<Extension> {
        NOBODY.parse().ok()
    }

    fn write(&self, value: &Extension) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("string")
    }
}

/// A text that is parsed by a function with messages of its own.
pub(crate) struct Parsed<T>(pub(crate) fn(&mut Reader, &Value<'_>, &str) -> Option<T>);

impl<T: Serialize> Syntax<T> for Parsed<T> {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<T> {
        self.0(read, value, path)
    }

    fn write(&self, value: &T) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("string")
    }
}

/// A whole number. One that is too large for its field becomes the largest, which checks refuse.
pub(crate) struct Whole;

trait Unsigned: TryFrom<u32> + Serialize {
    const MAX: Self;
}

impl Unsigned for u8 {
    const MAX: Self = Self::MAX;
}

impl Unsigned for u16 {
    const MAX: Self = Self::MAX;
}

impl Unsigned for u32 {
    const MAX: Self = Self::MAX;
}

impl<N: Unsigned> Syntax<N> for Whole {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<N> {
        Some(N::try_from(read.as_number(value, path)?).unwrap_or(N::MAX))
    }

    fn write(&self, value: &N) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("integer")
    }
}

/// A whole number that an export leaves out when it is zero.
pub(crate) struct OmitZero;

impl Syntax<u32> for OmitZero {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<u32> {
        read.as_number(value, path)
    }

    fn write(&self, value: &u32) -> Json {
        if *value == 0 { Json::Null } else { json!(value) }
    }

    fn schema(&self) -> Schema {
        Schema::of_type("integer").with_default(0.into())
    }
}

/// A flag that an export leaves out while it is off, so that older programs read the file.
pub(crate) struct OmitFalse;

impl Syntax<bool> for OmitFalse {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<bool> {
        Some(read.as_flag(value, path))
    }

    fn write(&self, value: &bool) -> Json {
        if *value { json!(true) } else { Json::Null }
    }

    fn schema(&self) -> Schema {
        Schema::of_type("boolean").with_default(false.into())
    }
}

/// A number that may have decimals. It is exported as a text, which keeps it exact.
pub(crate) struct Decimal;

impl Syntax<Amount> for Decimal {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<Amount> {
        read.as_amount(value, path)
    }

    fn stand_in(&self) -> Option<Amount> {
        Some(Amount::ZERO)
    }

    fn write(&self, value: &Amount) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("string")
    }
}

/// `true` or `false`; anything else is reported and counts as `false`.
pub(crate) struct Flag;

impl Syntax<bool> for Flag {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<bool> {
        Some(read.as_flag(value, path))
    }

    fn write(&self, value: &bool) -> Json {
        json!(value)
    }

    fn schema(&self) -> Schema {
        Schema::of_type("boolean")
    }
}

/// Gives a number or a word a stand-in, which later checks should have nothing against.
pub(crate) struct StandIn<S, T>(pub(crate) S, pub(crate) T);

impl<T: Copy, S: Syntax<T>> Syntax<T> for StandIn<S, T> {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<T> {
        self.0.read(read, value, path).or(Some(self.1))
    }

    fn stand_in(&self) -> Option<T> {
        Some(self.1)
    }

    fn write(&self, value: &T) -> Json {
        self.0.write(value)
    }

    fn schema(&self) -> Schema {
        self.0.schema()
    }
}

/// One word of a closed list. A file may use any; a form offers these.
pub(crate) struct Words<W: 'static>(pub(crate) &'static [Choice<W>]);

/// A word that a form offers.
pub(crate) struct Choice<W> {
    pub(crate) word: W,
    pub(crate) en: &'static str,
    /// Replaces the word's own Chinese label.
    pub(crate) zh: Option<&'static str>,
}

impl<W: Keyword> Syntax<W> for Words<W> {
    fn read(&self, read: &mut Reader, value: &Value<'_>, path: &str) -> Option<W> {
        read.as_word(value, path)
    }

    fn write(&self, value: &W) -> Json {
        value.word().into()
    }

    fn schema(&self) -> Schema {
        let mut words = Vec::new();
        for Choice { word, en, zh } in self.0 {
            words.push([word.word(), zh.unwrap_or(word.zh()), *en].map(str::to_owned));
        }
        Schema::choice(&words)
    }
}

/// Declares constants of [`Words`]. A variant that is neither labelled nor named behind `except`
/// does not compile.
macro_rules! choices {
    ($(
        $name:ident: $words:ident { $($variant:ident $en:literal $($zh:literal)?),+ $(,)? }
        $(except $($omitted:ident),+)?;
    )+) => {$(
        pub(super) const $name: Words<$words> = {
            let _is_complete = |word: $words| match word {
                $($words::$variant)|+ $($(| $words::$omitted)+)? => (),
            };
            Words(&[$(Choice { word: $words::$variant, en: $en, zh: choices!(@zh $($zh)?) }),+])
        };
    )+};
    (@zh) => { None };
    (@zh $zh:literal) => { Some($zh) };
}

pub(crate) use choices;
