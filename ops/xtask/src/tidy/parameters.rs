//! Clippy's limit of arguments, with every tuple pattern counted as the parameters that it packs.

use super::code;
use super::finding::{Finding, Rule};
use super::tree::Tree;

/// The default of clippy's `too-many-arguments-threshold`, which also counts `self`.
const PARAMETERS_MAX: usize = 7;

pub(crate) fn check(tree: &Tree, found: &mut Vec<Finding>) {
    for file in tree.rust() {
        for at in code::words(&file.code, "fn") {
            let Some(parameters) = parameters(&file.code[at..]) else { continue };
            let count: usize = parameters.iter().copied().map(unpacked).sum();
            // A signature without a tuple is left to clippy.
            if count > PARAMETERS_MAX && count > parameters.len() {
                found.push(Finding {
                    path: file.path.clone(),
                    line: code::line_at(&file.code, at),
                    rule: Rule::PackedParameters,
                    what: format!("{count} parameters once unpacked, more than {PARAMETERS_MAX}"),
                    remedy: "pass what belongs together as a struct with named fields",
                });
            }
        }
    }
}

/// The parameters of the function with which `code` begins; `None` for a type such as `fn(u8)`.
fn parameters(code: &str) -> Option<Vec<&str>> {
    let after_name = code.strip_prefix("fn ")?.trim_start_matches(code::is_word);
    let after_generics = match after_name.strip_prefix('<') {
        Some(generics) => list(generics)?.1,
        None => after_name,
    };
    Some(list(after_generics.strip_prefix('(')?)?.0)
}

/// How many parameters a pattern stands for.
fn unpacked(pattern: &str) -> usize {
    match pattern.trim_start_matches('&').strip_prefix('(').and_then(list) {
        Some((members, _)) => members.into_iter().map(unpacked).sum(),
        None => 1,
    }
}

/// Splits what follows an opening bracket into the items of its list and the code after the list.
fn list(code: &str) -> Option<(Vec<&str>, &str)> {
    let (mut items, mut start, mut depth) = (Vec::new(), 0, 0_usize);
    for (at, c) in code.char_indices() {
        match c {
            '(' | '[' | '{' | '<' => depth += 1,
            '>' if code[..at].ends_with('-') => {}
            ')' | ']' | '}' | '>' if depth > 0 => depth -= 1,
            ',' | ')' | '>' if depth == 0 => {
                let item = code[start..at].trim();
                items.extend((!item.is_empty()).then_some(item));
                start = at + 1;
                if c != ',' {
                    return Some((items, &code[start..]));
                }
            }
            _ => {}
        }
    }
    None
}
