//! Any text, imported as a telephone book: everybody in it gets an id.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_model::directory::Directory;
use weir_phonebook::{Answers, import, read_text};

fuzz_target!(|text: &str| {
    if let Ok(sheets) = read_text(text) {
        let directory = Directory::default();
        let import = import(&sheets, &Answers::new(), &directory);
        assert!(import.people.iter().all(|person| !person.id.is_empty()));
        directory.draft(&import.edits);
    }
});
