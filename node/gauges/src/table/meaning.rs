//! What the words around a value make of it: whether it was measured, is the element that its
//! heading seems to name, and is measured from its station's datum.

use weir_model::directory::{Element, Keyword, Station, same_datum};
use weir_model::id::StationId;
use weir_model::{Text, text};

use super::datum;
use super::heading::{KeyColumn, Quantity};
use super::layout::ColumnRole;
use super::remark::shown;
use super::row::ValueCell;
use super::section::SheetReader;
use super::unit::plain;

/// A cell that says only this makes its row something else than a reading of its columns.
const ROW_WORDS: [&str; 15] = [
    "预报",
    "预报值",
    "预测",
    "预测值",
    "预计",
    "计划",
    "作废",
    "无效",
    "去年同期",
    "坝下",
    "闸下",
    "库下",
    "forecast",
    "planned",
    "invalid",
];
/// In a title, before an element.
const STATISTICS: [&str; 11] =
    ["汛限", "警戒", "保证", "设计", "校核", "特征", "平均", "最高", "最低", "最大", "最小"];
/// What follows the subject of a title.
const LISTS: [&str; 5] = ["表", "统计", "一览", "汇总", "成果"];
/// A level from which `.31` is its decimals rather than a level of its own, in metres.
const ABRIDGED_LEVEL_MIN: f64 = 2.0;

/// The words by which a title calls its table limits, statistics or those of another year. Not
/// `超汛限水位水库`, `水位及警戒水位` or `汛限水位：72.5`.
pub(super) fn other_subject(title: &str) -> Option<String> {
    let title = plain(title);
    if title.contains(['及', '与', '和', '比', '超', '距']) {
        return None;
    }
    let elements = ["水位", "流量"].into_iter();
    let mut named = elements.flat_map(|one| STATISTICS.map(|word| format!("{word}{one}")));
    let is_subject = |words: &String| {
        let after =
            title.split_once(words.as_str()).map(|(_, after)| after.trim_start_matches('m'));
        after
            .is_some_and(|after| after.is_empty() || LISTS.iter().any(|one| after.starts_with(one)))
    };
    named.find(is_subject).or_else(|| title.contains("同期").then(|| "同期".to_owned()))
}

/// Whether `special` says more exactly what a heading such as 水位, 流量 or 雨量 names.
fn narrows(special: Element, general: Element) -> bool {
    matches!(
        (general, special),
        (Element::Level, Element::Tailwater)
            | (Element::Flow, Element::Inflow | Element::Outflow | Element::GateFlow)
            | (Element::Rain, Element::RainTotal | Element::RainToday)
    )
}

