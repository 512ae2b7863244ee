//! The tables of commands, read from the tree that `clap` parses the command line with.

use clap::{Arg, Command};
use weir_model::Text;
use weir_model::bilingual::Language;

use super::page::{Edition, Table};

/// Most commands take these options, so they are listed once.
const COMMON: [&str; 6] = ["socket", "config", "as", "idempotency-key", "output", "lang"];

pub(super) fn tables(mut program: Command, edition: Edition) -> Vec<Table> {
    program.build();
    let mut common = Vec::new();
    let mut tables = Vec::new();
    for noun in visible(&program) {
        let name = format!("weir {}", noun.get_name());
        let mut rows = Vec::new();
        for (typed, command) in leaves(noun, &name) {
            common.extend(command.get_arguments().filter(|argument| is_common(argument)));
            rows.push(row(&typed, command, edition));
        }
        let columns = edition.pick(&["Command", "Does", "Arguments"], &["命令", "作用", "参数"]);
        tables.push(Table { name, columns, rows });
    }
    let first = |long| common.iter().find(|argument| argument.get_long() == Some(long));
    let rows = COMMON
        .into_iter()
        .filter_map(first)
        .map(|argument| vec![format!("`{}`", syntax(argument)), meaning(argument, edition)]);
    let columns = edition.pick(&["Option", "Meaning"], &["选项", "含义"]);
    tables.push(Table { name: "common options".into(), columns, rows: rows.collect() });
    tables
}

fn visible(parent: &Command) -> impl Iterator<Item = &Command> {
    parent.get_subcommands().filter(|one| !one.is_hide_set() && one.get_name() != "help")
}

fn leaves<'c>(command: &'c Command, typed: &str) -> Vec<(String, &'c Command)> {
    if !command.has_subcommands() {
        return vec![(typed.to_owned(), command)];
    }
    visible(command).flat_map(|one| leaves(one, &format!("{typed} {}", one.get_name()))).collect()
}

fn is_common(argument: &Arg) -> bool {
    argument.get_long().is_some_and(|long| COMMON.contains(&long))
}

fn row(typed: &str, command: &Command, edition: Edition) -> Vec<String> {
    let own = command
        .get_arguments()
        .filter(|one| !one.is_hide_set() && !is_common(one) && one.get_id() != "help");
    let lines = own.map(|argument| {
        let (open, close) = if argument.is_required_set() { ("", "") } else { ("[", "]") };
        format!("`{open}{}{close}` {}", syntax(argument), meaning(argument, edition))
    });
    let about = translated(command.get_about(), edition);
    vec![format!("`{typed}`"), about, lines.collect::<Vec<_>>().join("<br>")]
}

fn syntax(argument: &Arg) -> String {
    let text = argument.to_string().replace(['<', '>', '[', ']'], "");
    match argument.get_short().filter(|_| argument.get_long().is_some()) {
        Some(short) => format!("-{short}, {text}"),
        None => text,
    }
}

fn meaning(argument: &Arg, edition: Edition) -> String {
    let mut parts = vec![translated(argument.get_help(), edition)];
    if argument.get_action().takes_values() {
        let values = argument.get_possible_values();
        let values = values.iter().filter(|value| !value.is_hide_set());
        let values: Vec<_> = values.map(|value| format!("`{}`", value.get_name())).collect();
        parts.extend((!values.is_empty()).then(|| values.join(", ")));
        let defaults = argument.get_default_values().iter().filter(|value| !value.is_empty());
        let word = edition.pick("default", "默认");
        parts.extend(defaults.map(|value| format!("{word} `{}`", value.display())));
    }
    let word = edition.pick("environment variable", "环境变量");
    parts.extend(argument.get_env().map(|name| format!("{word} `{}`", name.display())));
    parts.join(edition.pick("; ", "；"))
}

fn translated(help: Option<impl ToString>, edition: Edition) -> String {
    let help = help.map(|help| help.to_string()).unwrap_or_default().replace('\n', " ");
    let language = edition.pick(Language::English, Language::Chinese);
    Text::read(&help).in_language(Some(language)).to_owned()
}
