//! Merges generated tables into a Markdown page. The program decides which rows exist and fills
//! their first columns. Prose, the order of rows and any further columns are written by hand.

use std::collections::BTreeMap;

use anyhow::{Context, Result};

const MARKER: &str = "<!-- generated: ";

/// The manual in one language.
#[derive(Clone, Copy)]
pub(super) enum Edition {
    English,
    Chinese,
}

impl Edition {
    pub(super) fn pick<T>(self, en: T, zh: T) -> T {
        match self {
            Self::English => en,
            Self::Chinese => zh,
        }
    }
}

pub(super) struct Table {
    /// The name in the table's marker, and the heading under which a new table is appended.
    pub(super) name: String,
    pub(super) columns: &'static [&'static str],
    /// The generated cells of each row. The first cell identifies the row.
    pub(super) rows: Vec<Vec<String>>,
}

/// Returns the page with its tables up to date.
pub(super) fn refresh(page: &str, mut tables: Vec<Table>) -> Result<String> {
    let mut blocks = Vec::new();
    for block in page.trim_end().split("\n\n") {
        let marked = block.strip_prefix(MARKER).and_then(|rest| rest.split_once(" -->"));
        let Some((name, old)) = marked else {
            blocks.push(block.to_owned());
            continue;
        };
        let at = tables.iter().position(|table| table.name == name);
        let at = at.with_context(|| format!("the program has no {name}; delete its section"))?;
        blocks.push(merge(tables.remove(at), old));
    }
    for table in tables {
        blocks.push(format!("## `{}`", table.name));
        blocks.push(merge(table, ""));
    }
    Ok(blocks.join("\n\n") + "\n")
}

/// Returns the keys of the rows that hold nothing but their key.
pub(super) fn empty_rows(page: &str) -> impl Iterator<Item = &str> {
    let rows = page.lines().filter(|line| line.starts_with('|')).map(cells);
    rows.filter(|row| row[1..].iter().all(|cell| cell.is_empty())).map(|row| row[0])
}

fn merge(mut table: Table, old: &str) -> String {
    let old: BTreeMap<_, _> =
        old.lines().map(cells).enumerate().map(|(at, row)| (row[0], (at, row))).collect();
    table.rows.sort_by_key(|row| old.get(row[0].as_str()).map_or(usize::MAX, |(at, _)| *at));
    let width = table.columns.len();
    let mut lines = vec![
        format!("{MARKER}{} -->", table.name),
        format!("| {} |", table.columns.join(" | ")),
        format!("|{}", " --- |".repeat(width)),
    ];
    for generated in table.rows {
        let mut row: Vec<_> = generated.iter().map(|cell| cell.replace('|', "&#124;")).collect();
        if let Some((_, written)) = old.get(generated[0].as_str()) {
            row.extend(written.iter().skip(generated.len()).map(ToString::to_string));
        }
        row.resize(width.max(row.len()), String::new());
        lines.push(format!("| {} |", row.join(" | ")));
    }
    lines.join("\n")
}

fn cells(line: &str) -> Vec<&str> {
    line.trim().trim_matches('|').split('|').map(str::trim).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "<!-- generated: t -->\n| Key | Default | Notes |\n| --- | --- | --- |\n";

    fn table(rows: &[[&str; 2]]) -> Vec<Table> {
        let rows = rows.iter().map(|row| row.map(String::from).to_vec()).collect();
        vec![Table { name: "t".into(), columns: &["Key", "Default", "Notes"], rows }]
    }

    #[test]
    fn rows_follow_the_program_and_keep_their_notes_and_order() -> Result<()> {
        let old = format!("Before.\n\n{HEAD}| b | 1 | why |\n| gone | | |\n| a | | |\n\nAfter.\n");
        let rows = [["new", ""], ["a", "x|y"], ["b", "2"]];
        let new = refresh(&old, table(&rows))?;
        let body = "| b | 2 | why |\n| a | x&#124;y |  |\n| new |  |  |\n";
        assert_eq!(new, format!("Before.\n\n{HEAD}{body}\nAfter.\n"));
        assert_eq!(refresh(&new, table(&rows))?, new);
        assert_eq!(empty_rows(&new).collect::<Vec<_>>(), ["new"]);
        Ok(())
    }

    #[test]
    fn a_new_table_is_appended_and_an_obsolete_one_is_refused() -> Result<()> {
        let page = refresh("# Keys\n", table(&[]))?;
        assert_eq!(page, format!("# Keys\n\n## `t`\n\n{HEAD}"));
        assert!(refresh(&page, Vec::new()).is_err());
        Ok(())
    }
}
