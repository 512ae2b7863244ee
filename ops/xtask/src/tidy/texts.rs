//! A text for people names its two languages apart, so that each reader can be shown his own.
//! Log lines have no one reader and stay whole, which also lets a search find them in the source.

use super::code;
use super::finding::{Finding, Rule};
use super::tree::{File, Tree};

/// Folders that are not the product's.
const EXEMPT: [&str; 2] = ["tests/", "ops/xtask/"];
/// Macros that log, and macros in whose halves a stroke is only a stroke.
const ALLOWED: [&str; 7] = ["error!", "warn!", "info!", "debug!", "text!", "tr!", "both!"];

pub(crate) fn check(tree: &Tree, found: &mut Vec<Finding>) {
    for file in tree.rust().filter(|file| is_product(file)) {
        let tests = code::test_modules(&file.code);
        for (at, _) in code::strings(&file.text).iter().filter(|(_, string)| is_glued(string)) {
            let (line, callee) =
                (code::line_at(&file.code, *at), before_bracket(&file.code[..*at]));
            if !ALLOWED.iter().any(|name| callee.ends_with(name))
                && !tests.iter().any(|span| span.holds(line))
            {
                found.push(Finding {
                    path: file.path.clone(),
                    line,
                    rule: Rule::GluedText,
                    what: "two languages are glued into one literal".to_owned(),
                    remedy: "write text!(\"中文\", \"English\"), or tr! in a command",
                });
            }
        }
    }
}

fn is_product(file: &File) -> bool {
    let is_test = |part: &str| part.trim_end_matches(".rs").ends_with("tests");
    !EXEMPT.iter().any(|folder| file.path.starts_with(folder)) && !file.path.split('/').any(is_test)
}

fn is_glued(string: &str) -> bool {
    string.contains(" / ") && string.contains(|c| ('\u{3400}'..='\u{9fff}').contains(&c))
}

/// The code before the innermost round bracket that is still open at its end.
fn before_bracket(code: &str) -> &str {
    let mut depth = 0;
    let open = code.rfind(|c| {
        depth += i32::from(c == ')') - i32::from(c == '(');
        depth < 0
    });
    &code[..open.unwrap_or(0)]
}
