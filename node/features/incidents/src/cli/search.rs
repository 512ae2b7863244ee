//! `weir journal search`.

use anyhow::Result;
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::show;
use weir_http::tr;

use super::journal::in_both;
use super::journal_args::SearchArgs;
use crate::api::journal_search::SearchAnswer;
use crate::service::timeline::{FactLine, LineAnswer, SearchCoverage};

pub(crate) async fn run(args: SearchArgs) -> Result<()> {
    let SearchArgs { target, words, person, site, kind, from, until, limit } = args;
    let keys = [
        ("words", Some(words.join(" "))),
        ("person", person),
        ("site", site),
        ("kind", kind.map(|kind| kind.label().1.to_owned())),
        ("from_ms", from.map(|at| at.to_string())),
        ("until_ms", until.map(|at| at.to_string())),
    ];
    let query: String = keys
        .iter()
        .filter_map(|(key, value)| Some(format!("&{key}={}", escaped(value.as_ref()?))))
        .collect();
    let (client, path) = (Client::new(&target.socket, &target.asking), "/api/v1/journal/search");
    let mut all: SearchAnswer = client.get(&format!("{path}?limit={limit}{query}")).await?;
    while let (Some(next), left @ 1..) = (&all.next, limit.saturating_sub(all.lines.len())) {
        let mut more: SearchAnswer =
            client.get(&format!("{path}?limit={left}&before={next}{query}")).await?;
        more.lines.retain(|line| {
            line.group.is_none() || all.lines.iter().all(|known| known.group != line.group)
        });
        all.lines.append(&mut more.lines);
        all.next = more.next;
    }
    show(target.asking.output, &all, |all| text(&all.lines, &all.coverage))
}

fn line(line: &LineAnswer) -> String {
    let (fact, at) = (&line.heading, local_time::shown(line.own_ms()));
    let detail = |fact: &FactLine| {
        format!(
            "    {}  {}\n",
            local_time::shown(fact.at_ms),
            in_both(&fact.line_zh, &fact.line_en)
        )
    };
    let details: String = line.found.iter().chain(&line.outcomes).map(detail).collect();
    let written = line.stated_ms.map(|_| local_time::shown(fact.at_ms));
    let written = written.map(|at| tr!(["  ", ("记于", "written"), " {at}"])).unwrap_or_default();
    format!(
        "{at}  {:<6} {}{written}  ({})\n{details}",
        fact.site,
        in_both(&fact.line_zh, &fact.line_en),
        fact.id
    )
}

/// The lines, and what they cannot include.
pub(crate) fn text<'a>(
    lines: impl IntoIterator<Item = &'a LineAnswer>,
    coverage: &SearchCoverage,
) -> String {
    let mut text: String = lines.into_iter().map(line).collect();
    if text.is_empty() {
        text += &tr!([("没有找到", "nothing found"), "\n"]);
    }
    text + &coverage.remarks()
}
