//! What the columns of a sheet hold, by their headings. A heading that is not known is asked about.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use weir_model::directory::narrow;
use weir_model::sheet::{Sheet, place};

use crate::number::{Kind, has_number};
use crate::report::{Offer, Report, say};

/// Rows in which headings are looked for.
const TOP_ROWS: usize = 30;
const TITLE_ROWS: usize = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Column {
    /// The person's id in the directory, as an export writes it.
    Id,
    Name,
    Unit,
    Duty,
    Number(Kind),
    Note,
    /// Counts the rows.
    Serial,
    /// Known, and the directory has no place for it.
    Unused,
}

const HEADINGS: [(Column, &str); 10] = [
    (Column::Id, "账号 weirid account"),
    (Column::Name, "姓名 名字 联系人 责任人 负责人 人员 人员姓名 name fullname contact person"),
    (
        Column::Unit,
        "单位 单位名称 工作单位 所在单位 所属单位 部门 科室 处室 机构 乡镇 村 unit department organization organisation",
    ),
    (
        Column::Duty,
        "职务 职位 岗位 职责 防汛职务 行政职务 duty duties title position post jobtitle",
    ),
    (
        Column::Number(Kind::Mobile),
        "手机 手机号 手机号码 移动电话 备用手机 mobile mobiles mobilephone cell cellphone",
    ),
    (
        Column::Number(Kind::Office),
        "办公 办公电话 办公室电话 办公室 座机 固话 固定电话 值班电话 住宅电话 宅电 office officephone landline",
    ),
    (
        Column::Number(Kind::Any),
        "电话 电话号码 联系电话 联系方式 号码 phone telephone tel phonenumber",
    ),
    (Column::Note, "备注 说明 note notes remark remarks"),
    (Column::Serial, "序号 序 no #"),
    (Column::Unused, "传真 性别 邮箱 电子邮箱 地址 分机 fax email address sex gender extension"),
];

/// How headings such as `技术责任人` end. The same words are duties in other columns.
const PERSON_ENDINGS: [&str; 7] =
    ["责任人", "负责人", "联系人", "联络人", "联络员", "值班员", "巡查员"];

