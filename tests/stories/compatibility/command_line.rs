//! Every command of the release with its arguments, options and defaults, as help pages tell
//! them: what a script passes is still taken, and means what it meant. `help.txt` holds the
//! release's pages without their wording.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, ensure};
use weir_tests::program::weir;

use super::{LEVEL_1, LEVEL_2, Release, nothing_lost};

/// One command, of its help page.
#[derive(Debug, Default)]
struct Command {
    /// `weir board set`.
    name: String,
    options: BTreeMap<String, Passed>,
    arguments: Vec<Passed>,
    /// Options that must be passed, and how many arguments.
    needs: BTreeSet<String>,
    needs_arguments: usize,
    /// The last argument may be many.
    many: bool,
}

#[derive(Debug, Default, Clone, PartialEq, Eq)]
struct Passed {
    short: Option<String>,
    takes_value: bool,
    default: Option<String>,
    variable: Option<String>,
    /// Empty: anything.
    values: BTreeSet<String>,
}

impl Command {
    /// Reads a help page, short or long.
    fn read(page: &str) -> Self {
        let mut command = Self::default();
        let usage = page.lines().skip_while(|line| !line.starts_with("Usage: "));
        let mut items: Vec<(String, String)> = Vec::new();
        for line in usage {
            let line = line.trim();
            if let Some(usage) = line.strip_prefix("Usage: ") {
                command.read_usage(usage);
            } else if is_item(line) {
                items.push((line.to_owned(), line.to_owned()));
            } else if let Some((_, notes)) = items.last_mut() {
                *notes += &format!(" {line}");
            }
        }
        for (item, notes) in items {
            let mut passed = Passed {
                default: note(&notes, "default"),
                // What it is set to here follows.
                variable: note(&notes, "env")
                    .and_then(|said| Some(said.split('=').next()?.to_owned())),
                ..Passed::default()
            };
            let values = note(&notes, "possible values").unwrap_or_default();
            passed.values =
                values.split(", ").filter(|one| !one.is_empty()).map(str::to_owned).collect();
            let mut words = item.split_whitespace().peekable();
            let mut name = words.next().unwrap_or_default();
            if let (Some(short), Some(long)) = (name.strip_suffix(','), words.peek()) {
                passed.short = Some(short.to_owned());
                name = long;
                words.next();
            }
            passed.takes_value = words.next().is_some_and(|word| word.starts_with('<'));
            match name.starts_with('-') {
                true => drop(command.options.insert(name.to_owned(), passed)),
                false => command.arguments.push(passed),
            }
        }
        command
    }

    fn read_usage(&mut self, usage: &str) {
        let is_word = |word: &&str| word.starts_with(|first: char| first.is_ascii_lowercase());
        let name: Vec<&str> = usage.split_whitespace().take_while(is_word).collect();
        self.name = name.join(" ");
        let mut words = usage.split_whitespace().skip(name.len()).peekable();
        while let Some(word) = words.next() {
            self.many |= word.ends_with("...");
            if word.starts_with("--") {
                self.needs.insert(word.to_owned());
                words.next_if(|value| value.starts_with('<'));
            } else if word.starts_with('<') {
                self.needs_arguments += 1;
            }
        }
    }

    /// What was taken by this one and is not by `new`, or means something else.
    fn lost(&self, new: &Self) -> Vec<String> {
        let name = &self.name;
        let mut lost = Vec::new();
        for (option, old) in &self.options {
            match new.options.get(option) {
                None => lost.push(format!("{name} {option} is gone")),
                Some(new) if !new.takes(old) => {
                    lost.push(format!("{name} {option}: {old:?} became {new:?}"));
                }
                Some(_) => {}
            }
        }
        for needed in new.needs.difference(&self.needs) {
            lost.push(format!("{name} cannot do without {needed}"));
        }
        let fewer = new.arguments.len() < self.arguments.len() || (self.many && !new.many);
        if fewer || new.needs_arguments > self.needs_arguments {
            lost.push(format!("{name} takes another number of arguments"));
        }
        for (number, (old, new)) in self.arguments.iter().zip(&new.arguments).enumerate() {
            if !new.takes(old) {
                lost.push(format!("{name}, argument {}: {old:?} became {new:?}", number + 1));
            }
        }
        lost
    }
}

impl Passed {
    fn takes(&self, old: &Self) -> bool {
        let values = self.values.is_empty()
            || (!old.values.is_empty() && old.values.is_subset(&self.values));
        let short = old.short.is_none() || old.short == self.short;
        let same = |one: &Self| (one.takes_value, one.default.clone(), one.variable.clone());
        values && short && same(self) == same(old)
    }
}

/// `-s, --socket <SOCKET>`, `<FILE>` or `[FILE]`, and not `[default: text]`.
fn is_item(line: &str) -> bool {
    let mut letters = line.chars();
    match (letters.next(), letters.next()) {
        (Some('-'), Some(next)) => next == '-' || next.is_ascii_alphabetic(),
        (Some('<' | '['), Some(next)) => next.is_ascii_uppercase(),
        _ => false,
    }
}

/// What stands in `[name: …]`.
fn note(notes: &str, name: &str) -> Option<String> {
    let (_, after) = notes.split_once(&format!("[{name}: "))?;
    Some(after.split(']').next()?.to_owned())
}

/// The release's commands, a paragraph each.
fn commands(release: Release) -> Result<Vec<Command>> {
    let pages = release.text("help.txt")?;
    let commands: Vec<_> = pages.split("\n\n").map(Command::read).collect();
    ensure!(commands.len() > 50, "only {} commands in help.txt", commands.len());
    Ok(commands)
}

#[tokio::test]
async fn every_released_command_takes_what_it_took() -> Result<()> {
    let mut lost = Vec::new();
    for old in commands(LEVEL_1)?.into_iter().chain(commands(LEVEL_2)?) {
        let words = old.name.split(' ').skip(1).chain(["-h"]);
        let page = weir(words).await?;
        match page.code {
            Some(0) => lost.extend(old.lost(&Command::read(&page.out))),
            _ => lost.push(format!("{} is gone: {}", old.name, page.err)),
        }
    }
    nothing_lost("the command line", &lost)
}

#[test]
fn a_changed_command_is_seen() {
    const PAGE: &str = "
Play an audio file

Usage: weir page [OPTIONS] --audio <AUDIO> <ZONE> [MODE]

Arguments:
  <ZONE>
  [MODE]  How [possible values: real, drill]

Options:
  -s, --socket <SOCKET>  The node's socket [env: WEIR_SOCKET=] [default: weir.sock]
      --audio <AUDIO>    What
      --quick
";
    let old = Command::read(PAGE);
    assert_eq!(old.lost(&Command::read(PAGE)), [""; 0]);
    // Long pages say the same on more lines, and wording is free.
    let long = PAGE.replace("  The node's socket [env", "\n          Where\n\n          [env");
    assert_eq!(old.lost(&Command::read(&long.replace("<ZONE>", "<AREA>"))), [""; 0]);
    for (was, planted) in [
        ("      --quick\n", ""),
        ("--quick", "--quick <HOW>"),
        ("weir.sock]", "other.sock]"),
        ("WEIR_SOCKET", "WEIR_NODE"),
        ("-s, ", "-n, "),
        ("real, drill", "real"),
        ("<ZONE> [MODE]", "<ZONE> <MODE>"),
        ("<AUDIO> <ZONE>", "<AUDIO> --who <WHO> <ZONE>"),
    ] {
        let new = Command::read(&PAGE.replace(was, planted));
        assert_eq!(old.lost(&new).len(), 1, "{was} became {planted}");
    }
}
