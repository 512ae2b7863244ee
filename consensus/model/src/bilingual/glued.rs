//! Reads "中文 / English" from a plain string, which is how a text is stored and how it travels
//! between nodes.

pub(super) const SEPARATOR: &str = " / ";

/// Whether the string has two halves.
pub fn is_glued(string: &str) -> bool {
    string.contains(SEPARATOR)
}

/// The Chinese and the English half. A string in one language stands for both.
pub fn halves(glued: &str) -> (&str, &str) {
    glued.split_once(SEPARATOR).unwrap_or((glued, glued))
}

/// The Chinese and the English half of a string of unknown origin, whichever comes first. It is
/// `None` where a cut might hide something other than a translation.
pub(super) fn certain_halves(string: &str) -> Option<(&str, &str)> {
    let (first, second) = string.split_once(SEPARATOR)?;
    let in_brackets = first.matches(['(', '（']).count() > first.matches([')', '）']).count();
    if in_brackets || is_glued(second) || string.contains('\n') {
        return None;
    }
    // Either half may quote a name in the other's script.
    let han = |half: &str| half.chars().filter(|c| ('\u{3400}'..='\u{9fff}').contains(c)).count();
    let (zh, en) = if han(first) > han(second) { (first, second) } else { (second, first) };
    (han(zh) > han(en) && en.contains(|c: char| c.is_ascii_alphabetic())).then_some((zh, en))
}
