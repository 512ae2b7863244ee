//! Users' text as it is printed: visible letters only, in lines that break as Chinese (GB/T 15834,
//! section 5.1) and English readers expect.

const NOT_AT_LINE_START: &str = "，。、；：？！）》〉」』】〕〗］｝”’…—·～％℃°‰．,.;:?!)]}%";
const NOT_AT_LINE_END: &str = "（《〈「『【〔〖［｛“‘￥([{";

/// The text's own lines. A letter that is not `available`, or that would act instead of being
/// seen, is written as `[U+XXXX]`.
pub(crate) fn printable_lines(text: &str, available: impl Fn(char) -> bool) -> Vec<String> {
    let printable = |line: &str| {
        let mut printed = String::with_capacity(line.len());
        for letter in line.chars() {
            if letter == '\t' {
                printed.push(' ');
            } else if is_control(letter) || !available(letter) {
                printed.push_str(&format!("[U+{:04X}]", u32::from(letter)));
            } else {
                printed.push(letter);
            }
        }
        printed
    };
    let breaks = ['\n', '\r', '\u{85}', '\u{2028}', '\u{2029}'];
    text.replace("\r\n", "\n").split(breaks).map(printable).collect()
}

/// For a document's properties.
pub(crate) fn single_line(text: &str) -> String {
    printable_lines(text, |_| true).join(" ").chars().take(255).collect()
}

/// Includes what XML forbids, and what reverses the direction of the text that follows.
fn is_control(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
        || matches!(letter, '\u{FFFE}' | '\u{FFFF}')
}

/// Breaks one line into at least one line of at most `room`.
pub(crate) fn wrap(line: &str, room: f32, width: impl Fn(char) -> f32) -> Vec<String> {
    let letters: Vec<char> = line.trim_end_matches(' ').chars().collect();
    let mut rest = letters.as_slice();
    let mut lines = Vec::new();
    loop {
        let mut used = 0.0;
        let overflow = rest.iter().position(|&letter| {
            used += width(letter);
            used > room
        });
        let end = overflow.map_or(rest.len(), |fitting| line_end(rest, fitting));
        let (taken, left) = rest.split_at(end);
        lines.push(taken.iter().collect::<String>().trim_end_matches(' ').to_owned());
        match left.iter().position(|&letter| letter != ' ') {
            Some(start) => rest = &left[start..],
            None => return lines,
        }
    }
}

/// The last boundary between words; failing that, as in a hash, the last between letters.
fn line_end(letters: &[char], fitting: usize) -> usize {
    let allowed = |&at: &usize| {
        let next = letters[at..].iter().find(|&&letter| letter != ' ');
        !NOT_AT_LINE_END.contains(letters[at - 1])
            && !next.is_some_and(|&letter| NOT_AT_LINE_START.contains(letter))
    };
    let ends = || (1..=fitting.min(letters.len() - 1)).rev();
    let between_words = |&at: &usize| is_word_boundary(letters[at - 1], letters[at]);
    let end = ends().filter(between_words).find(allowed).or_else(|| ends().find(allowed));
    end.unwrap_or(fitting.max(1))
}

fn is_word_boundary(before: char, after: char) -> bool {
    let is_wide = |letter: char| letter >= '\u{2E80}';
    (after == ' ' && before != ' ') || is_wide(before) || is_wide(after) || after == '['
}
