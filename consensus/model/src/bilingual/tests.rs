//! What each reader sees of a text, and what is stored of it.

use proptest::prelude::*;

use super::Language::{Chinese, English};
use super::{BilingualText, Language, Text, halves, render};
use crate::{const_text, text};

const FULL: Text = const_text!("磁盘已满", "the disk is full");

fn forms(text: &Text) -> [&str; 3] {
    [None, Some(Chinese), Some(English)].map(|language| text.in_language(language))
}

#[test]
fn an_argument_is_evaluated_once_and_never_cut() {
    let mut names = ["甲 / A", "乙 / B"].into_iter();
    let text = text!("没有 {name}", "no {name}", name = names.next().unwrap());
    assert_eq!(forms(&Text::of(text)), ["没有 甲 / A / no 甲 / A", "没有 甲 / A", "no 甲 / A"]);
}

#[test]
fn shared_parts_are_shown_to_everybody_once() {
    let id = 7;
    let text = text!(["{id} ", (en = "ended", zh = "已结束"), "\n"]);
    assert_eq!(forms(&text), ["7 ended / 已结束\n", "7 已结束\n", "7 ended\n"]);
}

#[test]
fn a_text_inside_an_error_inside_another_follows_its_language() {
    #[derive(Debug, thiserror::Error)]
    #[error("{}", text!("未保存（{why}）", "not saved ({why})", why = .0))]
    struct NotSaved(Text);

    let error = std::io::Error::other(NotSaved(FULL));
    let both = "未保存（磁盘已满 / the disk is full） / not saved (磁盘已满 / the disk is full)";
    assert_eq!(error.to_string(), both);
    let text = Text::of(error);
    assert_eq!(forms(&text), [both, "未保存（磁盘已满）", "not saved (the disk is full)"]);
}

#[test]
fn what_is_stored_has_both_languages_even_while_one_is_rendered() {
    let both = "磁盘已满 / the disk is full";
    let shown = render(Some(English), || {
        let text = Text::of(BilingualText::read(both));
        assert_eq!(postcard::to_stdvec(&text), postcard::to_stdvec(both));
        assert_eq!(String::from(text.clone()), both);
        text.to_string()
    });
    assert_eq!(shown, "the disk is full");
    assert_eq!(FULL.to_string(), both);
}

#[test]
fn a_panic_leaves_no_language_behind() {
    assert!(std::panic::catch_unwind(|| render(Some(Chinese), || panic!("on purpose"))).is_err());
    assert_eq!(FULL.to_string(), FULL.both());
}

#[test]
fn a_stored_string_is_cut_only_between_two_languages() {
    for glued in ["张三不在 / 张三 is away", "张三 is away / 张三不在"] {
        let text: Text = serde_json::from_value(glued.into()).unwrap();
        assert_eq!(forms(&text), [glued, "张三不在", "张三 is away"]);
    }
    let unclear = ["", " / ", "3 mm / 5 min", "上游 / 下", "满（1 / 2 MB）", "甲 / a: 乙 / b"];
    for string in unclear {
        assert_eq!(forms(&Text::of(string)), [string; 3]);
    }
}

#[test]
fn a_tag_names_a_language_whatever_its_region() {
    let named = ["zh-CN", "EN", "*", "", "english"].map(Language::from_tag);
    assert_eq!(named, [Some(Chinese), Some(English), None, None, None]);
}

#[test]
fn a_chain_of_causes_is_not_cut_in_its_middle() {
    let chain = "未能保存 / not saved: 写入 / writing: 满 / full";
    assert_eq!(forms(&Text::read(chain)), [chain; 3]);
}

proptest! {
    #[test]
    fn a_stored_text_keeps_the_names_that_it_quotes_whole(
        one in "[甲乙ab1]{1,3}( / [甲乙ab1]{1,3}){0,3}",
        other in "[甲乙ab1]{1,3}( / [甲乙ab1]{1,3}){0,3}",
    ) {
        let written = text!("{one}没有{other}", "no {other} at {one}");
        let (read, [both, zh, en]) = (Text::read(written.both()), forms(&written));
        prop_assert_eq!(forms(&read), [both, zh, en]);
        prop_assert_eq!(halves(both), (zh, en));
    }

    #[test]
    fn any_string_is_left_whole_or_loses_only_one_separator(
        string in "( / |[ /甲a(（)）\n]|.){0,12}",
    ) {
        let text = Text::read(&string);
        let [both, zh, en] = forms(&text);
        prop_assert_eq!(both, string.as_str());
        for (zh, en) in [(zh, en), halves(both)] {
            let joined = [[zh, en].join(" / "), [en, zh].join(" / ")];
            prop_assert!([zh, en] == [both; 2] || joined.contains(&string));
        }
    }

    #[test]
    fn only_the_first_part_of_a_tag_names_the_language(
        first in "zh|ZH|en|En|[^-]{0,3}",
        rest in "(-.{0,8})?",
    ) {
        let named = Language::from_tag(&[first.as_str(), rest.as_str()].concat());
        let expected = ["zh", "en"].into_iter().find(|tag| tag.eq_ignore_ascii_case(&first));
        prop_assert_eq!(named.map(Language::tag), expected);
    }
}
