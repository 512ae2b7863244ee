//! An incident's summary as lines of text.

use std::fmt::Display;

use chrono::FixedOffset;
use weir_http::cli::output::stacked;
use weir_model::bilingual::{Language, render};
use weir_model::text;

use crate::service::summary::IncidentSummary;

fn line(mark: &str, words: impl Display) -> String {
    format!("{mark}{}\n", words.to_string().replace(char::is_control, " "))
}

fn lines(summary: &IncidentSummary) -> String {
    let mut all: String = summary.caveats.iter().map(|one| line("! ", one)).collect();
    for section in summary.sections() {
        let (title, lead) = (&section.title, &section.lead);
        all += &line("", text!("【{title}】{lead}", "[{title}] {lead}"));
        for item in &section.items {
            all += &line(if item.needs_attention { "  ! " } else { "  - " }, &item.text);
        }
    }
    let offset = FixedOffset::east_opt(i32::from(summary.utc_offset_minutes) * 60);
    all.extend(offset.map(|offset| line("", text!("时间为 UTC{offset}", "Times are UTC{offset}"))));
    all + "\n"
}

pub(super) fn written(summary: &IncidentSummary) -> String {
    let [zh, en] =
        [Language::Chinese, Language::English].map(|one| render(Some(one), || lines(summary)));
    stacked(zh, en)
}