impl<'r, 'a> SheetReader<'r, 'a> {
    /// The cells of a value's row in columns that are not read.
    fn asides(&self, cell: ValueCell<'_, 'a>) -> Vec<&'r str> {
        let is_aside = |column: usize| {
            cell.layout.columns.get(column).is_none_or(|one| matches!(one.role, ColumnRole::Other))
        };
        let columns = self.grid.filled(cell.at.row).filter(|(at, _)| is_aside(at.column));
        columns.map(|(at, _)| self.grid.text(at)).collect()
    }

    /// Whether its title or its row says that it is no reading. It is then remarked on.
    pub(super) fn is_no_reading(&mut self, cell: ValueCell<'_, 'a>, element: Element) -> bool {
        if element.is_forecast() {
            return false;
        }
        let is_word = |text: &&str| ROW_WORDS.iter().any(|word| text.eq_ignore_ascii_case(word));
        let subject = self.other_subject.as_ref().filter(|_| cell.heading.is_general);
        let (zh, en) = if self.is_forecast {
            (
                "标题说这是预报，未导入；请把表头写成“预报水位”或“预报流量”".to_owned(),
                "left out: the title calls it a forecast; head it forecast level or flow"
                    .to_owned(),
            )
        } else if let Some(words) = subject {
            (
                format!("标题说这是“{words}”，未导入；如是实测值，请在表头加“实测”"),
                format!("left out: the title calls it “{words}”; if it was measured, head it 实测"),
            )
        } else if let Some(word) = self.asides(cell).into_iter().find(is_word) {
            (
                format!("此行注明“{word}”，未导入；请把它写在相应表头的列中"),
                format!("left out: its row says “{word}”; give it a column with such a heading"),
            )
        } else {
            return false;
        };
        self.remarks.left_out(cell.at, zh, en);
        true
    }

    /// Under the title 坝下水位, the heading 水位 is the tailwater.
    pub(super) fn narrowed(&mut self, cell: ValueCell<'_, 'a>, quantity: Quantity) -> Quantity {
        if let Some(group) = &cell.heading.unknown_group {
            let (group, one) = (shown(group), quantity.element);
            let zh = format!("不认识上层表头“{group}”，按{}读取", one.zh());
            let en = format!("the heading “{group}” above is not known; read as {}", one.en());
            self.remarks.assumed(cell.at, zh, en);
        }
        let has_column = |special: &Quantity| {
            cell.layout.columns.iter().any(|column| {
                matches!(&column.role, ColumnRole::Values(one) if one.quantity == Some(*special))
            })
        };
        let special = self.titles.quantity.filter(|special| {
            cell.heading.is_general
                && narrows(special.element, quantity.element)
                && !has_column(special)
        });
        let Some(special) = special else { return quantity };
        let (zh, en) = (special.element.zh(), special.element.en());
        self.remarks.assumed(cell.at, format!("按标题视为{zh}"), format!("by the title, {en}"));
        special
    }

    /// A person can convert a level of another datum, so it is refused like a typed one.
    pub(super) fn check_datum(
        &mut self,
        cell: ValueCell<'_, 'a>,
        station: &StationId,
    ) -> Result<(), Text> {
        let in_column = self.keys(cell, &[KeyColumn::Datum]);
        let mut named: Vec<String> = in_column.into_iter().map(str::to_owned).collect();
        named.extend(self.asides(cell).into_iter().flat_map(|text| datum::within(text, false).0));
        named.retain(|one| !super::value::is_no_value(one));
        named.extend(cell.heading.datums.iter().cloned());
        if named.is_empty() {
            named.clone_from(&self.titles.datums);
        }
        if named.is_empty() {
            return Ok(());
        }
        let all = shown(&named.join(", "));
        let Some(own) = self.file.names.station(station).and_then(Station::datum) else {
            let zh = format!("水位的基面是 {all}；测站 {station} 未注明基面，无法核对");
            let en = format!("measured from {all}; station {station} names no datum to compare");
            self.remarks.assumed(cell.at, zh, en);
            return Ok(());
        };
        match named.iter().filter(|one| same_datum(one, own)).count() {
            0 => {
                return Err(text!(
                    "水位的基面是 {all}，测站 {station} 的基面是 {own}；请换算后再导入",
                    "the level is measured from {all}, and those of station {station} from {own}; \
                     convert it first"
                ));
            }
            same if same < named.len() => {
                let zh = format!("表中提到几个基面（{all}），按测站的 {own} 读取");
                let en = format!("several datums are named ({all}); read as the station's, {own}");
                self.remarks.assumed(cell.at, zh, en);
            }
            _ => {}
        }
        Ok(())
    }

    /// Gauge readers write `.31` below `72.05`, and mean 72.31.
    pub(super) fn check_whole_level(
        &self,
        cell: ValueCell<'_, 'a>,
        station: &StationId,
        element: Element,
    ) -> Result<(), Text> {
        let text = self.grid.text(cell.at);
        if !text.starts_with(['.', '．']) {
            return Ok(());
        }
        let mut earlier = self.file.found.values.iter().rev();
        let before = earlier.find(|one| one.station == *station && one.reading.element == element);
        if before.is_none_or(|one| one.reading.value.to_f64().abs() < ABRIDGED_LEVEL_MIN) {
            return Ok(());
        }
        let text = shown(text);
        Err(text!(
            "“{text}”省略了整米数，请写出完整的水位",
            "“{text}” lacks its whole metres; write the level in full"
        ))
    }
}
