//! A text that Weir wrote itself and that no template carries leaves as several numbered SMS:
//! nobody is there to make it shorter.

use super::template::split;

/// Providers allow a telephone some 50 SMS a day.
const PARTS_MAX: usize = 8;
/// Between two alarms, and then within one.
const BREAKS: [&[char]; 2] = [&['；', '。'], &['，', '：']];
const ASK_FOR_THE_REST: &str = "其余请询问值班室";

#[derive(Debug, PartialEq, Eq)]
pub struct SmsParts {
    pub texts: Vec<String>,
    /// The last one says that there is more.
    pub is_cut: bool,
}

fn numbered(nth: usize, of: usize, text: &str) -> String {
    format!("({nth}/{of}){text}")
}

/// The longest beginning that fits, and the rest.
fn first<'a>(text: &'a str, fits: &impl Fn(&str) -> bool) -> Option<(&'a str, &'a str)> {
    let ends = text.char_indices().map(|(at, c)| at + c.len_utf8());
    let count = ends.take_while(|end| text.get(..*end).is_some_and(fits)).count();
    let (head, rest) = split(text, count);
    let end =
        |marks: &&[char]| head.rmatch_indices(*marks).next().map(|(at, mark)| at + mark.len());
    let end = BREAKS.iter().find_map(end).filter(|_| !rest.is_empty());
    text.split_at_checked(end.unwrap_or(head.len())).filter(|(head, _)| !head.is_empty())
}

/// `None`: `carries` takes no part of it.
pub(super) fn of(text: &str, carries: impl Fn(&str) -> bool) -> Option<SmsParts> {
    let fits = |part: &str| carries(&numbered(PARTS_MAX, PARTS_MAX, part));
    let (mut parts, mut rest) = (Vec::new(), text);
    while !rest.is_empty() && parts.len() < PARTS_MAX {
        let (part, after) = first(rest, &fits)?;
        parts.push(part);
        rest = after;
    }
    if let Some(last) = parts.last_mut().filter(|_| !rest.is_empty()) {
        *last = ASK_FOR_THE_REST;
    }
    let texts = parts.iter().zip(1..).map(|(part, nth)| numbered(nth, parts.len(), part));
    Some(SmsParts { texts: texts.collect(), is_cut: !rest.is_empty() })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn within(text: &str, most: usize) -> Option<SmsParts> {
        of(text, |part| part.chars().count() <= most)
    }

    #[test]
    fn alarms_are_parted_between_stations_and_never_within_a_number() {
        let text = "红色告警：坝上水位 78.4 m；东沟水位 76.52 m，超警戒；河口水位已经连续三小时涨至176.52米";
        let expected = [
            "(1/4)红色告警：坝上水位 78.4 m；",
            "(2/4)东沟水位 76.52 m，超警戒；",
            "(3/4)河口水位已经连续三小时涨至",
            "(4/4)176.52米",
        ];
        assert_eq!(within(text, 22).unwrap().texts, expected);
        assert_eq!(within(text, 5), None);
        let many = within(&text.repeat(3), 22).unwrap();
        assert_eq!((many.texts[7].as_str(), many.is_cut), ("(8/8)其余请询问值班室", true));
    }

    proptest! {
        #[test]
        fn the_parts_fit_and_are_the_text(text in "[水位0-9.；，]{1,80}", most in 13..40_usize) {
            let SmsParts { texts, is_cut } = within(&text, most).unwrap();
            prop_assert!(texts.iter().all(|one| one.chars().count() <= most));
            let joined: String = texts.iter().map(|one| &one[5..]).collect();
            prop_assert_eq!(joined == text, !is_cut);
        }
    }
}
