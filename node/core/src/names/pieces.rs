//! The pieces of a sentence. They make it up again, whatever it holds.

/// Cuts a sentence into Latin words, quoted stretches and single other characters.
pub fn pieces(mut rest: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let first = rest.chars().next()?;
        let after = rest.get(first.len_utf8()..)?;
        let closed_by = |mark: char| after.find(mark).map_or(0, |at| at + mark.len_utf8());
        let more = match first {
            '"' => closed_by('"'),
            '“' => closed_by('”'),
            '{' => closed_by('}'),
            _ if is_in_word(first) => {
                after.split(|c| !is_in_word(c)).next()?.trim_end_matches('.').len()
            }
            _ => 0,
        };
        let (piece, next) = rest.split_at_checked(first.len_utf8() + more)?;
        rest = next;
        Some(piece)
    })
}

pub(super) fn is_in_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || "_-./$*`[]".contains(c)
}
