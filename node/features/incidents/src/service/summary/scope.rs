//! What a summary covers, and how it writes times, names and lists.

use std::fmt::Display;

use chrono::{DateTime, FixedOffset};
use weir_model::directory::Directory;
use weir_model::id::{PersonId, SiteId, WallMs};
use weir_model::{Text, text};

#[derive(Clone, Copy)]
pub(crate) struct SummaryScope<'a> {
    pub(crate) directory: &'a Directory,
    pub(crate) sites: &'a [SiteId],
    pub(crate) from: WallMs,
    /// The incident's end, or now.
    pub(crate) until: WallMs,
    pub(crate) utc_offset_minutes: i16,
}

impl SummaryScope<'_> {
    pub(crate) fn concerns<'s>(&self, sites: impl IntoIterator<Item = &'s SiteId>) -> bool {
        sites.into_iter().any(|site| self.sites.contains(site))
    }

    pub(crate) fn time(&self, unix_ms: u64, format: &str) -> String {
        let at = i64::try_from(unix_ms).ok().and_then(DateTime::from_timestamp_millis);
        let offset = FixedOffset::east_opt(i32::from(self.utc_offset_minutes) * 60);
        let local = at.zip(offset).map(|(at, offset)| at.with_timezone(&offset));
        local.map(|at| at.format(format).to_string()).unwrap_or_default()
    }

    pub(crate) fn minute(&self, at: WallMs) -> Text {
        pair(self.time(at.0, "%-m月%-d日 %H:%M"), self.time(at.0, "%-d %b %H:%M"))
    }

    /// Leaves out the date if it is that of `earlier`.
    pub(super) fn minute_after(&self, earlier: WallMs, at: WallMs) -> Text {
        match self.time(earlier.0, "%F") == self.time(at.0, "%F") {
            true => plain(self.time(at.0, "%H:%M")),
            false => self.minute(at),
        }
    }

    pub(crate) fn person(&self, who: Option<&PersonId>) -> Text {
        who.map_or_else(
            || text!("管理员", "an administrator"),
            |who| plain(self.directory.name_of(who)),
        )
    }

    pub(crate) fn site_names(&self, sites: &[SiteId]) -> Text {
        list(sites.iter().map(|site| self.directory.site_label(site)))
    }
}

pub(super) fn pair(zh: impl Display, en: impl Display) -> Text {
    text!("{zh}", "{en}")
}

/// Unlike [`Text::of`], it never takes a stroke in a person's words for two languages.
pub(super) fn plain(words: impl Display) -> Text {
    text!(["{words}"])
}

fn joined(parts: impl IntoIterator<Item = impl Display>, mark: &Text) -> Text {
    let parts = Vec::from_iter(parts);
    Text::by_language(|language| {
        let written = parts.iter().map(ToString::to_string).filter(|part| !part.is_empty());
        written.collect::<Vec<_>>().join(mark.in_language(language))
    })
}

pub(super) fn list(names: impl IntoIterator<Item = impl Display>) -> Text {
    joined(names, &text!("、", ", "))
}

pub(super) fn clause(parts: impl IntoIterator<Item = Text>) -> Text {
    joined(parts, &text!("，", ", "))
}

pub(super) fn sentence(clauses: impl IntoIterator<Item = Text>) -> Text {
    text!("{all}。", "{all}.", all = joined(clauses, &text!("；", "; ")))
}

/// Nothing for a count of zero, which lists then leave out.
pub(super) fn counted(count: usize, words: impl FnOnce(usize) -> Text) -> Text {
    if count == 0 { Text::default() } else { words(count) }
}

/// The beginning of what a person wrote. The journal has all of it.
pub(super) fn excerpt(words: &str) -> String {
    const CHARS_MAX: usize = 40;
    words.chars().take(CHARS_MAX).chain(words.chars().nth(CHARS_MAX).map(|_| '…')).collect()
}
