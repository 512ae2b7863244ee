//! A comment makes sense on hover, without the code around it: it does not continue the name of
//! its item, and it does not send the reader to the top of the file.

use super::finding::{Finding, Rule};
use super::tree::{File, Tree};

const EXTENSIONS: [&str; 5] = [".rs", ".ts", ".js", ".mjs", ".svelte"];
const MARKERS: [&str; 7] = ["///", "//!", "//", "/**", "/*", "<!--", "*"];

pub(crate) fn check(tree: &Tree, found: &mut Vec<Finding>) {
    let sources = tree.files.iter().filter(|file| {
        let is_built = file.is_generated() || file.path.contains("/dist/");
        !is_built && EXTENSIONS.iter().any(|extension| file.path.ends_with(extension))
    });
    for file in sources {
        for (line, text) in comments(file) {
            let what = if text.trim_start().starts_with("Of ") {
                "the comment begins with \"Of\" and is no sentence without its item"
            } else if text.to_lowercase().contains("see the module") {
                "the comment sends the reader to the module"
            } else {
                continue;
            };
            found.push(Finding {
                path: file.path.clone(),
                line,
                rule: Rule::Comment,
                what: what.to_owned(),
                remedy: "write a plain sentence that stands alone, or none if the name says it all",
            });
        }
    }
}

/// Each comment with its first line. Lines that continue it are joined by spaces.
fn comments(file: &File) -> Vec<(usize, String)> {
    let mut comments: Vec<(usize, String)> = Vec::new();
    let mut previous = None;
    for (index, line) in file.text.lines().enumerate() {
        let line = line.trim();
        let whole = MARKERS.iter().find_map(|&marker| Some((marker, line.strip_prefix(marker)?)));
        match (whole, comments.last_mut()) {
            (Some(("*", _)), _) if previous.is_none() => continue,
            (Some((marker, text)), Some((_, comment)))
                if marker == "*" || (marker.starts_with("//") && previous == Some(marker)) =>
            {
                comment.push_str(text);
            }
            (Some((_, text)), _) => comments.push((index + 1, text.to_owned())),
            (None, _) => comments.extend(after_code(line).map(|text| (index + 1, text.to_owned()))),
        }
        previous = whole.map(|(marker, _)| marker);
    }
    comments
}

/// The comment that follows code on a line. A marker after an unclosed quote is part of a string.
fn after_code(line: &str) -> Option<&str> {
    let mut parts =
        [" // ", "/** ", "/* ", "<!-- "].into_iter().filter_map(|at| line.split_once(at));
    parts.find(|(code, _)| code.matches('"').count() % 2 == 0).map(|(_, text)| text)
}
