//! The language of the command line: `--lang`, or else `WEIR_LANG`, or else both. The locale is
//! not asked, so that what a script reads does not depend on the machine.

use std::env;

use clap::builder::StyledStr;
use clap::{Arg, Command, Parser};
use weir_http::cli::output::choose_language;
use weir_model::bilingual::Language;
use weir_model::{Text, text};

pub(super) fn option() -> Arg {
    let help =
        text!([(en = "One language only; also WEIR_LANG", zh = "只用一种语言，也可设 WEIR_LANG")]);
    let option = Arg::new("lang").long("lang").value_name("LANG").value_parser(["zh", "en"]);
    option.global(true).display_order(900).help(String::from(help))
}

/// Chooses the language and then reads the command line, whose help and errors need it.
pub(crate) fn parse<Args: Parser>() -> Args {
    let typed = env::args_os().map(|word| word.to_string_lossy().into_owned());
    let tag = named(typed).or_else(|| env::var("WEIR_LANG").ok());
    let Some(language) = tag.as_deref().and_then(Language::from_tag) else { return Args::parse() };
    choose_language(language);
    let matches = translated(Args::command(), language).get_matches();
    Args::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())
}

/// The value of `--lang`.
pub(super) fn named(typed: impl Iterator<Item = String>) -> Option<String> {
    let mut options = typed.take_while(|word| word != "--");
    let option = options.find(|word| word == "--lang" || word.starts_with("--lang="))?;
    option.strip_prefix("--lang=").map(str::to_owned).or_else(|| options.next())
}

/// `clap` takes help from doc comments, which have both languages in each paragraph.
pub(super) fn translated(mut command: Command, language: Language) -> Command {
    let cut = |help: &StyledStr| {
        let paragraph = |both: &str| Text::read(both).in_language(Some(language)).to_owned();
        help.to_string().lines().map(paragraph).collect::<Vec<_>>().join("\n")
    };
    if let Some(about) = command.get_about().map(cut) {
        command = command.about(about);
    }
    if let Some(about) = command.get_long_about().map(cut) {
        command = command.long_about(about);
    }
    command.mut_subcommands(|below| translated(below, language)).mut_args(|mut arg| {
        if let Some(help) = arg.get_help().map(cut) {
            arg = arg.help(help);
        }
        if let Some(help) = arg.get_long_help().map(cut) {
            arg = arg.long_help(help);
        }
        arg
    })
}
