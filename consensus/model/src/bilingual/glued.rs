//! Reads "中文 / English" from a plain string, which is how a text is stored and how it travels
//! between nodes.

pub(super) const SEPARATOR: &str = " / ";

/// Whether the string has two halves.
pub fn is_glued(string: &str) -> bool {
    string.contains(SEPARATOR)
}

/// The Chinese and the English half. A string in one language stands for both.
pub fn halves(glued: &str) -> (&str, &str) {
    split_in_middle(glued).or_else(|| glued.split_once(SEPARATOR)).unwrap_or((glued, glued))
}

/// Splits at the middle separator, provided that all others belong to what both halves quote, such
/// as the name "上游 / A". Those stand between the same two characters in either half.
fn split_in_middle(string: &str) -> Option<(&str, &str)> {
    let middle = string.matches(SEPARATOR).count() / 2;
    let (at, _) = string.match_indices(SEPARATOR).nth(middle)?;
    let (first, second) = (&string[..at], &string[at + SEPARATOR.len()..]);
    (around_separators(first) == around_separators(second)).then_some((first, second))
}

/// The characters before and after each separator, sorted because word order differs by language.
fn around_separators(half: &str) -> Vec<(Option<char>, Option<char>)> {
    let pieces = half.split(SEPARATOR).zip(half.split(SEPARATOR).skip(1));
    let mut around: Vec<_> =
        pieces.map(|(before, after)| (before.chars().next_back(), after.chars().next())).collect();
    around.sort_unstable();
    around
}

/// The Chinese and the English half of a string of unknown origin, whichever comes first. It is
/// `None` where a cut might hide something other than a translation.
pub(super) fn certain_halves(string: &str) -> Option<(&str, &str)> {
    let (first, second) = split_in_middle(string)?;
    let in_brackets = first.matches(['(', '（']).count() > first.matches([')', '）']).count();
    if in_brackets || string.contains('\n') {
        return None;
    }
    // Either half may quote a name in the other's script.
    let han = |half: &str| half.chars().filter(|c| ('\u{3400}'..='\u{9fff}').contains(c)).count();
    let (zh, en) = if han(first) > han(second) { (first, second) } else { (second, first) };
    (han(zh) > han(en) && en.contains(|c: char| c.is_ascii_alphabetic())).then_some((zh, en))
}
