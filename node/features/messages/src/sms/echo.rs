//! A gateway's refusal may repeat the request, and refusals are logged and shown. A text may hold a
//! secret, such as the token of a field link.

/// A word of the text that is so long may be a secret.
const SECRET_CHARS_MIN: usize = 16;
/// So many of its characters in a row are a repetition, which may have been cut short.
const PIECE_CHARS: usize = 6;
/// A longer word of an answer is no code, and may be the request in Base64 or in per cent signs.
const CODE_CHARS_MAX: usize = 48;

fn is_of_token(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '-' | '_')
}

fn is_of_word(c: char) -> bool {
    is_of_token(c) || matches!(c, '%' | '+' | '/' | '=')
}

/// What a gateway has said, without the words that may repeat a secret of the text.
pub(super) fn without_secrets(said: &str, text: &str) -> String {
    let secrets = text.split(|c| !is_of_token(c)).filter(|word| word.len() >= SECRET_CHARS_MIN);
    let pieces: Vec<&[u8]> = secrets.flat_map(|one| one.as_bytes().windows(PIECE_CHARS)).collect();
    if pieces.is_empty() {
        return said.to_owned();
    }
    let mut kept = String::new();
    for part in said.split_inclusive(|c| !is_of_word(c)) {
        let word = part.trim_end_matches(|c| !is_of_word(c));
        let repeats = word.as_bytes().windows(PIECE_CHARS).any(|one| pieces.contains(&one));
        kept += if repeats || word.len() > CODE_CHARS_MAX { "…" } else { word };
        kept += part.strip_prefix(word).unwrap_or_default();
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_hidden_also_when_it_is_cut_or_encoded_and_the_code_stays() {
        let text = "请勿转发：https://a.example/g/HQ/field#Zq3-kP9_wX7mB2vLc8RtYA";
        for (said, kept) in [
            (
                "isv.BUSINESS_LIMIT_CONTROL 敏感词 field#Zq3-kP9_wX",
                "isv.BUSINESS_LIMIT_CONTROL 敏感词 field#…",
            ),
            ("bad: field%23Zq3-kP9_wX7mB2vLc8RtYA, sorry", "bad: …, sorry"),
            ("17 aHR0cHM6Ly9hLmV4YW1wbGUvZy9IUS9maWVsZCNacTMta1A5X3dYN21CMnZMYzhSdFlB", "17 …"),
        ] {
            assert_eq!(without_secrets(said, text), kept);
            assert_eq!(without_secrets(said, "水位上涨"), said);
        }
    }
}
