//! What Chinese input methods, word processors and web pages write in place of what TOML knows.

const TYPED: [(char, &str); 12] = [
    ('“', "\""),
    ('”', "\""),
    ('＂', "\""),
    ('‘', "'"),
    ('’', "'"),
    ('＝', "="),
    ('［', "["),
    ('］', "]"),
    ('，', ","),
    ('＃', "#"),
    ('\u{3000}', " "),
    ('\u{a0}', " "),
];

/// Such a character in a line that does not parse, and what to write for it. In comments and in
/// texts they do no harm, but a text that one of them was meant to end goes on.
pub fn mistyped(line: &str) -> Option<(char, &'static str)> {
    let known = |c: char| TYPED.into_iter().find(|(typed, _)| *typed == c);
    let mut quote = None;
    let mut last = None;
    for c in line.chars() {
        match quote {
            Some(open) if open == c => quote = None,
            Some(_) => last = known(c).filter(|(_, right)| matches!(*right, "\"" | "'")).or(last),
            None if c == '#' => return None,
            None if matches!(c, '"' | '\'') => (quote, last) = (Some(c), None),
            None => {
                if let Some(found) = known(c) {
                    return Some(found);
                }
            }
        }
    }
    last.filter(|_| quote.is_some())
}