/// By each word of the headings. Every cell of a book is looked up here.
static COLUMNS: LazyLock<BTreeMap<&str, Column>> = LazyLock::new(|| {
    let words =
        |(column, words): (Column, &'static str)| words.split(' ').map(move |word| (word, column));
    HEADINGS.into_iter().flat_map(words).collect()
});

const CHOICES: [(Offer<'_>, Column); 8] = [
    (("name", "姓名", "Name"), Column::Name),
    (("unit", "单位", "Unit"), Column::Unit),
    (("duty", "职务", "Duty"), Column::Duty),
    (("mobile", "手机", "Mobile"), Column::Number(Kind::Mobile)),
    (("office", "办公电话", "Office number"), Column::Number(Kind::Office)),
    (("phone", "手机或办公电话", "Mobile or office number"), Column::Number(Kind::Any)),
    (("note", "备注", "Note"), Column::Note),
    (("skip", "不导入", "Leave it out"), Column::Serial),
];

/// `姓　名`, `手机2` and `Name (required)` are headings too.
fn known(heading: &str) -> Option<Column> {
    let heading = narrow(heading).to_lowercase();
    let is_word = |letter: &char| letter.is_alphabetic() || *letter == '#';
    let word: String = heading.split('(').next()?.chars().filter(is_word).collect();
    COLUMNS.get(word.as_str()).copied().filter(|_| !has_number(&heading))
}

pub(crate) fn filled(row: &[String]) -> impl Iterator<Item = (usize, &str)> {
    row.iter().map(|cell| cell.trim()).enumerate().filter(|(_, cell)| !cell.is_empty())
}

fn has_headings(row: &[String]) -> bool {
    let is_number = |cell: &String| cell.chars().filter(|letter| letter.is_numeric()).count() >= 5;
    filled(row).filter_map(|(_, cell)| known(cell)).count() >= 2 && !row.iter().any(is_number)
}

/// Whether a row in the midst of others begins a table of its own. Words such as 办公室 and 负责人 are
/// units and duties too, so they do not do.
pub(crate) fn is_heading(row: &[String]) -> bool {
    let is_name = |cell: &String| {
        known(cell) == Some(Column::Name) && !cell.contains("负责") && !cell.contains("责任")
    };
    has_headings(row)
        && (row.iter().any(is_name) || filled(row).all(|(_, cell)| known(cell).is_some()))
}

/// The row of the first headings: one with known words, else the last full one above any number.
pub(crate) fn first_heading(sheet: &Sheet) -> Option<usize> {
    let rows = || sheet.rows.iter().enumerate().take(TOP_ROWS);
    let top = || rows().take_while(|(_, row)| !row.iter().any(|cell| has_number(cell)));
    let has_known = |row: &[String]| filled(row).any(|(_, cell)| known(cell).is_some());
    let is_words = |row: &[String]| {
        filled(row).count() >= 2 && !row.iter().any(|cell| cell.chars().any(char::is_numeric))
    };
    let by_words = top().find(|(_, row)| has_headings(row));
    // A title may name the duty room's number.
    let by_words = by_words.or_else(|| rows().take(TITLE_ROWS).find(|(_, row)| is_heading(row)));
    let by_one_word = || top().find(|(_, row)| filled(row).count() >= 2 && has_known(row));
    let by_place = || {
        top()
            .filter(|(_, row)| is_words(row))
            .max_by_key(|(at, row)| (filled(row).count(), usize::MAX - at))
    };
    by_words.or_else(by_one_word).or_else(by_place).map(|(at, _)| at)
}

/// The columns of a table.
#[derive(Debug, Clone, Default)]
pub(crate) struct Layout {
    /// One for each table that stands side by side with others: its columns by their index.
    pub(crate) blocks: Vec<Vec<(usize, Column)>>,
    /// Where the rows below the headings begin.
    pub(crate) body: usize,
}

/// `heading`: its row, if the table has one.
pub(crate) fn layout(sheet: &Sheet, heading: Option<usize>, report: &mut Report<'_>) -> Layout {
    let row =
        |at: Option<usize>| at.and_then(|at| sheet.rows.get(at)).map_or(&[][..], Vec::as_slice);
    let (upper, below) = (row(heading), row(heading.map(|at| at + 1)));
    let is_second = filled(below).count() > 1
        && filled(below).all(|(_, cell)| {
            matches!(
                known(cell),
                Some(Column::Name | Column::Duty | Column::Number(_) | Column::Unused)
            )
        });
    let lower = if is_second { below } else { &[] };
    let body = heading.map_or(0, |at| at + 1 + usize::from(is_second));
    let rows = || sheet.rows.iter().skip(body).take_while(|row| !is_heading(row));
    let rows = || rows().filter(|row| filled(row).count() > 1);
    let title = |at: usize| {
        let mut cells = [lower, upper].into_iter().filter_map(|row| row.get(at));
        cells.find(|cell| !cell.trim().is_empty()).map_or("", |cell| cell.trim())
    };
    let titles: Vec<&str> =
        (0..rows().map(Vec::len).chain([upper.len()]).max().unwrap_or(0)).map(title).collect();
    // Once a column is left out that may hold names, repeated numbers may be those people's.
    let (mut columns, mut is_owner_open) = (Vec::new(), false);
    for (at, title) in titles.iter().copied().enumerate() {
        let cells: Vec<_> = rows()
            .filter_map(|row| row.get(at))
            .map(|cell| cell.trim())
            .filter(|cell| !cell.is_empty())
            .collect();
        let place = place(&sheet.name, at, heading);
        let is_doubtful = |column: &Column| {
            is_owner_open && matches!(column, Column::Number(_)) && titles[..at].contains(&title)
        };
        let named = known(title).or_else(|| names_people(&titles[at..]).then_some(Column::Name));
        let column = named.filter(|column| !is_doubtful(column));
        let column = column.or_else(|| ask(place.clone(), title, &cells, report));
        is_owner_open &= column != Some(Column::Name);
        is_owner_open |= column.is_none() && !cells.is_empty();
        if column == Some(Column::Unused) && !cells.is_empty() {
            let text =
                say(format!("“{title}”一列未导入"), format!("the column “{title}” is left out"));
            report.remark(&place, text);
        }
        columns.push((at, column.unwrap_or(Column::Serial)));
    }
    Layout { blocks: blocks(&columns), body }
}

/// Whether the first of these headings is that of people whose numbers follow.
fn names_people(titles: &[&str]) -> bool {
    let Some((title, others)) = titles.split_first() else { return false };
    let mut others = others.iter().map(|one| known(one));
    let next = others.find(|one| !matches!(one, Some(Column::Duty | Column::Unit)));
    PERSON_ENDINGS.iter().any(|ending| title.ends_with(ending))
        && matches!(next, Some(Some(Column::Number(_))))
}

fn ask(place: String, title: &str, cells: &[&str], report: &mut Report<'_>) -> Option<Column> {
    let example = cells.first()?;
    let most =
        |is: fn(&str) -> bool| cells.iter().filter(|cell| is(cell)).count() * 2 > cells.len();
    let suggestion = if most(has_number) {
        Some("phone")
    } else {
        most(|cell| cell.len() <= 4 && cell.parse::<u16>().is_ok()).then_some("skip")
    };
    let text = say(
        format!("“{title}”一列（如“{example}”）是什么？不回答则不导入此列"),
        format!(
            "What is the column “{title}”, with “{example}” in it? Without an answer it is left out"
        ),
    );
    let chosen = report.choose(place, text, &CHOICES.map(|(offer, _)| offer), suggestion)?;
    CHOICES.iter().find(|((value, ..), _)| *value == chosen).map(|(_, column)| *column)
}

/// Each name column has a block. It begins with the columns that also stand before the first name,
/// unless the last name is followed by the same: those belong to the name before them.
fn blocks(columns: &[(usize, Column)]) -> Vec<Vec<(usize, Column)>> {
    let names: Vec<_> =
        columns.iter().filter(|(_, one)| *one == Column::Name).map(|(at, _)| *at).collect();
    let start = |pair: &[usize]| {
        let (first, previous, name) = (names[0], pair[0], pair[1]);
        let repeats = |back: &usize| {
            let role = columns[name - back].1;
            let behind = names.last().and_then(|last| columns.get(last + name - back - previous));
            role == columns[first - back].1
                && (role == Column::Serial || behind.is_none_or(|(_, other)| *other != role))
        };
        name - (1..=first.min(name - previous - 1)).take_while(repeats).count()
    };
    let starts: Vec<_> =
        [0].into_iter().chain(names.windows(2).map(start)).chain([columns.len()]).collect();
    starts.windows(2).take(names.len()).map(|pair| columns[pair[0]..pair[1]].to_vec()).collect()
}
