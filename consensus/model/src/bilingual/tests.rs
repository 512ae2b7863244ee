//! What each reader sees of a text, and what is stored of it.

use super::Language::{Chinese, English};
use super::{BilingualText, Language, Text, render};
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
