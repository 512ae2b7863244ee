//! Notes of the journal. The node stores remarks of its own as the same kind of fact, so only
//! their form tells them from what a person typed.

use weir_model::Text;
use weir_model::bilingual::BilingualText;
use weir_model::id::PersonId;

use super::context::{Context, message};
use crate::names::with_names;
use crate::run_owner::RunOwner;

/// How the node's remarks in a person's name begin, after the number of a telephone if any.
const SIGNED_OPENINGS: [&str; 5] = ["：", "发起会商 ", "演练：", "演练结束：", "接手处理："];

/// The node writes its remarks as "中文 / English".
pub fn is_typed(text: &str, has_author: bool) -> bool {
    let has_word = |half: &str| half.split(|c: char| !c.is_ascii_alphabetic()).any(|w| w.len() > 2);
    let is_bilingual =
        text.split_once(" / ").is_some_and(|(zh, en)| !zh.is_ascii() && has_word(en));
    let words = text.trim_start_matches(|c: char| c.is_ascii_digit());
    !is_bilingual || (has_author && !SIGNED_OPENINGS.iter().any(|one| words.starts_with(one)))
}

pub(super) fn noted(who: Option<&PersonId>, text: &str, about: &Context<'_>) -> BilingualText {
    let BilingualText { zh, en } = match is_typed(text, who.is_some()) {
        true => message(text, text),
        false => remark(text, about),
    };
    let Some(who) = who.map(|who| about.person(who)) else {
        return message(format!("记录：{zh}"), format!("noted: {en}"));
    };
    match RunOwner::read(text) {
        Some(RunOwner { what, .. }) => message(
            format!("{who} 接手处理：{}", what.zh),
            format!("{who} takes charge: {}", what.en),
        ),
        None => message(format!("{who} 记录：{zh}"), format!("{who} notes: {en}")),
    }
}

/// A telephone's number stands once, before both languages.
fn remark(text: &str, about: &Context<'_>) -> BilingualText {
    let is_number = |word: &str| word.bytes().all(|byte| byte.is_ascii_digit());
    let Some((number, words)) = text.split_once('：').filter(|(word, _)| is_number(word)) else {
        return Text::read(text).into();
    };
    let BilingualText { zh, en } = with_names(about.directory, &Text::read(words).into());
    message(format!("{number}：{zh}"), format!("{number}: {en}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nodes_own_remarks_stay_out_of_the_log() {
        assert!(!is_typed("1011：坐席已就绪。 / The agent is ready.", true));
        assert!(!is_typed("发起会商 1800 / opened conference 1800", true));
        assert!(!is_typed("本节点的日志曾损坏 / this node's journal was damaged", false));
        assert!(is_typed("坝脚渗水 / seepage at the toe", true));
        assert!(is_typed("上游 72.5 m / 下游 60.1 m", false));
        assert!(is_typed("演练：全员到岗", true));
    }
}
