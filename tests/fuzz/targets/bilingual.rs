//! Any string, read as a text in two languages and as a language tag. It is left whole, or its
//! halves make it up again.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_model::Text;
use weir_model::bilingual::{Language, halves};

fuzz_target!(|string: &str| {
    let text = Text::read(string);
    assert_eq!(text.both(), string);
    let half = |language| text.in_language(Some(language));
    for (zh, en) in [(half(Language::Chinese), half(Language::English)), halves(string)] {
        let joined = [[zh, en].join(" / "), [en, zh].join(" / ")];
        assert!([zh, en] == [string; 2] || joined.iter().any(|one| one == string));
    }
    if let Some(language) = Language::from_tag(string) {
        assert!(string.to_ascii_lowercase().starts_with(language.tag()));
    }
});
