//! What help pages and `-o json` promise, of every command there is.

use std::collections::BTreeMap;

use clap::{Command, CommandFactory, Parser};
use weir_incidents::cli::journal_args::JournalCommand;
use weir_model::bilingual::Language;

use super::language::{named, translated};
use super::{Args, Command as Typed};

/// What neither asks nor answers.
const SILENT: [&str; 9] = [
    "run",
    "edge run",
    "media-worker",
    "unpack-worker",
    "sheet-worker",
    "fax-worker",
    "odbc-worker",
    "map-worker",
    "manual",
];

/// Every command without commands of its own, as it is typed.
fn all(of: &Command, typed: &str) -> Vec<(String, Command)> {
    let each = |one: &Command| {
        let typed = format!("{typed}{} ", one.get_name());
        match one.has_subcommands() {
            true => all(one, &typed),
            false => vec![(typed.trim().to_owned(), one.clone())],
        }
    };
    of.get_subcommands().flat_map(each).collect()
}

fn in_both_languages(text: &str) -> bool {
    text.contains(" / ") && !text.is_ascii()
}

#[test]
fn every_command_has_a_help_text_of_its_own_and_explains_all_that_it_takes() {
    let mut seen = BTreeMap::new();
    for (typed, command) in all(&Args::command(), "") {
        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        assert!(in_both_languages(&about), "weir {typed}: {about:?}");
        if let Some(other) = seen.insert(about.clone(), typed.clone()) {
            panic!("weir {typed} and weir {other} are both said to be: {about}");
        }
        for taken in command.get_arguments() {
            let help = taken.get_help().map(ToString::to_string).unwrap_or_default();
            assert!(in_both_languages(&help), "weir {typed}, {}: {help:?}", taken.get_id());
        }
    }
}

#[test]
fn every_command_that_answers_can_answer_in_json() {
    for (typed, command) in all(&Args::command(), "") {
        let can = command.get_arguments().any(|one| one.get_id() == "output");
        assert!(can || SILENT.contains(&typed.as_str()), "weir {typed} has no -o");
    }
}

#[test]
fn every_command_asks_the_node_of_this_machine_unless_told_otherwise() {
    let asked = |typed: &[&str]| match Args::parse_from(typed).command {
        Typed::Status(target) => target.socket,
        Typed::Apply(apply) => apply.target.socket().to_owned(),
        Typed::Journal(JournalCommand::Verify { target, .. }) => target.socket().to_owned(),
        other => panic!("{other:?}"),
    };
    let usual = asked(&["weir", "status"]);
    assert_eq!(asked(&["weir", "apply", "-f", "directory.toml"]), usual);
    assert_eq!(asked(&["weir", "journal", "verify"]), usual);
    let named = asked(&["weir", "apply", "-f", "directory.toml", "-s", "r3/weir.sock"]);
    assert_eq!(named.to_str(), Some("r3/weir.sock"));
}

#[test]
fn help_is_in_the_language_that_is_named() {
    let help = |language| {
        let asked = ["weir", "call", "end", "--lang", Language::tag(language), "--help"];
        translated(Args::command(), language).try_get_matches_from(asked).unwrap_err().to_string()
    };
    let (zh, en) = (help(Language::Chinese), help(Language::English));
    assert!(zh.contains("结束通话") && zh.contains("通话编号") && !zh.contains(" / "), "{zh}");
    assert!(en.contains("End a call") && en.is_ascii(), "{en}");
}

#[test]
fn every_paragraph_about_a_command_can_be_read_in_chinese_alone() {
    for (typed, command) in all(&translated(Args::command(), Language::Chinese), "") {
        let about = command.get_long_about().or(command.get_about()).unwrap().to_string();
        for line in about.lines().filter(|line| !line.is_empty()) {
            assert!(!line.is_ascii() && !line.contains(" / "), "weir {typed}: {line}");
        }
    }
}

#[test]
fn the_language_is_named_anywhere_among_the_options() {
    let of = |typed: &str| named(typed.split(' ').map(str::to_owned));
    assert_eq!(of("weir --lang zh status").as_deref(), Some("zh"));
    assert_eq!(of("weir status --help --lang=en").as_deref(), Some("en"));
    assert_eq!(of("weir board set -- --lang en"), None);
}
