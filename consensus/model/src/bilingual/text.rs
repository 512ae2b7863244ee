//! A text for people, and the macro that writes one.

use std::fmt::{self, Arguments, Display};
use std::ops::Deref;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::glued::{SEPARATOR, certain_halves};
use super::language::{Language, render, rendering};

/// Makes a [`Text`] from a Chinese and an English format string. Arguments are captured or named,
/// and one that is or contains a text comes out in the same language.
///
/// ```ignore
/// text!("没有预案 {id}", "no plan {id}", id = plan.id);
/// // What stands outside a pair is shown in either language, and once where both are shown.
/// text!([("无法写入", "cannot write"), " {path}: {error}"]);
/// // Where both are shown, this one begins with English.
/// text!([(en = "ready", zh = "就绪")]);
/// ```
#[macro_export]
macro_rules! text {
    (@part ($zh:literal, $en:literal $(,)?)) => {
        $crate::bilingual::TextPart::Pair { zh: format_args!($zh), en: format_args!($en) }
    };
    (@part (en = $en:literal, zh = $zh:literal $(,)?)) => {
        $crate::bilingual::TextPart::EnglishFirst { zh: format_args!($zh), en: format_args!($en) }
    };
    (@part $shared:literal) => {
        $crate::bilingual::TextPart::Shared(format_args!($shared))
    };
    ([$($part:tt),+ $(,)?] $(, $name:ident = $value:expr)* $(,)?) => {
        match ($(&$value,)*) {
            ($($name,)*) => $crate::Text::from_parts(&[$($crate::text!(@part $part)),+]),
        }
    };
    ($zh:literal, $en:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::text!([($zh, $en)] $(, $name = $value)*)
    };
}

/// Makes a [`Text`] without arguments, for a constant.
#[macro_export]
macro_rules! const_text {
    ($zh:literal, $en:literal $(,)?) => {
        $crate::Text::constant(&[$crate::both!($zh, $en), $zh, $en])
    };
}

/// Makes the `&'static str` of a text that is stored or sent before its reader is known, such as
/// a reason in the journal or a SIP warning. [`Text::read`] takes it apart for that reader.
#[macro_export]
macro_rules! both {
    ($zh:literal, $en:literal $(,)?) => {
        concat!($zh, " / ", $en)
    };
}

/// A text in Chinese and English. As a string, and when serialized, it is always in both.
#[derive(Clone)]
pub struct Text(Forms);

/// Both languages, Chinese, and English. The first is not made from the others, because it has
/// shared parts once and nested texts in both languages.
#[derive(Clone)]
enum Forms {
    Constant(&'static [&'static str; 3]),
    Formatted(Box<[String; 3]>),
}

impl Text {
    /// The text of an error, or of anything else that displays texts. What displays none is taken
    /// as a string, with [`Text::read`].
    pub fn of(value: impl Display) -> Self {
        let text = Self::formatted(&value);
        if text.in_language(Some(Language::Chinese)) == text.both() {
            return Self::read(text.both());
        }
        text
    }

    /// Reads a string that was stored or came from another node. One that is not clearly in two
    /// languages is shown whole to everybody.
    pub fn read(string: &str) -> Self {
        let (zh, en) = certain_halves(string).unwrap_or((string, string));
        Self(Forms::Formatted(Box::new([string, zh, en].map(str::to_owned))))
    }

    pub fn in_language(&self, language: Option<Language>) -> &str {
        let form = match language {
            None => 0,
            Some(Language::Chinese) => 1,
            Some(Language::English) => 2,
        };
        match &self.0 {
            Forms::Constant(forms) => forms[form],
            Forms::Formatted(forms) => &forms[form],
        }
    }

    /// "中文 / English", for what is stored or sent.
    pub fn both(&self) -> &str {
        self.in_language(None)
    }

    #[doc(hidden)]
    pub const fn constant(forms: &'static [&'static str; 3]) -> Self {
        Self(Forms::Constant(forms))
    }

    #[doc(hidden)]
    pub fn from_parts(parts: &[TextPart<'_>]) -> Self {
        Self::formatted(&fmt::from_fn(|f| parts.iter().try_for_each(|part| part.fmt(f))))
    }

    fn formatted(value: &dyn Display) -> Self {
        Self::by_language(|_| value.to_string())
    }

    /// For a text whose form in both languages is not "中文 / English". Texts that `format`
    /// displays come out in the language that it is given.
    pub fn by_language(format: impl Fn(Option<Language>) -> String) -> Self {
        let languages = [None, Some(Language::Chinese), Some(Language::English)];
        let forms = languages.map(|language| render(language, || format(language)));
        Self(Forms::Formatted(Box::new(forms)))
    }
}

impl Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.in_language(rendering()))
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.both(), f)
    }
}

impl Default for Text {
    fn default() -> Self {
        Self::constant(&[""; 3])
    }
}

impl PartialEq for Text {
    fn eq(&self, other: &Self) -> bool {
        self.both() == other.both()
    }
}

impl Eq for Text {}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        self.both()
    }
}

impl From<Text> for String {
    fn from(text: Text) -> Self {
        text.both().to_owned()
    }
}

impl Serialize for Text {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.both())
    }
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(|string| Self::read(&string))
    }
}

/// What [`text!`](crate::text) builds a text from.
#[doc(hidden)]
pub enum TextPart<'a> {
    Shared(Arguments<'a>),
    Pair { zh: Arguments<'a>, en: Arguments<'a> },
    EnglishFirst { zh: Arguments<'a>, en: Arguments<'a> },
}

impl Display for TextPart<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self, rendering()) {
            (Self::Shared(shared), _) => f.write_fmt(*shared),
            (Self::Pair { zh, en }, None) => write!(f, "{zh}{SEPARATOR}{en}"),
            (Self::EnglishFirst { zh, en }, None) => write!(f, "{en}{SEPARATOR}{zh}"),
            (Self::Pair { zh, en } | Self::EnglishFirst { zh, en }, Some(language)) => {
                f.write_fmt(if language == Language::Chinese { *zh } else { *en })
            }
        }
    }
}
